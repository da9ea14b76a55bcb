#include "teamwork/setup/registry.h"

#include <filesystem>

#include "base/ascii.h"
#include "base/foreign_json.h"
#include "base/json.h"
#include "config/repository_source.h"
#include "config/text.h"
#include "forge/settings_text.h"
#include "git/mirror/guarded_http.h"
#include "http/gate.h"
#include "security/crypto/private_file.h"
#include "teamwork/setup/rights.h"
#include "teamwork/setup/trackers.h"

namespace ez::teamwork {
namespace {

using forge::ForgeSettings;

constexpr char kUnpackedForges[] = "/added-forges";
constexpr std::int64_t kOutboundVerdictMs = 60'000;
constexpr std::size_t kMaxAddedForgesBytes = 16 << 20;
constexpr std::size_t kMaxOutboundVerdicts = 1'000;

Result<config::RepositorySource> site_of_forge(const std::string& url) {
  return config::parse_repository_source(url + "/owner/name");
}

std::string name_for_forge(const NewForge& wanted, const std::vector<ForgeSettings>& known) {
  if (!wanted.name.empty()) return wanted.name;
  const auto same = std::ranges::find(known, wanted.url, &ForgeSettings::url);
  if (same != known.end()) return same->name;
  std::string name = lower(wanted.url.substr(wanted.url.find("://") + 3, 60));
  std::ranges::replace_if(name, [](char c) { return !config::is_name(std::string(1, c)); }, '-');
  return std::string(strip(name, "-"));
}

bool differs_only_in_token(const ForgeSettings& known, const NewForge& wanted) {
  return known.url == wanted.url && known.user == wanted.user &&
         (wanted.api.empty() || wanted.api == known.api ||
          (known.type == forge::ForgeType::kJira && known.api.starts_with(wanted.api + "/"))) &&
         (wanted.type.empty() || forge::parse_forge_type(wanted.type) == known.type) &&
         (wanted.repositories.empty() || wanted.repositories == known.repositories) &&
         (wanted.namespaces.empty() ? forge::matches_any(known.namespaces, wanted.name_space)
                                    : wanted.namespaces == known.namespaces);
}

}  // namespace

ForgeRegistry::ForgeRegistry(forge::Forges& forges, forge::StoredTokens tokens, std::string file,
                             std::string data, http::AddressGuard outbound, const Cancellation& stop)
    : forges_(forges),
      tokens_(std::move(tokens)),
      file_(std::move(file)),
      data_(std::move(data)),
      outbound_(std::move(outbound)),
      stop_(stop) {}

std::string ForgeRegistry::token_file(const std::string& name) const {
  return std::filesystem::path(data_ + "/" + forge::kTokenFolder + "/" + name).lexically_normal();
}

Result<std::vector<ForgeSettings>> ForgeRegistry::stored() const {
  return forge::load_forges(security::is_absent(file_) ? "" : file_, false);
}

// The shared file is unpacked into a folder with the layout of a single server.
Status ForgeRegistry::use_shared_file() {
  EZ_ASSIGN(members_own_, stored());
  shared_file_ = data_ + "/added-forges.json";
  drop_unpacked(data_);
  data_ += kUnpackedForges;
  file_ = data_ + "/forges.yaml";
  if (security::is_absent(shared_file_)) return {};
  EZ_ASSIGN(const std::string text, security::read_private_file(shared_file_, kMaxAddedForgesBytes));
  EZ_ASSIGN(const Value shared, parse_json(text));
  EZ_TRY(security::replace_private_file(file_, shared.string_or("settings", "")));
  if (const Value* tokens = shared.find("tokens"); tokens != nullptr && tokens->is_map()) {
    for (const auto& [name, token] : tokens->as_map()) {
      if (config::is_name(name) && token.is_string())
        EZ_TRY(security::replace_private_file(token_file(name), token.as_string()));
    }
  }
  EZ_ASSIGN(const auto added, stored());
  for (const ForgeSettings& one : added) {
    if (refuse_members_own(one.name).ok()) connect(one);
  }
  return {};
}

void ForgeRegistry::drop_unpacked(const std::string& data) {
  std::error_code ignored;
  std::filesystem::remove_all(data + kUnpackedForges, ignored);
}

Status ForgeRegistry::seal_tokens() {
  const std::unique_lock lock(change_mutex_, std::try_to_lock);
  if (!lock || all_sealed_) return {};
  for (const auto& connection : forges_.connections()) {
    const ForgeSettings& one = connection->settings();
    const std::string file = token_file(one.name);
    std::error_code ignored;
    if (!std::filesystem::equivalent(one.token.file.path(), file, ignored) || !forge::holds_plain_token(file))
      continue;
    EZ_ASSIGN(const bool sealed, tokens_.seal(file));
    if (!sealed) return {};
    EZ_TRY(write_shared_file());
  }
  all_sealed_ = true;
  return {};
}

Status ForgeRegistry::store_token(const std::string& name, const std::string& token) {
  EZ_ASSIGN(const bool sealed, tokens_.write(token_file(name), token));
  all_sealed_ = all_sealed_ && sealed;
  return {};
}

Status ForgeRegistry::write_shared_file() const {
  if (shared_file_.empty()) return {};
  EZ_ASSIGN(const std::string settings, security::read_private_file(file_));
  EZ_ASSIGN(const auto added, stored());
  Value tokens(Value::Map{});
  for (const ForgeSettings& one : added) {
    EZ_ASSIGN(const std::string token, security::read_private_file(token_file(one.name)));
    tokens.set(one.name, token);
  }
  return security::replace_private_file(shared_file_,
                                        to_json(Value::Map{{"settings", settings}, {"tokens", tokens}}));
}

Status ForgeRegistry::refuse_members_own(const std::string& name) const {
  if (std::ranges::count(members_own_, name, &ForgeSettings::name) == 0) return {};
  return Error(Code::WrongState, name + " is in the forges.yaml that each member of the cluster reads",
               "Change that file for all members, and restart them one by one.");
}

void ForgeRegistry::connect(ForgeSettings settings) {
  tokens_.attach(settings);
  forges_.put(settings);
  for (const auto& other : forges_.connections()) {
    if (forge::is_from_variable(other->settings()) && other->settings().url == settings.url)
      (void)forges_.remove(other->settings().name);
  }
}

// A link stays a link, and the file keeps its mode.
Status ForgeRegistry::write_file(const std::string& text) const {
  if (text.size() > forge::kMaxSettingsBytes)
    return Error(Code::InvalidArgument, file_ + " would be larger than 64 KiB");
  std::error_code failed;
  const std::filesystem::path target = std::filesystem::canonical(file_, failed);
  if (failed) return security::replace_private_file(file_, text);
  const auto mode = std::filesystem::status(target, failed).permissions();
  EZ_TRY(security::replace_private_file(target, text));
  if (!failed) std::filesystem::permissions(target, mode, failed);
  return {};
}

Status ForgeRegistry::check_outbound(const std::string& url) {
  EZ_ASSIGN(const config::RepositorySource site, site_of_forge(url));
  const std::int64_t now = system_clock().now_ms();
  {
    const std::lock_guard lock(verdict_mutex_);
    const auto known = verdicts_.find(site.host);
    if (known != verdicts_.end() && known->second.until_ms > now) return known->second.status;
  }
  Status status;
  const auto pin = agents::pin_allowed_host(outbound_, site.host, site.port, true);
  if (!pin.ok() && pin.error().code() == Code::AddressRefused) {
    status = Error(Code::AddressRefused, pin.error().message(),
                   "If this is your forge, add `outbound: {allow: [\"" + site.host +
                       "\"]}` to the server's security.yaml, and restart the server.");
  }
  const std::lock_guard lock(verdict_mutex_);
  if (verdicts_.size() >= kMaxOutboundVerdicts) verdicts_.clear();
  verdicts_[site.host] = {status, now + kOutboundVerdictMs};
  return status;
}

Result<std::string> ForgeRegistry::sign_in(const ForgeSettings& settings) {
  EZ_TRY(check_outbound(settings.url));
  if (settings.token.given()) EZ_TRY(settings.token.read());
  forge::Connection connection(settings, outbound_, stop_);
  return try_sign_in(connection);
}

// Each type has its API under another path. One that refuses the token counts if none takes it.
Status ForgeRegistry::find_type(ForgeSettings& settings) const {
  std::optional<forge::ForgeType> refusing;
  for (const auto type : {forge::ForgeType::kGitea, forge::ForgeType::kGitLab, forge::ForgeType::kGitHub}) {
    if (settings.url == "https://github.com" && type != forge::ForgeType::kGitHub) continue;
    settings.type = type;
    settings.api = forge::usual_api(settings);
    const auto answer = forge::Connection(settings, outbound_, stop_).probe("", "GET", "/user");
    if (!answer.ok() && answer.error().retry())
      return Error(Code::ForgeUnreachable, answer.error().message(),
                   "Check the address, and that the server can reach it.");
    if (!answer.ok() || !parse_foreign_json(answer->body).ok()) continue;
    if (answer->status == 200) return {};
    if (answer->status == 401 || answer->status == 403) refusing = type;
  }
  if (!refusing) {
    return Error(Code::InvalidArgument, settings.url + " does not answer as GitHub, GitLab or Gitea does",
                 "Check the address, or give --type, with --url or --api if they are not the usual ones.");
  }
  settings.type = *refusing;
  return {};
}

Result<ForgeSettings> ForgeRegistry::new_settings(const NewForge& wanted, const std::string& name) const {
  ForgeSettings settings;
  settings.name = name;
  settings.url = wanted.url;
  settings.user = wanted.user;
  settings.token.value = wanted.token;
  settings.namespaces = wanted.namespaces.empty() ? std::vector{wanted.name_space} : wanted.namespaces;
  if (!wanted.repositories.empty()) settings.repositories = wanted.repositories;
  if (const auto type = forge::parse_forge_type(wanted.type)) {
    settings.type = *type;
  } else {
    EZ_TRY(find_type(settings));
  }
  settings.api = wanted.api.empty() ? forge::usual_api(settings) : wanted.api;
  if (settings.type == forge::ForgeType::kJira) {
    EZ_ASSIGN(settings.api, find_jira_api(settings, outbound_, stop_));
  }
  return settings;
}

// The repository that `wanted` names, and the one that it is a fork of, where its pull requests go.
bool ForgeRegistry::add_named_repository(ForgeSettings& settings, const NewForge& wanted, bool is_new) const {
  const std::string named = forge::repository_on(settings, wanted.repository);
  if (named.empty() || !wanted.repositories.empty() || forge::is_tracker(settings.type)) return false;
  if (is_new) settings.repositories.clear();
  if (forge::matches_any(settings.repositories, named)) return false;
  settings.repositories.push_back(named);
  const auto facts =
      forge::project_on(std::make_shared<forge::Connection>(settings, outbound_, stop_), named)->facts();
  if (!facts.ok()) return true;  // try_token() says why
  for (const std::string& name : {facts->name, forge::repository_on(settings, facts->parent_url)}) {
    if (!name.empty() && !forge::matches_any(settings.repositories, name))
      settings.repositories.push_back(name);
  }
  return true;
}

Status ForgeRegistry::try_token(const ForgeSettings& settings, const std::string& address,
                                Findings& findings) const {
  const std::string repository = forge::repository_on(settings, address);
  if (!address.empty() && (repository.empty() || !forge::matches_any(settings.repositories, repository))) {
    if (forge::is_tracker(settings.type)) {
      return Error(Code::InvalidArgument, "the address names no project of this tracker",
                   "It is like " + forge::project_url(settings, "KEY") + ", and has to match --projects.");
    }
    return Error(Code::InvalidArgument, "the address names no repository of this forge",
                 "It is like " + settings.url + "/OWNER/NAME, and has to match --repositories.");
  }
  const auto connection = std::make_shared<forge::Connection>(settings, outbound_, stop_);
  EZ_ASSIGN(const std::string account, try_sign_in(*connection));
  findings.ok(forge::is_tracker(settings.type) ? "tracker" : "forge",
              settings.url + " is " + forge::type_name(settings.type) + "; ez acts as " + account);
  EZ_ASSIGN(const config::RepositorySource site, site_of_forge(settings.api));
  if (site.scheme == "http" && !http::is_loopback_name(site.host))
    findings.notice("forge", "the token is sent without encryption", "Use an https:// address.");
  if (forge::is_tracker(settings.type)) {
    if (!address.empty()) try_tracker(*forge::tracker_on(*connection, repository), findings);
  } else if (address.empty()) {
    findings.notice("rights", "they depend on the repository, and were not tried",
                    "`ez forge check REPOSITORY` and `ez forge watch` try them.");
  } else {
    try_rights(*forge::project_on(connection, repository), {}, findings);
  }
  return {};
}

// The token comes first: a server does not start when forges.yaml names a file that is missing.
Status ForgeRegistry::store(const ForgeSettings& settings, bool replaces) {
  const std::string token = token_file(settings.name);
  Value entry(
      Value::Map{{"type", forge::type_name(settings.type)},
                 {"url", settings.url},
                 {"token_file", file_ == data_ + "/forges.yaml" ? "forge-tokens/" + settings.name : token},
                 {"namespaces", Value::List(settings.namespaces.begin(), settings.namespaces.end())},
                 {forge::is_tracker(settings.type) ? "projects" : "repositories",
                  Value::List(settings.repositories.begin(), settings.repositories.end())}});
  if (settings.api != forge::usual_api(settings)) entry.set("api", settings.api);
  if (!settings.user.empty()) entry.set("user", settings.user);
  std::string text;
  if (!security::is_absent(file_)) {
    EZ_ASSIGN(text, security::read_private_file(file_));
  }
  if (replaces) {
    EZ_ASSIGN(text, forge::without_forge(text, settings.name));
  }
  EZ_ASSIGN(text, forge::with_forge(text, settings.name, entry));
  EZ_TRY(store_token(settings.name, settings.token.value));
  Status written = write_file(text);
  if (!written.ok() && !replaces) (void)tokens_.remove(token);
  return written;
}

Result<std::string> ForgeRegistry::add(const NewForge& wanted, Findings& findings) {
  EZ_TRY(check_outbound(wanted.url));
  if (!wanted.api.empty()) EZ_TRY(check_outbound(wanted.api));
  const std::lock_guard lock(change_mutex_);
  EZ_ASSIGN(const auto known, stored());
  EZ_TRY(refuse_members_own(name_for_forge(wanted, members_own_)));
  std::string name = name_for_forge(wanted, known);
  const auto old = std::ranges::find(known, name, &ForgeSettings::name);
  const auto has_token_file = [&](const ForgeSettings& one) {
    return std::filesystem::path(one.token.file.path()).lexically_normal() == token_file(name);
  };
  ForgeSettings settings;
  if (old == known.end() && std::ranges::none_of(known, has_token_file)) {
    EZ_ASSIGN(settings, new_settings(wanted, name));
    add_named_repository(settings, wanted, true);
    EZ_TRY(try_token(settings, wanted.repository, findings));
    EZ_TRY(store(settings, false));
  } else if (old != known.end() && has_token_file(*old) && differs_only_in_token(*old, wanted)) {
    settings = *old;
    settings.token = {"", "", wanted.token};
    const bool is_further = add_named_repository(settings, wanted, false);
    EZ_TRY(try_token(settings, wanted.repository, findings));
    if (!findings.healthy()) {
      findings.notice("token", name + " keeps its former token", "");
      return name;
    }
    EZ_TRY(is_further ? store(settings, true) : store_token(name, wanted.token));
  } else {
    return Error(Code::InvalidArgument, file_ + " already has " + name + ", with other settings",
                 "Add another one with --name, or run `ez forge remove " + name + "` first.");
  }
  settings.token = forge::secret_in_file(token_file(name));
  EZ_TRY(write_shared_file());
  connect(settings);
  return name;
}

Status ForgeRegistry::remove(const std::string& name) {
  EZ_TRY(refuse_members_own(name));
  const std::lock_guard lock(change_mutex_);
  EZ_ASSIGN(const auto known, stored());
  if (std::ranges::count(known, name, &ForgeSettings::name) == 0) {
    if (config::is_name(name) && forges_.remove(name)) return {};  // its lines were deleted by hand
    return Error(Code::ForgeUnknown, file_ + " has no forge " + name,
                 "`ez forge list` shows the names. For one that a variable such as GH_TOKEN gives, start "
                 "the server without that variable.");
  }
  EZ_ASSIGN(const std::string before, security::read_private_file(file_));
  EZ_ASSIGN(const std::string after, forge::without_forge(before, name));
  EZ_TRY(write_file(after));
  EZ_TRY(write_shared_file());
  (void)forges_.remove(name);
  std::error_code ignored;
  const bool is_shared = std::ranges::any_of(known, [&](const ForgeSettings& other) {
    return other.name != name &&
           std::filesystem::equivalent(other.token.file.path(), token_file(name), ignored);
  });
  return is_shared ? Status() : tokens_.remove(token_file(name));
}

}  // namespace ez::teamwork
