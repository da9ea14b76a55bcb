#include "forge/settings.h"

#include <fnmatch.h>

#include <algorithm>
#include <cstdlib>

#include "base/ascii.h"
#include "base/input_file.h"
#include "config/text.h"
#include "http/url.h"
#include "telemetry/log.h"
#include "telemetry/recent_secrets.h"

namespace ez::forge {
namespace {

using security::Section;

constexpr const char* kLinearApi = "https://api.linear.app";

Result<std::string> small_file_text(const std::string& path) {
  const auto text = read_input_file(path, kMaxSettingsBytes);
  if (!text.ok()) return Error(Code::InvalidArgument, text.error().message(), text.error().hint());
  return text->starts_with("\xEF\xBB\xBF") ? text->substr(3) : *text;
}

Result<std::string> read_app_key(const std::string& path) {
  EZ_ASSIGN(std::string pem, read_credential_text(path));
  const auto key = security::Key::from_pem(pem);
  if (key.ok() && key->is_private() && key->type() == security::KeyType::kRsa) return pem;
  return Error(Code::KeyInvalid, path + " does not hold a private RSA key");
}

void read_github_app(Section app, ForgeSettings& forge) {
  if (!app.present()) return;
  if (forge.type != ForgeType::kGitHub) app.fail("", "only GitHub has apps");
  forge.app_id = app.need_text("id");
  forge.app_key = Credential::in_file(app.path("key_file").value_or(""), read_app_key);
  if (forge.app_key.value().empty()) app.fail("key_file", "must be a file with the app's private key");
}

CommitSettings read_commit_settings(Section section) {
  CommitSettings out;
  if (const auto author = section.text("author"); author && config::is_git_person(*author)) {
    out.name = strip(std::string_view(*author).substr(0, author->find('<')));
    out.email = strip(std::string_view(*author).substr(author->find('<')), "<>");
  } else if (author) {
    section.fail("author", "must be like Ada <ada@example.org>");
  }
  out.signing_key = Credential::in_file(section.path("signing_key").value_or(""), read_credential_text);
  if (!out.signing_key.read().ok()) section.fail("signing_key", "the file cannot be read");
  out.sign_off = section.flag("sign_off").value_or(false);
  if (out.sign_off && out.name.empty()) section.fail("sign_off", "needs an author, who signs off");
  out.co_authors = section.texts("co_authors");
  if (!std::ranges::all_of(out.co_authors, config::is_git_person))
    section.fail("co_authors", "must be like Ada <ada@example.org>");
  return out;
}

ForgeSettings read_forge_settings(const std::string& name, Section& section) {
  ForgeSettings forge;
  forge.name = name;
  if (const auto type = parse_forge_type(section.need_text("type"))) {
    forge.type = *type;
  } else {
    section.fail("type", kForgeTypeRule);
  }
  forge.url = read_web_address(section, "url");
  if (forge.url.empty()) section.fail("url", "is missing");
  forge.api = section.has("api") ? read_web_address(section, "api") : usual_api(forge);
  forge.ssh_host = section.text("ssh_host").value_or("");
  if (forge.type == ForgeType::kJira) forge.user = section.need_text("user");
  forge.token = read_secret_source(section, "token");
  read_github_app(section.map("app"), forge);
  if (forge.token.given() != forge.app_key.empty())
    section.fail("", "needs one of token_file, token_env and app");
  forge.webhook_secret = read_secret_source(section, "webhook_secret");
  forge.poll_ms =
      section.duration_ms("poll").value_or(forge.webhook_secret.given() ? 300'000 : forge.poll_ms);
  if (forge.poll_ms < 100) section.fail("poll", "must be 100ms or more");
  forge.timeout_ms = section.duration_ms("timeout").value_or(forge.timeout_ms);
  if (section.has("namespaces")) forge.namespaces = section.texts("namespaces");
  const char* const limit = is_tracker(forge.type) ? "projects" : "repositories";
  if (section.has(limit)) forge.repositories = section.texts(limit);
  forge.commits = read_commit_settings(section.map("commits"));
  return forge;
}

void add_public_forge(std::vector<ForgeSettings>& forges, const std::string& host, ForgeType type,
                      const char* variable) {
  ForgeSettings forge;
  forge.name = host;
  forge.type = type;
  forge.url = "https://" + host;
  forge.api = usual_api(forge);
  forge.token.variable = variable;
  forge.may_use_own_token = [] { return true; };
  if (std::ranges::count(forges, forge.url, &ForgeSettings::url) == 0 && forge.token.read().ok())
    forges.push_back(std::move(forge));
}

bool is_repository_name(std::string_view path, ForgeType type) {
  const auto slashes = std::ranges::count(path, '/');
  const std::string framed = "/" + lower(path) + "/";
  return (slashes == 1 || (slashes > 1 && type == ForgeType::kGitLab)) && path.size() <= 255 &&
         framed.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-/") == framed.npos &&
         framed.find("/../") == framed.npos && framed.find("/./") == framed.npos &&
         framed.find("//") == framed.npos;
}

std::string project_key_on(const ForgeSettings& tracker, std::string_view address) {
  const std::string site = lower(tracker.url.substr(tracker.url.find("://") + 3));
  if (const auto scheme = address.find("://"); scheme != address.npos) address.remove_prefix(scheme + 3);
  if (!lower(address).starts_with(site + "/")) return "";
  address.remove_prefix(site.size());
  for (const std::string_view before : {"/browse/", "/team/", "/issue/", "/projects/"}) {
    const std::size_t at = address.find(before);
    if (at == address.npos) continue;
    const std::string_view rest = address.substr(at + before.size(), 100);
    const std::string key = upper(rest.substr(0, rest.find_first_of("/-?#")));
    return key.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") == key.npos ? key : "";
  }
  return "";
}

}  // namespace

std::optional<ForgeType> parse_forge_type(std::string_view name) {
  if (name == "github") return ForgeType::kGitHub;
  if (name == "gitlab") return ForgeType::kGitLab;
  if (name == "gitea" || name == "forgejo") return ForgeType::kGitea;
  if (name == "jira") return ForgeType::kJira;
  if (name == "jira-dc") return ForgeType::kJiraDataCenter;
  if (name == "linear") return ForgeType::kLinear;
  return std::nullopt;
}

const char* type_name(ForgeType type) {
  constexpr const char* kNames[] = {"github", "gitlab", "gitea", "jira", "jira-dc", "linear"};
  return kNames[static_cast<std::size_t>(type)];
}

// They are named by their host, and a name in the file has no dot.
bool is_from_variable(const ForgeSettings& forge) { return !config::is_name(forge.name); }

std::string project_url(const ForgeSettings& forge, const std::string& name) {
  return forge.url +
         (forge.type == ForgeType::kLinear ? "/team/"
          : is_tracker(forge.type)         ? "/browse/"
                                           : "/") +
         name;
}

std::string uploads_url(const ForgeSettings& forge) {
  if (forge.type != ForgeType::kLinear) return forge.url;
  return forge.api == kLinearApi ? "https://uploads.linear.app" : forge.api;
}

std::string usual_api(const ForgeSettings& forge) {
  if (forge.type == ForgeType::kJira) return forge.url + "/rest/api/3";
  if (forge.type == ForgeType::kJiraDataCenter) return forge.url + "/rest/api/2";
  if (forge.type == ForgeType::kLinear)
    return forge.url.starts_with("https://linear.app/")
               ? kLinearApi
               : forge.url.substr(0, forge.url.find('/', forge.url.find("://") + 3));
  if (forge.type == ForgeType::kGitLab) return forge.url + "/api/v4";
  if (forge.type == ForgeType::kGitea) return forge.url + "/api/v1";
  return forge.url == "https://github.com" ? "https://api.github.com" : forge.url + "/api/v3";
}

Result<std::string> SecretSource::read() const {
  if (!file.empty()) {
    auto content = file.read();
    if (!content.ok() && !content.error().name().starts_with("FORGE_"))
      return Error(Code::InvalidArgument, content.error().message(), content.error().hint());
    return content;
  }
  const char* set = std::getenv(variable.c_str());
  std::string line(strip(set == nullptr ? std::string_view(value) : set));
  if (line.empty() || std::ranges::any_of(line, [](unsigned char c) { return c < ' '; }))
    return Error(Code::InvalidArgument, "$" + variable + " must hold one line");
  telemetry::process_logger().redactor().add_secret(line);
  return line;
}

SecretSource secret_in_file(const std::string& path) {
  return {Credential::in_file(path, telemetry::hidden_from_logs(read_credential_line)), ""};
}

SecretSource read_secret_source(Section& section, const std::string& key) {
  SecretSource source = secret_in_file(section.path(key + "_file").value_or(""));
  source.variable = section.text(key + "_env").value_or("");
  if (!source.given()) return source;
  if (const auto value = source.read(); !value.ok())
    section.fail(key + (source.file.empty() ? "_env" : "_file"), value.error().message());
  return source;
}

bool is_address_of(std::string_view scheme, std::string_view url) {
  const std::string plain(scheme);
  if (!url.starts_with(plain + "://") && !url.starts_with(plain + "s://")) return false;
  url.remove_prefix(url.find("://") + 3);
  const std::string server(url.substr(0, url.find('/')));
  return std::ranges::none_of(url, [](unsigned char c) { return c <= ' '; }) &&
         server.find('@') == server.npos && http::parse_server_address("http://" + server).ok();
}

std::string read_web_address(Section& section, std::string_view key) {
  const auto url = section.text(key);
  if (!url) return "";
  if (!is_address_of("http", *url)) section.fail(key, "must be https://HOST[:PORT], without a password");
  return std::string(strip(*url, "/"));
}

Result<Section> open_settings(const std::string& path) {
  if (path.empty()) return Section::of_file("{}", path);
  EZ_ASSIGN(const std::string text, small_file_text(path));
  auto root = Section::of_file(text, path);
  if (!root.ok()) return Error(Code::InvalidArgument, root.error().message());
  return root;
}

Result<std::vector<ForgeSettings>> load_forges(const std::string& path, bool with_public) {
  EZ_ASSIGN(Section root, open_settings(path));
  std::vector<ForgeSettings> forges;
  for (auto& [name, section] : root.named("forges")) {
    if (!section.present() || !config::is_name(name))
      root.fail("forges", "each needs a name of small letters, a type and a url");
    forges.push_back(read_forge_settings(name, section));
  }
  if (const Status done = root.done(); !done.ok())
    return Error(Code::InvalidArgument, done.error().message(), "docs/forges/setup.md has the settings.");
  if (!with_public) return forges;
  add_public_forge(forges, "github.com", ForgeType::kGitHub, "GH_TOKEN");
  add_public_forge(forges, "github.com", ForgeType::kGitHub, "GITHUB_TOKEN");
  add_public_forge(forges, "gitlab.com", ForgeType::kGitLab, "GITLAB_TOKEN");
  add_public_forge(forges, "codeberg.org", ForgeType::kGitea, "CODEBERG_TOKEN");
  return forges;
}

bool matches_any(const std::vector<std::string>& patterns, const std::string& text) {
  return std::ranges::any_of(patterns, [&](const std::string& pattern) {
    return ::fnmatch(pattern.c_str(), text.c_str(), FNM_CASEFOLD) == 0;
  });
}

std::string repository_on(const ForgeSettings& forge, std::string_view address) {
  if (is_tracker(forge.type)) return project_key_on(forge, address);
  const bool web = address.starts_with("http://") || address.starts_with("https://");
  const bool has_scheme = web || address.starts_with("ssh://");
  if (has_scheme) address.remove_prefix(address.find("://") + 3);
  if (const auto at = address.substr(0, address.find('/')).rfind('@'); at != address.npos)
    address.remove_prefix(at + 1);
  const std::string site = lower(forge.url.substr(forge.url.find("://") + 3));
  if (web) {
    if (!lower(address).starts_with(site + "/")) return "";
    address.remove_prefix(site.size());
  } else {
    const std::string host = lower(address.substr(0, address.find_first_of(":/")));
    const auto path = address.find(has_scheme ? '/' : ':');
    const bool known = host == site.substr(0, site.find_first_of(":/")) || host == lower(forge.ssh_host);
    if (host.empty() || path == address.npos || !known) return "";
    address.remove_prefix(path + 1);
  }
  address = strip(address, "/");
  if (address.ends_with(".git")) address.remove_suffix(4);
  return is_repository_name(address, forge.type) ? std::string(address) : "";
}

}  // namespace ez::forge
