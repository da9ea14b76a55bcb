#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <filesystem>
#include <fstream>

#include "base/read_integer.h"
#include "sandbox/landlock/handlers.h"

namespace ez::agents::landlock {
namespace {

enum class PathUse { kLook, kWrite, kCreate, kRemove };

struct PathArgument {
  std::size_t index;
  bool is_at;  // the argument before it is the folder
  bool follows;
  PathUse use = PathUse::kLook;
  std::size_t flags = 0;       // the argument in which
  std::uint64_t reverses = 0;  // this flag reverses `follows`
};

bool holds_terminal(pid_t process, const std::string& number) {
  const std::filesystem::path folder = "/proc/" + std::to_string(process);
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder / "fd", failed), end; !failed && at != end;
       at.increment(failed)) {
    if (!link_text(at->path()).ends_with("/ptmx")) continue;
    std::ifstream info(folder / "fdinfo" / at->path().filename());
    for (std::string line; std::getline(info, line);) {
      if (line == "tty-index:\t" + number) return true;
    }
  }
  return false;
}

// Processes and terminals that are not the sandbox's.
bool is_foreign(const Tracer& tracer, const std::string& inside) {
  constexpr std::string_view kProcesses = "/proc/", kTerminals = "/dev/pts/";
  if (inside.starts_with(kProcesses)) {
    const auto id = leading_integer<pid_t>(std::string_view(inside).substr(kProcesses.size()));
    return id > 1 && !tracer.owns(id);
  }
  if (!inside.starts_with(kTerminals)) return false;
  for (const pid_t process : tracer.processes()) {
    if (holds_terminal(process, inside.substr(kTerminals.size()))) return false;
  }
  return true;
}

// The error that a real mount would give.
int mount_error(const FileView::Found& found, PathUse use) {
  if (found.error != 0 || use == PathUse::kLook || found.is_descriptor) return found.error;
  if (found.is_mount_point && use == PathUse::kRemove) return EBUSY;
  if (found.mount->access == FileView::Access::kWrite) return 0;
  if (found.mount->access == FileView::Access::kDevice && use == PathUse::kWrite) return 0;
  struct stat there {};
  return use == PathUse::kCreate && ::lstat(found.real.c_str(), &there) == 0 ? EEXIST : EROFS;
}

// Without a mount and an error, the call is about a descriptor.
FileView::Found translate_path(const World& world, Call& call, const PathArgument& argument) {
  std::uint64_t& address = call.arguments[argument.index];
  if (address == 0) return {};
  const std::optional<std::string> path = call.text(address);
  if (!path) return {EFAULT};
  if (path->empty() && argument.use == PathUse::kLook) return {};
  const bool follows = argument.follows != ((call.arguments[argument.flags] & argument.reverses) != 0) ||
                       (argument.use == PathUse::kLook && path->ends_with('/'));
  FileView::Found found =
      world.find(call, argument.is_at ? call.integer(argument.index - 1) : AT_FDCWD, *path, follows);
  found.error = mount_error(found, argument.use);
  if (found.error == 0 && (found.real != *path || argument.use != PathUse::kLook))
    address = call.pin(found.real);
  return found;
}

// As openat2, which follows no link that has been put on the way meanwhile.
Answer open_path(const World& world, Call& call, int folder, std::uint64_t address, int flags,
                 std::uint64_t mode) {
  constexpr int kKnownFlags = 0x7f'ffc3;  // open ignores the others, and openat2 refuses them
  flags &= (flags & O_PATH) != 0 ? O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC : kKnownFlags;
  const std::optional<std::string> path = call.text(address);
  if (!path) return -EFAULT;
  const bool is_new = (flags & O_CREAT) != 0 && (flags & O_EXCL) != 0;
  const bool follows = ((flags & O_NOFOLLOW) == 0 && !is_new) || path->ends_with('/');
  const FileView::Found found = world.find(call, folder, *path, follows);
  const PathUse use = (flags & (O_ACCMODE | O_TRUNC)) != 0 ? PathUse::kWrite : PathUse::kLook;
  if (const int error = mount_error(found, is_new ? PathUse::kCreate : use); error != 0) return -error;
  const bool creates = (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
  const open_how how{static_cast<unsigned>(flags), creates ? mode & 07777 : 0,
                     found.is_descriptor ? 0U : unsigned{RESOLVE_NO_SYMLINKS}};
  const std::uint64_t pinned = call.pin(std::string(bytes_of(how)) + found.real);
  call.number = SYS_openat2;
  call.arguments = {static_cast<std::uint64_t>(AT_FDCWD), pinned + sizeof how, pinned, sizeof how, 0, 0};
  return kProceed;
}

Answer read_link(const World& world, Call& call, std::size_t index) {
  const FileView::Found found = translate_path(world, call, {index, index == 1, false});
  if (found.error != 0) return -found.error;
  if (!found.real.starts_with("/proc/") || call.integer(index + 2) <= 0) return kProceed;
  const std::string inside = world.view.inside_of(link_text(found.real)).substr(0, call.arguments[index + 2]);
  if (inside.empty()) return kProceed;
  return call.write(call.arguments[index + 1], inside) ? std::ssize(inside) : -EFAULT;
}

Answer working_folder(const World& world, const Call& call) {
  const std::string link = descriptor_path(call.thread, AT_FDCWD);
  const std::string inside = world.view.inside_of(link_text(link)) + '\0';
  struct stat info {};
  if (inside.size() == 1 || ::stat(link.c_str(), &info) != 0 || info.st_nlink == 0) return -ENOENT;
  if (inside.size() > call.arguments[1]) return -ERANGE;
  return call.write(call.arguments[0], inside) ? std::ssize(inside) : -EFAULT;
}

void translate_calls(World& world, std::initializer_list<const char*> names,
                     const std::vector<PathArgument>& arguments) {
  for (const char* name : names) {
    world.tracer.handle(name, [&world, arguments](Call& call) -> Answer {
      const FileView::Mount* first = nullptr;
      for (const PathArgument& argument : arguments) {
        const FileView::Found found = translate_path(world, call, argument);
        if (found.error != 0) return -found.error;
        if (first != nullptr && found.mount != first) return -EXDEV;
        if (!found.is_descriptor) first = found.mount;
      }
      return kProceed;
    });
  }
}

void translate_access(World& world, const char* name, const PathArgument& argument) {
  world.tracer.handle(name, [&world, argument](Call& call) -> Answer {
    const FileView::Found found = translate_path(world, call, argument);
    const bool writes = (call.arguments[argument.index + 1] & W_OK) != 0 && found.mount != nullptr &&
                        ::access(found.real.c_str(), F_OK) == 0;
    const int error = mount_error(found, writes ? PathUse::kWrite : PathUse::kLook);
    return error != 0 ? Answer(-error) : kProceed;
  });
}

}  // namespace

