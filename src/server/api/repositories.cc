// /v1/work/repository takes both an agent's credential and the key of a lease: neither another agent nor the
// task, which holds that key for its models, may ask.
#include "api/repositories.h"

#include <fcntl.h>
#include <unistd.h>

#include "api/goal_commits.h"
#include "base/fields.h"
#include "base/future.h"
#include "base/sha256.h"
#include "core/goal_sync.h"
#include "core/merge_line.h"
#include "engine/follow_up.h"
#include "git/mirror/bare.h"
#include "git/mirror/bundle.h"
#include "git/mirror/own_folders.h"
#include "git/remote/served_repository.h"
#include "git/workspace/goal_branch.h"
#include "git/workspace/linked_content.h"
#include "git/workspace/spool.h"
#include "orchestration/applied_check.h"
#include "orchestration/goal/goal.h"
#include "orchestration/review_job.h"
#include "security/confinement.h"
#include "security/lease_keys.h"
#include "telemetry/log.h"

namespace ez::api {
namespace {

using security::Permission;

constexpr std::uint64_t kMaxFetchRequestBytes = 8 << 20;
constexpr std::size_t kMaxBranchBytes = 1024;
constexpr std::size_t kMaxCommitBytes = 64;
constexpr std::uint64_t kMaxPushedBytes = 4ULL << 30;

struct RepositoryLease {
  Fence fence;
  agents::RunRepository run;
  agents::LeasedWork work;
  bool began = false;          // its first commit is known
  bool renews_branch = false;  // its branch has a name, and no work of this run yet
  RunId syncing = {};          // its run, if it is the attempt of a goal's sync step
};
using LeaseStep = std::function<Status(const RepositoryLease&)>;
using RepositoryPool = Background RepositoryServices::*;

agents::RunRepository repository_of_run(const core::Run& run) {
  return {run.workflow->namespace_name,
          run.repository,
          {to_text(run.id), run.branch, run.head, run.start_commit.empty() ? run.base : run.start_commit,
           run.created_ms, run.goal != nullptr}};
}

// An attempt that is cancelled may still leave its work on its branch; a merge may not go on.
// `ended`: the lease's run, where that is no longer live.
Result<RepositoryLease> find_repository_lease(const core::State& state, Fence fence, const core::Run* ended) {
  const auto found = state.leases.find(fence);
  const core::Run* run = found == state.leases.end() ? nullptr
                         : ended != nullptr          ? ended
                                                     : state.find_run(found->second.run);
  if (run == nullptr || (found->second.merge && found->second.cancelled))
    return Error(Code::LeaseStale, "the lease of this key has ended");
  const core::Lease& lease = found->second;
  const core::Task& task = run->tasks[lease.task];
  const orchestration::WorkspaceMode mode = run->definition_of(task).workspace;
  if (run->repository.empty() || mode == orchestration::WorkspaceMode::kNone)
    return Error(Code::PermissionDenied, "the task of this lease has no workspace");
  RepositoryLease out{fence, repository_of_run(*run), {}, !run->start_commit.empty()};
  out.work.origin = out.run.origin;
  out.renews_branch =
      run->definition().branch && run->head.empty() && !lease.merge && !run->resumed_from.valid();
  out.work.branch = "ez/" + to_text(run->id) + "/" + lease.task_key + "." + std::to_string(lease.attempt);
  out.work.writes = mode == orchestration::WorkspaceMode::kWrite;
  out.work.task = lease.task_key;
  if (!lease.merge && core::is_sync(*run, lease.task)) out.syncing = run->id;
  if (task.rechecks) {
    out.work.writes = false;
    out.work.merge_commit = run->final_check->commit;
  } else if (lease.merge) {
    const core::TaskDetail& detail = task.get();
    out.work.merge_commit = detail.commit.empty() ? "refs/heads/" + detail.branch : detail.commit;
    const core::Candidate candidate = core::candidate_of(state, lease);
    if (candidate.own.empty()) out.work.merge_branches.push_back({out.run.origin.run, detail.branch});
    for (const core::QueuedChange change : candidate.ahead)
      out.work.queued_commits.push_back(core::task_of(state, change).get().commit);
    for (const core::QueuedChange change : candidate.own) {
      const core::TaskDetail& queued = core::task_of(state, change).get();
      out.work.queued_commits.push_back(queued.commit);
      out.work.merge_branches.push_back({to_text(change.run), queued.branch});
    }
  } else if (orchestration::is_review_task(run->definition_of(task))) {
    out.work.queued_commits.emplace_back(run->inputs.string_or("commit", ""));
    out.work.queued_commits.emplace_back(run->inputs.string_or(orchestration::kAcceptedWorks, ""));
  } else {
    const engine::EarlierWork earlier = engine::earlier_work_of(*run, task);
    out.work.queued_commits = {earlier.commit, earlier.conflicting};
    for (std::size_t i = 0; run->goal && i < run->goal->earlier_runs.size(); ++i)
      out.work.earlier_runs.push_back(run->goal->earlier_runs[i].id);
  }
  return out;
}

// An attempt of a goal that has ended leaves its work for the next run (core/take_over.h).
void read_repository_lease(engine::Engine& engine, Fence fence,
                           const std::function<void(Result<RepositoryLease>)>& done) {
  const auto with_ended = [&engine, fence, done](const Result<Cow<core::Run>>& run) {
    if (!run.ok()) return done(run.error());
    engine.read([=](const core::State& later) { done(find_repository_lease(later, fence, &**run)); });
  };
  engine.read([&engine, fence, done, with_ended](const core::State& state) {
    const auto lease = state.leases.find(fence);
    if (lease != state.leases.end() && state.late_sessions.contains({lease->second.run, lease->second.task}))
      return engine.find_run(lease->second.run, with_ended);
    done(find_repository_lease(state, fence, nullptr));
  });
}

// `step` answers, unless it fails.
void post_repository_step(Context& context, RepositoryPool pool, const DeferredPtr& answer,
                          std::function<Status()> step) {
  RepositoryServices* services = context.services.repositories;
  if (services == nullptr)
    return answer->problem(Error(Code::WrongState, "that needs a server that runs", "Run `ez up`."));
  const bool taken = (services->*pool).post([services, answer, task = std::move(step)] {
    const Status done =
        services->stopping.cancelled() ? Error(Code::ShuttingDown, "the server stops") : task();
    if (!done.ok()) answer->problem(done.error());
  });
  if (!taken) answer->problem(overloaded("too many requests wait for repositories"));
}

Status with_repository_lease(Context& context, const Request& request, const DeferredPtr& answer,
                             RepositoryPool pool, const LeaseStep& step) {
  const auto& keys = context.services.lease_keys;
  const auto key =
      keys ? keys->read(request.headers.find(protocol::kLeaseKeyHeader).value_or("")) : std::nullopt;
  if (!key) return Error(Code::LeaseStale, "the header Ez-Lease-Key does not have the key of a lease");
  read_repository_lease(
      context.services.engine, key->fence, [=, &context](const Result<RepositoryLease>& lease) {
        if (!lease.ok()) return answer->problem(lease.error());
        const bool may_fetch =
            config::is_mirrored(lease->run.repository) ? !lease->began : lease->renews_branch;
        post_repository_step(context, may_fetch ? &RepositoryServices::fetches : pool, answer,
                             [step, lease] { return step(*lease); });
      });
  return {};
}

Result<protocol::RepositoryState> locate_leased(Context& context, const RepositoryLease& lease) {
  const agents::RunRepository& run = lease.run;
  protocol::RepositoryState state;
  EZ_ASSIGN(state.path, config::repository_folder(context.services.data_dir, run.name_space, run.repository));
  if (config::is_mirrored(run.repository)) {
    EZ_ASSIGN(state.base, context.services.repositories->mirrors.start_of(run));
  } else {
    EZ_TRY(agents::refuse_own_folders(context.services.data_dir, state.path));
    if (lease.renews_branch &&
        security::confine_repository(state.path, context.services.repository_roots).ok()) {
      // A schedule may name a path that only the workers have.
      if (const auto git = agents::Git::open(state.path); git.ok())
        EZ_TRY(context.services.repositories->mirrors.renew_branch(run, *git));
    }
  }
  state.place = agents::place_of_path(state.path);
  return state;
}

Result<agents::ServedRepository> open_leased(Context& context, RepositoryLease lease) {
  lease.renews_branch = false;  // not in the middle of an attempt
  EZ_ASSIGN(const protocol::RepositoryState there, locate_leased(context, lease));
  const bool mirrored = config::is_mirrored(lease.run.repository);
  if (mirrored) lease.work.origin.base = there.base;
  if (!mirrored) EZ_TRY(security::confine_repository(there.path, context.services.repository_roots));
  EZ_ASSIGN(agents::Git git, mirrored ? agents::Git::open_dir(there.path) : agents::Git::open(there.path));
  RepositoryServices& repositories = *context.services.repositories;
  repositories.upkeep.note(there.path);
  for (const std::string& folder : repositories.mirrors.folders_of(lease.run))
    repositories.upkeep.note(folder);
  return agents::ServedRepository(std::move(git), lease.work, repositories.mirrors, repositories.stopping);
}

Status record_transfer(Context& context, const DeferredPtr& answer, const RepositoryLease& lease,
                       std::string action) {
  security::AuditEvent event = answer->audit_event();
  event.action = std::move(action);
  event.name_space = lease.run.name_space;
  event.resource = "run/" + lease.run.origin.run;
  event.details = Value::Map{{"fence", static_cast<std::int64_t>(lease.fence.value)}};
  return context.services.authorizer->audit().record(event);
}

void answer_with_file(const DeferredPtr& answer, std::string_view type, UniqueFd file) {
  const auto size = static_cast<std::uint64_t>(::lseek(file.get(), 0, SEEK_END));
  answer->responder().source(200, type, size, http::file_source(file.release(), 0, size));
}

// It stays readable when the request has removed it.
Result<std::shared_ptr<UniqueFd>> open_request_body(const Request& request) {
  if (!request.file) return Error(Code::RequestInvalid, "the request has no body");
  auto body = std::make_shared<UniqueFd>(::open(request.file.path().c_str(), O_RDONLY | O_CLOEXEC));
  if (!body->valid()) return system_error(Code::IoFailed, Code::DiskFull, "open of the body", errno);
  return body;
}

Status locate_repository(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  const auto step = [&context, answer](const RepositoryLease& lease) -> Status {
    EZ_ASSIGN(auto state, locate_leased(context, lease));
    // No worker writes into a mirror of a cluster: the folder counts only while this server leads.
    if (context.services.repositories->mirrors.are_replicated() && config::is_mirrored(lease.run.repository))
      state.place.clear();
    answer->json(200, protocol::to_json(state));
    return {};
  };
  return with_repository_lease(context, request, answer, &RepositoryServices::looks, step);
}

Status show_repository_refs(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "tags"}));
  EZ_ASSIGN(const std::int64_t tags, request.query.number("tags", 0, 0, 1));
  const auto step = [&context, answer, tags](const RepositoryLease& lease) -> Status {
    EZ_ASSIGN(const auto served, open_leased(context, lease));
    EZ_ASSIGN(const auto state, served.state(tags == 1));
    answer->json(200, protocol::to_json(state));
    return {};
  };
  return with_repository_lease(context, request, answer, &RepositoryServices::looks, step);
}

