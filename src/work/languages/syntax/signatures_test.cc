#include "languages/syntax/signatures.h"

#include <gtest/gtest.h>

#include "languages/text.h"

#include "languages/syntax/same_syntax.h"

namespace ez::languages {
namespace {

struct SignatureCase {
  std::string path, before, after;
  std::string effect;  // a part of it; empty: callers do not break
};

TEST(Signatures, OnlyWhatBreaksACallerOfAPublicFunctionIsNamed) {
  const SignatureCase cases[] = {
      {"a.py", "def f(a, b=1): pass", "def f(a, c=2, b=1): pass", "`b` has moved"},
      {"a.py", "def f(a, b=1): pass", "def f(a, *, b=1): pass", "`b` has moved"},
      {"a.py", "def f(a, b=1): pass", "def f(a: int, b: int = 2, c=3, *, d=4) -> int: pass", ""},
      {"a.py", "def f(a, *, b=1, c=2): pass", "def f(a, *, c=2, b=1): pass", ""},
      {"a.py", "def f(a, b=1): pass", "def f(a, b): pass", "`b` is now required"},
      {"a.py", "def f(a, b): pass", "def f(a, c): pass", "pass it by name"},
      {"a.py", "def f(a, b=1): pass", "def f(a, *more, **named): pass", ""},
      {"a.py", "class A:\n  def __init__(self): pass", "class A:\n  def __init__(self, b): pass",
       "`b` is new"},
      {"a.py", "def _f(a): pass", "def _f(): pass", ""},
      {"a.py", "class _A:\n  def f(self, a): pass", "class _A:\n  def f(self): pass", ""},
      {"a.py", "def f():\n  def g(a): pass", "def f():\n  def g(): pass", ""},
      {"p/_a.py", "def f(a): pass", "def f(): pass", ""},
      {"setup.py", "from setuptools import setup\ndef f(a): pass", "", ""},
      {"a.js", "module.exports = f\nfunction f(a, b) {}", "module.exports = f\nfunction f(a, c, b) {}",
       "`b` has moved"},
      {"a.js", "exports.f = function (a, b) {}", "exports.f = function (x, y, z) {}", ""},
      {"a.js", "function f(a, b) {}", "function f(b) {}", ""},
      {"a.ts", "export function f(a: A) {}", "export function f(a: A, b: () => void) {}", "`b` is new"},
      {"a.ts", "export const f = (a: A) => 1", "export const f = (a: A, b?: B, c: C = 1) => 1", ""},
      {"a.ts", "export class A { private f(a: A) {} }", "export class A { private f() {} }", ""},
      {"a.go", "package a\nfunc F(a, b int) {}\n", "package a\nfunc F(x int, y int, more ...O) {}\n", ""},
      {"a.go", "package a\nfunc (t *T) F() error {}\n", "package a\nfunc (t *T) F() (int, error) {}\n",
       "compile"},
      {"a.go", "package a\nfunc F() error {}\n", "package a\nfunc F() (err error) {}\n", ""},
      {"a.go", "package main\nfunc F(a int) {}\n", "package main\nfunc F() {}\n", ""},
      // With syntax that the grammars do not know.
      {"a.py", "lazy import json\ndef f(a): pass", "lazy import json\ndef f(a, b): pass", "b"},
      {"a.go", "package a\nfunc F(a int) { g(new(\"a\")) }", "package a\nfunc F() { g(new(\"a\")) }",
       "compile"},
      {"a.go", "package a\nfunc (s S) F(a int) {}", "package a\nfunc (s S) F[T any](a int) {}", ""},
      {"internal/a.go", "package a\nfunc F(a int) {}\n", "package a\nfunc F() {}\n", ""},
      {"src/a.rs", "impl A { pub fn f(&self, a: u8) {} }", "impl A { pub fn f(&self, a: u16) {} }",
       "compile"},
      {"src/a.rs", "pub(crate) fn f(a: u8) {}", "pub(crate) fn f() {}", ""}};
  for (const SignatureCase& one : cases) {
    const std::vector<BrokenSignature> found =
        broken_signatures(one.path, one.before + "\n", one.after + "\n");
    ASSERT_EQ(found.size(), one.effect.empty() ? 0U : 1U) << one.after;
    EXPECT_TRUE(found.empty() || contains(found[0].effect, one.effect))
        << one.after << ": " << found[0].effect;
  }
}

TEST(SameCode, CommentsCountOnlyAsDirectives) {
  EXPECT_TRUE(
      has_same_code("a.py", "def f():\n  return 1\n", "# A\ndef f():\n  '''B'''\n  # C\n  return 1  # D\n"));
  EXPECT_TRUE(has_same_code("a.js", "f(1)\n", "/** A */\nf(/* b */ 1)\n"));
  EXPECT_FALSE(has_same_code("a.py", "x = 'a'\n", "x = 'b'\n"));
  EXPECT_FALSE(has_same_code("a.py", "if a:\n  f()\n  g()\n", "if a:\n  f()\n# B\ng()\n"));
  EXPECT_FALSE(has_same_code("a.js", "f()\n", "'use strict'\nf()\n"));
  EXPECT_FALSE(has_same_code("a.go", "package a\n", "//go:build linux\n\npackage a\n"));
}

}  // namespace
}  // namespace ez::languages
