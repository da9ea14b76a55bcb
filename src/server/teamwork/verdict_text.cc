#include "teamwork/verdict_text.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "teamwork/markdown.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kLinkedPlaces = 3;
constexpr std::size_t kQuoteBytes = 1'000;
constexpr std::size_t kStepsBytes = 2'000;
constexpr std::size_t kQuoteColumns = 100;

// Forges do not wrap code.
std::string wrapped_block(std::string_view text) {
  std::string line = single_line(text, kQuoteBytes);
  for (std::size_t start = 0; line.size() - start > kQuoteColumns;) {
    std::size_t blank = line.rfind(' ', start + kQuoteColumns);
    if (blank == line.npos || blank < start) blank = line.find(' ', start);
    if (blank == line.npos) break;
    line[blank] = '\n';
    start = blank + 1;
  }
  return code_block(line);
}

std::string folded_text(const std::string& title, const std::string& text) {
  return text.empty() ? "" : "<details><summary>" + title + "</summary>\n\n" + text + "</details>\n\n";
}

std::string finding_title(const verdict::Finding& finding, const LineLinks& links) {
  // A worker names the kind, from which the label may be made.
  const bool is_plain = !finding.label.empty() && is_alphanumeric_or(finding.label, " ");
  std::string out = "**" + (is_plain ? single_line(finding.label, 40) : "finding") + "**";
  if (finding.severity == verdict::Severity::kReview) out += " (needs review)";
  for (std::size_t i = 0; i < std::min(finding.locations.size(), kLinkedPlaces); ++i) {
    const verdict::Location& place = finding.locations[i];
    std::string name = code_span(place.file + (place.line > 0 ? ":" + std::to_string(place.line) : ""));
    const std::string address = links(place);
    out += (i == 0 ? " at " : ", ") + (address.empty() ? name : "[" + name + "](" + address + ")");
  }
  if (finding.locations.size() > kLinkedPlaces)
    out += " and " + std::to_string(finding.locations.size() - kLinkedPlaces) + " more";
  return out + "\n\n";
}

std::string probe_run_text(const std::string& when, const verdict::ProbeRun& run) {
  if (run.status < 0 && run.output.empty()) return "";
  const std::string printed = code_block(text_end(run.output, kQuoteBytes));
  return when + ", the probe " +
         (run.status == 0 ? "passes" : "fails with status " + std::to_string(run.status)) +
         (printed.empty() ? ".\n\n" : ":\n\n" + printed);
}

std::string finding_details(const verdict::Finding& finding) {
  std::string out = wrapped_block((finding.task.empty() ? "" : finding.task + ": ") + finding.text);
  if (!finding.probe)
    return out + folded_text("To reproduce it", code_block(text_start(finding.command, kQuoteBytes)));
  const verdict::Probe& probe = *finding.probe;
  out += probe_run_text("Before", probe.before) + probe_run_text("After", probe.after);
  if (!probe.dispute.empty()) out += "The author disagrees:\n\n" + wrapped_block(probe.dispute);
  return out + folded_text("The probe", code_block(text_start(probe.script, kQuoteBytes)));
}

}  // namespace

LineLinks line_links(const forge::Project& project, const agents::RepositoryPart& part) {
  return [&project, part](const verdict::Location& place) -> std::string {
    const std::string inside = part.source.name.empty() ? "" : part.source.name + "/";
    if (place.file.empty() || !place.file.starts_with(inside)) return "";
    const std::string path = join_texts({part.source.folder, place.file.substr(inside.size())}, "/");
    for (const std::string& commit : {part.head, part.start}) {
      if (part.git.text({"cat-file", "-e", commit + ":" + path}).ok())
        return project.file_url(commit, path, place.line, place.end_line);
    }
    return "";
  };
}

std::string finding_text(const verdict::Finding& finding, const LineLinks& links) {
  return finding_title(finding, links) + finding_details(finding);
}

std::string verdict_text(const verdict::Verdict& verdict, const LineLinks& links, std::size_t bytes) {
  std::vector<std::string> lines = verdict.lines();
  lines.resize(verdict.steps.size());
  for (std::string& line : lines) line = single_line(line, kQuoteBytes);
  const std::string steps = code_block(text_start(join_texts(lines, "\n"), kStepsBytes));
  std::string out = "### " + std::string(title_of(verdict.outcome)) + "\n\n" +
                    code_block(single_line(verdict.headline(), kQuoteBytes));
  std::size_t used = out.size() + steps.size();
  std::vector<std::string> titles;
  for (const verdict::Finding& finding : verdict.findings) {
    std::string title = finding_title(finding, links);
    if (used + title.size() > bytes) break;
    used += titles.emplace_back(std::move(title)).size();
  }
  bool is_whole = verdict.left_out == 0 && titles.size() == verdict.findings.size();
  std::string notes;
  for (std::size_t i = 0; i < titles.size(); ++i) {
    std::string details = finding_details(verdict.findings[i]);
    if (used + details.size() > bytes) {
      details.clear();
      is_whole = false;
    }
    used += details.size();
    const verdict::Finding& finding = verdict.findings[i];
    (finding.severity == verdict::Severity::kNote && finding.kind != "open_point" ? notes : out) +=
        titles[i] + details;
  }
  out += folded_text("Notes", notes);
  if (!is_whole) out += "The run has more about its findings.\n\n";
  return steps.empty() ? out : out + "Steps:\n\n" + steps;
}

}  // namespace ez::teamwork
