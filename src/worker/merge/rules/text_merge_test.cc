#include "worker/merge/rules/text_merge.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace ez::agents::rules {
namespace {

constexpr const char* kRefused = "refused";

std::string settled(std::string_view path, std::string_view base, std::string_view ours,
                    std::string_view theirs) {
  const TextMerge merged = merge_text(path, {base, ours, theirs}, !base.empty());
  return merged.problems.empty() ? merged.text : kRefused;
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
  const std::string e = "    ok = e()\n    assert ok\n", f = "    ok = f()\n    assert ok\n";
  EXPECT_EQ(between("t.py", "def test():\n    start()\n", e, f), e + f);
}

TEST(TextMerge, WhatBothSidesAddIsKeptOnce) {
  EXPECT_EQ(between("a.py", "import a\n", "import re\nimport sys\n", "import os\nimport re\n"),
            "import os\nimport re\nimport sys\n");
  const std::string helper = "\ndef helper():\n    pass\n";
  EXPECT_EQ(between("a.py", "x = 1\n", helper + "\ndef a(): pass\n", helper + "\ndef b(): pass\n"),
            helper + "\ndef a(): pass\n\ndef b(): pass\n");
  EXPECT_EQ(between("NEWS.md", "# News\n", "\n## Next\n\n- a\n", "\n## Next\n\n- b\n", "\n## 1.0\n\n- old\n"),
            "\n## Next\n\n- a\n\n- b\n");
}

TEST(TextMerge, AnUnderlinedTitleThatBothAddIsKeptOnce) {
  for (const char* path : {"NEWS.rst", "NEWS.md"}) {
    EXPECT_EQ(between(path, "", "Next\n====\n\n- a\n\n", "Next\n====\n\n- b\n\n", "1.0\n===\n\n- old\n"),
              "Next\n====\n\n- a\n\n- b\n\n");
    EXPECT_EQ(between(path, "", "One\n===\n\n- a\n\n", "Two\n===\n\n- b\n\n", "1.0\n===\n\n- old\n"),
              "One\n===\n\n- a\n\nTwo\n===\n\n- b\n\n");
  }
}

TEST(TextMerge, AddedLinesGetTheLineEndsOfTheirFile) {
  EXPECT_EQ(between("NEWS.md", "- old\r\n", "- a\n", "- b\n"), "- a\r\n- b\r\n");
}

TEST(TextMerge, LinesStayWithWhatTheyBelongTo) {
  EXPECT_EQ(between("t.py", "def a():\n    one()\n", "\ndef b():\n    pass\n", "    two()\n"),
            "    two()\n\ndef b():\n    pass\n");
  EXPECT_EQ(between("t.py", "import x\n\n", "@slow\n", "def b():\n    pass\n\n", "def a():\n    one()\n"),
            "def b():\n    pass\n\n@slow\n");
  EXPECT_EQ(between("t.py", "if a:\n    one()\n", "done()\n", "elif b:\n    two()\n"),
            "elif b:\n    two()\ndone()\n");
  EXPECT_EQ(between("t.py", "def a():\n    one()\n", "    return 1\n", "    two()\n"),
            "    two()\n    return 1\n");
  EXPECT_EQ(between("a.toml", "[a]\nx = 1\n", "\n[b]\ny = 1\n", "y = 2\n"), "y = 2\n\n[b]\ny = 1\n");
  EXPECT_EQ(settled("t.py", "def a():\n    one()\ndef b():\n    two()\n", "def a():\n    one()\n",
                    "def a():\n    one()\ndef b():\n    two()\n    three()\n"),
            kRefused);
  EXPECT_EQ(settled("t.py", "one()\ntwo()\n", "if x:\n    one()\n    two()\n", "one()\nnew()\ntwo()\n"),
            kRefused);
}

TEST(TextMerge, ListsGetTheElementsOfBothSides) {
  EXPECT_EQ(between("a.py", "def f(x", ", a=1", ", b=2", "):\n    pass\n"), ", a=1, b=2");
  EXPECT_EQ(between("a.py", "from m import A, ", "Y, ", "X, ", "Z\n"), "X, Y, ");
  EXPECT_EQ(between("a.py", "ALL = [", "'a'", "'b'", "]\n"), "'a', 'b'");
  EXPECT_EQ(between("a.js", "const all = [", "[0, 1], ", "[0, 2], ", "[0, 3]];\n"), "[0, 1], [0, 2], ");
  EXPECT_EQ(between("a.c", "if (a", " || b", " || c", ") stop();\n"), " || b || c");
  EXPECT_EQ(between("Makefile", "SOURCES = a.c", " b.c", " c.c", "\n"), " b.c c.c");
  EXPECT_EQ(between("Makefile", "S = a.c", " \\\n  b.c", " \\\n  c.c", "\n"), " \\\n  b.c \\\n  c.c");
  EXPECT_EQ(between("p.json", "{\n  \"a\": 1", ",\n  \"b\": 2", ",\n  \"c\": 3", "\n}\n"),
            ",\n  \"b\": 2,\n  \"c\": 3");
  EXPECT_EQ(settled("a.py", "f(a)\n", "f(\n    a,\n    b=1,\n)\n", "f(a, c=2)\n"),
            "f(\n    a,\n    b=1,\n    c=2,\n)\n");
  EXPECT_EQ(settled("a.py", "f(a=1, b=2)\n", "f(a=5, b=2)\n", "f(a=1, b=7)\n"), "f(a=5, b=7)\n");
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
           {"go.mod", "require (\n", "\tx.org/b v1.0.0\n", "\tx.org/b v1.1.0\n", ")\n"}})
    EXPECT_EQ(between(path, above, ours, theirs, below), kRefused) << path << " " << ours;
  const std::string a = "- name: a\n  run: x\n", b = "- name: b\n  run: y\n";
  EXPECT_EQ(between("a.yaml", "- name: old\n  run: x\n", a, b), a + b);
}

