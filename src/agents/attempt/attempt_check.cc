// Where work has to show that it holds: the check of an attempt, and that of a merge.
#include <algorithm>
#include <utility>

#include "agents/attempt/attempt.h"
#include "agents/attempt/remarks.h"
#include "agents/attempt/resolver.h"
#include "agents/attempt/services.h"
#include "agents/attempt/steps.h"
#include "agents/checks/work_judge.h"
#include "agents/collaboration/conflict_brief.h"
#include "agents/collaboration/server_calls.h"
#include "agents/llm/tool_box.h"
#include "agents/remote/repository_client.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;
constexpr std::size_t kMaxNamedPaths = 5;

std::string names_of(const std::vector<std::string>& paths) {
  std::string out;
  for (std::size_t i = 0; i < paths.size() && i < kMaxNamedPaths; ++i) out += (i == 0 ? "" : ", ") + paths[i];
  if (paths.size() > kMaxNamedPaths) out += " and " + std::to_string(paths.size() - kMaxNamedPaths) + " more";
  return out;
}

std::string first_line(const std::string& text) {
  return text.substr(0, std::min<std::size_t>(text.find('\n'), 200));
}

// The server's message ends with the task's name; where that is only its id, an agent's own subject says
// more.
std::string merge_subject(const protocol::WorkItem& item) {
  const std::string id = item.task.substr(0, item.task.find('.'));
  const std::string& message = item.merge.message;
  if (item.prompt.empty() || !message.ends_with(": " + id)) return message;
  const auto git = Git::open(item.workspace.repository);
  if (!git.ok()) return message;
  const auto subject =
      git->text({"log", "--max-count=1", "--format=%s", "--end-of-options", item.merge.commit, "--"});
  return subject.ok() ? message.substr(0, message.size() - id.size()) + *subject : message;
}

// Empty where no server holds a lease for the merge.
decltype(MergeRequest::land) landing_of(const Attempt& attempt) {
  const std::string& key = attempt.item().workspace.key;
  if (attempt.ports().server == nullptr || key.empty()) return {};
  return [&attempt, &key](const Git& git, const Landing& landing) {
    return RepositoryClient(attempt.ports().server->client(), key, attempt.cancel()).land_merge(git, landing);
  };
}

}  // namespace

WorkspaceRequest Attempt::request_of(const std::string& commit) const {
  return {WorkspaceMode::kRead,
          item_.run,
          item_.task,
          item_.attempt,
          item_.workspace.repository,
          "",
          "",
          "",
          commit};
}

protocol::TaskResult Attempt::merge(const MakeBody& bodies) {
  MergeRequest request{item_.run,
                       item_.task,
                       item_.attempt,
                       item_.workspace.repository,
                       item_.merge.into,
                       item_.merge.commit,
                       item_.merge.branch,
                       merge_subject(item_),
                       item_.workspace.base,
                       item_.workspace.run_head,
                       item_.workspace.run_created_ms,
                       [this](const std::string& commit) {
                         WorkspaceRequest look = request_of(commit);
                         return ground_for(look);
                       },
                       landing_of(*this),
                       &cancel_};
  std::optional<Resolver> resolver;
  if (item_.merge.resolver) resolver.emplace(*this, bodies);
  std::string printed;     // by the check
  std::string lost_tests;  // why the resolver's last result was not taken, if for that
  WorkspaceManager::Verify verify;
  if (item_.merge.verify.empty() && resolver) {
    request.checks_resolutions_only = true;
    verify = [&](Workspace& merged) -> Status {
      Status kept = checks::merge_keeps_tests(item_, merged);
      if (!kept.ok()) resolver->check_failed(kept.error(), "");
      lost_tests = kept.ok() ? "" : kept.error().message();
      return kept;
    };
  } else if (!item_.merge.verify.empty()) {
    verify = [&](Workspace& merged) -> Status {
      log_.note("verify on the merged tree: " + first_line(item_.merge.verify));
      workspace_.emplace(std::move(merged));
      printed.clear();
      Status checked = move_in();
      if (checked.ok()) {
        checked_clean_ = false;
        checked = run_check(item_.merge.verify, "the check failed on the merged tree", printed);
      }
      lost_tests.clear();
      if (checked.ok() && resolver && resolver->has_tried()) {
        checked = checks::merge_keeps_tests(item_, *workspace_);
        if (!checked.ok()) lost_tests = checked.error().message();
      }
      const WorkspaceGround* ground = workspace_->ground();
      result_.evidence =
          Value::Map{{"passed", checked.ok()}, {"environment", ground ? Value(ground->key()) : Value()}};
      // The final check does not rely on it then.
      if (!environment_is_certain()) result_.evidence.set("provisional", true);
      if (resolver && !checked.ok()) resolver->check_failed(checked.error(), printed);
      end_services();
      merged = std::move(*workspace_);
      workspace_.reset();
      return checked;
    };
  }
  auto merged = cancel_.cancelled()
                    ? Result<MergeResult>(Error(Code::TaskCancelled, "cancelled before the merge"))
                    : ports_.workspaces.merge(request, verify, resolver ? &*resolver : nullptr);
  if (merged.ok() && merged->check_failed && merged->conflict.empty()) {
    result_.final = true;  // another attempt would do the work on top of itself
    merged = Error(Code::VerifyFailed, "the check fails on " + merged->head +
                                           " of the run's branch, which has the task's work already");
  }
  if (resolver) resolver->report(merged.ok() && merged->conflict.empty(), result_);
  if (!merged.ok()) {
    fail(merged.error());
    if (merged.error().code() == Code::VerifyFailed && !item_.conversation.bool_or("recorded", false))
      result_.findings = "Its check failed together with the work of other tasks:\n\n" +
                         shortened(printed.empty() ? merged.error().message() : printed, kMaxCheckText / 4);
    return std::move(result_);
  }
  result_.into = merged->into;
  const std::string& into = merged->into.empty() ? item_.merge.into : merged->into;
  result_.base = merged->base;
  result_.head = merged->head;
  result_.merged = merged->merged;
  result_.changed_files = merged->changed_files;
  if (merged->conflict.empty()) {
    succeed();
    if (merged->merged) result_.remarks = remarks_on_merge(item_, merged->base);
    log_.note(merged->merged ? "merged " + item_.merge.commit + " into " + into + " as " + merged->head
                             : "merged before: " + item_.merge.commit + " is part of " + into + " already");
    return std::move(result_);
  }
  if (merged->check_failed && !lost_tests.empty()) {
    fail(Error(Code::VerifyFailed, "the resolver's result is not taken: " + lost_tests));
    merged->conflict = "The resolver's result is not taken: " + lost_tests + ".";
  } else if (merged->check_failed) {
    fail(Error(Code::VerifyFailed,
               "the check fails on the merged tree of " + item_.merge.commit + " and " + into));
    merged->conflict += "\n" + printed.substr(printed.size() - std::min(printed.size(), kMaxCheckText / 2));
  } else {
    fail(Error(Code::MergeConflict, item_.merge.commit + " does not merge into " + into));
    log_.append(merged->conflict);
  }
  result_.outcome = protocol::Outcome::kConflict;
  result_.conflict = merged->conflict;
  if (const Status briefed = brief_person(*this, result_); !briefed.ok())
    log_.note("the sides are not shown: " + briefed.error().to_string());
  return std::move(result_);
}

