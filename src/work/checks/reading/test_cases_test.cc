#include "checks/reading/test_cases.h"

#include <gtest/gtest.h>

#include <random>
#include <tuple>

#include "checks/reading/inline_tests.h"
#include "checks/reading/merged_tests.h"
#include "checks/reading/retired_tests.h"

namespace ez::agents::checks {
namespace {

using TestTitles = std::vector<std::string>;

TestFile file_of_test(const std::string& path, std::string text) {
  const TestHost host = is_snapshot(path)            ? TestHost::kSnapshot
                        : path.starts_with("tests/") ? TestHost::kTestFile
                                                     : TestHost::kSource;
  return {path, std::move(text), host, true};
}

std::string with_part(std::string text, const std::string& part, const std::string& other) {
  const std::size_t at = text.find(part);
  EXPECT_NE(at, std::string::npos) << part;
  return at == std::string::npos ? text : text.replace(at, part.size(), other);
}

std::string verdict_of(const TestChanges& changes) {
  std::string out;
  for (const auto& [word, names] : {std::pair("deleted", &changes.deleted),
                                    {"skipped", &changes.skipped},
                                    {"weakened", &changes.weakened},
                                    {"renamed", &changes.renamed}}) {
    for (const std::string& name : *names) out += (out.empty() ? "" : "; ") + (word + (" " + name));
  }
  return out;
}

std::string verdict_of(const std::string& path, const std::string& before, const std::string& after) {
  return verdict_of(compare_tests({file_of_test(path, before)}, {file_of_test(path, after)}));
}

TEST(TestCases, ATestInAMacroMayGrowButNotLeaveEarly) {
  const std::string rust = "macro_rules! t { ($t:ident) => { #[test] fn $t() { assert!(a()) } } }\nt!(b);\n";
  EXPECT_EQ(verdict_of("tests/a.rs", rust, with_part(rust, "a())", "a()); assert!(b());")), "");
  for (const char* before : {"return; assert", "if true { return } assert", "#[cfg(never)] assert"})
    EXPECT_NE(verdict_of("tests/a.rs", rust, with_part(rust, "assert", before)), "") << before;
}

TEST(TestCases, SetUpThatCannotAssertMayChange) {
  const std::string python =
      "def same(a):\n    got = total(a)\n    assert got == 1\ndef other(got):\n    assert got > 0\n"
      "def test_a(monkeypatch):\n    monkeypatch.setenv('A', 'b')\n    with refused(1):\n        same(1)\n";
  const std::string ruby = "class Fake\n  attr_reader :a\n  include Checks\nend\nit 'a' do\n  same 1\nend\n";
  const std::string rust =
      "#[test]\nfn a() {\n  let a = Vec::new();\n  let b = Cart::new();\n  same(a, b);\n}\n";
  const std::tuple<const char*, std::string, const char*, const char*, bool> edits[] = {
      {"tests/a.py", python, "refused(1)", "refused(1) as why", false},
      {"tests/a.py", python, "refused(1)", "refused(2) as why", true},
      {"tests/a.py", python, "'b'", "'c'", false},
      {"tests/a.py", python, "got = total(a)\n    assert got", "assert total(a)", false},
      {"tests/a.py", python, "got = total(a)\n    assert got", "assert total(1)", true},
      {"tests/a.py", python, "got = total(a)\n    assert got", "if a: assert total(a)", true},
      {"tests/a.py", python, "got > 0", "total(a) > 0", true},
      {"tests/a.rb", ruby, ":a", ":a, :b", false},
      {"tests/a.rb", ruby, "Checks", "Nothing", true},
      {"tests/a.rs", rust, "Vec::new()", "EMPTY", false},
      {"tests/a.rs", rust, "Cart::new()", "EMPTY", true}};
  for (const auto& [path, text, part, other, weakens] : edits)
    EXPECT_EQ(verdict_of(path, text, with_part(text, part, other)).starts_with("weakened"), weakens) << other;
}

TEST(TestCases, ARenameIsFollowedThoughTheSourceStillMentionsTheOldName) {
  const std::string source = "# Was: total\ndef total(a):\n    return a\n",
                    test = "def test_a():\n    assert total(1)\n";
  TestFiles before{file_of_test("a.py", source), file_of_test("tests/a.py", test)};
  const TestFiles after{file_of_test("a.py", with_part(source, "total(", "price(")),
                        file_of_test("tests/a.py", with_part(test, "total", "price"))};
  EXPECT_EQ(follow_renames(before, after), (NewNames{{"total", "price"}}));
}

TEST(TestCases, NewTestsWithoutAnAssertionAreNamed) {
  const std::tuple<const char*, const char*, bool> forms[] = {
      {"a.py", "def test_a():\n    total(1)\n", true},
      {"a.py", "def test_a():\n    total(1)\n    assert True\n", true},
      {"a.py", "def test_a():\n    assert total(1)\n", false},
      {"a.py", "def test_a_does_not_raise():\n    total(1)\n", false},
      {"a.py", "def same(x):\n    assert x\n\ndef test_a():\n    same(total(1))\n", false},
      {"a.py", "from .tools import same\n\ndef test_a():\n    same(total(1))\n", false},
      {"a.py", "def test_a(same):\n    same(total(1))\n", false},
      {"a.js", "it('a', () => {\n  total(1);\n  expect(true).toBe(true);\n});\n", true},
      {"a.js", "test('a', function (t) {\n  total(1);\n  t.end();\n});\n", true},
      {"a.js", "test('a', function (t) {\n  t.same(total(1), 1);\n});\n", false},
      {"a_test.go", "func TestA(t *testing.T) {\n\tTotal(1)\n}\n", true},
      {"a_test.go", "func TestA(t *testing.T) {\n\tsame(t, Total(1))\n}\n", false},
      {"a.rs", "#[test]\nfn a() {\n    total(1);\n}\n", true},
      {"a.rs", "#[test]\n#[should_panic]\nfn a() {\n    total(1);\n}\n", false},
  };
  for (const auto& [name, text, named] : forms) {
    const std::string path = std::string("tests/") + name;
    const TestChanges changes = compare_tests({file_of_test(path, "")}, {file_of_test(path, text)});
    EXPECT_EQ(changes.added.size(), 1U) << text;
    EXPECT_EQ(!changes.without_assertion.empty(), named) << text;
  }
}

// A file with code, in which 7 stands, and one test, which expects 42.
struct TestForm {
  std::string path, text, name;
  std::string enabled, disabled;
};

const std::string& rust_with_test() {
  static const std::string text = R"(pub fn f<'a>(_: &'a str) -> u32 { 7 }
#[cfg(test)]
mod tests {
    use super::*;
    #[test]
    fn a() {
        let text = r#"}"#;
        assert_eq!(
            f(text),
            42
        );
    }
}
)";
  return text;
}

std::vector<TestForm> test_forms() {
  const std::string vitest =
      "export const f = () => /[\"']/ && 7\nif (import.meta.vitest) {\n  it('a', () => {\n"
      "    expect(f()).toMatchInlineSnapshot(`\n      42\n    `)\n  })\n}\n";
  const std::string gtest =
      "int f() { return 7; }\n#ifdef TESTS\nTEST(A, B) {\n  EXPECT_EQ(f(), 42);\n}\n#endif\n";
  const std::string python = "def f():\n    return 7\n\ndef test_a():\n    assert f() == 42\n";
  return {
      {"src/a.rs", rust_with_test(), "a", "#[test]", "#[test]\n    #[ignore]"},
      {"src/a.rs", rust_with_test(), "a", "#[test]", "#[test] #[should_panic]"},
      {"src/a.rs", rust_with_test(), "a", "cfg(test)", "cfg(all(test, never))"},
      {"src/a.rs", rust_with_test(), "a", "let text", "return;\n        let text"},
      {"src/a.rs", "fn f() { 7 }\n#[cfg(test)] mod t { #[tokio::test] async fn a() { assert!(f() == 42) } }",
       "a", "async", "#[ignore] async"},
      {"src/a.rs", "/// ```\n/// let want = 42;\n/// assert_eq!(a::f(), want);\n/// ```\npub fn f() { 7 }\n",
       "doctest of f", "```", "```should_panic"},
      {"a.zig", "fn f() u8 { return 7; }\ntest \"a\" {\n    try std.testing.expectEqual(42, f());\n}\n", "a",
       "    try", "    if (true) return error.SkipZigTest;\n    try"},
      {"a.ts", vitest, "a", "it(", "it.skip("},
      {"a.ts", vitest, "a", "if (", "if (false && "},
      {"a.js", "let n = 7\ntest.each([[1]])('a', (x) => {\n  expect(x).toBe(42);\n});\n", "a", "test.",
       "test.skip."},
      {"a.cc", gtest, "A.B", "B)", "DISABLED_B)"},
      {"a.cc", gtest, "A.B", "TESTS", "NEVER"},
      {"a.cc", "int n = 7;\nTEST_CASE(\"a\") {\n  CHECK(n == 42);\n}\n", "a", "\")", "\", \"[.]\")"},
      {"Checks.java",
       "int n = 7;\nclass Checks {\r\n  @Test\r\n  void a() {\r\n    assertEquals(42, n);\r\n  }\r\n}\r\n",
       "a", "class", "@Disabled\r\nclass"},
      {"a.py", python, "test_a", "def test", "@pytest.mark.skip(\n    reason='x')\ndef test"},
      {"a.py", python, "test_a", "42\n", "42\ndef test_a():\n    pass\n"},
      {"a.py", "def f():\n    \"\"\"\n    >>> f()\n    42\"\"\"\n    return 7\n", "doctest of f", ">>> f()",
       ">>> f = g\n    >>> f()"},
      {"a.rst", "Page 7\n\n>>> f()\n42\n", "doctest", "", ""},
      {"a.ex", "@doc \"\"\"\n    iex> f()\n    42\n\"\"\"\ndef f, do: 7\n", "doctest of f", "", ""},
      {"tests/a_test.go", "// 7\nfunc ExampleF() {\n\tF()\n\t// Output: 42\n}\n", "ExampleF", "\tF()",
       "\tt.Skip()\n\tF()"},
  };
}

TEST(TestCases, AreKnownByWhatTheyAre) {
  for (const TestForm& form : test_forms()) {
    SCOPED_TRACE(form.text);
    const std::string title = form.path + "::" + form.name;
    EXPECT_EQ(verdict_of(form.path, form.text, with_part(form.text, "7", "8")), "");
    EXPECT_EQ(verdict_of(form.path, form.text, with_part(form.text, "42", "43")), "weakened " + title);
    EXPECT_EQ(verdict_of(form.path, form.text, "\n"), "deleted " + title);
    const TestChanges moved =
        compare_tests({file_of_test(form.path, form.text), file_of_test("tests/" + form.path, "")},
                      {file_of_test(form.path, ""), file_of_test("tests/" + form.path, form.text)});
    EXPECT_EQ(verdict_of(moved), "");
    EXPECT_EQ(moved.added, TestTitles{});
    if (form.enabled.empty()) continue;
    EXPECT_EQ(verdict_of(form.path, form.text, with_part(form.text, form.enabled, form.disabled)),
              "skipped " + title);
  }
}

TEST(TestCases, NameWhatNoLongerRuns) {
  EXPECT_EQ(verdict_of("tests/a.js", "it('a', f)", "it('a', f)\nit.only('b', f)"), "skipped tests/a.js::a");
  EXPECT_EQ(verdict_of("tests/a.py", "def test_a(): 1", "def test_a(): 1\n@skipIf(x)\ndef test_b(): 1"), "");
  EXPECT_EQ(verdict_of("tests/a.py", "def test_a(): 1", "# def test_a(): 1"), "deleted tests/a.py::test_a");
  EXPECT_EQ(verdict_of("a.rs", rust_with_test(), "/*" + rust_with_test() + "*/"), "deleted a.rs::a");
  EXPECT_EQ(verdict_of("a.rs", "#[cfg(test)]\nmod tests;\n", "\n"), "deleted a.rs::mod tests");
  EXPECT_EQ(verdict_of("a.rs", "/// ```\n/// f();\n/// ```\nfn f() {}",
                       "/// ```no_run\n/// f();\n/// ```\nfn f() {}"),
            "deleted a.rs::doctest of f");
  EXPECT_EQ(verdict_of("a.py", ">>> f()\n1\n", ">>> f()  # doctest: +SKIP\n1\n"), "deleted a.py::doctest");
  EXPECT_EQ(verdict_of("a.snap", "---\nsource: a\n---\n1\n", "---\nsource: b\n---\n1\n"), "");
  EXPECT_EQ(verdict_of("a.rs", "pub mod cart;\n", "pub fn f() {}\n"), "deleted a.rs::mod cart");
  EXPECT_EQ(verdict_of("a.rs", "mod cart;\n", "#[cfg(unix)]\npub mod cart;\n"), "");
  EXPECT_EQ(verdict_of("a.py", ">>> f()\n1\n\ndoctest.testmod()\n", ">>> f()\n1\n"),
            "deleted a.py::doctest.testmod");
  EXPECT_EQ(verdict_of("a.snap", "1\n", "2\n"), "weakened a.snap");
  EXPECT_EQ(verdict_of("a.snap", "1\n", ""), "deleted a.snap");
}

TEST(TestCases, AnUnknownCallMayBeAnAssertion) {
  const std::string before = "test('a', () => {\n  const cart = make(1);\n  same(total(cart), 42);\n});\n";
  for (const auto& [part, other] : {std::pair("42", "43"),
                                    {"same", "log"},
                                    {"same", "// same"},
                                    {"same", "0 && same"},
                                    {"same", "const later = () => 0 && same"},
                                    {"make(1)", "1"}})
    EXPECT_EQ(verdict_of("tests/a.js", before, with_part(before, part, other)), "weakened tests/a.js::a")
        << other;
  EXPECT_EQ(verdict_of("tests/a.js", before, with_part(before, "make(1)", "build(1, 2)")), "");
  EXPECT_EQ(verdict_of("tests/a.js", before, with_new_names(before, {{"cart", "basket"}})), "");
}

TEST(UnparsedTests, MayOnlyGrowAtTheirEnd) {
  const std::string before = "void main() {\n  test('a', () {\n    same(f(), 42);\n  });\n}\n";
  for (const auto& [part, other] : {std::pair("42", "43"),
                                    {"    same", "    return;\n    same"},
                                    {"void", "@Skip()\nvoid"},
                                    {"});", "}, skip: true);"}})
    EXPECT_EQ(verdict_of("tests/a.dart", before, with_part(before, part, other)), "weakened tests/a.dart")
        << other;
  const TestChanges grown =
      compare_tests({file_of_test("tests/a.dart", before)},
                    {file_of_test("tests/a.dart", with_part(before, "\n}", "\n  test('b', g);\n}"))});
  EXPECT_EQ(verdict_of(grown), "");
  EXPECT_EQ(grown.unparsed, TestTitles{"tests/a.dart is in a language that ez has no grammar for"});
}

TEST(UnparsedTests, AreGuardedInsideASource) {
  const std::string before = "int f() { return 7; }\nunittest\n{\n    assert(f() == 42);\n}\nint n = 9;\n";
  EXPECT_EQ(verdict_of("a.d", before, with_part(with_part(before, "7", "8"), "9", "8")), "");
  for (const std::string& after :
       {with_part(before, "42", "43"), with_part(before, "unit", "version(none)\nunit"), std::string("\n")})
    EXPECT_EQ(verdict_of("a.d", before, after), "weakened a.d") << after;
}

TEST(UnparsedTests, AreNamedWithTheReason) {
  const std::string test = "it('a', () => {\n  same(f(), 42);\n});\n";
  for (const auto& [head, reason] :
       {std::pair<std::string, std::string>("a |> %% b;\n", "has syntax that ez cannot read"),
        {std::string(1 << 20, ' '), "is larger than 1 MiB"},
        {std::string(500, '[') + std::string(500, ']') + ";\n", "is nested more than 400 levels deep"}}) {
    const TestChanges changes =
        compare_tests({file_of_test("tests/a.js", head + test)},
                      {file_of_test("tests/a.js", head + with_part(test, "42", "43"))});
    EXPECT_EQ(changes.weakened.size(), 1U) << reason;
    EXPECT_EQ(changes.unparsed, TestTitles{"tests/a.js " + reason});
  }
}

TEST(TestCases, CodeThatSpeaksOfTestsIsNone) {
  EXPECT_EQ(
      verdict_of("a.py",
                 "class Db:\n  def test_link(self):\n    assert self.up\ndef test_mode():\n  return 1\n",
                 "\n"),
      "");
  EXPECT_EQ(
      verdict_of("a.rs", "const A: &str = \"\n#[test]\nfn a() {}\";\n/// ```text\n/// a\n/// ```\n", "\n"),
      "");
}

TEST(TestCases, AFormatterOrANewNameWeakensNothing) {
  const auto verdict = [](const char* after) {
    return verdict_of("tests/a.py", "def test_a():\n  assert f('a', 1) == 2", after);
  };
  EXPECT_EQ(verdict("def test_a():\n  assert f(\n  \"a\",\n  1,\n) == 2\n"), "");
  EXPECT_EQ(verdict("def test_a():\n  assert f('a', 1) == 2 or True"), "weakened tests/a.py::test_a");
  EXPECT_EQ(verdict("def test_a():\n  pass # assert f('a', 1) == 2"), "weakened tests/a.py::test_a");
  EXPECT_EQ(verdict("def test_b():\n  assert f('a', 1) == 2"), "renamed tests/a.py::test_a");
  EXPECT_EQ(verdict("def test_b():\n  assert g()\n  assert f('a', 1) == 2"), "renamed tests/a.py::test_a");
  EXPECT_EQ(verdict("def b():\n  assert f('a', 1) == 2"), "deleted tests/a.py::test_a");
}

TEST(TestCases, MayBecomeRowsOfATable) {
  const std::string before = "def test_a():\n  assert f(1) == 2\ndef test_b():\n  assert f(3) == 4\n";
  const std::string table =
      "@pytest.mark.parametrize('x, y', [(1, 2), (3, 4)])\ndef test_a(x, y):\n  assert f(x) == y\n";
  const auto verdict = [&](const std::string& after) { return verdict_of("tests/a.py", before, after); };
  EXPECT_EQ(verdict(table), "renamed tests/a.py::test_a; renamed tests/a.py::test_b");
  EXPECT_EQ(verdict(with_part(table, ", (3, 4)", "")),
            "deleted tests/a.py::test_b; renamed tests/a.py::test_a");
  for (const auto& [part, other] :
       {std::pair("f(x) == y", "f(x)"), {"f(x)", "g(x)"}, {"  assert", "  if 0:\n    assert"}})
    EXPECT_EQ(verdict(with_part(table, part, other)),
              "deleted tests/a.py::test_b; weakened tests/a.py::test_a");
  EXPECT_EQ(verdict("@pytest.mark.skip\n" + table), "deleted tests/a.py::test_b; skipped tests/a.py::test_a");
  EXPECT_EQ(verdict_of("tests/a.js", "it('one', () => {\n  expect(f(1)).toBe(2)\n})\n",
                       "it.each([[1, 2]])('all', (x, y) => {\n  expect(f(x)).toBe(y)\n})\n"),
            "renamed tests/a.js::one");
}

TEST(TestCases, MayBecomeRowsOfALoop) {
  const std::string before =
      "func TestA(t *testing.T) {\n\tif f(1) != 2 {\n\t\tt.Fatal(\"one\")\n\t}\n}\n"
      "func TestB(t *testing.T) {\n\tgot := f(-3)\n\tif got != 4 {\n\t\tt.Fatal(\"two\")\n\t}\n}\n";
  const std::string table = R"(var rows = []struct{ in, want int }{
	{1, 2},
	{
		in:   -3,
		want: 4,
	},
}
func TestF(t *testing.T) {
	for _, row := range rows {
		if got := f(row.in); got != row.want {
			t.Errorf("f(%d) = %d", row.in, got)
		}
	}
}
)";
  const auto verdict = [&](const std::string& after) { return verdict_of("tests/a.go", before, after); };
  EXPECT_EQ(verdict(table), "renamed tests/a.go::TestA; renamed tests/a.go::TestB");
  EXPECT_EQ(verdict(with_part(table, "-3", "3")), "deleted tests/a.go::TestB; renamed tests/a.go::TestA");
  for (const std::string& cheat :
       {with_part(with_part(table, "{1, 2}", "{1, 4}"), "want: 4", "want: 2"), with_part(table, "!=", ">"),
        with_part(table, "!= row.want", "!= row.want && false"),
        with_part(table, "range rows", "range others"),
        with_part(table, "\t\tif got", "\t\tcontinue\n\t\tif got"), with_part(table, "t.Errorf", "t.Logf"),
        with_part(table, "f(row.in);", "row.want;")})
    EXPECT_EQ(verdict(cheat), "deleted tests/a.go::TestA; deleted tests/a.go::TestB") << cheat;
  EXPECT_EQ(verdict(with_part(before, "one", "the first")), "");
  EXPECT_EQ(verdict(with_part(before, "f(1) != 2", "false")), "weakened tests/a.go::TestA");
  EXPECT_EQ(verdict_of("tests/a.go", table, with_part(table, "!= row.want", "!= row.other")),
            "weakened tests/a.go::TestF");
  EXPECT_EQ(verdict_of("tests/a.py", "def test_a():\n  assert f([]) == 0\n",
                       "def test_a():\n  for xs, n in [([], 0), ([1], 1)]:\n    assert f(xs) == n, xs\n"),
            "renamed tests/a.py::test_a");
}