Status upload_pack(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "modules"}));
  EZ_ASSIGN(const std::int64_t modules, request.query.number("modules", 0, 0, 1));
  const auto body = std::make_shared<std::string>(std::move(request.body));
  const auto step = [&context, answer, modules, body](const RepositoryLease& lease) -> Status {
    EZ_ASSIGN(const auto served, open_leased(context, lease));
    EZ_TRY(record_transfer(context, answer, lease, "repository.fetch"));
    EZ_ASSIGN(UniqueFd file, agents::open_spool(context.services.data_dir));
    EZ_TRY(served.upload_pack(std::move(*body), modules == 1, file.get()));
    answer_with_file(answer, "application/x-git-upload-pack-result", std::move(file));
    return {};
  };
  return with_repository_lease(context, request, answer, &RepositoryServices::packs, step);
}

Status confirm_repository_lease(engine::Engine& engine, Fence fence) {
  const auto ask = [&engine, fence](auto done) { read_repository_lease(engine, fence, done); };
  EZ_TRY(future_of<RepositoryLease>(ask).get());
  return {};
}

// Blocks until the log has the landing. `git` is null where the server does not have the repository.
agents::RecordMerge merge_recorder(engine::Engine& engine, const RepositoryLease& lease,
                                   const agents::Git* git) {
  return [&engine, &lease, git](const std::string& branch, const std::string& head) -> Status {
    core::pb::Command command;
    core::pb::LandMerge& landing = *command.mutable_land_merge();
    landing.set_fence(lease.fence.value);
    landing.set_branch(branch);
    landing.set_head(head);
    if (git != nullptr && lease.run.origin.of_goal && !head.empty()) {
      EZ_ASSIGN(const bool has_commits, agents::has_other_commits(*git, branch, head));
      landing.set_branch_has_commits(has_commits);
    }
    const auto ask = [&](auto done) { engine.propose(std::move(command), std::move(done)); };
    const Result<core::Reply> reply = future_of<core::Reply>(ask).get();
    if (!reply.ok()) return reply.error();
    return reply->error ? Status(*reply->error) : Status();
  };
}

