#include "environments/image.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/utsname.h>

#include <array>
#include <map>
#include <thread>

#include "base/base64.h"
#include "environments/image_name.h"
#include "environments/image_test_support.h"

namespace ez::environments {
namespace {

using namespace testing_images;  // NOLINT: a test's own words
using ::testing::HasSubstr;

std::string here() {
  utsname machine{};
  ::uname(&machine);
  return std::string(machine.machine) == "x86_64" ? "amd64" : "arm64";
}

// A registry on this test's loopback, which wants a token for everything.
class FakeRegistry {
 public:
  std::map<std::string, std::string> documents;  // by path
  std::string sign_in;                           // that the token needs; empty: none

  FakeRegistry() {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    EXPECT_EQ(::bind(socket_.get(), reinterpret_cast<sockaddr*>(&address), size), 0);
    EXPECT_EQ(::listen(socket_.get(), 16), 0);
    EXPECT_EQ(::getsockname(socket_.get(), reinterpret_cast<sockaddr*>(&address), &size), 0);
    host = "127.0.0.1:" + std::to_string(ntohs(address.sin_port));
    thread_ = std::thread([this] { serve(); });
  }
  ~FakeRegistry() {
    ::shutdown(socket_.get(), SHUT_RDWR);
    thread_.join();
  }
  void add(const std::string& repository, const std::string& tag, const Built& image) {
    const std::string base = "/v2/" + repository + "/";
    documents[base + "manifests/" + tag] = image.manifest;
    for (const auto& [at, bytes] : blobs(image)) {
      documents[base + "manifests/" + at] = documents[base + "blobs/" + at] = bytes;
    }
  }
  std::string host;

 private:
  void serve() {
    while (true) {
      const UniqueFd client(::accept(socket_.get(), nullptr, nullptr));
      if (!client.valid()) return;
      std::string head;
      std::array<char, 4096> piece;
      while (head.find("\r\n\r\n") == std::string::npos) {
        const ssize_t got = ::recv(client.get(), piece.data(), piece.size(), 0);
        if (got <= 0) break;
        head.append(piece.data(), static_cast<std::size_t>(got));
      }
      const std::string answer = respond(head);
      for (std::size_t sent = 0; sent < answer.size();) {
        const ssize_t put = ::send(client.get(), answer.data() + sent, answer.size() - sent, MSG_NOSIGNAL);
        if (put <= 0) break;
        sent += static_cast<std::size_t>(put);
      }
    }
  }
  std::string respond(const std::string& head) {
    const auto say = [](const std::string& status, const std::string& headers, const std::string& body) {
      return "HTTP/1.1 " + status + "\r\n" + headers +
             "Connection: close\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
    };
    const std::string path = head.substr(4, head.find(' ', 4) - 4);
    if (path.starts_with("/token")) {
      const bool knows =
          sign_in.empty() || head.find("Authorization: Basic " + sign_in + "\r\n") != std::string::npos;
      const bool asked =
          path.find("scope=repository%3Aacme%2Fbase%3Apull&service=fake%20one") != std::string::npos;
      return knows && asked ? say("200 OK", "", R"({"token":"t0k"})") : say("401 Unauthorized", "", "");
    }
    // A CDN gets no token, and needs none.
    if (path.starts_with("/cdn")) {
      if (head.find("Authorization") != std::string::npos) return say("400 Bad Request", "", "");
      return say("200 OK", "", documents[path.substr(4)]);
    }
    if (head.find("Authorization: Bearer t0k\r\n") == std::string::npos) {
      return say("401 Unauthorized",
                 "WWW-Authenticate: Bearer realm=\"http://" + host + "/token\",service=\"fake one\"\r\n", "");
    }
    if (!documents.contains(path)) return say("404 Not Found", "", "");
    if (path.find("/blobs/") != std::string::npos) {
      const std::string other = "localhost" + host.substr(host.find(':'));
      return say("307 Temporary Redirect", "Location: http://" + other + "/cdn" + path + "\r\n", "");
    }
    return say("200 OK", "", documents[path]);
  }

  UniqueFd socket_{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  std::thread thread_;
};

class ImageTest : public ::testing::Test {
 protected:
  Scratch scratch;
  ImageRequest request;
  const Built image = build(
      {tar({{"etc/os", "one"}, {"srv/old", ""}}, true), tar({{"srv/.wh.old", ""}, {"etc/os", "two"}}, true)},
      here());

