#include "checks/hunks/program_text.h"

#include <gtest/gtest.h>

#include "checks/hunks/hunk_set.h"

namespace ez::agents::checks {
namespace {

std::string meaning_of(const char* path, const char* text) {
  const ProgramText program(path, text);
  return program.meaning({0, program.size()});
}

TEST(ProgramText, EveryGrammarHasAValidQuery) {
  for (const languages::Syntax* syntax : languages::all_syntaxes()) {
    const std::string extension(syntax->extensions.substr(0, syntax->extensions.find(' ')));
    EXPECT_EQ(ProgramText("a." + extension, "").problem().empty(), !syntax->grammar.empty()) << syntax->name;
  }
}

TEST(ProgramText, WhatNoTestNoticesHasNoMeaning) {
  for (const auto& [path, one, other] : std::vector<std::array<const char*, 3>>{
           {"a.py", "def f(a, b=1):\n  g('x')\n",
            "\xEF\xBB\xBFimport os\ndef f(a: int, b: int = 1) -> None:\n    '''Why.'''\n    g(\n "
            "\"x\",\n)\n"},
           {"a.js", "f(a => /`/.test(a))\n", "const m = require('m');\nf((a) => /`/.test(a)); // why\n"},
           {"a.ts", "f(a)\n", "export interface A {\n  b: 1\n}\nf(a as any);\n"},
           {"a.rs", "fn f() {}\n", "use a::b;\n/// Why.\nfn f() {}\n#[test]\nfn t() { assert!(a); }\n"},
           {"a.lua", "f()\n", "-- why\nf()\n"}})
    EXPECT_EQ(meaning_of(path, one), meaning_of(path, other)) << path;
}

TEST(ProgramText, CodeIsNotTakenForACommentOrAnImport) {
  for (const auto& [path, one, other] : std::vector<std::array<const char*, 3>>{
           {"a.jsx", "a = <p>image/*</p>;\nf(1);\n", "a = <p>image/*</p>;\nf(2);\n"},
           {"a.js", "var m = require('m'),\n  n = 1;\n", "var m = require('m'),\n  n = 2;\n"},
           {"a.py", "import a; f(1)\n", "import a; f(2)\n"},
           {"a.py", "if a:\n  f()\n  g()\n", "if a:\n  f()\ng()\n"},
           {"a.py", "a = '''\n# b\n'''\n", "a = '''\n# c\n'''\n"},
           {"a.py", "def (:\n  f(1\n", "def (:\n  f(2\n"},
           {"a.sh", "echo '$a'\n", "echo \"$a\"\n"},
           {"a.nim", "if a:\n  f()\n  g()\n", "if a:\n  f()\ng()\n"}})
    EXPECT_NE(meaning_of(path, one), meaning_of(path, other)) << one;
}

TEST(HunkSet, AnImportThatWouldBeRefusedIsUndoneWithItsUse) {
  const HunkSet hunks(
      {{"a.go",
        {"a.go", ""},
        {"a.go", "package a\nimport \"os\"\nfunc A() { os.Exit(1) }\nfunc B() { a(\"os\") }\n"},
        "@@ -0,0 +1,4 @@\n+\n+\n+\n+\n"}});
  EXPECT_EQ(hunks.name(0), "a.go:3 (A)");
  EXPECT_EQ(hunks.undone({0}).at("a.go"), "package a\nfunc B() { a(\"os\") }\n");
}

}  // namespace
}  // namespace ez::agents::checks
