#include "environments/address.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/eventfd.h>

#include <cstring>

namespace ez::environments {
namespace {

std::string kind(const std::string& text) {
  Address out;
  auto& four = reinterpret_cast<sockaddr_in&>(out.bytes);
  auto& six = reinterpret_cast<sockaddr_in6&>(out.bytes);
  if (::inet_pton(AF_INET, text.c_str(), &four.sin_addr) == 1) {
    four.sin_family = AF_INET;
  } else {
    EXPECT_EQ(::inet_pton(AF_INET6, text.c_str(), &six.sin6_addr), 1) << text;
    six.sin6_family = AF_INET6;
  }
  return std::string(internal_kind(*out.get()));
}

TEST(AddressTest, WhatLiesInsideIsKnownInEveryForm) {
  for (const char* text :
       {"10.1.2.3", "172.16.0.1", "172.31.255.255", "192.168.1.1", "100.64.0.1", "fd12::1", "fc00::1",
        "fec0::1", "::ffff:10.0.0.1", "64:ff9b::a00:1", "2002:a00:1::1", "64:ff9b:1::808:808"})
    EXPECT_EQ(kind(text), "private") << text;
  for (const char* text : {"127.0.0.1", "127.255.0.9", "::1", "::ffff:127.0.0.1"})
    EXPECT_EQ(kind(text), "loopback") << text;
  for (const char* text : {"169.254.1.1", "fe80::1", "febf::1"}) EXPECT_EQ(kind(text), "link-local") << text;
  for (const char* text : {"169.254.169.254", "::ffff:169.254.169.254", "100.100.100.200", "168.63.129.16",
                           "192.0.0.192", "fd00:ec2::254"})
    EXPECT_EQ(kind(text), "metadata") << text;
  for (const char* text : {"0.0.0.0", "::", "::10.0.0.1", "224.0.0.1", "255.255.255.255", "198.18.0.1",
                           "ff02::1", "2001::1", "240.0.0.1"})
    EXPECT_EQ(kind(text), "reserved") << text;
}

TEST(AddressTest, ThePublicNetworkIsFree) {
  for (const char* text : {"8.8.8.8", "172.32.0.1", "172.15.0.1", "100.128.0.1", "192.0.2.1", "11.0.0.1",
                           "2606:4700::1", "::ffff:8.8.8.8", "64:ff9b::808:808", "2002:808:808::1"})
    EXPECT_EQ(kind(text), "") << text;
}

TEST(AddressTest, AnAddressOfThisMachineIsNotOutside) {
  const std::vector<Address> own = look_up("127.0.0.1", 80);
  ASSERT_EQ(own.size(), 1u);
  EXPECT_EQ(internal_kind_here(*own[0].get()), "loopback");
  EXPECT_TRUE(look_up(std::string(300, 'x'), 80).empty());
}

// A port of this machine's loopback.
Address bound(int listener) {
  Address at = look_up("127.0.0.1", 0).at(0);
  EXPECT_EQ(::bind(listener, at.get(), at.size), 0);
  EXPECT_EQ(::getsockname(listener, reinterpret_cast<sockaddr*>(&at.bytes), &at.size), 0);
  return at;
}

TEST(AddressTest, ASilentAddressDoesNotHoldUpTheNext) {
  const UniqueFd never(::eventfd(0, EFD_CLOEXEC));
  const UniqueFd closed(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const UniqueFd silent(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const UniqueFd open(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const Address refuses = bound(closed.get());
  const Address sleeps = bound(silent.get());
  const Address answers = bound(open.get());
  ASSERT_EQ(::listen(silent.get(), 0), 0);
  ASSERT_EQ(::listen(open.get(), 8), 0);
  std::vector<UniqueFd> queue;  // nobody accepts them, so that further ones get no answer
  for (int i = 0; i < 4; ++i) {
    queue.emplace_back(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    (void)::connect(queue.back().get(), sleeps.get(), sleeps.size);
  }
  const UniqueFd found =
      connect_first({refuses, sleeps, answers}, std::chrono::milliseconds(20'000), never.get());
  ASSERT_TRUE(found.valid());
  Address peer;
  peer.size = sizeof peer.bytes;
  ASSERT_EQ(::getpeername(found.get(), reinterpret_cast<sockaddr*>(&peer.bytes), &peer.size), 0);
  EXPECT_EQ(std::memcmp(&peer.bytes, &answers.bytes, sizeof(sockaddr_in)), 0);
  EXPECT_FALSE(connect_first({refuses}, std::chrono::milliseconds(20'000), never.get()).valid());
  EXPECT_FALSE(connect_first({sleeps}, std::chrono::milliseconds(20), never.get()).valid());
}

}  // namespace
}  // namespace ez::environments
