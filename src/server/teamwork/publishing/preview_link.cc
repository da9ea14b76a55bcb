#include "teamwork/publishing/preview_link.h"

#include <algorithm>

#include "config/repository_source.h"
#include "orchestration/file/environment.h"
#include "project/commit_tree.h"
#include "project/product_guess.h"
#include "teamwork/publishing/description.h"

namespace ez::teamwork {
namespace {

Result<bool> look_for_product(const Ports& ports, const core::Run& run, const std::string& commit) {
  EZ_ASSIGN(const std::string folder,
            config::repository_folder(ports.data, run.workflow->namespace_name, run.repository));
  EZ_ASSIGN(const auto git,
            folder == run.repository ? agents::Git::open(folder) : agents::Git::open_dir(folder));
  return has_product(git, run, commit);
}

}  // namespace

Result<bool> has_product(const agents::Git& git, const core::Run& run, const std::string& commit) {
  const auto declares = [](const orchestration::Task& task) {
    return task.environment && task.environment->find("product") != nullptr;
  };
  if (std::ranges::any_of(run.definition().tasks, declares)) return true;
  EZ_ASSIGN(const project::FileTree tree, project::commit_tree(git, commit, project::kWithProduct));
  const auto written = orchestration::parse_environment_file(tree.text(orchestration::kEnvironmentFile));
  if (written.ok() && written->product) return true;
  return project::guess_product(tree).has_value();
}

std::string preview_link(const Ports& ports, const core::Run& run, const std::string& commit) {
  if (!ports.has_previews) return "";
  // In doubt there is one: the preview says what is wrong.
  if (const auto found = look_for_product(ports, run, commit); found.ok() && !*found) return "";
  std::string address = ports.link_to(run) + "/preview";
  const std::vector<std::uint32_t> merges = merges_of(run);
  const auto merge =
      std::ranges::find(merges, commit, [&](std::uint32_t i) { return run.tasks[i].get().head; });
  if (commit != run.head && merge != merges.end()) address += "/" + run.key_of(run.tasks[*merge]);
  return "[Open a preview](" + address + "?namespace=" + run.workflow->namespace_name +
         ") of the running product.\n\n";
}

}  // namespace ez::teamwork
