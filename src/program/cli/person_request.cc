#include "cli/person_request.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/budget_question.h"
#include "cli/each_text.h"
#include "cli/goal_text.h"
#include "cli/question_text.h"
#include "cli/run_picture.h"
#include "cli/session.h"
#include "cli/text.h"
#include "orchestration/each_job.h"
#include "orchestration/goal/launch.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxRequestLines = 60;
constexpr std::ptrdiff_t kMaxWholePlanLines = 40;

std::optional<PersonReply> answer_to(const PersonRequest& request, const std::string& typed) {
  Value body = answer_body(request.question, typed);
  if (typed.empty()) body.set("text", request.question.string_or("default", ""));
  const std::string text(body.string_or("text", ""));
  if (text.empty()) return std::nullopt;
  return PersonReply{task_target(request.run, request.task, "/answer"), std::move(body),
                     "Answered: " + printable(text)};
}

bool offers_strike(const PersonRequest& request) {
  return request.kind == PersonRequest::Kind::kPlan &&
         request.text.find(orchestration::goals::kLaunchPrefix) != std::string::npos;
}

}  // namespace

PersonRequest question_request(const std::string& run, const Value& task, const Value& question) {
  return {PersonRequest::Kind::kQuestion, run, std::string(task.string_or("id", "")),
          (label_in(task) == "change" ? "The author" : label_in(task)) + " asks:\n" + asked_text(question),
          question};
}

std::optional<PersonRequest> plan_request(const std::string& run, const Value& goal) {
  for (const Value& change : list_at(goal, "changes")) {
    if (change.string_or("state", "") != "proposed") continue;
    PersonRequest request{PersonRequest::Kind::kPlan, run, std::string(change.string_or("task", "")),
                          "The plan:" + proposal_text(goal, change)};
    if (std::ranges::count(request.text, '\n') > kMaxWholePlanLines)
      request.details = std::exchange(request.text, "The plan:" + proposal_text(goal, change, true));
    return request;
  }
  return std::nullopt;
}

std::vector<PersonRequest> dispute_requests(const std::string& run, const Value& goal) {
  std::vector<PersonRequest> requests;
  for (const Value& requirement : list_at(goal, "requirements")) {
    for (const Value& dispute : list_at(requirement, "disputes")) {
      if (dispute.find("question") == nullptr) continue;
      requests.push_back({PersonRequest::Kind::kApproval, run, std::string(dispute.string_or("task", "")),
                          indented_lines(dispute.string_or("question", ""), "  ")});
    }
  }
  return requests;
}

PersonRequest decision_request(const std::string& run, const Value& task) {
  using enum PersonRequest::Kind;
  const std::string id(task.string_or("id", ""));
  const auto lines = [](const Value& map, std::string_view key, const std::string& indent) {
    return indented_lines(map.string_or(key, ""), indent, kMaxRequestLines);
  };
  if (task.string_or("state", "") == "approval")
    return {kApproval, run, id, id + " waits for approval:\n" + lines(task, "message", "  ")};
  const Value& error = member_at(task, "error");
  const std::string subject = id == "change" ? "The work" : id;
  const std::string why = lines(error, "message", "  ") + lines(task, "conflict", "    ");
  if (!is_review_code(error.string_or("code", "")))
    return {kFailure, run, id, subject + " has stopped:\n" + why, {}, {}, has_budget_error(task)};
  const std::string said = lines(member_at(task, "output"), "summary", "    ");
  return {kReview, run, id,
          subject + " needs review:\n" + why + (said.empty() ? "" : "  The agent says:\n" + said) +
              "  ez review " + run + "   shows all of the work\n"};
}

Result<PersonRequest> load_request(Api& api, const std::string& run, const std::string& task, bool of_goal,
                                   bool of_sole_author) {
  EZ_ASSIGN(Value view, api.get(task_target(run, task)));
  if (of_sole_author) view.set("label", "The author");
  const std::string_view state = view.string_or("state", "");
  const Error settled(Code::WrongState, "task " + task + " no longer waits");
  if (!waits_for_person(state)) return settled;
  if (state == "question" || state == "paused") {
    EZ_ASSIGN(const Value conversation, api.get(task_target(run, task, "/conversation")));
    const Value& question = member_at(conversation, "question");
    if (question.is_map()) return question_request(run, view, question);
    if (state == "question") return settled;
  }
  if (state == "approval" && of_goal) {
    EZ_ASSIGN(const Value goal, api.get(run_target(run, "/goal")));
    if (auto plan = plan_request(run, goal); plan && plan->task == task) return *plan;
    for (const PersonRequest& dispute : dispute_requests(run, goal)) {
      if (dispute.task == task) return dispute;
    }
  }
  if (state == "approval" && task == orchestration::each::kGoOn) {
    if (const auto first = first_work_text(api, run); first.ok())
      return PersonRequest{PersonRequest::Kind::kApproval, run, task, *first};
  }
  return decision_request(run, view);
}

PersonReply strike_reply(const std::string& run, std::string ids) {
  const std::string done = "Struck out: " + printable(ids);
  std::ranges::replace(ids, ',', ' ');
  Value::List edits;
  for (const std::string& id : split_between(ids, ' ')) {
    if (!id.empty()) edits.push_back(Value::Map{{"edit", orchestration::goals::kStrikeEdit}, {"id", id}});
  }
  return {run_target(run, "/goal/edits"), Value::Map{{"edits", std::move(edits)}, {"reason", "struck out"}},
          done, false};
}

bool asks_for_details(const PersonRequest& request, const std::string& typed) {
  return !request.details.empty() && (lower(typed) == "d" || lower(typed) == "details");
}

std::string request_hint(const PersonRequest& request) {
  using enum PersonRequest::Kind;
  if (request.kind == kPlan)
    return std::string("Go ahead? [y]es, [n]o, ") + (request.details.empty() ? "" : "[d]etails, ") +
           (offers_strike(request) ? "strike launch-ITEM, " : "") + "or say what to change";
  if (request.kind == kApproval) return "Approve? [y]es or [n]o";
  if (request.kind == kReview) return "Accept it? [y]es, [n]o, or say what to change";
  if (request.kind == kFailure) return "Try again? [y]es, [n]o, or say what to do";
  return std::string(list_at(request.question, "choices").empty() ? "Your answer"
                                                                  : "A number or your own answer") +
         (request.question.string_or("default", "").empty() ? "" : " (Enter takes the default)");
}

std::optional<PersonReply> reply_to(const PersonRequest& request, const std::string& typed) {
  using enum PersonRequest::Kind;
  if (request.kind == kQuestion) return answer_to(request, typed);
  const auto reply = [&](std::string_view action, Value::Map body, std::string done) {
    return PersonReply{task_target(request.run, request.task, action), std::move(body), std::move(done)};
  };
  const std::string word = lower(typed);
  if (word == "y" || word == "yes" || word == "ok")
    return request.kind == kFailure ? reply("/retry", {}, "Trying again.")
                                    : reply("/approve", {}, "Approved.");
  if (word == "n" || word == "no") return reply("/reject", {}, "Rejected.");
  if (request.kind == kPlan && word.starts_with("strike " + std::string(orchestration::goals::kLaunchPrefix)))
    return strike_reply(request.run, word.substr(word.find(' ') + 1));
  // One letter is a slip, and not worth an attempt.
  if (typed.size() < 2 || request.kind == kApproval) return std::nullopt;
  return reply(request.kind == kPlan ? "/reject" : "/retry", {{"comment", typed}},
               "Sent back: " + printable(typed));
}

}  // namespace ez::cli
