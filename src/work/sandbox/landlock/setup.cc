#include "sandbox/landlock/setup.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <set>

#include "base/read_integer.h"
#include "base/split.h"

namespace ez::agents::landlock {
namespace {

using Access = FileView::Access;

// Functions that return int give 0 or the number of an error.
class OptionReader {
 public:
  OptionReader(Setup& setup, FileView& view) : setup_(setup), view_(view) {}

  int apply(std::string_view option, std::string_view& rest, std::string& value) {
    // What these ask for always holds here, or is among the stated differences.
    static const std::set<std::string_view> kImplied = {
        "--unshare-user",       "--unshare-pid",     "--unshare-ipc", "--unshare-uts", "--unshare-net",
        "--unshare-cgroup-try", "--die-with-parent", "--new-session", "--clearenv"};
    static const std::set<std::string_view> kImpliedWithValue = {
        "--uid",      "--gid",       "--hostname", "--cap-drop", "--seccomp", "--json-status-fd",
        "--block-fd", "--remount-ro"};
    if (kImplied.contains(option)) return 0;
    value = take_until(rest, '\0');
    if (option == "--perms") mode_ = static_cast<mode_t>(std::strtoul(value.c_str(), nullptr, 8));
    if (option == "--chdir") setup_.directory = value;
    if (option == "--perms" || option == "--chdir" || kImpliedWithValue.contains(option)) return 0;
    if (option == "--dir") return view_.make(value, S_IFDIR);
    if (option == "--tmpfs") return add_folder(value);
    if (option == "--proc") return add_processes();
    if (option == "--dev") return add_devices();
    const std::string target(take_until(rest, '\0'));
    if (option == "--symlink") return view_.make(target, S_IFLNK, value);
    if (option == "--bind") return view_.mount(value, target, Access::kWrite);
    if (option == "--ro-bind-data") return add_file(UniqueFd(leading_integer<int>(value)), target);
    if (option == "--ro-bind" || option == "--ro-bind-try") {
      const int error = view_.mount(value, target, Access::kRead);
      return error == ENOENT && option == "--ro-bind-try" ? 0 : error;
    }
    if (option != "--setenv") return EINVAL;
    setup_.environment[value] = target;
    return 0;
  }

 private:
  std::string new_path(bool in_memory) {
    return (in_memory ? setup_.memory_folder : setup_.folder) + "/" + std::to_string(++made_);
  }

  int add_folder(const std::string& target) {
    const bool is_shared_memory = target == "/dev/shm";
    const std::string path = new_path(is_shared_memory);
    if (::mkdir(path.c_str(), 0755) != 0) return errno;
    return view_.mount(path, target, is_shared_memory ? Access::kWrite : Access::kOwn);
  }

  int add_file(const UniqueFd& bytes, const std::string& target) {
    const std::string path = new_path((mode_ & S_IXUSR) == 0);  // containers run no program in /dev/shm
    const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode_));
    if (!file.valid()) return errno;
    while (const ssize_t sent = ::sendfile(file.get(), bytes.get(), nullptr, 1 << 20)) {
      if (sent < 0) return errno;
    }
    return view_.mount(path, target, Access::kOwn);
  }

  // Process 1 is this one, as it would be in a namespace.
  int add_processes() {
    const int error = view_.mount("/proc", "/proc", Access::kRead);
    return error != 0 ? error : view_.mount("/proc/self", "/proc/1", Access::kRead);
  }

  int add_devices() {
    for (const std::string name : {"null", "zero", "full", "random", "urandom", "tty", "pts", "ptmx"}) {
      const int error = view_.mount("/dev/" + name, "/dev/" + name, Access::kDevice);
      if (error != 0 && error != ENOENT) return error;
    }
    int number = 0;
    for (const char* name : {"/dev/stdin", "/dev/stdout", "/dev/stderr"}) {
      const int error = view_.make(name, S_IFLNK, "/proc/self/fd/" + std::to_string(number++));
      if (error != 0) return error;
    }
    return view_.make("/dev/fd", S_IFLNK, "/proc/self/fd");
  }

  Setup& setup_;
  FileView& view_;
  mode_t mode_ = 0;
  std::size_t made_ = 0;
};

}  // namespace

Status apply_options(std::string_view packed, Setup& setup, FileView& view) {
  OptionReader reader(setup, view);
  while (!packed.empty()) {
    const std::string_view option = take_until(packed, '\0');
    std::string value;
    if (const int error = reader.apply(option, packed, value); error != 0)
      return Error(Code::SandboxUnavailable, std::string(option) + " " + value + ": " + std::strerror(error));
  }
  return {};
}

}  // namespace ez::agents::landlock
