#include <gtest/gtest.h>

#include "project/runnable.h"
#include "project/tree_test_support.h"

namespace ez::project {
namespace {

TEST(Description, TheWorkflowWinsOverTheFile) {
  const FileTree tree =
      tree_of({{".ez/environment.yaml",
                "env: {A: a, B: b}\nparts: {b: {test: x; y}, a: {folder: a, env: {C: c d}, test: z}}"}});
  EXPECT_EQ(test_script(*describe(tree)),
            "(cd './a' && export C='c d' && z) && (bash -eo pipefail -c 'x; y')");
  const Value given = Value::Map{{"parts", "none"}, {"env", Value::Map{{"A", "given"}}}};
  EXPECT_EQ(orchestration::environment_text(*describe(tree, given)),
            "env:\n  A: given\n  B: b\nparts: none\n");
}

TEST(Description, OnlyALearnedCommandGivesWayWhenItsProgramIsMissing) {
  const FileTree tree =
      tree_of({{"requirements.txt", "# uv pip compile\ncoverage==7\n"}, {"test_a.py", "import unittest\n"}});
  const auto runs = [&](const std::string& command, bool learned) {
    orchestration::Environment environment;
    environment.parts_learned = learned;
    environment.parts.emplace().push_back(
        {.name = "app", .steps = {{orchestration::StepKind::kTest, command}}});
    keep_runnable_tests(
        tree, [](const std::string& name) { return name == "python3"; }, environment);
    EXPECT_EQ(environment.not_run.empty(), test_script(environment) == command);
    return test_script(environment);
  };
  for (const char* command : {"uv run pytest", "A='b c' tox -e py", "cd . && just test"}) {
    EXPECT_EQ(runs(command, true), command[0] == 'u' ? "python3 -m pytest" : look_at_project(tree).check());
    EXPECT_EQ(runs(command, false), command);
  }
  for (const char* command : {"coverage run -m pytest -k 'a | b' 2>&1", "./test.sh", "export A=b; pytest"})
    EXPECT_EQ(runs(command, true), command);
}

TEST(Description, OnlyTestsThatNobodyWroteAreAGuess) {
  const FileTree tree = tree_of({{"test_a.py", "import unittest\n"}});
  EXPECT_EQ(*guessed_tests(tree), look_at_project(tree).check());
  EXPECT_EQ(*guessed_tests(tree.with_file(".gitlab-ci.yml", "a: {script: [python -m unittest]}")), "");
  const FileTree answered = tree.with_file(".ez/environment.yaml", *description_with_tests(tree, "./all"));
  EXPECT_EQ(*guessed_tests(answered), "");
  EXPECT_EQ(test_script(*describe(answered)), "./all");
}

}  // namespace
}  // namespace ez::project
