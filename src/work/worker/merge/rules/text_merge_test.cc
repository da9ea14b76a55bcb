#include "worker/merge/rules/text_merge.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace ez::agents::rules {
namespace {

constexpr const char* kRefused = "refused";

std::string settled(std::string_view path, std::string_view base, std::string_view ours,
                    std::string_view theirs) {
  const TextMerge merged = merge_text(path, {base, ours, theirs});
  return merged.problem.empty() ? merged.text : kRefused;
}

// What results when both sides put their text between `above` and `below`.
std::string between(std::string_view path, const std::string& above, const std::string& ours,
                    const std::string& theirs, const std::string& below = "") {
  const std::string text = settled(path, above + below, above + ours + below, above + theirs + below);
  if (!text.starts_with(above) || !text.ends_with(below) || text == kRefused) return text;
  return text.substr(above.size(), text.size() - above.size() - below.size());
}

TEST(TextMerge, AddedBlocksStayWholeWhateverLinesTheyShare) {
  const std::string a = "\n@mark\ndef test_a():\n    ok = a()\n    assert ok\n";
  const std::string b = "\n@mark\ndef test_b():\n    ok = b()\n    assert ok\n";
  const std::string old = "\n@mark\ndef test_old():\n    assert ok\n";
  EXPECT_EQ(between("t.py", old, a, b), a + b);
  EXPECT_EQ(between("t.py", "import x\n", a, b, old), a + b);
  const std::string c = "\nfunc C() {\n\treturn\n}\n", d = "\nfunc D() {\n\treturn\n}\n";
  EXPECT_EQ(between("t.go", "func Old() {\n\treturn\n}\n", c, d), c + d);
}

TEST(TextMerge, SentencesAreJoinedOnlyInAChangelog) {
  for (const char* path : {"CHANGELOG", "doc/ChangeLog", "NEWS.rst", "docs/release-notes.md"}) {
    EXPECT_EQ(between(path, "- 0.2:\n", "  Add a.\n", "  Add b.\n", "- 0.1\n"), "  Add a.\n  Add b.\n");
    EXPECT_EQ(between(path, "Old one.\n", "Add a.\n", "Add b.\n"), "Add a.\nAdd b.\n");
  }
  for (const char* path : {"README.md", "bin/news", "debian/changelog"})
    EXPECT_EQ(between(path, "Old one.\n", "Add a.\n", "Add b.\n"), kRefused) << path;
}

TEST(TextMerge, AChangelogGetsACommonHeadingOnceAndNoLineMovesUnderARelease) {
  EXPECT_EQ(between("CHANGES.md", "# Log\n\n", "## Next\n\n- a\n\n", "## Next\n\n- b\n\n", "## 1.0\n\n- c\n"),
            "## Next\n\n- a\n- b\n\n");
  for (const char* release : {"1.1\n", "Version 1.1 (May 2020)\n", "## 1.1\n", "Bug fixes:\n"})
    EXPECT_EQ(between("NEWS", "Log\n", release, "Add b.\n", "Old one.\n"), kRefused) << release;
  EXPECT_EQ(settled("NEWS", "Add a.\n", "Add b.\n", "Add c.\n"), kRefused);
}

TEST(TextMerge, ADesignTakesEditsOfDifferentLinesAndLosesNone) {
  const std::string base = "- a\n- b\n- c\n";
  for (const auto& [ours, theirs, expected] :
       std::vector<std::array<std::string, 3>>{{"- A\n- b\n- C\n", "- a\n- B\n- c\n", "- A\n- B\n- C\n"},
                                               {"- a\n- c\n", "- a\n- b\n- C\n", "- a\n- C\n"},
                                               {"- a\n- b\n- C\n", base + "- d\n", "- a\n- b\n- C\n- d\n"},
                                               {base + "| x |\n", base + "| y |\n", base + "| x |\n| y |\n"},
                                               {"- a\n- b x\n- c\n", "- a\n- y b\n- c\n", kRefused},
                                               {"- a\n- c\n", "- a\n- B\n- c\n", kRefused},
                                               {base + "## New\n", base + "- d\n", kRefused}}) {
    const TextMerge merged = merge_text("DESIGN.md", {base, ours, theirs}, true);
    EXPECT_EQ(merged.problem.empty() ? merged.text : kRefused, expected) << merged.problem;
    EXPECT_EQ(settled("DESIGN.md", base, ours, theirs), kRefused);
  }
}

TEST(TextMerge, IndependentEntriesAreJoined) {
  for (const auto& [path, above, ours, theirs, below] : std::vector<std::array<const char*, 5>>{
           {"a.py", "A = 1\n", "B = 20\n", "C = 30\n", ""},
           {"a.py", "from m import (\n", "    a,\n", "    b,\n", "    z,\n)\n"},
           {"a.go", "import (\n", "\t\"fmt\"\n", "\t\"os\"\n", ")\n"},
           {"a.test.js", "describe('x', () => {\n", "  it('a', () => {\n    is(3);\n  });\n",
            "  it('b', () => {\n    is(3);\n  });\n", "});\n"},
           {"A.java", "class A {\n", "  @Override\n  void a() {\n  }\n", "  @Override\n  void b() {\n  }\n",
            "}\n"},
           {"p.json", "{\n  \"a\": 1", ",\n  \"b\": 2", ",\n  \"c\": 3", "\n}\n"},
           {"Cargo.toml", "[dependencies]\n", "a = \"1.0\"\n", "b = \"1.0\"\n", ""},
           {"requirements.txt", "a==1\n", "b==2\n", "c==2\n", ""},
           {"NEWS.md", "", "One\n===\n\n- a\n\n", "Two\n===\n\n- b\n\n", "1.0\n===\n\n- old\n"}})
    EXPECT_EQ(between(path, above, ours, theirs, below), std::string(ours) + theirs) << path;
}

TEST(TextMerge, FunctionsOfEachGrammarAreJoinedUnlessTheyShareAName) {
  for (const auto& [path, above, head, tail, below] : std::vector<std::array<std::string, 5>>{
           {"a.jsx", "x = <p>image/*</p>;\n", "export const ", " = () => /`/;\n", ""},
           {"a.ts", "class A {\n", "  @bound\n  ", "(x: X): void {}\n", "}\n"},
           {"a.go", "package a\n", "func (s *S) ", "() {}\n", ""},
           {"a.rs", "mod t {\n", "  /// Why.\n  #[test]\n  fn ", "() {}\n", "}\n"},
           {"a.kt", "class A {\n", "  @Test\n  fun ", "() {}\n", "}\n"},
           {"a.scala", "object A {\n", "  def ", "(x: X) = x\n", "}\n"},
           {"a.cs", "namespace N;\nclass A\n{\n", "  [Fact]\n  void ", "()\n  {\n  }\n", "}\n"},
           {"a.cc", "namespace {\n", "TEST(T, ", ") {\n}\n", "}\n"},
           {"a.h", "#ifndef H\n", "struct ", " {};\n", "#endif\n"},
           {"a.rb", "describe A do\n", "  it '", "' do\n  end\n", "end\n"},
           {"a.sh", "set -e\n", "", "() {\n  x\n}\n", ""},
           {"a.ex", "defmodule A do\n", "  def ", "(x), do: x\n", "end\n"},
           {"a.swift", "class A {\n", "  func ", "() {}\n", "}\n"},
           {"a.zig", "const x = y;\n", "fn ", "() void {}\n", ""}}) {
    const std::string a = head + "a" + tail, b = head + "b" + tail, c = head + "c" + tail;
    EXPECT_EQ(between(path, above, a, b, below), a + b) << path;
    const std::string problem =
        merge_text(path, {above + below, above + a + b + below, above + c + a + below}).problem;
    EXPECT_TRUE(problem.ends_with("is defined twice")) << path << ": " << problem;
  }
}

TEST(TextMerge, WhatDoesNotParseIsNotSettled) {
  EXPECT_EQ(merge_text("a.lua", {"", "function a()\nend\n", "function b()\nend\n"}).problem,
            "a side does not parse: it is in a language that ez has no grammar for");
  EXPECT_EQ(between("a.py", "x = = 1\n", "def a(): pass\n", "def b(): pass\n"), kRefused);
  EXPECT_EQ(between("a.toml", "x = = 1\n", "a = true\n", "b = true\n"), kRefused);
}

TEST(TextMerge, ABlankLineSeparatesJoinedSections) {
  EXPECT_EQ(between("a.rst", "x\n\n", "One\n===\na\n", "Two\n===\nb\n"), "One\n===\na\n\nTwo\n===\nb\n");
}

TEST(TextMerge, ImportsAreKeptOnceAndSorted) {
  EXPECT_EQ(between("a.py", "import a\n", "import re\nimport sys\n", "import os\nimport re\n"),
            "import os\nimport re\nimport sys\n");
  EXPECT_EQ(between("a.py", "from m import A, ", "Y, ", "X, ", "Z\n"), "X, Y, ");
  EXPECT_EQ(between("a.js", "import { a", ", b", ", c", " } from './m';\n"), ", b, c");
}

TEST(TextMerge, AddedLinesGetTheLineEndsOfTheirFile) {
  EXPECT_EQ(between("NEWS.md", "- old\r\n", "- a\n", "- b\n"), "- a\r\n- b\r\n");
}

TEST(TextMerge, AdditionsThatMayDependOnEachOtherAreRefused) {
  for (const auto& [path, above, ours, theirs, below] : std::vector<std::array<const char*, 5>>{
           {"a.py", "def pay():\n", "    # why\n    charge()\n", "    charge()\n", "    return\n"},
           {"a.py", "M = [\n", "    (3, 'a'),\n", "    (3, 'b'),\n", "]\n"},
           {"a.py", "import m\n", "def step_003_a():\n    a()\n", "def step_3_b():\n    b()\n", ""},
           {"a.py", "import m\n", "class A(M):\n    version = 1\n", "class B(M):\n    version = 1\n", ""},
           {"a.go", "package m\n", "func upV3A() {\n}\n", "func upV3B() {\n}\n", ""},
           {"a.h", "#define A 0x1\n", "#define B 0x2\n", "#define C 0x2\n", ""},
           {"a.py", "import m\n", "@app.get('/<all>')\ndef a(): pass\n", "@app.get('/b')\ndef b(): pass\n",
            ""},
           {"a.js", "start();\n", "app.get('*', a);\n", "app.get('/b', b);\n", ""},
           {"a.js", "import a from 'a';\n", "import './b.css';\n", "import './c.css';\n", ""},
           {"a.py", "import x\n\n", "@slow\n", "def b():\n    pass\n\n", "def a():\n    one()\n"},
           {"a.py", "def a():\n    one()\n", "\ndef b():\n    pass\n", "    two()\n", ""},
           {"a.py", "def f(x", ", a=1", ", b=2", "):\n    pass\n"},
           {"a.js", "a();\n", "function b() {} b();\n", "function c() {} c();\n", ""},
           {"a.js", "a();\n", "const B = 5, b = next();\n", "const C = 6, c = next();\n", ""},
           {"a.py", "import a\n", "import b; b.go()\n", "import c; c.go()\n", ""},
           {"a.ex", "defmodule A do\n", "  def f(_), do: x\n", "  def f(:b), do: y\n", "end\n"},
           {"a.c", "if (a", " || b", " || c", ") stop();\n"},
           {"a.toml", "[a]\nx = 1\n", "\n[b]\ny = 1\n", "y = 2\n", ""},
           {"a.yaml", "steps:\n", "- run: a\n", "- run: b\n", ""},
           {"a.yaml", "run: |\n", "  a=x\n", "  b=y\n", ""},
           {"a.yaml", "a:\n  port: 80\n", "b:\n  port: 81\n", "c:\n  port: 81\n", ""},
           {"a.json", "{\n", "  \"/*\": \"a\",\n", "  \"/b\": \"b\",\n", "  \"z\": 1\n}\n"},
           {"strings.xml", "<resources>\n", " <string name=\"a\">x</string>\n",
            " <string name=\"a\">y</string>\n", "</resources>\n"},
           {"access.rules", "allow /a\n", "allow /*\n", "deny /b\n", ""},
           {".gitignore", "a\n", "*.log\n", "!keep.log\n", ""},
           {"go.sum", "a v1 h1:a=\n", "c v1 h1:c=\n", "b v1 h1:b=\n", ""}}) {
    EXPECT_EQ(between(path, above, ours, theirs, below), kRefused) << path << " " << ours;
    EXPECT_EQ(between(path, above, theirs, ours, below), kRefused) << path << " " << theirs;
  }
  EXPECT_EQ(settled("a.py", "a = 1\nb = 1\n", "a = 2\nb = 1\n", "a = 1\nb = 3\n"), kRefused);
}

TEST(TextMerge, AProposalHasBothChangesOfALine) {
  for (const auto& [path, base, ours, theirs, both] : std::vector<std::array<const char*, 5>>{
           {"a.py", "f(a=1, b=2)\n", "f(a=5, b=2)\n", "f(a=1, b=7)\n", "f(a=5, b=7)\n"},
           {"a.py", "f(a)\n", "f(\n    a,\n    b=1,\n)\n", "f(a, c=2)\n",
            "f(\n    a,\n    b=1,\n    c=2,\n)\n"},
           {"a.c", "if (a) f();\n", "if (a || b) f();\n", "if (a || c) f();\n", "if (a || b || c) f();\n"},
           {"Makefile", "S = a.c\n", "S = a.c b.c\n", "S = a.c c.c\n", "S = a.c b.c c.c\n"}}) {
    const TextMerge merged = merge_text(path, {base, ours, theirs});
    EXPECT_EQ(merged.text, both);
    EXPECT_NE(merged.problem, "");
  }
}

TEST(TextMerge, TwoReplacementsOfOneValueAreRefused) {
  for (const auto& [base, ours, theirs] :
       std::vector<std::array<const char*, 3>>{{"x = 1\n", "x = 2\n", "x = 3\n"},
                                               {"x = 1\n", "x = -1\n", "x = 2\n"},
                                               {"x = 5 * 60\n", "x = 9 * 60\n", "x = 5 * 30\n"},
                                               {"x = a\n", "x = a + 1\n", "x = a * 2\n"},
                                               {"x = 5\n", "x = max(5, y)\n", "x = 6\n"},
                                               {"v = '1.2, 3'\n", "v = '1.3, 3'\n", "v = '1.2, 4'\n"},
                                               {"v = (1, 2, 3)\n", "v = (1, 3, 3)\n", "v = (1, 2, 4)\n"},
                                               {"wait()\n", "wait(1)\n", "wait(2)\n"},
                                               {"round(x)\n", "round(x, 1)\n", "round(x, 2)\n"},
                                               {"a()\nb()\n", "a()\n", "a()\nb(1)\n"}}) {
    for (const char* path : {"a.py", "a.js", "a.conf"}) {
      EXPECT_EQ(settled(path, base, ours, theirs), kRefused) << path << " " << ours;
      EXPECT_EQ(settled(path, base, theirs, ours), kRefused) << path << " " << theirs;
    }
  }
}

TEST(TextMerge, ANameThatIsDefinedTwiceIsRefused) {
  for (const auto& [path, above, ours, theirs, below] : std::vector<std::array<const char*, 5>>{
           {"a.py", "A = 1\n", "LIMIT = 1\n", "LIMIT = 2\n", ""},
           {"a.py", "A = 1\n", "def f():\n    return 1\n", "def f(x):\n    return 2\n", ""},
           {"a.py", "A = 1\n", "n = 1\ndef f():\n    return n\n", "n = 2\n", ""},
           {"a.py", "def f(n):\n", "    if n:\n        return 1\n", "    if n:\n        return 2\n",
            "    return 0\n"},
           {"a.py", "A = 1\n", "@app.get('/a')\ndef f(): pass\n", "@app.get('/a')\ndef g(): pass\n", ""},
           {"a.proto", "message M {\n  bool a = 1;\n", "  bool b = 2;\n", "  bool c = 2;\n", "}\n"},
           {"a.py", "import a\n", "from b import f\n", "from c import f\n", ""},
           {"a.py", "def f(s):\n    s.a = 1\n", "    s.b = 1\n", "    s.b = 2\n", ""},
           {"a.py", "def f(s):\n    g()\n", "    return 1\n", "    return 2\n", ""},
           {"a.py", "D = {\n    'a': 1,\n", "    'b': 1,\n", "    'b': 2,\n", "}\n"},
           {"a.py", "D = {'a': 1", ", 'b': 1", ", 'b': 2", "}\n"},
           {"a.js", "start();\n", "it('adds', () => {\n  a();\n});\n", "it('adds', () => {\n  b();\n});\n",
            ""},
           {"a.js", "class A {\n", "  f(a) {\n    a();\n  }\n", "  f(b) {\n    b();\n  }\n", "}\n"},
           {"a.sh", "set -e\n", "f() {\n  a\n}\n", "f() {\n  b\n}\n", ""},
           {"a.h", "#pragma once\n", "#define N 1\n", "#define N 2\n", ""},
           {"a.yaml", "a:\n  b: 1\n", "  port: 1\n", "  port: 2\n", ""},
           {"a.ini", "[a]\n", "port = 1\n", "port = 2\n", ""},
           {"a.json", "{\n", "  \"b\": 1,\n", "  \"b\": 2,\n", "  \"z\": 1\n}\n"},
           {"requirements.txt", "a==1\n", "b==1\n", "b>=2\n", ""},
           {"requirements.txt", "a==1\n", "b\n", "b~=2.0\n", ""},
           {"go.mod", "require (\n", "\tx.org/b v1.0.0\n", "\tx.org/b v1.1.0\n", ")\n"}})
    EXPECT_EQ(between(path, above, ours, theirs, below), kRefused) << path << " " << ours;
}

TEST(TextMerge, TwoNewFilesAreJoinedOnlyIfTheyAreCollections) {
  EXPECT_EQ(settled("t.py", "", "import m\n\ndef a(): pass\n", "import m\n\ndef b(): pass\n"),
            "import m\n\ndef a(): pass\n\ndef b(): pass\n");
  EXPECT_EQ(settled(".gitignore", "", "*.o\n/a\n", "*.o\n/b\n"), "*.o\n/a\n/b\n");
  for (const char* path : {"VERSION", "a.txt", "a.sh", "a.py"})
    EXPECT_EQ(settled(path, "", "one\n", "two\n"), kRefused) << path;
}

TEST(TextMerge, LineEndsAndTheByteOrderMarkAreKept) {
  EXPECT_EQ(between("a.txt", "- a", "\n- b", "\n- c"), "\n- b\n- c");
  EXPECT_EQ(between("a.txt", "\xEF\xBB\xBF", "- b\n", "- c\n", "- z\n"), "- b\n- c\n");
  EXPECT_EQ(settled("a.txt", "- a\n", "- a\r\n- b\r\n", "- a\n- c\n"), "- a\r\n- b\r\n- c\r\n");
}

TEST(TextMerge, AnyTextIsReadAndAChangeOfOneSideIsTaken) {
  constexpr std::array kPieces{"a",    "b = 1", ",",        "\n",   "\n",       "\n",  "  ",  "(",  ")",
                               "{",    "}",     "[",        "]",    "\"",       "'''", "#",   "/*", "\\",
                               "\r\n", "@x",    "class A:", "else", "import a", "- ",  "# h", "```"};
  constexpr std::array kPaths{"a.py", "a.js", "a.json", "a.md", "a.yaml", "Makefile", "Cargo.lock"};
  for (unsigned seed = 0; seed < 1'000; ++seed) {
    std::mt19937 random(seed);
    const auto edited = [&](std::string text, int edits) {
      for (; edits > 0; --edits)
        text.replace(random() % (text.size() + 1), random() % 8 / 7, kPieces[random() % kPieces.size()]);
      return text;
    };
    const std::string base = edited("", static_cast<int>(seed % 30)), ours = edited(base, 6),
                      theirs = edited(base, 6);
    const char* path = kPaths[seed % kPaths.size()];
    const std::string both = settled(path, base, ours, theirs);
    EXPECT_EQ(both, settled(path, base, ours, theirs)) << "seed " << seed;
    if ((base + ours).find('\r') != std::string::npos) continue;
    EXPECT_EQ(merge_text(path, {base, ours, base}).text, ours) << "seed " << seed;
    EXPECT_EQ(merge_text(path, {base, base, ours}).text, ours) << "seed " << seed;
  }
}

}  // namespace
}  // namespace ez::agents::rules
