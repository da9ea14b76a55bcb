#include "checks/results/report_files.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "base/json.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/results/junit_reader.h"
#include "checks/results/output_reader.h"
#include "languages/ecosystem.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxReportFiles = 20'000;
constexpr std::size_t kMaxSearchedEntries = 50'000;

class ReportPieces {
 public:
  explicit ReportPieces(int fd) : fd_(fd) {}
  std::string_view next() {
    const ssize_t size =
        at_ > kMaxReportBytes ? 0 : ::pread(fd_, buffer_.data(), buffer_.size(), static_cast<off_t>(at_));
    const std::string_view piece(buffer_.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
    at_ += piece.size();
    return piece;
  }
  void rewind() { at_ = 0; }
  [[nodiscard]] Status fits() const {
    if (static_cast<std::size_t>(::lseek(fd_, 0, SEEK_END)) <= kMaxReportBytes) return {};
    return Error(Code::PayloadTooLarge,
                 "it is larger than " + std::to_string(kMaxReportBytes >> 20) + " MiB");
  }

 private:
  const int fd_;
  std::size_t at_ = 0;
  std::string buffer_ = std::string(std::size_t{64} * 1024, '\0');
};

}  // namespace

std::vector<std::string> report_candidates(const std::string& tree, std::string_view commands) {
  static const RE2 kNamed(R"((?:\./|/workspace/)?(\w[\w./-]*\.(?:xml|tap|jsonl?)))");
  static const RE2 kUsual(R"((?i).*(?:junit|report|result|test).*\.xml|.*\.tap)");
  static const RE2 kFolder("(?:^|/)(?:" + languages::pattern_of_all(&languages::Ecosystem::report_folders) +
                           ")$");
  static const RE2 kModules(languages::pattern_of_all(&languages::Ecosystem::reports_in_modules));
  static const auto caches = languages::list_of_all(&languages::Ecosystem::caches);
  std::set<std::string> found;
  for (const std::string_view word : words_of(commands, " \t\r\n;&|()<>\"'=:,")) {
    if (std::string path; RE2::FullMatch(re2_text(word), kNamed, &path) && !contains(path, ".."))
      found.insert(path);
  }
  const bool has_modules = RE2::PartialMatch(re2_text(commands), kModules);
  std::vector<std::string> folders{""};
  std::size_t seen = 0;
  for (std::size_t i = 0; i < folders.size(); ++i) {
    std::error_code failed;
    for (std::filesystem::directory_iterator entry(tree + "/" + folders[i], failed), end;
         !failed && entry != end && ++seen < kMaxSearchedEntries && found.size() < kMaxReportFiles;
         entry.increment(failed)) {
      const std::string name = entry->path().filename();
      const std::string path = folders[i] + name;
      if (entry->is_symlink(failed)) continue;
      if (!entry->is_directory(failed)) {
        if (RE2::FullMatch(path, kUsual)) found.insert(path);
      } else if (RE2::PartialMatch(path, kFolder) ||
                 (has_modules && std::ranges::count(path, '/') < 3 && name != "src" &&
                  !languages::fits_any(caches, name) && !name.starts_with('.') &&
                  !contains(path, "target/") && !contains(path, "build/"))) {
        folders.push_back(path + "/");
      }
    }
  }
  return {found.begin(), found.end()};
}

std::int64_t changed_at_ns(const std::string& path) {
  struct stat info {};
  return ::lstat(path.c_str(), &info) == 0 ? info.st_ctim.tv_sec * 1'000'000'000 + info.st_ctim.tv_nsec : -1;
}

Status read_report(const std::string& folder, const std::string& name, std::int64_t since_ns,
                   const TestCollector::Mask& mask, TestCollector& out) {
  const auto file = open_beneath(folder, name);
  if (!file.ok()) return {};
  ReportPieces pieces(file->get());
  const std::string_view head = pieces.next();
  static const RE2 kLookalike(languages::pattern_of_all(&languages::Ecosystem::report_lookalikes));
  const bool is_xml = name.ends_with(".xml");
  const bool is_report =
      is_xml ? (contains(head, "<testsuite") && !RE2::PartialMatch(re2_text(head), kLookalike)) ||
                   contains(name, "junit")
             : name.ends_with(".tap") || (contains(head, "\"Action\"") && contains(head, "\"Package\""));
  if (!is_report) return {};
  if (changed_at_ns(folder + "/" + name) <= since_ns)
    return Error(Code::InvalidArgument, "it is stale: this run of the check did not write it");
  EZ_TRY(pieces.fits());
  pieces.rewind();
  OutputReader reader(RunnerEvents::kAsTheyAre, mask);
  if (is_xml) {
    EZ_TRY(read_junit([&] { return pieces.next(); }, reader.listed));
  } else {
    LineCutter cutter;
    const auto read = [&](std::string_view line) {
      (void)(mask ? reader.read(mask(line)) : reader.read(line));
    };
    for (std::string_view piece = pieces.next(); !piece.empty(); piece = pieces.next())
      cutter.read(piece, read);
    read(cutter.rest());
    (void)reader.end();
  }
  if (!reader.listed.reported) return Error(Code::InvalidArgument, "it is malformed");
  out.take(reader.listed);
  return {};
}

Result<HookReport> read_hook_report(const std::string& folder, const std::string& name, TestCollector& out) {
  EZ_ASSIGN(const UniqueFd file, open_beneath(folder, name));
  ReportPieces pieces(file.get());
  EZ_TRY(pieces.fits());
  HookReport report;
  bool malformed = false;
  const LineCutter::Line read = [&](std::string_view line) {
    const Value record = parsed_or_null(line);
    const auto part = [&](std::size_t i) -> std::string_view {
      if (!record.is_list() || i >= record.as_list().size() || !record.as_list()[i].is_string()) return {};
      return record.as_list()[i].as_string();
    };
    const std::string_view kind = part(0);
    if (kind == "passed" || kind == "skipped") {
      out.add(part(1), part(2), kind == "passed" ? TestOutcome::kPassed : TestOutcome::kSkipped);
    } else if (kind == "failed") {
      out.add(part(1), part(2), TestOutcome::kFailed, part(3), languages::failure_kind_of(part(4)));
    } else if (kind == "begin") {
      out.reported = true;
      ++report.open;
      if (report.hooks.size() < languages::all_ecosystems().size()) report.hooks.emplace(part(1));
    } else if (kind == "end" && report.open > 0) {
      --report.open;
    } else if (kind == "broken") {
      out.results.broken = true;
    } else if (kind == "partial") {
      out.results.partial = true;
    } else if (kind == "went on") {
      ++report.went_on;
    } else {
      malformed = true;
    }
  };
  LineCutter cutter;
  for (std::string_view piece = pieces.next(); !piece.empty() && !malformed; piece = pieces.next())
    cutter.read(piece, read);
  if (malformed || !cutter.rest().empty()) return Error(Code::InvalidArgument, "it is malformed");
  return report;
}

}  // namespace ez::agents::checks
