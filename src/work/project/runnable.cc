#include "project/runnable.h"

#include <algorithm>

#include "base/re2_text.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "sandbox/process.h"
#include "sandbox/tool_chains.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxRequirementFiles = 20;

// Only a virtual environment adds to the PATH of checks.
bool comes_with_packages(const FileTree& folder, const std::string& program) {
  std::vector<std::string> files = folder.files("", ".txt");
  std::erase_if(files, [](const std::string& path) { return !languages::contains(path, "requirements"); });
  files.resize(std::min(files.size(), kMaxRequirementFiles));
  files.insert(files.end(), {"pyproject.toml", "setup.py", "uv.lock", "poetry.lock"});
  const std::string requirement = R"((?m)(^|["']))" + RE2::QuoteMeta(program) + R"( *([=<>~!;\["'\r]|$))";
  return std::ranges::any_of(files, [&](const std::string& path) {
    return program == "python" || program == "pytest" ? folder.has(path) : folder.says(path, requirement);
  });
}

// By its manifests alone, the usual one first. With `paths`, only those of the language that they name.
std::vector<std::string> checks_covering(const FileTree& folder, const std::vector<std::string>& paths) {
  std::vector<Project> ways;
  if (paths.empty()) {
    ways = plainer_checks(folder);
    ways.insert(ways.begin(), look_at_project(folder));
  }
  for (const languages::Ecosystem& ecosystem : languages::all_ecosystems()) {
    const auto sources = languages::words_of(ecosystem.commands.sources, " ");
    if (ecosystem.detect == nullptr || sources.empty() || std::ranges::count(paths, sources[0]) == 0)
      continue;
    if (auto own = ecosystem.detect(folder)) ways.push_back(std::move(*own));
  }
  std::vector<std::string> commands;
  for (const Project& way : ways) {
    if (!way.check().empty()) commands.push_back(way.check());
  }
  return commands;
}

class RunnableTests {
 public:
  RunnableTests(const FileTree& tree, const std::function<bool(const std::string&)>& has_program,
                orchestration::Environment& environment)
      : tree_(tree), has_program_(has_program), environment_(environment) {}

  void keep_in(orchestration::ProjectPart& part) {
    const FileTree folder = tree_.in(part.folder.empty() ? "" : part.folder + "/");
    const std::size_t first = environment_.not_run.size();
    const auto removed = std::erase_if(part.steps, [&](const orchestration::PartStep& step) {
      const std::string program =
          step.kind == orchestration::StepKind::kTest ? missing_in(folder, step.command) : "";
      if (!program.empty()) environment_.not_run.push_back({step.command, program + " is not installed"});
      return !program.empty();
    });
    if (removed == 0) return;
    for (const std::string& command : checks_covering(folder, part.paths)) {
      if (!missing_in(folder, command).empty()) continue;
      if (std::ranges::count(part.steps, command, &orchestration::PartStep::command) == 0)
        part.steps.push_back({orchestration::StepKind::kTest, command});
      return;
    }
    for (std::size_t i = first; i < environment_.not_run.size(); ++i) environment_.not_run[i].decides = true;
  }

 private:
  // What the manifests themselves ask for is never missing here: the baseline names it, or a worker has it.
  [[nodiscard]] std::string missing_in(const FileTree& folder, const std::string& command) {
    for (const std::string& program : started_programs(command)) {
      if (has_program_(program) || comes_with_packages(folder, program)) continue;
      if (!usual_) usual_ = started_programs(look_at_project(tree_).check() + "\n" + environment_.setup);
      if (std::ranges::count(*usual_, program) == 0) return program;
    }
    return "";
  }

  const FileTree& tree_;
  const std::function<bool(const std::string&)>& has_program_;
  orchestration::Environment& environment_;
  std::optional<std::vector<std::string>> usual_;
};

}  // namespace

std::vector<std::string> started_programs(std::string script) {
  static const RE2 kQuoted(R"('[^']*'|"[^"]*"|\\\n)");
  static const RE2 kFirstWord(
      R"([\n;&|(][ \t]*(?:\w+=\S* +)*([A-Za-z][^\s;&|()]*)( nextest| llvm-cov| tarpaulin)?)");
  static const RE2 kOfShell(
      ".*[/"
      "=].*|cd|export|set|unset|source|exec|exit|command|if|then|elif|else|fi|for|while|do|done|time|ulimit");
  RE2::GlobalReplace(&script, kQuoted, "''");
  script.insert(0, "\n");
  std::vector<std::string> programs;
  re2::StringPiece rest = re2_text(script);
  for (std::string word, plugin; RE2::FindAndConsume(&rest, kFirstWord, &word, &plugin);) {
    if (!RE2::FullMatch(word, kOfShell)) programs.push_back(word);
    if (word == "cargo" && !plugin.empty()) programs.push_back("cargo-" + plugin.substr(1));
  }
  return programs;
}

void keep_runnable_tests(const FileTree& tree, const std::function<bool(const std::string&)>& has_program,
                         orchestration::Environment& environment) {
  if (!environment.parts_learned || !environment.parts || test_script(environment).empty()) return;
  RunnableTests tests(tree, has_program, environment);
  for (orchestration::ProjectPart& part : *environment.parts) tests.keep_in(part);
  if (!test_script(environment).empty()) return;
  if (const std::string usual = look_at_project(tree).check(); !usual.empty()) {
    environment.parts->push_back({.name = "whole", .steps = {{orchestration::StepKind::kTest, usual}}});
    for (orchestration::SkippedStep& skipped : environment.not_run) skipped.decides = false;
  }
}

Result<orchestration::Environment> describe_here(const FileTree& tree, const Value& given) {
  static const agents::ToolChains tools;
  EZ_ASSIGN(orchestration::Environment environment, describe(tree, given));
  const bool in_image = !environment.image.empty() || !environment.devcontainer.empty();
  const auto has_program = [in_image](const std::string& name) {
    if (in_image) return false;
    if (!agents::find_program(name, std::string(agents::kSystemPath)).empty()) return true;
    return !tools.find(name).empty() || !agents::find_program(name, tools.view()->path).empty();
  };
  keep_runnable_tests(tree, has_program, environment);
  leave_steps_to_ci(environment);  // also those that have taken the place of others
  return environment;
}

Result<Project> described_project(const FileTree& tree) {
  EZ_ASSIGN(const orchestration::Environment environment, describe_here(tree));
  Project project = look_at_project(tree);
  const std::string script = test_script(environment);
  if (script == project.check()) return project;
  if (!project.test.empty()) project.test.pop_back();
  if (!project.network || script.empty()) project.test.clear();  // only what installs packages stays
  if (!script.empty()) project.test.push_back(script);
  project.verify = script;
  project.test_name = script.find_first_of("'\n") == script.npos ? script : "the tests of each part";
  project.only_builds = false;
  return project;
}

}  // namespace ez::project
