// Comments on the changes of runs, in <folder>/comments.db (docs/runs/start-and-watch.md). The first comment
// creates the file. A change is one transaction and durable on return; in a cluster the file is replicated.
//
// Thread-safe; blocks. Errors of all methods: IO_FAILED, DISK_FULL, OUTCOME_UNKNOWN, and those of the keys.
#pragma once

#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/value.h"
#include "storage/sqlite.h"

namespace ez::security {
class Keyring;
}

namespace ez::storage {

inline constexpr std::size_t kMaxCommentsOfRun = 200;

// A log that was restored from a backup gives out ids again, so the start time is part of the key.
struct CommentedRun {
  RunId id;
  std::int64_t created_ms = 0;
};

// A comment is a map as the API shows it. Its `id` is given here, and never given again.
class ReviewComments {
 public:
  // `keys` outlive the store; null: nothing is encrypted.
  ReviewComments(const std::string& folder, const security::Keyring* keys)
      : path_(folder + "/comments.db"), keys_(keys) {}

  // Oldest first.
  [[nodiscard]] Result<Value::List> list(CommentedRun run);
  // Repeating a comment that is not sent yet returns the first one. WRONG_STATE: the run has too many.
  [[nodiscard]] Result<Value> add(CommentedRun run, Value comment);
  [[nodiscard]] Status remove(CommentedRun run, std::int64_t id);
  // Sets `sent` of those comments. Other unsent ones move to `next`, as far as it has room.
  [[nodiscard]] Status mark_sent(CommentedRun run, const std::set<std::int64_t>& ids, const Value& sent,
                                 CommentedRun next);

  // Up to `limit` runs that have comments, in ascending order.
  [[nodiscard]] Result<std::vector<RunId>> runs_after(RunId after, std::size_t limit);
  [[nodiscard]] Status remove_runs(const std::vector<RunId>& runs);

 private:
  // False: there is no file, and `create` is false.
  [[nodiscard]] Result<bool> open(bool create);
  [[nodiscard]] Result<Value::List> read(CommentedRun run);
  // Returns the id.
  [[nodiscard]] Result<std::int64_t> write(CommentedRun run, const Value& comment);
  [[nodiscard]] Status check_room();

  const std::string path_;
  const security::Keyring* const keys_;
  std::mutex mutex_;
  std::unique_ptr<Database> database_;
};

}  // namespace ez::storage
