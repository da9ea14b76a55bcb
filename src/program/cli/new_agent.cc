#include "cli/new_agent.h"

#include <filesystem>

#include "base/json.h"
#include "base/shortened.h"
#include "cli/new_repository.h"
#include "cli/view_items.h"
#include "cli/workflow_file.h"
#include "expression/expression.h"

namespace ez::cli {
namespace {

// With the instructions and the repository's own, a prompt has to fit into one argument of a command.
constexpr std::size_t kMaxQuestionInPrompt = 48 * 1024;
constexpr std::chrono::milliseconds kPlanningPoll{100};

Error planning_task_error(const std::string& type, const Value& error) {
  const CodeInfo* known = find_code(error.string_or("code", ""));
  const Code code = known == nullptr ? Code::Internal : known->code;
  return Error(code, type + " could not plan: " + std::string(error.string_or("message", "")),
               code == Code::BudgetExceeded ? "Allow more with --max-cost USD."
                                            : "Try again, or let another agent plan: --agent TYPE.");
}

}  // namespace

Status AgentProposer::start() {
  const std::string data = folder_.path() + "/data";
  EZ_TRY(commit_planning_tree(folder_));
  EZ_TRY(agents::make_folders(data));
  EZ_TRY(agents::make_folders(folder_.path() + "/files"));
  EZ_TRY(agents::write_file(folder_.path() + "/files/question.md", planning::planner_question(request_)));
  std::error_code failed;
  if (!agent_.agents_file.empty())
    std::filesystem::copy_file(agent_.agents_file, data + "/agents.yaml", failed);
  if (failed) return Error(Code::IoFailed, agent_.agents_file + ": " + failed.message());
  EZ_ASSIGN(const StartedServer server, start_private_server(data, agent_.type, agent_.models_file));
  folder_.adopt_server(server.pid);
  EZ_ASSIGN(api_, session_.connect(config::Endpoint{server.url, "", data + "/token", "", "", data}));
  return {};
}

Value AgentProposer::workflow(const std::string& mistakes) const {
  const std::string question = planning::planner_question(request_);
  std::string prompt = planning::planner_instructions() + "\n" + shortened(question, kMaxQuestionInPrompt);
  if (question.size() > kMaxQuestionInPrompt) prompt += "\n\n/ez/files/question.md has the whole text.";
  if (!mistakes.empty()) {
    prompt += "\n\n# Your last answer\n\nIt was not taken:\n" + mistakes +
              (has_last_file_ ? "Its file is /ez/files/last-plan.yaml. " : "") +
              "Answer again with the whole file, corrected.";
  }
  Value agent(Value::Map{{"type", agent_.type}});
  if (!agent_.model.empty()) agent.set("model", agent_.model);
  const std::int64_t left = request_.limit_microusd - spent_microusd_;
  const std::string dollars =
      std::to_string(left / 1'000'000) + "." + std::to_string(1'000'000 + left % 1'000'000).substr(1);
  Value::List tasks;
  tasks.emplace_back(Value::Map{{"id", "plan"},
                                {"agent", std::move(agent)},
                                {"prompt", Template::escape(prompt)},
                                {"workspace", "read"},
                                {"environment", "none"},
                                {"output_schema", planning::answer_schema().source()},
                                {"conversation", Value::Map{{"questions", std::int64_t{0}}}},
                                {"knowledge", "off"},
                                {"retry", Value::Map{{"max_attempts", std::int64_t{1}}}},
                                {"timeout", Value::Map{{"schedule_to_start", "5m"}}},
                                {"on_failure", "fail"}});
  return Value::Map{{"name", "plan"},
                    {"repository", Template::escape(folder_.tree())},
                    {"files", "files"},
                    {"budget", Value::Map{{"cost_usd", dollars}, {"when_exceeded", "fail"}}},
                    {"tasks", std::move(tasks)}};
}

// A task with an error counts as finished even if it waits, as it does for a subscription's limit to end.
Result<Value> AgentProposer::finished_task(const std::string& run) {
  while (true) {
    EZ_ASSIGN(const Value view, api_->get(run_target(run)));
    const auto has_error = [](const Value& of) {
      return of.find("error") != nullptr && of.find("error")->is_map();
    };
    for (Value task : view_items(view, "tasks")) {
      if (!has_error(task) && has_error(view)) task.set("error", *view.find("error"));
      if (!has_error(task) && task.string_or("state", "") != "succeeded") continue;
      spent_microusd_ += view.int_or("cost_microusd", 0);
      return task;
    }
    std::this_thread::sleep_for(kPlanningPoll);
  }
}

Result<Value> AgentProposer::output_of(const Value& task) {
  const std::string stored(task.string_or("output_sha256", ""));
  if (stored.empty()) return task.find("output") == nullptr ? Value() : *task.find("output");
  std::string text;
  EZ_TRY(api_->download("/v1/artifacts/" + stored, [&](std::string_view piece) {
    text += piece;
    return true;
  }));
  return parse_json(text);
}

Result<planning::Proposal> AgentProposer::propose(const std::string& mistakes) {
  if (spent_microusd_ >= request_.limit_microusd) {
    return Error(Code::BudgetExceeded, "planning may not cost more than it was allowed",
                 "Allow more with --max-cost USD.");
  }
  if (!api_) EZ_TRY(start());
  WorkflowFile file;
  file.path = "the planner's task";
  file.folder = folder_.path();
  file.source = to_json(workflow(mistakes));
  file.parsed = orchestration::parse_workflow(file.source);
  if (!file.parsed.ok())
    return Error(Code::InvalidArgument, file.parsed.diagnostics.front().message).in(file.path);
  EZ_TRY(register_workflow(*api_, file, ""));
  EZ_ASSIGN(const Value started, api_->post("/v1/runs", Value::Map{{"workflow", "plan"}}));
  EZ_ASSIGN(const Value task, finished_task(std::string(started.string_or("run", ""))));
  if (task.string_or("state", "") != "succeeded") {
    const Value& error = *task.find("error");
    if (error.string_or("code", "") != "OUTPUT_INVALID") return planning_task_error(agent_.type, error);
    return planning::Proposal{{}, std::string(error.string_or("message", "there is no output"))};
  }
  EZ_ASSIGN(Value answer, output_of(task));
  EZ_TRY(agents::write_file(folder_.path() + "/files/last-plan.yaml", answer.string_or("file", "")));
  has_last_file_ = true;
  return planning::Proposal{std::move(answer), ""};
}

}  // namespace ez::cli
