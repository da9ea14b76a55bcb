#include "agents/attempt/attempt.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "agents/attempt/environment_plan.h"
#include "agents/attempt/final_check.h"
#include "agents/attempt/leftovers.h"
#include "agents/attempt/services.h"
#include "agents/attempt/shared_network.h"
#include "agents/attempt/steps.h"
#include "agents/checks/work_judge.h"
#include "agents/collaboration/overlap_watch.h"
#include "agents/collaboration/voted_attempt.h"
#include "agents/knowledge/attempt_knowledge.h"
#include "agents/llm/tool_box.h"
#include "agents/sandbox/files.h"
#include "agents/sandbox/sandbox_image.h"
#include "agents/sandbox/tool_chains.h"
#include "agents/secrets/attempt_secrets.h"
#include "agents/secrets/tree_secrets.h"
#include "agents/workspace/repository_path.h"
#include "agents/workspace/secret_mark.h"
#include "base/json.h"
#include "orchestration/file/shell_place.h"
#include "protocol/session.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
constexpr std::size_t kMaxNamedFiles = 20;
using Steady = std::chrono::steady_clock;

// Less deep than JSON may be elsewhere: an output stands inside of results, runs and lists.
constexpr JsonLimits kOutputLimits{protocol::kMaxOutputBytes, 56, 1'000'000};

std::vector<std::string> shell_for(const std::string& shell, const std::string& script_path, bool strict) {
  if (!strict) return {shell, script_path};
  if (shell == "/bin/bash") return {shell, "-eo", "pipefail", script_path};
  return {shell, "-e", script_path};
}

// The next attempt believes the artifact of that name: what people said, and which commit to go on with.
void free_session_name(std::vector<protocol::ArtifactRef>& artifacts) {
  std::string name(protocol::kSessionArtifact);
  const auto has_name = [&name](const protocol::ArtifactRef& each) { return each.name == name; };
  const auto own = std::find_if(artifacts.begin(), artifacts.end(), has_name);
  if (own == artifacts.end()) return;
  while (std::any_of(artifacts.begin(), artifacts.end(), has_name)) name.insert(0, "task-");
  own->name = name;
}

WorkspaceMode mode_of(const protocol::WorkItem& item) {
  if (item.workspace.mode == "write") return WorkspaceMode::kWrite;
  return item.workspace.mode == "read" ? WorkspaceMode::kRead : WorkspaceMode::kNone;
}

}  // namespace

Attempt::Attempt(const AttemptPorts& ports, const protocol::WorkItem& item, LogSpool& log,
                 const Cancellation& cancel, Steady::time_point began)
    : ports_(ports), item_(item), log_(log), cancel_(cancel), began_(began) {
  result_ = failure_of(item, protocol::Outcome::kFailed, Error(Code::Internal, "the work did not end"));
}

Attempt::~Attempt() = default;

protocol::TaskResult Attempt::execute(Body& body) {
  if (Status done = prepare_and_run(body); done.ok()) {
    succeed();
  } else {
    fail(done.error());
  }
  end_services();
  if (workspace_) {
    body.finish(*this);
    keep_loose_files();
    for (protocol::ArtifactRef& artifact : kept_) {
      const auto same = [&](const protocol::ArtifactRef& other) { return other.name == artifact.name; };
      if (std::any_of(result_.artifacts.begin(), result_.artifacts.end(), same))
        artifact.name = "ez-" + artifact.name;
      result_.artifacts.push_back(std::move(artifact));
    }
    const std::string before = workspace_->start();
    finish_workspace();
    workspace_.reset();
    if (judge_) judge_->report(result_);
    if (!item_.prompt.empty()) free_session_name(result_.artifacts);
    const bool is_agents = !judge_ && !item_.prompt.empty() && !item_.verify.empty() && !before.empty();
    if (result_.outcome == protocol::Outcome::kSucceeded && is_agents && check_took_ <= kQuickCheck &&
        check_passes_on(before))
      result_.remarks.push_back({"check_green_before", "its check passed before it began, too", {}});
  }
  tell_next_attempt();
  return std::move(result_);
}

