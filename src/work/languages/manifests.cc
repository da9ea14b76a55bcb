#include "languages/manifests.h"
#include "base/json.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "config/toml.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxSettingName = 500;  // a table with a longer name is compared as a whole

void add_settings(const std::string& prefix, const Value& table, Value::Map& out) {
  for (const auto& [key, value] : table.as_map()) {
    const std::string name = prefix + key + ".";
    if (value.is_map() && !value.as_map().empty() && name.size() < kMaxSettingName) {
      add_settings(name, value, out);
    } else {
      out.emplace_back(name, value);
    }
  }
}

}  // namespace

Value parse_manifest(std::string_view name, std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  if (text.empty()) return Value::Map();
  const Result<Value> parsed = name.ends_with(".toml") ? config::parse_toml(text) : parse_json(text);
  return parsed.ok() && parsed->is_map() ? *parsed : Value();
}

Value setting_at(const Value& document, std::string_view keys) {
  const Value* at = &document;
  for (const std::string_view key : words_of(keys, ".")) at = &member_at(*at, key);
  return *at;
}

bool has_setting(const Value& document, std::string_view keys) {
  return !setting_at(document, keys).is_null();
}

std::string settings_text(const Value& document, std::string_view settings) {
  std::string text;
  for (const std::string_view keys : words_of(settings, " "))
    text += to_json(setting_at(document, keys)) + "\n";
  return text;
}

bool keeps_scripts_and(const ManifestChange& change, std::string_view keys) {
  const Value was = parse_manifest(change.name, change.before);
  const Value now = parse_manifest(change.name, change.after);
  if (was.is_null() || now.is_null()) return false;
  for (const std::string_view key : words_of(keys, " ")) {
    if (member_at(was, key) != member_at(now, key)) return false;
  }
  // A new script is harmless unless it runs by itself.
  static const RE2 kHook("(?:pre|post).*|install|dependencies|test");
  const Value old_scripts = member_at(was, "scripts");
  const Value new_scripts = member_at(now, "scripts");
  for (const Value* scripts : {&old_scripts, &new_scripts}) {
    if (!scripts->is_map()) continue;
    for (const auto& [name, script] : scripts->as_map()) {
      const bool matters = old_scripts.find(name) != nullptr || RE2::FullMatch(name, kHook);
      if (matters && member_at(old_scripts, name) != member_at(new_scripts, name)) return false;
    }
  }
  return true;
}

bool changes_only(const ManifestChange& change, const char* harmless, const char* deciding) {
  const Value was = parse_manifest(change.name, change.before);
  const Value now = parse_manifest(change.name, change.after);
  const RE2 is_harmless(harmless), decides(deciding);
  const auto others = [&](const Value& document) {
    Value::Map settings;
    add_settings("", document, settings);
    std::erase_if(settings, [&](const auto& one) {
      return RE2::PartialMatch(one.first, is_harmless) && !RE2::PartialMatch(one.first, decides);
    });
    return settings;
  };
  return was.is_map() && now.is_map() && others(was) == others(now);
}

}  // namespace ez::languages