protocol::TaskResult Attempt::recheck(const std::string& commit) {
  final_tree_ = true;
  const auto look = [&]() -> Status {
    if (cancel_.cancelled()) return Error(Code::TaskCancelled, "cancelled before the check");
    WorkspaceRequest request = request_of(commit);
    EZ_ASSIGN(std::optional<WorkspaceGround> ground, ground_for(request));
    EZ_ASSIGN(Workspace made, ports_.workspaces.create(request, std::move(ground)));
    workspace_.emplace(std::move(made));
    Status checked = move_in();
    if (checked.ok())
      checked = run_script(item_.merge.verify, Code::VerifyFailed, "the check failed", &findings_);
    if (const WorkspaceGround* stands_on = workspace_->ground())
      result_.evidence = Value::Map{{"environment", stands_on->key()}};
    end_services();
    const Status gone = ports_.workspaces.remove(std::move(*workspace_));
    workspace_.reset();
    return checked.ok() ? gone : checked;
  };
  if (const Status done = look(); done.ok()) {
    succeed();
  } else {
    fail(done.error());
    result_.findings = std::move(findings_);
  }
  return std::move(result_);
}

Status Attempt::check(Body& body) {
  if (item_.verify.empty()) return {};
  const std::optional<std::int64_t> before = result_.exit_code;
  while (true) {
    log_.note("verify: " + first_line(item_.verify));
    std::string text;
    findings_.clear();
    const auto began = Steady::now();
    Status checked = run_check(item_.verify, "the check failed", text);
    checked = check_in_new_environment(checked, text);
    check_took_ = std::chrono::duration_cast<milliseconds>(Steady::now() - began);
    if (checked.ok() || checked.error().code() != Code::VerifyFailed) return checked;
    findings_ = text;
    EZ_ASSIGN(const bool again,
              TimedStep(body.step(), item_.agent_type).ends_with(body.mend(*this, checked.error(), text)));
    if (!again) return checked;
    result_.exit_code = before;
    if (given_output_) EZ_TRY(keep_output(*given_output_));
  }
}

Status Attempt::check_protected(Body& body) {
  return judge_->judge([&](const Error& failure, const std::string& text) -> Result<bool> {
    findings_ = text;
    EZ_ASSIGN(const bool again,
              TimedStep(body.step(), item_.agent_type).ends_with(body.mend(*this, failure, text)));
    if (again && given_output_) EZ_TRY(keep_output(*given_output_));
    return again;
  });
}

Status Attempt::run_check(const std::string& script, const std::string& what, std::string& text) {
  const std::optional<std::int64_t> before = result_.exit_code;
  WorkspaceManager& workspaces = ports_.workspaces;
  const std::vector<std::string> brought = workspaces.bring_ignored(*workspace_);
  if (!brought.empty()) log_.note("left by an earlier check of this run: " + names_of(brought));
  Status checked = TimedStep("verify").ends_with(run_script(script, Code::VerifyFailed, what, &text));
  if (!checked.ok() && checked.error().code() == Code::VerifyFailed && !brought.empty() && !checked_clean_) {
    checked_clean_ = true;
    log_.note("the check failed; once more without what the earlier one had left");
    workspaces.put_ignored_back(*workspace_);
    const std::optional<std::int64_t> failed = std::exchange(result_.exit_code, before);
    std::string again;
    const Status clean = run_script(script, Code::VerifyFailed, what, &again);
    if (clean.ok() || clean.error().code() != Code::VerifyFailed) {
      checked = clean;
      text = std::move(again);
    } else {
      result_.exit_code = failed;
    }
  }
  if (checked.ok()) WorkspaceManager::keep_ignored(*workspace_);
  return checked;
}

}  // namespace ez::agents
