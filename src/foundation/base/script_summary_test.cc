#include "base/script_summary.h"

#include <gtest/gtest.h>

namespace ez {
namespace {

TEST(ScriptSummary, JoinsLinesAsTheShellReadsThem) {
  EXPECT_EQ(script_summary("set -e\n# first\nmake \\\n  all\nmake test\n"), "make all; make test");
  EXPECT_EQ(script_summary("if a; then\n  b\nelse\n  c\nfi"), "if a; then b; else c; fi");
  EXPECT_EQ(script_summary("for x in 1 2\ndo\n  a &&\n  b |\n  c\ndone"),
            "for x in 1 2; do a && b | c; done");
  EXPECT_EQ(script_summary("case $x in\n  a) b ;;\nesac"), "case $x in a) b ;; esac");
  EXPECT_EQ(script_summary("echo to do\nfind -exec a {} \\;\nb"), "echo to do; find -exec a {} \\;; b");
}

}  // namespace
}  // namespace ez
