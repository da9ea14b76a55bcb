#include "http/tls.h"

#include "http/loopback_relay.h"
#include "http/testing.h"
#include "security/crypto/test_support.h"
#include "security/tls/authority.h"

namespace ez::http {
namespace {

class TlsTest : public ::testing::Test {
 protected:
  TlsTest() { context->present(*authority->certify_server({"127.0.0.1"})); }

  // Byte by byte; whether the client takes the server.
  bool shakes_hands(const TlsTrust& trust, const std::string& host = "127.0.0.1") {
    const auto trusting = TlsContext::for_client(trust);
    TlsSession client(*trusting, host), server(*context, "");
    std::string up, down, plain;
    EXPECT_TRUE(client.receive({}, plain, up).ok());
    while (!up.empty()) {
      for (const char byte : std::exchange(up, {})) EXPECT_TRUE(server.receive({&byte, 1}, plain, down).ok());
      for (const char byte : std::exchange(down, {})) {
        if (!client.receive({&byte, 1}, plain, up).ok()) return false;
      }
    }
    return client.established() && server.established();
  }

  std::unique_ptr<Server> serve_echo(ServerOptions options) {
    options.tls = context;
    Router router;
    router.add({Method::kPost, "/echo", std::nullopt,
                [](Request& request, Responder responder) { responder.json(200, request.body); }, "Echo",
                16'000'000});
    return *Server::start(std::move(options), std::move(router),
                          Gate(std::make_shared<security::TokenAuthenticator>("token"), {}));
  }

  security::KeyFolder folder;
  std::shared_ptr<security::Authority> authority =
      *security::Authority::open(folder.path, 3'600'000, system_clock());
  std::shared_ptr<TlsContext> context = TlsContext::for_server(authority->certificate());
  TlsTrust pinned{.thumbprint = authority->certificate().key_thumbprint()};
};

TEST_F(TlsTest, AThumbprintTakesOnlyServersThatItsAuthorityCertified) {
  EXPECT_TRUE(shakes_hands(pinned));
  EXPECT_FALSE(shakes_hands(pinned, "other.example"));
  EXPECT_FALSE(shakes_hands({.system = false}));
  const auto other = *security::Authority::open(folder.path + "/other", 3'600'000, system_clock());
  security::CertifiedKey borrowed = *other->certify_server({"127.0.0.1"});
  borrowed.chain.push_back(authority->certificate());
  context->present(borrowed);
  EXPECT_FALSE(shakes_hands(pinned));
}

TEST_F(TlsTest, AWorkerCannotPlayTheServer) {
  const std::int64_t now_ms = system_clock().now_ms();
  const auto key = security::Key::generate(security::KeyType::kP256);
  const std::string chain = *authority->join(*authority->invite("one", now_ms + 600'000), key);
  const auto worker = *security::CertifiedKey::from_pem(chain, key.private_pem(), now_ms);
  context->present(worker);
  EXPECT_FALSE(shakes_hands(pinned, worker.chain[0].common_name()));
  EXPECT_EQ(authority->principal_of(worker.chain[0])->id, "agent:one");
  ASSERT_TRUE(authority->join(*authority->invite("one", now_ms + 600'000), key).ok());
  EXPECT_EQ(authority->principal_of(worker.chain[0]), nullptr);
}

TEST_F(TlsTest, BodiesOfEverySizeGoOverOneConnectionAndThroughATunnel) {
  const auto server = serve_echo({});
  ClientOptions direct, tunnelled;
  direct.server = "https://127.0.0.1:" + std::to_string(server->port());
  direct.tls = TlsContext::for_client(pinned);
  const auto tunnel = *LoopbackRelay::start(direct);
  tunnelled.server = tunnel->url();
  for (const ClientOptions& options : {direct, tunnelled}) {
    const auto client = *Client::create(options);
    for (const std::size_t size : {0U, 16'384U, 9'000'000U, 1U})
      EXPECT_TRUE(client->post("/echo", std::string(size, '1'))->body == std::string(size, '1')) << size;
  }
  EXPECT_EQ(server->figures().accepted, 2U);
  EXPECT_EQ(security::outcome_of((*Client::create(direct))->post("/echo", std::string(16'000'001, '1'))),
            "PAYLOAD_TOO_LARGE");
}

TEST_F(TlsTest, AHandshakeThatStallsIsEnded) {
  ServerOptions options;
  options.head_timeout = std::chrono::milliseconds(50);
  const auto server = serve_echo(options);
  for (const char* beginning : {"", "\x16\x03\x01"}) {
    const WaitLimits limits{system_clock().monotonic_us() + testing::kPatienceMs * 1000, {}};
    Wire wire = *Wire::connect({"127.0.0.1", server->port()}, {}, limits);
    (void)wire.send_all(beginning, limits);
    char byte = 0;
    const auto received = wire.receive(&byte, 1, limits);
    EXPECT_TRUE(!received.ok() || *received == 0);
    EXPECT_LT(system_clock().monotonic_us(), limits.deadline_us);
  }
}

}  // namespace
}  // namespace ez::http