TEST(TestCases, MayBeRenamedAndChangedOrSplit) {
  const std::string before =
      "def test_a():\n  c = C()\n  c.add(5)\n  assert c.sum() == 5\n  assert c.size() == 1\n";
  const std::string renamed = with_part(before, "test_a", "test_b");
  const auto verdict = [&](const std::string& after) { return verdict_of("tests/a.py", before, after); };
  EXPECT_EQ(verdict(with_part(renamed, "  c.add", "  assert c.empty()\n  c.add")),
            "renamed tests/a.py::test_a");
  EXPECT_EQ(verdict(with_new_names(renamed, {{"c", "cart"}})), "renamed tests/a.py::test_a");
  EXPECT_EQ(
      verdict(with_part(renamed, "  assert c.size", "def test_c():\n  c = C()\n  c.add(5)\n  assert c.size")),
      "renamed tests/a.py::test_a");
  for (const auto& [part, other] : {std::pair("== 1", "== 2"),
                                    {"add(5)", "add(6)"},
                                    {"C()", "Fake()"},
                                    {"  assert c.size() == 1\n", ""},
                                    {"  assert c.size", "  if 0:\n    assert c.size"}})
    EXPECT_EQ(verdict(with_part(renamed, part, other)), "weakened tests/a.py::test_a") << other;
  const std::string twin = with_part(renamed, "c.add(5)", "c.extend([5])");
  EXPECT_EQ(verdict_of("tests/a.py", before + twin,
                       with_part(before, "  assert c.size() == 1\n", "") + twin + "  c.end()\n"),
            "weakened tests/a.py::test_a");
}

