// ez open: where it leads, and that the token is in no argument of a program.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "base/json.h"
#include "cli/command_line.h"
#include "cli/testing.h"

namespace ez::cli {
namespace {

using testing::HasSubstr;
using testing::Not;

class OneRunApi final : public FakeApi {
 public:
  Result<Value> get(const std::string& target) override {
    if (target == "/v1/status" || target == "/v1/status?namespace=team-a") return Value(Value::Map{});
    if (target == "/v1/runs/r7?tasks=false") return parse_json(R"({"id":"r7"})");
    return Error(Code::RunNotFound, "nothing at " + target);
  }
};

class OpenTest : public testing::Test {
 protected:
  OpenTest() {
    char name[] = "/tmp/ez-open-XXXXXX";
    folder_ = ::mkdtemp(name);
    std::ofstream(folder_ + "/token") << "s3cr3t\n";
    for (const char* variable : {"EZ_SERVER", "EZ_TOKEN", "EZ_DATA", "BROWSER", "DISPLAY", "WAYLAND_DISPLAY"})
      ::unsetenv(variable);
    ports_.connect = [](const config::Endpoint&) -> Result<std::unique_ptr<Api>> {
      return std::unique_ptr<Api>(std::make_unique<OneRunApi>());
    };
  }
  ~OpenTest() override { std::filesystem::remove_all(folder_); }

  int open(std::vector<std::string> arguments) {
    out_.str("");
    arguments.insert(arguments.begin(), "open");
    arguments.insert(arguments.end(), {"--server", "http://127.0.0.1:1/", "--data", folder_});
    return run_command_line(arguments, ports_, out_, err_);
  }

  std::string folder_;
  Ports ports_;
  std::ostringstream out_, err_;
};

TEST_F(OpenTest, PrintsTheAddressThatSignsIn) {
  EXPECT_EQ(open({"--print"}), 0) << err_.str();
  EXPECT_EQ(out_.str(), "http://127.0.0.1:1/#token=s3cr3t\n");
  EXPECT_EQ(open({"r7", "--print"}), 0) << err_.str();
  EXPECT_EQ(out_.str(), "http://127.0.0.1:1/runs/r7#token=s3cr3t\n");
  EXPECT_EQ(open({"--print", "--namespace", "team-a"}), 0) << err_.str();
  EXPECT_EQ(out_.str(), "http://127.0.0.1:1/?namespace=team-a#token=s3cr3t\n");
  EXPECT_NE(open({"r8", "--print"}), 0) << "there is no such run";
}

TEST_F(OpenTest, WithoutAScreenItPrintsTheAddressToo) {
  EXPECT_EQ(open({}), 0);
  EXPECT_THAT(out_.str(), HasSubstr("http://127.0.0.1:1/#token=s3cr3t"));
}

TEST_F(OpenTest, TheBrowserIsGivenAFileThatOnlyItsOwnerReads) {
  ::setenv("BROWSER", "/bin/true", 1);
  EXPECT_EQ(open({"r7"}), 0) << err_.str();
  ::unsetenv("BROWSER");
  EXPECT_THAT(out_.str(), Not(HasSubstr("s3cr3t")));
  const std::string page = folder_ + "/console.html";
  struct stat found{};
  ASSERT_EQ(::stat(page.c_str(), &found), 0);
  EXPECT_EQ(found.st_mode & 0777, 0600u);
  std::ifstream file(page);
  std::stringstream text;
  text << file.rdbuf();
  EXPECT_THAT(text.str(), HasSubstr("url=http://127.0.0.1:1/runs/r7#token=s3cr3t\""));
}

}  // namespace
}  // namespace ez::cli
