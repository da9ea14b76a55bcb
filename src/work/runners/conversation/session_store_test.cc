#include "runners/conversation/session_store.h"

#include <gtest/gtest.h>

#include <thread>

#include "runners/conversation/prompt_changes.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

TEST(SessionStore, TheSessionOfAPromptWithManySectionsIsFound) {
  const TemporaryFolder root("sessions");
  protocol::WorkItem item;
  item.fence = Fence{1};
  std::string prompt = "A product";
  for (int area = 0; area < 300; ++area) prompt += "\n\n## Area " + std::to_string(area);
  const Value state = Value::Map{{"sections", prompt_fingerprint(prompt)}};
  SessionStore store(root.path(), "local", "");
  ASSERT_TRUE(store.open(item).ok());
  ASSERT_TRUE(store.save(item.fence, state, &prompt).ok());
  EXPECT_TRUE(store.find(item, false).value_or(KeptSession()).state == state);
}

TEST(SessionStore, AnInterruptedSessionIsFoundWhileWorkersOfOtherTypesLookForTheirs) {
  const TemporaryFolder root("sessions");
  std::vector<protocol::WorkItem> items(12);
  {
    SessionStore killed(root.path(), "local", "");
    std::uint64_t fence = 0;
    for (protocol::WorkItem& item : items) {
      item.run = "r1";
      item.fence = Fence{++fence};
      item.task = "area" + std::to_string(fence);
      item.findings = std::string(20'000, 'x');
      ASSERT_TRUE(killed.open(item).ok());
      ASSERT_TRUE(killed.save(item.fence, Value::Map{{"attempt", 1}}, &item.task).ok());
    }
  }
  SessionStore store(root.path(), "local", "");
  const std::jthread others([&] {
    for (int type = 0; type < 20; ++type) EXPECT_TRUE(store.interrupted("other").empty());
  });
  for (const protocol::WorkItem& item : items) {
    ASSERT_TRUE(store.open(item).ok());
    EXPECT_EQ(store.find(item, false).value_or(KeptSession()).files, item.task);
  }
}

}  // namespace
}  // namespace ez::agents