Attempt::Guest Attempt::work_in(Workspace& place, Body& body) {
  Guest guest;
  workspace_.emplace(std::move(place));
  guest.status = move_in();
  if (guest.status.ok()) guest.status = TimedStep(body.step(), item_.agent_type).ends_with(body.work(*this));
  end_services();
  body.finish(*this);
  guest.final = result_.final;
  guest.artifacts = std::move(kept_);
  place = std::move(*workspace_);
  workspace_.reset();
  return guest;
}

void Attempt::succeed() {
  result_.outcome = protocol::Outcome::kSucceeded;
  result_.error_code.clear();
  result_.error_message.clear();
}

void Attempt::fail(const Error& error) {
  result_.outcome =
      error.code() == Code::TaskCancelled ? protocol::Outcome::kCancelled : protocol::Outcome::kFailed;
  result_.error_code = error.name();
  result_.error_message = error.message().substr(0, 2000);
  log_.note(error.to_string());
}

Status Attempt::prepare_and_run(Body& body) {
  std::size_t all = 0;
  for (const auto& [name, value] : item_.env) {
    all += name.size() + value.size();
    if (name.size() + value.size() <= kMaxEnvironmentBytes && all <= kMaxAllEnvironmentBytes) continue;
    const bool one = name.size() + value.size() > kMaxEnvironmentBytes;
    return Error(Code::InputInvalid,
                 (one ? "the variable " + name + " has " + std::to_string(value.size())
                      : "the variables have more than " + std::to_string(kMaxAllEnvironmentBytes)) +
                     " bytes; at most " +
                     std::to_string(one ? kMaxEnvironmentBytes : kMaxAllEnvironmentBytes) +
                     " bytes are allowed. The file $EZ_INPUT holds the inputs whole, whatever their size");
  }
  WorkspaceRequest request{mode_of(item_),
                           item_.run,
                           item_.task,
                           item_.attempt,
                           item_.workspace.repository,
                           item_.workspace.base,
                           item_.workspace.run_branch,
                           item_.workspace.branch,
                           looks_at_,
                           item_.workspace.run_head,
                           item_.workspace.run_created_ms};
  auto ground = ground_for(request);
  auto made =
      ground.ok() ? ports_.workspaces.create(request, std::move(*ground)) : Result<Workspace>(ground.error());
  if (!made.ok()) {
    // A repository that is not as it has to be stays so: whoever is told mends it, not another attempt.
    if (made.error().code() == Code::RepositoryInvalid || made.error().code() == Code::RequestInvalid)
      make_final();
    return made.error();
  }
  workspace_.emplace(std::move(*made));
  result_.base = workspace_->start();
  for (const std::string& text : workspace_->notes()) log_.note(text);
  if (!item_.checks.is_null() && !item_.verify.empty() && request.mode == WorkspaceMode::kWrite) {
    judge_ = std::make_shared<WorkJudge>(*this);
    EZ_TRY(judge_->begin());
  }
  EZ_TRY(move_in());
  {
    const OverlapWatch watch(*this);
    EZ_TRY(TimedStep(body.step(), item_.agent_type).ends_with(body.work(*this)));
  }
  EZ_TRY(given_output_ ? keep_output(*given_output_) : read_output());
  EZ_TRY(judge_ ? check_protected(body) : check(body));
  auto artifacts =
      collect_artifacts(ez_dir() + "/artifacts", workspace_->tree(), item_.artifacts, ports_.artifacts);
  if (!artifacts.ok()) return artifacts.error();
  result_.artifacts = std::move(*artifacts);
  if (const auto open = orchestration::find_open_document(item_.run_command)) {
    result_.remarks.push_back(
        {"script_cut",
         "the end of its script did not run: the shell took it for the text of a here-document, "
         "because no line is just " +
             open->end,
         {}});
  }
  return {};
}