  void SetUp() override {
    fs::create_directories(scratch.path / "root");
    fs::create_directories(scratch.path / "parts");
    request.scratch = scratch.path / "parts";
    request.folder = scratch.path;
  }
  std::string problem(const std::string& name) {
    request.name = name;
    auto found = Image::find(request);
    if (!found.ok()) return found.error().to_string();
    const auto counts = found->unpack(scratch.path / "root");
    return counts.ok() ? "" : counts.error().to_string();
  }
  void expect_unpacked() {
    EXPECT_EQ(text_of(scratch.path / "root/etc/os"), "two");
    EXPECT_FALSE(fs::exists(scratch.path / "root/srv/old"));
    EXPECT_TRUE(fs::is_empty(request.scratch)) << "nothing of the way stays";
  }
  std::vector<File> layout(const Built& of, const std::string& index) const {
    std::vector<File> out = {{"oci-layout", R"({"imageLayoutVersion":"1.0.0"})"}, {"index.json", index}};
    for (const auto& [at, bytes] : blobs(of)) out.push_back({"blobs/sha256/" + at.substr(7), bytes});
    return out;
  }
  [[nodiscard]] std::string index(const std::string& more = "") const {
    return R"({"schemaVersion":2,"manifests":[{"digest":")" + digest(image.manifest) + "\"" + more + "}]}";
  }
};

TEST_F(ImageTest, AnOciLayoutIsReadAsAFolderAndAsAFile) {
  for (const File& file : layout(image, index())) write(scratch.path / "layout" / file.path, file.text);
  write(scratch.path / "layout.tar", tar(layout(image, index())));
  write(scratch.path / "layout.tgz", tar(layout(image, index()), true));
  for (const char* name : {"./layout", "./layout.tar", "./layout.tgz"}) {
    fs::remove_all(scratch.path / "root");
    fs::create_directory(scratch.path / "root");
    EXPECT_EQ(problem(name), "") << name;
    expect_unpacked();
  }
  request.name = "./layout";
  const auto found = Image::find(request);
  ASSERT_TRUE(found.ok());
  EXPECT_EQ(found->digest(), digest(image.manifest));
  EXPECT_EQ(found->settings().directory, "/srv");
  EXPECT_EQ(found->settings().user, "app");
  EXPECT_THAT(found->settings().environment,
              ::testing::ElementsAre(std::pair("PATH", "/usr/bin"), std::pair("A", "b=c")));
}

TEST_F(ImageTest, AFileOfDockerSaveIsRead) {
  const std::string one = tar({{"etc/os", "one"}, {"srv/old", ""}});
  const std::string two = tar({{"srv/.wh.old", ""}, {"etc/os", "two"}});
  const std::string config = R"({"architecture":")" + here() + R"(","os":"linux","rootfs":{"diff_ids":[")" +
                             digest(one) + "\",\"" + digest(two) + R"("]}})";
  const std::string manifest =
      R"([{"Config":"c.json","RepoTags":["a:1"],"Layers":["1/layer.tar","2/layer.tar"]}])";
  write(scratch.path / "saved.tar", tar({{"1/layer.tar", one},
                                         link("2/layer.tar", "../3/layer.tar"),
                                         {"3/layer.tar", two},
                                         {"c.json", config},
                                         {"manifest.json", manifest}}));
  EXPECT_EQ(problem("./saved.tar"), "");
  expect_unpacked();
  write(scratch.path / "saved.tar",
        tar({{"1/layer.tar", two}, {"2/layer.tar", two}, {"c.json", config}, {"manifest.json", manifest}}));
  EXPECT_THAT(problem("./saved.tar"), HasSubstr("its digest is another"));
}

