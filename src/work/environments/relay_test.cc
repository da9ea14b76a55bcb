#include "environments/relay.h"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <array>
#include <atomic>
#include <future>
#include <string>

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

TEST(Relay, AsksOnceBeforeEachRequestAndNeverForAFewBytes) {
  constexpr std::chrono::minutes kPatience{1};
  auto [client, near] = joined_sockets();
  auto [far, server] = joined_sockets();
  struct AdmitsTwo : RequestWatch {
    bool admit(std::size_t) override { return ++asked < 3; }
    void note_answer() override {}
    std::atomic<int> asked = 0;
  } watch;
  const std::atomic<int>& asked = watch.asked;
  auto ended = std::async(std::launch::async, [&, a = std::move(near), b = std::move(far)]() mutable {
    const UniqueFd one = std::move(a), other = std::move(b);
    return relay(one.get(), other.get(), -1, kPatience, RelayWay::kNoLimit, &watch);
  });
  const auto arrives = [&](const UniqueFd& from, const UniqueFd& to, std::size_t size) {
    std::string bytes(size, 'x');
    return send_all(from.get(), bytes, kPatience) &&
           ::recv(to.get(), bytes.data(), size, MSG_WAITALL) == std::ssize(bytes);
  };
  for (int request = 0; request < 2; ++request) {
    EXPECT_TRUE(arrives(client, server, kRequestBytes - 1));
    EXPECT_EQ(asked, request);
    EXPECT_TRUE(arrives(client, server, 1));
    EXPECT_EQ(asked, request + 1);
    EXPECT_TRUE(arrives(server, client, 1));
  }
  EXPECT_FALSE(arrives(client, server, kRequestBytes));
  client.reset();
  server.reset();
  EXPECT_TRUE(ended.get());
}

}  // namespace
}  // namespace ez::environments
