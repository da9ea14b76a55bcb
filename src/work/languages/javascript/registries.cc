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
#include "languages/settings_source.h"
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
  void read(const std::string& text, const SettingsSource& source) {
    static const RE2 kLine(R"re(\s*"?([^\s=;#"]+)"?\s*(?:=|\s)\s*(.*?)\s*)re");
    const std::string whole = as_text(text);
    for (const std::string_view line : lines_of(whole)) {
      std::string key, value;
      if (RE2::FullMatch(re2_text(line), kLine, &key, &value))
        settings_[key] = {without_quotes(value), source};
    }
  }

  void add_to(OwnRegistries& out) const {
    std::string npmrc, yarnrc;
    std::vector<std::string> urls;
    for (const auto& [key, setting] : settings_) {
      if (key == "cafile" && !setting.source.is_of_project)
        out.authorities.push_back(with_own_variables(setting.written));
      if (key != "registry" && !key.ends_with(":registry")) continue;
      const std::string address = setting.source.address(setting.written);
      // A login without an address goes to the default registry, which a project must not choose for it.
      const WrittenLogin login =
          key == "registry" && !setting.source.is_of_project ? login_of("") : WrittenLogin();
      if (authority_of(address).empty() ||
          (is_public_npm(address) && key == "registry" && login.header.empty()))
        continue;
      const std::string url = setting.source.is_of_project
                                  ? setting.source.add_registry(setting.written, {}, out)
                                  : out.add(address, setting.origin_of(login), login.header);
      if (url.empty()) continue;
      urls.push_back(url);
      npmrc += key + "=" + url + "\n";
      if (key == "registry") yarnrc = "registry \"" + url + "\"\n";
    }
    add_logins(urls, out);
    if (!npmrc.empty()) out.files[".npmrc"] = npmrc;
    if (!yarnrc.empty()) out.files[".yarnrc"] = yarnrc;
  }

 private:
  struct Setting {
    std::string written;
    SettingsSource source;

    [[nodiscard]] std::string origin_of(const WrittenLogin& login) const {
      return with_variable_names(written + " " + login.written, source.name);
    }
  };

  // A login for a whole host is used only for the registries on it, if the settings name any.
  void add_logins(const std::vector<std::string>& urls, OwnRegistries& out) const {
    std::map<std::string, const Setting*, std::greater<>> places;  // the more specific first
    for (const auto& [key, setting] : settings_)
      places.emplace(captured(key, R"(\A(//.*):(?:_authToken|_auth|_password)\z)"), &setting);
    places.erase("");
    for (const auto& [place, setting] : places) {
      const WrittenLogin login = login_of(place + ":");
      if (login.header.empty()) continue;
      std::string whole = "https:" + place;
      for (const std::string& url : urls) {
        if (authority_of(url) == authority_of(whole)) whole = url.substr(0, url.find("//")) + place;
      }
      std::vector<std::string> served;
      for (const std::string& url : urls) {
        if (lies_within(url, whole)) served.push_back(lies_within(whole, url) ? whole : url);
      }
      if (served.empty()) served = {whole};
      for (const std::string& url : served) out.add(url, setting->origin_of(login), login.header);
    }
  }

  // Its `written` has only the project's part.
  [[nodiscard]] WrittenLogin login_of(const std::string& prefix) const {
    WrittenLogin login;
    const auto value = [&](const char* name) {
      const auto found = settings_.find(prefix + name);
      if (found == settings_.end()) return std::string();
      if (found->second.source.is_of_project) login.written += found->second.written + " ";
      return with_own_variables(found->second.written);
    };
    if (const std::string token = value("_authToken"); !token.empty()) {
      login.header = "Authorization: Bearer " + token;
    } else if (const std::string pair = value("_auth"); !pair.empty()) {
      login.header = "Authorization: Basic " + pair;
    } else if (const std::string password = from_base64(value("_password")).value_or(""); !password.empty()) {
      login.header = basic_header(value("username"), password);
    }
    return login;
  }

  std::map<std::string, Setting> settings_;
};

WrittenLogin yarn_login(const Value& settings) {
  const std::string token(settings.string_or("npmAuthToken", "")),
      ident(settings.string_or("npmAuthIdent", ""));
  if (const std::string value = with_own_variables(token); !value.empty())
    return {"Authorization: Bearer " + value, token};
  const std::string value = with_own_variables(ident);
  if (value.empty()) return {};
  return {"Authorization: Basic " + (contains(value, ":") ? to_base64(value) : value), ident};
}

// Of Yarn 2 and later. Gives the addresses of `settings` without their logins.
Value read_yarn_level(const Value& settings, const std::string& server, const SettingsSource& source,
                      OwnRegistries& out) {
  const WrittenLogin login = yarn_login(settings);
  const std::string own(settings.string_or("npmRegistryServer", ""));
  const bool has_own = !source.address(own).empty();
  Value kept = Value::Map();
  if (!has_own && login.header.empty()) return kept;
  const std::string url = source.add_registry(has_own ? own : server, login, out);
  if (has_own) kept.set("npmRegistryServer", url);
  return kept;
}

Value read_yarn_settings(const std::string& text, const SettingsSource& source, OwnRegistries& out) {
  const Value settings = parse_foreign_yaml(text);
  const std::string server(settings.string_or("npmRegistryServer", "https://registry.yarnpkg.com"));
  Value kept = read_yarn_level(settings, server, source, out), scopes;
  for (const auto& [name, scope] : entries_at(settings, "npmScopes"))
    scopes.set(name, read_yarn_level(scope, server, source, out));
  for (const auto& [url, login] : entries_at(settings, "npmRegistries"))
    (void)read_yarn_level(login, url.starts_with("//") ? "https:" + url : url, source, out);
  if (!scopes.is_null()) kept.set("npmScopes", scopes);
  if (!kept.as_map().empty() && settings.find("unsafeHttpWhitelist") != nullptr)
    kept.set("unsafeHttpWhitelist", member_at(settings, "unsafeHttpWhitelist"));
  return kept;
}

// etc/npmrc below npm's prefix, which is by default the folder above that of `node`.
std::filesystem::path global_npmrc(const std::filesystem::path& of_user) {
  const std::string text = as_text(text_of_file(of_user)), path = own_variable("PATH");
  const auto setting = [&](const std::string& name) {
    std::string value = own_variable(("npm_config_" + name).c_str());
    if (value.empty()) value = own_variable(upper("npm_config_" + name).c_str());
    if (value.empty())
      value = with_own_variables(without_quotes(captured(text, "^" + name + R"( *= *(.*?)\s*$)")));
    return std::filesystem::path(value.starts_with("~/") ? own_variable("HOME") + value.substr(1) : value);
  };
  if (std::filesystem::path named = setting("globalconfig"); named.is_absolute()) return named;
  std::filesystem::path prefix = setting("prefix");
  for (const std::filesystem::path folder : words_of(path, ":")) {
    if (!prefix.is_absolute() && folder.is_absolute())
      prefix = real_path_of(folder / "node").parent_path().parent_path();
  }
  // Distributions move it out of /usr.
  const bool is_of_system = !prefix.is_absolute() || (prefix == "/usr" && !is_present("/usr/etc/npmrc"));
  return is_of_system ? "/etc/npmrc" : prefix / "etc/npmrc";
}

void read_node_registries(const Checkout& checkout, OwnRegistries& out) {
  const std::filesystem::path home = own_variable("HOME");
  const std::filesystem::path npmrc =
      folder_named_by("npm_config_userconfig", folder_named_by("NPM_CONFIG_USERCONFIG", ".npmrc"));
  NpmSettings npm;
  const std::filesystem::path pnpm = folder_named_by("XDG_CONFIG_HOME", ".config") / "pnpm";
  for (const std::filesystem::path& file :
       {global_npmrc(npmrc), home / ".yarnrc", pnpm / "rc", pnpm / "auth.ini", npmrc})
    npm.read(text_of_file(file), {short_path(file)});
  npm.read(checkout.text(".npmrc"), {checkout.folder + ".npmrc", true});
  for (const std::string name : {"NPM_CONFIG_REGISTRY", "npm_config_registry"}) {
    if (const std::string url = own_variable(name.c_str()); !url.empty())
      npm.read("registry=" + url, {"$" + name});
  }
  npm.add_to(out);
  const Value yarn = read_yarn_settings(text_of_file(home / ".yarnrc.yml"), {"~/.yarnrc.yml"}, out);
  if (!yarn.as_map().empty()) out.files[".yarnrc.yml"] = to_json(yarn) + "\n";
  (void)read_yarn_settings(checkout.text(".yarnrc.yml"), {checkout.folder + ".yarnrc.yml", true}, out);
  add_placeholders(checkout.text(".npmrc") + "\n" + checkout.text(".yarnrc.yml"), out);
}

}  // namespace

void add_registries(Ecosystem& out) { out.checkout.registries = read_node_registries; }

}  // namespace ez::languages::javascript