Status Attempt::write_inputs() const {
  const std::string base = ez_dir();
  if (ports_.secrets != nullptr) EZ_TRY(write_file(secret_mark(*workspace_), ""));
  link_repository_path(*workspace_);
  for (const char* name : {"/artifacts", "/out", "/dependencies", "/files"})
    EZ_TRY(make_folders(base + name));
  EZ_TRY(fetch_dependencies(item_, base + "/dependencies", ports_.artifacts));
  EZ_TRY(fetch_files(item_, base + "/files", ports_.artifacts));
  Value::Map tasks;
  for (const auto& [name, dependency] : item_.dependencies) {
    Value task{Value::Map{}};
    task.set("state", dependency.state);
    Value output = dependency.output;
    if (!dependency.output_blob.empty()) {
      const std::string path = base + "/output-of-dependency";
      EZ_TRY(ports_.artifacts.fetch(dependency.output_blob, path));
      EZ_ASSIGN(const std::string text, read_file(path, protocol::kMaxOutputBytes));
      ::unlink(path.c_str());
      auto parsed = parse_json(text);
      if (!parsed.ok()) return parsed.error().in("output of " + name);
      output = std::move(*parsed);
    }
    task.set("output", std::move(output));
    Value::List names;
    for (const protocol::ArtifactRef& artifact : dependency.artifacts) names.emplace_back(artifact.name);
    task.set("artifacts", std::move(names));
    tasks.emplace_back(name, std::move(task));
  }
  Value input{Value::Map{}};
  input.set("inputs", item_.inputs);
  input.set("item", item_.item);
  input.set("index", item_.index);
  input.set("tasks", std::move(tasks));
  return write_file(base + "/input.json", to_json(input));
}

void Attempt::choose_tools() {
  const std::shared_ptr<const ToolView> before = std::move(tools_);
  tools_ = plan_ ? plan_->tools : ports_.sandbox.tools().view(folder_reader(workspace_->tree()));
  if (before && before->honoured == tools_->honoured && before->unmet == tools_->unmet) return;
  for (const std::string& text : tools_->honoured) log_.note(text);
  std::string unmet;
  for (const std::string& text : tools_->unmet) {
    log_.note(text);
    unmet += (unmet.empty() ? "" : ". ") + text;
  }
  if (!before && !unmet.empty() && item_.kind == protocol::WorkKind::kExecute)
    result_.remarks.push_back({"tool_version", shortened(unmet, protocol::kMaxRemarkBytes - 200), {}});
}

std::optional<milliseconds> Attempt::time_left() const {
  if (item_.start_to_close_ms <= 0) return std::nullopt;
  const auto used = std::chrono::duration_cast<milliseconds>(Steady::now() - began_);
  return milliseconds(item_.start_to_close_ms) - used;
}

Error Attempt::timed_out() const {
  return Error(Code::CommandTimeout,
               "not done within start_to_close of " + std::to_string(item_.start_to_close_ms) + " ms");
}