TEST(TextMerge, TwoNewFilesAreJoinedOnlyIfTheyAreCollections) {
  const auto file = [](const std::string& imports, const std::string& tests) {
    return imports + "import unittest\n\nclass T(unittest.TestCase):\n" + tests +
           "\nif __name__ == '__main__':\n    unittest.main()\n";
  };
  const std::string a = "    def test_a(self):\n        pass\n", b = "    def test_b(self):\n        pass\n";
  EXPECT_EQ(settled("t.py", "", file("import a\n", a), file("import b\n", b)),
            file("import a\nimport b\n", a + b));
  EXPECT_EQ(settled("a.json", "", "{\n  \"a\": 1\n}\n", "{\n  \"b\": 2\n}\n"),
            "{\n  \"a\": 1,\n  \"b\": 2\n}\n");
  EXPECT_EQ(settled(".gitignore", "", "*.o\n/a\n", "*.o\n/b\n"), "*.o\n/a\n/b\n");
  for (const char* path : {"VERSION", "a.txt", "a.sh", "a.py"})
    EXPECT_EQ(settled(path, "", "one\n", "two\n"), kRefused) << path;
}

TEST(TextMerge, LockFilesStaySortedAndNameEachPackageOnce) {
  const auto package = [](const std::string& name, const std::string& version = "1") {
    return "\n[[package]]\nname = \"" + name + "\"\nversion = \"" + version + "\"\n";
  };
  EXPECT_EQ(between("Cargo.lock", package("a"), package("c") + package("d"), package("b") + package("d"),
                    package("z")),
            package("b") + package("c") + package("d"));
  EXPECT_EQ(between("uv.lock", package("a"), package("b", "2"), package("b", "3"), package("z")), kRefused);
  EXPECT_EQ(between("go.sum", "a v1 h1:a=\n", "c v1 h1:c=\n", "b v1 h1:b=\nc v1 h1:c=\n"),
            "b v1 h1:b=\nc v1 h1:c=\n");
}

TEST(TextMerge, LineEndsAndTheByteOrderMarkAreKept) {
  EXPECT_EQ(between("a.txt", "a\r\n", "b\r\n", "c\r\n"), "b\r\nc\r\n");
  EXPECT_EQ(between("a.txt", "a", "\nb", "\nc"), "\nb\nc");
  EXPECT_EQ(between("a.txt", "\xEF\xBB\xBF", "b\n", "c\n", "z\n"), "b\nc\n");
  EXPECT_EQ(settled("a.txt", "a\n", "a\r\nb\r\n", "a\nc\n"), "a\r\nb\r\nc\r\n");
}

TEST(TextMerge, FunctionsAddedAnywhereAreAllKeptWhole) {
  for (unsigned seed = 0; seed < 100; ++seed) {
    std::mt19937 random(seed);
    std::array<std::string, 3> texts;
    std::vector<std::string> all;
    for (std::size_t n = 0, size = 2 + random() % 10; n < size; ++n) {
      std::string text = "\nfunc F" + std::to_string(n) + "() {\n";
      for (auto lines = random() % 4; lines > 0; --lines)
        text += random() % 2 == 0 ? "\tstep()\n" : "\tif a {\n\t}\n";
      all.push_back(text + "}\n");
      const std::size_t owner = n == 0 ? 0 : random() % 3;
      for (std::size_t side = 0; side < texts.size(); ++side)
        texts[side] += owner == 0 || owner == side ? all.back() : "";
    }
    const std::string merged = settled("a.go", texts[0], texts[1], texts[2]);
    for (const std::string& text : all)
      ASSERT_NE(merged.find(text), std::string::npos) << "seed " << seed << merged;
    EXPECT_EQ(merged.size(), texts[1].size() + texts[2].size() - texts[0].size()) << "seed " << seed;
  }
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
    EXPECT_EQ(settled(path, base, ours, base), ours) << "seed " << seed;
    EXPECT_EQ(settled(path, base, base, ours), ours) << "seed " << seed;
  }
}

}  // namespace
}  // namespace ez::agents::rules
