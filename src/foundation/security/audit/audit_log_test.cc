#include "security/audit/audit_log.h"

#include <gmock/gmock.h>

#include <atomic>
#include <filesystem>
#include <fstream>

#include "base/json.h"
#include "security/audit/report.h"
#include "security/audit/search.h"
#include "security/audit/segments.h"
#include "security/audit/verify.h"

namespace ez::security {
namespace {

using ::testing::HasSubstr;

class AuditTest : public ::testing::Test, public Clock {
 protected:
  using Lines = std::vector<std::string>;
  static constexpr std::int64_t kDay = 24 * 3'600'000;

  void SetUp() override { ASSERT_NE(::mkdtemp(options_.folder.data()), nullptr); }
  void TearDown() override { std::filesystem::remove_all(options_.folder); }
  std::int64_t now_ms() override { return time_ms_; }
  std::int64_t monotonic_us() override { return 0; }

  std::unique_ptr<AuditLog> open() { return AuditLog::open(options_, key_, *this).value(); }
  // Each record is followed by its checkpoint: record N of the first file stands in line 2 N.
  void add(int records) {
    const auto log = open();
    for (int i = 0; i < records; ++i) {
      ASSERT_TRUE(log->record({.principal = "user:ada", .action = "run.start"}).ok());
      ASSERT_TRUE(log->checkpoint().ok());
    }
  }
  std::string segment(std::uint64_t first = 1) const { return audit_segment_path(options_.folder, first); }
  std::string head() const { return audit_head_path(options_.folder); }
  static Lines load(const std::string& path) {
    Lines lines;
    std::ifstream file(path);
    for (std::string line; std::getline(file, line);) lines.push_back(line + "\n");
    return lines;
  }
  static void save(const std::string& path, const Lines& lines) {
    std::filesystem::remove(path);
    std::ofstream file(path);
    for (const std::string& line : lines) file << line;
  }
  AuditVerdict verify(const std::optional<ChainLink>& noted = {}) const {
    return *verify_audit(options_.folder, key_, noted);
  }
  AuditView view() const { return *view_audit_folder(options_.folder); }
  std::string findings() const {
    std::string text;
    for (const AuditFinding& one : verify().findings)
      text += std::to_string(one.line) + ": " + one.what + ";";
    return text;
  }