SandboxSpec Attempt::sandbox_spec() const {
  const std::string base = ez_dir();
  SandboxSpec spec;
  spec.directory = "/workspace";
  spec.tools = tools_ ? tools_ : ports_.sandbox.tools().view();
  spec.environment = {{"PATH", spec.tools->path + shown_search_path(ports_.sandbox.read_only())},
                      {"LANG", "C.UTF-8"},
                      {"TMPDIR", "/tmp"},
                      {"USER", "ez"}};
  spec.environment.insert(spec.environment.end(), spec.tools->variables.begin(), spec.tools->variables.end());
  if (plan_) plan_->apply(*workspace_, ports_.sandbox.read_only(), spec);
  if (!item_.traceparent.empty()) spec.environment.emplace_back("TRACEPARENT", item_.traceparent);
  spec.environment.insert(spec.environment.end(), item_.env.begin(), item_.env.end());
  if (ports_.secrets != nullptr && !item_.secrets.empty()) ports_.secrets->show_in(spec);
  // After the task's own variables, so that it cannot be misled about itself.
  spec.environment.insert(spec.environment.end(), {{"HOME", "/home/ez"},
                                                   {"EZ_RUN", item_.run},
                                                   {"EZ_TASK", item_.task},
                                                   {"EZ_ATTEMPT", std::to_string(item_.attempt)},
                                                   {"EZ_INPUT", "/ez/input.json"},
                                                   {"EZ_OUTPUT", "/ez/out/output.json"},
                                                   {"EZ_ARTIFACTS", "/ez/artifacts"},
                                                   {"EZ_DEPENDENCIES", "/ez/dependencies"},
                                                   {"EZ_FILES", "/ez/files"}});
  workspace_->show_in(spec);
  show_briefing(*this, spec);
  spec.mounts.insert(spec.mounts.end(), {{base + "/input.json", "/ez/input.json", false},
                                         {base + "/dependencies", "/ez/dependencies", false},
                                         {base + "/files", "/ez/files", false},
                                         {base + "/artifacts", "/ez/artifacts", true},
                                         {base + "/out", "/ez/out", true}});
  spec.mounts.insert(spec.mounts.end(), shown_.begin(), shown_.end());
  show_repository_path(*workspace_, ports_.sandbox.read_only(), spec);
  spec.environment.insert(spec.environment.end(), variables_.begin(), variables_.end());
  spec.measured.insert(spec.measured.end(), {base + "/artifacts", base + "/out"});
  spec.limits = item_.sandbox;
  if (network_) network_->join(spec);
  if (services_) spec.services_process = services_->process();
  return spec;
}

Result<SandboxOutcome> Attempt::run_shell(const std::string& script, milliseconds timeout,
                                          const Sandbox::Sink& sink, bool strict,
                                          std::vector<std::string>* left) {
  SandboxSpec spec = sandbox_spec();
  spec.files.emplace_back("/ez/run.sh", script + "\n");
  spec.argv = shell_for(shell_of(spec.image), "/ez/run.sh", strict);
  return run_command(std::move(spec), timeout, sink, left);
}

Result<SandboxOutcome> Attempt::run_command(SandboxSpec spec, milliseconds timeout, const Sandbox::Sink& sink,
                                            std::vector<std::string>* left) {
  const TimedStep step("sandbox");
  if (left != nullptr) watch_leftovers(spec);
  spec.timeout = timeout;
  const std::optional<milliseconds> remaining = time_left();
  if (remaining && remaining->count() <= 0) return timed_out();
  const bool own_end = remaining && (timeout.count() == 0 || *remaining <= timeout);
  if (own_end) spec.timeout = *remaining;
  auto outcome = ports_.secrets != nullptr ? ports_.secrets->run(ports_.sandbox, spec, sink, cancel_)
                                           : ports_.sandbox.run(spec, sink, &cancel_);
  if (left != nullptr) *left = take_leftovers(ez_dir());
  if (!outcome.ok()) return outcome.error();
  ports_.workspaces.note_usage(*workspace_, outcome->disk_bytes);
  disk_overrun_ = outcome->over_disk;
  const std::optional<Error>& stopped = outcome->process.stopped;
  if (own_end && stopped && stopped->code() == Code::CommandTimeout) return timed_out();
  return outcome;
}

