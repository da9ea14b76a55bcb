#include "checks/run/baseline_store.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "base/json.h"
#include "base/sha256.h"
#include "base/value_members.h"
#include "sandbox/files.h"
#include "workplace/environment/environments.h"

namespace ez::agents::checks {
namespace {

constexpr std::string_view kBaselineFormat = "1 ";  // a part of each key
constexpr JsonLimits kBaselineLimits{.max_bytes = 32 << 20, .max_values = 2'000'000};

Value stored_tests(const TestResults& results) {
  Value::List list;
  for (const TestResult& test : results.tests) {
    Value one = Value::Map{{"suite", test.suite}, {"name", test.name}};
    if (test.outcome == TestOutcome::kSkipped) one.set("skipped", true);
    if (test.outcome == TestOutcome::kFailed) {
      one.set("message", test.message);
      one.set("failure", test.failure);
      one.set("kind", static_cast<std::int64_t>(test.kind));
    }
    list.push_back(std::move(one));
  }
  return list;
}

TestResult restored_test(const Value& one) {
  const auto text = [&](std::string_view key) { return std::string(one.string_or(key, "")); };
  TestResult test{text("suite"), text("name"), TestOutcome::kPassed, text("message"), text("failure")};
  if (one.bool_or("skipped", false)) test.outcome = TestOutcome::kSkipped;
  if (one.find("kind") != nullptr) {
    test.outcome = TestOutcome::kFailed;
    test.kind = static_cast<FailureKind>(one.int_or("kind", 0));
  }
  return test;
}

Value stored_run(const CheckRun& run) {
  Value record = Value::Map{
      {"exit_code", run.process.exit_code}, {"duration_ms", std::int64_t{run.process.duration.count()}},
      {"hides_failure", run.hides_failure}, {"text", run.text.substr(run.named_bytes)},
      {"output_sha256", run.output_sha256}, {"environment", run.environment},
      {"shortfall", run.shortfall}};
  if (!run.suites.empty()) {
    Value::List suites;
    for (const CheckRun& suite : run.suites) {
      Value& one = suites.emplace_back(stored_run(suite));
      one.set("name", suite.name);
      one.set("script", suite.script);
    }
    record.set("suites", std::move(suites));
  } else if (run.tests) {
    record.set("tests", stored_tests(*run.tests));
    record.set("broken", run.tests->broken);
    record.set("unfinished", run.tests->unfinished);
    record.set("partial", run.tests->partial);
  }
  return record;
}

CheckRun restored_run(const Value& record, std::size_t step = 0) {
  CheckRun run;
  run.process.exit_code = static_cast<int>(record.int_or("exit_code", 1));
  run.process.duration = std::chrono::milliseconds(record.int_or("duration_ms", 0));
  run.hides_failure = record.bool_or("hides_failure", false);
  if (!run.passed()) run.failed_with = run.process.exit_code;
  run.text = record.string_or("text", "");
  run.output_sha256 = record.string_or("output_sha256", "");
  run.environment = record.string_or("environment", "");
  run.shortfall = record.string_or("shortfall", "");
  if (const Value* list = record.find("tests"); list != nullptr && list->is_list()) {
    TestResults results{{},
                        record.bool_or("broken", false),
                        record.bool_or("unfinished", false),
                        record.bool_or("partial", false),
                        to_json(*list).size() + list->as_list().size() * sizeof(TestResult)};
    std::ranges::transform(list->as_list(), std::back_inserter(results.tests), restored_test);
    for (TestResult& test : results.tests) test.step = step;
    run.tests = std::make_shared<const TestResults>(std::move(results));
  }
  run.name_failures();
  run.step = step;
  run.name = record.string_or("name", "");
  run.script = record.string_or("script", "");
  for (const Value& suite : list_at(record, "suites"))
    run.suites.push_back(restored_run(suite, run.suites.size()));
  if (!run.suites.empty()) run.add_up_suites();
  return run;
}

bool is_baseline_outdated(std::filesystem::file_time_type made) {
  return made < std::filesystem::file_time_type::clock::now() - kBaselineAge;
}

}  // namespace

std::optional<BaselineStore> BaselineStore::of(const Job& job) {
  if (job.host.environments == nullptr) return std::nullopt;
  return BaselineStore(job.host.environments->store().root());
}

std::string BaselineStore::path_of(const std::string& key) const {
  return folder_ + "/" + sha256_hex(std::string(kBaselineFormat) + key) + ".json";
}

std::optional<CheckRun> BaselineStore::find(const std::string& key) const {
  std::error_code absent;
  if (is_baseline_outdated(std::filesystem::last_write_time(path_of(key), absent))) return std::nullopt;
  const auto bytes = read_file(path_of(key), kBaselineLimits.max_bytes);
  const auto record = parse_json(bytes.ok() ? std::string_view(*bytes) : "", kBaselineLimits);
  if (!record.ok() || record->int_or("exit_code", -1) < 0) return std::nullopt;
  return restored_run(*record);
}

Status BaselineStore::keep(const std::string& key, const CheckRun& run) const {
  const std::string bytes = to_json(stored_run(run));
  if (bytes.size() > kBaselineLimits.max_bytes) return Error(Code::PayloadTooLarge, "it has too many tests");
  EZ_TRY(make_folders(folder_));
  EZ_TRY(write_file(path_of(key), bytes, 0600));
  trim();
  return {};
}

void BaselineStore::forget(const std::string& key) const { ::unlink(path_of(key).c_str()); }

void BaselineStore::trim() const {
  std::error_code gone;
  std::vector<std::pair<std::filesystem::file_time_type, std::string>> files;
  for (const std::string& name : list_files(folder_, 10 * kMaxStoredBaselines).files) {
    const std::string path = folder_ + "/" + name;
    files.emplace_back(std::filesystem::last_write_time(path, gone), path);
  }
  std::ranges::sort(files, std::greater{});
  std::uintmax_t bytes = 0, count = 0;
  for (const auto& [made, path] : files) {
    if (const std::uintmax_t size = std::filesystem::file_size(path, gone); !gone) bytes += size;
    if (++count > kMaxStoredBaselines || bytes > kMaxStoredBaselineBytes || is_baseline_outdated(made))
      ::unlink(path.c_str());
  }
}

}  // namespace ez::agents::checks