Status land_merge(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const Value body, request.json_object());
  Fields fields(body);
  const std::string branch = fields.need_line("branch", kMaxBranchBytes);
  const std::string before = fields.line("before", kMaxCommitBytes);
  const std::string head = fields.line("head", kMaxCommitBytes);
  const bool record_only = fields.flag("record_only", false);
  EZ_TRY(fields.done());
  if (!before.empty() && !agents::is_object_id(before))
    return Error(Code::RequestInvalid, "before: must be a commit");
  if (!agents::is_object_id(head) && !(record_only && head.empty()))
    return Error(Code::RequestInvalid, "head: must be a commit");
  const auto step = [=, &context](const RepositoryLease& lease) -> Status {
    engine::Engine& engine = context.services.engine;
    EZ_ASSIGN(const protocol::RepositoryState there, locate_leased(context, lease));
    std::string_view result = "not_here";
    if (!there.place.empty()) {
      if (record_only)
        return Error(Code::PermissionDenied, "the server moves the branches of this repository");
      EZ_ASSIGN(const auto served, open_leased(context, lease));
      EZ_ASSIGN(const bool moved,
                served.land_merge(branch, before, head, merge_recorder(engine, lease, &served.git())));
      result = moved ? "moved" : "outdated";
    } else if (record_only) {
      EZ_TRY(merge_recorder(engine, lease, nullptr)(branch, head));
      result = "recorded";
    }
    answer->json(200, Value(Value::Map{{"result", result}}));
    return {};
  };
  return with_repository_lease(context, request, answer, &RepositoryServices::looks, step);
}

