#include "worker/explore/hidden_tests.h"

#include <gtest/gtest.h>

namespace ez::agents {
namespace {

TEST(HiddenTests, OnlyTheBodyOfANewRequirementsTestIsHidden) {
  const std::string edit = "--- test_a.py\n@@ -1,2 +1,6 @@\n def test_r1_a():\n-  assert 1\n+  assert 2\n";
  EXPECT_EQ(without_new_tests(
                edit + "+def test_r2_b():\n+  x = 3\n+  assert x\n+del test_r1_a\n", "test_a.py",
                "def test_r1_a():\n  assert 1\n",
                "def test_r1_a():\n  assert 2\ndef test_r2_b():\n  x = 3\n  assert x\ndel test_r1_a\n",
                {"R1", "R2"}),
            edit + "+def test_r2_b():\n+(hidden)\n+del test_r1_a\n");
}

TEST(HiddenTests, CodeThatSharesALineWithOneIsShown) {
  EXPECT_EQ(
      without_new_tests("@@ -0,0 +1,3 @@\n+test('R2: b', () => {\n+  expect(1).toBe(1);\n+}); mock();",
                        "a.test.ts", "", "test('R2: b', () => {\n  expect(1).toBe(1);\n}); mock();", {"R2"}),
      "@@ -0,0 +1,3 @@\n+test('R2: b', () => {\n+(hidden)\n+}); mock();");
}

}  // namespace
}  // namespace ez::agents
