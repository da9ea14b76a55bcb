#include "orchestration/file/github_actions.h"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>

#include "base/ascii.h"
#include "base/json.h"
#include "config/text.h"
#include "orchestration/file/decoder.h"

namespace ez::orchestration {
namespace {

class ActionsImporter {
 public:
  explicit ActionsImporter(const SourceTree& tree) : tree_(tree), root_(tree.root()) {}

  Result<ImportedActions> convert() {
    const Members jobs = members(at(root_, "jobs"));
    if (jobs.empty() || jobs.size() > kMaxJobs)
      return Error(Code::WorkflowInvalid, "a workflow of GitHub Actions with 1 to 256 `jobs` is needed");
    const std::string head = read_head();
    for (const auto& [id, job] : jobs) take_job(id, job);
    if (tasks_.empty()) return out_;
    for (const std::string& text : out_.not_taken) out_.workflow += "# Not taken: " + text + "\n";
    out_.workflow += head + tasks_;
    const ParsedWorkflow parsed = parse_workflow(out_.workflow);
    if (parsed.ok()) return out_;
    return Error(parsed.diagnostics[0].code, "it gives no valid workflow: " + parsed.diagnostics[0].message);
  }

 private:
  using Node = std::optional<NodeId>;
  using Members = std::vector<std::pair<std::string, NodeId>>;
  using Known = std::map<std::string, std::string>;  // "matrix.os", "env.CC": what is known before a run
  static constexpr std::size_t kMaxJobs = 256;       // also of one matrix
  static constexpr std::size_t kMaxTextBytes = 256 * 1024;

  static Error because(const std::string& why) { return Error(Code::WorkflowInvalid, why); }
  static std::string yaml(const std::string& value) { return to_json(Value(value)); }

  static std::string shell_word(const std::string& value) {
    std::string word = "'";
    for (const char c : value) word += c == '\'' ? "'\\''" : std::string(1, c);
    return word + "'";
  }

  static std::string name_from(const std::string& given, const std::string& fallback) {
    std::string name = lower(given.substr(0, 50));
    std::ranges::replace_if(
        name, [](char c) { return (c < 'a' || c > 'z') && (c < '0' || c > '9'); }, '-');
    return config::is_name(strip(name, "-")) ? std::string(strip(name, "-")) : fallback;
  }

  // NAME of a text that is just ${{ CONTEXT.NAME }}.
  static std::string sole_reference(std::string_view value, std::string_view context) {
    if (!value.starts_with("${{") || !value.ends_with("}}")) return "";
    const std::string_view inner = strip(value.substr(3, value.size() - 5));
    const bool is_one = inner.starts_with(context) && config::is_identifier(inner.substr(context.size()));
    return std::string(is_one ? inner.substr(context.size()) : "");
  }

  [[nodiscard]] bool is(Node node, SourceTree::Kind kind) const { return node && tree_.kind(*node) == kind; }
  [[nodiscard]] Node at(Node map, std::string_view key) const {
    return is(map, SourceTree::Kind::kMap) ? tree_.find(*map, key) : std::nullopt;
  }
  [[nodiscard]] std::string text_of(Node node) const {
    return std::string(node && tree_.is_scalar(*node) ? tree_.text(*node) : "");
  }
  [[nodiscard]] Members members(Node map) const {
    Members out;
    for (std::size_t i = 0; is(map, SourceTree::Kind::kMap) && i < tree_.size(*map); i += 2)
      out.emplace_back(tree_.text(tree_.child(*map, i)), tree_.child(*map, i + 1));
    return out;
  }
  // One text counts as a list of one.
  [[nodiscard]] std::vector<NodeId> items(Node list) const {
    if (list && tree_.is_scalar(*list)) return {*list};
    std::vector<NodeId> out;
    for (std::size_t i = 0; is(list, SourceTree::Kind::kList) && i < tree_.size(*list); ++i)
      out.push_back(tree_.child(*list, i));
    return out;
  }

  void report(std::vector<std::string>& list, NodeId node, const std::string& what) {
    const std::string line = "line " + std::to_string(tree_.position(node).line) + ": " + what;
    if (reported_.insert(line).second) list.push_back(line);
  }

