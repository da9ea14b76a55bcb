// From the section `policy` to a Policy.
#include <algorithm>

#include "config/text.h"
#include "security/policy/attributes.h"
#include "security/policy/policy.h"

namespace ez::security {
namespace {

constexpr std::string_view kBuiltInRoles = R"(
policy:
  roles:
    viewer: {permissions: [workflow.read, run.read, agent.read, artifact.read, metrics.read]}
    operator:
      inherits: [viewer]
      permissions: [run.start, run.control, budget.raise, artifact.write, model.call, secret.list]
    maintainer: {inherits: [operator], permissions: [workflow.write, approval.decide, secret.write]}
    auditor: {permissions: [audit.read, identity.read]}
    agent: {permissions: [agent.register, agent.work, artifact.read, artifact.write]}
    admin: {inherits: [maintainer, auditor, agent], permissions: [admin.*, identity.write, secret.read]}
    task: {permissions: [model.call]}
)";

std::vector<std::string_view> permission_names(PermissionSet set) {
  std::vector<std::string_view> names;
  for (std::size_t i = 0; i < kPermissionCount; ++i) {
    const auto permission = static_cast<Permission>(i);
    if ((set & set_of(permission)) != 0) names.push_back(permission_name(permission));
  }
  return names;
}

std::string there_is_no(const std::string& kind, const std::string& word,
                        const std::vector<std::string_view>& known) {
  const std::string near(config::nearest(word, known));
  return "there is no " + kind + " '" + word.substr(0, 64) + "'" +
         (near.empty() ? "" : "; did you mean " + near + "?");
}

PermissionSet read_permissions(Section& section, std::string_view key) {
  PermissionSet all = 0;
  for (const std::string& pattern : section.texts(key)) {
    const PermissionSet some = permissions_matching(pattern);
    if (some == 0) section.fail(key, there_is_no("permission", pattern, permission_names(~PermissionSet{0})));
    all |= some;
  }
  return all;
}

// A field that is left out limits nothing, and one that was emptied must not come to mean the same.
void refuse_empty_fields(Section& rule) {
  const std::vector<std::string> written = rule.keys();
  for (const char* key : {"roles", "groups", "principals", "namespaces", "when"}) {
    if (std::count(written.begin(), written.end(), key) != 0 && rule.texts(key).empty())
      rule.fail(key, "is empty; fill it, or remove the field or the rule");
  }
}

std::optional<Expression> read_condition(Section& rule) {
  const auto source = rule.text("when");
  if (!source) return std::nullopt;
  Result<Expression> parsed = Expression::parse(*source);
  if (!parsed.ok()) {
    rule.fail("when", parsed.error().message());
    return std::nullopt;
  }
  if (const std::string unknown = unknown_attribute(*parsed); !unknown.empty())
    rule.fail("when", "there is no attribute " + unknown);
  return std::move(parsed).value();
}

}  // namespace

class Policy::Reader {
 public:
  explicit Reader(Policy& policy) : policy_(policy) {}

  Status read(Section section) {
    read_roles(section);
    std::vector<Section> rules = section.list("rules");
    if (rules.size() > kMaxRules) {
      section.fail("rules", "are more than " + std::to_string(kMaxRules));
      return section.done();
    }
    for (Section& rule : rules) read_rule(rule);
    read_mfa(section.map("mfa"));
    EZ_TRY(section.done());
    describe(section);
    return {};
  }

 private:
  void read_roles(Section& section) {
    auto written = section.named("roles");
    if (policy_.roles_.size() + written.size() > kMaxRoles)
      return section.fail("roles", "are more than " + std::to_string(kMaxRoles));
    for (auto& [name, role] : written) {
      if (!config::is_name(name)) return role.fail("", "a name has small letters, digits, - and _");
      if (policy_.knows_role(name)) return role.fail("", "is built in; choose another name and inherit it");
      policy_.roles_[name] = {policy_.role_names_.size(), {}, read_permissions(role, "permissions")};
      policy_.role_names_.emplace_back(name);
    }
    for (auto& [name, role] : written) policy_.roles_[name].includes = read_role_set(role, "inherits");
    close_inheritance();
    for (auto& [name, role] : written) {
      RoleEntry& entry = policy_.roles_[name];
      if (entry.includes[entry.number]) role.fail("inherits", "leads back to " + name);
      entry.includes.set(entry.number);
    }
  }

