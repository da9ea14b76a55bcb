#include "project/skeleton_gaps.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/name_list.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "orchestration/file/services.h"
#include "project/ci_job_choice.h"

namespace ez::project {
namespace {

using SkeletonGaps = std::vector<std::string>;

void find_unlocked(const FileTree& tree, const std::string& path, SkeletonGaps& gaps) {
  const languages::Dependencies packages = languages::dependencies_in(path, tree.text(path));
  const std::string_view name = languages::file_name(path);
  for (const languages::Ecosystem& ecosystem : languages::all_ecosystems()) {
    if (packages.empty() || ecosystem.lock_files.empty()) continue;
    if (languages::is_listed(ecosystem.manifests, name) &&
        !languages::folder_with(tree, path.substr(0, path.size() - name.size()), ecosystem.lock_files))
      gaps.push_back(path + " has no lock file; commit one of " + std::string(ecosystem.lock_files));
    if (!languages::is_listed(ecosystem.lock_files, name)) continue;
    // A plain list is a lock file only with exact versions.
    std::vector<std::string> loose;
    for (const auto& [package, versions] : packages) {
      const auto is_exact = [](const std::string& one) {
        return languages::has_match(one, R"(^\s*(==[^*]+$|@))");
      };
      if (std::ranges::none_of(versions, is_exact)) loose.push_back(package);
    }
    if (!loose.empty()) gaps.push_back(path + " needs exact versions of " + name_list(loose));
  }
}

void find_missing_steps(const orchestration::Environment& described, SkeletonGaps& gaps) {
  const auto demand = [&](orchestration::StepKind kind, const std::string& key) {
    for (const orchestration::ProjectPart& part : *described.parts) {
      for (const orchestration::PartStep& step : part.steps) {
        if (step.kind == kind && strip(step.command) != "true") return;
      }
    }
    gaps.push_back("ez finds no " + key +
                   " command; write `parts: {app: {lint: COMMAND, test: COMMAND}}` in " +
                   std::string(orchestration::kEnvironmentFile));
  };
  demand(orchestration::StepKind::kLint, "lint");
  demand(orchestration::StepKind::kTest, "test");
  for (const orchestration::Service& service : described.services) {
    const orchestration::ServiceKind* kind = kind_of_service(service);
    if (kind != nullptr && (kind->name == "postgres" || kind->name == "mysql") && service.migrate.empty())
      gaps.push_back("the service " + service.name + " needs `migrate: COMMAND` in " +
                     std::string(orchestration::kEnvironmentFile));
  }
}

// What scripts run in the end, through task runners and other scripts.
struct ReachedCommands {
  std::set<std::string> lines;
  std::set<std::string> checks;  // identities of known tools

  void add(CommandTracer& tracer, const std::string& script, const std::string& folder) {
    for (const TracedCall& call : tracer.trace(script, languages::folder_after("", folder), {}))
      checks.insert(call.identities.begin(), call.identities.end());
    for (const TracedLine& line : tracer.lines()) lines.insert(line.folder + "\n" + line.text);
  }

  [[nodiscard]] bool covers(const ReachedCommands& other) const {
    return std::ranges::includes(lines, other.lines) ||
           (!other.checks.empty() && std::ranges::includes(checks, other.checks));
  }
};

// A clone passes its CI only if every merge has run what the CI runs.
void compare_with_ci(const FileTree& tree, const orchestration::Environment& described, SkeletonGaps& gaps) {
  const std::vector<CiJob> jobs = read_ci(tree);
  if (jobs.empty()) {
    gaps.emplace_back("no CI runs on a push; write a valid .github/workflows/ci.yml or .gitlab-ci.yml");
    return;
  }
  CommandTracer tracer(tree);
  ReachedCommands by_ci;
  for (const CiJob& job : jobs) {
    for (const CiCommand& command : job.commands) {
      if (!command.may_fail) by_ci.add(tracer, command.script, command.folder);
    }
  }
  std::set<std::string> by_ez;
  for (const orchestration::ProjectPart& part : *described.parts) {
    for (const orchestration::PartStep& step : part.steps) {
      ReachedCommands by_step;
      by_step.add(tracer, step.command, part.folder);
      if (!by_ci.covers(by_step)) gaps.push_back("the CI does not run `" + step_script(part, step) + "`");
      by_ez.merge(by_step.checks);
    }
  }
  if (described.parts_learned) return;
  for (const TracedCall& call : checks_of_ci(tree, jobs).taken) {
    if (!std::ranges::includes(by_ez, call.identities))
      gaps.push_back("the CI runs `" + command_from("", call) + "`; add it to `parts` in " +
                     std::string(orchestration::kEnvironmentFile));
  }
}

}  // namespace

std::vector<std::string> skeleton_gaps(const FileTree& tree, const orchestration::Environment& described) {
  SkeletonGaps gaps;
  for (const std::string& path : tree.files()) {
    if (languages::lists_dependencies(path) &&
        !languages::is_side_folder(path.substr(0, path.rfind('/') + 1)))
      find_unlocked(tree, path, gaps);
  }
  find_missing_steps(described, gaps);
  compare_with_ci(tree, described, gaps);
  return gaps;
}

}  // namespace ez::project
