#include "planning/do_workflow.h"

#include <cstdio>

#include "base/json.h"
#include "base/utf8.h"
#include "config/text.h"
#include "expression/expression.h"
#include "orchestration/applied_check.h"
#include "orchestration/baseline.h"
#include "orchestration/prompt_endings.h"

namespace ez::planning {
namespace {

constexpr std::size_t kMaxSentenceBytes = 60'000;  // of all; they are a variable of the first task

// Status 126 and 127 are the shell's for a program that cannot be run. A missing module is the setup's fault
// unless the repository has a file of that name, or the task is to write it.
constexpr std::string_view kBaselineScript = R"sh(
      log=$HOME/check.log status=0
      bash -eo pipefail -c "$CHECK" 2>&1 | tee "$log" || status=$?
      if [ $status = 0 ]; then echo '{"passed": true, "note": ""}' > "$EZ_OUTPUT"; exit 0; fi
      cannot_start() { printf '\nThe check cannot start: %s\n%s\n' "$1" "$2"; exit 1; }
      if [ -n "${EZ_SETUP_FAILED:-}" ]; then
        cannot_start "the project's dependencies could not be installed; the log says why." \
          'Fix that, or write the `setup` in .ez/environment.yaml; `none` there installs nothing.'
      fi
      said() { grep -m 1 -E -o "$1" "$log" | head -n 1; }
      if [ $status = 126 ] || [ $status = 127 ] || said '^make.*Error 127$' > /dev/null; then
        line=$(said '[^ :]+: (command not found|not found|Permission denied|No such file)') || true
        cannot_start "${line:-it ends with status $status}" \
          'Install that program, or name its folder with --show; --verify names another check.'
      fi
      offline='Could not resolve host|failure in name resolution|getaddrinfo EAI_AGAIN|dns error'
      if line=$(said "$offline|dial tcp: lookup|Could not transfer artifact"); then
        cannot_start "it needs the network ($line), and checks have none." \
          'Install packages in the `setup` of .ez/environment.yaml, or name other tests with --verify.'
      fi
      if line=$(said "No module named '?[A-Za-z0-9_]+|Cannot find (module|package) '[@a-z][^']*"); then
        name=${line##*[ \']}
        if [ -z "$(git ls-files -- ":(glob)**/$name.*" ":(glob)**/$name/**")" ] &&
           ! grep -q -w -F -- "$name" <<< "${ASKED:-$(cat "$EZ_INPUT")}"; then
          cannot_start "the package $name is not installed." \
            "Add it to the project's dependencies, or install it in the \`setup\` of .ez/environment.yaml."
        fi
      fi
      echo '{"passed": false, "note": "The check fails before your change, too. Failures that your task' \
        'is not about may stay as they are. Give a change of code its own test. "}' > "$EZ_OUTPUT"
)sh";

// JSON leaves some characters unescaped that YAML refuses, or reads as line ends.
std::string yaml_string(const std::string& text) {
  const std::string json = to_json(Value(text));
  std::string out;
  for (std::string_view rest = json; !rest.empty();) {
    const std::uint32_t point = take_code_point(rest);
    if ((point >= 0x7F && point < 0xA0) || point == 0x2028 || point == 0x2029 || point == 0xFFFE ||
        point == 0xFFFF) {
      char escape[16];
      std::snprintf(escape, sizeof escape, "\\u%04x", point);
      out += escape;
    } else {
      append_utf8(out, point);
    }
  }
  return out;
}

// A YAML scalar for a key that takes templates: `text` as it is.
std::string literal_template(const std::string& text) { return yaml_string(Template::escape(text)); }

std::string do_task_id(std::size_t index) {
  return index == 0 ? "change" : "change" + std::to_string(index + 1);
}

std::string environment_lines(const Project& project) {
  if (project.setup.empty()) return "";
  std::string out = "environment:\n  network: [" + project.registry + "]\n  setup: |\n";
  for (const std::string& line : project.setup) out += "    " + line + "\n";
  return out;
}

std::string baseline_lines(const DoWorkflow& about) {
  std::string asked;
  for (const DoTask& task : about.tasks) asked += task.sentence + "\n";
  return "  # Before an agent is paid: can the check run here, and does it pass?\n  - id: " +
         std::string(kBaselineTask) +
         "\n    workspace: read\n    retry: {max_attempts: 1, lost: retry}\n    env:\n      CHECK: " +
         literal_template(about.verify) + "\n      ASKED: " + literal_template(asked) +
         "\n    run: |\n      " + std::string(orchestration::kBaselineMark) + std::string(kBaselineScript);
}

// `prompt` is a template.
std::string task_lines(const DoWorkflow& about, std::size_t index, const std::string& prompt) {
  const DoTask task = index < about.tasks.size() ? about.tasks[index] : DoTask();
  const std::string id = task.id.empty() ? do_task_id(index) : yaml_string(task.id);
  const bool checked = !about.verify.empty();
  std::string out = "  - id: " + id + "\n";
  std::string after(checked ? kBaselineTask : "");
  for (const std::string& other : task.after) after += (after.empty() ? "" : ", ") + yaml_string(other);
  if (!after.empty()) out += "    dependencies: [" + after + "]\n";
  out += "    agent: {type: " + yaml_string(about.agent_type) +
         (about.agent_model.empty() ? "" : ", model: " + yaml_string(about.agent_model)) + "}\n";
  // One that fails must not stop the others.
  if (about.tasks.size() > 1) out += "    on_failure: pause\n";
  const std::string note = checked ? "${{ tasks." + std::string(kBaselineTask) + ".output.note }}" : "";
  out += "    prompt: " + yaml_string(prompt + "\n\n" + note + std::string(orchestration::kAsksForSubject)) +
         "\n";
  const std::string& verify = task.verify.empty() ? about.verify : task.verify;
  return out + "    verify: " + literal_template(verify.empty() ? "true" : verify) + "\n";
}

std::string lines_before_changes(const DoWorkflow& about) {
  std::string out = "repository: ${{ inputs.repo }}\n" + environment_lines(about.project);
  if (about.budget_microusd > 0)
    out += "budget: {cost_usd: " + config::exact_dollars(about.budget_microusd) + "}\n";
  // The same script as the tasks' check, so that it runs once; --verify replaces the suite here too.
  if (!about.verify.empty()) out += "gate: " + literal_template(about.verify) + "\n";
  out += "defaults: {on_failure: fail, retry: {max_attempts: 2}}\ntasks:\n";
  if (!about.verify.empty()) out += baseline_lines(about);
  return out;
}

}  // namespace

Status check_do_size(const std::vector<DoTask>& tasks) {
  std::size_t bytes = 0;
  for (const DoTask& task : tasks) bytes += task.sentence.size();
  if (tasks.size() <= kMaxDoTasks && bytes <= kMaxSentenceBytes) return {};
  return Error(Code::InvalidArgument,
               "at most " + std::to_string(kMaxDoTasks) + " sentences of " +
                   std::to_string(kMaxSentenceBytes) + " bytes together are allowed",
               "Put long texts into a file of the repository, and name that file.");
}

std::string do_workflow_text(const DoWorkflow& about) {
  std::string out = "name: do\ninputs:\n  repo: {type: git}\n";
  if (about.pull_request) {
    const std::string& first = about.tasks.front().sentence;
    out += "publish:\n  pull_request: {title: " + literal_template(first.substr(0, first.find('\n'))) +
           "}\n  follow_up: {tries: 0}\n";
  }
  out += lines_before_changes(about);
  for (std::size_t i = 0; i < about.tasks.size(); ++i)
    out += task_lines(about, i, Template::escape(about.tasks[i].sentence));
  return out;
}

std::string issue_workflow_text(const std::string& name, const DoWorkflow& about) {
  std::string out = "name: " + to_json(Value(name)) +
                    "\ninputs:\n  repo: {type: git}\n  title: {type: string}\n  body: {type: string}\n"
                    "publish:\n  pull_request: {}\n";
  if (!about.allow.empty())
    out += "  follow_up: {allow: " + to_json(Value::List(about.allow.begin(), about.allow.end())) + "}\n";
  return out + lines_before_changes(about) +
         task_lines(about, 0,
                    "${{ inputs.title }}\n\n${{ inputs.body }}\n\n" +
                        std::string(orchestration::kAsksToResolveIssue));
}

std::string do_check_workflow_text(const DoWorkflow& about) {
  return "name: do-check\ninputs:\n  repo: {type: git}\n  commit: {type: string}\n"
         "repository: ${{ inputs.repo }}\nbase: ${{ inputs.commit }}\n" +
         environment_lines(about.project) +
         "defaults: {on_failure: fail, retry: {max_attempts: 1}}\n"
         "tasks:\n  - id: check\n    run: " +
         yaml_string(std::string(orchestration::kAppliedCheck)) +
         "\n    verify: " + literal_template(about.verify) + "\n";
}

}  // namespace ez::planning
