#include "jobs/repository.h"

#include "base/ascii.h"
#include "base/split.h"
#include "git/workspace/git.h"
#include "orchestration/goal/goal.h"
#include "project/commit_tree.h"

namespace ez::jobs {

Repository look_at_repository(const std::string& folder) {
  const auto git = agents::Git::open(folder);
  if (!git.ok()) return {project::look_at_project(folder), ""};
  Repository repository;
  if (!git->top().empty()) {
    repository.project = project::look_at_project(git->top());
  } else if (const auto tree = project::commit_tree(*git, "HEAD"); tree.ok()) {
    repository.project = project::look_at_project(*tree);
  }
  const std::string path(orchestration::goals::kRequirementsPath);
  if (const auto recorded = git->text({"cat-file", "blob", "HEAD:" + path}); recorded.ok())
    repository.requirements = *recorded + "\n";
  return repository;
}

Value environment_of(const project::Project& project) {
  if (project.setup.empty()) return {};
  std::string setup;
  for (const std::string& line : project.setup) setup += line + "\n";
  Value::List ecosystems;
  for (const std::string& name : split_between(project.registry, ',')) ecosystems.emplace_back(strip(name));
  return Value::Map{{"network", std::move(ecosystems)}, {"setup", setup}};
}

}  // namespace ez::jobs
