#include "config/subscriptions.h"

#include "config/text.h"

namespace ez::config {

Status check_shared_with(const std::vector<std::string>& shared_with) {
  for (const std::string& other : shared_with) {
    const std::size_t at = other.find('@');
    const std::string name = other.substr(0, at);
    const bool valid = name == kShareEveryone || name == kShareIssues
                           ? at == other.npos || is_name(other.substr(at + 1))
                           : name.find(':') != name.npos && !name.ends_with(':');
    if (valid) continue;
    return Error(
        Code::InvalidArgument, "a subscription cannot be shared with '" + other + "'",
        "Name a principal such as user:bob, or everyone, issues, everyone@NAMESPACE, issues@NAMESPACE.");
  }
  return {};
}

}  // namespace ez::config
