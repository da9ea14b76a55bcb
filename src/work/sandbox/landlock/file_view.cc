#include "sandbox/landlock/file_view.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <filesystem>

namespace ez::agents::landlock {
namespace {

constexpr int kMaxLinksFollowed = 40;

std::string folder_above(const std::string& path) { return path.substr(0, path.rfind('/')); }

}  // namespace

UniqueFd open_without_links(const std::string& path, int flags) {
  const open_how how{static_cast<unsigned>(flags | O_CLOEXEC), 0, RESOLVE_NO_SYMLINKS};
  return UniqueFd(static_cast<int>(::syscall(SYS_openat2, AT_FDCWD, path.c_str(), &how, sizeof how)));
}

std::string link_text(const std::string& path) {
  char text[PATH_MAX];
  const ssize_t size = ::readlink(path.c_str(), text, sizeof text);
  return size <= 0 ? std::string() : std::string(text, static_cast<std::size_t>(size));
}

std::string descriptor_path(pid_t process, int descriptor) {
  return "/proc/" + std::to_string(process) +
         (descriptor == AT_FDCWD ? "/cwd" : "/fd/" + std::to_string(descriptor));
}

FileView::FileView(const std::string& root) { mounts_[""] = {root, Access::kOwn, 0}; }

int FileView::mount(const std::string& source, const std::string& target, Access access) {
  std::error_code failed;
  const std::string real = std::filesystem::canonical(source, failed);
  if (failed) return failed.value();
  const mode_t type = std::filesystem::is_directory(real, failed) ? S_IFDIR : S_IFREG;
  if (const int error = make(target, type); error != 0) return error;
  const Found at = find("", target, true, {});
  if (at.error != 0) return at.error;
  mounts_.erase(mounts_.lower_bound(at.inside + "/"), mounts_.lower_bound(at.inside + char{'/' + 1}));
  mounts_[at.inside] = {real, access, ++made_};
  return 0;
}

int FileView::make(const std::string& target, mode_t type, const std::string& text) const {
  if (target.size() > 1 && target.ends_with('/')) return make(folder_above(target), type, text);
  Found at = find("", target, type != S_IFLNK, {});
  if (at.error == ENOENT && target.starts_with('/')) {
    if (const int error = make(folder_above(target), S_IFDIR); error != 0) return error;
    at = find("", target, type != S_IFLNK, {});
  }
  if (at.error != 0) return at.error;
  if (struct stat there{}; ::lstat(at.real.c_str(), &there) == 0) return 0;
  if (at.mount->access != Access::kOwn && at.mount->access != Access::kWrite) return EROFS;
  const UniqueFd folder = open_without_links(folder_above(at.real), O_PATH);
  if (!folder.valid()) return errno;
  const char* name = at.real.c_str() + at.real.rfind('/') + 1;
  const int made = type == S_IFDIR   ? ::mkdirat(folder.get(), name, 0755)
                   : type == S_IFLNK ? ::symlinkat(text.c_str(), folder.get(), name)
                                     : ::mknodat(folder.get(), name, type | 0755, 0);
  return made == 0 || errno == EEXIST ? 0 : errno;
}

FileView::Found FileView::locate(const std::string& inside) const {
  for (std::string_view above = inside;; above = above.substr(0, above.rfind('/'))) {
    const auto at = mounts_.find(above);
    if (at == mounts_.end()) continue;
    return {0, inside, at->second.source + inside.substr(above.size()), &at->second, above == inside};
  }
}

std::string FileView::link_at(const Found& found, const Asker& asker) const {
  if (!found.real.starts_with("/proc/")) return link_text(found.real);
  if (found.real == "/proc/self") return std::to_string(asker.process);
  if (found.real == "/proc/thread-self")
    return std::to_string(asker.process) + "/task/" + std::to_string(asker.thread);
  const std::string text = link_text(found.real);
  if (!text.starts_with('/')) return text;
  errno = ENOENT;
  return inside_of(text);
}

FileView::Found FileView::find(std::string from, const std::string& path, bool follow,
                               const Asker& asker) const {
  if (path.starts_with('/') || from == "/") from.clear();
  std::string rest = path;
  std::string name;
  int links = 0;
  for (std::size_t at = 0; (at = rest.find_first_not_of('/', at)) != rest.npos;) {
    name = rest.substr(at, rest.find('/', at) - at);
    at += name.size();
    if (name == "..") from = folder_above(from);
    if (name == "." || name == "..") continue;
    from += "/" + name;
    Found step = locate(from);
    if (step.is_mount_point) continue;
    if (asker.is_hidden && asker.is_hidden(from)) return {ENOENT};
    const bool is_last = rest.find_first_not_of('/', at) == rest.npos;
    if (is_last && !follow) break;
    step.is_descriptor = is_last && step.real.starts_with("/proc/") && folder_above(from).ends_with("/fd");
    if (step.is_descriptor) return step;
    const std::string text = link_at(step, asker);
    if (text.empty() && errno != EINVAL && !is_last) return {errno};
    if (text.empty()) continue;
    if (++links > kMaxLinksFollowed) return {ELOOP};
    from = text.starts_with('/') ? "" : folder_above(from);
    rest.replace(0, at, text);
    at = 0;
  }
  Found found = locate(from);
  found.real += name == "." || name == ".." ? "/." : rest.ends_with('/') ? "/" : "";
  return found;
}

std::string FileView::inside_of(const std::string& real) const {
  if (real == "/") return real;
  const Mount* best = nullptr;
  std::string inside;
  for (const auto& [target, one] : mounts_) {
    if (!real.starts_with(one.source) || (real != one.source && real[one.source.size()] != '/')) continue;
    if (best != nullptr && (one.source == best->source ? one.order > best->order : one.source < best->source))
      continue;
    best = &one;
    inside = target + real.substr(one.source.size());
  }
  return best != nullptr && inside.empty() ? "/" : inside;
}

bool FileView::is_writable(const std::string& real) const {
  const std::string inside = inside_of(real);
  return !inside.empty() && locate(inside).mount->access == Access::kWrite;
}

}  // namespace ez::agents::landlock
