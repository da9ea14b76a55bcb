#include "api/applies.h"

#include "api/applies_runner.h"
#include "api/mcp_backend.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/own_program.h"
#include "config/repository_source.h"
#include "git/workspace/git_lookup.h"
#include "http/gate.h"
#include "identity/records.h"
#include "jobs/apply_prepare.h"
#include "jobs/apply_report.h"
#include "jobs/apply_states.h"
#include "security/confinement.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::size_t kMaxOntoBytes = 1'024;
constexpr std::size_t kMaxApplyPathBytes = 4'096;
constexpr std::size_t kMaxListedApplyRuns = 2'000, kMaxApplyRunBytes = 32;

bool is_owner_of_machine(const Services& services, const Deferred& caller) {
  return caller.principal() == identity::kTokenFilePrincipal && caller.caller().client.empty() &&
         http::is_loopback_name(caller.question(Permission::kSelf, "").address) && services.member == nullptr;
}

Error not_owners_checkout() {
  return Error(Code::PermissionDenied,
               "the server applies work only to a branch that its owner has checked out",
               "Run `ez apply` in your checkout.");
}

// Sets the top of the working tree at `repository`, whose branch has to be `applying.ref` if that is set.
Status find_owners_checkout(const Services& services, const Deferred& caller, const std::string& repository,
                            jobs::Applying& applying) {
  if (!is_owner_of_machine(services, caller) || config::is_mirrored(repository)) return not_owners_checkout();
  if (!repository.starts_with('/'))
    return Error(Code::RequestInvalid, "repository: must be an absolute path");
  EZ_TRY(security::confine_repository(repository, services.repository_roots));
  EZ_ASSIGN(const agents::Git git, agents::Git::open(repository));
  EZ_ASSIGN(const jobs::Checkout now, jobs::checkout_of(git));
  if (git.top().empty() || now.is_detached()) return not_owners_checkout();
  if (const std::string wanted = std::exchange(applying.ref, now.ref); !wanted.empty() && wanted != now.ref)
    return Error(Code::WrongState, "the checkout is on " + jobs::branch_of_apply(applying) + " now",
                 "Switch back, or apply the work to that branch.");
  applying.repository = git.top();
  if (const Result<std::string> program = own_program(); program.ok()) applying.program = *program;
  return {};
}

jobs::Applying read_apply_options(Fields& fields) {
  jobs::Applying applying;
  applying.ref = "refs/heads/" + fields.need_line("branch", kMaxOntoBytes);
  applying.commits = fields.flag("commit", true);
  applying.allows_unchecked = applying.allows_failed_setups = fields.flag("unchecked", false);
  return applying;
}

// For these routes, whatever keeps the work out is a conflict with the state of the checkout.
Error as_refused_apply(const Error& error) {
  const Code code = error.code();
  if (code == Code::PermissionDenied || code == Code::Overloaded || code == Code::ShuttingDown) return error;
  return Error(Code::WrongState, error.message(), error.hint());
}

int status_of_apply(const jobs::ApplyProgress& progress) {
  return progress.next == jobs::ApplyProgress::Next::kDone ? 200 : 202;
}

Value applied_job_view(const Services& services, const jobs::ApplyProgress& progress, std::size_t job) {
  const jobs::Offer& offer = progress.landing.offers[job];
  return Value::Map{{"job", offer.name()},
                    {"run", offer.run},
                    {"apply", jobs::apply_state(progress, job, services.clock.now_ms())}};
}

Result<Value> answer_of_one_apply(const Services& services, const jobs::ApplyProgress& progress) {
  Value view = applied_job_view(services, progress, 0);
  const jobs::Landing& landing = progress.landing;
  view.set("branch", jobs::branch_of_apply(landing.applying));
  if (progress.next != jobs::ApplyProgress::Next::kDone) return view;
  if (const Status& refusal = landing.answers[0].refusal; !refusal.ok())
    return as_refused_apply(refusal.error());
  EZ_ASSIGN(const agents::Git git, agents::Git::open(landing.applying.repository));
  EZ_ASSIGN(const std::string commit, jobs::head_after_apply(git, landing.offers[0].work.head));
  view.set("commit", commit);
  return view;
}

using CheckoutWork = std::function<Status(const std::stop_token&, const core::Run&, const jobs::Applying&)>;

Status in_checkout_of_run(Context& context, const Request& request, const DeferredPtr& answer,
                          const jobs::Applying& options, const CheckoutWork& work) {
  EZ_ASSIGN(const RunId id, run_of(request));
  with_run(context, answer, id, Permission::kRunControl, [=, &context](const Cow<core::Run>& run) {
    context.applies->spawn(answer, [=, &context](const std::stop_token& stop) -> Status {
      if (run->repository.empty()) return Error(Code::WrongState, to_text(id) + " has no repository");
      if (run->principal != answer->principal()) return not_owners_checkout();
      jobs::Applying applying = options;
      EZ_TRY(find_owners_checkout(context.services, *answer, run->repository, applying));
      return work(stop, *run, applying);
    });
  });
  return {};
}