  // Warshall's transitive closure.
  void close_inheritance() {
    for (const auto& [parent_name, parent] : policy_.roles_) {
      for (auto& [heir_name, heir] : policy_.roles_) {
        if (!heir.includes[parent.number]) continue;
        heir.includes |= parent.includes;
        heir.permissions |= parent.permissions;
      }
    }
  }

  RoleSet read_role_set(Section& section, std::string_view key) const {
    RoleSet roles;
    for (const std::string& name : section.texts(key)) {
      const auto role = policy_.roles_.find(name);
      if (role == policy_.roles_.end()) {
        std::vector<std::string_view> known;
        for (const auto& entry : policy_.roles_) known.push_back(entry.first);
        section.fail(key, there_is_no("role", name, known));
        break;
      }
      roles.set(role->second.number);
    }
    return roles;
  }

  void read_rule(Section& section) {
    const PermissionSet allowed = read_permissions(section, "allow");
    const PermissionSet denied = read_permissions(section, "deny");
    if ((allowed == 0) == (denied == 0))
      section.fail("", "a rule has either allow or deny, with permissions");
    refuse_empty_fields(section);
    Rule rule;
    rule.name = section.text("name").value_or("of line " + std::to_string(section.line()));
    read_subjects(section);
    rule.when = read_condition(section);
    rule.about_object = rule.when && reads_object(*rule.when);
    const std::vector<std::string> spaces = section.texts("namespaces");
    if (!std::all_of(spaces.begin(), spaces.end(), config::is_name))
      section.fail("namespaces", "must be names of namespaces; leave the field out for all of them");
    for (std::size_t i = 0; i < kPermissionCount; ++i) {
      const PermissionSet one = set_of(static_cast<Permission>(i));
      if ((allowed & one) != 0) enter_next_rule(policy_.allowing_[i], spaces);
      if ((denied & one) != 0) enter_next_rule(policy_.denying_[i], spaces);
    }
    policy_.rules_.push_back(std::move(rule));
  }

  void read_subjects(Section& rule) {
    const auto place = static_cast<std::uint32_t>(policy_.rules_.size());
    Subjects& subjects = policy_.subjects_;
    const RoleSet roles = read_role_set(rule, "roles");
    for (std::size_t i = 0; i < kMaxRoles; ++i) {
      if (roles[i]) subjects.roles[i].push_back(place);
    }
    for (const std::string& group : rule.texts("groups")) subjects.groups[group].push_back(place);
    for (const std::string& id : rule.texts("principals")) {
      if (id.find_first_of(":*") == std::string::npos)
        rule.fail("principals", "are written as `ez auth whoami` shows them: user:ada, service:ci");
      (id.ends_with('*') ? subjects.principal_patterns : subjects.principals)[id].push_back(place);
    }
    subjects.everybody[place] = !rule.has("roles") && !rule.has("groups") && !rule.has("principals");
  }

  void enter_next_rule(RuleIndex& index, const std::vector<std::string>& spaces) const {
    const auto place = static_cast<std::uint32_t>(policy_.rules_.size());
    (spaces.empty() ? index.everywhere : index.somewhere).push_back(place);
    for (const std::string& space : spaces) index.by_namespace[space].push_back(place);
  }

  void read_mfa(Section mfa) {
    policy_.mfa_actions_ = read_permissions(mfa, "actions");
    if (mfa.present() && !mfa.has("actions")) mfa.fail("actions", "is missing");
    policy_.mfa_within_ms_ = mfa.duration_ms("within").value_or(policy_.mfa_within_ms_);
    policy_.mfa_except_ = mfa.texts("except");
  }

  void describe(Section& section) {
    Value::Map roles;
    for (const auto& [name, role] : policy_.roles_) {
      const std::vector<std::string_view> names = permission_names(role.permissions);
      roles.emplace_back(name, Value::List(names.begin(), names.end()));
    }
    policy_.description_ =
        Value::Map{{"roles", std::move(roles)},
                   {"rules", section.has("rules") ? section.value("rules") : Value(Value::List{})},
                   {"mfa", section.value("mfa")}};
  }

  Policy& policy_;
};

Result<std::shared_ptr<const Policy>> Policy::read(const SecurityFile& file) {
  auto policy = std::make_shared<Policy>();
  Reader reader(*policy);
  EZ_ASSIGN(const SecurityFile built_in, SecurityFile::parse(kBuiltInRoles));
  EZ_TRY(reader.read(built_in.section("policy")));
  EZ_TRY(reader.read(file.section("policy")));
  return std::shared_ptr<const Policy>(std::move(policy));
}

}  // namespace ez::security
