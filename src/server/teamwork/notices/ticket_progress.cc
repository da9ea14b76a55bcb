#include "teamwork/notices/ticket_progress.h"

#include "base/ascii.h"
#include "orchestration/issue_labels.h"
#include "orchestration/publishing.h"
#include "teamwork/intake/intake.h"
#include "teamwork/markdown.h"
#include "teamwork/publishing/publication.h"
#include "teamwork/setup/trackers.h"

namespace ez::teamwork {
namespace {

// A run also succeeds when it stops following a pull request that is still open.
Result<bool> are_all_merged(const Ports& ports, const core::Run& run) {
  const Value record = last_record(run);
  for (const Value& known : list_at(record, "requests")) {
    EZ_ASSIGN(const auto project,
              ports.forges.project(run.workflow->namespace_name, text_at(known, "repository")));
    EZ_ASSIGN(const forge::PullRequest request, project->request(known.int_or("number", 0)));
    if (request.state != "merged") return false;
  }
  return true;
}

Status link_requests(forge::Tracker& tracker, std::int64_t number, const core::Run& run) {
  const Value record = last_record(run);
  for (const Value& known : list_at(record, "requests"))
    EZ_TRY(tracker.link_issue(number, text_at(known, "url"), "Pull request #" + text_at(known, "number")));
  return {};
}

Status move_open_ticket(forge::Tracker& tracker, std::int64_t number, const std::string& state) {
  if (state.empty() || state == kNoTicketState) return {};
  EZ_ASSIGN(const forge::Issue ticket, tracker.issue(number));
  if (!ticket.open || ticket.moved || lower(ticket.state) == lower(state)) return {};
  return tracker.move_issue(number, state);
}

Status add_refusal(std::string& text, const std::string& what, const Status& done) {
  if (done.ok() || done.error().retry()) return done;
  text += "ez could not " + what + ":\n\n" + code_block(done.error().message());
  return {};
}

}  // namespace

std::vector<Notice> ticket_steps(const core::Run& run) {
  std::vector<Notice> steps;
  const auto add = [&](const std::string& stage) {
    steps.emplace_back().kind = stage;
    steps.back().key = stage + " " + to_text(run.id) + " " + std::to_string(run.created_ms);
  };
  const bool published = last_record(run).find("requests") != nullptr;
  const bool delivered =
      run.state == core::RunState::kSucceeded && (published || run.definition().publish.is_null());
  if (core::is_terminal(run.state) && !delivered) {
    if (stop_reason(run).empty()) add("failed");
    return steps;
  }
  add("started");  // also after the fact: a project's workflow may not allow skipping a state
  if (published) add("review");
  if (delivered) add("done");
  return steps;
}

Status take_ticket_step(const Ports& ports, const Intake& intake, const core::Run& run, const Notice& step) {
  const std::string& name_space = run.workflow->namespace_name;
  const std::string* trigger = orchestration::find_label(run.get_labels(), orchestration::kTriggerLabel);
  const auto place =
      orchestration::issue_place(*orchestration::find_label(run.get_labels(), orchestration::kIssueLabel));
  const Value source = trigger == nullptr ? Value() : intake.source_of(name_space, *trigger);
  if (text_at(source, "tracker") != place.repository) return {};
  EZ_ASSIGN(const bool is_due, step.kind == "done" ? are_all_merged(ports, run) : Result<bool>(true));
  if (!is_due) return {};
  EZ_ASSIGN(const auto tracker, ports.forges.tracker(name_space, place.repository));
  EZ_ASSIGN(const std::string account, tracker->connection().account());
  EZ_ASSIGN(const auto comments, tracker->issue_comments(place.number));
  if (has_mark(comments, account, step.key) || has_mark(comments, account, ticket_steps(run).back().key))
    return {};
  std::string text;
  if (step.kind == "started")
    text = to_text(run.id) + " has started work on this ticket: " + ports.link_to(run) + "\n\n";
  if (step.kind == "done") text = to_text(run.id) + " is done: " + ports.link_to(run) + "\n\n";
  if (step.kind == "review")
    EZ_TRY(add_refusal(text, "link the pull request", link_requests(*tracker, place.number, run)));
  const std::string state = text_at(source, "states." + step.kind);
  EZ_TRY(add_refusal(text, "move this ticket to " + code_span(state),
                     move_open_ticket(*tracker, place.number, state)));
  return text.empty() ? Status() : tracker->comment_on_issue(place.number, with_mark(text, step.key));
}

}  // namespace ez::teamwork
