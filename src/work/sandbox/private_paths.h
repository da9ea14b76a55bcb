// What no sandbox shows, whichever folder holds it: data directories, the key files that belong to them, and
// the usual places of a person's credentials (ADR 156).
//
// Paths are compared by the identity of their files, so links and bind mounts change nothing. Thread-safe.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"

namespace ez::agents {

// The private paths that exist at one moment.
class PrivateView {
 public:
  struct Cover {
    std::string below;  // "/state/ez"
    bool is_folder = false;
  };

  // `firm`: it stays hidden even when it is shown by its own name, or something in it is.
  void add(const std::string& path, bool firm);
  // The firm path that is `path` or holds it; empty: there is none.
  [[nodiscard]] std::string holder_of(const std::string& path) const;
  // What has to be covered in that folder; none of them lies in another.
  [[nodiscard]] std::vector<Cover> covers_in(const std::string& folder) const;

 private:
  using FileId = std::pair<dev_t, ino_t>;
  struct Entry {
    std::string path;  // without links
    bool firm = false;
    bool is_folder = false;
    std::vector<std::pair<FileId, std::size_t>> line;  // itself and its parents, with their paths' lengths
  };
  [[nodiscard]] static Entry entry_of(const std::string& path);

  std::vector<Entry> entries_;
};

class PrivatePaths {
 public:
  // `data`: the data directory of this process; may be empty. `named`: its key files and working folders.
  // `shown`: searched for other data directories.
  PrivatePaths(std::string data, std::vector<std::string> named, std::vector<std::string> shown)
      : data_(std::move(data)), named_(std::move(named)), shown_(std::move(shown)) {}

  // Searches the shown folders again when a hundred times the duration of the last search has passed.
  [[nodiscard]] PrivateView look();
  // The next look() searches again.
  void forget();

 private:
  [[nodiscard]] std::vector<std::string> found_directories();

  const std::string data_;
  const std::vector<std::string> named_, shown_;
  std::mutex mutex_;
  std::vector<std::string> found_;
  std::chrono::steady_clock::time_point search_at_;
};

// Tells every sandbox on this machine which files outside of `data` are private too, and keeps git from
// adding the directory to a repository that it lies in. IO_FAILED, DISK_FULL.
[[nodiscard]] Status mark_data_directory(const std::string& data, const std::vector<std::string>& files);

}  // namespace ez::agents
