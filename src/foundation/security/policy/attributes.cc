#include "security/policy/attributes.h"

#include <algorithm>

namespace ez::security {
namespace {

constexpr std::uint64_t kMaxConditionCost = 10'000;  // conditions run on the threads that serve requests

}  // namespace

Value Attributes::principal() const {
  const Principal& who = question_.principal;
  return Value::Map{{"groups", Value::List(who.groups.begin(), who.groups.end())},
                    {"id", who.id},
                    {"kind", principal_kind_name(who.kind)},
                    {"roles", roles_()}};
}

Value Attributes::resource() const {
  Value::Map fields;
  // A request about all namespaces has none, so that a denial for one of them cannot be passed that way.
  if (question_.name_space != "*") fields.emplace_back("namespace", question_.name_space);
  fields.emplace_back("path", question_.path);
  if (question_.object) {
    fields.emplace_back("started_by", question_.object->started_by);
    fields.emplace_back("workflow", question_.object->workflow);
  }
  return fields;
}

Value Attributes::context() const {
  const std::int64_t hours = now_ms_ / 3'600'000;
  return Value::Map{{"address", question_.address},
                    {"hour", hours % 24},
                    {"method", question_.method},
                    {"mfa", question_.principal.second_factor_ms != 0},
                    {"weekday", (hours / 24 + 3) % 7 + 1}};  // 1970 began on a Thursday; Monday is 1
}

const Value* Attributes::find(std::string_view name) {
  const auto once = [](Value& kept, auto make) {
    if (kept.is_null()) kept = make();
    return &kept;
  };
  if (name == "principal") return once(principal_, [&] { return principal(); });
  if (name == "action") return once(action_, [&] { return Value(permission_name(question_.permission)); });
  if (name == "resource") return once(resource_, [&] { return resource(); });
  if (name == "context") return once(context_, [&] { return context(); });
  return nullptr;
}

Result<bool> Attributes::holds(const Expression& condition) {
  ExpressionLimits limits;
  limits.max_cost = kMaxConditionCost;
  EZ_ASSIGN(const Value result,
            condition.evaluate([this](std::string_view name) { return find(name); }, limits));
  if (!result.is_bool()) return Error(Code::ExpressionFailed, "it gives neither true nor false");
  return result.as_bool();
}

std::string unknown_attribute(const Expression& condition) {
  const Principal nobody;
  Question question{nobody, Permission::kRunRead, "default"};
  question.object = Object{};
  Attributes all(question, 0, [] { return Value(); });
  for (const std::string& name : condition.variables()) {
    if (all.find(name) == nullptr) return name;
  }
  for (const std::vector<std::string>& path : condition.paths()) {
    if (path.size() > 1 && all.find(path[0])->find(path[1]) == nullptr) return path[0] + "." + path[1];
  }
  return {};
}

bool reads_object(const Expression& condition) {
  return std::any_of(condition.paths().begin(), condition.paths().end(), [](const auto& path) {
    return path[0] == "resource" && (path.size() == 1 || path[1] == "workflow" || path[1] == "started_by");
  });
}

}  // namespace ez::security
