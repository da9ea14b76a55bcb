// The tracer makes these changes itself, through a descriptor whose place it has checked.
#include <fcntl.h>
#include <linux/fs.h>
#include <linux/fsverity.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utime.h>

#include <cerrno>

#include "sandbox/landlock/handlers.h"

namespace ez::agents::landlock {
namespace {

// How a call names its file. The new values follow.
enum class Naming { kPath, kLink, kDescriptor, kAt };
// Gets a path that leads to the file itself, and the index of the first value. Answers as the C library does.
using MetadataChange = std::function<int(const Call&, const char* path, std::size_t index)>;

UniqueFd open_changed(const World& world, const Call& call, Naming naming, int flags) {
  const bool is_at = naming == Naming::kAt;
  const auto by_link = [](const std::string& link) { return UniqueFd(::open(link.c_str(), O_PATH)); };
  if (naming == Naming::kDescriptor || (is_at && call.arguments[1] == 0)) {
    UniqueFd file = by_link(descriptor_path(call.thread, call.integer(0)));
    errno = EBADF;
    return file;
  }
  const std::optional<std::string> path = call.text(call.arguments[is_at ? 1 : 0]);
  if (!path) return {};
  if (path->empty() && (flags & AT_EMPTY_PATH) != 0) return open_changed(world, call, Naming::kDescriptor, 0);
  const bool follows = naming != Naming::kLink && (flags & AT_SYMLINK_NOFOLLOW) == 0;
  const FileView::Found found = world.find(call, is_at ? call.integer(0) : AT_FDCWD, *path, follows);
  errno = found.error;
  if (found.error != 0) return {};
  return found.is_descriptor ? by_link(found.real) : open_without_links(found.real, O_PATH | O_NOFOLLOW);
}

void emulate(World& world, const char* name, Naming naming, const MetadataChange& change,
             std::size_t flags = 0) {
  world.tracer.handle(name, [&world, naming, change, flags](Call& call) -> Answer {
    const UniqueFd file = open_changed(world, call, naming, flags == 0 ? 0 : call.integer(flags));
    if (!file.valid()) return -errno;
    const std::string link = descriptor_path(::getpid(), file.get());
    const std::string real = link_text(link);
    if (!world.view.is_writable(real) && !real.starts_with("pipe:") && !real.starts_with("socket:"))
      return -EROFS;
    return change(call, link.c_str(), naming == Naming::kAt ? 2 : 1) == 0 ? 0 : -errno;
  });
}

// `unit_ns`: of the fraction after each number of seconds; 0: there are only seconds.
MetadataChange change_times(long unit_ns) {
  return [unit_ns](const Call& call, const char* path, std::size_t index) {
    if (call.arguments[index] == 0) return ::utimensat(AT_FDCWD, path, nullptr, 0);
    long given[4] = {};
    if (!call.read(call.arguments[index], given, unit_ns == 0 ? sizeof(utimbuf) : sizeof given)) return -1;
    const timespec times[] = {{given[0], static_cast<int>(given[1]) * unit_ns},
                              {given[unit_ns == 0 ? 1 : 2], static_cast<int>(given[3]) * unit_ns}};
    return ::utimensat(AT_FDCWD, path, times, 0);
  };
}

}  // namespace

void handle_metadata(World& world) {
  using enum Naming;
  const auto mode = [](const Call& call, const char* path, std::size_t index) {
    return ::chmod(path, static_cast<mode_t>(call.arguments[index]));
  };
  const auto owner = [&world](const Call& call, const char* path, std::size_t index) {
    const auto user = static_cast<uid_t>(call.arguments[index]);
    return ::chown(path, world.hides_root && user == kUserForRoot ? 0 : user,
                   static_cast<gid_t>(call.arguments[index + 1]));
  };
  emulate(world, "chmod", kPath, mode);
  emulate(world, "fchmod", kDescriptor, mode);
  emulate(world, "fchmodat", kAt, mode);
  emulate(world, "chown", kPath, owner);
  emulate(world, "lchown", kLink, owner);
  emulate(world, "fchown", kDescriptor, owner);
  emulate(world, "fchownat", kAt, owner, 4);
  emulate(world, "utime", kPath, change_times(0));
  emulate(world, "utimes", kPath, change_times(1000));
  emulate(world, "futimesat", kAt, change_times(1000));
  emulate(world, "utimensat", kAt, change_times(1), 3);
  for (const char* name :
       {"setxattr", "lsetxattr", "fsetxattr", "removexattr", "lremovexattr", "fremovexattr"})
    world.tracer.refuse(name, EOPNOTSUPP);
  // These need no descriptor that is open for writing.
  world.tracer.refuse(
      "ioctl", ENOTTY,
      {argument_is(1, FS_IOC_SETFLAGS), argument_is(1, FS_IOC_FSSETXATTR), argument_is(1, FS_IOC_SETVERSION),
       argument_is(1, FS_IOC_ENABLE_VERITY), argument_is(1, FS_IOC_SET_ENCRYPTION_POLICY)});
}

}  // namespace ez::agents::landlock