  [[nodiscard]] Status only(Node map, std::initializer_list<std::string_view> keys) const {
    for (const auto& [key, value] : members(map)) {
      if (std::ranges::count(keys, key) == 0) return because("it has " + in_quotes(key));
    }
    return {};
  }

  [[nodiscard]] Result<std::string> filled(Node node, const Known& known) const {
    std::string value = text_of(node);
    for (auto open = value.find("${{"); open != value.npos; open = value.find("${{", open)) {
      const auto close = value.find("}}", open);
      const std::string name(strip(std::string_view(value).substr(open + 3, close - open - 3)));
      const auto found = known.find(name);
      if (close == value.npos || found == known.end()) return because("it needs " + in_quotes(name));
      value.replace(open, close + 2 - open, found->second);
      open += found->second.size();
      if (value.size() > kMaxTextBytes) return because("a text of it is too long");
    }
    return value;
  }

  std::string read_head() {
    for (const auto& [key, value] : members(root_)) {
      if (key == "on") {
        report(out_.notes, value, "`on`: runs are started by `ez run`, `ez trigger` and `ez schedule`");
      } else if (key == "permissions" || key == "run-name") {
        report(out_.notes, value, in_quotes(key) + " concerns GitHub alone");
      } else if (key != "name" && key != "env" && key != "defaults" && key != "jobs") {
        report(out_.not_taken, value, in_quotes(key));
      }
    }
    std::string head = "name: " + yaml(name_from(text_of(at(root_, "name")), "imported")) +
                       "\ninputs:\n  repo: {type: git}\n";
    for (const auto& [name, input] : members(at(at(at(root_, "on"), "workflow_dispatch"), "inputs"))) {
      if (!config::is_identifier(name) || name == "repo") continue;  // what uses it is named
      inputs_.insert(name);
      const Node fallback = at(input, "default");
      const bool needed = !fallback && text_of(at(input, "required")) == "true";
      const std::string usual =
          !fallback && text_of(at(input, "type")) == "boolean" ? "false" : text_of(fallback);
      head += "  " + name + ": {type: string" + (needed ? "" : ", default: " + yaml(usual)) + "}\n";
    }
    return head +
           "repository: ${{ inputs.repo }}\ndefaults:\n  retry: {max_attempts: 1}\n  on_failure: fail\n"
           "  timeout: {start_to_close: 6h}\n  sandbox: {network: true}\ntasks:\n";
  }

  // The ids of its tasks; none when it is left out, and while it is being read.
  const std::vector<std::string>& take_job(const std::string& id, NodeId job) {
    const auto [entry, is_new] = jobs_.try_emplace(id);
    if (!is_new) return entry->second;
    const auto ids = read_job(id, job);
    if (!ids.ok()) report(out_.not_taken, job, "the job " + in_quotes(id) + ": " + ids.error().message());
    if (ids.ok()) entry->second = *ids;
    return entry->second;
  }

  Result<std::vector<std::string>> read_job(const std::string& id, NodeId job) {
    EZ_TRY(only(job, {"name", "needs", "runs-on", "env", "defaults", "steps", "strategy", "timeout-minutes",
                      "continue-on-error", "permissions"}));
    std::string dependencies;
    for (const NodeId need : items(at(job, "needs"))) {
      const Node other = at(at(root_, "jobs"), text_of(need));
      if (!other || take_job(text_of(need), *other).empty())
        return because("it needs the job " + in_quotes(text_of(need)));
      for (const std::string& task : jobs_[text_of(need)])
        dependencies += (dependencies.empty() ? "" : ", ") + yaml(task);
    }
    EZ_ASSIGN(const std::vector<Known> cells, read_matrix(at(job, "strategy")));
    std::vector<std::string> ids;
    for (const Known& cell : cells) {
      if (tasks_.size() > kMaxSourceBytes) return because("the workflow is too large");
      std::string name = id;
      for (const auto& [key, value] : cell) name += "-" + value;
      const auto task = read_task(job, cell);
      if (!task.ok()) {
        report(out_.not_taken, job, "the job " + in_quotes(name) + ": " + task.error().message());
        continue;
      }
      std::string& task_id = ids.emplace_back(name_from(name, "job"));
      while (!ids_.insert(task_id).second) task_id += "-" + std::to_string(ids_.size());
      tasks_ += "  - id: " + yaml(task_id) + "\n";
      if (!dependencies.empty()) tasks_ += "    dependencies: [" + dependencies + "]\n";
      tasks_ += *task;
    }
    return ids;
  }

