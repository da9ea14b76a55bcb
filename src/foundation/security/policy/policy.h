// Policy: roles, rules and the demand for a second factor, as the section `policy` of security.yaml has them.
// docs/security/authorization.md tells the order of a decision. Immutable and thread-safe.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "expression/expression.h"
#include "security/question.h"
#include "security/security_file.h"

namespace ez::security {

class Attributes;

class Policy {
 public:
  static constexpr std::size_t kMaxRoles = 256;
  static constexpr std::size_t kMaxRules = 5'000;

  // The built-in roles are always there. Errors: SECURITY_CONFIG_INVALID.
  [[nodiscard]] static Result<std::shared_ptr<const Policy>> read(const SecurityFile& file);

  // Pure.
  [[nodiscard]] Decision decide(const Question& question, std::int64_t now_ms) const;
  [[nodiscard]] bool knows_role(std::string_view name) const { return roles_.contains(name); }
  // {"roles": {name: [permission, …]}, "rules": […], "mfa": {…}}; the last two as they were written.
  [[nodiscard]] const Value& description() const { return description_; }

 private:
  class Reader;
  using RoleSet = std::bitset<kMaxRoles>;

  struct RoleEntry {
    std::size_t number = 0;
    RoleSet includes;  // itself, and what it inherits at any depth
    PermissionSet permissions = 0;
  };
  struct Rule {
    std::optional<Expression> when;
    bool about_object = false;
    std::string name;
  };
  // Rules by their places in rules_.
  using RuleList = std::vector<std::uint32_t>;
  using RuleSet = std::bitset<kMaxRules>;
  using RulesByName = std::map<std::string, RuleList, std::less<>>;
  // Whom the rules are for.
  struct Subjects {
    RuleSet everybody;
    std::array<RuleList, kMaxRoles> roles;
    RulesByName groups;
    RulesByName principals;
    RulesByName principal_patterns;
  };
  // Where the rules of one effect and one permission hold.
  struct RuleIndex {
    RuleList everywhere;
    RuleList somewhere;  // all of by_namespace
    RulesByName by_namespace;
  };
  struct Match {
    const Rule* rule = nullptr;
    std::string trouble{};  // why its condition gave no answer
  };
  enum class Effect : std::uint8_t { kAllow, kDeny };
  struct Holding {
    RoleSet here;
    RoleSet anywhere;
    const Grant* giver = nullptr;  // of the permission
  };

  [[nodiscard]] Decision decide_as_asked(const Question& asked, std::int64_t now_ms) const;
  [[nodiscard]] Holding holding(const Question& question) const;
  [[nodiscard]] Value role_names(const RoleSet& roles) const;
  [[nodiscard]] RuleSet rules_for(const Principal& principal, const RoleSet& roles) const;
  [[nodiscard]] Match find_rule(Effect effect, const Question& question, const RoleSet& roles,
                                Attributes& attributes) const;
  [[nodiscard]] bool lacks_second_factor(const Question& question, std::int64_t now_ms) const;

  std::map<std::string, RoleEntry, std::less<>> roles_;
  Value::List role_names_;  // by number
  std::vector<Rule> rules_;
  Subjects subjects_;
  std::array<RuleIndex, kPermissionCount> allowing_;
  std::array<RuleIndex, kPermissionCount> denying_;
  PermissionSet mfa_actions_ = 0;
  std::int64_t mfa_within_ms_ = 10 * 60'000;
  std::vector<std::string> mfa_except_;
  Value description_;
};

}  // namespace ez::security
