#include "sandbox/sandbox_image.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "sandbox/files.h"
#include "sandbox/tool_chains.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxImageOptions = 3'000;  // bwrap takes 9,000
constexpr int kImageLookTries = 100;
constexpr std::string_view kCoveredFiles[] = {"/etc/passwd", "/etc/group", "/etc/nsswitch.conf", "/etc/hosts",
                                              "/etc/resolv.conf"};

bool is_program_in(const SandboxImage& image, const std::string& path) {
  if (image.original.empty()) return ::access(path.c_str(), X_OK) == 0;
  const UniqueFd root(::open(image.original.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  open_how how{};
  how.flags = O_PATH | O_CLOEXEC;
  how.resolve = RESOLVE_IN_ROOT;
  for (int i = 0; i < kImageLookTries; ++i) {
    const UniqueFd file(static_cast<int>(::syscall(SYS_openat2, root.get(), path.c_str(), &how, sizeof how)));
    if (!file.valid() && errno == EAGAIN) continue;  // something was mounted or renamed anywhere meanwhile
    struct stat info {};
    return ::fstat(file.get(), &info) == 0 && S_ISREG(info.st_mode) && (info.st_mode & 0100) != 0;
  }
  return false;
}

// `taken`: where others are mounted.
Status mount_image_folder(const SandboxImage& image, const std::string& folder,
                          const std::vector<std::string>& taken, std::vector<std::string>& options) {
  namespace fs = std::filesystem;
  std::error_code failed;
  for (fs::directory_iterator it(image.original + folder, failed), end; !failed && it != end;
       it.increment(failed)) {
    if (options.size() > kMaxImageOptions)
      return Error(Code::InvalidArgument, "the image has too many entries in " + folder + "/");
    const std::string path = folder + "/" + it->path().filename().string();
    const auto covers = [&](std::string_view other) { return is_in_folder(path, other); };
    const auto lies_in_it = [&](std::string_view other) { return is_in_folder(other, path); };
    if (std::any_of(taken.begin(), taken.end(), covers) ||
        std::any_of(std::begin(kCoveredFiles), std::end(kCoveredFiles), covers))
      continue;
    const fs::file_status kind = it->symlink_status(failed);
    if (std::any_of(taken.begin(), taken.end(), lies_in_it)) {
      if (fs::is_directory(kind)) EZ_TRY(mount_image_folder(image, path, taken, options));
    } else if (fs::is_symlink(kind)) {
      options.insert(options.end(), {"--symlink", fs::read_symlink(it->path(), failed).string(), path});
    } else if (fs::is_directory(kind) || fs::is_regular_file(kind)) {
      options.insert(options.end(), {"--bind", image.folder + path, path});
    }
  }
  if (failed)
    return system_error(Code::IoFailed, Code::DiskFull, "the image's " + folder + "/", failed.value());
  return {};
}

}  // namespace

bool is_in_folder(std::string_view path, std::string_view folder) {
  while (folder.ends_with('/')) folder.remove_suffix(1);
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

Status fit_image(const std::string& folder) {
  if (passes_link(folder, "etc")) return Error(Code::InvalidArgument, "its /etc is a link");
  if (!is_program_in({folder, folder}, "/bin/sh")) return Error(Code::InvalidArgument, "it has no /bin/sh");
  EZ_TRY(make_folders(folder + "/etc"));
  for (const std::string_view file : kCoveredFiles) {
    EZ_TRY(remove_tree(folder + std::string(file)));
    EZ_TRY(write_file(folder + std::string(file), ""));
  }
  return {};
}

Status mount_image(const SandboxSpec& spec, const std::vector<std::string>& shown,
                   std::vector<std::string>& options) {
  std::vector<std::string> taken = {"/proc", "/dev", "/sys", "/ez", "/git"};
  const auto take = [&](const std::string& path) {
    taken.push_back(std::filesystem::path(path).lexically_normal().string());
  };
  for (const std::string& folder : shown) take(folder);
  if (spec.tools) {
    std::ranges::for_each(spec.tools->shown, take);
    for (const auto& [path, target] : spec.tools->links) take(path);
  }
  for (const SandboxMount& mount : spec.mounts) take(mount.target);
  for (const auto& [text, path] : spec.links) take(path);
  for (const auto& [path, bytes] : spec.files) take(path);
  return mount_image_folder(spec.image, "", taken, options);
}

std::string find_program_in(const SandboxImage& image, std::string_view name, std::string_view path) {
  if (name.starts_with('/')) return is_program_in(image, std::string(name)) ? std::string(name) : "";
  while (!path.empty()) {
    const std::size_t end = std::min(path.find(':'), path.size());
    const std::string candidate = std::string(path.substr(0, end)) + "/" + std::string(name);
    if (path.starts_with('/') && is_program_in(image, candidate)) return candidate;
    path.remove_prefix(std::min(end + 1, path.size()));
  }
  return "";
}

std::string search_path_of(const SandboxSpec& spec) {
  std::string value;
  for (const auto& [name, text] : spec.environment) {
    if (name == "PATH") value = text;
  }
  return value;
}

std::string shell_of(const SandboxImage& image) {
  return is_program_in(image, "/bin/bash") ? "/bin/bash" : "/bin/sh";
}

}  // namespace ez::agents