Status receive_pack(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const auto body, open_request_body(request));
  const auto step = [&context, answer, body](const RepositoryLease& lease) -> Status {
    EZ_ASSIGN(const auto served, open_leased(context, lease));
    EZ_TRY(record_transfer(context, answer, lease, "repository.push"));
    const auto still_leased = [&] { return confirm_repository_lease(context.services.engine, lease.fence); };
    EZ_ASSIGN(std::string report,
              served.receive_pack(body->get(), still_leased,
                                  merge_recorder(context.services.engine, lease, &served.git())));
    answer->responder().bytes(200, "application/x-git-receive-pack-result", std::move(report));
    return {};
  };
  return with_repository_lease(context, request, answer, &RepositoryServices::packs, step);
}

Status receive_objects(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const auto body, open_request_body(request));
  const auto step = [&context, answer, body](const RepositoryLease& lease) -> Status {
    EZ_ASSIGN(const auto served, open_leased(context, lease));
    EZ_TRY(record_transfer(context, answer, lease, "repository.push"));
    EZ_TRY(served.receive_objects(body->get()));
    answer->json(200, Value(Value::Map{}));
    return {};
  };
  return with_repository_lease(context, request, answer, &RepositoryServices::packs, step);
}

Result<std::string> large_file_of(const Request& request) {
  EZ_TRY(request.query.only({"namespace"}));
  if (is_sha256_hex(request.parameter("sha256"))) return request.parameter("sha256");
  return Error(Code::RequestInvalid, "sha256: must be 64 hexadecimal digits");
}