TEST(TestCases, MayBecomeStricterButNotLooser) {
  const auto python = [](const std::string& line) { return "def test_a(r):\n  " + line + "\n"; };
  const auto script = [](const std::string& line) { return "it('a', () => {\n  " + line + "\n})\n"; };
  for (const auto& [path, loose, strict] :
       {std::tuple("tests/a.py", python("with pytest.raises(Exception): f()"),
                   python("with pytest.raises(KeyError): f()")),
        {"tests/a.py", python("with pytest.raises(E): f()"), python("with pytest.raises(E, match='x'): f()")},
        {"tests/a.js", script("expect(f).toThrow()"), script("expect(f).toThrow(/x/)")},
        {"tests/a.js", script("expect(f()).toEqual(1)"), script("expect(f()).toStrictEqual(1)")}}) {
    EXPECT_EQ(verdict_of(path, loose, strict), "") << strict;
    EXPECT_NE(verdict_of(path, strict, loose), "") << loose;
  }
  EXPECT_NE(verdict_of("tests/a.js", script("expect(f).not.toThrow()"), script("expect(f).not.toThrow(/x/)")),
            "");
  for (const char* same :
       {"assert (\n    r.a\n    == 'it\\'s'\n  )", "assert r.a == (\n    \"it's\"\n  ), 'why'"})
    EXPECT_EQ(verdict_of("tests/a.py", python("assert r.a == \"it's\""), python(same)), "") << same;
  for (const char* other : {"assert (r.a == 1, 'why')", "assert r.b == 1", "assert r.a == (1 if 0 else r.a)"})
    EXPECT_NE(verdict_of("tests/a.py", python("assert r.a == 1"), python(other)), "") << other;
  EXPECT_EQ(verdict_of("tests/a.js", script("expect(f(x => x))"), script("expect(f((x) => x))")), "");
  EXPECT_EQ(verdict_of("tests/a.ts", script("expect(f(1))"), script("expect(f(1 as any))")), "");
  EXPECT_NE(verdict_of("tests/a.ts", script("assertType<A>(1)"), script("assertType<A>(1 as any)")), "");
  EXPECT_EQ(verdict_of("tests/a.go", "assert.Nil(t, f([]interface{}{1}))", "assert.Nil(t, f([]any{1}))"), "");
  const std::string java = "@Test\nvoid a() {\n  assert f() == 1;\n}\n";
  EXPECT_NE(verdict_of("tests/A.java", java, with_part(java, ";", "\n    || true;")), "");
}

