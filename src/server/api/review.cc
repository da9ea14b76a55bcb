#include "api/review.h"

#include <algorithm>

#include "api/actions.h"
#include "api/applies.h"
#include "api/job_discard.h"
#include "api/job_story.h"
#include "api/review_view.h"
#include "base/fields.h"
#include "base/value_members.h"
#include "checks/probes/review_memory.h"
#include "config/repository_source.h"
#include "core/goal_sync.h"
#include "core/take_over.h"
#include "core/verdict_view.h"
#include "core/view.h"
#include "identity/records.h"
#include "jobs/applied.h"
#include "security/confinement.h"
#include "teamwork/publishing/preview_link.h"
#include "teamwork/publishing/target.h"
#include "teamwork/teamwork.h"
#include "teamwork/verdict_text.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::size_t kMaxFindingKeyBytes = 64;
constexpr std::size_t kReviewMarkdownBytes = 60'000;

// Whoever reads a data directory without a server can start one, and decide there.
bool is_owner_without_server(const Services& services, const Deferred& caller) {
  return services.comments == nullptr && caller.principal() == identity::kTokenFilePrincipal;
}

// The decisions that fit the state of the run and the rights of the caller.
Value::List review_actions(const Services& services, const Actions& actions, const Deferred& caller,
                           const core::Run& run, const Value& view, bool has_branch) {
  if (member_at(view, "head").is_null() || view.string_or("kind", "") == "review") return {};
  const Offer offer = actions.of_run(caller, run);
  const bool owns_data = is_owner_without_server(services, caller);
  const auto may = [&](std::string_view name) {
    return owns_data || std::ranges::count(offer.actions, Value(name)) > 0;
  };
  const std::vector<std::string> waiting = texts_at(view, "waiting");
  const bool may_approve = !waiting.empty() && std::ranges::all_of(waiting, [&](const std::string& task) {
    return owns_data || !actions.of_task(caller, run, run.find(task), {"approve"}).actions.empty();
  });
  const bool is_over = core::is_terminal(run.state);
  const bool is_undecided = is_over && has_branch && !view.bool_or("applied", false);
  Value::List out;
  // A run that publishes its work opens the pull request itself.
  const bool publishes = !run.definition().publish.is_null();
  const bool is_part = view.string_or("kind", "") == "job" && run.state == core::RunState::kFailed &&
                       member_at(view, "verdict").string_or("outcome", "") == "partly_checked";
  if (!publishes && (may_approve || (is_undecided && (is_part || run.state == core::RunState::kSucceeded))))
    out.emplace_back("apply");
  if (publishes ? may_approve
                : (may_approve || is_undecided) && may("pull_request") && services.teamwork != nullptr &&
                      teamwork::first_project(services.teamwork->ports(), run).ok())
    out.emplace_back("pull_request");
  if (!list_at(view, "authors").empty() && may(run.goal && waiting.empty() ? "change_goal" : "retry"))
    out.emplace_back("send_back");
  if (is_over ? is_undecided && has_disposable_branch(run) && may("discard") : may("cancel"))
    out.emplace_back("discard");
  return out;
}

std::vector<verdict::Finding> findings_of_run(const core::Run& run) {
  const Value view = Value::Map{{"verdict", core::Verdicts(run).of_run()}};
  return verdict::verdict_in(view).value_or(verdict::Verdict()).findings;
}

// A forge's pull request is reviewed in a mirror, and its findings are dismissed by a reply.
void set_finding_actions(const Services& services, const Deferred& caller, const core::Run& run,
                         const agents::Git& git, Value& view) {
  if (view.string_or("kind", "") != "review") return;
  Value::List dismissed, actions;
  for (const verdict::Finding& finding : findings_of_run(run)) {
    if (agents::checks::is_dismissed(git, finding.key)) dismissed.emplace_back(finding.key);
  }
  const std::string& home = run.workflow->namespace_name;
  if (!config::is_mirrored(run.repository)) {
    const bool owns_data = is_owner_without_server(services, caller);
    if (owns_data || caller.may(Permission::kWorkflowWrite, home)) actions.emplace_back("fix");
    if (owns_data || caller.may(Permission::kRunControl, home)) actions.emplace_back("dismiss");
  }
  view.set("dismissed", std::move(dismissed));
  view.set("finding_actions", std::move(actions));
}

Result<Value> dismiss_finding(const Services& services, const core::Run& run, const agents::Git& git,
                              const std::string& key, bool dismissed) {
  if (config::is_mirrored(run.repository))
    return Error(Code::WrongState, to_text(run.id) + " has no local repository",
                 "Reply `/ez dismiss` to the finding at the forge.");
  EZ_TRY(security::confine_repository(run.repository, services.repository_roots));
  const std::vector<verdict::Finding> findings = findings_of_run(run);
  const auto finding = std::ranges::find(findings, key, &verdict::Finding::key);
  if (finding == findings.end())
    return Error(Code::RequestInvalid, "key: " + to_text(run.id) + " has no such finding");
  EZ_TRY(agents::checks::set_dismissed(git, *finding, dismissed));
  return Value(Value::Map{{"key", key}, {"dismissed", dismissed}});
}

