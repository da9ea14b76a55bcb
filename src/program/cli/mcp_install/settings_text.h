// The text of a settings file, edited in place. New lines take the file's indentation and line ends; all
// other bytes stay. The text is read again after each edit, so an edit that would break it fails.
//
// Paths begin with `within`, and their keys need no quoting. Errors: INVALID_ARGUMENT; discard the object
// then.
#pragma once

#include <string>
#include <vector>

#include "cli/mcp_install/outline.h"

namespace ez::cli::mcp_install {

class SettingsText {
 public:
  [[nodiscard]] static Result<SettingsText> read(std::string text, Syntax syntax, std::string within);

  [[nodiscard]] const std::string& text() const { return text_; }
  // That setting, or one below it.
  [[nodiscard]] bool has(const KeyPath& path) const;
  // Its string, or those of its array.
  [[nodiscard]] std::vector<std::string> strings(const KeyPath& path) const;
  // Its value as it is written; empty when there is none.
  [[nodiscard]] std::string literal(const KeyPath& path) const;

  [[nodiscard]] Status set(const KeyPath& path, const std::string& value);
  // With everything below it. Comments around it stay.
  [[nodiscard]] Status remove(const KeyPath& path);

 private:
  SettingsText() = default;
  [[nodiscard]] Status reread();
  [[nodiscard]] const Setting* find(const KeyPath& path) const;
  [[nodiscard]] const Setting* last_member(std::size_t owner, std::size_t before = kNowhere) const;
  [[nodiscard]] Result<std::size_t> innermost_table(const KeyPath& path) const;
  [[nodiscard]] std::size_t line_begin(std::size_t at) const;
  [[nodiscard]] std::string indentation(std::size_t at) const;
  void append_paragraph(const std::string& lines);
  void add_to_braces(std::size_t owner, const std::string& member);
  void add_to_section(std::size_t owner, const KeyPath& path, const std::string& value);
  void erase(const Setting& setting);

  std::string text_;
  Syntax syntax_ = Syntax::kJson;
  std::string within_;
  std::string line_end_ = "\n";
  std::vector<Setting> settings_;
};

// "a.b.c", without the first `skipped` keys.
[[nodiscard]] std::string dotted(const KeyPath& path, std::size_t skipped = 0);

}  // namespace ez::cli::mcp_install
