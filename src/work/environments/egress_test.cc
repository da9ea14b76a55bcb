#include "environments/egress.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>

#include <array>
#include <cstring>
#include <future>
#include <map>
#include <mutex>
#include <thread>

#include "environments/read_only_host.h"
#include "environments/registry_proxy.h"

namespace ez::environments {
namespace {

using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

std::string read_some(int fd) {
  std::array<char, 4096> piece;
  const ssize_t got = ::recv(fd, piece.data(), piece.size(), 0);
  return got > 0 ? std::string(piece.data(), static_cast<std::size_t>(got)) : "";
}
std::string read_all(int fd) {
  std::string out;
  for (std::string piece = read_some(fd); !piece.empty(); piece = read_some(fd)) out += piece;
  return out;
}
std::string read_until(int fd, std::string_view end) {
  std::string out;
  while (!out.ends_with(end)) {
    const std::string piece = read_some(fd);
    if (piece.empty()) break;
    out += piece;
  }
  return out;
}
void say(int fd, std::string_view text) {
  EXPECT_EQ(::send(fd, text.data(), text.size(), MSG_NOSIGNAL), static_cast<ssize_t>(text.size()));
}

// A listening socket of the test's own loopback.
struct Port {
  UniqueFd socket{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  Address address;
  explicit Port(const std::string& host = "127.0.0.1") : address(look_up(host, 0).at(0)) {
    EXPECT_EQ(::bind(socket.get(), address.get(), address.size), 0);
    EXPECT_EQ(::listen(socket.get(), 16), 0);
    EXPECT_EQ(::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&address.bytes), &address.size), 0);
  }
  [[nodiscard]] UniqueFd accept() const { return UniqueFd(::accept(socket.get(), nullptr, nullptr)); }
  [[nodiscard]] UniqueFd connect() const {
    UniqueFd out(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    EXPECT_EQ(::connect(out.get(), address.get(), address.size), 0);
    return out;
  }
  [[nodiscard]] std::uint16_t number() const {
    return ntohs(reinterpret_cast<const sockaddr_in&>(address.bytes).sin_port);
  }
};

// A proxy whose names lead to servers of the test and nowhere else.
class EgressTest : public testing::Test {
 protected:
  std::map<std::string, std::vector<Address>> names;
  std::vector<std::string> reports;
  std::mutex mutex;
  EgressRules rules{.allow = {"files.example.org"}, .setting = "sandbox.network", .site = {}};
  EgressLimits limits;
  std::function<std::string_view(const sockaddr&)> internal_kind = [](const sockaddr&) { return ""; };
  Port inside;
  std::unique_ptr<Egress> egress;

  void serve() {
    EgressOutside outside;
    outside.internal_kind = internal_kind;
    outside.look_up = [this](const std::string& host, std::uint16_t) {
      const auto found = names.find(host);
      return found == names.end() ? std::vector<Address>() : found->second;
    };
    auto begun = Egress::serve(
        UniqueFd(::dup(inside.socket.get())), rules,
        [this](const std::string& line) {
          const std::lock_guard lock(mutex);
          reports.push_back(line);
        },
        limits, std::move(outside));
    ASSERT_TRUE(begun.ok()) << begun.error().message();
    egress = std::move(*begun);
  }
  std::string ask(const std::string& request) {
    const UniqueFd client = inside.connect();
    say(client.get(), request);
    return read_all(client.get());
  }
};

class RegistryEgressTest : public EgressTest {
 protected:
  static constexpr std::string_view kLogin = "Authorization: Bearer a-token-of-this-test";
  const Port registry, elsewhere;
  const std::string url = "http://127.0.0.1:" + std::to_string(registry.number());

