// Follows the `@path` imports of instruction files, within one tree and one set of limits.
#pragma once

#include <optional>
#include <set>

#include "runners/instructions/repository_files.h"

namespace ez::agents {

class InstructionImports {
 public:
  InstructionImports(std::string tree, std::vector<std::string> omitted)
      : tree_(std::move(tree)), omitted_(std::move(omitted)) {}

  // What the file imports, each once, the nearest first. An omitted file is among them, without its text.
  [[nodiscard]] std::vector<InstructionFile> of(const InstructionFile& file);
  [[nodiscard]] bool is_omitted(const InstructionFile& file) const {
    return is_among_paths(omitted_, file.path) || is_among_paths(omitted_, file.target);
  }
  // "@path in file (why)" for each import that could not be followed.
  [[nodiscard]] const std::vector<std::string>& failures() const { return failures_; }
  // The text without the `@` of the imports seen so far. Claude Code and Gemini CLI attach the files that a
  // prompt names so: a second time, from another folder, and past `omit` and the limits.
  [[nodiscard]] std::string unmarked(std::string_view text) const;

 private:
  [[nodiscard]] std::optional<InstructionFile> locate(const InstructionFile& from, const std::string& word);
  void fail(const InstructionFile& from, const std::string& word, const std::string& why);

  const std::string tree_;
  const std::vector<std::string> omitted_;
  std::vector<std::string> failures_;
  std::set<std::string> marked_;
  std::size_t words_ = 0, bytes_ = 0;
};

}  // namespace ez::agents
