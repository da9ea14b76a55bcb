#include "cli/review_rows.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/ascii.h"
#include "base/split.h"
#include "cli/review_lines.h"
#include "cli/text.h"
#include "verdict/brief.h"
#include "verdict/labels.h"

namespace ez::cli {
namespace {

constexpr std::size_t kFindingMargin = 3;  // lines on each side
constexpr std::size_t kMaxTitleColumns = 40;
constexpr std::ptrdiff_t kProbeEndLines = 3;
constexpr std::size_t kMaxPlainLines = 24, kMaxPlainNoteLines = 8, kMaxPlainFiles = 40,
                      kMaxPlainColumns = 400, kMaxPlainWholeFindings = 3;

std::string lines_counted(std::int64_t added, std::int64_t removed) {
  return "+" + std::to_string(added) + " -" + std::to_string(removed);
}

void add_text_rows(ReviewRows& rows, const ReviewRow& title, std::string_view text, std::size_t most) {
  if (strip(text).empty()) return;
  rows.push_back(title);
  for (std::string& line : split_ended(indented_lines(text, "  ", most), '\n'))
    rows.push_back({std::move(line)});
}

ReviewRow code_row(const PatchLine& line, const std::string& path, const ReviewFile* file) {
  if (line.sign == '@' || line.sign == '\\') return {printable(line.text), "36", file};
  const std::string number = std::to_string(line.sign == '-' ? line.old_line : line.line);
  std::string text = padded("", kCodeGutter - 2 - std::min(number.size(), kCodeGutter - 2)) + number + " ";
  for (const char c : line.text) text.append(c == '\t' ? 4 : 1, c == '\t' ? ' ' : c);
  if (text.ends_with('\r')) text.pop_back();
  return {printable(text),
          line.sign == '+'   ? "32"
          : line.sign == '-' ? "31"
                             : "",
          file, printable(path) + (line.sign == '-' ? ", removed line " : ":") + number};
}

std::vector<PatchLine> lines_of_file(const ReviewContent& review, const ReviewFile& file) {
  if (file.patch || file.binary || !review.load_patch) return patch_lines(file.patch.value_or(""));
  return patch_lines(review.load_patch(file.path).value_or(""));
}

ReviewRows location_rows(const ReviewContent& review, const verdict::Finding& finding,
                         const verdict::Location& location) {
  const ReviewFile* file = review.find(location.file, finding.task);
  const auto lines = file == nullptr ? std::vector<PatchLine>() : lines_of_file(review, *file);
  ReviewRows rows;
  std::size_t next = 0;
  for (const std::size_t at : lines_of_finding(lines, finding, location)) {
    std::size_t from = at;
    while (from > next && at - from < kFindingMargin && lines[from - 1].sign != '@') --from;
    if (from > next && !rows.empty()) rows.push_back({"    …", "", file});
    for (next = std::max(next, from);
         next < lines.size() && next <= at + kFindingMargin && lines[next].sign != '@'; ++next)
      rows.push_back(code_row(lines[next], location.file, file));
  }
  if (rows.empty() && &location == finding.locations.data()) {
    std::int64_t line = finding.first_line;
    for (const std::string& text : split_ended(finding.lines, '\n'))
      rows.push_back(code_row({' ', line++, 0, " " + text}, location.file, file));
  }
  rows.insert(
      rows.begin(),
      {printable(location.file) + (location.line > 0 ? ":" + std::to_string(location.line) : ""), "1", file});
  return rows;
}

// The end of each output goes above the lines of code, so that one screen has all three. Gives what goes
// below.
ReviewRows add_probe_rows(ReviewRows& rows, const verdict::Probe& probe, bool is_fixed, std::size_t most) {
  ReviewRows below;
  const auto add = [&](const std::string& when, const verdict::ProbeRun& ran) {
    if (ran.status < 0 && ran.output.empty()) return;
    const std::string result = ran.status == 0 ? "passes" : "fails";
    std::vector<std::string> lines = split_ended(strip(ran.output), '\n');
    if (std::ssize(lines) > kProbeEndLines + 1) {
      add_text_rows(below, {when + ", from the start:", "1"}, ran.output, most);
      lines.erase(lines.begin() + 1, lines.end() - kProbeEndLines);
      lines[0] = "…";
    }
    add_text_rows(rows, {when + ", the probe " + result + ":", ran.status == 0 ? "32;1" : "31;1"},
                  lines.empty() ? "(no output)" : join_texts(lines, "\n"), most);
  };
  add("Before the change", probe.before);
  add(is_fixed ? "Before the fix" : "After the change", probe.after);
  add_text_rows(rows, {"The author disputes it:", "1"}, probe.dispute, most);
  add_text_rows(below, {"The probe:", "1"}, probe.script, most);
  return below;
}

std::string review_files_text(const ReviewContent& review) {
  std::string out;
  std::set<std::string> groups;
  std::size_t named = 0;
  for (const ReviewFile& file : review.files) {
    if (groups.insert(file.group).second) out += group_title(review.files, file.group) + "\n";
    if (!file.folded && ++named <= kMaxPlainFiles)
      out += "  " + clipped(file_title(file), kMaxPlainColumns) + "\n";
    if (!file.folded && named == kMaxPlainFiles + 1) out += "  …\n";
  }
  return out;
}

std::string review_commands_text(const ReviewContent& review) {
  std::vector<std::vector<std::string>> rows;
  const auto add = [&](const std::string& command, const std::string& effect) {
    rows.push_back({"", printable(command), effect});
  };
  const std::string& run = review.run;
  const std::string& job = review.job.run == run || review.job.review == run ? review.job.id : run;
  if (!review.head.empty())
    add("git diff " + review.base.substr(0, 12) + " " + review.head.substr(0, 12), "shows the whole change");
  if (review.kind == "review" && (review.state == "cancelled" || review.state == "failed"))
    add("ez retry " + run, "goes on with the review");
  for (const auto& [action, effect] :
       {std::pair("fix", "has an agent fix that finding"), {"dismiss", "leaves it out of later reviews"}}) {
    const auto first = std::ranges::find_if(review.findings, [&](const verdict::Finding& one) {
      return review.offers(action, one) && !review.dismissed.contains(one.key);
    });
    if (first != review.findings.end())
      add("ez review " + run + " --" + action + " " +
              finding_key(static_cast<std::size_t>(first - review.findings.begin())),
          effect);
  }
  for (const std::string& task : review.waiting) {
    add("ez approve " + run + " " + task, "accepts it");
    if (!review.held_work().empty()) add("ez retry " + run + " " + task + " -m TEXT", "sends it back");
  }
  const std::string when = review.waiting.empty() ? "" : ", once it is accepted";
  const bool is_unchecked = review.verdict.outcome == verdict::Outcome::kNotChecked;
  if (review.offers("apply"))
    add("ez apply " + job + (is_unchecked ? " --unchecked" : ""),
        review.job.drops_lines    ? "shows those lines, and asks"
        : review.kind == "review" ? "applies the fix"
                                  : "brings it into your branch" + when);
  if (review.offers("pull_request")) add("ez pr " + run, "opens a pull request" + when);
  if (review.offers("send_back") && review.held_work().empty() &&
      (review.kind == "job" || !review.authors.empty())) {
    add(review.kind == "goal"  ? "ez goal change " + run + " TEXT"
        : review.kind == "job" ? "ez do --run " + (review.job.kind == "review" ? run : job) + " TEXT"
                               : "ez retry " + run + " " + review.authors[0] + " --redo -m TEXT",
        "sends it back");
  }
  if (review.offers("discard"))
    add(is_over(review.state) ? "ez discard " + job : "ez cancel " + run, "discards it");
  if (review.offers("undo")) add("ez undo " + job, "takes that back");
  return table_text(rows);
}

}  // namespace

char finding_key(std::size_t index) {
  constexpr std::string_view kKeys = "123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  return index < kKeys.size() ? kKeys[index] : '-';
}

std::string review_title(const ReviewContent& review) {
  return printable(verdict::join_present({review.job.id, clipped(review.title, kMaxTitleColumns)}, " ") +
                   ": " + review.heading);
}

ReviewRow finding_row(const ReviewContent& review, std::size_t index) {
  using enum verdict::Severity;
  std::size_t width = 0;
  for (const verdict::Finding& one : review.findings) width = std::max(width, one.label.size());
  const verdict::Finding& finding = review.findings[index];
  return {finding_key(index) + printable((finding.severity == kReview ? "! " : "  ") +
                                         padded(finding.label, width) + "  " + finding.subject),
          finding.severity == kReview    ? "31;1"
          : finding.severity == kWarning ? "35"
                                         : ""};
}

std::string file_title(const ReviewFile& file) {
  const std::string how = file.status == "A"      ? ", new"
                          : file.status == "D"    ? ", deleted"
                          : file.old_path.empty() ? ""
                                                  : ", was " + file.old_path;
  return printable(file.path + "  " + (file.binary ? "binary" : lines_counted(file.added, file.removed)) +
                   how);
}

std::string group_title(const std::vector<ReviewFile>& files, const std::string& group) {
  return printable(group) + ", " +
         verdict::count_of(std::ranges::count(files, group, &ReviewFile::group), "file");
}

ReviewRows summary_rows(const ReviewContent& review, std::size_t most) {
  ReviewRows rows{
      {printable(review.dismissed.empty() && (review.kind != "review" || review.job.status != "applied") &&
                         review.verdict.outcome != verdict::Outcome::kPending
                     ? review.verdict.headline()
                     : review.heading),
       "1"}};
  if (review.kind == "review" &&
      std::ranges::count(review.findings, "probe_fixed", &verdict::Finding::kind) > 0)
    rows.push_back({"Before the fix:"});
  for (const std::string& line : review.state == "cancelled" ? review.brief : review.verdict.lines())
    rows.push_back({"  " + printable(line)});
  if ((review.job.status == "failed" || review.job.drops_lines) && review.job.run == review.run)
    rows.push_back({"  " + printable(review.job.note)});
  std::ranges::move(story_rows(review, most), std::back_inserter(rows));
  add_text_rows(rows, {"The reviewer says:", "1"}, review.review_summary, most);
  return rows;
}

ReviewRows finding_rows(const ReviewContent& review, std::size_t index, std::size_t most) {
  const verdict::Finding& finding = review.findings[index];
  ReviewRows rows{finding_row(review, index)};
  // A subject that is the beginning of the text gives way to it.
  if (finding.subject.ends_with("…"))
    rows[0].text.resize(rows[0].text.size() - printable(finding.subject).size());
  if (!finding.subject.ends_with(verdict::text_after_label(finding)))
    rows.push_back({"   " + printable(finding.text)});
  const ReviewRows below = finding.probe
                               ? add_probe_rows(rows, *finding.probe, finding.kind == "probe_fixed", most)
                               : ReviewRows();
  std::size_t room = most * 2;
  for (const verdict::Location& location : finding.locations) {
    const ReviewRows lines = location_rows(review, finding, location);
    if (rows[0].file == nullptr) rows[0].file = lines[0].file;
    const std::size_t shown = std::min({lines.size() - 1, most, room});
    room -= shown;
    std::copy_n(lines.begin(), shown + 1, std::back_inserter(rows));
    if (shown > 0 && shown + 1 < lines.size())
      rows.push_back({"    … and " + std::to_string(lines.size() - shown - 1) + " more", "", lines[0].file,
                      lines[shown].place});
  }
  rows.insert(rows.end(), below.begin(), below.end());
  add_text_rows(rows, {"To repeat it:", "1"}, finding.command, most);
  return rows;
}

ReviewRows file_rows(const ReviewContent& review, const ReviewFile& file) {
  const std::vector<PatchLine> lines = lines_of_file(review, file);
  std::map<std::size_t, std::set<std::size_t>> findings;  // by their first line
  for (std::size_t i = 0; i < review.findings.size(); ++i) {
    for (const verdict::Location& location : review.findings[i].locations) {
      if (location.file != file.path && location.file != file.old_path) continue;
      const auto found = lines_of_finding(lines, review.findings[i], location);
      findings[found.empty() ? 0 : found[0]].insert(i);
    }
  }
  ReviewRows rows{{file_title(file), "1", &file}};
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (const auto here = findings.find(i); here != findings.end()) {
      for (const std::size_t index : here->second) rows.emplace_back(finding_row(review, index)).file = &file;
    }
    rows.push_back(code_row(lines[i], file.path, &file));
  }
  if (lines.empty() && file.added + file.removed > 0)
    rows.push_back({"Its patch could not be loaded; `git diff` shows it.", "", &file});
  return rows;
}