  void SetUp() override {
    rules.site.internal = {"127.0.0.1:" + std::to_string(elsewhere.number())};
    rules.registries = std::make_shared<RegistryProxy>(RegistryRules{{{url + "/npm/", std::string(kLogin)}}});
    serve();
  }
  std::future<std::string> get(const std::string& path) {
    return std::async(std::launch::async,
                      [this, path] { return ask("GET " + url + path + " HTTP/1.1\r\n\r\n"); });
  }
  // Gives the request.
  static std::string answer(const Port& server, const std::string& head, const std::string& body) {
    const UniqueFd connection = server.accept();
    std::string request = read_until(connection.get(), "\r\n\r\n");
    say(connection.get(),
        "HTTP/1.1 " + head + "\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body);
    return request;
  }
};

TEST(ReadOnlyHost, TheOnlyPostsAreAFetchFromGitHubAndAnAuditOfNpm) {
  const auto posts = [](const char* host, const std::string& path, std::uint64_t bytes = 1) {
    return why_not_reading({false, host, 443, "POST", path, "", bytes}).empty();
  };
  EXPECT_TRUE(posts("github.com", "/a/b.git/git-upload-pack"));
  EXPECT_TRUE(posts("registry.npmjs.org", "/-/npm/v1/security/advisories/bulk"));
  EXPECT_FALSE(posts("github.com", "/a/b.git/git-upload-pack", 9 << 20));
  EXPECT_FALSE(posts("github.com", "/a/b.git/git-receive-pack"));
  EXPECT_FALSE(posts("github.com", "/a/b.git/git-receive-pack?/git-upload-pack"));
  EXPECT_FALSE(posts("storage.googleapis.com", "/a/b/git-upload-pack"));
  EXPECT_FALSE(posts("storage.googleapis.com", "/-/npm/v1/security/audits"));
}

TEST_F(RegistryEgressTest, TheLoginGoesToTheRegistryAloneAndNeverComesBack) {
  auto moved = get("/npm/words");
  const std::string next =
      "302 Found\r\nLocation: http://127.0.0.1:" + std::to_string(elsewhere.number()) + "/words";
  EXPECT_THAT(answer(registry, next, ""), HasSubstr(kLogin));
  EXPECT_THAT(answer(elsewhere, "200 OK", "the package"), Not(HasSubstr("Authorization")));
  EXPECT_THAT(moved.get(), HasSubstr("the package"));
  for (const char* status : {"200 OK", "500 Error"}) {
    auto echoed = get("/npm/words");
    answer(registry, status, std::string(kLogin));
    EXPECT_THAT(echoed.get(), Not(HasSubstr("a-token")));
  }
}

TEST_F(RegistryEgressTest, AFileElsewhereGetsTheLoginOnlyIfTheRegistryNamesIt) {
  const auto list_of = [&](const std::string& path) {
    return R"({"dist": {"tarball": ")" + url + path + "\"}}";
  };
  auto asked = get("/npm/words");
  answer(registry, "302 Found\r\nLocation: /lists/words", "");
  EXPECT_THAT(asked.get(), HasSubstr("Location: /lists/words"));
  for (const char* path : {"/lists/words", "/files/1"}) {
    asked = get(path);
    EXPECT_THAT(answer(registry, "200 OK", list_of("/files/1")), HasSubstr(kLogin));
    EXPECT_THAT(asked.get(), HasSubstr("HTTP/1.1 200 "));
  }
  // As from a lock file.
  asked = get("/7/pad/-/pad-1.0.0.tgz");
  EXPECT_THAT(answer(registry, "200 OK", list_of("/7/pad/-/pad-1.0.0.tgz")), HasSubstr("GET /npm/pad "));
  EXPECT_THAT(answer(registry, "200 OK", list_of("/files/2")), HasSubstr(kLogin));
  EXPECT_THAT(asked.get(), HasSubstr("HTTP/1.1 200 "));
  EXPECT_THAT(get("/files/2").get(), HasSubstr("HTTP/1.1 403 "));
  asked = get("/9/pad/-/pad-1.0.0.tgz");
  answer(registry, "200 OK", list_of("/7/pad/-/pad-1.0.0.tgz"));
  EXPECT_THAT(asked.get(), HasSubstr("HTTP/1.1 403 "));
}

TEST_F(RegistryEgressTest, OnlyPackagesAreRead) {
  for (const char* path : {"/admin", "/source/archive.zip", "/download/a", "/npm/../admin",
                           "/npm/%2e%2e/admin", "/npm/-/npm/v1/tokens", "/npm/-/whoami"})
    EXPECT_THAT(get(path).get(), HasSubstr("HTTP/1.1 403 ")) << path;
  EXPECT_THAT(ask("PUT " + url + "/npm/words HTTP/1.1\r\n\r\n"), HasSubstr("HTTP/1.1 405 "));
}

TEST_F(EgressTest, ATunnelCarriesBothWaysUntilBothHaveEnded) {
  const Port server;
  names["files.example.org"] = {server.address};
  serve();
  const UniqueFd client = inside.connect();
  say(client.get(), "CONNECT files.example.org:443 HTTP/1.1\r\n\r\nhello");  // does not wait for the answer
  const UniqueFd other = server.accept();
  EXPECT_THAT(read_until(client.get(), "\r\n\r\n"), HasSubstr("HTTP/1.1 200 "));
  EXPECT_EQ(read_until(other.get(), "hello"), "hello");
  ::shutdown(client.get(), SHUT_WR);
  EXPECT_EQ(read_all(other.get()), "");
  say(other.get(), "late answer");
  ::shutdown(other.get(), SHUT_WR);
  EXPECT_EQ(read_all(client.get()), "late answer");
  EXPECT_THAT(reports, IsEmpty());
}

TEST_F(EgressTest, ALargeTransferBothWaysAtOnceComesThroughWhole) {
  const Port server;
  names["files.example.org"] = {server.address};
  serve();
  const std::string bytes(8 * 1024 * 1024, 'x');
  const UniqueFd client = inside.connect();
  say(client.get(), "CONNECT files.example.org:443 HTTP/1.1\r\n\r\n");
  const UniqueFd other = server.accept();
  (void)read_until(client.get(), "\r\n\r\n");
  // Each side writes all before it reads anything but what another thread takes.
  const auto write = [&](int fd) {
    return std::async(std::launch::async, [fd, &bytes] {
      say(fd, bytes);
      ::shutdown(fd, SHUT_WR);
    });
  };
  auto up = write(client.get());
  auto down = write(other.get());
  auto taken = std::async(std::launch::async, [&] { return read_all(other.get()).size(); });
  EXPECT_EQ(read_all(client.get()).size(), bytes.size());
  EXPECT_EQ(taken.get(), bytes.size());
}

TEST_F(EgressTest, OneRequestGoesThroughAndNoOtherBehindIt) {
  const Port server;
  names["files.example.org"] = {server.address};
  serve();
  const UniqueFd client = inside.connect();
  say(client.get(),
      "POST http://files.example.org/a HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nabc"
      "GET http://other.example.org/b HTTP/1.1\r\n\r\n");
  const UniqueFd other = server.accept();
  EXPECT_EQ(
      read_until(other.get(), "abc"),
      "POST /a HTTP/1.1\r\nHost: files.example.org\r\nContent-Length: 3\r\nConnection: close\r\n\r\nabc");
  say(other.get(), "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nfine");
  ::shutdown(other.get(), SHUT_WR);
  EXPECT_THAT(read_until(client.get(), "fine"), HasSubstr("200 OK"));
  EXPECT_EQ(read_all(other.get()), "") << "nothing of the second request";
}

TEST_F(EgressTest, ARefusalNamesHostAndSettingAndIsReportedOnce) {
  serve();
  for (int i = 0; i < 3; ++i) {
    const std::string answer = ask("CONNECT registry.npmjs.org:443 HTTP/1.1\r\n\r\n");
    EXPECT_THAT(answer, HasSubstr("HTTP/1.1 403 registry.npmjs.org is not in sandbox.network: add npm\r\n"));
    EXPECT_THAT(answer, HasSubstr("\r\n\r\nez: registry.npmjs.org is not in sandbox.network: add npm\n"));
  }
  EXPECT_THAT(ask("GET http://files.example.org:8080/ HTTP/1.1\r\n\r\n"),
              HasSubstr("add files.example.org:8080"));
  egress.reset();
  EXPECT_THAT(reports,
              ElementsAre("network: registry.npmjs.org:443 was refused: registry.npmjs.org is not in "
                          "sandbox.network: add npm",
                          HasSubstr("files.example.org:8080")));
}

TEST_F(EgressTest, ANameIsRefusedWhenAnyOfItsAddressesIsInside) {
  const Port outer("127.0.0.2");
  const Port inner("127.0.0.3");
  names["files.example.org"] = {outer.address, inner.address};
  internal_kind = [&](const sockaddr& address) {
    return std::memcmp(&address, inner.address.get(), sizeof(sockaddr_in)) == 0 ? "private" : "";
  };
  serve();
  EXPECT_THAT(
      ask("CONNECT files.example.org:443 HTTP/1.1\r\n\r\n"),
      HasSubstr(
          "inside this network; who runs the worker can allow it: EZ_INTERNAL_HOSTS=files.example.org"));
  egress.reset();
  ::shutdown(outer.socket.get(), SHUT_RD);
  ::shutdown(inner.socket.get(), SHUT_RD);
  EXPECT_FALSE(outer.accept().valid());
  EXPECT_FALSE(inner.accept().valid());
}

TEST_F(EgressTest, TheRuleItselfRefusesThisMachine) {
  const Port server;
  names["files.example.org"] = {server.address};
  internal_kind = internal_kind_here;
  serve();
  EXPECT_THAT(ask("CONNECT files.example.org:443 HTTP/1.1\r\n\r\n"), HasSubstr("403 "));
  rules.site.internal = {"files.example.org"};  // who runs the worker allows it, by its name
  serve();
  const UniqueFd client = inside.connect();
  say(client.get(), "CONNECT files.example.org:443 HTTP/1.1\r\n\r\n");
  EXPECT_TRUE(server.accept().valid());
}

TEST_F(EgressTest, WhatIsNotReachedSaysWhy) {
  Port closed;
  const Address nobody = closed.address;
  closed.socket.reset();
  names["files.example.org"] = {nobody};
  rules.allow.push_back("gone.example.org");
  serve();
  EXPECT_THAT(ask("CONNECT files.example.org:443 HTTP/1.1\r\n\r\n"),
              HasSubstr("502 files.example.org does not answer"));
  EXPECT_THAT(ask("CONNECT gone.example.org:443 HTTP/1.1\r\n\r\n"),
              HasSubstr("502 gone.example.org is not known to any name server"));
  EXPECT_THAT(ask("GET / HTTP/1.1\r\n\r\n"), HasSubstr("400 Bad Request"));
  EXPECT_THAT(ask("GET http://files.example.org/" + std::string(64 * 1024, 'a')), HasSubstr("431 "));
}

TEST_F(EgressTest, AProxyBeforeItIsAskedForAllButWhatIsInside) {
  // The company's proxy is another one of these; it sees the credentials and what it refuses comes back.
  const Port company;
  const Port nexus;
  names["proxy.example.org"] = {company.address};
  names["nexus.example.org"] = {nexus.address};
  rules.allow = {"files.example.org", "nexus.example.org", "127.1"};
  internal_kind = internal_kind_here;
  rules.site = {.internal = {"nexus.example.org"}, .proxy = "http://anna:secret@proxy.example.org:3128"};
  serve();
  const UniqueFd client = inside.connect();
  say(client.get(), "CONNECT files.example.org:443 HTTP/1.1\r\n\r\n");
  const UniqueFd asked = company.accept();
  EXPECT_THAT(read_until(asked.get(), "\r\n\r\n"),
              HasSubstr("CONNECT files.example.org:443 HTTP/1.1\r\nHost: files.example.org:443\r\n"
                        "Proxy-Authorization: Basic YW5uYTpzZWNyZXQ=\r\n"));
  say(asked.get(), "HTTP/1.1 200 OK\r\nVia: x\r\n\r\nfirst words");
  EXPECT_THAT(read_until(client.get(), "first words"),
              HasSubstr("200 Connection established\r\n\r\nfirst words"));

  const UniqueFd second = inside.connect();
  say(second.get(), "CONNECT files.example.org:443 HTTP/1.1\r\n\r\n");
  const UniqueFd again = company.accept();
  (void)read_until(again.get(), "\r\n\r\n");
  say(again.get(), "HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
  EXPECT_THAT(read_all(second.get()), HasSubstr("502 the proxy proxy.example.org says: HTTP/1.1 407 Proxy"));

  EXPECT_THAT(ask("CONNECT 127.1:443 HTTP/1.1\r\n\r\n"), HasSubstr("403 127.1 has an address inside"));

  const UniqueFd third = inside.connect();
  say(third.get(), "CONNECT nexus.example.org:443 HTTP/1.1\r\n\r\n");
  EXPECT_TRUE(nexus.accept().valid());
}

TEST_F(EgressTest, ConnectionsOverTheBoundWaitForTheirTurn) {
  const Port server;
  names["files.example.org"] = {server.address};
  limits.connections = 1;
  serve();
  UniqueFd first = inside.connect();
  say(first.get(), "CONNECT files.example.org:443 HTTP/1.1\r\n\r\n");
  UniqueFd first_there = server.accept();
  const UniqueFd second = inside.connect();
  say(second.get(), "CONNECT files.example.org:443 HTTP/1.1\r\n\r\n");
  std::array<char, 1> byte;
  EXPECT_LT(::recv(second.get(), byte.data(), 1, MSG_DONTWAIT), 0);
  first.reset();
  first_there.reset();
  EXPECT_TRUE(server.accept().valid());
  EXPECT_THAT(read_until(second.get(), "\r\n\r\n"), HasSubstr("200 "));
}

TEST_F(EgressTest, WhoIsSilentForTooLongIsLeft) {
  const Port server;
  names["files.example.org"] = {server.address};
  limits.idle = limits.head = milliseconds(30);
  serve();
  EXPECT_EQ(read_all(inside.connect().get()), "");  // never asks
  const UniqueFd client = inside.connect();
  say(client.get(), "CONNECT files.example.org:443 HTTP/1.1\r\n\r\n");
  const UniqueFd other = server.accept();
  EXPECT_THAT(read_all(client.get()), HasSubstr("200 "));
}

TEST_F(EgressTest, ItsEndWaitsForNobody) {
  std::promise<void> release;
  const std::shared_future<void> released = release.get_future().share();
  std::promise<void> asked;
  const Port server;
  names["files.example.org"] = {server.address};
  EgressOutside outside;
  outside.internal_kind = internal_kind;
  outside.look_up = [released, &asked](const std::string&, std::uint16_t) {
    asked.set_value();
    released.wait();  // a name server that takes its time
    return std::vector<Address>();
  };
  auto slow = Egress::serve(
      UniqueFd(::dup(inside.socket.get())), rules, [](const std::string&) {}, limits, std::move(outside));
  ASSERT_TRUE(slow.ok());
  const UniqueFd client = inside.connect();
  say(client.get(), "CONNECT files.example.org:443 HTTP/1.1\r\n\r\n");
  asked.get_future().wait();
  slow->reset();
  release.set_value();
}

TEST(EgressVariablesTest, ProgramsFindTheProxyAndKeepWhatTheyWereGiven) {
  const Variables all =
      egress_variables(17'880, {{"HTTP_PROXY", "http://own:1"}, {"JAVA_TOOL_OPTIONS", "-Xmx1g"}});
  const std::map<std::string, std::string> found(all.begin(), all.end());
  EXPECT_EQ(found.at("https_proxy"), "http://127.0.0.1:17880");
  EXPECT_EQ(found.at("no_proxy"), "localhost,127.0.0.1,::1");
  EXPECT_FALSE(found.contains("HTTP_PROXY"));
  EXPECT_THAT(found.at("JAVA_TOOL_OPTIONS"), HasSubstr("-Dhttps.proxyPort=17880 "));
  for (const char* of_maven : {"connector.http", "transport.apache"})
    EXPECT_THAT(found.at("JAVA_TOOL_OPTIONS"),
                HasSubstr(std::string(of_maven) + ".useSystemProperties=true"));
  EXPECT_THAT(found.at("JAVA_TOOL_OPTIONS"), testing::EndsWith(" -Xmx1g"));
}

TEST(EgressRulesTest, AWrongSettingIsNamed) {
  EXPECT_TRUE(check_site({{"nexus:8081", "*.corp.example.org"}, "http://proxy.example.org"}).ok());
  EXPECT_THAT(check_site({{"nexus/x"}, ""}).error().message(), HasSubstr("`nexus/x`"));
  EXPECT_FALSE(check_site({{}, "https://proxy.example.org"}).ok());
  const auto refused = Egress::serve(UniqueFd(), {.allow = {"nmp"}, .setting = "", .site = {}}, {});
  ASSERT_FALSE(refused.ok());
  EXPECT_THAT(refused.error().message(), HasSubstr("did you mean `npm`"));
}

}  // namespace
}  // namespace ez::environments