Status get_large_file(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const std::string id, large_file_of(request));
  const auto step = [&context, answer, id](const RepositoryLease& lease) -> Status {
    EZ_ASSIGN(const auto served, open_leased(context, lease));
    EZ_ASSIGN(UniqueFd file, served.open_large(id));
    answer_with_file(answer, "application/octet-stream", std::move(file));
    return {};
  };
  return with_repository_lease(context, request, answer, &RepositoryServices::looks, step);
}

Status put_large_file(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const std::string id, large_file_of(request));
  EZ_ASSIGN(const auto body, open_request_body(request));
  const auto step = [&context, answer, id, body](const RepositoryLease& lease) -> Status {
    if (!lease.work.writes) return Error(Code::PermissionDenied, "the task of this lease only reads");
    EZ_ASSIGN(const auto served, open_leased(context, lease));
    EZ_TRY(agents::keep_large_file(served.git(), id, body->get()));
    EZ_TRY(context.services.repositories->mirrors.keep(served.git(), {}, agents::MirrorScope::kAll));
    answer->responder().empty(204);
    return {};
  };
  return with_repository_lease(context, request, answer, &RepositoryServices::packs, step);
}

Status show_repository_parts(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  const auto step = [&context, answer](const RepositoryLease& lease) -> Status {
    if (lease.work.merge_commit.empty())
      return Error(Code::PermissionDenied, "this is not the lease of a merge");
    EZ_TRY(context.services.repositories->mirrors.show_parts(lease.run));
    answer->responder().empty(204);
    return {};
  };
  return with_repository_lease(context, request, answer, &RepositoryServices::looks, step);
}

Result<Value> incoming_for_lease(Context& context, RepositoryLease lease) {
  if (!lease.syncing.valid()) return Error(Code::PermissionDenied, "this is not the lease of a sync step");
  EZ_ASSIGN(const protocol::RepositoryState there, locate_leased(context, lease));
  if (there.place.empty()) return Value(Value::Map{{"not_here", true}});
  EZ_ASSIGN(const auto served, open_leased(context, lease));
  if (!there.base.empty()) lease.run.origin.base = there.base;
  const auto ask = [&](auto found) { context.services.engine.find_run(lease.syncing, std::move(found)); };
  EZ_ASSIGN(const Cow<core::Run> run, future_of<Cow<core::Run>>(ask).get());
  return incoming_commits(context.services, *run, lease.run, served.git(), lease.work.branch);
}

Status find_incoming_commits(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  const auto step = [&context, answer](const RepositoryLease& lease) -> Status {
    answer->result(200, incoming_for_lease(context, lease));
    return {};
  };
  return with_repository_lease(context, request, answer, &RepositoryServices::fetches, step);
}

