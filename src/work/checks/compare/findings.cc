#include "checks/compare/findings.h"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "base/ascii.h"
#include "base/json.h"
#include "base/shortened.h"
#include "base/value_fields.h"
#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxFindingText = 400;
constexpr std::size_t kRoomForOneFlag = 500;
constexpr std::size_t kMaxExcerpts = 10;
constexpr std::size_t kExcerptBytes = 2'400;  // of all

// A flag without parts stands for itself.
std::vector<std::span<const Finding>> parts_by_kind(const std::vector<Finding>& findings) {
  std::vector<std::span<const Finding>> groups;
  for (const Finding& finding : findings) {
    if (finding.parts.empty()) groups.emplace_back(&finding, 1);
    for (auto at = finding.parts.begin(); at != finding.parts.end(); at += std::ssize(groups.back())) {
      const auto differs = [&](const Finding& part) { return part.kind != at->kind; };
      groups.emplace_back(at, std::find_if(at, finding.parts.end(), differs));
    }
  }
  return groups;
}

}  // namespace

std::vector<std::string> listed_names(const std::vector<std::string>& names) {
  return read_fields<std::vector<std::string>>(name_values(names));
}

Finding flag_at(std::string kind, std::string text, const std::string& file, std::int64_t line) {
  Finding flag{std::move(kind), verdict::Severity::kReview, "", std::move(text)};
  if (!file.empty()) flag.locations.push_back({file, line});
  return flag;
}

Finding shortened_finding(const Finding& finding) {
  Finding out{finding.kind,      finding.severity, "", shortened(finding.text, kMaxFindingText),
              finding.locations, finding.tests};
  out.key = finding.key;
  for (verdict::Location& place : out.locations) place.file = shortened(place.file, kMaxFindingText);
  for (std::string& test : out.tests) test = shortened(test, kMaxFindingText);
  return out;
}

Finding finding_of_parts(std::string text, std::vector<Finding> parts) {
  Finding whole = parts.front();
  whole.text = std::move(text);
  whole.parts = std::move(parts);
  return whole;
}

std::vector<std::string> finding_texts(const std::vector<Finding>& findings) {
  std::vector<std::string> texts;
  std::ranges::transform(findings, std::back_inserter(texts), &Finding::text);
  return texts;
}

std::vector<Finding> listed_findings(const std::vector<Finding>& findings, std::size_t room) {
  std::vector<Finding> values;
  const std::vector<std::span<const Finding>> groups = parts_by_kind(findings);
  std::size_t flags_left = groups.size();
  for (const std::span<const Finding> parts : groups) {
    for (std::size_t count = 1; count <= parts.size(); ++count) {
      Finding part = parts[count - 1];
      const bool is_last = count == kMaxListedNames || room < (flags_left + 2) * kRoomForOneFlag;
      if (is_last && count < parts.size())
        part.text += " and " + std::to_string(parts.size() - count) + " more";
      Finding value = shortened_finding(part);
      const std::size_t bytes = to_json(evidence_value(value)).size() + 1;
      if (bytes > room) return values;
      room -= bytes;
      values.push_back(std::move(value));
      if (is_last) break;
    }
    --flags_left;
  }
  return values;
}

std::string excerpt_of_lines(std::string_view lines, std::size_t max_bytes) {
  const std::string text = shortened(lines, max_bytes);
  if (lines.size() <= max_bytes) return text;
  const std::size_t head = lines.rfind('\n', max_bytes / 2) + 1;
  const std::size_t tail = lines.find('\n', lines.size() - max_bytes / 2) + 1;
  if (head == 0 || tail <= head || tail == lines.size()) return text;
  return shortened(lines.substr(0, head), max_bytes) + "[… " +
         std::to_string(std::ranges::count(lines.substr(head, tail - head), '\n')) + " lines left out …]\n" +
         shortened(lines.substr(tail), max_bytes);
}

std::string flagged_lines(const std::vector<Finding>& findings) {
  std::vector<const Finding*> shown;
  // Flags take turns, so that many tests of one do not hide another.
  for (std::size_t turn = 0; turn < kMaxExcerpts; ++turn) {
    for (const std::span<const Finding> parts : parts_by_kind(findings)) {
      if (turn >= parts.size() || shown.size() == kMaxExcerpts) continue;
      const Finding& part = parts[turn];
      const auto is_same = [&](const Finding* other) {
        return other->test() == part.test() && other->lines == part.lines;
      };
      if (!part.lines.empty() && std::ranges::none_of(shown, is_same)) shown.push_back(&part);
    }
  }
  std::string out;
  for (const Finding* part : shown) {
    const std::size_t name = part->test().find("::");
    const std::string place = part->place().file + ":" + std::to_string(part->place().line) +
                              (name == std::string::npos ? "" : " " + part->test().substr(name + 2));
    out += "--- " + shortened(place, kMaxFindingText) + "\n" +
           excerpt_of_lines(part->lines, kExcerptBytes / shown.size());
  }
  return out;
}

std::string hunks_beyond(std::string_view diff, std::string_view shown) {
  const std::vector<std::string_view> shown_lines = lines_of(shown);
  const std::set<std::string_view> known(shown_lines.begin(), shown_lines.end());
  std::string out, heading, hunk;
  bool is_news = false;
  const auto end_hunk = [&] {
    if (std::exchange(is_news, false)) out += std::exchange(heading, "") + hunk;
    hunk.clear();
  };
  const std::vector<std::string_view> lines = lines_of(diff);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const std::string_view line = lines[i];
    const bool is_heading =
        line.starts_with("--- ") && i + 1 < lines.size() && lines[i + 1].starts_with("@@ ");
    if (is_heading || line.starts_with("@@ ")) end_hunk();
    if (is_heading) heading.clear();
    (is_heading ? heading : hunk).append(line) += '\n';
    const bool is_change = !is_heading && (line.starts_with('-') || line.starts_with('+'));
    is_news = is_news || (is_change && !strip(line.substr(1)).empty() && !known.contains(line));
  }
  end_hunk();
  return out;
}

}  // namespace ez::agents::checks
