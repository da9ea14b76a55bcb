// A file as a model reads and edits it: UTF-8 with LF, no byte order mark, and control characters as their
// symbols (␛). Edits are written in the file's own form, and all other bytes stay as they are. Pure.
//
// Encodings: UTF-8, UTF-16 with a byte order mark, and otherwise Windows-1252, in which any bytes survive.
#pragma once

#include <bitset>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::agents {

struct TextEdit {
  std::size_t offset = 0;  // in TextFile::text()
  std::size_t size = 0;
  std::string text;
};

class TextFile {
 public:
  // `literal`: only the encoding is undone. For an edit whose old text is_literal().
  explicit TextFile(std::string_view bytes, bool literal = false);
  // Whether it spells out carriage returns, other control characters or the byte order mark.
  [[nodiscard]] static bool is_literal(std::string_view text);

  [[nodiscard]] const std::string& text() const { return text_; }
  [[nodiscard]] bool is_binary() const { return binary_; }
  // Such as "UTF-16, BOM, CRLF"; empty for plain UTF-8 with LF.
  [[nodiscard]] std::string form() const;
  // The bytes after the edits, which are in order and do not overlap. INVALID_ARGUMENT: the encoding lacks a
  // character.
  [[nodiscard]] Result<std::string> edited(const std::vector<TextEdit>& edits) const;

 private:
  enum class Encoding { kUtf8, kUtf16Little, kUtf16Big, kWindows1252 };

  [[nodiscard]] std::string decode(std::string_view bytes);
  [[nodiscard]] Result<std::string> encode(std::string text) const;
  // Appends `text` in place of text_[from, to), with the line ends of that range.
  void append_with_ends(std::string& out, std::string_view text, std::size_t from, std::size_t to) const;

  std::string text_;
  Encoding encoding_ = Encoding::kUtf8;
  bool binary_ = false;
  bool has_mark_ = false;
  std::string_view other_end_ = "\r\n";
  std::vector<std::size_t> other_ends_;  // the line feeds of text_ that stand for other_end_
  std::bitset<32> symbols_;              // the control characters that text_ has as symbols
};

}  // namespace ez::agents