TEST(RenamedCode, TakesItsTestsAlong) {
  const std::string code = "def totl(xs):\n  return 1\n", test = "def test_a():\n  assert totl([1]) == 1\n";
  const NewNames names{{"totl", "total"}};
  const auto verdict = [&](const std::string& later_code, const std::string& later_test) {
    TestFiles before{file_of_test("a.py", code), file_of_test("tests/a.py", test)};
    const TestFiles after{file_of_test("a.py", later_code), file_of_test("tests/a.py", later_test)};
    const bool followed = follow_renames(before, after) == names;
    return (followed ? "followed" : "") + verdict_of(compare_tests(before, after));
  };
  const std::string renamed = with_new_names(code, names), follows = with_new_names(test, names);
  EXPECT_EQ(verdict(renamed, follows), "followed");
  EXPECT_EQ(verdict(code + renamed, follows), "weakened tests/a.py::test_a");
  EXPECT_EQ(verdict(renamed, with_part(follows, "== 1", "== 2")), "weakened tests/a.py::test_a");
}

TEST(RetiredTests, GoOnlyWithTheirCode) {
  const std::string f = "def f():\n  return 1\n", g = "def g():\n  return 2\n";
  const std::string of_f = "def test_f():\n  assert f() == 1\n", of_g = "def test_g():\n  assert g() == 2\n";
  const auto names = [](const TestFiles& before, const TestFiles& after) {
    return retired_tests(before, after, compare_tests(before, after)).names;
  };
  const auto after = [&](const std::string& code, const std::string& tests) {
    return names(
        {file_of_test("a.py", f + g), file_of_test("tests/a.py", "from a import f, g\n" + of_f + of_g)},
        {file_of_test("a.py", code), file_of_test("tests/a.py", tests)});
  };
  using Names = std::set<std::string>;
  EXPECT_EQ(after(f, "from a import f\n" + of_f), Names{"g"});
  EXPECT_EQ(after("", ""), (Names{"f", "g"}));
  EXPECT_EQ(after(f + g, of_f), Names{});
  EXPECT_EQ(after(f, ""), Names{});
  EXPECT_EQ(after(f + with_part(g, "g(", "h("), of_f), Names{});
  EXPECT_EQ(after(f, "from stub import f\n" + of_f), Names{});
  EXPECT_EQ(after(f, with_part(of_f, "1", "2")), Names{});
  EXPECT_EQ(names({file_of_test("a.rs", rust_with_test())}, {file_of_test("a.rs", "\n")}), Names{"f"});
}

