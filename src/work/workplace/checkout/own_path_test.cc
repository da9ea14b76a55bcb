#include "workplace/checkout/own_path.h"

#include <gtest/gtest.h>

namespace ez::agents {
namespace {

TEST(OwnPathFilter, ReplacesWholePathsWhereverTheOutputIsCut) {
  const std::string text = "/src/a.c:1: -I/src/src/ /usr/src/b file:///src/c /srcs/d /sr";
  for (std::size_t cut = 0; cut <= text.size(); ++cut) {
    OwnPathFilter filter("/src");
    std::string out = filter.feed(text.substr(0, cut));
    out += filter.feed(text.substr(cut));
    EXPECT_EQ(out + filter.flush(),
              "/workspace/a.c:1: -I/workspace/src/ /usr/src/b file:///workspace/c /srcs/d /sr")
        << cut;
  }
}

}  // namespace
}  // namespace ez::agents
