#include "worker/steps/outline.h"

#include <gmock/gmock.h>

namespace ez::agents {
namespace {

TEST(Outline, NamesWhatAChangeLiesInOrDefines) {
  EXPECT_THAT(symbols_in_patch("@@ -1,2 +1,2 @@ int Clock::now(int zone) {\n-  a();\n"
                               "@@ -9 +9 @@ class Untouched:\n   def inner(self):\n+    # a class comment\n"
                               "+func (s *Server) Stop() {\n+export async function load() {\n def after():"),
              ::testing::ElementsAre("now", "inner", "Stop", "load"));
}

}  // namespace
}  // namespace ez::agents
