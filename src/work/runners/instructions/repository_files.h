// Reads the files in which a repository speaks to agents. Nothing outside the tree is ever opened.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

// The path after following links, which need not exist. INPUT_INVALID when it leaves the tree or enters .git.
[[nodiscard]] Result<std::string> resolve_in_tree(const std::string& tree, const std::string& path);
// Whether a resolved path names something other than a folder.
[[nodiscard]] bool is_file_in_tree(const std::string& tree, const std::string& target);

struct InstructionFile {
  std::string path;
  std::string target;  // where it leads, if it is a link
  std::string front;   // its front matter as one line: what it is for
  std::string body;
};
// An error's message says why it cannot be read, without the path.
[[nodiscard]] Result<InstructionFile> read_instruction_file(const std::string& tree, const std::string& path);

// `key`: add or omit.
[[nodiscard]] std::vector<std::string> instruction_paths_in(const Value& rules, std::string_view key);
// Patterns as in .gitignore.
[[nodiscard]] bool is_among_paths(const std::vector<std::string>& patterns, const std::string& path);

}  // namespace ez::agents
