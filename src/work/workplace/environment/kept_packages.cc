#include "workplace/environment/kept_packages.h"

#include <filesystem>

#include "environments/copy.h"
#include "git/workspace/workspace_parts.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr const char* kPackagesKeyFile = "/packages-key";
constexpr std::size_t kMaxKeptIdBytes = 200;

// An installer keeps the version that it has, where a full setup would choose this file.
bool may_be_package(std::string_view path) {
  return path.ends_with(".whl") || path.ends_with(".zip") || path.ends_with(".tgz") ||
         path.ends_with(".tar") || path.find(".tar.") != std::string_view::npos;
}

}  // namespace

Status KeptPackages::offer(const std::string& folder, const EnvironmentPlan& plan) {
  return plan.packages_key.empty() ? Status() : write_file(folder + kPackagesKeyFile, plan.packages_key);
}

std::optional<KeptPackages> KeptPackages::find(environments::EnvironmentStore& store,
                                               const EnvironmentPlan& plan, const Git& git,
                                               const std::string& base) {
  if (plan.packages_key.empty()) return std::nullopt;
  const Result<std::string> start = git.start_of(base);
  if (!start.ok()) return std::nullopt;
  for (const environments::EnvironmentEntry& entry : store.list()) {
    const auto key = read_file(store.folder_of(entry.key) + kPackagesKeyFile, kMaxKeptIdBytes);
    if (!key.ok() || *key != plan.packages_key) continue;
    std::optional<WorkspaceGround> held = store.find(entry.key);
    if (!held) continue;
    const auto commit = read_file(held->folder() + "/commit", kMaxKeptIdBytes);
    if (commit.ok() && git.text({"merge-base", "--is-ancestor", *commit, *start}).ok())
      return KeptPackages(std::move(*held), *commit);
  }
  return std::nullopt;
}

Status KeptPackages::copy_into(const Workspace& place, const EnvironmentPlan& plan) const {
  const std::filesystem::path from = ground_.folder() + "/tree";
  for (const std::string& name : plan.package_folders) {
    const std::string to = place.tree() + "/" + name;
    std::error_code failed;
    if (passes_link(from, name) || passes_link(place.tree(), name) ||
        !std::filesystem::create_directory(to, failed))
      return Error(Code::IoFailed, line_safe(name) + " is a link, or a part of the repository");
    EZ_TRY(environments::copy_tree(from / name, to));
  }
  return environments::copy_tree(ground_.folder() + "/home", place.home());
}

Status KeptPackages::complete(SetupInputs& inputs, const Workspace& place) const {
  const std::optional<SetupInputs> earlier = SetupInputs::load(ground_.folder());
  if (!earlier || earlier->files().empty())
    return Error(Code::EnvironmentFailed, "what their setup read is not known");
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(*place.git(), commit_, place.start(), true));
  std::vector<std::string> read_again;
  for (const Change& change : changes) {
    const bool is_edit = change.old_mode == change.new_mode && inputs.files().contains(change.path);
    // Not a removal: what the file did to the packages would stay.
    const bool is_addition =
        change.old_mode.empty() && inputs.listed_folder_of(change.path) && !may_be_package(change.path);
    if ((is_edit || is_addition) && change.new_mode != kLinkMode) read_again.push_back(change.path);
  }
  const FitVerdict rest = earlier->fit(*place.git(), commit_, place.start(), read_again);
  if (rest.fit == EnvironmentFit::kStale)
    return Error(Code::EnvironmentFailed, "they may depend on " + line_safe(rest.path));
  inputs.add(*earlier);
  return {};
}

}  // namespace ez::agents
