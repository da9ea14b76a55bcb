// The files of a folder or of a commit, by their relative paths (project/trees.h makes them).
//
// Threads: one; copies and subfolders share the texts that were read.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>
#include "base/value.h"

namespace ez::languages {

class FileTree {
 public:
  using Reader = std::function<std::string(const std::string& path)>;  // empty: it cannot be read
  // A path that ends with a slash is a folder.
  FileTree(std::vector<std::string> paths, Reader read);

  // `folder` is empty or ends with a slash.
  [[nodiscard]] FileTree in(std::string_view folder) const;
  // Of the top: the same with that file, whether it was there or not.
  [[nodiscard]] FileTree with_file(const std::string& path, const std::string& text) const;
  // Of the top: the same paths, with texts from there.
  [[nodiscard]] FileTree read_by(Reader read) const;
  [[nodiscard]] bool is_top() const { return prefix_.empty(); }
  // Sorted: the files at any depth whose names begin and end like this.
  [[nodiscard]] std::vector<std::string> files(std::string_view begin = "", std::string_view end = "") const;
  // A file, or with a slash at its end a folder.
  [[nodiscard]] bool has(std::string_view path) const;
  // The first that exists of paths with blanks between them; empty: none does.
  [[nodiscard]] std::string first(std::string_view paths) const;
  [[nodiscard]] bool has_any(std::string_view paths) const { return !first(paths).empty(); }

  // Empty: there is no such file.
  [[nodiscard]] std::string text(std::string_view path) const;
  // Whether its text has a match of that regular expression.
  [[nodiscard]] bool says(std::string_view path, std::string_view pattern) const;
  // Of a TOML or JSON file, as parse_manifest() reads it.
  [[nodiscard]] Value document(std::string_view path) const;

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
  std::string prefix_;
};

// Whether that folder, which ends with a slash, holds examples, documents or others' code by its name.
[[nodiscard]] bool is_side_folder(std::string_view folder);
// It is no side folder, and its name can stand in single quotes.
[[nodiscard]] bool is_project_folder(std::string_view folder);
// Whether it needs no quotes as a word of a command.
[[nodiscard]] bool is_plain_path(std::string_view path);

}  // namespace ez::languages
