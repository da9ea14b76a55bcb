// A file or piped text that goes to the agent with a sentence of `ez do`. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace ez::jobs {

struct Attachment {
  std::string source;  // as the person knows it
  std::string name;    // in /ez/files: plain characters, and another one for other bytes
  std::string bytes;

  [[nodiscard]] std::string path() const { return "/ez/files/" + name; }
};

// An image gets the extension of its format.
[[nodiscard]] Attachment make_attachment(std::string source, std::string_view file_name, std::string bytes);

// Decoded where it has a byte order mark, and without colour codes; none: it is no text.
[[nodiscard]] std::optional<std::string> attached_text(const Attachment& attachment);
// What the prompt says of it, with at most `room` bytes of its text.
[[nodiscard]] std::string attachment_prompt(const Attachment& attachment, std::size_t room);
// The same for input that may not be meant for the agent: it quotes nothing.
[[nodiscard]] std::string unread_input_prompt(const Attachment& attachment);

}  // namespace ez::jobs
