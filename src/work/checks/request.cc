#include "checks/request.h"

namespace ez::agents::checks {

std::string request_of(const protocol::WorkItem& item) {
  if (!item.prompt.empty()) return item.prompt;
  for (const auto& [name, value] : item.env) {
    if (name == "ASKED") return value;
  }
  return {};
}

}  // namespace ez::agents::checks
