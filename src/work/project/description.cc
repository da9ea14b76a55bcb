#include "project/description.h"

#include <algorithm>

#include <set>
#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/script_summary.h"
#include "base/split.h"
#include "base/value_members.h"
#include "expression/expression.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"
#include "project/needs.h"
#include "project/parts.h"
#include "project/project.h"

namespace ez::project {
namespace {

Value overlaid(Value lower, const Value& upper) {
  for (const auto& [key, member] : upper.as_map()) {
    const Value& under = member_at(lower, key);
    const bool merges = (key == "env" || key == "limits") && under.is_map() && member.is_map();
    if (!member.is_null()) lower.set(key, merges ? overlaid(under, member) : member);
  }
  return lower;
}

void take_learned_setup(const FileTree& tree, orchestration::Environment& out) {
  if (!out.setup.empty() || !out.image.empty() || !out.devcontainer.empty()) return;
  const Project project = look_at_project(tree);
  if (project.setup.empty()) return;
  for (const std::string& line : project.setup) out.setup += line + "\n";
  if (!out.network.empty()) return;
  for (const std::string& name : split_between(project.registry, ',')) out.network.emplace_back(strip(name));
}

void take_learned_needs(const Value& said, const orchestration::Environment& learned,
                        orchestration::Environment& out) {
  // Learned variables and files lead to the learned servers, with their accounts.
  if (!member_at(said, "services").is_null() && !learned.services.empty()) return;
  if (member_at(said, "services").is_null()) {
    out.services = learned.services;
    for (const auto& variable : out.env) out.kept_env.push_back(variable.first);
  }
  if (member_at(said, "files").is_null()) out.files = learned.files;
  for (const auto& variable : learned.env) {
    if (member_at(said, "env").find(variable.first) == nullptr &&
        out.env.size() < orchestration::kMaxEnvironmentVariables)
      out.env.push_back(variable);
  }
}

// What they would have told is missing, which may be why a check fails.
void name_unreadable_files(const FileTree& tree, orchestration::Environment& out) {
  static const RE2 kRead(R"(\.(?:github|gitea|forgejo)/workflows/[^/]+\.ya?ml|\.gitlab-ci\.yml)"
                         R"(|(?:[^/]+/)?(?:docker-)?compose(?:[.-]\w+)?\.ya?ml)");
  constexpr std::size_t kMaxLookedFiles = 100;
  std::size_t looked = 0;
  for (const std::string& path : tree.files("", "ml")) {
    if (!RE2::FullMatch(path, kRead) || (languages::is_side_folder(path) && !path.starts_with('.')) ||
        ++looked > kMaxLookedFiles)
      continue;
    const std::string text = tree.text(path);
    if (languages::has_match(text, R"(^\s*\w+:)") && languages::parse_foreign_yaml(text).is_null())
      out.not_run.push_back(
          {path, "it is no YAML that ez can read, so nothing was learned from it", path.starts_with('.')});
  }
}

std::string as_shell_word(std::string_view text) {
  std::string word;
  append_shell_word(word, text);
  return word;
}

// As one command of an && list, in which `set -e` has no effect.
std::string chained_step(const orchestration::ProjectPart& part, const orchestration::PartStep& step) {
  std::string script = part.folder.empty() ? "" : "cd " + as_shell_word("./" + part.folder) + " && ";
  auto variables = part.env;
  std::ranges::sort(variables);
  if (!variables.empty()) script += "export ";
  for (const auto& [name, text] : variables)
    script += name + "=" + (languages::is_plain_path(text) ? text : as_shell_word(text)) + " ";
  if (!variables.empty()) script += "&& ";
  const std::string command(strip(step.command));
  const bool is_list = command.find_first_of("\n;#") != command.npos || command.find("||") != command.npos;
  // Bash reads two opening brackets as arithmetic.
  if (script.empty() && !is_list && command.starts_with('(')) script = " ";
  return "(" + script + (is_list ? "bash -eo pipefail -c " + as_shell_word(command) : command) + ")";
}

// Such as `git diff --exit-code`, whose result depends on the steps before it.
bool only_reads_files(const orchestration::PartStep& step) {
  return languages::has_match(step.command, R"(\A(?:git|diff|cmp|grep) )");
}

}  // namespace

Result<Value> written_description(std::string_view file, const Value& given) {
  EZ_ASSIGN(Value said, orchestration::environment_document(file));
  if (!given.is_map()) return said;
  if (said.is_map()) return overlaid(std::move(said), given);
  EZ_ASSIGN(const orchestration::Environment own, orchestration::parse_environment(given));
  return own.setup_optional ? said : given;
}

Result<orchestration::Environment> describe(const FileTree& tree, const Value& given) {
  EZ_ASSIGN(Value said, written_description(tree.text(orchestration::kEnvironmentFile), given));
  const bool none = !said.is_map();
  if (none) said = given.is_map() ? given : Value(Value::Map{});
  EZ_ASSIGN(orchestration::Environment out, orchestration::parse_environment(said));
  out.none = none;
  const std::vector<CiJob> jobs = read_ci(tree);
  orchestration::Environment learned;
  const StepBlocks blocks = learn_parts(tree, jobs, learned);
  if (!none) {
    learn_needs(tree, jobs, blocks, learned);
    take_learned_needs(said, learned, out);
    take_learned_setup(tree, out);
  }
  if (!out.parts) {
    out.parts_learned = true;
    out.parts = learned.parts.value_or(std::vector<orchestration::ProjectPart>());
    std::ranges::stable_sort(*out.parts, {}, &orchestration::ProjectPart::name);  // as when they are read
    const auto left = std::ranges::count(out.not_run, kLeftToCi, &orchestration::SkippedStep::reason);
    if (member_at(said, "not_run").is_null() || (left > 0 && left == std::ssize(out.not_run))) {
      name_unreadable_files(tree, out);
      std::ranges::move(learned.not_run, std::back_inserter(out.not_run));
    }
  }
  leave_steps_to_ci(out);
  return out;
}

bool is_left_to_ci(const orchestration::Environment& environment, std::string_view command) {
  return std::ranges::any_of(environment.not_run, [&](const orchestration::SkippedStep& one) {
    return one.reason == kLeftToCi && has_words(command, one.command);
  });
}

void leave_steps_to_ci(orchestration::Environment& environment) {
  std::vector<orchestration::SkippedStep> not_run = environment.not_run;
  std::erase_if(not_run, [&](const auto& one) {
    return one.reason != kLeftToCi && is_left_to_ci(environment, one.command);
  });
  environment.not_run = std::move(not_run);
  if (!environment.parts) return;
  for (orchestration::ProjectPart& part : *environment.parts)
    std::erase_if(part.steps, [&](const auto& step) { return is_left_to_ci(environment, step.command); });
}

std::string step_script(const orchestration::ProjectPart& part, const orchestration::PartStep& step) {
  return part.folder.empty() && part.env.empty() ? std::string(strip(step.command))
                                                 : chained_step(part, step);
}

std::vector<Suite> suites_of(const orchestration::Environment& environment) {
  std::vector<Suite> suites;
  if (!environment.parts) return suites;
  std::set<std::string> scripts;
  for (const orchestration::ProjectPart& part : *environment.parts) {
    for (const orchestration::PartStep& step : part.steps) {
      if (step.kind == orchestration::StepKind::kTest &&
          (scripts.insert(step_script(part, step)).second || only_reads_files(step)))
        suites.push_back({{part.name, part.folder, part.paths, part.env}, step});
    }
  }
  return suites;
}

std::string test_script(const orchestration::Environment& environment) {
  const std::vector<Suite> suites = suites_of(environment);
  if (suites.size() == 1) return step_script(suites[0].part, suites[0].step);
  std::string chain;
  for (const Suite& suite : suites)
    chain += (chain.empty() ? "" : " && ") + chained_step(suite.part, suite.step);
  return chain;
}

}  // namespace ez::project
