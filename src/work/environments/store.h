// Prepared environments: folders that were made once and are only read from then on. A key names the contents
// of one (key.h); whoever asks for it first makes it, others wait, and all use the same files.
//
// On the disk, below the root: KEY/ is whole, because it was renamed into its place; KEY.new is being made;
// KEY.lock is held exclusively by who makes or removes, shared by who uses, and its time is that of the last
// use. The kernel lets go of the locks of a killed process, and the next who comes begins anew: what was half
// made is never used. Past the budget, the least recently used go that nobody uses.
//
// Threads and processes: any number may use one root at once. An environment belongs to the user that made
// it.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/unique_fd.h"

namespace ez::environments {

inline constexpr std::size_t kMaxTitleBytes = 1000;
inline constexpr std::size_t kMaxFailureBytes = 16 * 1024;
inline constexpr std::size_t kKeptOfGroup = 2;  // a change and its base

// One that is in use: it stays whole while this lives.
class HeldEnvironment {
 public:
  [[nodiscard]] const std::string& key() const { return key_; }
  [[nodiscard]] const std::string& folder() const { return folder_; }
  // Whether this call made it.
  [[nodiscard]] bool is_new() const { return is_new_; }

 private:
  friend class EnvironmentStore;
  std::string key_;
  std::string folder_;
  bool is_new_ = false;
  UniqueFd lock_;
};

struct EnvironmentEntry {
  std::string key;
  std::string title;  // for people: what it was made for
  std::uint64_t bytes = 0;
  std::int64_t made_ms = 0;  // since 1970
  std::int64_t used_ms = 0;
  std::int64_t took_ms = 0;  // to make
  bool in_use = false;
  std::string group = "";
};

class EnvironmentStore {
 public:
  struct Options {
    std::string root;
    std::uint64_t budget_bytes = 20ULL << 30;
    std::function<Status(const std::string& folder)> remove;          // with whatever is in it
    std::function<std::uint64_t(const std::string& folder)> measure;  // its bytes on the disk
    std::chrono::milliseconds grace{10 * 60'000};  // a run that has used one may come back for it
  };
  explicit EnvironmentStore(Options options) : options_(std::move(options)) {}

  struct Request {
    std::string key;  // letters, digits and "-", at most 100
    std::string title;
    std::string source;  // what it is made from, where the key does not say all of that
    std::string group;   // of those that take each other's place; empty: none
    // Fills the empty folder that it is given. Its error is the answer, also to those who waited for it with
    // the same `source`.
    std::function<Status(const std::string& folder)> make;
    std::function<void(std::string_view line)> tell;  // what a person who waits should know; may be empty
    std::function<bool()> cancelled;                  // ends a wait; may be empty
  };
  // Errors of make(); TASK_CANCELLED; IO_FAILED, DISK_FULL.
  [[nodiscard]] Result<HeldEnvironment> get(const Request& request);
  // Only if it is there.
  [[nodiscard]] std::optional<HeldEnvironment> find(const std::string& key);
  // The keys with that ending, the most recently used first. Nothing is locked: until find() has answered,
  // the folder of one may go or be made anew.
  [[nodiscard]] std::vector<std::string> keys_ending(std::string_view ending) const;
  [[nodiscard]] std::string folder_of(const std::string& key) const { return path_of(key); }
  [[nodiscard]] const std::string& root() const { return options_.root; }

  // The most recently used first.
  [[nodiscard]] std::vector<EnvironmentEntry> list() const;
  // NOT_FOUND; CONFLICT: it is in use.
  [[nodiscard]] Status remove(const std::string& key);
  // Removes what killed processes left half made or half removed; at the start of a worker.
  void sweep();
  // Removes those of each group that others have replaced, and returns their bytes. The variants of a key
  // (key.h) count as one.
  std::uint64_t remove_superseded();

 private:
  enum class Want { kUse, kMake };
  [[nodiscard]] std::string path_of(const std::string& key, std::string_view ending = "") const;
  [[nodiscard]] Result<std::optional<UniqueFd>> lock(const std::string& key, Want want) const;
  [[nodiscard]] std::optional<HeldEnvironment> use(const std::string& key);
  [[nodiscard]] Status make(const Request& request);
  [[nodiscard]] std::optional<Error> failed_since(const Request& request, std::int64_t since_ms) const;
  void keep_budget(const std::string& newest);

  const Options options_;
};

}  // namespace ez::environments
