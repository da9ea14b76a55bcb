// How long a decision takes with 1,000 rules and 100 roles. One JSON line for each shape of policy:
//   spread    the rules are about 10 permissions; nine of ten are for one of 20 namespaces
//   crowded   all are about the one permission that is asked for, in every namespace
// Half of the rules have a condition, a quarter deny. Roles inherit four deep; a principal has three and two
// groups.
#include <algorithm>
#include <chrono>
#include <iostream>
#include <random>

#include "base/json.h"
#include "security/authorizer.h"
#include "security/policy/policy.h"

namespace ez::security {
namespace {

constexpr unsigned kRules = 1'000, kRoles = 100, kGroups = 50, kNamespaces = 20, kDecisions = 200'000;
constexpr const char* kActions[] = {"run.start",      "run.read",        "run.control",  "workflow.read",
                                    "workflow.write", "approval.decide", "budget.raise", "secret.list",
                                    "secret.write",   "model.call"};
constexpr const char* kConditions[] = {
    "resource.started_by == principal.id", "resource.workflow == 'deploy' && !context.mfa",
    "!context.address.startsWith('10.')", "'group-7' in principal.groups || action == 'budget.raise'"};

class Scenario {
 public:
  explicit Scenario(bool crowded) : crowded_(crowded) {}

  Value measure() {
    const Authorizer authorizer(Policy::read(*SecurityFile::parse(policy_text())).value(), no_audit(),
                                system_clock(), false);
    std::vector<double> micros;
    int allowed = 0;
    for (unsigned i = 0; i < kDecisions; ++i) {
      const std::string space = any("team-", kNamespaces);
      Principal who;
      who.id = any("user:", 1'000);
      who.roles = {
          {any("role-", kRoles), "*"}, {any("role-", kRoles), space}, {any("role-", kRoles), "other"}};
      who.groups = {any("group-", kGroups), any("group-", kGroups)};
      const Question question{who, *find_permission(action()), space, "POST", "/v1/runs", "10.0.0.7",
                              "",  Object{"build", "user:1"}};
      const auto begin = std::chrono::steady_clock::now();
      allowed += authorizer.decide(question).allowed ? 1 : 0;
      micros.push_back(
          std::chrono::duration<double, std::micro>(std::chrono::steady_clock::now() - begin).count());
    }
    std::sort(micros.begin(), micros.end());
    return Value::Map{{"policy", crowded_ ? "crowded" : "spread"},
                      {"decisions", int{kDecisions}},
                      {"allowed", allowed},
                      {"p50_us", micros[kDecisions / 2]},
                      {"p99_us", micros[kDecisions * 99 / 100]}};
  }

 private:
  std::string any(const char* prefix, unsigned count) { return prefix + std::to_string(random_() % count); }
  std::string action() { return kActions[crowded_ ? 0 : random_() % std::size(kActions)]; }

  std::string policy_text() {
    std::string text = "policy:\n  roles:\n";
    for (unsigned i = 0; i < kRoles; ++i) {
      const std::string parent = i % 4 == 0 ? "viewer" : "role-" + std::to_string(i - 1);
      text += "    role-" + std::to_string(i) + ": {inherits: " + parent +
              ", permissions: " + kActions[i % std::size(kActions)] + "}\n";
    }
    text += "  rules:\n";
    for (unsigned i = 0; i < kRules; ++i) {
      text += (i % 4 == 0 ? "  - {deny: " : "  - {allow: ") + action();
      text += i % 3 == 0 ? any(", groups: group-", kGroups) : any(", roles: role-", kRoles);
      if (!crowded_ && i % 10 != 0) text += any(", namespaces: team-", kNamespaces);
      if (i % 2 == 0)
        text += std::string(", when: \"") + kConditions[random_() % std::size(kConditions)] + "\"";
      text += "}\n";
    }
    return text;
  }

  const bool crowded_;
  std::minstd_rand random_;
};

}  // namespace
}  // namespace ez::security

int main() {
  for (const bool crowded : {false, true})
    std::cout << ez::to_json(ez::security::Scenario(crowded).measure()) << "\n";
}
