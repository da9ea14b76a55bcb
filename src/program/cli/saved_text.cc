#include "cli/saved_text.h"

#include "base/ascii.h"
#include "base/input_file.h"
#include "base/utf8.h"

namespace ez::cli {
namespace {

// With a zero byte, as UTF-16 without its mark has them, or a byte of another encoding. 0: there is none.
std::size_t first_line_without_text(std::string_view text) {
  std::size_t line = 1;
  while (!text.empty()) {
    const std::size_t length = static_cast<unsigned char>(text[0]) < 0x80 ? 1 : utf8_sequence_length(text);
    if (length == 0 || text[0] == '\0') return line;
    if (text[0] == '\n') ++line;
    text.remove_prefix(length);
  }
  return 0;
}

}  // namespace

std::string trimmed(std::string_view text) { return std::string(strip(text)); }

Result<GivenText> read_given(std::string_view given, std::uint64_t most) {
  if (given.starts_with("@@")) return GivenText{std::string(given.substr(1)), false};
  if (!given.starts_with('@')) return GivenText{std::string(given), false};
  auto bytes = read_input_file(std::string(given.substr(1)), most, Code::PayloadTooLarge);
  if (!bytes.ok() && bytes.error().code() == Code::IoFailed) {
    return Error(Code::IoFailed, bytes.error().message(),
                 "@ reads a file. `@" + std::string(given) + "` is the text " + std::string(given) + ".");
  }
  if (!bytes.ok()) return bytes.error();
  std::string text = as_text(std::move(bytes).value());
  if (const std::size_t line = first_line_without_text(text); line != 0) {
    return Error(Code::InvalidArgument,
                 std::string(given.substr(1)) + ": line " + std::to_string(line) + " is not text in UTF-8",
                 "Save the file as UTF-8.");
  }
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r')) text.pop_back();
  return GivenText{std::move(text), true};
}

}  // namespace ez::cli
