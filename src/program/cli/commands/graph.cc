#include <algorithm>
#include <filesystem>
#include <map>

#include "base/ids.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/latest_run.h"
#include "cli/run_picture.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "cli/workflow_file.h"
#include "jobs/stored_workflow.h"
#include "orchestration/dag.h"
#include "orchestration/graph.h"

namespace ez::cli {
namespace {

using orchestration::Workflow;

struct Subject {
  std::shared_ptr<const Workflow> workflow;
  orchestration::Annotate annotate;
};

// The plan: its work and the checks that this waits for. Until there is one, the steps that lead to it.
Result<Subject> subject_of_goal(const Value& goal, std::string_view name) {
  const auto is_planned = [](const Value& step) {
    const std::string_view role = step.string_or("role", "");
    return role == "work" || role == "check" || role == "tests" || role == "dispute";
  };
  const Value::List& all = list_at(goal, "tasks");
  Value::List steps(all.begin(), all.end());
  if (std::ranges::any_of(steps, is_planned)) std::erase_if(steps, std::not_fn(is_planned));
  const auto workflow = std::make_shared<Workflow>();
  workflow->name = name;
  std::map<std::string, std::uint32_t> places;
  std::map<std::string, std::string> states;
  for (const Value& step : steps) {
    orchestration::Task& task = workflow->tasks.emplace_back();
    task.name = task.id = printable(step.string_or("id", ""));
    if (step.string_or("role", "") == "approve") task.approval.emplace();
    places[task.id] = static_cast<std::uint32_t>(workflow->tasks.size() - 1);
    states[task.id] = step.string_or("outcome", "") != "dropped" ? printable(step.string_or("state", ""))
                      : list_at(step, "replaced_by").empty()     ? "dropped"
                                                                 : "replaced";
  }
  for (std::size_t i = 0; i < steps.size(); ++i) {
    for (const Value& id : list_at(steps[i], "dependencies")) {
      if (const auto found = places.find(id.is_string() ? id.as_string() : ""); found != places.end())
        workflow->tasks[i].dependencies.push_back(found->second);
    }
  }
  if (orchestration::topological_order(workflow->tasks).size() != steps.size())
    return Error(Code::Internal, "the tasks of that goal have a cycle");
  orchestration::link_tasks(workflow->tasks);
  return Subject{workflow, [states](const orchestration::Task& task) { return states.at(task.id); }};
}

Result<Subject> subject_of_run(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->get(run_target(arguments.text("WHAT"))));
  if (view.find("goal") != nullptr) {
    EZ_ASSIGN(const Value goal, api->get(run_target(arguments.text("WHAT"), "/goal")));
    return subject_of_goal(goal, view.string_or("workflow", ""));
  }
  EZ_ASSIGN(const auto workflow, jobs::stored_workflow(std::bind_front(&Api::get, api.get()), view));
  auto picture = std::make_shared<RunPicture>();
  picture->take_run(view);
  return Subject{workflow, [picture](const orchestration::Task& task) -> std::string {
                   const TaskPicture* found = picture->find(task.id);
                   return found == nullptr ? "" : found->state;
                 }};
}

Result<Subject> subject_of(Session& session, const Arguments& given) {
  EZ_ASSIGN(const Arguments arguments, with_latest_run(session, given, "WHAT"));
  const std::string what = arguments.text("WHAT");
  std::error_code failed;
  if (parse_run_id(what) && !std::filesystem::exists(what, failed)) return subject_of_run(session, arguments);
  EZ_ASSIGN(const WorkflowFile file, read_workflow_file(what));
  if (!file.parsed.ok()) print_mistakes(file, session.err);
  EZ_TRY(check_workflow(file));
  return Subject{file.parsed.workflow, {}};
}

Result<int> run_graph(Session& session, const Arguments& arguments) {
  const std::string format = arguments.text("format", "text");
  if (format != "text" && format != "mermaid" && format != "dot") {
    return Error(Code::InvalidArgument, "--format: '" + format + "' is none of text, mermaid, dot");
  }
  EZ_ASSIGN(const Subject subject, subject_of(session, arguments));
  if (format == "mermaid") {
    session.out << orchestration::to_mermaid(*subject.workflow, subject.annotate);
  } else if (format == "dot") {
    session.out << orchestration::to_dot(*subject.workflow, subject.annotate);
  } else {
    orchestration::DrawingLimits limits;
    limits.unicode = writes_utf8();
    if (is_live_terminal()) limits.width = std::max<std::size_t>(20, terminal_size().columns);
    session.out << orchestration::draw_layers(*subject.workflow, subject.annotate, limits);
  }
  return kExitOk;
}

}  // namespace

Command graph_command() {
  return {"graph",
          "Draw the tasks of a workflow file or of a run",
          "  ez graph nightly.yaml\n  ez graph r12\n  ez graph nightly.yaml --format dot | dot -Tsvg > "
          "nightly.svg\n",
          {{"--format", "FORMAT", "text, mermaid or dot (text)"}},
          {{"WHAT", "a workflow file, or a run (this repository's latest)", false}},
          true,
          run_graph,
          WhenIdle::kRead};
}

}  // namespace ez::cli