Status download_bundle(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace", "repository"}));
  EZ_ASSIGN(const RunId id, run_of(request));
  const std::string* given = request.query.find("repository");
  const std::string name = given == nullptr ? "" : *given;
  with_run(context, answer, id, Permission::kRunRead, [&context, answer, name](const Cow<core::Run>& found) {
    const auto step = [&context, answer, name, run = repository_of_run(*found)]() -> Status {
      EZ_ASSIGN(UniqueFd file, agents::open_spool(context.services.data_dir));
      EZ_TRY(agents::write_bundle(context.services.repositories->mirrors, run, name, file.get()));
      answer_with_file(answer, "application/octet-stream", std::move(file));
      return {};
    };
    post_repository_step(context, &RepositoryServices::packs, answer, step);
  });
  return {};
}

Result<std::vector<agents::RunRepository>> mirrored_live_runs(engine::Engine& engine) {
  const auto ask = [&engine](auto done) {
    engine.read([done](const core::State& state) {
      std::vector<agents::RunRepository> live;
      state.each_run([&live](const Cow<core::Run>& run) {
        if (!core::is_terminal(run->state) && config::is_mirrored(run->repository))
          live.push_back(repository_of_run(*run));
        return true;
      });
      done(std::move(live));
    });
  };
  return future_of<std::vector<agents::RunRepository>>(ask).get();
}

bool is_replicated(const Status& status) {
  if (!status.ok()) EZ_LOG(kWarning, "mirrors", "not replicated", {"error", status.error().to_string()});
  return status.ok();
}

// After these errors synchronize() has tried every mirror, and has shielded the failed ones from the keeper.
bool concerns_single_mirrors(const Error& error) {
  constexpr Code kOfOneMirror[] = {Code::BlobDamaged, Code::GitFailed, Code::IoFailed, Code::DiskFull};
  return std::ranges::count(kOfOneMirror, error.code()) != 0;
}

// In doubt it is.
bool is_run_kept(engine::Engine& engine, const std::string& name) {
  const auto id = parse_run_id(name);
  if (!id || engine.history().get(*id).ok()) return true;
  const auto found =
      future_of<Cow<core::Run>>([&](auto done) { engine.find_run(*id, std::move(done)); }).get();
  return found.ok() || found.error().code() != Code::RunNotFound;
}

Result<agents::RepositoryUse> use_of_repository(engine::Engine& engine, const agents::Mirrors& mirrors,
                                                const std::string& folder, bool is_mirror) {
  // Different paths may lead to one repository, so an attempt on any path counts for all.
  const auto works_there = [&](const core::Run& run) {
    if (!is_mirror) return !run.repository.empty() && !config::is_mirrored(run.repository);
    return std::ranges::count(mirrors.folders_of(repository_of_run(run)), folder) != 0;
  };
  const auto ask = [&](auto done) {
    engine.read([&works_there, done](const core::State& state) {
      agents::RepositoryUse use;
      state.each_run([&use](const Cow<core::Run>& run) {
        if (!run->repository.empty()) use.live_runs.insert(to_text(run->id));
        return true;
      });
      for (const auto& [fence, lease] : state.leases) {
        const core::Run* run = state.find_run(lease.run);
        if (lease.granted_ms < use.oldest_attempt_ms && run != nullptr && works_there(*run))
          use.oldest_attempt_ms = lease.granted_ms;
      }
      done(std::move(use));
    });
  };
  return future_of<agents::RepositoryUse>(ask).get();
}