Status Attempt::run_script(const std::string& script, Code failure, const std::string& what,
                           std::string* tail) {
  const bool is_work = failure == Code::CommandFailed;
  std::vector<std::string> left;
  const auto sink = [&](std::string_view bytes) {
    log_.append(bytes);
    if (tail == nullptr) return;
    tail->append(bytes);
    if (tail->size() > 2 * kMaxCheckText) tail->erase(0, tail->size() - kMaxCheckText);
  };
  auto outcome = run_shell(script, milliseconds(0), sink, true, is_work ? &left : nullptr);
  if (!left.empty()) {
    log_.note("processes that still ran were ended with the command: " + names_of_leftovers(left));
    remark_on_ended(left.size());
  }
  if (tail != nullptr && tail->size() > kMaxCheckText) tail->erase(0, tail->size() - kMaxCheckText);
  if (!outcome.ok()) return outcome.error();
  if (outcome->process.stopped) return *outcome->process.stopped;
  if (is_work || outcome->process.exit_code != 0) result_.exit_code = outcome->process.exit_code;
  if (outcome->process.exit_code != 0)
    return Error(failure, what + " with status " + std::to_string(outcome->process.exit_code));
  return {};
}

Status Attempt::add_artifact(const std::string& name, const std::string& path) {
  auto stored = ports_.artifacts.store(path);
  if (!stored.ok()) return stored.error().in("artifact " + name);
  stored->name = name;
  kept_.push_back(std::move(*stored));
  return {};
}

Status Attempt::read_output() {
  const std::string folder = ez_dir() + "/out";
  if (::faccessat(AT_FDCWD, (folder + "/output.json").c_str(), F_OK, AT_SYMLINK_NOFOLLOW) != 0) return {};
  auto file = open_beneath(folder, "output.json");
  if (!file.ok()) return Error(Code::ArtifactInvalid, "$EZ_OUTPUT is not a regular file");
  auto text = read_all(file->get(), protocol::kMaxOutputBytes);
  if (!text.ok()) return text.error().in("$EZ_OUTPUT");
  auto value = parse_json(*text, kOutputLimits);
  if (!value.ok()) return value.error().in("$EZ_OUTPUT");
  return keep_output(*value);
}

Status Attempt::keep_output(const Value& given) {
  const Value value = ports_.secrets != nullptr ? ports_.secrets->mask().value(given) : given;
  const std::string compact = to_json(value);
  result_.output = {};
  result_.output_blob.clear();
  if (compact.size() <= protocol::kMaxInlineOutputBytes) {
    result_.output = value;
    return {};
  }
  if (compact.size() > protocol::kMaxOutputBytes) {
    return Error(Code::PayloadTooLarge,
                 "the output has more than " + std::to_string(protocol::kMaxOutputBytes) + " bytes");
  }
  const std::string path = ez_dir() + "/output-to-store";
  EZ_TRY(write_file(path, compact));
  auto stored = ports_.artifacts.store(path);
  if (!stored.ok()) return stored.error().in("$EZ_OUTPUT");
  result_.output_blob = stored->sha256;
  return {};
}

// Keeps the work and clears the place. What fails here turns a success into a failure only when work would
// be lost.
void Attempt::finish_workspace() {
  const Status clean = keep_secrets_out(*this);
  if (!clean.ok() && result_.outcome == protocol::Outcome::kSucceeded) {
    fail(clean.error());
  } else if (!clean.ok()) {
    log_.note(clean.error().to_string());
  }
  const bool may_commit = clean.ok() || clean.error().code() == Code::SecretInWork;
  const bool succeeded = result_.outcome == protocol::Outcome::kSucceeded;
  if (disk_overrun_) note_largest();
  if (workspace_->request().mode == WorkspaceMode::kWrite && may_commit) {
    std::string message = succeeded && !item_.prompt.empty() ? describe_work() : "";
    if (message.empty())
      message = item_.task + (succeeded ? ": work of " + item_.run : ": unfinished work of " + item_.run);
    const std::string before = workspace_->start();
    auto commit = ports_.workspaces.commit(*workspace_, message, disk_overrun_ && !succeeded);
    if (!commit.ok()) {
      if (succeeded) fail(commit.error());
      log_.note("the work could not be committed (" + commit.error().message() + "); it stays in " +
                workspace_->written()[0] + ", and a worker that starts there tries again");
      ::unlink(secret_mark(*workspace_).c_str());  // they are cut out
      ports_.workspaces.leave(std::move(*workspace_));
      return;
    }
    keep_commit(*commit, succeeded);
    if (result_.outcome == protocol::Outcome::kSucceeded) remark_on(before, commit->id);
  }
  if (Status gone = ports_.workspaces.remove(std::move(*workspace_)); !gone.ok())
    log_.note(gone.error().to_string());
}