TEST_F(ImageTest, WhatCannotBeUsedSaysWhy) {
  const auto layout_of = [&](const Built& of, const std::string& text) {
    write(scratch.path / "x.tar", tar(layout(of, text)));
    return problem("./x.tar");
  };
  EXPECT_THAT(problem("./none.tar"), HasSubstr("there is no image"));
  write(scratch.path / "text.tar", "hello");
  EXPECT_THAT(problem("./text.tar"), HasSubstr("is not an image"));
  write(scratch.path / "other.tar", tar({{"a", "a"}}));
  EXPECT_THAT(problem("./other.tar"), HasSubstr("neither an OCI layout nor"));
  EXPECT_THAT(layout_of(image, index(R"(,"platform":{"os":"windows","architecture":"amd64"})")),
              HasSubstr("but for windows/amd64"));
  EXPECT_THAT(layout_of(build({tar({})}, "s390x"), R"({"manifests":[{"digest":")" +
                                                       digest(build({tar({})}, "s390x").manifest) + "\"}]}"),
              HasSubstr("made for linux/s390x"));
  Built damaged = image;
  damaged.layers[1][40] ^= 1;
  std::vector<File> files = layout(image, index());
  for (File& file : files) {
    if (file.path.ends_with(digest(image.layers[1]).substr(7))) file.text = damaged.layers[1];
  }
  write(scratch.path / "x.tar", tar(files));
  EXPECT_THAT(problem("./x.tar"), HasSubstr("layer 2 is damaged"));
  EXPECT_THAT(layout_of(image, R"({"manifests":[{"digest":"sha256:../../etc"}]})"),
              HasSubstr("malformed digest"));
}

TEST_F(ImageTest, ARegistryIsAskedWithATokenAndItsFilesComeFromElsewhere) {
  FakeRegistry registry;
  registry.add("acme/base", "1", image);
  const std::string several = R"({"manifests":[{"digest":")" + digest("x") +
                              R"(","platform":{"os":"linux","architecture":"other"}},{"digest":")" +
                              digest(image.manifest) + R"(","platform":{"os":"linux","architecture":")" +
                              here() + "\"}}]}";
  for (const std::string& at : {std::string("several"), digest(several)})
    registry.documents["/v2/acme/base/manifests/" + at] = several;
  const std::string name = registry.host + "/acme/base";
  EXPECT_THAT(problem(name + ":1"), HasSubstr("EZ_INTERNAL_HOSTS=127.0.0.1:"));
  const std::string port = registry.host.substr(registry.host.find(':'));
  request.site.internal = {"127.0.0.1" + port, "localhost" + port};
  EXPECT_EQ(problem(name + ":1"), "");
  expect_unpacked();
  EXPECT_EQ(problem(name + ":several"), "");
  EXPECT_EQ(problem(name + "@" + digest(several)), "");
  EXPECT_THAT(problem(name + ":gone"), HasSubstr("has no gone"));
  registry.documents["/v2/acme/base/manifests/" + digest("y")] = image.manifest;
  EXPECT_THAT(problem(name + "@" + digest("y")), HasSubstr("its digest is another"));

  registry.sign_in = to_base64("anna:secret");
  EXPECT_THAT(problem(name + ":1"), HasSubstr("docker login"));
  request.sign_ins = scratch.path / "config.json";
  write(request.sign_ins, R"({"auths":{")" + registry.host + R"(":{"auth":")" + registry.sign_in + "\"}}}");
  EXPECT_EQ(problem(name + ":1"), "");
}

TEST(ImageNameTest, NamesAreReadAsEverywhere) {
  const auto whole = [](const char* text) {
    const auto name = parse_image_name(text);
    return name.ok() ? name->registry + " " + name->repository + " " + name->reference() : "refused";
  };
  EXPECT_EQ(whole("debian"), "docker.io library/debian latest");
  EXPECT_EQ(whole("debian:12"), "docker.io library/debian 12");
  EXPECT_EQ(whole("docker.io/debian"), "docker.io library/debian latest");
  EXPECT_EQ(whole("acme/base:v1.2_x"), "docker.io acme/base v1.2_x");
  EXPECT_EQ(whole("ghcr.io/acme/a/b:1"), "ghcr.io acme/a/b 1");
  EXPECT_EQ(whole("localhost/base"), "localhost base latest");
  EXPECT_EQ(whole("registry:5000/base"), "registry:5000 base latest");
  const std::string at = "sha256:" + std::string(64, 'a');
  EXPECT_EQ(whole(("debian:12@" + at).c_str()), "docker.io library/debian " + at);
  for (const char* wrong :
       {"", ":1", "Debian", "a//b", "a/", "a:b c", "a@sha256:1", "a/../b", "-a", "https://a.b/c", "a?b"})
    EXPECT_EQ(whole(wrong), "refused") << wrong;
}

}  // namespace
}  // namespace ez::environments
