#include "worker/merge/rules/merged_file.h"

#include <algorithm>

#include "checks/reading/check_text.h"
#include "checks/reading/protected_paths.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::rules {
namespace {

FileSyntax syntax_by_name(std::string_view path) {
  const std::string_view name = checks::file_name(path);
  const auto ends_with = [&](std::initializer_list<std::string_view> endings) {
    return std::ranges::any_of(endings, [&](std::string_view ending) { return name.ends_with(ending); });
  };
  if (languages::is_program(path)) return FileSyntax::kProgram;
  if (name == "go.mod" ||
      (name.ends_with(".txt") && (name.starts_with("constraints") || checks::contains(path, "requirements"))))
    return FileSyntax::kRequirements;
  if (languages::is_prose(path) && name != "CMakeLists.txt") return FileSyntax::kProse;
  if (ends_with({".json", ".arb"})) return FileSyntax::kJson;
  if (ends_with({".yaml", ".yml"})) return FileSyntax::kYaml;
  if (ends_with({".xml", ".resx", ".csproj", ".xlf"})) return FileSyntax::kXml;
  if (ends_with({".toml", ".ini", ".cfg", ".properties", ".env", ".env.example"}))
    return FileSyntax::kSettings;
  return name.starts_with('.') && name.ends_with("ignore") ? FileSyntax::kIgnoreList : FileSyntax::kUnknown;
}

}  // namespace

MergedFile::MergedFile(std::string_view file_path) : path(file_path), syntax(syntax_by_name(path)) {
  static const checks::ProtectedPaths kByConvention({}, "", "");
  const std::string_view name = checks::file_name(path);
  const checks::FileRole role = kByConvention.role_of(path);
  is_lock = kByConvention.role_of(name) == checks::FileRole::kLock || name.ends_with(".lock") ||
            name.ends_with(".lock.json");
  is_changelog = syntax == FileSyntax::kProse && languages::is_changelog(path);
  is_test = role == checks::FileRole::kTest && syntax == FileSyntax::kProgram;
  is_build = role == checks::FileRole::kBuild;
}

}  // namespace ez::agents::rules