// What has filled the disk is seldom what a person looks at.
void Attempt::note_largest() {
  constexpr std::string_view kInside[] = {"", "home/", "tmp/", "/"};  // what the folders are called
  std::string name;
  std::uint64_t most = 0;
  const std::vector<std::string> folders = workspace_->written();
  for (std::size_t i = 0; i < folders.size(); ++i) {
    std::error_code failed;
    std::filesystem::directory_iterator entry(folders[i], failed);
    for (; !failed && entry != std::filesystem::directory_iterator(); entry.increment(failed)) {
      std::error_code other;
      const std::string path = entry->path().string();
      std::uint64_t bytes = tree_size(path, 1'000'000).bytes;
      if (entry->symlink_status(other).type() == std::filesystem::file_type::regular)
        bytes = entry->file_size(other);
      if (other || bytes <= most) continue;
      most = bytes;
      name = std::string(kInside[i]) + entry->path().filename().string();
    }
  }
  if (most > 0) log_.note("most of the disk went to " + name + ": " + std::to_string(most >> 20) + " MiB");
}

void Attempt::keep_commit(const Commit& commit, bool succeeded) {
  for (const std::string& text : commit.notes) log_.note(text);
  for (std::size_t i = 0; i < commit.left_out.size() && i < kMaxNamedFiles; ++i)
    log_.note("not committed: " + commit.left_out[i]);
  if (commit.left_out.size() > kMaxNamedFiles)
    log_.note("and " + std::to_string(commit.left_out.size() - kMaxNamedFiles) + " more");
  if (!commit.id.empty()) {
    result_.branch = workspace_->branch();
    result_.commit = commit.id;
    result_.changed_files = commit.changed_files;
    log_.note(std::to_string(commit.changed_files) + " changed files committed on " + workspace_->branch());
  }
  if (commit.in_modules.empty() || !succeeded) return;
  std::string names;
  for (std::size_t i = 0; i < commit.in_modules.size() && i < kMaxNamedFiles; ++i)
    names += (i == 0 ? "" : ", ") + commit.in_modules[i];
  make_final();
  fail(Error(Code::SubmoduleChanged,
             names + (commit.in_modules.size() == 1 ? " lies" : " lie") +
                 " in a submodule, whose files are no part of this repository; the work is "
                 "kept on the branch " +
                 workspace_->branch()));
}

// What stopped this attempt, for an agent that begins anew. Failures of the place say nothing about the work.
void Attempt::tell_next_attempt() {
  constexpr Code kOfTheWork[] = {Code::VerifyFailed,    Code::OutputInvalid,  Code::AgentAsked,
                                 Code::AgentFailed,     Code::AgentStuck,     Code::AgentTurnLimit,
                                 Code::AgentTokenLimit, Code::CommandTimeout, Code::AgentSilent,
                                 Code::CheckRefused,    Code::SecretInWork};
  if (result_.outcome != protocol::Outcome::kFailed) return;
  if (put_off_until_ms_ > 0) {
    result_.not_before_ms = put_off_until_ms_;
    result_.agent_rests = true;
    if (!result_.commit.empty())
      result_.findings = "A limit of the account ended attempt " + std::to_string(item_.attempt) +
                         " in the middle of the work. What was there is kept as commit " + result_.commit +
                         " (git show " + result_.commit.substr(0, 12) + "): take from it what is good.";
    return;
  }
  if (std::none_of(std::begin(kOfTheWork), std::end(kOfTheWork),
                   [&](Code code) { return result_.error_code == Error(code, "").name(); }))
    return;
  std::string text = "Attempt " + std::to_string(item_.attempt) + " ended so: " + result_.error_message + ".";
  if (!result_.commit.empty())
    text += "\nWhat it had changed is kept as commit " + result_.commit + " (git show " +
            result_.commit.substr(0, 12) + ").";
  if (!findings_.empty()) text += "\nThe end of what the check printed:\n\n" + findings_;
  result_.findings = shortened(text, protocol::kMaxFindings - 100);
}

