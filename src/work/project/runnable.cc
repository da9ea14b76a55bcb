#include "project/runnable.h"

#include <algorithm>
#include <utility>

#include "base/json.h"
#include "base/re2_text.h"
#include "base/split.h"
#include "base/value_members.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "project/ci_job_choice.h"
#include "sandbox/process.h"
#include "sandbox/tool_chains.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxRequirementFiles = 20;

// Only a virtual environment adds to the PATH of checks.
bool comes_with_packages(const FileTree& folder, const std::string& program) {
  ToolLine line{.tool = program};
  const KnownTool tool = identify_tool(line);
  if (languages::is_listed("python coverage", program) ||
      (tool.ecosystem->commands.name == "python" && tool.role <= languages::ToolRole::kRewrite))
    return true;  // the setup adds those that the steps start
  if (folder.says("package.json", '"' + RE2::QuoteMeta(program) + R"(" *: *"[\d^~])") &&
      !languages::is_listed("node npm pnpm yarn bun", program))
    return true;
  std::vector<std::string> files = folder.files("", ".txt");
  std::erase_if(files, [](const std::string& path) { return !languages::contains(path, "requirements"); });
  files.resize(std::min(files.size(), kMaxRequirementFiles));
  files.insert(files.end(), {"pyproject.toml", "setup.py", "uv.lock", "poetry.lock"});
  const std::string requirement = R"((?m)(^|["']))" + RE2::QuoteMeta(program) + R"( *([=<>~!;\["'\r]|$))";
  return std::ranges::any_of(files, [&](const std::string& path) { return folder.says(path, requirement); });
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

// The test runners that a step reaches, without their wrappers and reporting options.
std::string bare_runners(const FileTree& tree, const std::string& folder, const std::string& command) {
  std::vector<std::string> runners;
  for (const TracedCall& call : CommandTracer(tree).trace(command, folder, {})) {
    if (call.role == languages::ToolRole::kCompile && call.ecosystem->commands.name == "cpp") return "";
    if (call.role == languages::ToolRole::kTest && !call.bound && call.ecosystem != any_ecosystem())
      runners.push_back(command_from(folder, call));
  }
  return join_texts(runners, " && ");
}

// The closest one first.
std::vector<std::string> guesses_for(const FileTree& tree, const orchestration::ProjectPart& part,
                                     const std::string& command) {
  const std::string folder = languages::folder_after("", part.folder);
  std::vector<std::string> guesses = checks_covering(tree.in(folder), part.paths);
  std::erase_if(guesses, [&](const std::string& one) {
    return one.starts_with("make ") && languages::contains(command, "make ");
  });
  guesses.insert(guesses.begin(), bare_runners(tree, folder, command));
  std::erase_if(guesses, [&](const std::string& one) { return one.empty() || one == command; });
  return guesses;
}

class RunnableTests {
 public:
  RunnableTests(const FileTree& tree, const std::function<bool(const std::string&)>& has_program,
                orchestration::Environment& environment)
      : tree_(tree), has_program_(has_program), environment_(environment) {}

  void keep_in(orchestration::ProjectPart& part) {
    const FileTree folder = tree_.in(part.folder.empty() ? "" : part.folder + "/");
    const auto suites =
        std::ranges::count(part.steps, orchestration::StepKind::kTest, &orchestration::PartStep::kind);
    for (orchestration::PartStep& step : part.steps) {
      // Which programs a longer script starts shows only when it runs.
      if (step.kind != orchestration::StepKind::kTest ||
          step.command.find_first_of("\n;#") != std::string::npos)
        continue;
      const std::string program = missing_in(folder, step.command);
      if (program.empty()) continue;
      const std::string command = std::exchange(step.command, "");
      environment_.not_run.push_back({command, program + " is not installed", true});
      if (suites > 1 && !has_role(CommandTracer(folder).trace(command, "", {}), languages::ToolRole::kTest))
        continue;
      for (const std::string& guess : guesses_for(tree_, part, command)) {
        if (!missing_in(folder, guess).empty()) continue;
        step.command = guess;
        environment_.not_run.back().reason += kGuessRuns;
        environment_.not_run.back().decides = !read_ci(tree_).empty();
        break;
      }
    }
    std::erase_if(part.steps, [](const orchestration::PartStep& step) { return step.command.empty(); });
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

Result<std::string> guessed_tests(const FileTree& tree) {
  EZ_ASSIGN(const orchestration::Environment here, describe_here(tree));
  if (!here.parts_learned) return std::string();
  const std::vector<CiJob> jobs = read_ci(tree);
  const ChosenChecks of_ci = checks_of_ci(tree, jobs);
  const auto runs = [&](const TracedCall& step) {
    return step.role == languages::ToolRole::kTest &&
           std::ranges::any_of(suites_of(here), [&](const Suite& one) {
             return languages::contains(one.step.command, step.command);
           });
  };
  return of_ci.has_tests && std::ranges::any_of(of_ci.taken, runs) ? "" : test_script(here);
}

Result<std::string> description_with_tests(const FileTree& tree, const std::string& command) {
  EZ_ASSIGN(orchestration::Environment here, describe_here(tree));
  for (orchestration::ProjectPart& part : *here.parts)
    std::erase_if(part.steps, [](const auto& step) { return step.kind == orchestration::StepKind::kTest; });
  std::erase_if(*here.parts, [](const auto& part) { return part.steps.empty(); });
  here.parts->push_back({.name = "all tests", .steps = {{orchestration::StepKind::kTest, command}}});
  here.none = false;
  EZ_ASSIGN(Value document, orchestration::environment_document(tree.text(orchestration::kEnvironmentFile)));
  if (!document.is_map()) document = Value::Map{{"setup", "true"}};  // it said `none`
  document.set("parts", member_at(orchestration::environment_value(here), "parts"));
  EZ_TRY(orchestration::parse_environment(document));
  return to_json(document) + "\n";
}

std::string guess_in_place_of(const FileTree& tree, const orchestration::ProjectPart& part,
                              const std::string& command) {
  if (read_ci(tree).empty() ||
      !has_role(CommandTracer(tree).trace(command, languages::folder_after("", part.folder), {}),
                languages::ToolRole::kTest))
    return "";
  const std::vector<std::string> guesses = guesses_for(tree, part, command);
  return guesses.empty() ? "" : guesses.front();
}

}  // namespace ez::project
