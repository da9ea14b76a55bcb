// Observes what other processes read of a tree: the files that they open and the folders that they list.
//
// It uses inotify, which needs no privileges and sees through the bind mounts of a sandbox. Lookups that fail
// and calls of stat() are not seen. The kernel's queue is emptied by a thread of its own; when the queue
// overflows all the same, or inotify is refused, the result says that it is incomplete.
//
// Threads: created() from any; the rest from one.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "base/unique_fd.h"

namespace ez::environments {

// Paths are relative to the tree, whose own is empty. Only what was there at the beginning is named.
struct Reads {
  std::set<std::string> files;  // opened, linked, moved or changed
  std::set<std::string> listed;
  std::map<std::string, std::string> links;  // all symbolic links with their targets: their use is not seen
  std::vector<std::string> folders;          // all of them, each after its parent
  std::string incomplete;                    // why more may have been read; empty: this is all
  bool marker_read = false;
};

class ReadWatch {
 public:
  // Nothing may write into the tree during this call. `marker`: one more file to watch, elsewhere.
  ReadWatch(std::string tree, const std::string& marker);
  ~ReadWatch();
  ReadWatch(const ReadWatch&) = delete;
  ReadWatch& operator=(const ReadWatch&) = delete;

  // What is read while it is paused does not count.
  void set_paused(bool paused);
  // What has been added to the tree's folders, for one who measures it without listing them. Nullopt:
  // unknown.
  [[nodiscard]] std::optional<std::vector<std::string>> created();
  // Once, after the readers have ended.
  [[nodiscard]] Reads finish();

 private:
  struct Stamp {
    ino_t inode = 0;
    std::int64_t changed_ns = 0;
    bool operator==(const Stamp&) const = default;
  };
  [[nodiscard]] static Stamp stamp_of(const struct stat& info);
  [[nodiscard]] bool walk();
  [[nodiscard]] std::string watch(const std::string& marker);
  void drain();
  void take(int watched, std::uint32_t mask, std::string_view name);
  void stop();

  const std::string tree_;
  UniqueFd events_;
  UniqueFd stop_;
  std::thread thread_;
  std::map<std::string, Stamp> stamps_;  // of the regular files
  std::map<int, std::string> watched_;
  int marker_ = -1;
  std::mutex mutex_;  // guards what follows, and reading from events_
  Reads reads_;
  std::set<std::string> created_;
  bool paused_ = false;
};

}  // namespace ez::environments
