#include "checks/reading/file_groups.h"

#include <algorithm>
#include <optional>

#include "base/split.h"
#include "checks/reading/check_text.h"
#include "checks/reading/protected_paths.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::checks {
namespace {

// What the last matching line says with `linguist-generated`.
std::optional<bool> is_declared_generated(std::string_view path, std::string_view attributes) {
  std::optional<bool> declared;
  while (!attributes.empty()) {
    const std::string_view line = take_until(attributes, '\n');
    if (line.starts_with('#') || !contains(line, "linguist-generated")) continue;
    const auto words = words_of(line, " \t\r");
    if (!matches_path(words[0], path)) continue;
    declared = std::ranges::any_of(words, [](std::string_view word) {
      return word == "linguist-generated" || word == "linguist-generated=true";
    });
  }
  return declared;
}

}  // namespace

FileGroup group_of(std::string_view path, std::string_view attributes) {
  static const ProtectedPaths kConventions({}, "", "");
  const auto is_like = [&](std::initializer_list<std::string_view> patterns) {
    return std::ranges::any_of(patterns,
                               [&](std::string_view pattern) { return matches_path(pattern, path); });
  };
  const FileRole role = kConventions.role_of(path);
  if (role == FileRole::kLock || path.ends_with(".lock") || path.ends_with(".lock.json"))
    return FileGroup::kLock;
  const bool looks_generated =
      role == FileRole::kGenerated ||
      is_like({"*.min.js", "*.min.css", "*.js.map", "*.css.map", "*.pb.*", "*_pb2.py", "*_pb2_grpc.py"});
  if (is_declared_generated(path, attributes).value_or(looks_generated)) return FileGroup::kGenerated;
  if (role == FileRole::kTest) return FileGroup::kTests;
  if (role != FileRole::kSource) return FileGroup::kSettings;
  if (languages::is_program(path)) return FileGroup::kSource;
  // A .txt file elsewhere may be data, or a list of dependencies.
  if (is_like({"/docs/", "/doc/"}) || (languages::is_prose(path) && !path.ends_with(".txt")))
    return FileGroup::kDocs;
  return is_like({".*", "*.toml", "*.ini", "*.cfg"}) ? FileGroup::kSettings : FileGroup::kSource;
}

std::string_view group_name(FileGroup group) {
  constexpr std::string_view kGroupNames[] = {"source", "tests",     "settings",   "docs",
                                              "lock",   "generated", "reformatted"};
  return kGroupNames[static_cast<std::size_t>(group)];
}

}  // namespace ez::agents::checks
