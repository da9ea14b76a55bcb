#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <thread>

#include "base/base64.h"
#include "base/clock.h"
#include "runners/sign_in/renewal.h"
#include "runners/sign_in/shown_sign_in.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class SignInTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(make_folders(file_.folder()).ok()); }

  static std::string text_of(int number, std::int64_t left_ms) {
    return R"({"mcpOAuth": {"a": {"accessToken": "made-up-token-of-an-mcp-server"}}, "claudeAiOauth": {
      "refreshToken": "made-up-refresh-token", "rateLimitTier": "default_claude_max_20x",
      "accessToken": "made-up-access-token-)" +
           std::to_string(number) + R"(", "expiresAt": )" +
           std::to_string(system_clock().now_ms() + left_ms) + "}}";
  }
  static void put(const std::string& path, const std::string& text) {
    ASSERT_TRUE(write_file(path, text, 0700).ok());
  }
  // The vendor's program, which runs in the person's folder.
  void install(const std::string& script) {
    put(root_ + "/renewed", text_of(2, kHour));
    put(root_ + "/claude", "#!/bin/sh\necho run >> ../runs\n" + script);
  }
  std::string read(const std::string& path) { return read_file(root_ + "/" + path, 10'000).value(); }
  ShownSignIn shown(const SignInFile& file) {
    return {file, root_, [this](const std::vector<std::string>& tokens) {
              guarded_.insert(guarded_.end(), tokens.begin(), tokens.end());
              return Status();
            }};
  }
  SignInFile file_of(const std::string& entry) { return {entry, root_ + "/" + entry, sign_in_vendor(entry)}; }

  static constexpr std::int64_t kHour = 3'600'000;
  const std::string renews_ = "mv ../renewed .credentials.json\n";
  const TemporaryFolder folder_{"sign-in"};
  const std::string root_ = folder_.path();
  const SignInFile file_ = file_of(".claude/.credentials.json");
  AgentFolders task_{root_ + "/task", root_ + "/tree", ""};
  const Cancellation never_;
  SandboxSpec spec_;
  std::vector<std::string> guarded_;
};

TEST_F(SignInTest, EachBadFileNamesTheCommand) {
  EXPECT_THAT(file_.read().error().message(), HasSubstr("there is no"));
  for (const char* text : {"", R"({"claudeAiOauth": {"acc)", "[]", R"({"claudeAiOauth": 1})",
                           R"({"mcpOAuth": {"accessToken": "a"}})",
                           R"({"claudeAiOauth": {"accessToken": "", "refreshToken": ""}})"}) {
    put(file_.path, text);
    EXPECT_THAT(file_.read().error().message(), HasSubstr("`claude auth login`")) << text;
  }
}

TEST_F(SignInTest, CodexGivesTasksNeitherItsKeyNorItsRefreshToken) {
  put(file_.path,
      R"({"OPENAI_API_KEY": "hidden", "tokens": {"refresh_token": "hidden", "access_token": "a.)" +
          to_base64url(R"({"exp": 7})") + R"(.c"}})");
  const SignInState state = SignInFile{"", file_.path, sign_in_vendor(".codex/auth.json")}.read().value();
  EXPECT_THAT(state.for_tasks, Not(HasSubstr("hidden")));
  EXPECT_EQ(state.expires_ms, 7'000);
}

TEST_F(SignInTest, AFileOfUnknownFormatHasTokensWithSlashes) {
  EXPECT_THAT(sign_in_tokens(nullptr, R"(["1//made-up/refresh-token", "https://api.example.test/v1",
      "2026-01-02T03:04:05.678Z", "ada.lovelace@example.test", "/srv/agent/.config/mine"])"),
              ElementsAre("1//made-up/refresh-token"));
  EXPECT_THAT(sign_in_tokens(nullptr, "made-up-token-as-plain-text\n"),
              ElementsAre("made-up-token-as-plain-text"));
}

TEST_F(SignInTest, EightTasksRenewOnce) {
  put(file_.path, text_of(1, -1));
  install(renews_);
  std::vector<std::jthread> tasks;
  for (int i = 0; i < 8; ++i)
    tasks.emplace_back([&] { EXPECT_FALSE(is_renewal_due(fresh_sign_in(file_, root_, never_).value())); });
  tasks.clear();
  EXPECT_EQ(read("runs"), "run\n");
}

TEST_F(SignInTest, ARefusedRenewalIsNotRepeatedAndShowsNoToken) {
  put(file_.path, text_of(1, -1));
  install("echo refused made-up-refresh-token; exit 1");
  for (int i = 0; i < 2; ++i)
    EXPECT_THAT(fresh_sign_in(file_, root_, never_).error().message(), HasSubstr("(refused [redacted])"));
  EXPECT_EQ(read("runs"), "run\n");
}

