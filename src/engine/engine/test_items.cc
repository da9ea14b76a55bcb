#include "engine/test_items.h"

#include <set>

#include "orchestration/goal/access.h"
#include "orchestration/goal/test_files.h"
#include "orchestration/goal/test_writers.h"

namespace ez::engine {

namespace goals = orchestration::goals;

Value test_files_request(const goals::Goal& goal, const goals::Step& step) {
  std::set<std::string_view> tests, fixtures;
  for (const goals::Requirement& one : goal.requirements) {
    if (!one.test.empty() && !one.of_job) tests.insert(one.test);
  }
  Value::List lay, own;
  for (const goals::TestFile* file : goals::test_files_for(goal, step)) {
    lay.push_back(Value::Map{{"path", file->path},
                             {"text", file->text},
                             {"mode", file->mode},
                             {"versions", Value::List(file->versions.begin(), file->versions.end())}});
  }
  if (tests.empty() && lay.empty() && !step.is_job) return {};
  for (const goals::TestFile& file : goal.tests.files) {
    if (goals::is_fixture(goal, file)) fixtures.insert(file.path);
  }
  for (const goals::Index index : step.requirements) {
    if (Value demanded = demanded_tests(goal.requirements[index]); !demanded.is_null())
      own.push_back(std::move(demanded));
  }

  return Value::Map{{"lay", std::move(lay)},
                    {"tests", Value::List(tests.begin(), tests.end())},
                    {"fixtures", Value::List(fixtures.begin(), fixtures.end())},
                    {"own", std::move(own)}};
}

protocol::GoalWork test_writer_request(const goals::Goal& goal, goals::Index writer) {
  Value::List asked, retired;
  std::vector<std::string> shared;
  Value access;
  for (const goals::Requirement& one : goal.requirements) {
    if (one.accepted && one.test_pending) shared.emplace_back(one.test);
  }
  for (const goals::Index index : goals::asked_of(goal, writer)) {
    const goals::Requirement& one = goal.requirements[index];
    if (goals::is_access(one))
      access = Value::Map{{"planned", goal.design.access}, {"approved", goal.design.approved_access}};
    asked.push_back(Value::Map{{"requirement", one.id}, {"path", one.test}, {"may_hold", one.guard}});
  }
  for (const goals::RetiredTest& one : goals::retired_by(goal, writer))
    retired.push_back(Value::Map{{"requirement", one.id}, {"path", one.path}});
  return {.test_files = test_files_request(goal, goal.steps[writer]),
          .asked = std::move(asked),
          .retired = std::move(retired),
          .shared = std::move(shared),
          .access = std::move(access),
          .test_file = std::string(goal.design.starter.string_or("test_file", "")),
          .beside = goal.steps[writer].beside};
}

Value relayed_verdict(const goals::Goal& goal, const goals::Step& check) {
  if (!check.relayed.is_null()) return check.relayed;
  return Value::Map{{"refused", "its test was not written: " + goal.steps[check.dependencies[0]].note}};
}

Value demanded_tests(const goals::Requirement& requirement) {
  if (requirement.test.empty() || goals::is_access(requirement)) return {};
  // Once they are on the branch, a person may remove some.
  const std::int64_t count =
      requirement.test_pending ? requirement.test_count : std::min<std::int64_t>(requirement.test_count, 1);
  return Value::Map{{"requirement", requirement.id}, {"path", requirement.test}, {"count", count}};
}

Value test_versions(const goals::Goal& goal) {
  Value::Map versions;
  for (const goals::TestFile& file : goal.tests.files) {
    if (file.versions.size() > 1)
      versions.emplace_back(file.path, Value::List(file.versions.begin(), file.versions.end()));
  }
  return versions;
}

}  // namespace ez::engine
