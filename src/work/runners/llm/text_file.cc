#include "runners/llm/text_file.h"

#include <algorithm>

#include "base/split.h"
#include "base/utf16.h"
#include "base/utf8.h"

namespace ez::agents {
namespace {

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
constexpr std::string_view kSymbolLead = "\xE2\x90";  // of U+2400 + c, whose last byte is 0x80 + c
// The bytes 0x80 to 0x9F; all others are their own code points.
constexpr std::u16string_view kWindows1252 = u"€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8DŽ\x8F\x90‘’“”•–—˜™š›œ\x9DžŸ";
static_assert(kWindows1252.size() == 32);

bool needs_symbol(char c) { return static_cast<unsigned char>(c) < ' ' && c != '\n' && c != '\t'; }

std::string symbol_of(char c) { return std::string(kSymbolLead) + static_cast<char>(0x80 + c); }

// A few stray bytes do not make it another encoding.
bool is_mostly_utf8(std::string_view bytes) {
  std::int64_t balance = 0;
  while (!bytes.empty()) {
    const std::size_t size = utf8_sequence_length(bytes);
    if (size != 1) balance += size == 0 ? -1 : 1;
    bytes.remove_prefix(std::max<std::size_t>(1, size));
  }
  return balance >= 0;
}

}  // namespace

bool TextFile::is_literal(std::string_view text) {
  for (const char c : text) {
    if (needs_symbol(c)) return true;
  }
  return text.starts_with(kByteOrderMark);
}

TextFile::TextFile(std::string_view bytes, bool literal) {
  text_ = decode(bytes);
  binary_ = text_.find('\0') < 8'000;
  if (literal || binary_ || !is_literal(text_)) return;
  has_mark_ = text_.starts_with(kByteOrderMark);
  const std::string whole = text_.substr(has_mark_ ? kByteOrderMark.size() : 0);
  if (whole.find('\n') == whole.npos) other_end_ = "\r";
  const bool symbols_are_free = whole.find(kSymbolLead) == whole.npos;
  text_.clear();
  for (std::size_t at = 0; at < whole.size(); ++at) {
    const char c = whole[at];
    if (c == '\r' && whole.compare(at, other_end_.size(), other_end_) == 0) {
      other_ends_.push_back(text_.size());
      text_ += '\n';
      at += other_end_.size() - 1;
    } else if (symbols_are_free && needs_symbol(c)) {
      symbols_.set(static_cast<unsigned char>(c));
      text_ += symbol_of(c);
    } else {
      text_ += c;
    }
  }
}

std::string TextFile::decode(std::string_view bytes) {
  if (const bool big = bytes.starts_with("\xFE\xFF"); big || bytes.starts_with("\xFF\xFE")) {
    if (std::string wide = from_utf16(bytes, big);
        wide.find('\0') == wide.npos && to_utf16(wide, big) == bytes) {
      encoding_ = big ? Encoding::kUtf16Big : Encoding::kUtf16Little;
      return wide;
    }
  }
  if (bytes.find('\0') != bytes.npos || is_utf8(bytes) || is_mostly_utf8(bytes)) return std::string(bytes);
  encoding_ = Encoding::kWindows1252;
  std::string out;
  for (const char c : bytes) {
    const std::uint32_t byte = static_cast<unsigned char>(c);
    append_utf8(out, byte >= 0x80 && byte < 0xA0 ? kWindows1252[byte - 0x80] : byte);
  }
  return out;
}

Result<std::string> TextFile::encode(std::string text) const {
  if (symbols_.any()) {
    std::string plain;
    for (const char c : text) {
      const std::size_t control = static_cast<unsigned char>(c) ^ 0x80U;
      const bool is_symbol = control < symbols_.size() && symbols_[control] && plain.ends_with(kSymbolLead);
      if (is_symbol) plain.resize(plain.size() - kSymbolLead.size());
      plain += is_symbol ? static_cast<char>(control) : c;
    }
    text = std::move(plain);
  }
  if (has_mark_ && (!text.starts_with(kByteOrderMark) || text_.starts_with(kByteOrderMark)))
    text.insert(0, kByteOrderMark);
  if (encoding_ == Encoding::kUtf8) return text;
  if (encoding_ != Encoding::kWindows1252) return to_utf16(text, encoding_ == Encoding::kUtf16Big);
  std::string out;
  for (std::string_view rest = text; !rest.empty();) {
    const std::uint32_t point = take_code_point(rest);
    const auto special = std::find(kWindows1252.begin(), kWindows1252.end(), point);
    if (special == kWindows1252.end() && point > 0xFF) {
      std::string message = "the file is not UTF-8, and Windows-1252 has no ";
      append_utf8(message, point);
      return Error(Code::InvalidArgument, message + "; write an escape, or convert the file with iconv");
    }
    out += static_cast<char>(special == kWindows1252.end() ? point : 0x80 + (special - kWindows1252.begin()));
  }
  return out;
}

std::string TextFile::form() const {
  std::vector<std::string> parts;
  if (encoding_ != Encoding::kUtf8)
    parts.emplace_back(encoding_ == Encoding::kWindows1252 ? "not UTF-8, read as Windows-1252" : "UTF-16");
  if (has_mark_) parts.emplace_back("BOM");
  if (!other_ends_.empty()) {
    const bool mixed = std::ranges::count(text_, '\n') != std::ssize(other_ends_);
    parts.emplace_back(mixed ? "CRLF and LF" : other_end_ == "\r" ? "CR" : "CRLF");
  }
  return join_texts(parts, ", ");
}

void TextFile::append_with_ends(std::string& out, std::string_view text, std::size_t from,
                                std::size_t to) const {
  if (other_ends_.empty() || text.find('\n') == text.npos) {
    out += text;
    return;
  }
  std::size_t old_end = text_.find('\n', from);
  if (old_end == text_.npos) old_end = text_.rfind('\n');
  for (const char c : text) {
    if (c != '\n') {
      out += c;
      continue;
    }
    out += std::ranges::binary_search(other_ends_, old_end) ? other_end_ : "\n";
    const std::size_t next = old_end < to ? text_.find('\n', old_end + 1) : text_.npos;
    if (next != text_.npos) old_end = next;
  }
}

Result<std::string> TextFile::edited(const std::vector<TextEdit>& edits) const {
  const std::string_view old = text_;
  std::string out;
  std::size_t taken = 0;
  for (const TextEdit& edit : edits) {
    std::string fresh;
    for (const char c : edit.text) {
      if (c == '\n' && !other_ends_.empty() && fresh.ends_with('\r')) fresh.pop_back();
      fresh += c;
    }
    // The lines at its end that the edit repeats keep their own line ends.
    std::size_t end = edit.offset + edit.size;
    for (; end > edit.offset && fresh.ends_with(old[end - 1]); --end) fresh.pop_back();
    append_with_ends(out, old.substr(taken, edit.offset - taken), taken, edit.offset);
    append_with_ends(out, fresh, edit.offset, end);
    taken = end;
  }
  append_with_ends(out, old.substr(taken), taken, old.size());
  return encode(std::move(out));
}

}  // namespace ez::agents
