#include "worker/merge/resolver.h"

#include <algorithm>
#include <array>

#include "base/json.h"
#include "base/shortened.h"
#include "config/cost_role.h"
#include "config/text.h"
#include "sandbox/files.h"
#include "worker/attempt/roles.h"
#include "worker/merge/conflict_brief.h"
#include "worker/steps/work.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
constexpr std::size_t kMaxTryMessage = 1000;

// Another try would meet the same.
bool is_hopeless(const Error& error) {
  constexpr std::array<Code, 4> kHopeless{Code::BudgetExceeded, Code::SandboxUnavailable,
                                          Code::GatewayMissing, Code::AgentTypeUnknown};
  return std::find(kHopeless.begin(), kHopeless.end(), error.code()) != kHopeless.end();
}

std::string paths_of(const MergeProblem& problem) {
  std::string out;
  for (const MergeFile& file : problem.files) out += (out.empty() ? "" : ", ") + file.path;
  return out;
}

Value merge_json(const MergeProblem& problem, const protocol::ResolverNeed& need,
                 const std::vector<protocol::ResolverTry>& tries) {
  Value::List files;
  for (const MergeFile& file : problem.files) {
    Value entry(Value::Map{{"path", file.path}});
    for (std::size_t i = 0; i < file.sides.size(); ++i)
      entry.set(kMergeSides[i], !file.sides[i].mode.empty());
    files.push_back(std::move(entry));
  }
  Value::List earlier;
  for (std::size_t i = 0; i + 1 < tries.size(); ++i) {
    earlier.push_back(Value::Map{{"code", tries[i].error_code}, {"message", tries[i].error_message}});
  }
  return Value::Map{{"try", static_cast<std::int64_t>(tries.size())},
                    {"tries", need.tries},
                    {"check_failed", problem.check_failed},
                    {"files", std::move(files)},
                    {"allowed", Value::List(problem.allowed.begin(), problem.allowed.end())},
                    {"earlier", std::move(earlier)}};
}

}  // namespace

Resolver::Resolver(const AttemptRequest& attempt, const EnvironmentResponse& environment)
    : attempt_(attempt), environment_(environment), need_(*attempt.job.item.merge.resolver) {}

bool Resolver::may_try() const { return !gave_up_ && tries_.size() < static_cast<std::size_t>(need_.tries); }

void Resolver::refused(const Error& why) {
  tries_.back() = {std::string(why.name()), why.message().substr(0, kMaxTryMessage)};
  attempt_.job.log.note("the resolver's result is not taken: " + why.message());
  if (why.hint() == info(why.code()).hint) return;
  way_out_ = why.hint();
  way_out_try_ = tries_.size() - 1;
}

void Resolver::check_failed(const Error& why, const std::string& printed) {
  check_ = why.message();
  printed_ = printed;
}

Status Resolver::show_merge(const Workspace& place, const MergeProblem& problem) const {
  const std::string base = place.root() + "/ez/merge";
  EZ_TRY(remove_tree(base));
  EZ_TRY(make_folders(base));
  for (const MergeFile& file : problem.files) {
    for (std::size_t i = 0; i < file.sides.size(); ++i) {
      if (file.sides[i].mode.empty()) continue;
      const std::string path = base + "/" + std::string(kMergeSides[i]) + "/" + file.path;
      EZ_TRY(make_folders(path.substr(0, path.rfind('/'))));
      GitCall blob;
      blob.arguments = {"cat-file", "blob", file.sides[i].blob};
      blob.max_output_bytes = kMaxSettledBytes;
      EZ_ASSIGN(const ProcessOutcome outcome, place.git()->run(blob));
      if (outcome.exit_code != 0) return Error(Code::GitFailed, "git cat-file blob: " + outcome.err);
      EZ_TRY(write_file(path, outcome.out, file.sides[i].mode == "100755" ? 0755 : 0644));
    }
  }
  if (!problem.files.empty()) EZ_TRY(write_file(base + "/conflict.txt", problem.text));
  if (problem.check_failed) EZ_TRY(write_file(base + "/check.txt", printed_));
  return write_file(base + "/merge.json", to_json(merge_json(problem, need_, tries_)) + "\n");
}

