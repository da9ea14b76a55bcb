#include "checks/reading/coverage.h"

#include <algorithm>

#include "base/re2_text.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

struct MeasuredFile {
  const std::set<std::int64_t>* watched = nullptr;
  std::map<std::int64_t, bool> has_run{};  // by line; one without code is missing
  std::string unit{};                      // what is loaded as a whole: itself, or its package in Go
  bool is_incomplete = false;

  void count(std::int64_t first, std::int64_t last, std::int64_t runs) {
    for (auto at = watched->lower_bound(first); at != watched->end() && *at <= last; ++at)
      has_run[*at] = has_run[*at] || runs > 0;
  }
};
using MeasuredFiles = std::map<std::string_view, MeasuredFile>;

// Go puts the name of its module before a path, others may put the workspace there.
MeasuredFile* measured_file(MeasuredFiles& files, std::string_view named, bool in_module) {
  for (const std::string_view prefix : {"/workspace/", "./"}) {
    if (named.starts_with(prefix)) named.remove_prefix(prefix.size());
  }
  while (in_module && !files.contains(named) && contains(named, "/"))
    named.remove_prefix(named.find('/') + 1);
  const auto found = files.find(named);
  return found == files.end() ? nullptr : &found->second;
}

}  // namespace

verdict::CoverageEvidence Coverage::evidence() const {
  verdict::CoverageEvidence out{covered + std::ssize(missed), covered};
  for (const verdict::Location& place : missed) {
    if (out.gaps.size() < kMaxListedNames) out.gaps.push_back(place.file + ":" + std::to_string(place.line));
  }
  return out;
}

std::optional<Coverage> coverage_of(std::string_view report, const WatchedLines& lines) {
  static const RE2 kLcovLine(R"(^DA:(\d+),(\d+))");
  static const RE2 kGoBlock(R"((.+\.go):(\d+)\.\d+,(\d+)\.\d+ \d+ (\d+))");
  MeasuredFiles files;
  for (const auto& [path, numbers] : lines) files[path] = {&numbers};
  std::set<std::string> loaded;
  MeasuredFile* current = nullptr;
  for (const std::string_view line : lines_of(report)) {
    std::int64_t first = 0, last = 0, runs = 0;
    if (line.starts_with("SF:")) {
      current = measured_file(files, line.substr(3), false);
      if (current != nullptr && current->unit.empty()) current->unit = line;
    } else if (line.starts_with("DA:")) {
      if (current == nullptr || !RE2::PartialMatch(re2_text(line), kLcovLine, &first, &runs)) continue;
      current->count(first, first, runs);
      if (runs > 0) loaded.insert(current->unit);
    } else if (line == "ez:incomplete" && current != nullptr) {
      current->is_incomplete = true;
    } else if (std::string path; RE2::FullMatch(re2_text(line), kGoBlock, &path, &first, &last, &runs)) {
      const std::string package = path.substr(0, path.rfind('/') + 1);
      if (runs > 0) loaded.insert(package);
      MeasuredFile* file = measured_file(files, path, true);
      // Two packages may have files of one name, of which only one is watched.
      if (file == nullptr) continue;
      file->is_incomplete = file->is_incomplete || (!file->unit.empty() && file->unit != package);
      file->unit = package;
      file->count(first, last, runs);
    }
  }
  Coverage out;
  for (const auto& [path, file] : files) {
    if (file.is_incomplete || !loaded.contains(file.unit)) continue;
    for (const auto& [number, has_run] : file.has_run) {
      if (has_run) ++out.covered;
      if (!has_run) out.missed.push_back({std::string(path), number, number});
    }
  }
  if (out.covered == 0 && out.missed.empty()) return std::nullopt;
  return out;
}

}  // namespace ez::agents::checks
