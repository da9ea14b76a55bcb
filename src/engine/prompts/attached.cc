#include "prompts/attached.h"

#include <algorithm>

namespace ez::prompts {
namespace {

bool names_attachment(std::string_view line) {
  return (line.starts_with("From the user, ") || line.starts_with("If the request refers to ")) &&
         line.find("/ez/files/") != line.npos;
}

// A block that is not closed takes all the rest.
std::string_view after_excerpt(std::string_view text) {
  if (!text.starts_with("\n\n```")) return text;
  const std::string_view fence = text.substr(1, text.find('\n', 2) - 1);  // with the line end before it
  const std::size_t end = text.find(fence, fence.size());
  return end == text.npos ? std::string_view() : text.substr(end + fence.size());
}

}  // namespace

std::string without_attachments(std::string_view prompt) {
  std::string out;
  for (std::size_t gap = prompt.find("\n\n"); gap != prompt.npos; gap = prompt.find("\n\n")) {
    const std::size_t end = std::min(prompt.find('\n', gap + 2), prompt.size());
    const bool is_attached = names_attachment(prompt.substr(gap + 2, end - gap - 2));
    out += prompt.substr(0, is_attached ? gap : gap + 1);
    prompt = is_attached ? after_excerpt(prompt.substr(end)) : prompt.substr(gap + 1);
  }
  out += prompt;
  return out;
}

}  // namespace ez::prompts
