#include "personal/reading.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/input_file.h"
#include "base/json.h"
#include "config/toml.h"
#include "http/proxy.h"

namespace ez::personal {
namespace {

constexpr std::uint64_t kMaxFileBytes = 8 * kMaxSettingsFileBytes;  // ~/.claude.json grows with each project

std::string without_comments(std::string json) {
  bool in_string = false;
  for (std::size_t at = 0; at < json.size(); ++at) {
    if (json[at] == '"') in_string = !in_string;
    if (in_string && json[at] == '\\') ++at;
    if (in_string || json[at] != '/' || (json[at + 1] != '/' && json[at + 1] != '*')) continue;
    const std::string_view closer = json[at + 1] == '/' ? "\n" : "*/";
    const std::size_t end = std::min(json.find(closer, at + 2), json.size() - closer.size()) + closer.size();
    json.replace(at, end - at, end - at, ' ');
  }
  return json;
}

}  // namespace

std::string file_text(const std::string& path) {
  if (!check_regular_file(path).ok()) return "";
  const auto text = read_input_file(path, kMaxFileBytes);
  return text.ok() ? text->substr(text->starts_with("\xEF\xBB\xBF") ? 3 : 0) : "";
}

Value read_settings(Setup& setup, const std::string& path) {
  const std::string text = setup.is_off ? "" : file_text(path);
  if (strip(text).empty()) return {};
  const auto read = path.ends_with(".toml") ? config::parse_toml(text) : parse_json(without_comments(text));
  if (read.ok() && read->is_map()) return *read;
  setup.left_out.push_back(shown_path(setup, path) + " (malformed)");
  if (contains_ignoring_case(text, "base_url"))
    setup.problem = shown_path(setup, path) + " names a base URL, but is malformed";
  return {};
}

void refuse_address(Setup& setup, const std::string& path, const std::string& variable) {
  setup.problem = shown_path(setup, path) + " sets " + variable +
                  ", which ez takes only from your shell or your own settings";
}

Value value_at(const Value& document, Names path) {
  const Value* found = &document;
  for (const std::string_view name : path) {
    found = found->find(name);
    if (found == nullptr) return {};
  }
  return *found;
}

std::string text_at(const Value& document, Names path) {
  const Value found = value_at(document, path);
  if (found.is_int() || found.is_bool()) return to_json(found);
  return found.is_string() ? found.as_string().substr(0, found.as_string().find('\0')) : "";
}

Value::Map members_of(const Value& map) { return map.is_map() ? map.as_map() : Value::Map(); }

Value::List items_of(const Value& list) { return list.is_list() ? list.as_list() : Value::List(); }

std::string first_set(std::initializer_list<std::string> texts) {
  const auto* found = std::ranges::find_if(texts, [](const std::string& text) { return !text.empty(); });
  return found == texts.end() ? "" : *found;
}

bool is_true(const std::string& text) { return !text.empty() && text != "0" && lower(text) != "false"; }

std::string other_address(const std::string& url, std::string_view usual) {
  const std::string_view address = strip(url, " \t\r\n/");
  return address == usual ? "" : std::string(address);
}

bool offer_key(Setup& setup, const std::string& origin, const std::string& secret) {
  if (strip(secret).empty()) return false;
  setup.secrets.emplace_back(strip(secret));
  if (!setup.key.origin.empty()) return false;
  setup.key.origin = origin;
  setup.key.secret = setup.secrets.back();
  return true;
}

void sort_settings(Setup& setup, const Value& settings, Names brought, Names unnamed) {
  for (const auto& [name, value] : members_of(settings)) {
    if (std::ranges::count(brought, name) > 0) {
      setup.settings.set(name, value);
    } else if (std::ranges::count(unnamed, name) == 0 && value != Value(Value::Map())) {
      setup.left_out.push_back(name);
    }
  }
}

void bring_variables(Texts& out, const Variables& variables, Names names) {
  for (const std::string_view name : names) {
    if (std::string value = variables(std::string(name)); !value.empty())
      out.emplace_back(name, std::move(value));
  }
}

void bring_paths(Setup& setup, Names below_folder) {
  for (const std::string_view name : below_folder) {
    const std::string path = "/" + std::string(name);
    setup.paths.emplace_back(setup.folder + path, "." + name_of(setup.program) + path);
  }
}

void bring_proxy(Setup& setup, const std::string& proxy, const Variables& variables) {
  if (proxy.empty()) return;
  const std::string exempt =
      "localhost,127.0.0.0/8,::1," + variables("NO_PROXY") + "," + variables("no_proxy");
  const auto host = http::called_host(setup.key.base_url);
  if (!host.ok() || !http::is_exempt_from_proxy(*host, exempt)) setup.proxy = proxy;
}

void bring_authorities(Setup& setup, const Variables& variables, Names names) {
  Texts files;
  bring_variables(files, variables, names);
  for (const auto& [name, path] : files) setup.authorities.push_back(path);
}

}  // namespace ez::personal
