// The ignored files that a `run:` task has built, for the later runs of its own check on this worker. They
// lie in a file without a name, so nothing outlives the process.
//
// Threads: immutable once it is made.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxBuiltBytes = std::size_t{2} << 30;  // of all tasks together
inline constexpr std::size_t kMaxBuiltEntries = 200'000;             // likewise

class BuiltFiles {
 public:
  // Null: there are none, or too many.
  [[nodiscard]] static std::shared_ptr<const BuiltFiles> take(const Workspace& workspace);
  // Replaces no file and follows no link. The files are older than any source, so build tools renew them.
  void put_into(const std::string& tree) const;
  [[nodiscard]] std::size_t bytes() const { return bytes_; }
  [[nodiscard]] std::size_t count() const { return entries_.size(); }

 private:
  struct Entry {
    std::string path;
    std::string link;  // empty: a regular file
    unsigned mode;
    std::size_t offset;
    std::size_t size;
  };
  UniqueFd data_;
  std::vector<Entry> entries_;
  std::size_t bytes_ = 0;
};

}  // namespace ez::agents::checks
