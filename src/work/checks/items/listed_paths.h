// Finds the files of a tree in the lines that a tool prints. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ez::agents::checks {

struct ListedPath {
  std::string path;       // from the top of the tree
  std::string_view rest;  // of the line
};

// Whether it begins with ":12" or "(12".
[[nodiscard]] bool starts_with_position(std::string_view rest);

class ListedPaths {
 public:
  // `command` may name the folder to which its paths are relative. `top`: another name of /workspace.
  ListedPaths(const std::vector<std::string>& files, std::string_view command, std::string top = "");

  // The longest path with which the text begins, also in git's quotes.
  [[nodiscard]] std::optional<ListedPath> at_start(std::string_view text) const;
  // The first one anywhere.
  [[nodiscard]] std::optional<ListedPath> within(std::string_view line) const;
  // Without "./" and the workspace's folder, whether or not the tree has it.
  [[nodiscard]] std::string relative(std::string_view name) const;

 private:
  // Empty: none.
  [[nodiscard]] std::string file_named(std::string_view name, bool has_position) const;

  std::set<std::string> files_;
  std::map<std::string, std::string> by_ending_;  // "b/c.rs" gives "a/b/c.rs"; empty where several end so
  std::vector<std::string> folders_{""};          // each with its slash, the likeliest first
  std::string top_;
};

}  // namespace ez::agents::checks
