#include "checks/asked_changes.h"

#include "base/json.h"

namespace ez::agents::checks {

std::string flags_section(const Examination&) { return {}; }

Value flags_schema() {
  return *parse_json(R"({"type": "array", "items": {
    "type": "object", "required": ["id", "asked"],
    "properties": {"id": {"type": "integer"}, "asked": {"type": "boolean"},
                   "quote": {"type": "string"}, "reason": {"type": "string"}}}})");
}

std::vector<Finding> settle_flags(const protocol::WorkItem&, const Value&, Examination&) { return {}; }

}  // namespace ez::agents::checks