FileView::Found World::find(const Call& call, int folder, const std::string& path, bool follow) const {
  if (path.empty()) return {ENOENT};
  if (path.size() >= PATH_MAX) return {ENAMETOOLONG};
  std::string from;
  if (!path.starts_with('/')) {
    const std::string real = link_text(descriptor_path(call.thread, folder));
    from = view.inside_of(real);
    if (from.empty() || is_foreign(tracer, from)) return {real.empty() ? EBADF : ENOENT};
  }
  const auto is_hidden = [this](const std::string& inside) { return is_foreign(tracer, inside); };
  return view.find(std::move(from), path, follow, {call.process, call.thread, is_hidden});
}

void handle_paths(World& world) {
  using enum PathUse;
  translate_calls(world, {"stat", "statfs", "chdir", "getxattr", "listxattr"}, {{0, false, true}});
  translate_calls(world, {"lstat", "lgetxattr", "llistxattr"}, {{0, false, false}});
  translate_calls(world, {"newfstatat"}, {{1, true, true, kLook, 3, AT_SYMLINK_NOFOLLOW}});
  translate_calls(world, {"statx"}, {{1, true, true, kLook, 2, AT_SYMLINK_NOFOLLOW}});
  translate_calls(world, {"inotify_add_watch"}, {{1, false, true, kLook, 2, IN_DONT_FOLLOW}});
  translate_calls(world, {"truncate"}, {{0, false, true, kWrite}});
  translate_calls(world, {"mkdir", "mknod"}, {{0, false, false, kCreate}});
  translate_calls(world, {"mkdirat", "mknodat"}, {{1, true, false, kCreate}});
  translate_calls(world, {"symlink"}, {{1, false, false, kCreate}});
  translate_calls(world, {"symlinkat"}, {{2, true, false, kCreate}});
  translate_calls(world, {"unlink", "rmdir"}, {{0, false, false, kRemove}});
  translate_calls(world, {"unlinkat"}, {{1, true, false, kRemove}});
  translate_calls(world, {"rename"}, {{0, false, false, kRemove}, {1, false, false, kRemove}});
  translate_calls(world, {"renameat", "renameat2"}, {{1, true, false, kRemove}, {3, true, false, kRemove}});
  translate_calls(world, {"link"}, {{0, false, false}, {1, false, false, kCreate}});
  translate_calls(world, {"linkat"},
                  {{1, true, false, kLook, 4, AT_SYMLINK_FOLLOW}, {3, true, false, kCreate}});
  translate_access(world, "access", {0, false, true});
  translate_access(world, "faccessat", {1, true, true});
  translate_access(world, "faccessat2", {1, true, true, kLook, 3, AT_SYMLINK_NOFOLLOW});

  Tracer& tracer = world.tracer;
  tracer.handle("open", [&world](Call& call) {
    return open_path(world, call, AT_FDCWD, call.arguments[0], call.integer(1), call.arguments[2]);
  });
  tracer.handle("creat", [&world](Call& call) {
    return open_path(world, call, AT_FDCWD, call.arguments[0], O_CREAT | O_WRONLY | O_TRUNC,
                     call.arguments[1]);
  });
  tracer.handle("openat", [&world](Call& call) {
    return open_path(world, call, call.integer(0), call.arguments[1], call.integer(2), call.arguments[3]);
  });
  tracer.handle("openat2", [](Call&) { return -ENOSYS; });  // the filter has to let those of open_path() pass
  tracer.handle("readlink", [&world](Call& call) { return read_link(world, call, 0); });
  tracer.handle("readlinkat", [&world](Call& call) { return read_link(world, call, 1); });
  tracer.handle("getcwd", [&world](Call& call) { return working_folder(world, call); });
}

}  // namespace ez::agents::landlock
