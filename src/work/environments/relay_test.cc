#include "environments/relay.h"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <array>
#include <future>

#include "base/unique_fd.h"

namespace ez::environments {
namespace {

std::pair<UniqueFd, UniqueFd> joined_sockets() {
  std::array<int, 2> ends{};
  EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()), 0);
  return {UniqueFd(ends[0]), UniqueFd(ends[1])};
}

// A server that closes with unread bytes resets the connection.
bool lasts_if_server(bool reads, bool answers) {
  constexpr std::chrono::minutes kPatience{1};
  auto [client, near] = joined_sockets();
  auto [far, server] = joined_sockets();
  auto lasted = std::async(std::launch::async, [&, a = std::move(near), b = std::move(far)]() mutable {
    const UniqueFd one = std::move(a), other = std::move(b);
    return relay(one.get(), other.get(), -1, kPatience);
  });
  char byte = 0;
  EXPECT_TRUE(send_all(client.get(), "?", kPatience));
  EXPECT_EQ(::recv(server.get(), &byte, 1, reads ? 0 : MSG_PEEK), 1);
  EXPECT_TRUE(!answers || send_all(server.get(), "!", kPatience));
  server.reset();
  while (::recv(client.get(), &byte, 1, 0) > 0) {
  }
  client.reset();
  return lasted.get();
}

TEST(Relay, TellsWhetherTheServerBrokeTheConnection) {
  EXPECT_TRUE(lasts_if_server(true, true));
  EXPECT_FALSE(lasts_if_server(true, false));
  EXPECT_FALSE(lasts_if_server(false, true));
}

}  // namespace
}  // namespace ez::environments
