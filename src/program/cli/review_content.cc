#include "cli/review_content.h"

#include <algorithm>

#include "base/value_members.h"
#include "cli/run_picture.h"
#include "orchestration/each_job.h"
#include "verdict/review.h"

namespace ez::cli {
namespace {

ReviewFile read_review_file(const Value& file) {
  const auto text = [&](std::string_view key) { return std::string(file.string_or(key, "")); };
  return {text("path"),
          text("old_path"),
          text("status"),
          text("group"),
          text("blob"),
          text("task"),
          file.bool_or("folded", false),
          file.bool_or("binary", false),
          file.int_or("added", 0),
          file.int_or("removed", 0),
          member_at(file, "patch").is_string() ? std::optional(text("patch")) : std::nullopt};
}

}  // namespace

bool ReviewContent::offers(std::string_view action) const { return std::ranges::count(actions, action) > 0; }

bool ReviewContent::offers(std::string_view action, const verdict::Finding& finding) const {
  return std::ranges::count(finding_actions, action) > 0 &&
         (action == "dismiss" ? verdict::may_be_dismissed(finding) : !finding.key.empty());
}

std::vector<std::string> ReviewContent::held_work() const {
  std::vector<std::string> held = waiting;
  if (kind == "job" && std::ranges::count(authors, orchestration::each::kDecide) == 0)
    std::erase(held, orchestration::each::kDecide);
  return held;
}

const ReviewFile* ReviewContent::find(const std::string& path, const std::string& task) const {
  const ReviewFile* found = nullptr;
  for (const ReviewFile& file : files) {
    if (path.empty() || (file.path != path && file.old_path != path)) continue;
    if (found == nullptr || (file.task == task && file.path == path)) found = &file;
  }
  return found;
}

ReviewContent read_review(const Value& view) {
  ReviewContent review;
  review.run = view.string_or("run", "");
  review.title = view.string_or("title", "");
  review.state = view.string_or("state", "");
  review.kind = view.string_or("kind", "");
  review.summary = view.string_or("summary", "");
  review.review_summary = view.string_or("review_summary", "");
  review.base = view.string_or("base", "");
  review.head = view.string_or("head", "");
  review.verdict = verdict::verdict_in(view).value_or(verdict::Verdict{verdict::Outcome::kUnchanged});
  review.verdict.findings.clear();
  review.applied = view.bool_or("applied", false);
  review.added = view.int_or("added", 0);
  review.removed = view.int_or("removed", 0);
  review.more_files = view.int_or("more_files", 0);
  review.waiting = texts_at(view, "waiting");
  review.authors = texts_at(view, "authors");
  review.actions = texts_at(view, "actions");
  const Value& job = member_at(view, "job");
  review.job = read_job_row(job.is_map() ? job : Value::Map{{"id", review.run}, {"run", review.run}});
  if ((review.job.status == "working" && is_over(review.state)) ||
      (review.run != review.job.run && review.run != review.job.work))
    std::erase(review.actions, "apply");
  for (const std::string& action : review.job.actions) {
    if (review.run != review.job.run && (review.run != review.job.review || action == "reply")) continue;
    review.actions.push_back(action == "reply" ? "send_back" : action == "restore" ? "undo" : action);
  }
  review.heading = view.string_or("heading", review.verdict.headline());
  review.brief = texts_at(view, "brief");
  for (const Value& said : list_at(view, "messages"))
    review.messages.push_back((said.string_or("from", "") == "author" ? "Author: " : "You: ") +
                              std::string(said.string_or("text", "")));
  review.finding_actions = texts_at(view, "finding_actions");
  for (std::string& key : texts_at(view, "dismissed")) review.dismissed.insert(std::move(key));
  for (const Value& finding : list_at(view, "findings")) {
    const Value& excerpt = member_at(finding, "excerpt");
    verdict::Finding& read = review.findings.emplace_back(verdict::read_finding(finding));
    read.first_line = excerpt.int_or("line", 0);
    read.lines = excerpt.string_or("text", "");
  }
  for (const Value& file : list_at(view, "files")) review.files.push_back(read_review_file(file));
  return review;
}

}  // namespace ez::cli