agents::UpkeepOptions upkeep_options(engine::Engine& engine, agents::Mirrors& mirrors) {
  agents::UpkeepOptions options;
  options.root = mirrors.keeper().root();
  options.keep_unmerged = mirrors.keeper().limits().keep;
  options.use = [&engine, &mirrors, own = options.root + "/"](const std::string& folder) {
    return use_of_repository(engine, mirrors, folder, folder.starts_with(own));
  };
  options.is_kept = [&engine](const std::string& run) { return is_run_kept(engine, run); };
  options.failed = [](const std::string& folder, const Error& error) {
    EZ_LOG(kWarning, "mirrors", "upkeep failed", {"folder", folder}, {"error", error.to_string()});
  };
  return options;
}

}  // namespace

void RepositoryServices::keep_house(engine::Engine& engine) {
  upkeep.start(upkeep_options(engine, mirrors));
  if (!mirrors.keeper().take_turn()) return;
  [[maybe_unused]] const bool else_next_time = packs.post([this, &engine] {
    const Status stored = mirrors.synchronize();
    if (!is_replicated(stored) && !concerns_single_mirrors(stored.error())) return;
    if (stored.ok() && mirrors.are_replicated() && !synchronized.exchange(true))
      EZ_LOG(kInfo, "mirrors", "all mirrors are stored");
    const auto live = mirrored_live_runs(engine);
    if (!live.ok() || stopping.cancelled()) return;
    agents::MirrorUsers users;
    users.is_kept = [&](const std::string& name) {
      return stopping.cancelled() || is_run_kept(engine, name);
    };
    for (const agents::RunRepository& run : *live) {
      for (const std::string& folder : mirrors.folders_of(run)) users.live.insert(folder);
    }
    for (const std::string& folder : mirrors.keeper().sweep(users)) {
      if (is_replicated(mirrors.forget(folder))) EZ_LOG(kInfo, "mirrors", "removed", {"folder", folder});
    }
  });
}

void RepositoryServices::stop() {
  stopping.cancel();
  mirrors.stop();
  upkeep.stop();
  for (Background* pool : {&fetches, &packs, &looks}) pool->stop();
}

void add_repository_routes(Router& router, Context& context) {
  const EndpointSpec endpoints[] = {
      {Method::kGet, "/v1/work/repository", Permission::kAgentWork, "Find the repository of a lease",
       locate_repository},
      {Method::kGet, "/v1/work/repository/refs", Permission::kAgentWork,
       "List the commits that a lease needs", show_repository_refs},
      {Method::kPost, "/v1/work/repository/git-upload-pack", Permission::kAgentWork,
       "Fetch by git's protocol", upload_pack, kMaxFetchRequestBytes},
      {Method::kPost, "/v1/work/repository/git-receive-pack", Permission::kAgentWork,
       "Push by git's protocol", receive_pack, kMaxPushedBytes, BodyMode::kFile},
      {Method::kPost, "/v1/work/repository/objects", Permission::kAgentWork, "Store the commit of a draft",
       receive_objects, kMaxPushedBytes, BodyMode::kFile},
      {Method::kGet, "/v1/work/repository/lfs/{sha256}", Permission::kAgentWork, "Get a large file",
       get_large_file},
      {Method::kPut, "/v1/work/repository/lfs/{sha256}", Permission::kAgentWork, "Store a large file",
       put_large_file, kMaxPushedBytes, BodyMode::kFile},
      {Method::kPost, "/v1/work/repository/merge", Permission::kAgentWork,
       "Move the run's branch to a merge that has passed its check", land_merge},
      {Method::kPost, "/v1/work/repository/incoming", Permission::kAgentWork,
       "Find the commits of people that a goal lacks", find_incoming_commits},
      {Method::kPost, "/v1/work/repository/parts", Permission::kAgentWork,
       "Bring a merge into each repository of its run", show_repository_parts},
      {Method::kGet, "/v1/runs/{run}/bundle", Permission::kRunRead,
       "Get the commits of a run as a git bundle", download_bundle}};
  add_endpoints(router, context, endpoints);
  add_mirror_sync_route(router, context);
}

}  // namespace ez::api
