#include "orchestration/goal/starter.h"

#include <algorithm>

#include "base/split.h"
#include "base/value_members.h"
#include "orchestration/goal/plan_steps.h"
#include "orchestration/goal/test_files.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::string_view kStarterScript = ": ez writes the starter";

// A starter brings its description in .ez, but no record of requirements.
bool can_be_in_starter(const Value& file) {
  const std::string path(file.string_or("path", ""));
  return path != kRequirementsPath && can_be_test_path(path.starts_with(".ez/") ? path.substr(1) : path);
}

}  // namespace

bool has_starter(const Goal& goal) { return !goal.design.starter.is_null(); }

bool writes_starter(const Step& step) { return step.skeleton && step.run == kStarterScript; }

Step* unbegun_starter(Goal& goal) {
  const Index index = goal.design.skeleton;
  const bool is_unbegun = index != kNone && index >= goal.tests.begun_steps &&
                          writes_starter(goal.steps[index]) && goal.steps[index].outcome == Outcome::kOpen;
  return is_unbegun ? &goal.steps[index] : nullptr;
}

Result<std::string> use_starter(const PlanEdit& edit) {
  Goal& goal = edit.goal;
  const auto is_work = [](const Step& step) { return step.role == Role::kWork; };
  if (!goal.products || (unbegun_starter(goal) == nullptr && std::ranges::any_of(goal.steps, is_work)))
    return refused_edit("a starter comes before all tasks of a new product");
  if (goal.design.accounts || !goal.design.environment.empty())
    return refused_edit("a starter has its own access test and environment, and this design has others");
  if (edit.text("stack").empty()) return refused_edit("only a planner's worker of this version has starters");
  if (!std::ranges::all_of(edit.names("files"), can_be_in_starter))
    return refused_edit("a file of the starter is outside of the repository");
  goal.design.stack = excerpt(edit.text("stack"));
  goal.design.is_server = true;
  goal.design.starter = Value::Map{{"name", edit.text("name")},
                                   {"format", edit.text("format")},
                                   {"test_file", edit.text("test_file")},
                                   {"access_test", edit.text("access_test")}};
  if (unbegun_starter(goal) == nullptr) {
    Step step;
    step.id = "starter";
    step.title = "Set up the project and its schema";
    step.run = kStarterScript;
    step.verify = "true";  // the merge runs the project's tests
    step.skeleton = true;
    add_work(goal, std::move(step), kNone, edit.editor.head);
  }
  if (!edit.names("files").empty()) unbegun_starter(goal)->files = edit.names("files");
  const std::vector<std::string> left_out = texts_at(edit.given, "leave_out");
  return "+ starter: " + excerpt(edit.text("name")) +
         (left_out.empty() ? "" : ", without " + excerpt(join_texts(left_out, " and ")));
}

Result<std::string> add_file(const PlanEdit& edit) {
  Step* step = unbegun_starter(edit.goal);
  if (step == nullptr) return refused_edit("add_file follows use_starter in the first plan");
  const std::string path = edit.text("path");
  if (!can_be_test_path(path))
    return refused_edit("`path` is a path from the top of the repository, outside of .ez");
  Value::List files = step->files.is_list() ? step->files.as_list() : Value::List();
  std::erase_if(files, [&](const Value& file) { return file.string_or("path", "") == path; });
  if (!edit.text("text").empty())
    files.push_back(Value::Map{{"path", path}, {"text", edit.text("text")}, {"mode", "100644"}});
  step->files = std::move(files);
  return (edit.text("text").empty() ? "- file " : "+ file ") + excerpt(path);
}

}  // namespace ez::orchestration::goals