ReviewRows value_rows(const verdict::Finding& finding) {
  if (!finding.probe || finding.severity != verdict::Severity::kReview) return {};
  const auto last_line = [](const verdict::ProbeRun& ran) {
    const std::string_view text = strip(ran.output, "\r\n");
    return text.empty() ? (ran.status == 0 ? "passes" : "fails")
                        : printable(text.substr(text.rfind('\n') + 1));
  };
  ReviewRows rows{{"     now     " + last_line(finding.probe->after), "31"}};
  if (finding.probe->before.status == 0)
    rows.insert(rows.begin(), {"     before  " + last_line(finding.probe->before)});
  return rows;
}

ReviewRows story_rows(const ReviewContent& review, std::size_t most) {
  ReviewRows rows;
  const JobRow& job = review.job;
  if (job.review == review.run && job.run != review.run && job.is_open())
    rows.push_back({printable(verdict::join_present({job.note, job.size}, ", ") + "; `ez diff " + job.id +
                              "` shows it."),
                    "32"});
  add_text_rows(rows, {"The author says:", "1"}, review.summary, most);
  for (const std::string& message : review.messages) {
    for (std::string& line : split_ended(indented_lines(message, "", most), '\n'))
      rows.push_back({std::move(line), "36"});
  }
  return rows;
}

