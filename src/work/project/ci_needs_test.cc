#include "project/ci_needs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "project/description.h"
#include "project/own_description.h"
#include "project/setup_guess.h"
#include "project/tool_installs.h"
#include "project/tree_test_support.h"

namespace ez::project {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

FileTree project_with_ci(const std::string& steps) {
  return tree_of({{"test_shop.py", "import unittest\n"},
                  {"pyproject.toml", "[project]\nrequires-python = \">=3.12\"\n"},
                  {".github/workflows/ci.yml",
                   "on: push\njobs:\n  test:\n    runs-on: ubuntu-latest\n    steps:\n" + steps}});
}

CiNeeds needs_with_ci(const std::string& steps) {
  const FileTree tree = project_with_ci(steps);
  return ci_needs_of(tree, *describe(tree));
}

TEST(CiNeeds, OnlyBlocksThatWriteBeforeTheTestsPrepareThem) {
  const std::string lines = needs_with_ci(R"(
      - run: |
          pip install -r requirements.txt
          mkdir -p uploads
          sudo touch /etc/shop
          echo "KEY=${{ secrets.KEY }}" > .key
      - run: ./serve &
      - run: echo hello
      - run: python3 -m unittest
      - run: touch afterwards
)")
                                .preparation;
  EXPECT_EQ(lines, "(\nmkdir -p uploads\n)\n");
}

TEST(CiNeeds, VersionsAndInstalledPrograms) {
  const CiNeeds needs = needs_with_ci(R"(
      - {uses: actions/setup-python@v5, with: {python-version: '3.13'}}
      - run: go install mvdan.cc/sh/v3/cmd/shfmt@v3.8.0
      - run: shfmt -d .
      - run: python3 -m unittest
)");
  ASSERT_EQ(needs.interpreters.size(), 1U);
  EXPECT_THAT(needs.interpreters[0].versions, ElementsAre("3.13"));
  EXPECT_EQ(needs.interpreters[0].range, ">=3.12");
  EXPECT_TRUE(needs.programs.contains("shfmt"));
  EXPECT_THAT(install_of_program("shfmt", needs)->command,
              HasSubstr("go install mvdan.cc/sh/v3/cmd/shfmt@v3.8.0"));
  EXPECT_FALSE(install_of_program("shoplint", needs));
  EXPECT_FALSE(install_of_interpreter("python3", "3'; true"));
}

TEST(OwnDescription, StepsAreLeftToCiByWholeWords) {
  const FileTree tree = project_with_ci("      - run: ruff check .\n      - run: python3 -m unittest\n");
  const auto text_without = [&](const std::string& words) {
    return orchestration::environment_text(*describe(OwnDescription{"", {}, {words}}.applied_to(tree)));
  };
  EXPECT_THAT(text_without("ruff"), testing::AllOf(Not(HasSubstr("ruff check")), HasSubstr("unittest")));
  EXPECT_THAT(text_without("ruf"), HasSubstr("ruff check"));
}

TEST(OwnDescription, ALaterCommittedFileWins) {
  const OwnDescription own{"setup: mine\n", {}, {}};
  EXPECT_EQ(own.file_for(""), "setup: mine\n");
  EXPECT_EQ(own.file_for("setup: theirs\n"), "setup: theirs\n");
}

TEST(BorrowingGuess, WhatTheCheckoutWorksWithoutIsNotInstalled) {
  GuessSources sources{
      tree_of({{"requirements.txt", ""}, {"package.json", "{}"}, {"package-lock.json", ""}})};
  sources.has_program = [](std::string_view) { return true; };
  sources.borrow = [](const languages::Ecosystem& one, auto&&...) {
    return one.registry == "pypi" ? Lent::kAll : Lent::kNothing;
  };
  sources.commands = "python3 manage.py test";
  EXPECT_EQ(guess_setup(sources).title, "your installed packages");
  sources.commands += " && npm test";
  EXPECT_EQ(guess_setup(sources).title, "npm ci; your installed packages");
}

}  // namespace
}  // namespace ez::project
