// The registries of npm, pnpm and Yarn.
#include <algorithm>
#include "base/as_text.h"
#include "base/ascii.h"
#include "base/base64.h"
#include "base/json.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "languages/foreign_yaml.h"
#include "languages/javascript/parts.h"
#include "languages/text.h"

namespace ez::languages::javascript {
namespace {

bool is_public_npm(std::string_view url) {
  return is_listed("registry.npmjs.org registry.yarnpkg.com", authority_of(url));
}

// The project's own files are in the sandbox too, and their readers refuse a variable that is not set.
void add_placeholders(const std::string& text, OwnRegistries& out) {
  static const RE2 kToken(R"re((?:_auth\w*|_password|npmAuth\w+)"?\s*[=:]\s*["']?\$\{(\w+))re");
  re2::StringPiece rest(text);
  for (std::string name; RE2::FindAndConsume(&rest, kToken, &name);)
    out.variables.emplace_back(name, kTokenOfProxy);
}

class NpmSettings {
 public:
  // Later calls win.
  void read(const std::string& text, const std::string& origin, bool is_of_project) {
    static const RE2 kLine(R"re(\s*"?([^\s=;#"]+)"?\s*(?:=|\s)\s*(.*?)\s*)re");
    const std::string whole = as_text(text);
    for (const std::string_view line : lines_of(whole)) {
      std::string key, value;
      if (!RE2::FullMatch(re2_text(line), kLine, &key, &value)) continue;
      const std::string variable = captured(value, R"(\$\{(\w+))");
      settings_[key] = {with_own_variables(without_quotes(value)),
                        variable.empty() ? origin : "$" + variable + " in " + origin, is_of_project};
    }
  }

  void add_to(OwnRegistries& out) const {
    std::string npmrc, yarnrc;
    std::map<std::string, std::string> schemes;
    for (const auto& [key, setting] : settings_) {
      if (key == "cafile" && !setting.is_of_project) out.authorities.push_back(setting.value);
      if ((key != "registry" && !key.ends_with(":registry")) || authority_of(setting.value).empty()) continue;
      schemes[authority_of(setting.value)] = setting.value.substr(0, setting.value.find("//"));
      const std::string login = key == "registry" ? header_of("") : "";
      if (is_public_npm(setting.value) && key == "registry" && login.empty()) continue;
      const std::string url =
          out.add(setting.value, setting.is_of_project && login.empty() ? "" : setting.origin, login);
      npmrc += key + "=" + url + "\n";
      if (key == "registry") yarnrc = "registry \"" + url + "\"\n";
    }
    for (const auto& [key, setting] : settings_) {
      const std::string place = captured(key, R"(\A(//.*):(?:_authToken|_auth|_password)\z)");
      const std::string header = place.empty() ? "" : header_of(place + ":");
      if (header.empty()) continue;
      const auto known = schemes.find(authority_of("https:" + place));
      out.add((known == schemes.end() ? "https:" : known->second) + place, setting.origin, header);
    }
    if (!npmrc.empty()) out.files[".npmrc"] = npmrc;
    if (!yarnrc.empty()) out.files[".yarnrc"] = yarnrc;
  }

 private:
  struct Setting {
    std::string value, origin;
    bool is_of_project = false;
  };

  [[nodiscard]] std::string header_of(const std::string& prefix) const {
    const auto value = [&](const char* name) {
      const auto found = settings_.find(prefix + name);
      // A login without an address goes to the default registry, which a project must not choose for it.
      const auto registry = settings_.find("registry");
      const bool is_redirected =
          prefix.empty() && registry != settings_.end() && registry->second.is_of_project;
      return found == settings_.end() || is_redirected ? "" : found->second.value;
    };
    if (!value("_authToken").empty()) return "Authorization: Bearer " + value("_authToken");
    if (!value("_auth").empty()) return "Authorization: Basic " + value("_auth");
    const std::string password = from_base64(value("_password")).value_or("");
    return password.empty() ? "" : basic_header(value("username"), password);
  }

  std::map<std::string, Setting> settings_;
};

// Of Yarn 2 and later. Gives the addresses of `settings` without their logins.
Value read_yarn_level(const Value& settings, const std::string& server, const std::string& origin,
                      bool is_of_project, OwnRegistries& out) {
  const auto text = [&](const char* key) { return with_own_variables(settings.string_or(key, "")); };
  const std::string ident = text("npmAuthIdent");
  const std::string header =
      !text("npmAuthToken").empty() ? "Authorization: Bearer " + text("npmAuthToken")
      : ident.empty()               ? ""
                      : "Authorization: Basic " + (contains(ident, ":") ? to_base64(ident) : ident);
  const std::string own = text("npmRegistryServer");
  Value kept = Value::Map();
  if (own.empty() && header.empty()) return kept;
  const std::string url =
      out.add(own.empty() ? server : own, is_of_project && header.empty() ? "" : origin, header);
  if (!own.empty()) kept.set("npmRegistryServer", url);
  return kept;
}

Value read_yarn_settings(const std::string& text, const std::string& origin, bool is_of_project,
                         OwnRegistries& out) {
  const Value settings = parse_foreign_yaml(text);
  const std::string server =
      with_own_variables(settings.string_or("npmRegistryServer", "https://registry.yarnpkg.com"));
  Value kept = read_yarn_level(settings, server, origin, is_of_project, out), scopes;
  for (const auto& [name, scope] : entries_at(settings, "npmScopes"))
    scopes.set(name, read_yarn_level(scope, server, origin, is_of_project, out));
  for (const auto& [url, login] : entries_at(settings, "npmRegistries"))
    (void)read_yarn_level(login, url.starts_with("//") ? "https:" + url : url, origin, is_of_project, out);
  if (!scopes.is_null()) kept.set("npmScopes", scopes);
  if (!kept.as_map().empty() && settings.find("unsafeHttpWhitelist") != nullptr)
    kept.set("unsafeHttpWhitelist", member_at(settings, "unsafeHttpWhitelist"));
  return kept;
}

void read_node_registries(const Checkout& checkout, OwnRegistries& out) {
  const std::filesystem::path home = own_variable("HOME");
  const std::filesystem::path npmrc =
      folder_named_by("npm_config_userconfig", folder_named_by("NPM_CONFIG_USERCONFIG", ".npmrc"));
  NpmSettings npm;
  const std::filesystem::path pnpm = folder_named_by("XDG_CONFIG_HOME", ".config") / "pnpm";
  for (const std::filesystem::path& file : {home / ".yarnrc", pnpm / "rc", pnpm / "auth.ini", npmrc})
    npm.read(text_of_file(file), short_path(file), false);
  npm.read(checkout.text(".npmrc"), checkout.folder + ".npmrc", true);
  for (const std::string name : {"NPM_CONFIG_REGISTRY", "npm_config_registry"}) {
    if (const std::string url = own_variable(name.c_str()); !url.empty())
      npm.read("registry=" + url, "$" + name, false);
  }
  npm.add_to(out);
  const Value yarn = read_yarn_settings(text_of_file(home / ".yarnrc.yml"), "~/.yarnrc.yml", false, out);
  if (!yarn.as_map().empty()) out.files[".yarnrc.yml"] = to_json(yarn) + "\n";
  (void)read_yarn_settings(checkout.text(".yarnrc.yml"), checkout.folder + ".yarnrc.yml", true, out);
  add_placeholders(checkout.text(".npmrc") + "\n" + checkout.text(".yarnrc.yml"), out);
}

}  // namespace

void add_registries(Ecosystem& out) { out.checkout.registries = read_node_registries; }

}  // namespace ez::languages::javascript