Status apply_one_job(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  jobs::Applying options = read_apply_options(fields);
  options.allows_dropped_lines = fields.flag("drop_lines", false);
  // Clients that do not know the field decide with the verdict before them.
  options.allows_unchecked_as_shown = body.find("unchecked") == nullptr && options.commits;
  EZ_TRY(fields.done());
  const auto reply = [&context, answer](const jobs::ApplyProgress& progress) {
    answer->result(status_of_apply(progress), answer_of_one_apply(context.services, progress));
  };
  const auto work = [&context, reply](const std::stop_token& stop, const core::Run& run,
                                      const jobs::Applying& applying) {
    jobs::ApplyProgress order = jobs::order_apply(applying, {to_text(run.id)});
    order.started_by = run.principal;
    return context.applies->carry_out(stop, run.workflow->namespace_name, std::move(order), reply);
  };
  return in_checkout_of_run(context, request, answer, options, work);
}

Status apply_all_ready_jobs(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string repository = fields.need_line("repository", kMaxApplyPathBytes);
  jobs::Applying options = read_apply_options(fields);
  options.only = fields.lines("only", kMaxListedApplyRuns, kMaxApplyRunBytes);
  EZ_TRY(fields.done());
  if (answer->name_space() == "*") return Error(Code::RequestInvalid, "namespace: must be a name");
  const auto reply = [&context, answer](const jobs::ApplyProgress& progress) {
    Value::List items, notes(progress.notes.begin(), progress.notes.end());
    for (std::size_t i = 0; i < progress.jobs.size(); ++i)
      items.push_back(applied_job_view(context.services, progress, i));
    answer->json(status_of_apply(progress),
                 Value(Value::Map{{"items", std::move(items)}, {"notes", std::move(notes)}}));
  };
  context.applies->spawn(answer, [=, &context](const std::stop_token& stop) -> Status {
    jobs::ApplyProgress order = jobs::order_apply(options, {});
    order.started_by = answer->principal();
    EZ_TRY(find_owners_checkout(context.services, *answer, repository, order.landing.applying));
    return context.applies->carry_out(stop, answer->name_space(), std::move(order), reply);
  });
  return {};
}

jobs::ApiRead reader_for_caller(Context& context, const http::Admission& caller,
                                const std::stop_token& stop) {
  return [=, &context](const std::string& target) { return McpBackend(context, caller, stop).get(target); };
}

Status undo_apply_of_job(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  EZ_TRY(Fields(body).done());
  http::Admission caller;
  http::Gate::remember(request, caller);
  const auto work = [&context, answer, caller](const std::stop_token& stop, const core::Run& run,
                                               const jobs::Applying& applying) mutable -> Status {
    caller.name_space = run.workflow->namespace_name;
    EZ_ASSIGN(const jobs::JobRounds rounds,
              jobs::rounds_of_job(reader_for_caller(context, caller, stop), to_text(run.id)));
    const Result<jobs::UndoneApply> undone = jobs::undo_latest_apply(applying, rounds.runs);
    if (!undone.ok()) return as_refused_apply(undone.error());
    jobs::forget_apply_state(context.services.data_dir, undone->run);
    answer->json(200, Value(Value::Map{{"job", rounds.job}, {"run", undone->run}, {"text", undone->text}}));
    return {};
  };
  return in_checkout_of_run(context, request, answer, {}, work);
}

Status prepare_apply_step(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const Value body, request.json_object());
  EZ_ASSIGN(jobs::ApplyProgress progress, jobs::read_progress(body));
  if (!is_owner_of_machine(context.services, *answer)) return not_owners_checkout();
  http::Admission caller;
  http::Gate::remember(request, caller);
  context.applies->spawn(answer, [=, &context](const std::stop_token& stop) mutable -> Status {
    EZ_TRY(security::confine_repository(progress.landing.applying.repository,
                                        context.services.repository_roots));
    EZ_TRY(jobs::prepare_apply(reader_for_caller(context, caller, stop), {}, progress));
    if (stop.stop_requested()) return Error(Code::ShuttingDown, "the server is stopping");
    answer->json(200, jobs::progress_value(progress));
    return {};
  });
  return {};
}

}  // namespace

std::string callers_branch(const Services& services, const Deferred& caller, const core::Run& run,
                           const agents::Git& git) {
  if (!is_owner_of_machine(services, caller) || run.principal != caller.principal() ||
      config::is_mirrored(run.repository) || git.top().empty())
    return "";
  const Result<std::string> branch = agents::checked_out_branch(git);
  return branch.ok() ? *branch : "";
}

void add_apply_routes(Router& router, Context& context) {
  context.applies = std::make_shared<ApplyRunner>(context);
  const EndpointSpec endpoints[] = {
      {Method::kPost, "/v1/runs/{run}/apply", Permission::kRunControl,
       "Apply the work of a run to your checkout", apply_one_job},
      {Method::kPost, "/v1/runs/{run}/undo", Permission::kRunControl, "Take the apply of a job back",
       undo_apply_of_job},
      {Method::kPost, "/v1/applies", Permission::kRunControl, "Apply all ready jobs of your checkout",
       apply_all_ready_jobs},
      {Method::kPost, "/v1/applies/steps", Permission::kRunRead, "Prepare the next step of an apply",
       prepare_apply_step, JsonLimits().max_bytes}};
  add_endpoints(router, context, endpoints);
}

}  // namespace ez::api