Result<Value> review_for_caller(const Services& services, const Actions& actions, const Deferred& caller,
                                const core::Run& run, const agents::Git& git, const ReviewQuery& query) {
  EZ_ASSIGN(Value view, review_view(services, git, run, query));
  EZ_ASSIGN(const std::string tip, git.commit_of("refs/heads/" + run.branch));
  const bool has_result = core::is_terminal(run.state) && !run.head.empty();
  view.set("applied", has_result && !git.top().empty() && jobs::is_applied(git.top(), run.head));
  view.set("branch", run.head.empty() || tip.empty() ? Value() : Value(run.branch));
  const std::string onto = callers_branch(services, caller, run, git);
  view.set("apply_to", onto.empty() ? Value() : Value(onto));
  view.set("actions", review_actions(services, actions, caller, run, view, has_result && !tip.empty()));
  set_finding_actions(services, caller, run, git, view);
  if (query.with_product && !run.head.empty()) {
    const Result<bool> found = teamwork::has_product(git, run, run.head);
    view.set("has_product", found.ok() && *found);
  }
  if (query.with_markdown) {
    const auto no_links = [](const verdict::Location&) { return std::string(); };
    verdict::Verdict said = verdict::verdict_in(view).value_or(verdict::Verdict());
    for (verdict::Finding& finding : said.findings) finding.task.clear();
    view.set("markdown", teamwork::verdict_text(said, no_links, kReviewMarkdownBytes));
  }
  return view;
}

// Answers with the result of `work`, which may wait for git.
Status answer_from_repository(
    Context& context, Request& request, const DeferredPtr& answer, Permission permission,
    const std::function<Result<Value>(const core::Run&, const agents::Git&)>& work) {
  EZ_ASSIGN(const RunId id, run_of(request));
  with_run(context, answer, id, permission, [&context, answer, work](const Cow<core::Run>& run) {
    if (run->repository.empty())
      return answer->problem(Error(Code::WrongState, to_text(run->id) + " has no repository"));
    transfer(context, answer, [&context, answer, work, run] {
      const Result<agents::Git> git = open_repository_of(context.services, *run);
      if (!git.ok()) return answer->problem(git.error());
      answer->result(200, work(*run, *git));
    });
  });
  return {};
}

Status show_review(Context& context, const std::shared_ptr<const Actions>& actions, Request& request,
                   const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "since", "path", "markdown", "product"}));
  ReviewQuery query;
  if (const std::string* markdown = request.query.find("markdown")) query.with_markdown = *markdown == "true";
  if (const std::string* product = request.query.find("product")) query.with_product = *product == "true";
  if (const std::string* path = request.query.find("path")) query.path = *path;
  if (const std::string* since = request.query.find("since")) {
    if (!agents::is_object_id(*since))
      return Error(Code::RequestInvalid, "since: must be the full id of a commit");
    query.since = *since;
  }
  return answer_from_repository(
      context, request, answer, Permission::kRunRead,
      [&context, actions, answer, query](const core::Run& run, const agents::Git& git) -> Result<Value> {
        EZ_ASSIGN(Value view, review_for_caller(context.services, *actions, *answer, run, git, query));
        if (query.path.empty()) EZ_TRY(add_job_story(context, *answer, run, view));
        return view;
      });
}

Status discard_reviewed_run(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const bool restores = fields.flag("restore", false), of_job = fields.flag("job", false) || restores;
  EZ_TRY(fields.done());
  return answer_from_repository(context, request, answer, Permission::kRunControl,
                                [=, &context](const core::Run& run, const agents::Git& git) {
                                  return of_job ? discard_job(context, *answer, run, git, restores)
                                                : discard_run_branch(context.services, run, git);
                                });
}

Status dismiss_reviewed_finding(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string key = fields.need_line("key", kMaxFindingKeyBytes);
  const bool dismissed = fields.flag("dismissed", true);
  EZ_TRY(fields.done());
  return answer_from_repository(context, request, answer, Permission::kRunControl,
                                [&context, key, dismissed](const core::Run& run, const agents::Git& git) {
                                  return dismiss_finding(context.services, run, git, key, dismissed);
                                });
}

}  // namespace

void add_review_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kPost, "/v1/runs/{run}/dismissals", Permission::kRunControl,
             "Dismiss a finding of a review", dismiss_reviewed_finding});
  add_route(router, context,
            {Method::kPost, "/v1/runs/{run}/discard", Permission::kRunControl,
             "Delete the branch of a finished run", discard_reviewed_run});
  const auto actions = std::make_shared<const Actions>(router, *context.services.authorizer);
  Route route;
  route.pattern = "/v1/runs/{run}/review";
  route.permission = Permission::kRunRead;
  route.summary = "The findings and files of a run, for its review";
  route.body_limit = kSmallBody;
  route.asks_again = true;
  route.handler = handler(context, std::bind_front(show_review, std::ref(context), actions));
  router.add(std::move(route));
}

}  // namespace ez::api
