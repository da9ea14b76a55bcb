#include "cli/first_workflow.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>

#include "cli/examples.h"
#include "orchestration/file/parse.h"

namespace ez::cli {
namespace {

using testing::HasSubstr;

class FirstWorkflowTest : public testing::Test {
 protected:
  FirstWorkflowTest() {
    char name[] = "/tmp/ez-project-XXXXXX";
    folder_ = ::mkdtemp(name);
  }
  ~FirstWorkflowTest() override { std::filesystem::remove_all(folder_); }

  // Of a folder that holds these files and no others.
  project::Project look(const std::map<std::string, std::string>& files) {
    std::filesystem::remove_all(folder_);
    for (const auto& [path, text] : files) {
      std::filesystem::create_directories(std::filesystem::path(folder_ + "/" + path).parent_path());
      std::ofstream(folder_ + "/" + path) << text;
    }
    std::filesystem::create_directories(folder_);
    const project::Project found = project::look_at_project(folder_);
    const auto parsed = orchestration::parse_workflow(first_workflow_text({"ez.yaml", found}));
    EXPECT_TRUE(parsed.ok()) << parsed.diagnostics[0].to_string() << first_workflow_text({"ez.yaml", found});
    return found;
  }

  std::string folder_;
};

TEST_F(FirstWorkflowTest, TheSyntaxOfScriptsIsNoCheck) {
  EXPECT_EQ(look({{"deploy.sh", ""}}).check(), "");
  EXPECT_EQ(look({{"deploy.sh", ""}, {"justfile", "test:\n  ./run\n"}}).check(), "just test");
}

TEST_F(FirstWorkflowTest, KnowsHowProjectsAreTested) {
  EXPECT_EQ(look({{"package.json", R"({"scripts": {"test": "jest"}, "devDependencies": {"jest": "1"}})"},
                  {"pnpm-lock.yaml", ""}})
                .test,
            (std::vector<std::string>{"pnpm install --frozen-lockfile", "pnpm test"}));
  EXPECT_EQ(look({{"package.json", R"({"scripts": {"test": "node --test"}})"}}).test,
            (std::vector<std::string>{"npm test"}));
  EXPECT_TRUE(
      look({{"package.json", R"({"scripts": {"test": "echo \"Error: no test specified\" && exit 1"}})"}})
          .test.empty());
  const project::Project python =
      look({{"pyproject.toml", "[tool.pytest.ini_options]\n"}, {"tests/test_a.py", ""}});
  EXPECT_EQ(python.test_name, "python3 -m pytest");
  EXPECT_TRUE(python.network);
  const project::Project plain = look({{"test_a.py", "import unittest\n"}});
  EXPECT_EQ(plain.test, (std::vector<std::string>{"python3 -m unittest discover"}));
  EXPECT_FALSE(plain.network);
  // unittest passes when it finds nothing.
  EXPECT_EQ(look({{"tests/test_a.py", ""}}).test_name, "python3 -m unittest discover -s tests");
  EXPECT_EQ(look({{"tests/test_a.py", ""}, {"tests/__init__.py", ""}}).test_name, plain.test_name);
  EXPECT_EQ(look({{"test_a.py", "def test_a(): pass\n"}}).test_name, "python3 -m pytest");
  EXPECT_EQ(look({{"tests/unit/test_a.py", ""}}).test_name, "python3 -m pytest");
  EXPECT_EQ(look({{"Cargo.toml", ""}}).test_name, "cargo test");
  EXPECT_EQ(look({{"go.mod", ""}}).language, "Go");
  EXPECT_EQ(look({{"go.mod", ""}, {"Makefile", "all:\n\ntest: all\n\tgo test\n"}}).test_name, "make test");
  EXPECT_EQ(look({{"Makefile", "test := 1\ncheck:\n\ttrue\n"}}).test_name, "make check");
  EXPECT_EQ(look({{"uv.lock", ""}, {"test_a.py", "def test_a(): pass\n"}}).verify, "uv run --no-sync pytest");
  EXPECT_EQ(look({{"pyproject.toml",
                   "[project]\nname = 'a'\n[project.optional-dependencies]\ntests = ['freezegun']\n"},
                  {"test_a.py", ""}})
                .test.at(2),
            "pip install --quiet -e '.[tests]'");
  EXPECT_TRUE(look({{"notes.txt", "x"}}).test.empty());
}

TEST(Examples, AreWholeAndValid) {
  for (const std::string_view name : example_names()) {
    const auto source = example_source(name);
    ASSERT_TRUE(source.ok()) << name;
    const auto parsed = orchestration::parse_workflow(*source);
    EXPECT_TRUE(parsed.ok()) << name;
    EXPECT_FALSE(parsed.ok() && parsed.workflow->description.empty()) << name;
  }
  EXPECT_THAT(std::string(example_source("helo").error().hint()), HasSubstr("hello"));
  const auto unpacked = unpack_example("repository-checkup");
  ASSERT_TRUE(unpacked.ok());
  EXPECT_TRUE(std::filesystem::exists((*unpacked)->path() + "/scripts/report.py"));
}

}  // namespace
}  // namespace ez::cli
