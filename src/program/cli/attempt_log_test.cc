#include "cli/attempt_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ez::cli {
namespace {

using testing::HasSubstr;

TEST(AdviceOnLog, KnowsWhatTasksDoNotSee) {
  EXPECT_THAT(advice_on_log("a\nbash: line 3: cargo: command not found\n"), HasSubstr("install cargo,"));
  EXPECT_THAT(advice_on_log("/bin/sh: 1: pnpm: not found\n"), HasSubstr("install pnpm,"));
  EXPECT_THAT(advice_on_log("ModuleNotFoundError: No module named 'numpy'\n"), HasSubstr("add numpy "));
  EXPECT_THAT(advice_on_log("/usr/bin/python3: No module named pytest\n"), HasSubstr("add pytest "));
  EXPECT_THAT(advice_on_log("Error: Cannot find module 'express'\nRequire stack:\n"), HasSubstr("express"));
  EXPECT_THAT(advice_on_log("curl: (6) Could not resolve host: pypi.org\n"), HasSubstr("network: true"));
}

TEST(AdviceOnLog, IsSilentAboutEverythingElse) {
  for (const char* text : {"", "\n\n", "2 tests failed\n", "error 404: not found\n", "key not found\n",
                           "warning: x: not found\n"}) {
    EXPECT_EQ(advice_on_log(text), "") << text;
  }
}

}  // namespace
}  // namespace ez::cli
