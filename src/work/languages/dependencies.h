// The packages that a project's files declare. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

namespace ez::languages {

// Where one kind of file lists them. All members are patterns; ^ and $ hold at each line.
struct DependencyList {
  std::string_view files;  // whole names, which may begin with folders
  // Of JSON and TOML: whole keys with dots, whose values map names to versions or list entries. Empty: the
  // file is read as text.
  std::string_view tables;
  std::string_view entry = "";     // its groups are a name and a version
  std::string_view sections = "";  // its group is a part of the text with entries; empty: all of it
};

// Names, each with the versions or sources that are asked for.
using Dependencies = std::map<std::string, std::set<std::string>>;

[[nodiscard]] bool lists_dependencies(std::string_view path);
// Empty for a malformed file. Credentials in addresses are left out.
[[nodiscard]] Dependencies dependencies_in(std::string_view path, std::string_view text);

}  // namespace ez::languages
