#include "checks/run/result_store.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "checks/run/stored_result.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

StoredResult stored_by_first_run(int status) {
  StoredResult stored;
  stored.run.process.exit_code = status;
  stored.run.process.duration = std::chrono::seconds(2);
  stored.origin = {"r1/change", "1", 1, "task", "", "shown", 0};
  stored.seen_by = {stored.origin.attempt_id()};
  return stored;
}

ResultRequest asked_by_run(const std::string& run, Reuse reuse) {
  return {
      .reuse = reuse, .judges_work = true, .origin = {"r" + run + "/other", run, 1, "task", "", "shown", 0}};
}

TEST(ResultStore, AnOldOrDamagedEntryIsAbsent) {
  const TemporaryFolder root("results");
  ResultStore store(root.path());
  ASSERT_TRUE(store.keep("key", "status 1").ok());
  EXPECT_EQ(store.find("key"), "status 1");
  EXPECT_EQ(store.find("other"), "");

  const std::string file = root.path() + "/" + list_files(root.path(), 9).files.at(0);
  const std::string bytes = *read_file(file, 999);
  std::filesystem::last_write_time(file, std::filesystem::last_write_time(file) - 2 * kResultAge);
  EXPECT_EQ(store.find("key"), "");
  for (const std::string& damaged :
       {bytes.substr(0, bytes.size() - 1) + "0", bytes.substr(0, 9), bytes + " "}) {
    ASSERT_TRUE(write_file(file, damaged).ok());
    EXPECT_EQ(store.find("key"), "");
  }
}

TEST(ResultStore, IsBounded) {
  const TemporaryFolder root("results");
  ResultStore store(root.path(), {.files = 8, .bytes = 4'000});
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(store.keep(std::to_string(i), "x").ok());
  EXPECT_EQ(list_files(root.path(), 99).files.size(), 8U);
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(store.keep(std::to_string(i), std::string(900, 'x')).ok());
  EXPECT_EQ(list_files(root.path(), 99).files.size(), 4U);
  EXPECT_FALSE(store.keep("large", std::string(1'001, 'x')).ok());
}

TEST(StoredResult, KeepsTheWholeValue) {
  StoredResult stored = stored_by_first_run(1);
  stored.run.text = "\xff no UTF-8";
  stored.run.coverage = "SF:a.py\nDA:1,0\n";
  stored.run.mutation_reports = {{"a", std::string("{}")}, {"b", Error(Code::IoFailed, "gone")}};
  stored.run.suites.emplace_back().tests = std::make_shared<const TestResults>(
      TestResults{{{"a", "bad", TestOutcome::kFailed, "no", "no\nway", FailureKind::kSetup}, {"a", "good"}}});
  stored.rewrites["a.py"] = "-a\n+b";
  const std::string bytes = encode_result(stored);
  const StoredResult read = decode_result(bytes).value();
  EXPECT_EQ(encode_result(read), bytes);
  EXPECT_EQ(read.run.text + read.run.coverage, stored.run.text + stored.run.coverage);
  EXPECT_EQ(read.run.suites.at(0).failures().at(0).failure, "no\nway");
  EXPECT_EQ(read.run.mutation_reports.at(1).text.error().message(), "gone");
  EXPECT_EQ(result_difference(stored, read), "");
  EXPECT_EQ(result_difference(stored, stored_by_first_run(0)), "its status was 1, and is now 0");
  for (std::size_t size = 0; size < bytes.size(); ++size) EXPECT_FALSE(decode_result(bytes.substr(0, size)));
}

TEST(StoredResult, AFailureServesOnlyThoseWhoHaveSeenIt) {
  const StoredResult red = stored_by_first_run(1);
  EXPECT_EQ(why_not_reused(red, asked_by_run("1", Reuse::kAny)), "");
  EXPECT_EQ(why_not_reused(red, asked_by_run("1", Reuse::kPassed)), "it failed");
  EXPECT_EQ(why_not_reused(red, asked_by_run("2", Reuse::kAny)), kUnrepeatedFailure);
}

TEST(StoredResult, APassIsSharedUnlessSomethingSpeaksAgainstIt) {
  const auto is_reused = [](const std::function<void(StoredResult&, ResultRequest&)>& change) {
    StoredResult stored = stored_by_first_run(0);
    ResultRequest request = asked_by_run("2", Reuse::kPassed);
    change(stored, request);
    return why_not_reused(stored, request).empty();
  };
  EXPECT_TRUE(is_reused([](auto& stored, auto&) { stored.origin.watched = "lines"; }));
  EXPECT_FALSE(is_reused([](auto& stored, auto&) { stored.narrow(ResultScope::kRun, "it calls git"); }));
  EXPECT_FALSE(is_reused([](auto& stored, auto&) { stored.run.clean = false; }));
  EXPECT_FALSE(is_reused([](auto& stored, auto&) { stored.left_artifacts = true; }));
  EXPECT_FALSE(is_reused([](auto& stored, auto&) { stored.is_unsteady = true; }));
  EXPECT_FALSE(is_reused([](auto&, auto& request) { request.origin.watched = "lines"; }));
  EXPECT_FALSE(is_reused([](auto&, auto& request) { request.origin.shown = "edited"; }));
  EXPECT_FALSE(is_reused([](auto&, auto& request) { request.origin.attempt = 2; }));
  EXPECT_FALSE(is_reused([](auto&, auto& request) { request.origin.time_ms = 90'000'000; }));
  EXPECT_FALSE(is_reused([](auto&, auto& request) { request.timeout = std::chrono::seconds(1); }));
  EXPECT_FALSE(is_reused([](auto&, auto& request) { request.scope = ResultScope::kTask; }));
}

}  // namespace
}  // namespace ez::agents::checks
