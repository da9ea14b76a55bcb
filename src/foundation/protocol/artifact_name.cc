#include "protocol/artifact_name.h"

#include <algorithm>

#include "base/utf8.h"

namespace ez::protocol {

std::string artifact_name_problem(std::string_view name) {
  if (name.empty()) return "is empty";
  if (name.size() > kMaxArtifactNameBytes) {
    return "has " + std::to_string(name.size()) + " bytes; at most " + std::to_string(kMaxArtifactNameBytes) +
           " are allowed";
  }
  for (std::string_view rest = name; !rest.empty();) {
    const std::size_t length = utf8_sequence_length(rest);
    if (length == 0) return "is not UTF-8";
    const auto first = static_cast<unsigned char>(rest.front());
    if (first < 0x20 || first == 0x7f) return "has a control character, such as a tab or a line break";
    rest.remove_prefix(length);
  }
  while (true) {
    const std::size_t slash = name.find('/');
    const std::string_view part = name.substr(0, slash);
    if (part.empty() || part == "." || part == "..") return "must be a relative path without \"..\"";
    if (slash == std::string_view::npos) return {};
    name.remove_prefix(slash + 1);
  }
}

}  // namespace ez::protocol
