#include "worker/steps/outline.h"

#include <gmock/gmock.h>

namespace ez::agents {
namespace {

TEST(Outline, NamesWhatAChangeLiesInOrDefines) {
  const std::string head = "class Untouched:\n  def inner(self):\n", tail = "def after(): pass\n";
  const checks::ChangedProgram file{
      "a.py",
      {"a.py", head + "    a()\ndef gone(): pass\n" + tail},
      {"a.py", head + "    b('def no(')\nasync def load(): pass\n" + tail},
      "@@ -3,2 +3,2 @@\n-    a()\n-def gone(): pass\n+    b('def no(')\n+async def load(): pass\n"};
  EXPECT_THAT(changed_symbols(file), ::testing::ElementsAre("inner", "gone", "load"));
}

}  // namespace
}  // namespace ez::agents