  [[nodiscard]] Result<std::vector<Known>> read_matrix(Node strategy) {
    EZ_TRY(only(strategy, {"matrix", "fail-fast"}));
    if (text_of(at(strategy, "fail-fast")) == "false")
      report(out_.not_taken, *strategy, "`fail-fast: false`: a task that fails ends the run");
    const Node matrix = at(strategy, "matrix");
    if (matrix && !is(matrix, SourceTree::Kind::kMap)) return because("its matrix is computed");
    std::vector<Known> cells(1);
    for (const auto& [key, values] : members(matrix)) {
      if (key == "exclude") continue;
      std::vector<Known> wider;
      for (const Known& cell : cells) {
        for (const NodeId value : items(values)) {
          if (!tree_.is_scalar(value) || wider.size() == kMaxJobs)
            return because("its matrix has " + in_quotes(key));
          EZ_ASSIGN(wider.emplace_back(cell)["matrix." + key], filled(value, {}));
        }
      }
      cells = std::move(wider);
    }
    for (const NodeId excluded : items(at(matrix, "exclude"))) {
      std::erase_if(cells, [&](Known cell) {
        return std::ranges::all_of(members(excluded), [&](const auto& member) {
          return cell["matrix." + member.first] == text_of(member.second);
        });
      });
    }
    if (cells.empty()) return because("its matrix is empty");
    return cells;
  }

  Result<std::string> read_task(NodeId job, Known known) {
    known["github.workspace"] = "/workspace";
    known["runner.os"] = "Linux";
    std::string machine;
    for (const NodeId label : items(at(job, "runs-on"))) {
      EZ_ASSIGN(const std::string name, filled(label, known));
      machine += " " + name;
    }
    if (!contains_ignoring_case(machine, "ubuntu") && !contains_ignoring_case(machine, "linux"))
      return because("it runs on " + in_quotes(strip(machine)));
    EZ_ASSIGN(std::string task, read_variables(job, known));
    EZ_ASSIGN(const std::string minutes, filled(at(job, "timeout-minutes"), known));
    if (!minutes.empty()) task += "    timeout: {start_to_close: " + yaml(minutes + "m") + "}\n";
    EZ_ASSIGN(const std::string may_fail, filled(at(job, "continue-on-error"), known));
    if (may_fail == "true") task += "    on_failure: continue\n";
    bool checks_out = false;
    std::string script;
    for (const NodeId step : items(at(job, "steps"))) {
      if (text_of(at(step, "uses")).starts_with("actions/checkout@")) {
        EZ_TRY(only(step, {"name", "id", "uses", "with"}));
        EZ_TRY(only(at(step, "with"), {"fetch-depth", "persist-credentials", "submodules", "lfs"}));
        checks_out = true;
      } else if (const auto lines = read_step(job, step, known); lines.ok()) {
        script += *lines;
      } else {
        report(out_.not_taken, step, "a step: " + lines.error().message());
      }
      if (script.size() > kMaxTextBytes) return because("its steps are too long");
    }
    if (script.empty()) return because("no step of it is left");
    task += std::string("    workspace: ") + (checks_out ? "read" : "none") + "\n    run: |\n";
    std::istringstream script_lines(script);
    for (std::string line; std::getline(script_lines, line);)
      task += (line.empty() ? "" : "      ") + line + "\n";
    return task;
  }

