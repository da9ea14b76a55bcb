#include "checks/probes/review_memory.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>

#include "base/ascii.h"
#include "base/json.h"
#include "base/sha256.h"
#include "base/value_members.h"
#include "checks/hunks/program_text.h"
#include "checks/probes/search_progress.h"
#include "checks/reading/check_text.h"
#include "checks/results/report_files.h"
#include "git/workspace/object_cache.h"
#include "languages/syntax/tree.h"
#include "sandbox/files.h"
#include "verdict/review.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxRememberedReviews = 100;
constexpr std::size_t kMaxDismissals = 10'000;
constexpr std::size_t kFindingKeyDigits = 16;
constexpr int kMaxFaultsOfLine = 8;

std::string reviews_folder(const Git& git) { return git.common_dir() + "/ez/reviews"; }
std::string dismissals_folder(const Git& git) { return git.common_dir() + "/ez/dismissed"; }
std::string review_file_name(const std::string& change) { return sha256_hex(change).substr(0, 24) + ".json"; }

std::string text_at_commit(const Git& git, const std::string& commit, const std::string& path) {
  return read_blob(git, commit + ":" + path, languages::kMaxSourceBytes).value_or("");
}

std::string_view line_in(const std::vector<std::string_view>& lines, std::int64_t number) {
  return number >= 1 && number <= std::ssize(lines) ? strip(lines[static_cast<std::size_t>(number - 1)]) : "";
}

// To the nearest line with the same text. False: there is none.
bool follow_line(const Git& git, const std::string& from, const std::string& to, verdict::Location& place) {
  const std::string before = text_at_commit(git, from, place.file),
                    after = text_at_commit(git, to, place.file);
  if (before == after || place.line == 0) return true;
  const std::string_view wanted = line_in(lines_of(before), place.line);
  const std::vector<std::string_view> lines = lines_of(after);
  for (std::int64_t distance = 0; !wanted.empty() && distance < place.line + std::ssize(lines); ++distance) {
    for (const std::int64_t line : {place.line + distance, place.line - distance}) {
      if (line_in(lines, line) != wanted) continue;
      place.end_line = place.line = line;
      return true;
    }
  }
  place.end_line = place.line = std::min(place.line, std::ssize(lines));
  return false;
}

RememberedReview read_remembered(const std::string& path) {
  const Result<std::string> text = read_file(path, kMaxRememberedBytes);
  return remembered_in(parsed_or_null(text.ok() ? *text : ""));
}

// The latest first.
std::vector<std::string> remembered_files(const Git& git) {
  const std::string folder = reviews_folder(git) + "/";
  std::multimap<std::int64_t, std::string, std::greater<>> by_time;
  for (const std::string& name : list_files(folder, 2 * kMaxRememberedReviews).files) {
    if (name.ends_with(".json")) by_time.emplace(changed_at_ns(folder + name), folder + name);
  }
  std::vector<std::string> paths;
  for (const auto& [time, path] : by_time) paths.push_back(path);
  return paths;
}

bool is_about_lines(const Finding& finding) {
  return verdict::quotes_reviewer(finding) || finding.kind == "lines_not_covered";
}

enum class KeyOf { kLine, kFault };

std::string finding_key(const Git& git, const std::string& commit, const Finding& finding, KeyOf scope) {
  const bool is_at_lines = is_about_lines(finding);
  // A claim stays the same one when it is confirmed later.
  std::string about = (finding.kind.starts_with("probe_") ? "probe" : finding.kind) + "\n" + finding.lines;
  for (const std::string& test : finding.tests) about += "\n" + test;
  if (scope == KeyOf::kLine) {
    if (finding.place().line == 0) about += "\n" + finding.text;
    if (finding.probe && finding.locations.empty()) about += finding.probe->script;
  } else if (finding.probe) {
    about += "\n" + finding.probe->script;
  } else if (verdict::quotes_reviewer(finding) ||
             (is_at_lines ? finding.place().line == 0 : finding.lines.empty())) {
    about += "\n" + finding.text;
  }
  for (const verdict::Location& place : finding.locations) {
    about += "\n" + place.file;
    const std::string text = text_at_commit(git, commit, place.file);
    if (!is_at_lines && finding.lines.empty() && finding.severity == verdict::Severity::kReview)
      about += text;
    const std::vector<std::string_view> lines = lines_of(text);
    const std::int64_t last = std::min(std::max(place.line, place.end_line), std::ssize(lines));
    if (scope == KeyOf::kFault && is_at_lines && place.line > 0 && place.line <= last) {
      const ProgramText program(place.file, text);
      const auto line = static_cast<std::size_t>(place.line);
      if (const ProgramText::Block* function = program.block_around({line - 1, line}))
        about += function->name;
    }
    for (std::int64_t at = place.line; is_at_lines && at <= last; ++at)
      about.append("\n").append(line_in(lines, at));
  }
  return sha256_hex(about).substr(0, kFindingKeyDigits);
}

bool is_same_fault(const Git& git, const std::string& dismissed_key, const Finding& finding) {
  const Result<std::string> words =
      read_file(dismissals_folder(git) + "/" + dismissed_key, kMaxRememberedBytes);
  if (words.ok() && *words == finding.text + "\n") return true;
  const std::optional<RememberedReview> review = review_with_finding(git, dismissed_key);
  if (!review) return false;
  const Finding& known = review->findings.front();
  return known.text == finding.text ||
         (known.probe && finding.probe && known.probe->script == finding.probe->script);
}

}  // namespace

