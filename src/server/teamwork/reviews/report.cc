#include "teamwork/reviews/report.h"

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/sha256.h"
#include "base/split.h"
#include "core/budget.h"
#include "core/verdict_view.h"
#include "teamwork/markdown.h"
#include "teamwork/reviews/diff_lines.h"
#include "teamwork/verdict_text.h"
#include "verdict/review.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kReviewSummaryBytes = 40'000;
constexpr std::size_t kMaxLineComments = 10;  // of one review

// Without a run that ended well, nothing counts as checked.
verdict::Verdict verdict_of_review(const core::Run& run) {
  auto found =
      verdict::verdict_in(Value::Map{{"verdict", core::Verdicts(run).of_run()}}).value_or(verdict::Verdict());
  for (verdict::Finding& finding : found.findings) finding.task.clear();  // it has only one
  if (run.state == core::RunState::kSucceeded) return found;
  found.outcome = verdict::Outcome::kNotChecked;
  found.summary = run.state == core::RunState::kCancelled ? "the review was cancelled"
                                                          : "the review ended with " + run.error.code;
  return found;
}

// Neither the number of the line nor the reviewer's words: both change from one push to the next.
std::string finding_key(const verdict::Finding& finding, const ShownLine& line) {
  if (!finding.key.empty()) return "finding " + finding.key;
  const std::string about = finding.tests.empty() ? std::string(strip(line.text)) : finding.tests.front();
  return "finding " + sha256_hex(join_texts({finding.kind, line.place.old_path, about}, "\n")).substr(0, 16);
}

class ReviewReport {
 public:
  ReviewReport(forge::Project& project, const forge::PullRequest& request, const core::Run& run)
      : project_(project), request_(request), run_(run), verdict_(verdict_of_review(run)) {}

  Status write(const Ports& ports) {
    EZ_ASSIGN(account_, project_.connection().account());
    EZ_ASSIGN(comments_, project_.request_comments(request_.number));
    LineLinks links = [](const verdict::Location&) { return std::string(); };
    if (!verdict_.findings.empty()) {
      EZ_ASSIGN(const auto parts, ports.mirrors.parts(repository_of(run_), request_.head));
      EZ_TRY(comment_on_lines(parts.front(), links));
      links = line_links(project_, parts.front());
    }
    // A locked conversation takes no comment, and needs its status all the same.
    Status summarized = summarize(links, ports.link_to(run_));
    EZ_TRY(set_status(ports.link_to(run_)));
    return summarized;
  }

 private:
  // The summary has every finding, so a comment that the forge refuses loses nothing.
  Status comment_on_lines(const agents::RepositoryPart& change, const LineLinks& links) {
    std::set<std::string> keys;
    for (const verdict::Finding& finding : verdict_.findings) {
      if (finding.severity == verdict::Severity::kNote || finding.locations.empty()) continue;
      const auto line = line_in_change(change, finding.locations.front());
      if (!line) continue;
      if (keys.size() == kMaxLineComments) break;
      const std::string key = finding_key(finding, *line);
      if (!keys.insert(key).second || has_mark(comments_, account_, key)) continue;
      const std::string reply =
          verdict::may_be_dismissed(finding)
              ? "Reply `" + std::string(kDismissCommand) + "` if this is as it should be."
              : "";
      Status sent = project_.comment_on_line(request_, line->place,
                                             with_mark(finding_text(finding, links) + reply, key));
      if (!sent.ok() && sent.error().retry()) return sent;
    }
    return {};
  }

  Status summarize(const LineLinks& links, const std::string& run_link) {
    const std::string text =
        with_mark(verdict_text(verdict_, links, kReviewSummaryBytes) + "[Run " + to_text(run_.id) + "](" +
                      run_link + ") on " + code_span(request_.head.substr(0, 12)) + " cost " +
                      core::dollars(run_.cost_microusd) + ". Write `/ez review` for another one.",
                  "review " + review_version(request_));
    const auto summary = std::ranges::find_if(comments_, [&](const forge::Comment& each) {
      return each.author.login == account_ && each.path.empty() &&
             each.text.find("\n" + std::string(kMarkStart) + "review ") != each.text.npos;
    });
    if (summary == comments_.end()) return project_.reply(request_.number, "", text);
    return summary->text == text ? Status() : project_.edit_comment(request_.number, summary->id, text);
  }

  Status set_status(const std::string& run_link) {
    using enum verdict::Outcome;
    const verdict::Outcome outcome = verdict_.outcome;
    const forge::CommitStatus status{
        std::string(kReviewStatus), outcome != kChecked && outcome != kPartlyChecked && outcome != kUnchanged,
        single_line(verdict_.headline(), 130), run_link, ""};
    EZ_ASSIGN(const auto known, project_.request_statuses(request_.number, request_.head));
    const bool is_set = std::ranges::any_of(known, [&](const forge::CommitStatus& each) {
      return each.name == status.name && each.url == status.url && each.failed == status.failed &&
             !each.pending;
    });
    return is_set ? Status() : project_.set_request_status(request_.number, request_.head, status);
  }

  forge::Project& project_;
  const forge::PullRequest& request_;
  const core::Run& run_;
  const verdict::Verdict verdict_;
  std::string account_;
  std::vector<forge::Comment> comments_;
};

}  // namespace

std::string review_version(const forge::PullRequest& request) {
  return sha256_hex(request.head + " " + request.base).substr(0, 24);
}

bool is_reported(const forge::PullRequest& request, const std::vector<forge::Comment>& comments,
                 const std::string& account) {
  return has_mark(comments, account, "review " + review_version(request));
}

std::string finding_dismissed_by(const forge::Comment& reply, const std::vector<forge::Comment>& comments,
                                 const std::string& account) {
  if (strip(reply.text) != kDismissCommand || reply.thread.empty()) return "";
  const std::string mark = "\n" + std::string(kMarkStart) + "finding ";
  for (const forge::Comment& each : comments) {
    const std::size_t at = each.text.rfind(mark);
    if (each.author.login != account || each.thread != reply.thread || at == each.text.npos) continue;
    std::string_view rest = std::string_view(each.text).substr(at + mark.size());
    return std::string(take_until(rest, ' '));
  }
  return "";
}

Status report_review(const Ports& ports, forge::Project& project, const forge::PullRequest& request,
                     const core::Run& run) {
  return ReviewReport(project, request, run).write(ports);
}

}  // namespace ez::teamwork