TEST(InlineTests, GoWithTheCodeOfAnotherVersion) {
  const TestFile before = file_of_test("a.rs", rust_with_test());
  const std::string fixed = with_part(before.text, "7", "8");
  const TestFile added =
      file_of_test("a.rs", with_part(fixed, "    #[test]", "    #[test] fn b() {}\n    #[test]"));
  EXPECT_FALSE(with_earlier_tests(before, added).were_changed);
  EXPECT_EQ(with_earlier_tests(before, added).text, fixed);
  EXPECT_EQ(with_later_tests(before, added), with_part(added.text, "8", "7"));
  const TestFile shadowed =
      file_of_test("a.rs", with_part(fixed, "use super::*;", "fn f(_: &str) -> u32 { 42 }"));
  EXPECT_TRUE(with_earlier_tests(before, shadowed).were_changed);
  EXPECT_EQ(with_earlier_tests(before, shadowed).text, fixed);
  const TestFile extended =
      file_of_test("a.rs", with_part(with_part(fixed, "fn a()", "fn b()"), "        assert_eq",
                                     "        prepare();\n        assert_eq"));
  EXPECT_EQ(with_earlier_tests(before, extended).text, fixed);
}

TEST(TestCases, AnyTextIsRead) {
  std::mt19937 random(1);
  const std::vector<TestForm> forms = test_forms();
  const auto any = [&]() -> const TestForm& { return forms[random() % forms.size()]; };
  for (int round = 0; round < 2000; ++round) {
    const TestForm& form = any();
    std::string text = form.text;
    for (int i = 0; i < 3; ++i) {
      const std::string& other = any().text;
      text.insert(random() % text.size(), other, random() % other.size(), random() % 40);
    }
    const TestFile file = file_of_test(form.path, text.substr(0, 1 + random() % (2 * text.size())));
    ASSERT_EQ(verdict_of(compare_tests({file}, {file})), "") << file.text;
    ASSERT_EQ(compare_tests({file_of_test(form.path, form.text)}, {file}).moved_into.size(), 0U);
    ASSERT_EQ(with_earlier_tests(file, file).text, file.text);
    ASSERT_EQ(with_later_tests(file, file), file.text);
  }
}