Value remembered_value(const RememberedReview& review) {
  Value::List findings;
  for (const Finding& finding : review.findings) findings.push_back(evidence_value(finding));
  const RememberedReview::Reading& read = review.read;
  return Value::Map{
      {"change", review.change},
      {"base", review.base},
      {"commit", review.commit},
      {"of_stranger", review.of_stranger},
      {"findings", std::move(findings)},
      {"examples", trials_value(review.examples)},
      {"read", Value::Map{{"commit", read.commit},
                          {"with_fixes", read.with_fixes},
                          {"reviewer", read.reviewer},
                          {"request", read.request},
                          {"summary", read.summary},
                          {"flags_sha256", read.flags_sha256},
                          {"flag_answers", read.flag_answers},
                          {"open_points", Value::List(read.open_points.begin(), read.open_points.end())}}}};
}

RememberedReview remembered_in(const Value& stored) {
  const Value& read = member_at(stored, "read");
  const auto in = [](const Value& map, std::string_view key) { return std::string(map.string_or(key, "")); };
  RememberedReview review{in(stored, "change"), in(stored, "base"), in(stored, "commit"),
                          stored.bool_or("of_stranger", true)};
  if (!is_object_id(review.base) || !is_object_id(review.commit)) return {};
  for (const Value& finding : list_at(stored, "findings"))
    review.findings.push_back(verdict::read_finding(finding));
  review.read = {is_object_id(in(read, "commit")) ? in(read, "commit") : "",
                 in(read, "reviewer"),
                 in(read, "request"),
                 in(read, "summary"),
                 in(read, "flags_sha256"),
                 member_at(read, "flag_answers"),
                 texts_at(read, "open_points"),
                 is_object_id(in(read, "with_fixes")) ? in(read, "with_fixes") : ""};
  review.examples = read_trials(list_at(stored, "examples"));
  return review;
}

std::string key_of_finding(const Git& git, const std::string& commit, const Finding& finding) {
  return finding_key(git, commit, finding, KeyOf::kFault);
}

std::string next_finding_key(const std::string& key) { return sha256_hex(key).substr(0, key.size()); }

std::string dismissed_line_key(const Git& git, const std::string& commit, const Finding& finding,
                               std::string_view at_forge) {
  if (!is_about_lines(finding) || (at_forge.empty() && list_files(dismissals_folder(git), 1).files.empty()))
    return "";
  std::string key = finding_key(git, commit, finding, KeyOf::kLine);
  const auto is_gone = [&] { return is_dismissed(git, key) || contains(at_forge, key); };
  if (!verdict::quotes_reviewer(finding) || finding.place().line == 0) return is_gone() ? key : "";
  for (int i = 0; i < kMaxFaultsOfLine; ++i, key = next_finding_key(key)) {
    if (is_gone() && is_same_fault(git, key, finding)) return key;
  }
  return "";
}

RememberedReview last_review_of(const Git& git, const std::string& change, const std::string& commit) {
  if (change.empty()) return {};
  RememberedReview review = read_remembered(reviews_folder(git) + "/" + review_file_name(change));
  std::vector<Finding> kept;
  for (Finding& finding : review.findings) {
    const bool is_there =
        finding.locations.empty() || follow_line(git, review.commit, commit, finding.locations.front());
    if (is_there || finding.probe) kept.push_back(std::move(finding));
  }
  review.findings = std::move(kept);
  return review;
}

std::optional<RememberedReview> review_with_finding(const Git& git, std::string_view key) {
  for (const std::string& path : key.empty() ? std::vector<std::string>() : remembered_files(git)) {
    RememberedReview review = read_remembered(path);
    std::erase_if(review.findings, [&](const Finding& finding) { return finding.key != key; });
    if (!review.findings.empty()) return review;
  }
  return std::nullopt;
}

Status remember_review(const Git& git, const RememberedReview& review) {
  EZ_TRY(make_folders(reviews_folder(git)));
  EZ_TRY(write_file(reviews_folder(git) + "/" + review_file_name(review.change),
                    to_json(remembered_value(review)) + "\n"));
  const std::vector<std::string> all = remembered_files(git);
  std::error_code kept;
  for (std::size_t i = kMaxRememberedReviews; i < all.size(); ++i) std::filesystem::remove(all[i], kept);
  return {};
}

bool is_dismissed(const Git& git, const std::string& key) {
  return !key.empty() && is_alphanumeric_or(key, "") &&
         changed_at_ns(dismissals_folder(git) + "/" + key) >= 0;
}

Status set_dismissed(const Git& git, const Finding& finding, bool dismissed) {
  if (!verdict::may_be_dismissed(finding) || !is_alphanumeric_or(finding.key, ""))
    return Error(Code::InvalidArgument, "a " + finding.label + " cannot be dismissed");
  const std::string folder = dismissals_folder(git), path = folder + "/" + finding.key;
  if (!dismissed) {
    std::error_code failed;
    std::filesystem::remove(path, failed);
    return failed ? system_error(Code::IoFailed, Code::DiskFull, path, failed.value()) : Status();
  }
  EZ_TRY(make_folders(folder));
  if (list_files(folder, kMaxDismissals).files.size() >= kMaxDismissals)
    return Error(Code::InvalidArgument, "this clone has too many dismissed findings",
                 "Delete old files in " + folder + ".");
  return write_file(path, finding.text + "\n");
}

}  // namespace ez::agents::checks
