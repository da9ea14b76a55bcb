#include "worker/goal/roles.h"

#include <algorithm>
#include <cstdio>

#include "checks/run/clean_check.h"
#include "runners/conversation/conversation.h"
#include "sandbox/files.h"

namespace ez::agents {

Status AgentRole::work(const RunnerRequest& request, RunnerResponse& response) {
  Workplace& place = request.place;
  if (place.item().goal) EZ_TRY(show_file(place, "goal.md", place.item().goal->description));
  EZ_TRY(begin(place));
  if (request.conversation != nullptr && !briefing().empty()) request.conversation->brief(briefing());
  request_.emplace(request).add_tools = [this, others = request.add_tools](ToolBox& box) -> Status {
    if (others) EZ_TRY(others(box));
    return add_tools(box);
  };
  if (!result_files().empty()) {
    request_->has_handed_in = [this, &place] {
      return std::ranges::any_of(result_files(), [&](std::string_view name) {
        return open_beneath(place.ez_dir() + "/out", std::string(name)).ok();
      });
    };
  }
  EZ_TRY(agent_->work(*request_, response));
  while (true) {
    Status taken = take(place, response);
    if (taken.ok() ||
        (taken.error().code() != Code::PlanInvalid && taken.error().code() != Code::CheckRefused))
      return taken;
    place.log().note(taken.error().message());
    const Value earlier = summary_output(place, response);
    EZ_ASSIGN(const bool again, agent_->fix(*request_, response, taken.error(), how_to_fix(place)));
    if (!again) return give_up(place, response, taken.error());
    keep_summary(place, earlier, response);
  }
}

Result<bool> AgentRole::fix(const RunnerRequest&, RunnerResponse& response, const Error& failure,
                            const std::string& text) {
  EZ_ASSIGN(const bool again, agent_->fix(*request_, response, failure, text));
  if (again) EZ_TRY(take(request_->place, response));
  return again;
}

void AgentRole::finish(const RunnerRequest& request, RunnerResponse& response) {
  agent_->finish(request_ ? *request_ : request, response);
}

Status show_file(Workplace& place, const std::string& name, std::string_view text) {
  const std::string path = place.ez_dir() + "/" + name;
  EZ_TRY(write_file(path, text));
  place.show({path, "/ez/" + name, false});
  return {};
}

Result<std::optional<std::string>> handed_in(const Workplace& place, std::string_view name) {
  const auto file = open_beneath(place.ez_dir() + "/out", std::string(name));
  if (!file.ok()) return std::optional<std::string>();
  auto text = read_all(file->get(), protocol::kMaxOutputBytes);
  if (!text.ok()) return text.error().in("/ez/out/" + std::string(name));
  return std::optional(std::move(*text));
}

// The agent can write in that folder, so the file is made elsewhere.
Status keep_in_session(const Workplace& place, std::string_view name, std::string_view text) {
  const std::string written = place.ez_dir() + "/" + std::string(name);
  EZ_TRY(write_file(written, text));
  if (std::rename(written.c_str(), (place.ez_dir() + "/out/" + std::string(name)).c_str()) == 0) return {};
  return Error(Code::IoFailed, "/ez/out/" + std::string(name) + " cannot be replaced");
}

std::string goal_commit(const Workplace& place) {
  const std::string commit(place.item().goal->commit);
  return commit.empty() ? place.workspace().start() : commit;
}

Result<checks::CheckRun> run_on_commit(const Job& job, const std::string& commit, const std::string& script,
                                       std::chrono::milliseconds timeout, checks::Reuse reuse) {
  protocol::WorkItem item = job.item;
  item.goal = {};
  item.run_command.clear();
  item.verify = script;
  checks::CheckOptions options;
  options.timeout = timeout;
  options.reuse = reuse;
  return checks::run_clean_check(job.of(item), commit, options);
}

Result<checks::CheckRun> run_on_goal_commit(const Workplace& place, const std::string& script, bool limited) {
  // Each requirement tries its given check in a step of its own, and many have the same one.
  const checks::Reuse reuse = place.item().prompt.empty() ? checks::Reuse::kAny : checks::Reuse::kNever;
  return run_on_commit(place.job(), goal_commit(place), script,
                       limited ? kRequirementCheckTime : std::chrono::minutes(0), reuse);
}

}  // namespace ez::agents
