#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/utf16.h"
#include "orchestration/file/environment.h"

namespace ez::orchestration {
namespace {

const std::string kDescribedProject = R"(services:
  postgres:
    port: 5433
    password: "007"
    optional: true
env:
  DEBUG: "True"
  EMPTY: ""
  PYTHON: "3.10"
files:
  .env: .env.example
parts:
  web:
    folder: apps/web
    paths: ["*.ts", src/]
    lint:
      - "echo a: b"
      - "true"
    test: |
      cd test
      npm test
not_run:
  npx playwright test: needs a browser
limits:
  check_timeout: 30m
  memory_mb: 4096
)";

std::string described_with(std::string_view from, std::string_view to) {
  std::string text = kDescribedProject;
  for (std::size_t at = text.find(from); at != text.npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

TEST(EnvironmentFile, ReadsAlikeHoweverItIsSaved) {
  const std::string marked = "\xEF\xBB\xBF" + described_with("\n", "\r\n");
  for (const std::string& text :
       {kDescribedProject, marked, to_utf16(marked, true), to_utf16(marked, false),
        to_utf16(kDescribedProject, false), described_with("\n", "\r"), described_with("  ", "\t"),
        described_with("\"007\"", "007"), described_with("\"3.10\"", "3.10"),
        described_with("\"true\"", "true"), described_with("\"\"", ""), described_with("4096", "'4096'"),
        described_with("apps/web", ".\\apps\\web\\")}) {
    const auto read = parse_environment_file(text);
    ASSERT_TRUE(read.ok()) << read.error().message() << text;
    EXPECT_EQ(environment_text(*read), kDescribedProject);
  }
  EXPECT_TRUE(parse_environment_file("# nothing yet\n").ok());
}

TEST(EnvironmentFile, AnUnquotedBooleanIsLowerCase) {
  EXPECT_EQ(environment_text(parse_environment_file("env: {A: True, B: 'True', C: 007}").value()),
            "env:\n  A: \"true\"\n  B: \"True\"\n  C: \"007\"\n");
}

TEST(EnvironmentFile, AMistakeNamesItsLine) {
  const std::pair<std::string, const char*> mistakes[] = {
      {described_with("lint:", "lints:"), ":16: environment.parts.web.lints"},
      {described_with("\"echo a: b\"", "echo a: b"), ":16: environment.parts.web.lint"},
      {described_with("apps/web", "../web"), ":14: environment.parts.web.folder"},
      {described_with(".env:", ".git/config:"), ":11: environment.files"},
      {described_with("4096", "4GB"), ":26: environment.limits.memory_mb"},
      {described_with("30m", "30"), ":25: environment.limits.check_timeout"},
      {described_with("  EMPTY", "\tEMPTY"), ":8: "}};
  for (const auto& [text, says] : mistakes) {
    const auto read = parse_environment_file(text);
    ASSERT_FALSE(read.ok()) << says;
    EXPECT_THAT(read.error().message(), testing::HasSubstr(says));
  }
}

}  // namespace
}  // namespace ez::orchestration
