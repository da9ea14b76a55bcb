#include <gtest/gtest.h>

#include "workplace/agent_network.h"

namespace ez::agents {
namespace {

TEST(RefusedHosts, ABrowsersOwnServiceCountsOnlyIfTheAgentNamesIt) {
  using Hosts = std::vector<std::string>;
  AgentNetwork network(Hosts{});
  network.rules().refusal("update.googleapis.com:443");
  EXPECT_EQ(network.refused("Done."), Hosts{});
  network.rules().refusal("files.example:443");
  EXPECT_EQ(network.refused("Done."), Hosts{"files.example"});
  EXPECT_EQ(network.refused("I need update.googleapis.com."), Hosts{"update.googleapis.com"});
}

}  // namespace
}  // namespace ez::agents
