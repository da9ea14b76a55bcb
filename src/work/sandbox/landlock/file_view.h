// The file tree of a sandbox without a mount namespace: a table from paths inside to paths on the machine.
// Functions that return int give 0 or the number of an error. One thread.
#pragma once

#include <sys/types.h>

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/unique_fd.h"

namespace ez::agents::landlock {

// Fails with ELOOP where a link has been put on the way.
[[nodiscard]] UniqueFd open_without_links(const std::string& path, int flags);
// Empty, with errno set, when it is no link.
[[nodiscard]] std::string link_text(const std::string& path);
[[nodiscard]] std::string descriptor_path(pid_t process, int descriptor);

class FileView {
 public:
  enum class Access { kRead, kOwn /* read-only, and made for this sandbox */, kDevice, kWrite };
  struct Mount {
    std::string source;  // without links
    Access access = Access::kRead;
    std::size_t order = 0;
  };
  struct Found {
    int error = 0;
    std::string inside{};
    std::string real{};  // has no links before its last part, which need not exist
    const Mount* mount = nullptr;
    bool is_mount_point = false;
    bool is_descriptor = false;  // /proc/N/fd/M, which only the kernel can follow
  };
  struct Asker {
    pid_t process = 0;
    pid_t thread = 0;
    std::function<bool(const std::string& inside)> is_hidden{};
  };

  // `root`: an empty folder.
  explicit FileView(const std::string& root);

  // Covers whatever is at or below `target`.
  [[nodiscard]] int mount(const std::string& source, const std::string& target, Access access);
  // Makes a folder, an empty file or a link, and its parents, unless it is there.
  [[nodiscard]] int make(const std::string& target, mode_t type, const std::string& text = "") const;

  // `from`: where a relative path starts; inside, and without links.
  [[nodiscard]] Found find(std::string from, const std::string& path, bool follow, const Asker& asker) const;
  // Empty: the sandbox does not see it.
  [[nodiscard]] std::string inside_of(const std::string& real) const;
  [[nodiscard]] bool is_writable(const std::string& real) const;

  // By their targets; that of the root is empty.
  [[nodiscard]] const std::map<std::string, Mount, std::less<>>& mounts() const { return mounts_; }

 private:
  [[nodiscard]] Found locate(const std::string& inside) const;
  [[nodiscard]] std::string link_at(const Found& found, const Asker& asker) const;

  std::map<std::string, Mount, std::less<>> mounts_;
  std::size_t made_ = 0;
};

}  // namespace ez::agents::landlock
