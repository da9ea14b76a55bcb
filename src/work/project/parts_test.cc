// Runs the examples of parts_examples.yaml.
#include "project/parts.h"

#include <gtest/gtest.h>

#include "base/re2_text.h"
#include "base/tree_file.h"
#include "base/value_members.h"
#include "languages/ecosystem.h"
#include "languages/foreign_yaml.h"
#include "project/tree_test_support.h"

namespace ez::project {
namespace {

constexpr const char* kExampleWorkflow = ".github/workflows/ci.yml";

orchestration::Environment parts_learned_from(const ProjectFiles& files) {
  orchestration::Environment out;
  learn_parts(tree_of(files), read_ci(tree_of(files)), out);
  return out;
}

std::string listed_steps(const ProjectFiles& files) {
  const orchestration::Environment learned = parts_learned_from(files);
  std::string text;
  for (const orchestration::ProjectPart& part : *learned.parts) {
    if (part.steps.empty()) text += part.name + "\n";
    for (const orchestration::PartStep& step : part.steps)
      text += part.name + " " +
              std::string(orchestration::kStepKeys[static_cast<std::size_t>(step.kind)].second) + ": " +
              step.command + "\n";
  }
  for (const auto& step : learned.not_run) text += step.reason + ": " + step.command + "\n";
  return text;
}

TEST(LearnedParts, FitTheExamples) {
  const Value examples = languages::parse_foreign_yaml(read_in_tree(languages::own_variable("EZ_SOURCE_DIR"),
                                                                    "src/work/project/parts_examples.yaml",
                                                                    kMaxProjectFileBytes));
  ASSERT_TRUE(examples.is_map());
  for (const auto& [title, example] : examples.as_map()) {
    ProjectFiles files;
    for (const auto& [path, text] : languages::entries_at(example, "files"))
      files[path] = languages::scalar_text(text);
    for (const std::string& line : texts_at(example, "ci"))
      files.try_emplace(kExampleWorkflow, "on: push\njobs:\n  a:\n    steps:\n").first->second +=
          "    - run: |\n        " + line + "\n";
    EXPECT_EQ(listed_steps(files), std::string(example.string_or("expect", ""))) << title;
  }
}

TEST(LearnedParts, HavePathsOnlyBesideOtherSources) {
  ProjectFiles files{{"package.json", R"({"scripts": {"test": "jest"}})"}, {"docs/conf.py", ""}};
  EXPECT_TRUE(parts_learned_from(files).parts->at(0).paths.empty());
  files["server/app.py"] = "";
  EXPECT_EQ(parts_learned_from(files).parts->at(0).paths.at(0), "*.js");
}

TEST(LearnedParts, EachSuiteOfManyProjectsRunsOrCountsAsNotRun) {
  for (const auto& [manifest, test] : {std::pair("go.mod", "a_test.go"), {"pyproject.toml", "test_a.py"}}) {
    ProjectFiles files;
    for (int i = 10; i < 70; ++i) {
      for (const char* name : {manifest, test}) files["p" + std::to_string(i) + "/" + name] = "\n";
    }
    const orchestration::Environment learned = parts_learned_from(files);
    EXPECT_EQ(std::ranges::count_if(*learned.parts, [](const auto& part) { return !part.steps.empty(); }),
              24);
    ASSERT_EQ(learned.not_run.size(), 31U) << listed_steps(files);
    EXPECT_TRUE(learned.not_run.front().command.starts_with("(cd p34 && "));
    EXPECT_TRUE(std::ranges::all_of(learned.not_run, &orchestration::SkippedStep::decides));
  }
}

TEST(LearnedParts, ThePlainestRowRunsAndOtherCommandsLowerTheVerdict) {
  const orchestration::Environment learned =
      parts_learned_from({{"CMakeLists.txt", ""}, {kExampleWorkflow, R"(
on: push
jobs:
  a:
    strategy: {matrix: {flags: [-DSANITIZE=ON, -DEXTRA=ON]}}
    steps:
      - run: sudo apt-get install ninja-build && cmake -B out ${{ matrix.flags }}
      - {run: ctest, working-directory: out}
)"}});
  ASSERT_EQ(learned.parts->at(0).steps.size(), 1U);
  EXPECT_EQ(learned.parts->at(0).steps[0].command, "cmake -B out -DEXTRA=ON && cd out && ctest");
  ASSERT_EQ(learned.not_run.size(), 1U);
  EXPECT_EQ(learned.not_run[0].command, "cmake -B out -DSANITIZE=ON");
  EXPECT_TRUE(learned.not_run[0].decides);
}

TEST(LearnedParts, RowsThatOnlyAskAVersionManagerForAnotherToolchainAreOne) {
  for (const auto& [line, others] : {std::pair(R"sh(dirname "$(nvm which ${{ matrix.v }})")sh", 0U),
                                     {R"(echo "$(pyenv prefix ${{ matrix.v }})/bin")", 0U},
                                     {R"(echo "$PWD/backend-${{ matrix.v }}")", 1U}}) {
    const orchestration::Environment learned = parts_learned_from(
        {{"package.json", R"({"scripts": {"test": "mocha"}})"},
         {kExampleWorkflow,
          "on: push\njobs:\n  a:\n    strategy: {matrix: {v: [18, 20]}}\n    steps:\n      - run: " +
              std::string(line) + " >> \"$GITHUB_PATH\"\n      - run: npm test\n"}});
    EXPECT_EQ(learned.not_run.size(), others) << line;
    EXPECT_EQ(learned.parts->at(0).steps.at(0).command == "npm test", others == 0) << line;
  }
}

TEST(LearnedParts, WhatMayHoldOtherTestsLowersTheVerdict) {
  std::string rows = "0";
  for (int i = 1; i < 300; ++i) rows += ", " + std::to_string(i);
  for (const std::string& job :
       {std::string("{environment: staging, steps: [{run: pytest smoke}, {run: ./deploy}]}"),
        std::string("{steps: [{uses: team/shared/.github/actions/go@main}]}"),
        "{strategy: {matrix: {n: [" + rows + "]}}, steps: [{run: go test}]}"}) {
    const auto learned = parts_learned_from(
        {{kExampleWorkflow, "on: push\njobs:\n  a: {steps: [{run: go test}]}\n  b: " + job}, {"go.mod", ""}});
    ASSERT_EQ(learned.not_run.size(), 1U) << job;
    EXPECT_TRUE(learned.not_run[0].decides);
    EXPECT_EQ(learned.parts->at(0).steps.size(), 1U);
  }
}

TEST(LearnedParts, ARatingOfTheRepositoryIsNoCheck) {
  const auto learned =
      parts_learned_from({{kExampleWorkflow,
                           "on: push\njobs:\n  a: {steps: [{run: go test}]}\n"
                           "  b: {steps: [{uses: actions/checkout@v4}, {uses: ossf/scorecard-action@v2}]}"},
                          {"go.mod", ""}});
  EXPECT_TRUE(learned.not_run.empty());
}

TEST(LearnedParts, TablesCompile) {
  for (const languages::Ecosystem& one : languages::all_ecosystems()) {
    std::vector<std::string_view> patterns{one.commands.launchers};
    for (const auto& rule : one.commands.tools) patterns.push_back(rule.pattern);
    for (const auto& rule : one.commands.wrappers) patterns.push_back(rule.pattern);
    for (const auto& rule : one.commands.needs) patterns.push_back(rule.pattern);
    for (const auto& rule : one.commands.changes) patterns.push_back(rule.pattern);
    for (const std::string_view pattern : patterns) EXPECT_TRUE(RE2(re2_text(pattern)).ok()) << pattern;
  }
}

TEST(CiJobs, ResolveServicesAndLeaveOutSecrets) {
  const auto jobs = read_ci(tree_of({{kExampleWorkflow, R"(
on: pull_request
env: {KEY: "${{ secrets.KEY }}", MODE: "${{ secrets.MODE || 'plain' }}"}
jobs:
  a:
    strategy: {matrix: {version: [9.10, 16]}}
    services: {db: {image: "postgres:${{ matrix.version }}", ports: [5432/tcp]}}
    steps: [{run: pytest, env: {PORT: "${{ job.services.db.ports[5432] }}"}}]
)"}}));
  ASSERT_EQ(jobs.size(), 1U);
  EXPECT_EQ(jobs[0].env, (CiVariables{{"MODE", "plain"}}));
  EXPECT_EQ(jobs[0].services.at(0).image, "postgres:9.10");
  EXPECT_EQ(jobs[0].commands.at(0).env, (CiVariables{{"PORT", "5432"}}));
}

}  // namespace
}  // namespace ez::project
