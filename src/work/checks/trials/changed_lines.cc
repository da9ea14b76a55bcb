#include "checks/trials/changed_lines.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/split.h"
#include "checks/reading/check_text.h"
#include "checks/trials/changed_programs.h"
#include "languages/ecosystem.h"
#include "languages/syntax/query.h"
#include "languages/syntax/same_syntax.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxWatchedFiles = 100;

std::string_view whole_text(const ProgramText& program) { return program.text({0, program.size()}); }

// From 0. A marker such as `pragma: no cover` stands for the statement that begins on its line, or on the
// next.
std::set<std::size_t> unmeasured_lines(const ChangedProgram& file) {
  static const RE2 kMarker(R"((?i)pragma: ?no ?cover|\b(?:istanbul|c8|v8) ignore\b)");
  const languages::Tree tree(languages::syntax_of(file.path), whole_text(file.after));
  std::set<std::size_t> marked, lines;
  const auto leave_out = [&](const languages::Node& node) {
    for (std::size_t at = node.line, end = lines_between(node, node).end; at < end; ++at) lines.insert(at);
  };
  for (const languages::Node& node : tree.root().subtree()) {
    if (!node.is_comment || !RE2::PartialMatch(re2_text(node.text), kMarker)) continue;
    const bool stands_alone =
        node.line < file.after.size() && file.after.kind(node.line) == ProgramText::Kind::kInert;
    marked.insert(node.line + (stands_alone ? 1 : 0));
  }
  for (const languages::Node& node : tree.root().subtree()) {
    const bool is_body = node.parent == nullptr || (!node.field.empty() && node.kind == "block");
    if (node.is_named && !is_body && marked.contains(node.line)) leave_out(node);
  }
  for (const languages::Match& match :
       matches_of(tree, "unmeasured").value_or(std::vector<languages::Match>())) {
    if (const languages::Node* node = match["unmeasured"]) leave_out(*node);
  }
  return lines;
}

std::set<std::int64_t> code_lines_of(const ChangedProgram& file) {
  const std::set<std::size_t> unmeasured = unmeasured_lines(file);
  std::set<std::int64_t> lines;
  for (const LineEdit& edit : edits_of_patch(file)) {
    if (file.before.meaning(edit.before) == file.after.meaning(edit.after)) continue;
    for (std::size_t at = edit.after.begin; at < edit.after.end; ++at) {
      if (file.after.kind(at) == ProgramText::Kind::kCode && !unmeasured.contains(at) &&
          std::ranges::any_of(file.after.meaning({at, at + 1}), is_letter_or_digit))
        lines.insert(static_cast<std::int64_t>(at) + 1);
    }
  }
  return lines;
}

// Lines with only unwatched ones between them are one range.
std::vector<verdict::Location> ranges_of(const Coverage& coverage, const WatchedLines& lines) {
  constexpr std::int64_t kMostLinesBetween = 4;
  std::vector<verdict::Location> ranges;
  for (const verdict::Location& place : coverage.missed) {
    const bool continues = !ranges.empty() && ranges.back().file == place.file &&
                           place.line - ranges.back().end_line <= kMostLinesBetween &&
                           *lines.at(place.file).upper_bound(ranges.back().end_line) == place.line;
    (continues ? ranges.back() : ranges.emplace_back(place)).end_line = place.line;
  }
  return ranges;
}

}  // namespace

Result<WatchedLines> changed_code_lines(const Git& git, const WorkChanges& changes) {
  const std::vector<std::string> sources = changes.paths([](const WorkFile& file) {
    return file.role == FileRole::kSource && may_have_hunks(file.path) && !file.new_mode.empty();
  });
  WatchedLines lines;
  if (sources.empty() || sources.size() > kMaxWatchedFiles) return lines;
  EZ_ASSIGN(const Changes all, read_changes(git, changes.base(), changes.work()));
  for (const FileChange& file : all.files) {
    const auto program =
        std::ranges::count(sources, file.path) > 0 ? read_changed_program(git, file) : std::nullopt;
    if (!program ||
        languages::has_same_syntax(file.path, whole_text(program->before), whole_text(program->after)))
      continue;
    if (std::set<std::int64_t> own = code_lines_of(*program); !own.empty()) lines[file.path] = std::move(own);
  }
  return lines;
}

Result<WatchedLines> lines_to_watch(const Git& git, const WorkChanges& changes) {
  EZ_ASSIGN(const WatchedLines all, changed_code_lines(git, changes));
  WatchedLines watched;
  for (const languages::Ecosystem& one : languages::all_ecosystems()) {
    WatchedLines own = all;
    std::erase_if(own, [&](const auto& file) {
      return !languages::fits_any(words_of(one.measured_files, " "), file_name(file.first)) ||
             contains(file.first, "\n");
    });
    if (own.empty()) continue;
    if (!one.starts_programs.empty()) {
      GitCall search;
      search.arguments = {"grep", "-lzIE", "-e", std::string(one.starts_programs), changes.work(), "--"};
      EZ_ASSIGN(const ProcessOutcome found, git.run(search));
      const auto is_test = [&](const std::string& object) {
        return changes.role_of(object.substr(object.find(':') + 1)) == FileRole::kTest;
      };
      if (std::ranges::any_of(split_ended(found.out, '\0'), is_test)) continue;
    }
    watched.merge(own);
  }
  return watched;
}

void report_lines_not_run(const CheckRun& work, const WatchedLines& lines, verdict::Evidence& evidence) {
  // A suite that no runner reports on may run anything.
  const auto is_observed = [](const CheckRun& suite) { return suite.tests && !suite.left_out; };
  const std::optional<Coverage> coverage = coverage_of(work.coverage, lines);
  if (!coverage || !std::ranges::all_of(work.suites, is_observed)) return;
  evidence.coverage = coverage->evidence();
  std::vector<verdict::Location> ranges = ranges_of(*coverage, lines);
  if (ranges.empty()) return;
  std::vector<std::string> names;
  for (const verdict::Location& range : ranges) {
    names.push_back(range.file + ":" + std::to_string(range.line) +
                    (range.end_line > range.line ? "-" + std::to_string(range.end_line) : ""));
  }
  ranges.resize(std::min(ranges.size(), verdict::kMaxFindingPlaces));
  evidence.facts.push_back({"lines_not_covered", verdict::Severity::kNote, "",
                            "no test runs " + std::to_string(coverage->missed.size()) + " of the " +
                                std::to_string(evidence.coverage->changed_lines) +
                                " changed lines: " + name_list(names),
                            std::move(ranges)});
}

}  // namespace ez::agents::checks
