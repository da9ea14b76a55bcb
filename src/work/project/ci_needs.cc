#include "project/ci_needs.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"
#include "project/ci/trace.h"
#include "project/ci_job_choice.h"
#include "project/hook_tools.h"
#include "project/runnable.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxStepPrograms = 60;

class CiNeedsFinder {
 public:
  CiNeedsFinder(const FileTree& tree, const orchestration::Environment& described)
      : tree_(tree), described_(described), tracer_(tree), jobs_(read_ci(tree)) {}

  CiNeeds find() {
    for (const auto& part : described_.parts.value_or(std::vector<orchestration::ProjectPart>())) {
      for (const orchestration::PartStep& step : part.steps) {
        add_programs(step.command, languages::folder_after("", part.folder));
        if (step.kind == orchestration::StepKind::kTest) tests_ += step.command + "\n";
      }
    }
    add_programs(local_hook_entries(tree_), "");
    for (const languages::ManagedTool& tool : languages::list_of_all(&languages::Ecosystem::tools))
      add_interpreter(tool);
    std::string scripts = tree_.text("Makefile") + tree_.text("CMakeLists.txt") + tree_.text("meson.build");
    if (described_.parts_learned) add_preparation();
    for (const CiJob& job : jobs_) {
      for (const CiCommand& command : job.commands) {
        add_installs(command.script);
        scripts += "\n" + command.script;
      }
      for (const CiAction& action : job.actions) scripts += "\n" + action.name;
    }
    out_.runs_pre_commit =
        tree_.has(kHookSettingsFile) && languages::has_match(scripts, R"(\bpre-commit(?: run\b|/action))");
    out_.searches_leaks = languages::has_match(scripts + tests_, R"(sanitize=[\w,]*(?:address|leak))");
    return std::move(out_);
  }

 private:
  void add_programs(const std::string& script, const std::string& folder) {
    std::string lines = script;
    std::ignore = tracer_.trace(script, folder, Value::Map());
    for (const TracedLine& line : tracer_.lines()) lines += "\n" + line.text;
    for (std::string& program : started_programs(lines)) {
      if (languages::is_listed("python pytest coverage", program)) out_.programs.insert("python3");
      if (out_.programs.size() < kMaxStepPrograms && is_alphanumeric_or(program, "-_.+"))
        out_.programs.insert(std::move(program));
    }
  }

  void add_interpreter(const languages::ManagedTool& tool) {
    if (tool.ci_action.empty()) return;
    InterpreterNeed need{std::string(tool.program), {}, ""};
    for (const CiJob& job : jobs_) {
      for (const CiAction& action : job.actions) {
        const auto given = std::ranges::find(action.with, tool.ci_input, &CiVariables::value_type::first);
        if (action.name != tool.ci_action || given == action.with.end()) continue;
        const std::string version =
            languages::captured(given->second, R"(\Av?(\d+(?:\.\d+){0,2})(?:\.x)*\z)");
        if (version.empty() || std::ranges::count(need.versions, version) > 0) continue;
        need.versions.push_back(version);
        if (need.file.empty()) need.file = job.file;
      }
    }
    need.manifest = tool.range_file;
    need.range =
        languages::scalar_text(languages::setting_at(tree_.document(tool.range_file), tool.range_setting));
    if (!need.versions.empty() || !need.range.empty()) out_.interpreters.push_back(std::move(need));
  }

  void add_installs(const std::string& script) {
    static const RE2 kInstall(
        R"((?m)^\s*(go install [\w./-]*?([\w-]+)(?:/v\d+)?@[\w.]+)"
        R"(|npm (?:install|i) (?:-g|--global) ([\w-]+)(?:@[\w.^~]+)?)"
        R"(|cargo install (?:--locked )?(\w[\w-]*)(?:@[\w.]+)?(?: --locked| --version [\w.]+)*)\s*$)");
    re2::StringPiece rest(script);
    for (std::string command, of_go, of_npm, of_cargo;
         RE2::FindAndConsume(&rest, kInstall, &command, &of_go, &of_npm, &of_cargo);)
      out_.installs.emplace(of_go + of_npm + of_cargo, command);
  }

  // Example files are copied in another way.
  void add_preparation() {
    const std::string script = checks_of_ci(tree_, jobs_).preparation;
    const auto copies = [this](std::string_view command) {
      return languages::has_match(command, R"(\A(?:cp|mv|ln) )") &&
             std::ranges::any_of(described_.files, [&](const auto& file) {
               return languages::contains(command, languages::file_name(file.second));
             });
    };
    out_.preparation = languages::shell::without_pipelines(script, copies).value_or(script);
    RE2::GlobalReplace(&out_.preparation, R"((?m)^\(\n:\n\)\n)", "");
  }

  const FileTree& tree_;
  const orchestration::Environment& described_;
  CommandTracer tracer_;
  const std::vector<CiJob> jobs_;
  std::string tests_;
  CiNeeds out_;
};

}  // namespace

CiNeeds ci_needs_of(const FileTree& tree, const orchestration::Environment& described) {
  return described.none ? CiNeeds() : CiNeedsFinder(tree, described).find();
}

}  // namespace ez::project
