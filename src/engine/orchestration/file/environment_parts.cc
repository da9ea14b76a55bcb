#include "orchestration/file/environment_parts.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/field_rules.h"
#include "base/split.h"
#include "config/text.h"
#include "orchestration/file/line_ends.h"

namespace ez::orchestration {
namespace {

constexpr std::size_t kMaxPartPathBytes = 1024;
constexpr std::size_t kMaxPartEntries = 100;  // of each list or map
constexpr std::size_t kMaxScalarBytes = 16 * 1024;

std::optional<std::string> scalar_as_text(const Value& value) {
  if (value.is_bool()) return value.as_bool() ? "true" : "false";
  if (value.is_int()) return std::to_string(value.as_int());
  if (value.is_string() && text_problem(value.as_string(), kMaxScalarBytes).empty()) return value.as_string();
  return std::nullopt;
}

std::vector<std::string> one_or_more_texts(ez::Fields& fields, std::string_view key) {
  const Value given = fields.any(key);
  std::vector<std::string> texts;
  if (given.is_null()) return texts;
  for (const Value& item : given.is_list() ? given.as_list() : Value::List(1, given)) {
    texts.push_back(scalar_as_text(item).value_or(""));
    if (strip(texts.back()).empty())
      fields.fail(key, "must be a text of at most 16 KiB, or a list of them; a text with `: ` needs quotes");
  }
  if (texts.size() > kMaxPartEntries) fields.fail(key, too_many(texts.size(), kMaxPartEntries));
  return texts;
}

// ./apps/web/ and apps\web are apps/web.
std::string plain_relative_path(std::string path) {
  std::ranges::replace(path, '\\', '/');
  while (path.starts_with("./")) path.erase(0, 2);
  if (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return path == "." ? "" : path;
}

Result<ProjectPart> parse_project_part(const std::string& name, const Value& value) {
  const std::string where = "environment.parts." + name;
  if (name.empty() || !line_problem(name, kMaxPartPathBytes).empty())
    return Error(Code::RequestInvalid, "environment.parts: a part needs a name of one line");
  if (!value.is_map())
    return Error(Code::RequestInvalid, where + " has to be a map", "Write `parts: {app: {test: npm test}}`.");
  ez::Fields fields(value, where);
  ProjectPart part{name, plain_relative_path(fields.line("folder", kMaxPartPathBytes))};
  if (!part.folder.empty() && !is_below_top(part.folder))
    fields.fail("folder", "must be a path below the repository's top");
  part.paths = one_or_more_texts(fields, "paths");
  for (const auto& [kind, key] : kStepKeys) {
    for (const std::string& command : one_or_more_texts(fields, key))
      part.steps.push_back({kind, with_unix_line_ends(command).value_or(command)});
  }
  EZ_ASSIGN(part.env, parse_variables(fields.map("env"), where + ".env"));
  if (const Status read = fields.done(); !read.ok()) {
    return Error(
        Code::RequestInvalid, read.error().message(),
        "A part has folder, paths and env, and the steps format, lint, hooks, types, build and test.");
  }
  return part;
}

void read_project_parts(ez::Fields& fields, Environment& out) {
  const Value parts = fields.any("parts");
  if (parts.is_null()) return;
  std::vector<ProjectPart>& read = out.parts.emplace();
  if (parts == Value("none")) return;
  if (!parts.is_map() || parts.as_map().size() > kMaxPartEntries) {
    fields.fail("parts", "must be `none`, or at most 100 parts by name, as in {app: {test: npm test}}");
    return;
  }
  for (const auto& [name, value] : parts.as_map()) {
    if (auto part = parse_project_part(name, value); part.ok()) {
      read.push_back(std::move(*part));
    } else {
      fields.fail(part.error());
    }
  }
}

std::vector<std::pair<std::string, std::string>> texts_by_key(ez::Fields& fields, std::string_view key) {
  const Value map = fields.map(key);
  if (map.as_map().size() > kMaxPartEntries) fields.fail(key, too_many(map.as_map().size(), kMaxPartEntries));
  std::vector<std::pair<std::string, std::string>> texts;
  for (const auto& [name, value] : map.as_map()) {
    texts.emplace_back(name, scalar_as_text(value).value_or(""));
    if (texts.back().second.empty()) fields.fail(std::string(key) + "." + name, "must be a text");
  }
  return texts;
}

void read_copied_files(ez::Fields& fields, Environment& out) {
  const auto is_file_path = [](const std::string& path) {
    return is_below_top(path) && line_problem(path, kMaxPartPathBytes).empty() &&
           ("/" + path + "/").find("/.git/") == std::string::npos;
  };
  for (const auto& [path, example] : texts_by_key(fields, "files")) {
    const auto& [to, from] = out.files.emplace_back(plain_relative_path(path), plain_relative_path(example));
    if (!is_file_path(to) || !is_file_path(from))
      fields.fail("files." + path, "both paths must be below the repository's top, and outside .git");
  }
}

// The ranges are those of a task's `sandbox`.
void read_project_limits(ez::Fields& outer, ProjectLimits& out) {
  constexpr std::int64_t kLongestCheckMs = 24LL * 3'600'000;
  const Value map = outer.map("limits");
  ez::Fields fields(map, "environment.limits");
  out.memory_mb = fields.integer("memory_mb", 16, 4'194'304).value_or(0);
  out.disk_mb = fields.integer("disk_mb", 1, 16'777'216).value_or(0);
  out.processes = fields.integer("processes", 1, 32'768).value_or(0);
  if (const Value* timeout = fields.find("check_timeout")) {
    out.check_timeout_ms = config::parse_duration_ms(scalar_as_text(*timeout).value_or("")).value_or(0);
    if (out.check_timeout_ms < 1'000 || out.check_timeout_ms > kLongestCheckMs)
      fields.fail("check_timeout", "must be a duration from 1s to 24h");
  }
  if (const Status read = fields.done(); !read.ok()) {
    outer.fail(
        Error(Code::RequestInvalid, read.error().message(),
              "Write `limits: {memory_mb: 8192, disk_mb: 20000, processes: 2048, check_timeout: 30m}`."));
  }
}

}  // namespace

bool is_below_top(std::string_view path) {
  return !path.empty() &&
         std::ranges::none_of(split_ended<std::string_view>(path, '/'),
                              [](std::string_view name) { return name.empty() || name == ".."; });
}

Result<std::vector<std::pair<std::string, std::string>>> parse_variables(const Value& map,
                                                                         const std::string& where) {
  if (map.as_map().size() > kMaxEnvironmentVariables)
    return Error(Code::RequestInvalid, where + " has too many variables");
  std::vector<std::pair<std::string, std::string>> variables;
  for (const auto& [name, given] : map.as_map()) {
    const auto text = scalar_as_text(given);
    if (name.empty() || is_digit(name[0]) || !is_alphanumeric_or(name, "_") || !text)
      return Error(Code::RequestInvalid, where + "." + name + " is no variable with a text",
                   "Put the value into quotes.");
    variables.emplace_back(name, *text);
  }
  return variables;
}

void read_project_members(ez::Fields& fields, Environment& out) {
  const Value from = fields.any("from");
  out.from_repository = !from.is_null();
  if (out.from_repository && from != Value("repository")) fields.fail("from", "must be `repository`");
  if (!fields.text("found_check", kMaxSetupBytes).empty() && !out.from_repository)
    fields.fail("found_check", "needs `from: repository`");
  if (const Value time = fields.any("agent_time"); !time.is_null()) {
    if (!out.from_repository) fields.fail("agent_time", "needs `from: repository`");
    if (config::parse_duration_ms(scalar_as_text(time).value_or("")).value_or(0) < 1'000)
      fields.fail("agent_time", "must be a duration of 1s or more");
  }
  read_project_parts(fields, out);
  for (const auto& [command, reason] : texts_by_key(fields, "not_run"))
    out.not_run.push_back({command, reason});
  read_copied_files(fields, out);
  read_project_limits(fields, out.limits);
}

}  // namespace ez::orchestration