namespace {

protocol::TaskResult run_with_log(const AttemptPorts& ports, const protocol::WorkItem& item, LogPort& log,
                                  const Cancellation& cancel,
                                  const std::function<protocol::TaskResult(Attempt&)>& work) {
  const auto began = Steady::now();
  StepRecorder steps;
  protocol::TaskResult result;
  // The log lies outside of the workspace, which is removed before the upload ends; the name goes at once.
  char name[] = "/tmp/ez-log-XXXXXX";
  AttemptSecrets secrets;
  std::unique_ptr<LogSpool> spool;
  if (const char* folder = ::mkdtemp(name)) {
    const std::string path = std::string(folder) + "/log";
    auto opened = LogSpool::open(path, log);
    if (opened.ok()) spool = std::move(*opened);
    ::unlink(path.c_str());
    ::rmdir(folder);
  }
  if (spool == nullptr) {
    result = failure_of(item, protocol::Outcome::kFailed,
                        Error(Code::IoFailed, "no place for the task's log in /tmp"));
  } else {
    const auto begin = [&](const AttemptPorts& with_secrets, const protocol::WorkItem& opened) {
      AttemptKnowledge knowledge(with_secrets, opened, *spool, cancel);
      Attempt attempt(knowledge.ports(), opened, *spool, cancel, began);
      return knowledge.reported(work(attempt));
    };
    result = secrets.around(ports, item, *spool, cancel, begin);
    // A log that did not arrive whole does not undo the work; the control plane sees what is missing by its
    // size.
    [[maybe_unused]] const Status arrived = spool->finish(kLogWait);
  }
  result.spans = steps.spans();
  result.duration_ms = std::chrono::duration_cast<milliseconds>(Steady::now() - began).count();
  return result;
}

}  // namespace

protocol::TaskResult run_item(const AttemptPorts& ports, const protocol::WorkItem& item, LogPort& log,
                              const Cancellation& cancel, Attempt::Body& body) {
  return run_with_log(ports, item, log, cancel,
                      [&body](Attempt& attempt) { return execute_voted(attempt, body); });
}

protocol::TaskResult run_made(const AttemptPorts& ports, const protocol::WorkItem& item, LogPort& log,
                              const Cancellation& cancel, const Attempt::MakeBody& bodies) {
  auto body = item.kind == protocol::WorkKind::kExecute
                  ? bodies(item)
                  : Result<std::unique_ptr<Attempt::Body>>(
                        Error(Code::RequestInvalid, "merges are for agents of the type exec"));
  if (!body.ok()) {
    protocol::TaskResult result = failure_of(item, protocol::Outcome::kFailed, body.error());
    result.final = true;
    return result;
  }
  return run_item(ports, item, log, cancel, **body);
}

protocol::TaskResult run_merge(const AttemptPorts& ports, const protocol::WorkItem& item, LogPort& log,
                               const Cancellation& cancel, const Attempt::MakeBody& bodies) {
  return run_with_log(ports, item, log, cancel, [&bodies](Attempt& attempt) {
    return attempt.item().merge.final_check ? check_final_tree(attempt) : attempt.merge(bodies);
  });
}

protocol::TaskResult recheck_item(const AttemptPorts& ports, const protocol::WorkItem& item,
                                  const std::string& commit, LogPort& log, const Cancellation& cancel) {
  return run_with_log(ports, item, log, cancel,
                      [&commit](Attempt& attempt) { return attempt.recheck(commit); });
}

}  // namespace ez::agents