  Result<std::string> read_variables(NodeId job, Known& known) const {
    std::map<std::string, NodeId> variables;
    for (const NodeId owner : {root_, job}) {
      if (!text_of(at(owner, "env")).empty()) return because("its `env` is computed");
      for (const auto& [name, value] : members(at(owner, "env"))) variables[name] = value;
    }
    std::string env = variables.contains("CI") ? "" : "      CI: \"true\"\n";
    std::string secrets;
    for (const auto& [name, node] : variables) {
      if (!config::is_identifier(name) || name == "HOME" || name.starts_with("EZ_"))
        return because("it sets " + in_quotes(name));
      if (const auto secret = sole_reference(text_of(node), "secrets."); !secret.empty()) {
        secrets += "      - {name: " + name_from(secret, "secret") + ", env: " + name + "}\n";
      } else if (inputs_.contains(sole_reference(text_of(node), "inputs."))) {
        env += "      " + name + ": " + text_of(node) + "\n";
      } else {
        EZ_ASSIGN(known["env." + name], filled(node, known));
        env += "      " + name + ": " + yaml(known["env." + name]) + "\n";
      }
    }
    return "    env:\n" + env + (secrets.empty() ? "" : "    secrets:\n" + secrets);
  }

  // Each step has a shell of its own.
  [[nodiscard]] Result<std::string> read_step(NodeId job, NodeId step, Known known) const {
    if (!at(step, "run")) return because("it uses " + in_quotes(text_of(at(step, "uses"))));
    EZ_TRY(only(step, {"name", "id", "run", "env", "shell", "working-directory", "continue-on-error"}));
    const auto setting = [&](std::string_view key) {
      Node found = at(step, key);
      for (const NodeId owner : {job, root_})
        found = found ? found : at(at(at(owner, "defaults"), "run"), key);
      return filled(found, known);
    };
    EZ_ASSIGN(const std::string shell, setting("shell"));
    if (!shell.empty() && shell != "bash" && shell != "sh")
      return because("its shell is " + in_quotes(shell));
    std::string lines = shell == "bash" ? "( set -e\n" : "( set -e +o pipefail\n";
    if (!text_of(at(step, "env")).empty()) return because("its `env` is computed");
    const Known outer = known;
    for (const auto& [name, node] : members(at(step, "env"))) {
      if (!config::is_identifier(name) || lines.size() > kMaxTextBytes)
        return because("it sets " + in_quotes(name));
      if (inputs_.contains(sole_reference(text_of(node), "inputs."))) {
        known.erase("env." + name);
        lines += "export " + name + "=" + text_of(node) + "\n";
        continue;
      }
      EZ_ASSIGN(known["env." + name], filled(node, outer));
      lines += "export " + name + "=" + shell_word(known["env." + name]) + "\n";
    }
    EZ_ASSIGN(const std::string folder, setting("working-directory"));
    if (!folder.empty()) lines += "cd " + shell_word(folder) + "\n";
    EZ_ASSIGN(const std::string script, filled(at(step, "run"), known));
    for (const std::string_view prefix : {"$GITHUB_", "${GITHUB_", "$RUNNER_", "${RUNNER_"}) {
      if (script.find(prefix) != script.npos) return because("it reads variables of GitHub's runner");
    }
    lines += (shell == "sh" ? "sh -ec " + shell_word(script) : std::string(strip(script, "\n"))) + "\n)\n";
    EZ_ASSIGN(const std::string may_fail, filled(at(step, "continue-on-error"), known));
    if (may_fail == "true") lines = "set +e\n" + lines + "set -e\n";
    return at(step, "name") ? "# " + name_from(text_of(at(step, "name")), "step") + "\n" + lines : lines;
  }

  const SourceTree& tree_;
  const NodeId root_;
  ImportedActions out_;
  std::string tasks_;
  std::map<std::string, std::vector<std::string>> jobs_;
  std::set<std::string> ids_, inputs_, reported_;
};

}  // namespace

Result<ImportedActions> import_github_actions(std::string_view source) {
  config::SourceError failure;
  config::SourceLimits limits;
  limits.max_nodes = 50'000;
  const auto tree = SourceTree::parse(source, failure, limits);
  if (tree == nullptr)
    return Error(Code::WorkflowInvalid, "line " + std::to_string(failure.at.line) + ": " + failure.message);
  return ActionsImporter(*tree).convert();
}

}  // namespace ez::orchestration
