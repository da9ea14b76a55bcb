#include "environments/host_name.h"

#include <algorithm>
#include <string>

#include "base/ascii.h"

namespace ez::environments {
namespace {

constexpr std::string_view kMetadataHostNames[] = {"metadata", "metadata.google.internal", "metadata.goog",
                                                   "instance-data", "metadata.tencentyun.com"};
constexpr std::string_view kPrivateTopDomains[] = {"internal", "local", "localdomain", "intranet",
                                                   "private",  "corp",  "home",        "lan",
                                                   "arpa",     "svc",   "default",     "consul"};

}  // namespace

std::string_view internal_kind_of_name(std::string_view host) {
  const std::string name = lower(strip(host, ".")), top = name.substr(name.rfind('.') + 1);
  if (std::ranges::count(kMetadataHostNames, name) > 0 ||
      (name.starts_with("instance-data.") && top == "internal"))
    return "metadata";
  if (top == "localhost") return "loopback";
  return top == name || std::ranges::count(kPrivateTopDomains, top) > 0 ? "private" : "";
}

}  // namespace ez::environments
