#include "jobs/repository.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "base/tree_file.h"
#include "orchestration/goal/goal.h"
#include "project/commit_tree.h"
#include "project/own_description.h"
#include "project/runnable.h"

namespace ez::jobs {

std::string unused_description(const std::string& top, const std::string& used) {
  if (top.empty()) return "";
  const std::string file(orchestration::kEnvironmentFile);
  const std::string saved = read_in_tree(top, file, project::kMaxProjectFileBytes);
  if (saved.empty())
    return read_in_tree(top, ".ez/environment.yml", project::kMaxProjectFileBytes).empty()
               ? ""
               : ".ez/environment.yml is not read: the file's name is " + file;
  const auto now = orchestration::environment_document(saved);
  const auto then = orchestration::environment_document(used);
  if (saved == used || (now.ok() && then.ok() && *now == *then)) return "";
  return file +
         (used.empty() ? " is not committed, so runs do not use it"
                       : " has uncommitted changes, which runs do not use") +
         "; `git add -f " + file + "` and commit it";
}

std::string unused_description(const agents::Git& git, const std::string& committed) {
  const std::string accepted = project::OwnDescription::of(git).text;
  const bool is_accepted = !accepted.empty() && unused_description(git.top(), accepted).empty();
  return is_accepted ? "" : unused_description(git.top(), committed);
}

Repository look_at_tree(const project::FileTree& tree) {
  Repository repository;
  if (auto described = project::described_project(tree); described.ok()) {
    repository.project = std::move(*described);
  } else {
    repository.described = described.error();
  }
  if (!repository.project || !repository.project->check().empty()) return repository;
  const auto environment = project::describe_here(tree);
  repository.has_only_steps =
      environment.ok() && environment->parts &&
      std::ranges::any_of(*environment->parts, [](const auto& part) { return !part.steps.empty(); });
  return repository;
}

Repository repository_tested_by(const std::string& check) {
  Repository repository;
  project::Project& project = repository.project.emplace();
  project.verify = check;
  if (!check.empty()) project.test = {check};
  return repository;
}

Repository look_at_repository(const std::string& folder, bool with_changes) {
  const auto git = agents::Git::open(folder);
  if (!git.ok()) return look_at_tree(project::folder_tree(folder));
  const auto head = git->commit_of("HEAD");
  const auto tree = with_changes || !head.ok() || head->empty() ? project::working_tree(*git)
                                                                : project::commit_tree(*git, *head);
  if (!tree.ok()) return {};
  Repository repository = look_at_tree(project::OwnDescription::of(*git).applied_to(*tree));
  repository.note = unused_description(*git, tree->text(orchestration::kEnvironmentFile));
  if (!repository.described.ok() && !repository.note.empty())
    repository.described =
        Error(Code::RequestInvalid, repository.described.error().message(), repository.note + ".");
  if (!with_changes && !tree->has(".ez/")) return repository;
  const std::string path(orchestration::goals::kRequirementsPath);
  if (const auto recorded = git->text({"cat-file", "blob", "HEAD:" + path}); recorded.ok())
    repository.requirements = *recorded + "\n";
  return repository;
}

Value environment_of(const project::Project& project) {
  Value environment = Value::Map{{"from", "repository"}, {"parts", "none"}};
  if (project.setup.empty()) return environment;
  std::string setup;
  for (const std::string& line : project.setup) setup += line + "\n";
  Value::List ecosystems;
  for (const std::string& name : split_between(project.registry, ',')) ecosystems.emplace_back(strip(name));
  environment.set("network", std::move(ecosystems));
  environment.set("setup", setup);
  return environment;
}

}  // namespace ez::jobs
