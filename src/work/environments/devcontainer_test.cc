#include "environments/devcontainer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ez::environments {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;

DevContainer read(std::string_view text) {
  auto out = read_devcontainer(text, "shop");
  EXPECT_TRUE(out.ok()) << out.error().to_string();
  return out.ok() ? std::move(*out) : DevContainer();
}
std::string problem(std::string_view text) {
  const auto out = read_devcontainer(text, "shop");
  return out.ok() ? "" : out.error().to_string();
}

TEST(DevContainerTest, ImageVariablesFolderAndCommandsAreTaken) {
  const DevContainer file = read(R"({
    // What the template wrote: "image"
    "name": "Node // and more",
    "image": "mcr.microsoft.com/devcontainers/javascript-node:20", /* , */
    "workspaceFolder": "/workspaces/${localWorkspaceFolderBasename}",
    "containerEnv": {"URL": "http://localhost:3000/*", "PATH": "${containerEnv:PATH}:/opt/bin",},
    "remoteEnv": {"HOME_OF": "${containerWorkspaceFolder}", "SHELL_VARIABLE": "${NOT_OURS}"},
    "onCreateCommand": ["npm", "ci", "it's"],
    "postCreateCommand": {"a": "npm run build && echo 'done'", "b": ["true"]},
    "postStartCommand": "redis-server --daemonize yes",
    "features": {},
  })");
  EXPECT_EQ(file.image, "mcr.microsoft.com/devcontainers/javascript-node:20");
  EXPECT_EQ(file.folder, "/workspaces/shop");
  EXPECT_EQ(file.setup,
            "'npm' 'ci' 'it'\\''s' || exit\n"
            "sh -c 'npm run build && echo '\\''done'\\''' || exit\n"
            "'true' || exit\n");
  EXPECT_EQ(file.start, "sh -c 'redis-server --daemonize yes' || exit\n");
  EXPECT_THAT(file.environment({{"PATH", "/usr/bin"}, {"LANG", "C"}}),
              ElementsAre(Pair("LANG", "C"), Pair("PATH", "/usr/bin:/opt/bin"),
                          Pair("URL", "http://localhost:3000/*"), Pair("HOME_OF", "/workspaces/shop"),
                          Pair("SHELL_VARIABLE", "${NOT_OURS}")));
  EXPECT_THAT(file.notes, IsEmpty());
}

TEST(DevContainerTest, WhatHasNoEffectIsSaid) {
  const DevContainer file = read(
      R"({"image":"a","forwardPorts":[3000],"customizations":{"vscode":{}},"imagee":"b",
          "containerEnv":{"T":"${localEnv:TOKEN:none}"}})");
  EXPECT_THAT(file.notes,
              ElementsAre(HasSubstr("${localEnv:TOKEN}"), HasSubstr("`customizations` has no effect: "),
                          HasSubstr("`forwardPorts` has no effect: "), HasSubstr("`imagee` is not known")));
  EXPECT_THAT(file.variables, ElementsAre(Pair("T", "none")));
  EXPECT_THAT(read("{}").notes, ElementsAre(HasSubstr("the machine's own programs")));
}

TEST(DevContainerTest, WhatCannotBeHonouredIsRefusedWithTheWayOut) {
  EXPECT_THAT(problem(R"({"build":{"dockerfile":"Dockerfile"}})"), HasSubstr("name it as `image`"));
  EXPECT_THAT(problem(R"({"dockerComposeFile":"c.yml"})"), HasSubstr("`services`"));
  EXPECT_THAT(problem(R"({"image":"a","initializeCommand":"x"})"), HasSubstr("on the machine itself"));
  EXPECT_THAT(problem(R"({"image":"a","features":{"ghcr.io/devcontainers/features/go:1":{}}})"),
              HasSubstr("need root"));
  EXPECT_THAT(problem("{\n  \"image\": \"a\" \"b\"\n}"), HasSubstr("line 2"));
  for (const char* wrong :
       {"[]", "", R"({"image":1})", R"({"image":"a","postCreateCommand":1})", "{\"a\": /* open",
        R"({"image":"a","containerEnv":{"A":1}})", R"({"image":"a","workspaceFolder":"x"})"})
    EXPECT_NE(problem(wrong), "") << wrong;
}

}  // namespace
}  // namespace ez::environments
