#include "cli/export_settings.h"

#include "cli/text.h"
#include "config/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxExportedSettings = 100'000;
constexpr std::size_t kNamedSettings = 10;

Value chosen_members(const Value& from, std::initializer_list<std::string_view> names) {
  Value out(Value::Map{});
  for (const std::string_view name : names) {
    if (const Value* member = from.find(name); member != nullptr && !member->is_null())
      out.set(name, *member);
  }
  return out;
}

// What the API takes, of what it shows or a line has.
Value setting_body(std::string_view kind, const Value& from) {
  if (kind == "namespace") return chosen_members(from, {"weight", "max_running"});
  if (kind == "trigger")
    return chosen_members(from, {"topic", "workflow", "version", "inputs", "when", "forge", "paused"});
  Value body = chosen_members(from, {"workflow", "version", "inputs", "priority", "cron", "every_ms", "zone",
                                     "jitter_ms", "overlap", "catch_up_ms", "comment"});
  constexpr std::string_view kEvery = "@every ";
  if (const std::string_view cadence = from.string_or("cadence", ""); cadence.starts_with(kEvery)) {
    body.set("every_ms", config::parse_duration_ms(cadence.substr(kEvery.size())).value_or(0));
  } else if (!cadence.empty()) {
    body.set("cron", cadence);
  }
  return body;
}

Value setting_line(std::string_view kind, const std::string& name_space, const Value& view) {
  Value line = setting_body(kind, view);
  line.set("kind", kind);
  line.set("namespace", name_space);
  line.set("name", view.string_or("name", ""));
  return line;
}

bool has_own_settings(const Value& name_space) {
  return name_space.int_or("weight", 1) != 1 || name_space.int_or("max_running", 0) != 0;
}

}  // namespace

Result<Value::List> exported_settings(Api& api, const std::string& name_space, bool paused) {
  const std::string name = name_space.empty() ? "default" : name_space;
  Value::List lines;
  if (name == "*") {
    EZ_ASSIGN(const Value::List all, list_all(api, "/v1/namespaces", kMaxExportedSettings));
    for (const Value& one : all) {
      EZ_ASSIGN(const Value::List more,
                exported_settings(api, std::string(one.string_or("name", "")), paused));
      lines.insert(lines.end(), more.begin(), more.end());
    }
    return lines;
  }
  const auto own = api.get("/v1/namespaces/" + encode(name));
  if (!own.ok() && own.error().code() != Code::NamespaceNotFound) return own.error();
  if (own.ok() && has_own_settings(*own)) lines.push_back(setting_line("namespace", name, *own));
  EZ_ASSIGN(Value::List views,
            list_all(api, "/v1/schedules?namespace=" + encode(name), kMaxExportedSettings));
  const std::size_t schedules = views.size();
  EZ_ASSIGN(const Value triggers, api.get("/v1/triggers?namespace=" + encode(name)));
  if (const Value* items = triggers.find("items"); items != nullptr && items->is_list())
    views.insert(views.end(), items->as_list().begin(), items->as_list().end());
  for (std::size_t i = 0; i < views.size(); ++i) {
    lines.push_back(setting_line(i < schedules ? "schedule" : "trigger", name, views[i]));
    lines.back().set(
        "paused", paused || views[i].bool_or("paused", false) || views[i].string_or("state", "") == "paused");
  }
  return lines;
}

bool is_exported_setting(const Value& line) {
  const std::string_view kind = line.string_or("kind", "");
  return kind == "namespace" || kind == "schedule" || kind == "trigger";
}

Result<bool> import_setting(Api& api, const std::string& name_space, const Value& line) {
  const std::string kind(line.string_or("kind", ""));
  const std::string path =
      "/v1/" + kind + "s/" + encode(kind == "namespace" ? name_space : line.string_or("name", ""));
  const std::string query = "?namespace=" + encode(name_space);
  const auto there = api.get(path + query);
  if (there.ok() && (kind != "namespace" || has_own_settings(*there))) return false;
  if (!there.ok() && info(there.error().code()).http_status != 404) return there.error();
  EZ_TRY(api.post(path + query, setting_body(kind, line)));
  if (kind == "schedule" && line.bool_or("paused", false))
    EZ_TRY(api.post(path + "/pause" + query, Value::Map{{"comment", "imported"}}));
  return true;
}

std::string settings_text(const Value::List& lines) {
  std::string text;
  for (std::size_t i = 0; i < std::min(lines.size(), kNamedSettings); ++i) {
    const std::string kind(lines[i].string_or("kind", ""));
    text += (i == 0 ? "" : ", ") +
            (kind == "namespace" ? "the namespace's settings"
                                 : kind + " " + printable(lines[i].string_or("name", ""))) +
            (lines[i].bool_or("paused", false) ? " (paused)" : "");
  }
  return lines.size() > kNamedSettings
             ? text + " and " + std::to_string(lines.size() - kNamedSettings) + " more"
             : text;
}

}  // namespace ez::cli
