#include "orchestration/file/line_ends.h"

#include "orchestration/file/shell_place.h"

namespace ez::orchestration {
namespace {

constexpr int kMaxReturnsLookedAt = 16;  // each look reads the script from its start

// Whether what follows this start of a script is read by the shell as code or as a comment.
bool ends_in_shell_code(std::string_view start) {
  const auto probe = Template::parse(std::string(start) + " ${{ 0 }}");
  if (!probe.ok()) return false;
  const auto unsafe = find_unsafe_insert(*probe);
  return !unsafe || unsafe->place == "a comment";
}

}  // namespace

std::optional<std::string> with_unix_line_ends(std::string_view script) {
  const bool has_line_feeds = script.find('\n') != std::string_view::npos;
  const std::string_view line_end = has_line_feeds ? "\r\n" : "\r";
  bool ends_a_line = script.ends_with('\r');
  std::size_t at = script.find(line_end);
  for (int looks = 0; !ends_a_line && at != std::string_view::npos && looks < kMaxReturnsLookedAt; ++looks) {
    ends_a_line = ends_in_shell_code(script.substr(0, at));
    at = script.find(line_end, at + 1);
  }
  if (!ends_a_line) return std::nullopt;
  std::string out;
  out.reserve(script.size());
  for (std::size_t i = 0; i < script.size(); ++i) {
    if (script[i] != '\r') {
      out += script[i];
    } else if (!has_line_feeds || i + 1 == script.size()) {
      out += '\n';
    } else if (script[i + 1] != '\n') {
      out += '\r';
    }
  }
  return out;
}

}  // namespace ez::orchestration
