#include "api/review_comments.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/fields.h"
#include "storage/review_comments.h"

namespace ez::api {
namespace {

using security::Permission;
using storage::ReviewComments;

// One comment with its place always fits into the kMaxCommentBytes that a task is sent back with.
constexpr std::size_t kMaxReviewTextBytes = 3'000;
constexpr std::size_t kMaxReviewPathBytes = 900;
constexpr std::size_t kMaxReviewQuoteBytes = 800;

storage::CommentedRun commented(const core::Run& run) { return {run.id, run.created_ms}; }

// Goes on with `work` where it may wait for the disk; a failed Status is the answer.
void with_comments(Context& context, const DeferredPtr& answer, RunId id, Permission permission,
                   const std::function<Status(ReviewComments&, const core::Run&)>& work) {
  with_run(context, answer, id, permission, [&context, answer, work](const Cow<core::Run>& run) {
    ReviewComments* const comments = context.services.comments;
    if (comments == nullptr)
      return answer->problem(Error(Code::WrongState, "comments need a running server", "Run: ez up"));
    transfer(context, answer, [answer, work, comments, run] {
      if (const Status status = work(*comments, *run); !status.ok()) answer->problem(status.error());
    });
  });
}

bool is_callers_comment(const Deferred& answer, const Value& comment) {
  return comment.string_or("author", "") == answer.principal();
}

Status answer_comments(Context& context, Deferred& answer, ReviewComments& store, const core::Run& run) {
  EZ_ASSIGN(Value::List comments, store.list(commented(run)));
  const std::string& home = run.workflow->namespace_name;
  security::Question control = answer.question(Permission::kRunControl, home);
  control.object = object_of(run);
  const security::Decision decision = context.services.authorizer->decide(control);
  const bool may_comment = decision.allowed || decision.needs_second_factor;
  const bool is_admin = answer.may(Permission::kAdminWrite, home);
  for (Value& comment : comments)
    comment.set("may_delete", may_comment && (is_admin || is_callers_comment(answer, comment)));
  answer.json(200, Value(Value::Map{{"items", std::move(comments)}, {"may_comment", may_comment}}));
  return {};
}

Status list_review_comments(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const RunId id, run_of(request));
  with_comments(context, answer, id, Permission::kRunRead,
                [&context, answer](ReviewComments& store, const core::Run& run) {
                  return answer_comments(context, *answer, store, run);
                });
  return {};
}

Status add_review_comment(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId id, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const Value comment(Value::Map{{"task", fields.need_line("task", 128)},
                                 {"path", fields.text("path", kMaxReviewPathBytes)},
                                 {"line", fields.need_number("line", 1, INT32_MAX)},
                                 {"quote", fields.text("quote", kMaxReviewQuoteBytes)},
                                 {"text", fields.text("text", kMaxReviewTextBytes)},
                                 {"author", answer->principal()},
                                 {"created_at", format_time(context.services.clock.now_ms())},
                                 {"sent", Value()}});
  for (const std::string_view key : {"path", "text"}) {
    if (strip(comment.string_or(key, "")).empty()) fields.fail(key, "must not be empty");
  }
  EZ_TRY(fields.done());
  const auto add = [answer, comment](ReviewComments& store, const core::Run& run) -> Status {
    const std::string task(comment.string_or("task", ""));
    if (run.find(task) == UINT32_MAX)
      return Error(Code::TaskNotFound, to_text(run.id) + " has no task " + task);
    EZ_ASSIGN(Value added, store.add(commented(run), comment));
    added.set("may_delete", true);
    answer->json(201, added);
    return {};
  };
  with_comments(context, answer, id, Permission::kRunControl, add);
  return {};
}

// Deleting a comment that is not there succeeds, so that the request can be repeated.
Status delete_review_comment(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId id, run_of(request));
  const std::string wanted = request.parameter("comment");
  const auto erase = [&context, answer, wanted](ReviewComments& store, const core::Run& run) -> Status {
    if (wanted.find_first_not_of("0123456789") != wanted.npos)
      return Error(Code::RequestInvalid, "comment: must be the id of a comment");
    EZ_ASSIGN(const Value::List comments, store.list(commented(run)));
    for (const Value& comment : comments) {
      if (std::to_string(comment.int_or("id", 0)) != wanted) continue;
      if (!is_callers_comment(*answer, comment))
        EZ_TRY(answer->permit(Permission::kAdminWrite, run.workflow->namespace_name));
      EZ_TRY(store.remove(commented(run), comment.int_or("id", 0)));
    }
    return answer_comments(context, *answer, store, run);
  };
  with_comments(context, answer, id, Permission::kRunControl, erase);
  return {};
}

Status mark_review_comments(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const RunId id, run_of(request));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  std::set<std::int64_t> ids;
  for (const Value& comment : fields.list("ids", storage::kMaxCommentsOfRun))
    ids.insert(comment.is_int() ? comment.as_int() : 0);
  if (ids.empty() || *ids.begin() <= 0) fields.fail("ids", "must be a list of comment ids");
  const std::string to = fields.line("to", 32);
  const RunId next_id = to.empty() ? id : parse_run_id(to).value_or(RunId());
  if (!next_id.valid()) fields.fail("to", "must be the id of a run");
  EZ_TRY(fields.done());
  const Value sent(Value::Map{{"run", to_text(next_id)},
                              {"by", answer->principal()},
                              {"at", format_time(context.services.clock.now_ms())}});
  with_run(context, answer, next_id, Permission::kRunControl, [=, &context](const Cow<core::Run>& next) {
    const auto mark = [&context, answer, ids, sent, next](ReviewComments& store,
                                                          const core::Run& run) -> Status {
      if (next->id != run.id && next->resumed_from != run.id)
        return Error(Code::RequestInvalid,
                     "to: " + to_text(next->id) + " is not a retry of " + to_text(run.id));
      EZ_TRY(store.mark_sent(commented(run), ids, sent, commented(*next)));
      return answer_comments(context, *answer, store, run);
    };
    with_comments(context, answer, id, Permission::kRunControl, mark);
  });
  return {};
}

}  // namespace

void add_review_comment_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {{Method::kGet, "/v1/runs/{run}/comments", Permission::kRunRead,
                                     "List the comments on a run's changes", list_review_comments},
                                    {Method::kPost, "/v1/runs/{run}/comments", Permission::kRunControl,
                                     "Comment on a changed line", add_review_comment},
                                    {Method::kDelete, "/v1/runs/{run}/comments/{comment}",
                                     Permission::kRunControl, "Delete a comment", delete_review_comment},
                                    {Method::kPost, "/v1/runs/{run}/sent-comments", Permission::kRunControl,
                                     "Mark comments as sent to their agent", mark_review_comments}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
