#include "teamwork/publishing/preview_link.h"

#include <algorithm>

#include "base/split.h"
#include "config/repository_source.h"
#include "environments/product_guess.h"
#include "orchestration/file/environment.h"
#include "teamwork/publishing/description.h"

namespace ez::teamwork {
namespace {

Result<bool> has_product(const Ports& ports, const core::Run& run, const std::string& commit) {
  const auto declares = [](const orchestration::Task& task) {
    return task.environment && task.environment->find("product") != nullptr;
  };
  if (std::ranges::any_of(run.definition().tasks, declares)) return true;
  EZ_ASSIGN(const std::string folder,
            config::repository_folder(ports.data, run.workflow->namespace_name, run.repository));
  EZ_ASSIGN(const auto git,
            folder == run.repository ? agents::Git::open(folder) : agents::Git::open_dir(folder));
  environments::ProductSources sources;
  sources.text = [&](const std::string& path) {
    const auto text = git.text({"cat-file", "blob", commit + ":" + path});
    return text.ok() ? *text : "";
  };
  const auto written =
      orchestration::parse_environment_file(sources.text(std::string(orchestration::kEnvironmentFile)));
  if (written.ok() && written->product) return true;
  EZ_ASSIGN(const std::string names, git.text({"ls-tree", "-r", "-z", "--name-only", "--full-tree", commit}));
  for (const std::string_view name : split_ended<std::string_view>(names, '\0')) {
    if (std::ranges::count(name, '/') <= environments::kProductDepth) sources.files.emplace_back(name);
  }
  return environments::guess_product(sources).has_value();
}

}  // namespace

std::string preview_link(const Ports& ports, const core::Run& run, const std::string& commit) {
  if (!ports.has_previews) return "";
  // In doubt there is one: the preview says what is wrong.
  if (const auto found = has_product(ports, run, commit); found.ok() && !*found) return "";
  std::string address = ports.link_to(run) + "/preview";
  const std::vector<std::uint32_t> merges = merges_of(run);
  const auto merge =
      std::ranges::find(merges, commit, [&](std::uint32_t i) { return run.tasks[i].get().head; });
  if (commit != run.head && merge != merges.end()) address += "/" + run.key_of(run.tasks[*merge]);
  return "[Open a preview](" + address + "?namespace=" + run.workflow->namespace_name +
         ") of the running product.\n\n";
}

}  // namespace ez::teamwork
