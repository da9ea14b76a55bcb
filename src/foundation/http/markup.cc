#include "http/markup.h"

#include "base/json.h"

namespace ez::http {

std::string escape_markup(std::string_view text) {
  std::string out;
  for (const char c : text)
    out += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : std::string(1, c);
  return out;
}

std::string escape_attribute(std::string_view text) {
  std::string out;
  for (const char c : escape_markup(text))
    out += c == '"'    ? "&quot;"
           : c == '\n' ? "&#10;"
                       : std::string(1, static_cast<unsigned char>(c) < 0x20 ? ' ' : c);
  return out;
}

std::string slack_message(std::string_view text) {
  return to_json(Value(Value::Map{{"text", escape_markup(text)}}));
}

}  // namespace ez::http
