#include "checks/compare/diagnostics.h"

#include <gtest/gtest.h>

#include "checks/plan/step_plan.h"
#include "checks/plan/step_sources.h"

namespace ez::agents::checks {
namespace {

// The change edits web/a.x, and renames web/old.x.
std::string change_in_output(std::string_view before, std::string_view after) {
  const PrintedPaths paths({"web/a.x", "web/b.x", "web/old.x", "web/new.x", "web/(my shop)/[id].x", "a.x"},
                           {{"web/old.x", "web/new.x"}});
  const DiagnosticChange change = compare_diagnostics(read_diagnostics(before, paths, "web"),
                                                      read_diagnostics(after, paths, "web"), {"web/a.x"});
  return !change.added.empty() ? change.added[0].file : change.is_certain ? "same" : "unknown";
}

TEST(StepDiagnostics, LinesCountsTimesOrderAndRenamesDoNotMatter) {
  EXPECT_EQ(change_in_output("a.x:1:2: E1 bad\nold.x:3: E2 bad\nb.x:1: E3\nFound 3 errors\nDone in 900ms",
                             "new.x:9: E2 bad\n./a.x:70:2: E1 bad\nFound 2 errors\nDone in 1.2s"),
            "same");
  EXPECT_EQ(change_in_output("/workspace/web/a.x\n  1:2  error  bad  rule\n\n1 problem (1 error)",
                             "/workspace/web/a.x\n  10:2   error  bad    rule\n\n1 problem (1 error)"),
            "same");
  EXPECT_EQ(change_in_output("F1 bad\n --> a.x:1:8\n  |\n1 | one\nFound 1 error.",
                             "F1 bad\n  --> a.x:11:8\n10 | two\n11 | one\nFound 1 error."),
            "same");
}

TEST(StepDiagnostics, AnotherOneIsNewEvenWithTheSameTextOrCount) {
  EXPECT_EQ(change_in_output("a.x:1: bad", "a.x:1: bad\na.x:2: bad"), "web/a.x");
  EXPECT_EQ(change_in_output("::error file=a.x,line=1::bad",
                             "::error file=a.x,line=3::bad\n::error title=E,file=b.x,line=2,col=1::bad"),
            "web/b.x");
  EXPECT_EQ(change_in_output("a.x:1: E1 bad", "a.x:1: E2 bad"), "web/a.x");
  EXPECT_EQ(change_in_output("a.x\n  1:2  bad\n1 problem (1 error)", "b.x\n  1:2  bad\n1 problem (1 error)"),
            "web/b.x");
  EXPECT_EQ(change_in_output("", "(my shop)/[id].x(1,2): error TS2304: bad"), "web/(my shop)/[id].x");
  EXPECT_EQ(change_in_output("--- a.x\n-a=b\n+a = b", "--- a.x\n-a=b\n+a = b\n-c=d\n+c = d"), "web/a.x");
}

TEST(StepDiagnostics, OneThatMovesWithItsLineIsNotNew) {
  const PrintedPaths paths({"a.py", "b.py", "c.py"});
  // Each diagnostic is about the line that its letter stands for.
  const auto read = [&](const std::string& files, const std::string& sources) {
    std::string output;
    for (const char file : files)
      output += std::string("************* Module ") + file + "\n" + file + ".py:7:0: W0702: bare except\n";
    Diagnostics out = read_diagnostics(output + "Found 2 errors", paths, "");
    for (std::size_t i = 0; i < out.found.size(); ++i) {
      EXPECT_EQ(out.found[i].line, 7U);
      out.found[i].source = sources.substr(i, 1);
    }
    return out;
  };
  const auto added = [&](const std::string& files, const std::string& sources) {
    const DiagnosticChange change =
        compare_diagnostics(read("aa", "xy"), read(files, sources), {"a.py", "b.py"});
    return !change.added.empty() ? change.added[0].file : change.is_certain ? "same" : "unknown";
  };
  EXPECT_EQ(added("ab", "xy"), "same");
  EXPECT_EQ(added("bb", "xy"), "same");
  EXPECT_EQ(added("ab", "xz"), "b.py");    // another line
  EXPECT_EQ(added("aab", "xyy"), "b.py");  // a copy
  EXPECT_EQ(added("aab", "xzy"), "b.py");  // moved, and a new one in its place
  EXPECT_EQ(added("abc", "xyy"), "c.py");  // moved twice
}

TEST(StepDiagnostics, WhatMayHideANewFailureIsNotCalledTheSame) {
  for (const char* output : {"", "failed", "b.x:1: bad\nstopped after 1 error", "[warn] a.x\n[warn] b.x",
                             "b.x:1: error: bad\nFound 1 error (errors prevented further checking)"})
    EXPECT_EQ(change_in_output(output, output), "unknown") << output;
  EXPECT_EQ(change_in_output("a.x:1: first", "b.x:1: second"), "unknown");
  EXPECT_EQ(change_in_output("b.x:1: bad\nFound 1 error", "b.x:1: bad\nFound 1 error\ncrashed"), "unknown");
}

TEST(StepDiagnostics, AMissingProgramIsNamed) {
  for (const char* output : {"sh: 1: ruff: not found", "make: ruff: No such file or directory",
                             "/usr/bin/python3: No module named ruff", "error: Failed to spawn: `ruff`"})
    EXPECT_EQ(obstacle_in(output, 2), "ruff is not installed") << output;
  EXPECT_EQ(obstacle_in("a.py:1: error: No module named 'cart'", 1), "");
}

TEST(StepSources, ScriptsAreFollowedAndCheckedFilesAreNot) {
  const languages::FileTree tree(
      {"Makefile", "package.json", "style.js", "app.js"}, [](const std::string& path) {
        return path == "Makefile" ? "lint: style\n\tnode --check app.js\nstyle:\n\t@npm run style\n"
                                  : R"({"scripts": {"style": "node style.js 2>&1", "start": "node app.js"}})";
      });
  const StepSources sources = sources_of_step({orchestration::StepKind::kLint, "", "make lint", ""}, tree);
  EXPECT_EQ(sources.files, std::set<std::string>{"style.js"});
  EXPECT_EQ(sources.commands, 2U);
}

TEST(StepPlan, SourceOutsideOfCheckedPartsIsUncovered) {
  const std::vector<orchestration::ProjectPart> parts{
      {"server", "", {"*.py"}, {}, {{orchestration::StepKind::kTest, "pytest"}}}, {"web", "web"}};
  for (const char* path : {"web/a.css", "web/a.py", "tool/main.go"})
    EXPECT_TRUE(is_uncovered(parts, path)) << path;
  for (const char* path : {"webs/a.py", "web/README.md", "docs/a.js", "LICENSE"})
    EXPECT_FALSE(is_uncovered(parts, path)) << path;
}

}  // namespace
}  // namespace ez::agents::checks
