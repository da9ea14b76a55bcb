#include "jobs/attachment.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/picture.h"
#include "base/plain_output.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "base/utf8.h"
#include "prompts/prompts.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kMaxAttachmentName = 60;
constexpr std::size_t kLeastExcerptBytes = 500;
constexpr std::size_t kMaxFenceBytes = 20;
constexpr std::size_t kTextProbeBytes = 8'000;

std::string from_utf16(std::string_view bytes, bool is_little_endian) {
  const auto unit = [&](std::size_t at) -> std::uint32_t {
    const std::uint32_t first = static_cast<unsigned char>(bytes[at]),
                        second = static_cast<unsigned char>(bytes[at + 1]);
    return is_little_endian ? second << 8 | first : first << 8 | second;
  };
  std::string out;
  for (std::size_t at = 0; at + 1 < bytes.size(); at += 2) {
    std::uint32_t point = unit(at);
    if (point >> 10 == 0x36 && at + 3 < bytes.size() && unit(at + 2) >> 10 == 0x37) {
      at += 2;
      point = 0x10000 + ((point & 0x3FF) << 10 | (unit(at) & 0x3FF));
    }
    append_utf8(out, is_surrogate(point) ? kReplacementCharacter : point);
  }
  return out;
}

// Overlong rows of backticks are shortened, so that nothing in the text closes the block.
std::string fenced_block(const std::string& whole) {
  std::string text;
  std::size_t longest = 2, run = 0;
  for (const char c : whole) {
    run = c == '`' ? run + 1 : 0;
    if (run >= kMaxFenceBytes) continue;
    text += c;
    longest = std::max(longest, run);
  }
  const std::string fence(longest + 1, '`');
  return fence + "\n" + text + (text.ends_with('\n') ? "" : "\n") + fence;
}

}  // namespace

Attachment make_attachment(std::string source, std::string_view file_name, std::string bytes) {
  std::string name(file_name.substr(file_name.size() - std::min(file_name.size(), kMaxAttachmentName)));
  std::ranges::replace_if(
      name, [](char c) { return !is_letter_or_digit(c) && c != '.' && c != '-'; }, '_');
  if (const auto image = picture_info(bytes))
    name = name.substr(0, name.rfind('.')) + "." + std::string(image->extension);
  name = sha256_hex(bytes).substr(0, 8) + "-" + name;
  return {std::move(source), std::move(name), std::move(bytes)};
}

std::optional<std::string> attached_text(const Attachment& attachment) {
  const std::string_view bytes = attachment.bytes;
  if (picture_info(bytes) || bytes.starts_with("%PDF-")) return std::nullopt;
  std::string text = bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF")
                         ? from_utf16(bytes.substr(2), bytes.starts_with('\xFF'))
                         : std::string(bytes.substr(bytes.starts_with("\xEF\xBB\xBF") ? 3 : 0));
  if (text.find('\0') < kTextProbeBytes) return std::nullopt;
  return plain_output(text);
}

std::string attachment_prompt(const Attachment& attachment, std::size_t room) {
  const std::string source = printable(attachment.source), path = attachment.path();
  if (picture_info(attachment.bytes))
    return prompts::text("attached/image", {{"source", source}, {"path", path}});
  const std::optional<std::string> text = attached_text(attachment);
  if (!text || (text->size() > room && room < kLeastExcerptBytes))
    return prompts::text("attached/file",
                         {{"source", source}, {"size", size_text(attachment.bytes.size())}, {"path", path}});
  // Twice, because replacing bytes that are no UTF-8 makes it longer.
  const std::string clean = shortened(*text, room);
  const std::string shown =
      fenced_block(clean.size() > room + kLeastExcerptBytes ? shortened(clean, room) : clean);
  if (std::max(text->size(), clean.size()) > room)
    return prompts::text("attached/cut-text", {{"source", source}, {"path", path}, {"text", shown}});
  return prompts::text("attached/text", {{"source", source}, {"path", path}, {"text", shown}});
}

std::string unread_input_prompt(const Attachment& attachment) {
  return prompts::text("attached/unread-input", {{"path", attachment.path()}});
}

}  // namespace ez::jobs
