// GitHub Actions, and the same format of Gitea and Forgejo.
#include <algorithm>
#include <map>
#include "base/ascii.h"
#include "base/json.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "languages/ecosystem.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"
#include "project/ci/expressions.h"
#include "project/ci/readers.h"

namespace ez::project {
namespace {

using languages::contains;
using languages::entries_at;
using languages::one_or_many;
using languages::scalar_text;
using languages::setting_at;

bool has_trigger(const Value& workflow, const char* event) {
  const Value& on = member_at(workflow, "on");
  return on.find(event) != nullptr || std::ranges::count(one_or_many(on), Value(event)) > 0;
}

// The context `github` of the event by which it checks a change; null: it has none.
Value checking_event(const Value& workflow) {
  const auto event = [](const char* name, const std::string& ref) {
    return Value(Value::Map{
        {"event_name", name}, {"ref", ref}, {"ref_type", "branch"}, {"workspace", languages::kTopInSandbox}});
  };
  for (const char* name : {"pull_request", "pull_request_target", "merge_group"}) {
    const Value::List types = one_or_many(member_at(member_at(member_at(workflow, "on"), name), "types"));
    if (has_trigger(workflow, name) &&
        (types.size() != 1 || !languages::is_listed("closed labeled", scalar_text(types[0]))))
      return event(name, "refs/pull/1/merge");
  }
  const Value push = setting_at(workflow, "on.push");
  const Value::List branches = one_or_many(member_at(push, "branches"));
  if (!has_trigger(workflow, "push") ||
      (push.find("tags") != nullptr && branches.empty() && push.find("branches-ignore") == nullptr))
    return {};
  return event("push", "refs/heads/" + (branches.empty() ? "change" : scalar_text(branches[0])));
}

Value::List actions_matrix(const Value& matrix) {
  if (!matrix.is_map()) return Value::List(1, matrix);
  Value::Map axes = matrix.as_map();
  std::erase_if(axes, [](const auto& axis) { return axis.first == "include" || axis.first == "exclude"; });
  Value::List rows = axes.empty() ? Value::List() : matrix_product(axes);
  const auto fits = [&](const Value& row, const Value& entry) {
    return entry.is_map() && std::ranges::all_of(entry.as_map(), [&](const auto& member) {
             return matrix.find(member.first) == nullptr || member_at(row, member.first) == member.second;
           });
  };
  for (const Value& entry : list_at(matrix, "exclude"))
    std::erase_if(rows, [&](const Value& row) { return fits(row, entry); });
  const std::size_t original = rows.size();
  for (const Value& entry : one_or_many(member_at(matrix, "include"))) {
    bool extends = false;
    for (std::size_t i = 0; i < original; ++i) {
      if (!fits(rows[i], entry)) continue;
      rows[i] = laid_over(rows[i], entry);
      extends = true;
    }
    if (!extends) rows.push_back(entry);
  }
  return rows;
}

Value with_default_inputs(const Value& declaration, const Value& given, const Value& contexts) {
  Value::Map defaults = entries_at(declaration, "inputs");
  for (auto& input : defaults)
    input.second = resolve_expressions(member_at(input.second, "default"), contexts);
  return laid_over(defaults, given);
}

std::string command_of_action(const std::string& name, const Value& inputs) {
  for (const languages::Ecosystem& ecosystem : languages::all_ecosystems()) {
    for (const languages::TextRule& action : ecosystem.commands.actions) {
      if (languages::is_listed(action.pattern, name))
        return scalar_text(resolve_expressions(action.replacement, Value::Map{{"inputs", inputs}}));
    }
  }
  return "";
}

// Many jobs skip the pull requests of their own repository, because the push has run them.
bool runs_for_change(const Value& condition, const Value& workflow, Value contexts) {
  if (condition_may_hold(condition, contexts)) return true;
  if (!has_trigger(workflow, "push") || !setting_at(workflow, "on.push").is_null()) return false;
  contexts.set("github", laid_over(member_at(contexts, "github"),
                                   Value::Map{{"event_name", "push"}, {"ref", "refs/heads/change"}}));
  return condition_may_hold(condition, contexts);
}

// What a step writes for later ones is known only when it has run, so expressions get shell variables.
void add_passed_values(const std::string& script, const std::string& id, Value& contexts) {
  static const RE2 kWritten(R"((?:echo|printf) +["']?([\w-]+)(?:=|<<))");
  Value env = member_at(contexts, "env"), outputs;
  re2::StringPiece rest(script);
  for (std::string name; RE2::FindAndConsume(&rest, kWritten, &name);) {
    if (contains(script, "GITHUB_ENV")) env.set(name, "${" + name + "}");
    if (contains(script, "GITHUB_OUTPUT")) outputs.set(name, "${" + output_variable(id, name) + "}");
  }
  if (contains(script, "$EZ_CI_")) return;
  contexts.set("env", env);
  if (outputs.is_map())
    contexts.set("steps",
                 laid_over(member_at(contexts, "steps"), Value::Map{{id, Value::Map{{"outputs", outputs}}}}));
}

// The workspace has the path of the checkout where build folders are lent, so a shell is asked for it.
std::string script_of_step(std::string script, std::string shell, const Value& contexts) {
  static const RE2 kWorkspace(R"(\$\{\{ *github\.workspace *\}\})"), kQuoted(R"('[^'\n]*github\.workspace)"),
      kShell(R"(^$|^(?:\S*/)?sh\b|bash)");
  const bool is_shell = RE2::PartialMatch(shell, kShell);
  if (is_shell && !RE2::PartialMatch(script, kQuoted))
    RE2::GlobalReplace(&script, kWorkspace, "${GITHUB_WORKSPACE}");
  script = scalar_text(resolve_expressions(script, contexts));
  if (is_shell || script.empty()) return script;
  if (!RE2::Replace(&shell, R"(\{0\})", "/dev/stdin")) shell += " /dev/stdin";
  return shell + " <<'END_OF_STEP'\n" + script + "\nEND_OF_STEP";
}

class ActionsReader {
 public:
  explicit ActionsReader(const languages::FileTree& tree) : tree_(tree) {}

  std::vector<CiJob> read() {
    for (const bool on_push : {false, true}) {
      for (const std::string folder : {".github/workflows/", ".gitea/workflows/", ".forgejo/workflows/"}) {
        for (const std::string& name : tree_.in(folder).files()) {
          if (contains(name, "/") || !(name.ends_with(".yml") || name.ends_with(".yaml"))) continue;
          const Value event = checking_event(file(folder + name).document);
          if (!event.is_map() || (event.string_or("event_name", "") == "push") != on_push) continue;
          read_workflow(
              folder + name,
              Value::Map{{"github", event},
                         {"secrets", kCiSecret},
                         {"runner", Value::Map{{"os", "Linux"}, {"temp", "/tmp"}, {"workspace", "/tmp"}}}},
              0);
        }
      }
    }
    if (steps_ >= kMaxCiSteps || files_.size() > kMaxCiFiles) add_unread_jobs(jobs_);
    return std::move(jobs_);
  }

 private:
  struct File {
    std::string text;
    Value document;
  };

  // What steps inherit.
  struct Around {
    Value contexts;
    Value job_env;  // without the workflow's, whose secrets say nothing about one step
    Value step_env = {};
    std::string folder = "";
    bool may_fail = false;
    int depth = 0;
    std::string shell = "";
    std::string id = "";
  };

  const File& file(const std::string& path) {
    const auto [at, is_new] = files_.try_emplace(path);
    if (is_new && files_.size() <= kMaxCiFiles) {
      at->second.text = tree_.text(path);
      at->second.document = languages::parse_foreign_yaml(at->second.text);
    }
    return at->second;
  }

  void read_workflow(const std::string& path, Value contexts, int depth) {
    static const RE2 kOtherSystem("(?i)windows|macos");
    const File& workflow = file(path);
    contexts.set("env", resolve_expressions(member_at(workflow.document, "env"), contexts));
    std::multimap<std::size_t, std::pair<std::string, Value>> in_order;
    for (const auto& job : entries_at(workflow.document, "jobs")) {
      if (++steps_ < kMaxCiSteps) in_order.emplace(workflow.text.find("\n  " + job.first + ":"), job);
    }
    for (const auto& entry : in_order) {
      const Value& job = entry.second.second;
      if (!runs_for_change(member_at(job, "if"), workflow.document, contexts)) continue;
      std::size_t rows = 0;
      for (const Value& row :
           actions_matrix(resolve_expressions(setting_at(job, "strategy.matrix"), contexts))) {
        Value own = contexts;
        own.set("matrix", row);
        if (RE2::PartialMatch(to_json(resolve_expressions(member_at(job, "runs-on"), own)), kOtherSystem))
          continue;
        if (++rows > kMaxMatrixRows || ++steps_ > kMaxCiSteps) {
          add_unread_jobs(jobs_);
          break;
        }
        const std::string called(job.string_or("uses", ""));
        if (called.empty()) read_job(workflow.document, job, own, {path, entry.second.first});
        if (contains(called, "@"))
          add_ci_job(jobs_,
                     {path, entry.second.first, {}, {}, {{lower(called.substr(0, called.find('@')))}}});
        if (!called.starts_with("./") || depth == kMaxCiNesting) continue;
        own.set("inputs", with_default_inputs(setting_at(file(called.substr(2)).document, "on.workflow_call"),
                                              resolve_expressions(member_at(job, "with"), own), own));
        read_workflow(called.substr(2), own, depth + 1);
      }
    }
  }

  void read_job(const Value& workflow, const Value& job, Value contexts, CiJob out) {
    const auto resolved = [&](const Value& map, std::string_view keys) {
      return resolve_expressions(setting_at(map, keys), contexts);
    };
    const Value env = laid_over(resolved(job, "container.env"), resolved(job, "env"));
    contexts.set("env", laid_over(member_at(contexts, "env"), env));
    out.env = known_variables(member_at(contexts, "env"));
    Value services;
    for (const auto& [name, service] : entries_at(job, "services")) {
      CiService one{name, scalar_text(resolved(service, service.is_map() ? "image" : "")),
                    known_variables(resolved(service, "env"))};
      Value ports;
      for (const Value& port : one_or_many(resolved(service, "ports"))) {
        const std::string text = scalar_text(port), pair = text.substr(0, text.find('/'));
        one.ports.push_back(pair);
        ports.set(pair.substr(pair.rfind(':') + 1), pair.substr(0, pair.find(':')));
      }
      services.set(name, Value::Map{{"ports", ports}});
      if (!one.image.empty()) out.services.push_back(std::move(one));
    }
    contexts.set("job", Value::Map{{"services", services}});
    Around around{contexts, env};
    const Value defaults = laid_over(resolved(workflow, "defaults.run"), resolved(job, "defaults.run"));
    around.folder = defaults.string_or("working-directory", "");
    around.shell = defaults.string_or("shell", "");
    around.may_fail = resolved(job, "continue-on-error") == Value(true);
    read_steps(list_at(job, "steps"), around, out);
    if (place_checkout(out)) add_ci_job(jobs_, unless_deployed(job, std::move(out)));
  }

  // Makes the folders relative to this repository. False: the job works on another one.
  static bool place_checkout(CiJob& job) {
    for (const CiAction& action : job.actions) {
      if (action.name != "actions/checkout") continue;
      const Value with = Value::Map(action.with.begin(), action.with.end());
      const std::string path = languages::folder_after("", with.string_or("path", ""));
      if (!with.string_or("repository", "").empty()) {
        if (path.empty()) return false;
        continue;
      }
      for (CiCommand& command : job.commands) {
        if (path.empty()) break;
        if ((command.folder + "/").starts_with(path)) {
          command.folder.erase(0, path.size());
          command.directory.clear();
        } else if (command.folder.empty()) {
          RE2::Replace(
              &command.script,
              R"((?m)^cd (?:\./)?)" + RE2::QuoteMeta(path.substr(0, path.size() - 1)) + R"(([/ ]|$))",
              R"(cd .\1)");
        }
      }
      break;
    }
    return true;
  }

  void read_steps(const Value::List& steps, Around around, CiJob& out) {
    for (const Value& written : steps) {
      if (++steps_ > kMaxCiSteps) return;
      Around own = around;
      own.step_env = laid_over(around.step_env, resolve_expressions(member_at(written, "env"), own.contexts));
      own.contexts.set("env", laid_over(member_at(own.contexts, "env"), own.step_env));
      if (!condition_may_hold(member_at(written, "if"), own.contexts)) continue;
      const Value step = resolve_expressions(written, own.contexts);
      own.may_fail = own.may_fail || step.bool_or("continue-on-error", false);
      own.folder = step.string_or("working-directory", around.folder);
      own.shell = step.string_or("shell", around.shell);
      own.id = step.string_or("id", "");
      if (step.find("parallel") != nullptr) {
        read_steps(list_at(written, "parallel"), own, out);
      } else if (step.find("uses") != nullptr) {
        read_action(std::string(step.string_or("uses", "")), member_at(step, "with"), own, out);
      } else {
        const std::string script =
            script_of_step(scalar_text(member_at(written, "run")), own.shell, own.contexts);
        add_command(script, own, out);
        add_passed_values(script, own.id, around.contexts);
      }
    }
  }

  void read_action(const std::string& uses, const Value& with, Around around, CiJob& out) {
    around.folder.clear();
    if (!uses.starts_with("./")) {
      out.actions.push_back(
          {lower(uses.substr(0, uses.find('@'))), known_variables(with), uses.substr(uses.find('@') + 1)});
      around.folder = with.string_or("working-directory", with.string_or("workdir", ""));
      if (const std::string path(with.string_or("path", "")); contains(path, kCiUnknown))
        out.actions.back().with.emplace_back("path", path);  // the folders of steps repeat it
      std::string command = command_of_action(out.actions.back().name, with);
      if (with.find("args") != nullptr) std::ranges::replace(command, '\n', ' ');
      out.actions.back().has_command = !command.empty();
      return add_command(command, around, out);
    }
    const std::string folder = languages::folder_after("", uses);
    const Value& action = file(folder + tree_.in(folder).first("action.yml action.yaml")).document;
    around.contexts.set("inputs", with_default_inputs(action, with, around.contexts));
    if (++around.depth <= kMaxCiNesting) read_steps(list_at(member_at(action, "runs"), "steps"), around, out);
  }

  static void add_command(const std::string& script, const Around& around, CiJob& out) {
    if (script.empty()) return;
    CiCommand command{script,
                      std::string(strip(languages::folder_after("", around.folder), "/")),
                      known_variables(around.step_env),
                      {},
                      around.may_fail};
    command.has_pipefail = around.shell == "bash" || contains(around.shell, "pipefail");
    command.id = around.id;
    if (command.folder.starts_with("..") || contains(around.folder, "$")) command.directory = around.folder;
    const Value env = laid_over(around.job_env, around.step_env);
    for (const auto& [name, value] : env.as_map()) {
      if (contains(scalar_text(value), kCiSecret)) command.secrets.push_back(name);
    }
    out.commands.push_back(std::move(command));
  }

  const languages::FileTree& tree_;
  std::map<std::string, File> files_;
  std::vector<CiJob> jobs_;
  std::size_t steps_ = 0;
};

}  // namespace

std::vector<CiJob> read_github_actions(const languages::FileTree& tree) { return ActionsReader(tree).read(); }

}  // namespace ez::project
