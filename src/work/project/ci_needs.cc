#include "project/ci_needs.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/shell_word.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"
#include "project/ci/jobs.h"
#include "project/ci/trace.h"
#include "project/hook_tools.h"
#include "project/needs/migrations.h"
#include "project/runnable.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxStepPrograms = 60;
constexpr std::size_t kMaxPreparationBytes = 16 * 1024;

// Each line of a script, unless its lines belong together.
std::vector<std::string> pieces_of_script(const std::string& script) {
  static const RE2 kJoined(
      R"((?m)<<|(?:[\\|({]|&&) *$|^\s*(?:if|for|while|case|until)\b|^[^"\n]*"(?:[^"\n]*"[^"\n]*")*[^"\n]*$)");
  if (RE2::PartialMatch(script, kJoined)) return {script};
  const std::vector<std::string_view> lines = languages::words_of(script, "\n");
  return {lines.begin(), lines.end()};
}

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
    std::set<std::string> prepared;
    for (const CiJob& job : jobs_) {
      for (const CiCommand& command : job.commands) {
        add_installs(command.script);
        scripts += "\n" + command.script;
      }
      for (const CiAction& action : job.actions) scripts += "\n" + action.name;
      if (described_.parts_learned) add_preparation(job, prepared);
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

  // Packages, servers, migrations and example files are provided in other ways.
  [[nodiscard]] bool only_prepares(const std::string& piece, const TracedCalls& calls) const {
    static const RE2 kOutside(R"(\b(?:sudo|apt|apt-get|brew|curl|wget|docker|docker-compose|git|gh)"
                              R"(|sleep|source|psql|createdb|mysql|rm)\b|^\s*\. )");
    const auto is_plain = [](const TracedCall& call) {
      using enum languages::ToolRole;
      // A later line may write into the folder that this one makes.
      const bool makes_folder = call.role == kGenerate && call.command.starts_with("mkdir -p ");
      return (call.role == kHarmless || call.role == kUnknown || makes_folder) && !call.in_background &&
             !call.has_secret;
    };
    const auto is_copied = [&](const auto& file) {
      return languages::contains(piece, languages::file_name(file.second));
    };
    return std::ranges::all_of(calls, is_plain) && !languages::contains(piece, "$EZ_CI_") &&
           !RE2::PartialMatch(piece, kOutside) && std::ranges::none_of(tracer_.lines(), is_migration) &&
           std::ranges::none_of(described_.files, is_copied);
  }

  // Of the job's steps before its first tests, if those are a step here and no earlier job had them.
  void add_preparation(const CiJob& job, std::set<std::string>& prepared) {
    static const RE2 kWrites(R"(>|\b(?:touch|mkdir|cp|mv|ln|chmod|tee|sed -i|openssl|ssh-keygen)\b)");
    std::string script;
    for (const CiCommand& command : job.commands) {
      std::string folder = languages::folder_after("", command.folder), kept;
      bool has_effect = false;
      for (const std::string& piece : pieces_of_script(command.script)) {
        const TracedCalls calls = tracer_.trace(piece, folder, Value::Map(job.env.begin(), job.env.end()));
        const auto test = std::ranges::find(calls, languages::ToolRole::kTest, &TracedCall::role);
        if (test != calls.end()) {
          if (has_effect) script += as_step(command, kept);
          if (languages::contains(tests_, test->command) &&
              prepared.insert(test->folder + test->command).second &&
              out_.preparation.size() + script.size() <= kMaxPreparationBytes)
            out_.preparation += script;
          return;
        }
        if (!only_prepares(piece, calls)) continue;
        kept += piece + "\n";
        has_effect = has_effect || RE2::PartialMatch(piece, kWrites) ||
                     std::ranges::count(calls, languages::ToolRole::kUnknown, &TracedCall::role) > 0;
        if (const std::string entered = languages::captured(piece, R"(\A\s*cd ([\w./-]+)\s*\z)");
            !entered.empty())
          folder = languages::folder_after(folder, entered);
      }
      if (has_effect) script += as_step(command, kept);
    }
  }

  static std::string as_step(const CiCommand& command, const std::string& lines) {
    std::string step = "(\n";
    if (!command.folder.empty()) step += "cd " + pasteable_word("./" + command.folder) + " || exit\n";
    for (const auto& [name, value] : command.env) {
      if (is_alphanumeric_or(name, "_")) step += "export " + name + "=" + pasteable_word(value) + "\n";
    }
    return step + lines + ")\n";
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
