#include <gtest/gtest.h>

#include "checks/trials/concerned_tests.h"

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

}  // namespace
}  // namespace ez::agents::checks
