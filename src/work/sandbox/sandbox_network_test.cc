#include "sandbox/sandbox_network.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <thread>

#include "sandbox/port_relay.h"
#include "sandbox/test_support.h"

namespace ez::agents {
namespace {

#define EZ_NEED_OWN_NETWORKS()                                                       \
  do {                                                                               \
    EZ_NEED_SANDBOX();                                                               \
    const std::string ez_reason = SandboxNetwork::why_not();                         \
    if (!ez_reason.empty()) GTEST_SKIP() << "tasks share ports here: " << ez_reason; \
  } while (false)

// A port of loopback that nobody else gets, and on which nobody listens yet.
struct Port {
  Port() : socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t length = sizeof address;
    EXPECT_EQ(::bind(socket.get(), reinterpret_cast<sockaddr*>(&address), length), 0);
    EXPECT_EQ(::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&address), &length), 0);
    number = ntohs(address.sin_port);
  }
  void listen() const { EXPECT_EQ(::listen(socket.get(), 4), 0); }
  UniqueFd socket;
  std::uint16_t number = 0;
};

std::string run(const std::string& script, const std::string& shared = "", bool shared_ports = false,
                const std::function<void(const std::string&)>& hear = {}) {
  SandboxSpec spec;
  spec.argv = {"/bin/bash", "-c", script};
  spec.environment = {{"PATH", "/usr/bin:/bin"}};
  spec.timeout = std::chrono::milliseconds(60'000);
  spec.limits.network = true;
  spec.limits.shared_ports = shared_ports;
  if (!shared.empty()) spec.mounts = {{shared, "/shared", true}};
  std::string said;
  const auto outcome = Sandbox().run(spec, [&](std::string_view bytes) {
    said += bytes;
    if (hear) hear(said);
  });
  EXPECT_TRUE(outcome.ok()) << outcome.error().to_string();
  return said;
}

TEST(SandboxNetworkTest, TwoTasksServeOnOnePortAndEachReachesItsOwn) {
  EZ_NEED_OWN_NETWORKS();
  const TempDir shared;
  const Port port;  // so that no service of the machine has it
  const auto serve = [&](const std::string& name, const std::string& other) {
    const std::string number = std::to_string(port.number);
    return run(
        "exec python3 -c \"\n"
        "import os, socket\n"
        "server = socket.create_server(('127.0.0.1', " +
            number +
            "))\n"
            "open('/shared/" +
            name +
            "', 'w').close()\n"
            "while not os.path.exists('/shared/" +
            other +
            "'): pass\n"
            "client = socket.create_connection(('127.0.0.1', " +
            number +
            "))\n"
            "server.accept()[0].sendall(b'" +
            name +
            "')\n"
            "print(client.recv(9).decode())\"",
        shared.path());
  };
  std::string one;
  std::thread beside([&] { one = serve("one", "two"); });
  const std::string two = serve("two", "one");
  beside.join();
  EXPECT_EQ(one, "one\n");
  EXPECT_EQ(two, "two\n");
}

TEST(SandboxNetworkTest, ServicesOfTheMachinesLoopbackAreThereAlsoLaterOnes) {
  EZ_NEED_OWN_NETWORKS();
  const Port early;
  const Port late;
  early.listen();
  const auto reach = [](const Port& port) {
    return "exec 7<>/dev/tcp/127.0.0.1/" + std::to_string(port.number);
  };
  bool begun = false;
  const std::string said = run(
      "(" + reach(early) + ") && echo early; until (" + reach(late) + ") 2>/dev/null; do :; done; echo late",
      "", false, [&](const std::string& so_far) {
        if (!begun && so_far == "early\n") late.listen();
        begun = true;
      });
  EXPECT_EQ(said, "early\nlate\n");
}

TEST(SandboxNetworkTest, WithSharedPortsATaskServesTheMachine) {
  EZ_NEED_SANDBOX();
  EXPECT_EQ(run("readlink /proc/self/ns/net", "", true),
            user_shell("/", "readlink /proc/self/ns/net") + "\n");
}

TEST(SandboxNetworkTest, TheResolverOfTheMachinesLoopbackIsAskedThroughTheNetwork) {
  EXPECT_EQ(
      SandboxNetwork::resolver_file("# systemd\nnameserver 127.0.0.53\noptions edns0\nsearch corp.example\n"),
      "# systemd\nnameserver 10.0.2.3\noptions edns0\nsearch corp.example\n");
  EXPECT_EQ(SandboxNetwork::resolver_file("nameserver 192.0.2.1\n"), "nameserver 192.0.2.1\n");
}

TEST(ListeningPorts, AreThoseThatLoopbackReaches) {
  const Port port;
  EXPECT_FALSE(listening_ports(0).contains({port.number, false}));
  port.listen();
  EXPECT_TRUE(listening_ports(0).contains({port.number, false}));
}

}  // namespace
}  // namespace ez::agents
