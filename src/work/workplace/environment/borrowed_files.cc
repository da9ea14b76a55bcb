#include "workplace/environment/borrowed_files.h"

#include <sys/stat.h>

#include <filesystem>

#include "environments/borrowed.h"
#include "environments/copy.h"
#include "git/workspace/workspace_parts.h"
#include "sandbox/files.h"
#include "workplace/checkout/lender.h"

namespace ez::agents {
namespace {

Status write_moved_files(const languages::PackageFolder& packages, const std::string& at) {
  for (const languages::MovedFile& file : packages.moved) {
    const std::filesystem::path path = at + "/" + file.path;
    if (passes_link(at, std::filesystem::path(file.path).parent_path())) continue;
    std::error_code failed;
    std::filesystem::remove(path, failed);
    if (file.is_link) std::filesystem::create_symlink(file.text, path, failed);
    if (failed) return system_error(Code::IoFailed, Code::DiskFull, file.path, failed.value());
    const bool is_program = file.path.starts_with("bin/") || file.path.starts_with(".bin/");
    if (!file.is_link) EZ_TRY(write_file(path, file.text, is_program ? 0755 : 0644));
  }
  return {};
}

Status copy_own_files(const EnvironmentPlan& plan, const Workspace& workspace) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  if (plan.own) Lender(*plan.own).copy_downloads(workspace.home(), plan.finished);
  for (const auto& [path, text] : plan.borrowed.generated) {
    const fs::path to = workspace.tree() + "/" + path;
    if (passes_link(workspace.tree(), path) || fs::exists(to, ignored)) continue;
    EZ_TRY(make_folders(to.parent_path()));
    EZ_TRY(write_file(to, text));
  }
  return plan.registries.write_into(workspace.home());
}

}  // namespace

void add_whiteouts(const environments::BorrowedFolder& folder) {
  for (const std::string& path : folder.hidden) {
    const std::filesystem::path whiteout = folder.layer + "/" + path;
    if (!passes_link(folder.source, std::filesystem::path(path).parent_path()) &&
        make_folders(whiteout.parent_path()).ok())
      ::mknod(whiteout.c_str(), S_IFCHR, 0);
  }
}

Status remove_hidden(const environments::BorrowedFolder& folder, const std::string& at) {
  for (const std::string& path : folder.hidden) {
    if (passes_link(at, std::filesystem::path(path).parent_path())) continue;
    std::error_code failed;
    std::filesystem::remove_all(at + "/" + path, failed);
    if (failed) {
      return Error(Code::EnvironmentFailed,
                   line_safe(folder.target + "/" + path) + " cannot be hidden: " + failed.message());
    }
  }
  return {};
}

Result<std::optional<environments::Place>> lay_out_borrowed(const EnvironmentPlan& plan,
                                                            const Workspace& workspace,
                                                            const std::string& folder,
                                                            environments::Cloning cloning) {
  EZ_TRY(copy_own_files(plan, workspace));
  const std::vector<languages::PackageFolder>& all = plan.borrowed.folders;
  std::vector<environments::BorrowedFolder> record;
  std::vector<environments::PlaceMount> mounts;
  for (const languages::PackageFolder& one : all) {
    if (passes_link(workspace.tree(), one.target))
      return Error(Code::EnvironmentFailed, line_safe(one.target) + " is behind a link");
    const std::string at = workspace.tree() + "/" + one.target;
    EZ_TRY(make_folders(at));
    const std::set<std::string>& hidden = plan.borrowed.hidden.at(one.target);
    if (!is_mounted(cloning)) {
      EZ_TRY(environments::copy_tree(one.source, at, hidden));
      EZ_TRY(write_moved_files(one, at));
      continue;
    }
    record.push_back({one.source, one.target, environments::borrowed_layer(folder, record.size()), hidden});
    mounts.push_back(
        {one.source, record.back().layer, workspace.root() + "/work-" + std::to_string(mounts.size()), at});
    EZ_TRY(make_folders(mounts.back().changes));
    EZ_TRY(make_folders(mounts.back().work));
    add_whiteouts(record.back());
  }
  if (mounts.empty()) return std::optional<environments::Place>();
  auto place = environments::Place::make(mounts, cloning);
  if (!place.ok())
    return Error(Code::EnvironmentFailed,
                 "your installed packages cannot be mounted: " + place.error().message());
  for (std::size_t i = 0; i < all.size(); ++i) {
    EZ_TRY(remove_hidden(record[i], place->seen(i)));
    EZ_TRY(write_moved_files(all[i], place->seen(i)));
  }
  EZ_TRY(environments::record_borrowed(folder, record));
  return std::optional(std::move(*place));
}

}  // namespace ez::agents
