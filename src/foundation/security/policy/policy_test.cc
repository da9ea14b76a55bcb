#include "security/policy/policy.h"

#include <gmock/gmock.h>

#include "base/json.h"
#include "base/rfc3339.h"
#include "security/audit/chain.h"
#include "security/policy/recorded.h"

namespace ez::security {
namespace {

using ::testing::HasSubstr;

class PolicyTest : public ::testing::Test {
 protected:
  static Result<std::shared_ptr<const Policy>> read(const std::string& fields) {
    return Policy::read(*SecurityFile::parse("policy: {" + fields + "}"));
  }
  void use(const std::string& fields) { policy_ = read(fields).value(); }
  static Principal ada(std::initializer_list<std::string_view> grants) {
    Principal who;
    who.id = "user:ada";
    for (const std::string_view grant : grants) who.roles.push_back(parse_grant(grant).value());
    return who;
  }
  // Every decision of these tests is also made again from its record.
  Decision ask(const Question& question) const {
    Decision decision = policy_->decide(question, now_ms_);
    const Value record = *parse_json(record_line({}, record_fields(event_of(question, decision), now_ms_)));
    EXPECT_EQ(decide_again(*policy_, record).value().reason, decision.reason);
    return decision;
  }
  bool may(const Principal& who, std::string_view action, std::string_view name_space = "default") const {
    return ask({who, find_permission(action).value(), name_space}).allowed;
  }

