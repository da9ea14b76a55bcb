#include "worker/setup/broken_code.h"

#include <gtest/gtest.h>

#include "languages/syntax/structure.h"

namespace ez::agents {
namespace {

TEST(BrokenCode, OnlyOrdinaryFunctionsFailAndTheSyntaxStaysValid) {
  const std::pair<const char*, const char*> sources[] = {
      {"a.go", "package a\ntype T struct{}\nfunc init() {}\nfunc F() int { return 1 }\n"},
      {"a.rs", "struct S {}\nconst fn c() {}\nfn f() -> u8 { 1 }\n#[test]\nfn t() { f(); }\n"},
      {"A.java", "class A { A() { super(); } int f() { return 1; } }\n"},
      {"a.kt", "fun g() = 1\nfun f(): Int {\n  return 1\n}\n"},
      {"A.cs", "class A { int F() { return 1; } }\n"},
      {"a.php", "<?php\nfunction f() { return 1; }\n"},
      {"a.rb", "def f\n  1\nend\n"}};
  for (const auto& [path, text] : sources) {
    const std::string broken = broken_text(path, text, Breakage::kFunctions);
    EXPECT_NE(broken.find("true"), broken.npos) << path;
    EXPECT_EQ(broken.find("true"), broken.rfind("true")) << broken;
    EXPECT_EQ(languages::Structure(path, broken).problem(), "") << broken;
    EXPECT_NE(broken_text(path, text, Breakage::kHarmless).find("false"), broken.npos) << path;
  }
}

}  // namespace
}  // namespace ez::agents
