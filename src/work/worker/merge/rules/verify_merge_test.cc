#include "worker/merge/rules/verify_merge.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <random>

#include "worker/merge/rules/text_merge.h"

namespace ez::agents::rules {
namespace {

// A file of named blocks. Their bodies are drawn from three lines, so that most blocks share some.
struct BlockFormat {
  const char* path;
  bool is_settled;
  std::string top, head, tail, bottom;  // % in `head` is the name
  std::array<std::string, 3> body;
  std::string separator = "";

  [[nodiscard]] std::string block(const std::string& name, std::size_t lines) const {
    std::string text = head;
    text.replace(text.find('%'), 1, name);
    for (std::size_t i = 0; i < body.size(); ++i) text += (lines >> i) % 2 == 1 ? body[i] : "";
    return text + tail;
  }
  [[nodiscard]] std::string file(const std::vector<std::string>& blocks) const {
    std::string text = top;
    for (std::size_t i = 0; i < blocks.size(); ++i) text.append(i == 0 ? "" : separator).append(blocks[i]);
    return text + bottom;
  }
};

std::vector<BlockFormat> block_formats() {
  const std::array<std::string, 3> json{"    \"dev\": true,\n", "    \"in\": {\n      \"a\": null\n    },\n",
                                        "    \"of\": [],\n"};
  const std::array<std::string, 3> yaml{"    dev: true\n", "    of:\n    - a\n", "    run: |\n      a\n"};
  const std::string json_tail = "    \"login\": true\n  }";
  return {{"test_a.py",
           true,
           "import a\n",
           "\n\n@mark\ndef test_%():\n",
           "    assert ok\n",
           "",
           {"    ok = a()\n", "\n", "    if ok:\n        b()\n"}},
          {"a.go",
           true,
           "package a\n",
           "\nfunc %() {\n",
           "}\n",
           "",
           {"\tstep()\n", "\tif a {\n\t}\n", "\tstep()\n"}},
          {"routes.js", false, "module.exports = [\n", "  {\n    path: '%',\n", "    login: true,\n  },\n",
           "];\n", json},
          {"map.json", true, "{\n", "  \"%\": {\n", json_tail, "\n}\n", json, ",\n"},
          {"list.json", false, "[\n", "  {\n    \"name\": \"%\",\n", json_tail, "\n]\n", json, ",\n"},
          {"map.yaml", true, "jobs:\n", "  %:\n", "    login: true\n", "", yaml},
          {"list.yaml", false, "steps:\n", "  - name: %\n", "    login: true\n", "", yaml},
          {"strings.xml",
           true,
           "<resources>\n",
           "  <array name=\"%\">\n",
           "  </array>\n",
           "</resources>\n",
           {"    <item>a</item>\n", "    <item>\n      b\n    </item>\n", "    <item>a</item>\n"}},
          {"package-lock.json", false, "{\n", "  \"node_modules/%\": {\n", json_tail, "\n}\n", json, ",\n"},
          {"Cargo.lock",
           false,
           "",
           "[[package]]\nname = \"%\"\n",
           "\n",
           "",
           {"version = \"1.0\"\n", "source = \"a\"\n", "dependencies = [\n \"a\",\n]\n"}}};
}

struct BlockPair {
  std::array<std::string, 3> sides;
  std::string expected;
  bool shares_name = false;
};

// Both sides add blocks at one place, and some at other places.
BlockPair random_block_pair(const BlockFormat& format, std::mt19937& random) {
  BlockPair pair;
  pair.shares_name = random() % 10 == 0;
  std::array<std::vector<std::string>, 3> sides;
  std::vector<std::string> all;
  const auto add = [&](std::size_t owner, bool named_alike) {
    const std::string name = named_alike ? "same" : std::string(all.size() + 1, 'n');
    all.push_back(format.block(name, named_alike ? owner : random() % 8));
    for (std::size_t side = 0; side < sides.size(); ++side) {
      if (owner == 0 || owner == side) sides[side].push_back(all.back());
    }
  };
  const std::size_t old = 1 + random() % 3, shared = random() % (old + 1);
  for (std::size_t place = 0; place <= old; ++place) {
    for (std::size_t side = 1; side < sides.size(); ++side) {
      if (place == shared) add(side, pair.shares_name);
      if (random() % 4 == 0) add(side, false);
    }
    if (place < old) add(0, false);
  }
  for (std::size_t side = 0; side < sides.size(); ++side) pair.sides[side] = format.file(sides[side]);
  pair.expected = format.file(all);
  return pair;
}

TEST(VerifyMerge, NoLineIsLostInRandomPairs) {
  const unsigned pairs = std::getenv("EZ_SOAK") != nullptr ? 1'000 : 100;  // of each format
  for (const BlockFormat& format : block_formats()) {
    unsigned taken = 0;
    for (unsigned seed = 0; seed < pairs; ++seed) {
      SCOPED_TRACE(std::string(format.path) + ", seed " + std::to_string(seed));
      std::mt19937 random(seed);
      const BlockPair pair = random_block_pair(format, random);
      const MergeTexts sides{pair.sides[0], pair.sides[1], pair.sides[2]};
      if (const TextMerge merged = merge_text(format.path, sides); merged.problem.empty()) {
        ++taken;
        ASSERT_FALSE(pair.shares_name) << merged.text;
        ASSERT_EQ(merged.text, pair.expected);
      }
      // Whatever the rules might do, the verifier notices a lost line.
      std::string damaged = pair.expected;
      const std::size_t at = damaged.find_first_not_of('\n', random() % (damaged.size() - 2));
      const std::size_t begin = damaged.rfind('\n', at) + 1;
      damaged.erase(begin, damaged.find('\n', at) + 1 - begin);
      ASSERT_NE(settlement_damage(MergedFile(format.path), sides, damaged), "") << damaged;
    }
    RecordProperty(format.path, static_cast<int>(taken));
    EXPECT_TRUE(format.is_settled ? taken > pairs * 3 / 4 : taken == 0) << format.path << " " << taken;
  }
}

TEST(VerifyMerge, ALineHasToStayInItsBlockAndOrder) {
  const MergedFile file("a.py");
  const MergeTexts sides{"", "@login\ndef a():\n  x()\n  y()\n", "def b():\n  z()\n"};
  EXPECT_EQ(settlement_damage(file, sides, "@login\ndef a():\n  x()\n  y()\ndef b():\n  z()\n"), "");
  for (const char* merged : {"@login\ndef a():\n  x()\ndef b():\n  y()\n  z()\n",
                             "@login\ndef a():\n  y()\n  x()\ndef b():\n  z()\n",
                             "@login\ndef b():\n  z()\ndef a():\n  x()\n  y()\n",
                             "@login\ndef a():\n  x()\n  y()\ndef b():\n  z()\n  z()\n"})
    EXPECT_NE(settlement_damage(file, sides, merged), "") << merged;
}

// The path, the top of the file, what ours adds, the middle, what theirs adds, the bottom.
using DistantAdditions = std::array<std::string, 6>;

std::string damage_of_distant(const DistantAdditions& parts) {
  const auto& [path, top, ours, middle, theirs, bottom] = parts;
  return merge_damage(MergedFile(path),
                      {top + middle + bottom, top + ours + middle + bottom, top + middle + theirs + bottom},
                      top + ours + middle + theirs + bottom);
}

TEST(VerifyMerge, ANameThatBothSidesAddAtDifferentPlacesIsFound) {
  for (const DistantAdditions& parts : std::vector<DistantAdditions>{
           {"a.py", "class T:\n", "  def f(s): a()\n", "  def g(s): pass\n", "  def f(s): b()\n", ""},
           {"a.py", "D = {\n", "  'k': 1,\n", "  'm': 1,\n", "  'k': 2,\n", "}\n"},
           {"a.js", "", "function f() {}\n", "g();\n", "function f(a) {}\n", ""},
           {"a.lua", "", "function f()\nend\n", "g()\n", "function f(a)\nend\n", ""},
           {"a.py", "x = = 1\n", "def f(): a()\n", "g()\n", "def f(): b()\n", ""},
           {"a.py", "", "from a import f\n", "g()\n", "from b import f\n", ""},
           {"a.bats", "", "@test \"f\" {\n a\n}\n", "g\n", "@test \"f\" {\n b\n}\n", ""},
           {"a.rb", "", "def f\n  1\nend\n", "g\n", "def f\n  2\nend\n", ""},
           {"a.json", "{\n", "\"k\": 1,\n", "\"m\": 1,\n", "\"k\": 2,\n", "\"z\": 1}\n"},
           {"a.yml", "en:\n", "  log in: a\n", "  m: [b]\n", "  'log in': c\n", ""},
           {"a.toml", "[a]\n", "k = 1\n", "m = 1\n", "k = 1\n", ""},
           {"a.xml", "<r>\n", "<s name='k'/>\n", "<s name='m'/>\n", "<s name=\"k\">b</s>\n", "</r>\n"}})
    EXPECT_NE(damage_of_distant(parts), "") << parts[0];
}

TEST(VerifyMerge, ASyntaxErrorThatNeitherSideHadIsFound) {
  DistantAdditions parts{"a.py", "if a:\n  b()\n", "else:\n", "  c()\n", "elif d:\n  e()\n", ""};
  EXPECT_EQ(damage_of_distant(parts), "it no longer parses: it has a syntax error");
  parts[5] = "x = = 1\n";
  EXPECT_EQ(damage_of_distant(parts), "");
}

TEST(VerifyMerge, WhatMayRepeatIsNoDamage) {
  for (const DistantAdditions& parts : std::vector<DistantAdditions>{
           {"a.py", "class A:\n", "  def f(s): a()\n", "class B:\n", "  def f(s): b()\n", ""},
           {"a.py", "", "def f():\n  s.x = 1\n  s.x = 2\n", "g()\n", "def h():\n  s.x = 1\n  s.x = 2\n", ""},
           {"a.go", "", "func init() {\n}\n", "var a int\n", "func init() {\n}\n", ""},
           {"a.yml", "", "k: 1\n", "m: 1\n---\n", "k: 2\n", ""},
           {"a.js", "class A {\n", "  get f() {}\n", "  g() {}\n", "  set f(a) {}\n", "}\n"},
           {"A.java", "class A {\n", "  void f(\nA a) {}\n", "  int g;\n", "  void f(\nB b) {}\n", "}\n"},
           {"a.c", "#if A\n", "void f() {}\n", "#else\n", "void f() {}\n", "#endif\n"},
           {"a.py", "", "from a import f\n", "g()\n", "from a import f, h\n", ""},
           {"notes.txt", "", "Note: a\n", "b\n", "Note: c\n", ""}})
    EXPECT_EQ(damage_of_distant(parts), "") << parts[0];
}

TEST(VerifyMerge, ARegeneratedLockFileKeepsTheVersionsOfBothSides) {
  const MergedFile file("go.sum");
  const MergeTexts sides{"a v1\n", "a v1\nb v1\n", "a v2\nb v1\nc v1\n"};
  EXPECT_EQ(lock_damage(file, sides, "a v2\nb v1\nc v1\n"), "");
  EXPECT_EQ(lock_damage(file, sides, "a v1\nb v1\nc v1\n"), "`a v2` would be lost");
}

}  // namespace
}  // namespace ez::agents::rules