protocol::WorkItem Resolver::item_of_try(const Workspace& place, const MergeProblem& problem) const {
  protocol::WorkItem item = attempt_.job.item;
  item.kind = protocol::WorkKind::kExecute;
  item.agent_type = need_.agent_type;
  item.agent_model = need_.agent_model;
  item.max_turns = need_.max_turns;
  item.max_tokens = need_.max_tokens;
  item.run_command = need_.run_command;
  item.prompt.clear();
  if (need_.agent_type != "exec") {
    const std::vector<protocol::ResolverTry> earlier(tries_.begin(), tries_.end() - 1);
    item.prompt = resolver_prompt(attempt_.job.item, place, problem, earlier, check_, printed_);
    mark_role(attempt_, config::kResolverRole, item);
  }
  item.verify = item.merge.verify;
  item.merge.checks.clear();
  item.workspace.mode = "write";
  item.output_schema = {};
  item.mcp = {};
  item.secrets.clear();
  item.artifacts.clear();
  item.start_to_close_ms = need_.timeout_ms;
  if (const auto left = attempt_.job.time_left()) {
    item.start_to_close_ms =
        std::max<std::int64_t>(1, std::min<std::int64_t>(item.start_to_close_ms, left->count()));
  }
  return item;
}

Status Resolver::run_try(Workspace& workspace, const protocol::WorkItem& item, const std::string& number) {
  const auto runner = attempt_.agents.make(item);
  gave_up_ = !runner.ok();
  if (gave_up_) return runner.error();
  const AttemptRequest guest = attempt_.of(attempt_.job.of(item).restarted());
  Workplace place(guest.job, workspace,
                  {environment_.plan,
                   {{workspace.root() + "/ez/merge", "/ez/merge", false}},
                   {{"EZ_MERGE", "/ez/merge"}}});
  WorkStep work(**runner, guest.work_in(place));
  Status status = place.prepare().status;
  if (status.ok()) status = work.run();
  work.finish();
  heard_ = work.response.heard;
  gave_up_ = !status.ok() && work.response.final;
  for (protocol::ArtifactRef& artifact : work.response.artifacts) {
    artifact.name = "resolver/" + number + "/" + artifact.name;
    artifacts_.push_back(std::move(artifact));
  }
  return status;
}

Result<bool> Resolver::settle(Workspace& place, const MergeProblem& problem) {
  tries_.emplace_back();
  const std::string number = std::to_string(tries_.size());
  attempt_.job.log.note("resolver " + need_.agent_type + ", try " + number + " of " +
                        std::to_string(need_.tries) + ": " +
                        (problem.check_failed ? "the check fails on the merged tree"
                                              : "the merge conflicts in " + paths_of(problem)));
  EZ_TRY(show_merge(place, problem));
  const MergedIntents intents =
      merged_intents(attempt_, *place.git(), problem.ours,
                     problem.check_failed ? std::vector<std::string>() : problem.allowed);
  if (!intents.text.empty()) EZ_TRY(write_file(place.root() + "/ez/merge/intents.txt", intents.text));
  protocol::WorkItem item = item_of_try(place, problem);
  attempt_.job.log.note("the resolver may take " + config::format_duration_ms(item.start_to_close_ms));
  if (!item.prompt.empty() && !intents.recorded) item.prompt += intents.text;
  const Status worked = run_try(place, item, number);
  if (worked.ok()) return true;
  const Error& error = worked.error();
  if (attempt_.job.cancel.cancelled())
    return Error(Code::TaskCancelled, "cancelled while the resolver was at work");
  if (const auto left = attempt_.job.time_left(); left && left->count() <= 0) return attempt_.job.timed_out();
  gave_up_ = gave_up_ || is_hopeless(error);
  tries_.back() = {std::string(error.name()), error.message().substr(0, kMaxTryMessage)};
  attempt_.job.log.note("the resolver settled nothing: " + error.to_string());
  return false;
}

void Resolver::report(bool merged, protocol::TaskResult& result) {
  if (tries_.empty()) return;
  // One that was cut off in the middle says so.
  if (!merged && tries_.back().error_code.empty())
    tries_.back() = {"TASK_CANCELLED", "the merge ended before"};
  // Only now: it names a commit, and prompts are the same from run to run.
  if (!merged && !way_out_.empty()) {
    std::string& message = tries_[way_out_try_].error_message;
    message = shortened(message, kMaxTryMessage - std::min(way_out_.size() + 50, kMaxTryMessage / 2)) + ". " +
              way_out_;
  }
  result.heard = heard_;
  result.resolver_type = need_.agent_type;
  result.resolver_tries = tries_;
  result.artifacts.insert(result.artifacts.end(), artifacts_.begin(), artifacts_.end());
}

}  // namespace ez::agents
