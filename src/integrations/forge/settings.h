// forges.yaml (docs/forges/setup.md): the forges that a server may call, and as whom. An address that a user
// gives only chooses among them, so a token goes to no other host.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/credential.h"
#include "security/crypto/key.h"
#include "security/security_file.h"

namespace ez::forge {

inline constexpr std::size_t kMaxSettingsBytes = 64 * 1024;
// Of the watched pull requests of one repository.
inline constexpr std::int64_t kUsualReviewsPerDay = 20;
inline constexpr std::int64_t kMaxReviewsPerDay = 200;  // they fit one setting of the queue

// What `KEY_file` or `KEY_env` names.
struct SecretSource {
  Credential file;
  std::string variable;
  std::string value{};  // in their place: one that is tried before it is stored

  [[nodiscard]] bool given() const { return !file.empty() || !variable.empty() || !value.empty(); }
  // One line, which the server's log then hides. Errors: INVALID_ARGUMENT; FORGE_REFUSED or FORGE_UNREACHABLE
  // for a stored token that cannot be unsealed.
  [[nodiscard]] Result<std::string> read() const;
};
[[nodiscard]] SecretSource secret_in_file(const std::string& path);
[[nodiscard]] SecretSource read_secret_source(security::Section& section, const std::string& key);
// Without a slash at its end; empty when absent.
[[nodiscard]] std::string read_web_address(security::Section& section, std::string_view key);
[[nodiscard]] bool is_address_of(std::string_view scheme, std::string_view url);
// An empty path reads as an empty file.
[[nodiscard]] Result<security::Section> open_settings(const std::string& path);

enum class ForgeType { kGitHub, kGitLab, kGitea, kJira, kJiraDataCenter, kLinear };
// It has tickets, and no repositories.
[[nodiscard]] inline bool is_tracker(ForgeType type) { return type >= ForgeType::kJira; }
inline constexpr const char* kForgeTypeRule =
    "must be github, gitlab, gitea, forgejo, jira, jira-dc or linear";
[[nodiscard]] std::optional<ForgeType> parse_forge_type(std::string_view name);
[[nodiscard]] const char* type_name(ForgeType type);

struct CommitSettings {
  std::string name;
  std::string email;
  Credential signing_key;  // an SSH key
  std::vector<std::string> co_authors;
  bool sign_off = false;  // by `name`
};

struct ForgeSettings {
  std::string name;
  ForgeType type = ForgeType::kGitHub;
  std::string url;
  std::string api;
  std::string ssh_host;  // besides the host of `url`
  std::string user;      // at Jira Cloud: the mail address that goes with the token
  SecretSource token;
  // Set where the token is simply that of the account which runs the server: whether it may be used now.
  std::function<bool()> may_use_own_token;
  std::string app_id;
  Credential app_key;  // PEM
  SecretSource webhook_secret;
  std::int64_t poll_ms = 30'000;
  std::int64_t timeout_ms = 30'000;
  std::vector<std::string> namespaces{"default"};  // patterns, as are the next
  std::vector<std::string> repositories{"*"};      // at a tracker: the keys of projects
  CommitSettings commits;
};

// Those of the file, then the public ones whose usual variable is set.
[[nodiscard]] Result<std::vector<ForgeSettings>> load_forges(const std::string& path, bool with_public);
// Whether it is one of those public ones.
[[nodiscard]] bool is_from_variable(const ForgeSettings& forge);
[[nodiscard]] std::string usual_api(const ForgeSettings& forge);
[[nodiscard]] std::string project_url(const ForgeSettings& forge, const std::string& name);
// Where it serves the files that people upload.
[[nodiscard]] std::string uploads_url(const ForgeSettings& forge);
[[nodiscard]] bool matches_any(const std::vector<std::string>& patterns, const std::string& text);
// "org/name" when the address (http, ssh or scp's form) is that of a repository of this forge; else empty.
// At a tracker: the key of the project that a page belongs to.
[[nodiscard]] std::string repository_on(const ForgeSettings& forge, std::string_view address);

}  // namespace ez::forge