  AuditOptions options_{::testing::TempDir() + "ez-audit-XXXXXX"};
  Key key_ = Key::generate(KeyType::kEd25519);
  std::atomic<std::int64_t> time_ms_{20'000 * kDay};
};

TEST_F(AuditTest, EveryChangedByteIsFoundAndLocated) {
  add(2);
  for (const std::string& path : {segment(), head()}) {
    Lines lines = load(path);
    for (std::size_t i = 0; i < lines.size(); ++i) {
      for (char& byte : lines[i]) {
        byte ^= 1;
        save(path, lines);
        const AuditVerdict verdict = verify();
        ASSERT_FALSE(verdict.findings.empty()) << lines[i];
        ASSERT_TRUE(path.ends_with(verdict.findings[0].file)) << lines[i];
        ASSERT_EQ(verdict.findings[0].line, i + 1) << lines[i];
        byte ^= 1;
      }
    }
    save(path, lines);
  }
  EXPECT_EQ(findings(), "");
}

TEST_F(AuditTest, ARemovedOrRepeatedRecordIsLocated) {
  add(4);
  const Lines whole = load(segment());
  Lines lines = whole;
  lines.erase(lines.begin() + 3, lines.begin() + 7);
  save(segment(), lines);
  EXPECT_EQ(findings(), "4: records 2 to 3 are missing;");
  lines = whole;
  lines.insert(lines.begin() + 4, whole[3]);
  save(segment(), lines);
  EXPECT_EQ(findings(), "5: this line is repeated or out of order;");
}

TEST_F(AuditTest, ACutEndIsFoundAndARestartDoesNotMendIt) {
  add(4);
  Lines lines = load(segment());
  lines.resize(5);
  save(segment(), lines);
  EXPECT_EQ(findings(), "6: the end is cut off: records 3 to 4 are missing;");
  add(1);
  EXPECT_THAT(findings(), HasSubstr("6: records 3 to 4 are missing;"));
}

TEST_F(AuditTest, AnEarlierCheckpointDoesNotPassForTheHead) {
  add(4);
  Lines lines = load(segment());
  lines.resize(5);
  save(segment(), lines);
  save(head(), {lines.back()});
  EXPECT_THAT(findings(), HasSubstr("there is no head"));
  add(1);
  EXPECT_THAT(findings(), HasSubstr("damaged when it started"));
}

TEST_F(AuditTest, HashesThatWereComputedAnewDoNotFitTheSignature) {
  add(1);
  Lines lines = load(segment());
  const std::string fields = record_fields({.principal = "user:bo"}, time_ms_);
  lines[1] = record_line(next_link({}, fields), fields);
  save(segment(), lines);
  EXPECT_EQ(findings(), "3: record 1 is not what was signed;");
  lines.pop_back();
  save(segment(), lines);
  EXPECT_EQ(findings(), "3: the checkpoint of record 1 is missing;");
  key_ = Key::generate(KeyType::kEd25519);
  EXPECT_THAT(findings(), HasSubstr("another key"));
}

TEST_F(AuditTest, ANotedCheckpointShowsAFolderThatWasPutBack) {
  add(1);
  const Lines old_lines = load(segment()), old_head = load(head());
  add(1);
  const auto noted = parse_link(link_text(verify().signed_up_to));
  EXPECT_EQ(verify(noted).findings.size(), 0);
  save(segment(), old_lines);
  save(head(), old_head);
  EXPECT_EQ(verify().findings.size(), 0);
  EXPECT_EQ(verify(noted).findings.size(), 1);
}

TEST_F(AuditTest, WhatACrashLeavesIsNoDamage) {
  add(1);
  const Lines old_head = load(head());
  add(1);
  Lines lines = load(segment());
  lines.back().resize(30);
  save(segment(), lines);
  save(head(), old_head);
  EXPECT_EQ(findings(), "");
  add(1);
  save(segment(4), {});  // made, and not yet written
  add(1);
  EXPECT_EQ(findings(), "");
  EXPECT_EQ(verify().records, 4);
}

TEST_F(AuditTest, OldFilesExpireButNobodyElseRemovesOneUnseen) {
  options_.keep_ms = 3 * kDay;
  for (int day = 0; day < 7; ++day, time_ms_ += kDay) add(2);
  EXPECT_FALSE(std::filesystem::exists(segment()));
  EXPECT_EQ(findings(), "");
  const AuditPage kept = *search_audit(view(), {.action = "run.*", .from_ms = time_ms_ - 3 * kDay}, 99);
  EXPECT_EQ(kept.records.size(), 6);
  std::filesystem::remove(list_audit_segments(options_.folder)->front().path);
  EXPECT_THAT(findings(), HasSubstr("missing"));
}

TEST_F(AuditTest, ThreadsMakeOneChainAndPagesShowEachRecordOnce) {
  options_.segment_bytes = 4'000;
  const auto log = open();
  EXPECT_EQ(AuditLog::open(options_, key_, *this).error().code(), Code::AuditUnavailable);
  const auto write = [&] {
    for (int i = 1; i <= 100; ++i) {
      EXPECT_TRUE(log->record({.resource = "two\nlines \xFF\"" + std::string(600, 'x')}).ok());
      EXPECT_TRUE(i % 25 != 0 || log->checkpoint().ok());
    }
  };
  std::thread other(write);
  write();
  other.join();
  EXPECT_EQ(findings(), "");
  std::int64_t due = 200;
  for (AuditFilter filter{.after = 10}; filter.before != 0;) {
    const AuditPage page = *search_audit(view(), filter, 17);
    for (const Value& record : page.records) ASSERT_EQ(record.int_or("seq", 0), due--);
    filter.before = page.next_before;
  }
  EXPECT_EQ(due, 10);
}

TEST_F(AuditTest, AFloodOfRefusalsIsCountedAndHidesNobodyElse) {
  auto log = open();
  for (int i = 0; i < 2'000; ++i) ASSERT_TRUE(log->record({.allowed = false, .address = "192.0.2.1"}).ok());
  ASSERT_TRUE(log->record({.principal = "user:bo", .allowed = false}).ok());
  log.reset();
  EXPECT_EQ(verify().records, RefusalLimit::kPerPrincipal + 2);
  const Value report = *audit_report(view(), 0, time_ms_ + 1);
  std::int64_t refusals = 0;
  for (const Value& row : report.find("failed_attempts")->as_list()) refusals += row.int_or("count", 0);
  EXPECT_EQ(refusals, 2'001);
}

TEST_F(AuditTest, ARecordThatArrivesLateHidesNoRole) {
  const auto log = open();
  const std::int64_t from_ms = time_ms_;
  for (const char* role : {"admin", "viewer", "operator"}) {
    const Value details(Value::Map{{"principal", "bo"}, {"roles", Value::List{role}}});
    ASSERT_TRUE(log->record({.action = "account.update", .details = details}).ok());
    --time_ms_;
  }
  const Value report = *audit_report(view(), from_ms, from_ms + 1);
  EXPECT_EQ(to_json(*report.find("who_could")), R"([{"principal":"bo","roles":["admin","viewer"]}])");
}

TEST_F(AuditTest, AReportKnowsWhoCouldFromBeforeItsPeriod) {
  const auto log = open();
  for (const char* role : {"admin", "viewer", "operator", "auditor"}) {
    const Value details(Value::Map{{"principal", "<b>"}, {"roles", Value::List{role}}});
    ASSERT_TRUE(log->record({.action = "account.update", .details = details}).ok());
    ++time_ms_;
  }
  const Value report = *audit_report(view(), time_ms_ - 2, time_ms_ - 1);
  EXPECT_EQ(to_json(*report.find("who_could")), R"([{"principal":"<b>","roles":["operator","viewer"]}])");
  EXPECT_THAT(audit_report_html(report), HasSubstr("<td>&lt;b&gt;</td><td>operator, viewer</td>"));
}

}  // namespace
}  // namespace ez::security