ReviewRows diff_rows(const ReviewContent& review, std::size_t most) {
  const bool fits = static_cast<std::size_t>(review.added + review.removed) <= most;
  ReviewRows rows;
  for (const ReviewFile& file : review.files) {
    if (fits) std::ranges::move(file_rows(review, file), std::back_inserter(rows));
    if (!fits && rows.size() < kMaxPlainLines) rows.push_back({file_title(file)});
  }
  if (const std::int64_t more = review.more_files + (fits ? 0 : std::ssize(review.files) - std::ssize(rows));
      more > 0)
    rows.push_back({"and " + verdict::count_of(more, "file") + " more"});
  return rows;
}

std::string rows_text(const ReviewRows& rows, const FrameLimits& limits) {
  std::string out;
  for (const ReviewRow& row : rows) out += colored(row.text, row.color, limits) + "\n";
  return out;
}

std::string review_text(const ReviewContent& review) {
  std::string out = printable(verdict::join_present({review.job.id, review.title}, " "));
  if (!review.files.empty())
    out += ": " + verdict::count_of(std::ssize(review.files) + review.more_files, "file") + ", " +
           lines_counted(review.added, review.removed);
  out += review.applied ? "; applied\n" : "\n";
  const auto add = [&](const ReviewRows& rows) {
    for (const ReviewRow& row : rows) out += clipped(row.text, kMaxPlainColumns) + "\n";
    out += "\n";
  };
  ReviewRows list;
  for (std::size_t i = 0; i < review.findings.size(); ++i) {
    list.push_back(finding_row(review, i));
    if (review.dismissed.contains(review.findings[i].key)) list.back().text += " (dismissed)";
  }
  add(list);
  add(summary_rows(review, review.files.empty() ? SIZE_MAX : 3 * kMaxPlainLines));
  for (std::size_t i = 0; i < review.findings.size(); ++i) {
    const bool is_short =
        i >= kMaxPlainWholeFindings || review.findings[i].severity == verdict::Severity::kNote;
    const ReviewRows rows = finding_rows(review, i, is_short ? kMaxPlainNoteLines : kMaxPlainLines);
    if (rows.size() > 1) add(rows);
  }
  return out + review_files_text(review) + "\n" + review_commands_text(review);
}

}  // namespace ez::cli
