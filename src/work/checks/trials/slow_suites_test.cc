#include <gtest/gtest.h>

#include <filesystem>

#include "checks/run/baseline_store.h"
#include "checks/trials/concerned_tests.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

TEST(ConcernedTests, ASuiteNamesItsFileFromAnyFolder) {
  EXPECT_TRUE(is_suite_of("tests/test_cart.py", "backend/tests/test_cart.py"));
  EXPECT_TRUE(is_suite_of("cart.tests.Totals", "backend/cart/tests.py"));
  EXPECT_TRUE(is_suite_of("shop.CartTest$Empty", "src/test/java/shop/CartTest.java"));
  EXPECT_FALSE(is_suite_of("orders.tests.Totals", "cart/tests.py"));
  EXPECT_FALSE(is_suite_of("cart.test.js", "old_cart.test.js"));
  EXPECT_FALSE(is_suite_of("cart", "test/cart.js"));
  EXPECT_FALSE(is_suite_of("", "test/cart.js"));
}

TEST(ConcernedTests, WhatIsImportedIsShared) {
  const std::string text =
      "import os, unittest\nfrom shop import (\n  RATES,\n)\nconst tax = require('./tax');\nt = os.path";
  for (const char* line : {"  unittest.TestCase.assertEqual = print", "  os.environ['A'] = 'b'",
                           "  RATES.clear()", "  RATES['x'] += 1", "it('a', () => { tax.rate = 0; });",
                           "  setattr(a, 'b', 1)", "func init() {", "  self.a = 1; os.sep = 2", "  t.sep = 2",
                           "shop.set_tax(0)", "  patch(a).__enter__()", "  Shop.tax = 0;"})
    EXPECT_TRUE(changes_shared_state(line, text)) << line;
  for (const char* line : {"  self.cart = []", "  user.name = 'a'", "  assert RATES['x'] == 1",
                           "  rows.append(1)", "  monkeypatch.setattr(os, 'b', 1)", "import cart", ""})
    EXPECT_FALSE(changes_shared_state(line, text)) << line;
}

TEST(BaselineStore, KeepsARedVerdictUntilItIsOldOrDamaged) {
  const TemporaryFolder root("baselines");
  const BaselineStore store(root.path());
  CheckRun run;
  run.process.exit_code = 1;
  run.tests = std::make_shared<const TestResults>(
      TestResults{{{"a", "bad", TestOutcome::kFailed, "no", "no\nway", FailureKind::kSetup},
                   {"a", "good"},
                   {"a", "later", TestOutcome::kSkipped}}});
  ASSERT_TRUE(store.keep("key", run).ok());
  const CheckRun found = store.find("key").value();
  EXPECT_EQ(found.first_failure, "a::bad: no");
  EXPECT_EQ(found.tests->tests[0].failure, "no\nway");
  EXPECT_EQ(found.tests->tests[0].kind, FailureKind::kSetup);
  EXPECT_EQ(found.tests->count(TestOutcome::kPassed), 1U);
  EXPECT_FALSE(store.find("other"));

  const std::string file = root.path() + "/" + list_files(root.path(), 9).files.at(0);
  std::filesystem::last_write_time(file, std::filesystem::last_write_time(file) - 2 * kBaselineAge);
  EXPECT_FALSE(store.find("key"));
  ASSERT_TRUE(write_file(file, "{\"exit_code\": 0").ok());
  EXPECT_FALSE(store.find("key"));

  for (std::size_t i = 0; i <= kMaxStoredBaselines; ++i) ASSERT_TRUE(store.keep(std::to_string(i), run).ok());
  EXPECT_EQ(list_files(root.path(), 1'000).files.size(), kMaxStoredBaselines);
}

}  // namespace
}  // namespace ez::agents::checks
