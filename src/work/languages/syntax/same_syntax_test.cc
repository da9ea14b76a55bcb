#include "languages/syntax/same_syntax.h"

#include <gtest/gtest.h>

namespace ez::languages {
namespace {

TEST(SameSyntax, WhatAFormatterChangesIsTheSame) {
  EXPECT_TRUE(has_same_syntax("a.py", "x=f('a',b)\nif x :\n\ty()\n",
                              "x = f(\n    \"a\",\n    b,\n)\n\nif x:\n    y()\n"));
  EXPECT_TRUE(has_same_syntax("a.js", "f({a:1})", "f({\n  a: 1,\n})\n"));
  EXPECT_TRUE(may_have_same_syntax("@@ -1 +1 @@\n-x='a'\n+x = \"a\"\n"));
}

TEST(SameSyntax, NothingThatChangesTheMeaningIs) {
  const std::pair<const char*, const char*> kPython[] = {{"if a:\n  b()\n  c()\n", "if a:\n  b()\nc()\n"},
                                                         {"x = (a)\n", "x = (a,)\n"},
                                                         {"x[a]\n", "x[a,]\n"},
                                                         {"x = 'a b'\n", "x = 'a  b'\n"},
                                                         {"f()\n", "f()  # noqa\n"},
                                                         {"f(a, b)\n", "f(b, a)\n"},
                                                         {"def f(:\n", "def f( :\n"}};
  for (const auto& [before, after] : kPython) EXPECT_FALSE(has_same_syntax("a.py", before, after)) << after;
  EXPECT_FALSE(has_same_syntax("a.js", "function f() { return a }", "function f() { return\n a }"));
  EXPECT_FALSE(has_same_syntax("a.rb", "'#{a}'", "\"#{a}\""));
  EXPECT_FALSE(has_same_syntax("a.txt", "a", "a "));
}

}  // namespace
}  // namespace ez::languages
