#include "cli/review_decision.h"

#include <algorithm>

#include "base/split.h"
#include "cli/commands/commands.h"
#include "cli/follow.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

// Without those that another waiting task gets.
std::string comments_for_task(const ReviewContent& review, const ReviewMarks& marks,
                              const std::string& task) {
  std::vector<std::string> parts;
  for (const auto& [place, comment] : marks.comments) {
    if (comment.task == task || std::ranges::count(review.waiting, comment.task) == 0)
      parts.push_back(join_texts({place, comment.text}, ": "));
  }
  return join_texts(parts, "\n\n");
}

// The answer names the run that goes on, if that is another.
Result<Value> send_review_back(Api& api, const ReviewContent& review, const ReviewMarks& marks) {
  for (const std::string& task : review.held_work()) {
    const std::string own = comments_for_task(review, marks, task);
    if (!own.empty()) EZ_TRY(api.post(task_target(review.run, task, "/retry"), Value::Map{{"comment", own}}));
  }
  if (!review.held_work().empty()) return Value();
  const std::string text = comments_for_task(review, marks, "");
  if (review.kind != "workflow")
    return api.post(run_target(review.run, review.kind == "goal" ? "/goal/changes" : "/reply"),
                    Value::Map{{"text", text}});
  if (review.authors.empty()) return Error(Code::WrongState, review.run + " has no work to send back");
  const std::string& author = review.authors[0];
  if (!is_over(review.state))
    return api.post(task_target(review.run, author, "/retry"), Value::Map{{"comment", text}});
  return api.post(run_target(review.run, "/retry"),
                  Value::Map{{"tasks", Value::List{Value(author)}}, {"mode", "redo"}, {"comment", text}});
}

}  // namespace

Status demand_same_work(Api& api, const ReviewContent& seen) {
  EZ_ASSIGN(const Value view, api.get(run_target(seen.run, "/review")));
  const ReviewContent now = read_review(view);
  if (now.head == seen.head && now.job.run == seen.job.run && now.waiting == seen.waiting &&
      std::ranges::equal(now.files, seen.files, {}, &ReviewFile::version, &ReviewFile::version))
    return {};
  return Error(Code::WrongState, seen.run + " has changed while you were reading",
               "Nothing was done. `ez review " + seen.job.id + "` shows what is new.");
}

Result<int> fix_finding(Session& session, const Arguments& given, const ReviewContent& review,
                        const verdict::Finding& finding) {
  Arguments arguments = given.only(
      {"server", "token-file", "ca-file", "data", "namespace", "plain", "json", "show", "verify", "budget"});
  if (given.has("reviewer")) arguments.add("agent", given.text("reviewer"));
  arguments.add("of-run", review.run);
  arguments.add("fixes", finding.key);
  session.when_idle = do_command().when_idle;
  return do_command().run(session, arguments);
}

Status dismiss_finding(Session& session, const Arguments& given, const ReviewContent& review,
                       const verdict::Finding& finding, bool dismissed) {
  Session writer(session.ports, session.out, session.err, WhenIdle::kStart);
  EZ_ASSIGN(const auto api, writer.connect(given));
  EZ_ASSIGN(const Value answer, api->post(run_target(review.run, "/dismissals"),
                                          Value::Map{{"key", finding.key}, {"dismissed", dismissed}}));
  session.print_answer(given, answer,
                       (dismissed ? "Dismissed for later reviews: " : "Restored: ") +
                           printable(finding.label + ", " + finding.subject) + "\n");
  return {};
}

Result<int> carry_out_review(Session& session, const Arguments& given, const ReviewContent& review,
                             ReviewChoice choice, ReviewMarks& marks) {
  Arguments arguments = given.only({"server", "token-file", "ca-file", "data", "namespace"});
  arguments.add("RUN", review.kind == "review" ? review.job.run : review.run);
  session.when_idle = WhenIdle::kStart;
  EZ_ASSIGN(const auto api, session.connect(arguments));
  if (choice != ReviewChoice::kSendBack || !review.waiting.empty()) EZ_TRY(demand_same_work(*api, review));
  if (choice == ReviewChoice::kSendBack) {
    EZ_ASSIGN(const Value answer, send_review_back(*api, review, marks));
    marks.comments.clear();
    const std::string next =
        printable(review.kind == "job" ? review.job.id : answer.string_or("run", review.run));
    session.out << "Sent. `ez follow " << next << "` follows the work.\n";
    return kExitOk;
  }
  if (choice == ReviewChoice::kUndo) return undo_command().run(session, arguments);
  if (choice == ReviewChoice::kDiscard) {
    JobRow job = review.job;
    if (!is_over(review.state)) job.actions = {"cancel"};
    EZ_ASSIGN(const std::string text, discard_job(*api, job));
    session.out << text;
    return kExitOk;
  }
  for (const std::string& task : review.waiting)
    EZ_TRY(api->post(task_target(review.run, task, "/approve"), Value::Map{}));
  if (!is_over(review.state)) {
    FollowChoice following = follow_choice(arguments);
    following.converses = following.says_end = false;
    following.until_it_stands = true;
    EZ_ASSIGN(const Followed end, follow_run(session, *api, review.run, following));
    if (end.interrupted) return Error(Code::CallCancelled, "interrupted; " + review.run + " goes on");
  }
  if (choice == ReviewChoice::kPullRequest) return pr_command().run(session, arguments);
  arguments.add("unchecked", "");  // they have seen the verdict
  return apply_command().run(session, arguments);
}

}  // namespace ez::cli