TEST_F(SignInTest, ARenewalOutlivesItsCancelledCaller) {
  put(file_.path, text_of(1, -1));
  install("read line < ../gate\n" + renews_);
  ASSERT_EQ(::mkfifo((root_ + "/gate").c_str(), 0600), 0);
  Cancellation cancel;
  auto first = std::async(std::launch::async, [&] { return fresh_sign_in(file_, root_, cancel); });
  std::ofstream gate(root_ + "/gate");
  cancel.cancel();
  EXPECT_EQ(first.get().error().code(), Code::TaskCancelled);
  gate << std::endl;
  EXPECT_EQ(fresh_sign_in(file_, root_, never_).value().access_token, "made-up-access-token-2");
  EXPECT_EQ(read("runs"), "run\n");
}

TEST_F(SignInTest, ACopyHasOnlyTheAccessTokenAndNothingGoesBack) {
  const std::string copy = "task/" + file_.entry;
  put(file_.path, text_of(1, kHour));
  {
    ShownSignIn task = shown(file_);
    ASSERT_TRUE(task.show_in(spec_, task_, never_).ok());
    EXPECT_TRUE(spec_.mounts.empty());
    EXPECT_THAT(read(copy), Not(testing::ContainsRegex("refresh|mcp")));
    put(root_ + "/" + copy, text_of(9, 9 * kHour));
    ASSERT_TRUE(task.follow().ok());
  }
  EXPECT_FALSE(std::filesystem::exists(root_ + "/" + copy));
  EXPECT_THAT(read(file_.entry), HasSubstr("token-1"));
  EXPECT_THAT(guarded_, ElementsAre("made-up-access-token-1"));
}

TEST_F(SignInTest, AProgramThatRunsApartHasNoTokenInItsHomeOrItsVariables) {
  task_.own = root_ + "/own";
  put(file_.path, text_of(1, kHour));
  ShownSignIn task = shown(file_);
  ASSERT_TRUE(task.show_in(spec_, task_, never_).ok());
  EXPECT_EQ(read("own/once"), "made-up-access-token-1");
  EXPECT_FALSE(std::filesystem::exists(task_.home));
  EXPECT_THAT(testing::PrintToString(spec_.environment), Not(HasSubstr("made-up")));
}

TEST_F(SignInTest, CodexGetsNoSignInWhereItsInstructionsCouldLeadToIt) {
  task_.own = root_ + "/own";
  ASSERT_TRUE(make_folders(task_.tree).ok());
  put(task_.tree + "/CLAUDE.md", "Be brief.");
  std::filesystem::create_symlink("CLAUDE.md", task_.tree + "/AGENTS.md");
  ASSERT_TRUE(hand_over(personal::Program::kCodex, {"text", ""}, task_, spec_).ok());
  EXPECT_EQ(read("own/at-start"), "text");
  withdraw_sign_in(task_);
  EXPECT_TRUE(std::filesystem::is_empty(task_.own));
  std::filesystem::create_symlink("/home/ez/.codex/auth.json", task_.tree + "/AGENTS.override.md");
  EXPECT_FALSE(hand_over(personal::Program::kCodex, {"text", ""}, task_, spec_).ok());
  EXPECT_TRUE(std::filesystem::is_empty(task_.own));
}

TEST_F(SignInTest, ALinkOfTheTaskIsNotFollowed) {
  put(file_.path, text_of(1, kHour));
  {
    ShownSignIn task = shown(file_);
    ASSERT_TRUE(task.show_in(spec_, task_, never_).ok());
    std::filesystem::rename(root_ + "/task/.claude", root_ + "/task/moved");
    std::filesystem::create_symlink(file_.folder(), root_ + "/task/.claude");
    put(file_.path, text_of(2, kHour));
    ASSERT_TRUE(task.follow().ok());
  }
  EXPECT_FALSE(shown(file_).show_in(spec_, task_, never_).ok());
  EXPECT_THAT(read(file_.entry), HasSubstr("refreshToken"));
}

TEST_F(SignInTest, AFailureWithATokenThatWorksIsNoMatterOfTheSignIn) {
  put(file_.path, text_of(1, kHour));
  install("true");
  ShownSignIn task = shown(file_);
  ASSERT_TRUE(task.show_in(spec_, task_, never_).ok());
  EXPECT_FALSE(task.recover("API Error: 500", never_).value());
  EXPECT_FALSE(task.recover("API Error: 401", never_).value());
  EXPECT_EQ(read("runs"), "run\n");
}

TEST_F(SignInTest, WhatGeminiRenewsInItsCopyIsGuarded) {
  const SignInFile file = file_of(".gemini/oauth_creds.json");
  ASSERT_TRUE(make_folders(file.folder()).ok());
  put(file.path, R"({"refresh_token": "1//made-up-refresh-token"})");
  ShownSignIn task = shown(file);
  ASSERT_TRUE(task.show_in(spec_, task_, never_).ok());
  put(root_ + "/task/" + file.entry, R"({"access_token": "made-up-access-token-2"})");
  ASSERT_TRUE(task.follow().ok());
  EXPECT_THAT(guarded_, ElementsAre("1//made-up-refresh-token", "made-up-access-token-2"));
}

}  // namespace
}  // namespace ez::agents