  std::shared_ptr<const Policy> policy_ = read("").value();
  const std::int64_t now_ms_ = *parse_rfc3339("2026-11-22T16:48:00Z");  // a Sunday
};

TEST_F(PolicyTest, AnAdminMayEverythingAndTheDefaultIsToDeny) {
  for (std::size_t i = 0; i < kPermissionCount; ++i) {
    const std::string_view action = permission_name(static_cast<Permission>(i));
    EXPECT_EQ(find_permission(action), static_cast<Permission>(i));
    EXPECT_TRUE(may(ada({"admin"}), action)) << action;
    EXPECT_EQ(may(ada({}), action), action == "self");
    EXPECT_EQ(may(ada({"no-such-role"}), action), action == "self");
  }
}

TEST_F(PolicyTest, AGrantHoldsInItsNamespaceOnly) {
  const Principal who = ada({"admin@a"});
  EXPECT_EQ(ask({who, Permission::kRunStart, "a"}).reason,
            "user:ada has run.start in namespace a through the role admin");
  EXPECT_EQ(ask({who, Permission::kRunStart, "b"}).reason,
            "user:ada lacks run.start in namespace b; its roles: admin in a");
  EXPECT_FALSE(may(who, "run.read", "*"));
  for (const char* action : {"admin.write", "identity.write", "audit.read", "agent.work"})
    EXPECT_FALSE(may(who, action, "a"));
}

TEST_F(PolicyTest, RolesInheritInAnyOrderOfWriting) {
  use("roles: {a: {inherits: z}, z: {inherits: m}, m: {inherits: viewer, permissions: approval.*}}");
  const Principal who = ada({"a"});
  EXPECT_TRUE(may(who, "run.read"));
  EXPECT_FALSE(may(who, "run.start"));
  Question approval{who, Permission::kApprovalDecide, "default"};
  for (const auto& [role, held] :
       {std::pair("m", true), {"viewer", true}, {"admin", false}, {"nobody", false}}) {
    approval.role = role;
    EXPECT_EQ(ask(approval).allowed, held) << role;
  }
}

TEST_F(PolicyTest, DenyWinsAndAskingForAllNamespacesDoesNotPassIt) {
  for (const std::string limit : {"namespaces: prod", "when: resource.namespace == 'prod'", "roles: auditor",
                                  "when: \"'auditor' in principal.roles\""}) {
    use("rules: [{allow: '*'}, {deny: run.read, " + limit + "}]");
    const Principal who = ada({"maintainer", "auditor@prod"});
    EXPECT_TRUE(may(who, "run.read", "test")) << limit;
    for (const char* space : {"prod", "*", "", "prod/x"})
      EXPECT_FALSE(may(who, "run.read", space)) << limit << space;
  }
}

TEST_F(PolicyTest, ARuleIsForThoseItNamesAndNeverWidensATask) {
  use("rules: [{allow: run.start, groups: ops, principals: 'service:*', roles: viewer, namespaces: a}, "
      "{allow: run.read}]");
  Principal member = ada({}), service = ada({});
  member.groups = {"dev", "ops"};
  service.id = "service:ci";
  for (const Principal& who : {member, service, ada({"viewer@a"})}) {
    EXPECT_TRUE(may(who, "run.start", "a"));
    EXPECT_FALSE(may(who, "run.start", "b"));
    EXPECT_FALSE(may(who, "run.start", "*"));
  }
  EXPECT_FALSE(may(ada({"viewer@b"}), "run.start", "a"));
  EXPECT_TRUE(may(ada({}), "run.read"));
  EXPECT_FALSE(may(ada({"task"}), "run.read"));
}

TEST_F(PolicyTest, ConditionsSeePrincipalActionResourceAndContext) {
  Principal who = ada({"operator"});
  who.kind = PrincipalKind::kService;
  who.groups = {"ops"};
  const Question question{who, Permission::kSecretWrite,   "a", "POST", "/v1/x", "10.0.0.7",
                          "",  Object{"deploy", "user:bo"}};
  for (const std::string condition :
       {"principal.id == 'user:ada' && principal.kind == 'service'",
        "'ops' in principal.groups && 'viewer' in principal.roles", "action == 'secret.write'",
        "resource.namespace == 'a' && resource.path == '/v1/x'",
        "resource.workflow == 'deploy' && resource.started_by == 'user:bo'",
        "context.hour == 16 && context.weekday == 7 && !context.mfa",
        "context.address.startsWith('10.') && context.method == 'POST'"}) {
    use("rules: [{allow: secret.write, when: \"" + condition + "\"}]");
    EXPECT_TRUE(ask(question).allowed) << condition;
    use("rules: [{allow: secret.write, when: \"!(" + condition + ")\"}]");
    EXPECT_FALSE(ask(question).allowed) << condition;
  }
}

TEST_F(PolicyTest, AConditionWithoutAnAnswerDenies) {
  for (const std::string condition : {"resource.workflow == 'x'", "1 / 0 == 1", "principal.id"}) {
    use("rules: [{deny: run.read, when: " + condition + "}, {allow: run.start, when: " + condition + "}]");
    EXPECT_THAT(ask({ada({"viewer"}), Permission::kRunRead, "a"}).reason, HasSubstr("has no answer"));
    EXPECT_FALSE(may(ada({"viewer"}), "run.start"));
  }
}

TEST_F(PolicyTest, RulesAboutARunWaitUntilItIsKnown) {
  use("rules: [{allow: run.control, when: has(resource.started_by) && resource.started_by == principal.id},"
      " {deny: run.control, when: resource.workflow == 'deploy'}]");
  const Principal who = ada({});
  Question question{who, Permission::kRunControl, "a"};
  question.provisional = true;
  EXPECT_TRUE(ask(question).allowed);
  question.provisional = false;
  for (const auto& [object, allowed] : {std::pair(Object{"x", "user:ada"}, true),
                                        {Object{"x", "user:bo"}, false},
                                        {Object{"deploy", "user:ada"}, false}}) {
    question.object = object;
    EXPECT_EQ(ask(question).allowed, allowed);
  }
}

TEST_F(PolicyTest, ScopesOnlyNarrow) {
  Principal who = ada({"operator"});
  who.scopes = {"run.*", "admin.write"};
  EXPECT_TRUE(may(who, "run.start"));
  EXPECT_FALSE(may(who, "workflow.read"));
  EXPECT_FALSE(may(who, "admin.write"));
}

TEST_F(PolicyTest, ASecondFactorHasToBeFresh) {
  use("mfa: {actions: [approval.decide], within: 5m, except: 'service:ci'}");
  Principal who = ada({"admin"});
  EXPECT_TRUE(may(who, "run.start"));
  for (const std::int64_t shown_ms : {std::int64_t{0}, now_ms_ - 300'001, now_ms_ + 3'600'000}) {
    who.second_factor_ms = shown_ms;
    EXPECT_FALSE(may(who, "approval.decide"));
    EXPECT_TRUE(ask({who, Permission::kApprovalDecide, "a"}).needs_second_factor);
  }
  who.second_factor_ms = now_ms_ - 300'000;
  EXPECT_TRUE(may(who, "approval.decide"));
  EXPECT_FALSE(ask({ada({"viewer"}), Permission::kApprovalDecide, "a"}).needs_second_factor);
  who = ada({"admin"});
  who.id = "service:ci";
  EXPECT_TRUE(may(who, "approval.decide"));
}

TEST_F(PolicyTest, TypingMistakesAreRefused) {
  const std::pair<const char*, const char*> cases[] = {
      {"rules: [{deny: run.strat}]", "did you mean run.start?"},
      {"rules: [{deny: run.start, roles: veiwer}]", "did you mean viewer?"},
      {"rules: [{allow: run.start, group: ops}]", "did you mean groups?"},
      {"rules: [{deny: run.start, principals: ada}]", "user:ada"},
      {"rules: [{allow: run.start, groups: []}]", "is empty"},
      {"rules: [{allow: run.start, when: null}]", "is empty"},
      {"rules: [{allow: run.start, deny: run.read}]", "either allow or deny"},
      {"rules: [{deny: run.start, namespaces: Prod}]", "names of namespaces"},
      {"rules: [{deny: run.start, when: principal.group == 1}]", "no attribute principal.group"},
      {"rules: [{deny: run.start, when: has(resource.flow)}]", "no attribute resource.flow"},
      {"rules: [{deny: run.start, when: user == 1}]", "no attribute user"},
      {"rules: [{deny: run.start, when: 1 +}]", "column"},
      {"roles: {a: {inherits: b}, b: {inherits: a}}", "leads back to a"},
      {"roles: {task: {permissions: '*'}}", "is built in"},
      {"mfa: {within: 5m}", "actions: is missing"}};
  for (const auto& [fields, said] : cases) {
    const auto policy = read(fields);
    EXPECT_THAT(policy.ok() ? fields : policy.error().message(),
                ::testing::AllOf(HasSubstr("security.yaml:1:"), HasSubstr(said)));
  }
}

}  // namespace
}  // namespace ez::security