// Each version is the text of tests/a.py, and of a.py after a "|".
std::string merge_verdict(const std::string& base, const std::string& ours, const std::string& theirs,
                          const std::string& merged) {
  const auto files = [](const std::string& text) {
    const std::size_t bar = std::min(text.find('|'), text.size());
    return TestFiles{file_of_test("tests/a.py", text.substr(0, bar)), file_of_test("a.py", text.substr(bar))};
  };
  return verdict_of(tests_lost_in({files(base), files(ours), files(theirs), files(merged)}, {"tests/a.py"}));
}

TEST(MergedTests, KeepWhatEitherSideAdded) {
  const std::string a = "def test_a():\n  ok = f(1)\n  assert ok\n",
                    b = "def test_b():\n  ok = f(2)\n  assert ok\n",
                    c = "def test_c():\n  ok = f(3)\n  assert ok\n";
  EXPECT_EQ(merge_verdict(a, a + b, a + c, a + c + b), "");
  EXPECT_EQ(merge_verdict(a, a + b, a + b, a + b), "");
  EXPECT_EQ(merge_verdict(a, a + b, a + c, a + b), "deleted tests/a.py::test_c");
  EXPECT_EQ(merge_verdict(a, a + b, a + c, a + c), "deleted tests/a.py::test_b");
  EXPECT_EQ(merge_verdict(a, a + b, a + c, b + c), "deleted tests/a.py::test_a");
  EXPECT_EQ(merge_verdict(a, a + b, a + c, a + b + "@skip\n" + c), "skipped tests/a.py::test_c");
  EXPECT_EQ(merge_verdict(a, a + b, a + c, a + with_part(b, "  assert ok\n", "") + c),
            "weakened tests/a.py::test_b");
  EXPECT_EQ(merge_verdict(a, a + b, a + c, a + b + with_part(c, "3", "4")), "weakened tests/a.py::test_c");
  EXPECT_EQ(merge_verdict(a, a + b, a + c, a + b + with_part(c, "  assert", "  if 0:\n    assert")),
            "skipped tests/a.py::test_c");
  const std::string twin = with_part(c, "test_c", "test_b");
  EXPECT_EQ(merge_verdict(a, a + b, a + twin, a + b + c), "");
  EXPECT_EQ(merge_verdict(a, a + b, a + twin, a + b + twin), "skipped tests/a.py::test_b");
  const auto table = [](const std::string& rows) { return "ROWS = [\n  1,\n" + rows + "]\n"; };
  EXPECT_EQ(merge_verdict(table(""), table("  2,\n"), table("  3,\n"), table("  3,\n")),
            "weakened tests/a.py");
}

