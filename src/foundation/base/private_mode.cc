#include "base/private_mode.h"

#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <vector>

namespace ez {
namespace {

bool runs_in_pod() {
  return std::getenv("KUBERNETES_SERVICE_HOST") != nullptr;  // NOLINT(concurrency-mt-unsafe): nobody sets it
}

bool is_group_of_process(gid_t group) {
  std::vector<gid_t> groups(static_cast<std::size_t>(std::max(::getgroups(0, nullptr), 0)));
  if (::getgroups(static_cast<int>(groups.size()), groups.data()) < 0) groups.clear();
  return group == ::getegid() || std::find(groups.begin(), groups.end(), group) != groups.end();
}

}  // namespace

std::string secret_volume_of(const std::string& path) {
  std::error_code failed;
  std::filesystem::path folder;
  for (const auto& part : std::filesystem::canonical(path, failed)) {
    if (part.string().starts_with("..") && std::filesystem::is_symlink(folder / "..data", failed))
      return folder;
    folder /= part;
  }
  return {};
}

bool is_mounted_secret(const std::string& path) {
  if (!secret_volume_of(path).empty()) return true;
  // A `subPath` mount or a Docker secret is a single read-only file.
  const bool contained = runs_in_pod() || path.starts_with("/run/secrets/");
  struct statvfs mount {};
  return contained && ::statvfs(path.c_str(), &mount) == 0 && (mount.f_flag & ST_RDONLY) != 0;
}

bool has_private_mode(const std::string& path, const struct stat& facts) {
  if ((facts.st_mode & (S_IRWXG | S_IRWXO)) == 0) return true;
  if ((facts.st_mode & S_IWOTH) == 0 && is_mounted_secret(path)) return true;
  if ((facts.st_mode & S_IRWXO) != 0) return false;
  if (facts.st_uid == 0 && ::geteuid() != 0 && (facts.st_mode & S_IWGRP) == 0) return true;
  std::error_code failed;
  struct stat folder {};
  return ::stat(std::filesystem::canonical(path, failed).parent_path().c_str(), &folder) == 0 &&
         (folder.st_mode & S_ISGID) != 0 && is_group_of_process(facts.st_gid);
}

bool make_folder_private(const std::string& path) {
  struct stat folder {};
  if (::stat(path.c_str(), &folder) != 0) return false;
  const mode_t of_group = folder.st_mode & S_ISGID;
  const bool is_volume =
      of_group != 0 && folder.st_uid == 0 && runs_in_pod() && is_group_of_process(folder.st_gid);
  return ::chmod(path.c_str(), S_IRWXU | of_group) == 0 || is_volume;
}

}  // namespace ez
