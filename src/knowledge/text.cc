#include "knowledge/text.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/utf8.h"
#include "telemetry/log.h"

namespace ez::knowledge {
namespace {

// Controls, marks of direction and tags: what a model reads and a person does not see.
bool is_invisible(std::uint32_t point) {
  return (point < 0x20 && point != '\n') || (point >= 0x7F && point < 0xA0) ||
         (point >= 0x2028 && point <= 0x202E) || (point >= 0x2066 && point <= 0x2069) ||
         (point >= 0xE0000 && point <= 0xE007F);
}

std::string cleaned(std::string_view text, std::size_t max_bytes, bool one_line) {
  std::string out;
  while (!text.empty()) {
    std::uint32_t point = take_code_point(text);
    if (is_invisible(point) || (one_line && point == '\n')) point = ' ';
    if (one_line && point == ' ' && (out.empty() || out.back() == ' ')) continue;
    const std::size_t before = out.size();
    append_utf8(out, point);
    if (out.size() > max_bytes) {
      out.resize(before);
      break;
    }
  }
  return std::string(strip(out));
}

// The length of the private key or of the token of a well-known service that the text begins with; 0: none.
std::size_t credential_length(std::string_view text) {
  constexpr std::size_t kShortestToken = 20;
  if (text.starts_with("-----BEGIN ") && text.substr(0, 48).find("PRIVATE") != std::string_view::npos)
    return std::min(text.find("-----END "), text.size());
  for (const std::string_view prefix : {"sk-", "sk_live_", "ghp_", "gho_", "ghs_", "github_pat_", "glpat-",
                                        "xoxb-", "xoxp-", "AKIA", "ASIA", "AIza", "hvs.", "eyJ", "ezl_"}) {
    if (!text.starts_with(prefix)) continue;
    const std::size_t length = std::min(text.find_first_of(" \t\r\n\"'`,;)"), text.size());
    return length >= kShortestToken ? length : 0;
  }
  return 0;
}

}  // namespace

std::string clean_text(std::string_view text, std::size_t max_bytes) {
  return cleaned(text, max_bytes, false);
}

std::string single_line(std::string_view text, std::size_t max_bytes) {
  return cleaned(text, max_bytes, true);
}

std::string without_secrets(std::string_view text) {
  const std::string redacted = telemetry::process_logger().redactor().redact(text, 16 * 1024);
  std::string out;
  for (std::string_view rest = redacted; !rest.empty();) {
    const bool in_word = !out.empty() && lower(out.back()) >= 'a' && lower(out.back()) <= 'z';
    const std::size_t length = in_word ? 0 : credential_length(rest);
    out += length > 0 ? telemetry::kRedacted : rest.substr(0, 1);
    rest.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return out;
}

const Value::List& list_at(const Value& map, std::string_view name) {
  static const Value::List none;
  const Value* found = map.find(name);
  return found != nullptr && found->is_list() ? found->as_list() : none;
}

std::vector<std::string> texts_at(const Value& map, std::string_view name, std::size_t most) {
  std::vector<std::string> texts;
  for (const Value& item : list_at(map, name)) {
    if (item.is_string() && texts.size() < most) texts.push_back(item.as_string());
  }
  return texts;
}

}  // namespace ez::knowledge