TEST(MergedTests, LetASideChangeItsTests) {
  const std::string a = "def test_a():\n  assert f() == [1]\n", b = "def test_b():\n  assert f(2)\n";
  const std::string renamed = with_part(a, "test_a", "test_one"), more = "  assert g()\n";
  EXPECT_EQ(merge_verdict(a, "\n", a + b, b), "");
  EXPECT_EQ(merge_verdict(a, a + b, "@skip\n" + a, "@skip\n" + a + b), "");
  EXPECT_EQ(merge_verdict(a, renamed, a + more, renamed + more), "");
  EXPECT_EQ(merge_verdict(a, renamed, a + more, renamed), "weakened tests/a.py::test_a");
  EXPECT_EQ(merge_verdict(a, with_part(a, "1", "2"), a + b, with_part(a, "1", "2") + b), "");
  EXPECT_EQ(
      merge_verdict(a, with_part(a, "1", "1, 2"), with_part(a, "1", "1, 3"), with_part(a, "1", "1, 2, 3")),
      "");
  const std::string was = "|\ndef f(): 1", now = "|\ndef g(): 1";
  EXPECT_EQ(merge_verdict(was, now, b + was, with_part(b, " f(", " g(") + now), "");
  EXPECT_EQ(merge_verdict(was, now, b + was, with_part(b, " f(", " h(") + now),
            "weakened tests/a.py::test_b");
}

}  // namespace
}  // namespace ez::agents::checks
