// The hunks of a change that a test could notice, and the files with some of them undone. A hunk is as git
// shows it, but ends with its function. Pure.
#pragma once

#include <map>

#include "checks/hunks/program_text.h"

namespace ez::agents::checks {

// False for documents, data, examples, benchmarks and bundles. A file without an extension is a program only
// if it also begins with #!.
[[nodiscard]] bool may_have_hunks(std::string_view path);

struct ChangedProgram {
  std::string path;
  ProgramText before;
  ProgramText after;
  std::string patch;
};

struct LineEdit {
  LineRange before;
  LineRange after;
  bool returns = false;  // undoing it puts a `return` before that line
};
[[nodiscard]] std::vector<LineEdit> edits_of_patch(const ChangedProgram& file);

struct CodeHunk {
  std::size_t file = 0;
  std::vector<LineEdit> edits;
  std::string function;              // or class, that it lies in; may be empty
  std::vector<LineEdit> stubs = {};  // not empty: undone in place of `edits`
};

class HunkSet {
 public:
  explicit HunkSet(std::vector<ChangedProgram> files);

  // New functions of a language with a stub then return at once, and are not removed. Any import or call
  // would notice their removal, whether or not a test looks at what they do.
  void stub_new_functions();

  [[nodiscard]] const std::vector<ChangedProgram>& files() const { return files_; }
  [[nodiscard]] const std::vector<CodeHunk>& hunks() const { return hunks_; }
  // "cart.py:10-12 (total)"
  [[nodiscard]] std::string name(std::size_t hunk) const;
  // In the new text, counted from 1, with the last one.
  [[nodiscard]] std::pair<std::size_t, std::size_t> lines(std::size_t hunk) const;
  // For each hunk, whether it shares a name that the change introduces with another, as a new function does
  // with its caller.
  [[nodiscard]] std::vector<bool> linked() const;
  [[nodiscard]] std::string diff(std::size_t hunk) const;
  // The texts of the files that those hunks lie in, by path. Imports follow the code that uses them.
  [[nodiscard]] std::map<std::string, std::string> undone(const std::vector<std::size_t>& which) const;

 private:
  void add_hunks(std::size_t index, const std::map<std::string, int>& gained);
  void drop_moves_between_files();

  std::vector<ChangedProgram> files_;
  std::vector<std::vector<LineEdit>> imports_;  // by file
  std::vector<CodeHunk> hunks_;
};

}  // namespace ez::agents::checks
