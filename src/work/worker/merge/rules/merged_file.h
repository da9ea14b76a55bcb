// What the merge rules know of a file from its name. Pure.
#pragma once

#include <string_view>

namespace ez::agents::rules {

enum class FileSyntax {
  kUnknown,
  kProgram,
  kProse,
  kJson,
  kYaml,
  kXml,
  kSettings,      // keys in sections: TOML, INI, properties
  kRequirements,  // one package in each line
  kIgnoreList,
};

struct MergedFile {
  // `file_path` outlives it.
  explicit MergedFile(std::string_view file_path);

  std::string_view path;
  FileSyntax syntax;
  bool is_lock = false;
  bool is_changelog = false;
  bool is_test = false;
  bool is_build = false;  // blanks separate the elements of its lists
};

}  // namespace ez::agents::rules
