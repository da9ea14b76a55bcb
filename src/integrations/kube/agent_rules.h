// What the operator's administrator gives to every Agent, and what an Agent may ask for itself
// (docs/operate/kubernetes.md). The operator creates pods with its own rights, so these rules are what
// keeps the author of an Agent from borrowing them. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "kube/object.h"

namespace ez::kube {

struct AgentRules {
  using Patterns = std::vector<std::string>;  // a final * stands for any text

  Value defaults{Value::Map{}};  // fields of a spec
  Patterns namespaces{"*"};
  Patterns service_accounts;  // NAMESPACE/NAME
  Patterns annotations;
  Patterns labels;
  Patterns volumes;  // kinds, besides those that reach no further than `env` does
  bool nested_sandbox = true;

  // Call before with_defaults(): the defaults need no permission.
  [[nodiscard]] Status permit(const Value& agent) const;
  [[nodiscard]] Value with_defaults(Value agent) const;
};

[[nodiscard]] Result<AgentRules> parse_agent_rules(std::string_view json);

}  // namespace ez::kube
