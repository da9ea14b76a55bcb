// workflow explain: how the work of each task is judged, and which files are protected.
#include <algorithm>

#include "base/json.h"
#include "checks/reading/check_text.h"
#include "checks/reading/protected_paths.h"
#include "cli/commands/commands.h"
#include "cli/text.h"
#include "cli/workflow_file.h"

namespace ez::cli {
namespace {

namespace checks = agents::checks;

Value explained_task(const orchestration::Task& task) {
  const auto rules = orchestration::rules_in_force(task);
  Value out(Value::Map{{"id", task.id},
                       {"verify", task.verify ? Value(task.verify->source()) : Value()},
                       {"protected", rules && rules->protect},
                       {"checks", rules ? orchestration::check_rules_value(*rules) : Value()}});
  if (rules && rules->protect) {
    std::string search_path;
    for (const auto& [name, text] : task.env) {
      if (name == "PATH") search_path = text.source();
    }
    std::vector<std::string> patterns = checks::patterns_of_verify(task.verify->source(), search_path);
    patterns.insert(patterns.end(), rules->patterns.begin(), rules->patterns.end());
    out.set("patterns", Value::List(patterns.begin(), patterns.end()));
  }
  return out;
}

void print_explained_task(std::ostream& out, const orchestration::Task& task, const Value& explained) {
  const auto line = [&](std::string_view title, std::string_view text) {
    out << "  " << padded(title, 12) << printable(text) << "\n";
  };
  out << task.id << "\n";
  line("verify", clipped(explained.string_or("verify", "none: its work is merged unchecked"), 100));
  if (!task.verify) return;
  std::string guarded = "nothing";
  if (const Value* patterns = explained.find("patterns")) {
    guarded = "the conventions below";
    for (const Value& pattern : patterns->as_list()) guarded += ", " + pattern.as_string();
  }
  line("protect", guarded);
  auto rules = orchestration::rules_in_force(task);
  if (!rules) return;
  const std::string anyone = "an agent of another vendor if there is one";
  line("proof", rules->strong      ? "the check has to fail without the work, and without each of its hunks"
                : rules->red_green ? "the check has to fail without the work"
                                   : "whether the check fails without the work is recorded");
  if (const auto& write = rules->write) {
    line("check", "written first by " + (write->agent.empty() ? anyone : write->agent) +
                      (write->approve ? ", then shown to a person" : ""));
  }
  for (const std::string& scenario : rules->scenarios) line("accept", clipped(scenario, 100));
  if (const auto& review = rules->review) {
    const std::string usual = review->probes ? "the usual reviewer" : anyone;
    line("review", (review->probes ? "with probes, by " : "by ") +
                       (review->agents.empty() ? usual : name_list(review->agents)) +
                       "; rounds: " + std::to_string(review->rounds));
  }
  std::replace(rules->candidates.begin(), rules->candidates.end(), std::string(), task.agent.type);
  if (!rules->candidates.empty()) line("candidates", name_list(rules->candidates));
}

void print_conventions(std::ostream& out) {
  constexpr std::size_t kWidth = 100;
  out << "\nProtected by convention:\n";
  for (const checks::Convention& convention : checks::conventions()) {
    out << "  " << convention.title;
    std::size_t column = kWidth;
    for (const std::string_view pattern : checks::words_of(convention.patterns, " ")) {
      const bool breaks = column + pattern.size() >= kWidth;
      out << (breaks ? "\n    " : " ") << pattern;
      column = (breaks ? 4 : column + 1) + pattern.size();
    }
    out << "\n";
  }
}

Result<int> explain_workflow(Session& session, const Arguments& arguments) {
  const bool json = arguments.has("json");
  EZ_ASSIGN(const WorkflowFile file, read_workflow_file(arguments.text("FILE")));
  if (!file.parsed.ok() && !json) print_mistakes(file, session.err);
  EZ_TRY(check_workflow(file));
  Value::List tasks;
  bool protects = false;
  for (const orchestration::Task& task : file.parsed.workflow->tasks) {
    if (task.workspace != orchestration::WorkspaceMode::kWrite) continue;
    tasks.push_back(explained_task(task));
    protects = protects || tasks.back().bool_or("protected", false);
    if (!json) print_explained_task(session.out, task, tasks.back());
  }
  if (!json) {
    if (tasks.empty()) session.out << "No task of this workflow changes a repository.\n";
    if (protects) print_conventions(session.out);
    return kExitOk;
  }
  Value conventions;
  for (const checks::Convention& convention : checks::conventions()) {
    const std::vector<std::string_view> patterns = checks::words_of(convention.patterns, " ");
    conventions.push(
        Value::Map{{"title", convention.title}, {"patterns", Value::List(patterns.begin(), patterns.end())}});
  }
  session.out << to_json(Value::Map{{"tasks", std::move(tasks)}, {"conventions", conventions}}) << "\n";
  return kExitOk;
}

}  // namespace

Command workflow_explain_command() {
  return {"workflow explain",
          "Show how the work of each task is judged, and which files are protected",
          "  ez workflow explain nightly.yaml\n",
          {{"--json", "", "as JSON"}},
          {{"FILE", "workflow file, YAML or JSON"}},
          false,
          explain_workflow};
}

}  // namespace ez::cli
