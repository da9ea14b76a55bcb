// What a worker keeps on its disk so that agents go on after its death: a folder for each lease, from the
// beginning of its work until the server has its result (docs/formats/session.md).
//
// Thread-safe; several processes may share the root. A folder is locked by whoever works on it. Those that
// nobody comes back for go after a day. What is written is on the disk when the call returns.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>

#include "base/cancellation.h"
#include "base/unique_fd.h"
#include "protocol/work_item.h"

namespace ez::agents {

class Transcript;

struct KeptSession {
  Value state;
  std::string files;  // session_files.h
};

// The folder of a review that has not come to its end, locked while this lives. Threads: one for each of the
// two parts.
class ReviewFolder {
 public:
  ReviewFolder(std::string folder, UniqueFd lock) : folder_(std::move(folder)), lock_(std::move(lock)) {}

  [[nodiscard]] Value progress() const;
  [[nodiscard]] Status save_progress(const Value& progress) const;

  [[nodiscard]] std::optional<KeptSession> session() const;
  // Like SessionStore::save().
  [[nodiscard]] Status save_session(const Value& state, const std::string* files = nullptr) const;

  void remove() const;

 private:
  std::string folder_;
  UniqueFd lock_;
};

class SessionStore {
 public:
  // `worker`: its name; `server`: the address at which it reaches the server now.
  SessionStore(std::string root, std::string worker, std::string server)
      : root_(std::move(root)), worker_(std::move(worker)), server_(std::move(server)) {}

  // Takes from the workspaces of dead workers what sessions need; `recover` commits and removes those.
  void salvage(const std::function<void()>& recover);
  // The items of that agent type which an earlier worker of this name has not finished.
  [[nodiscard]] std::vector<protocol::WorkItem> interrupted(const std::string& agent_type) const;
  // Before the first salvage(). A killed worker of this name may still hold its folders, which would be
  // skipped there and then taken up without their files.
  void await_predecessor() const;

  // Around the work on an item, as the server gave it. IO_FAILED, DISK_FULL: nothing is kept then.
  [[nodiscard]] Status open(const protocol::WorkItem& item);
  void close(Fence fence, bool delivered);

  // The transcript in the workspace with that root, from now on; nothing for a lease that was not opened.
  [[nodiscard]] Status make_durable(Fence fence, const std::string& workspace, Transcript& transcript);

  // Of this lease; with `of_lost_leases` otherwise that of an earlier one of its task; in any case that of
  // a run which its goal has taken over.
  [[nodiscard]] std::optional<KeptSession> find(const protocol::WorkItem& item, bool of_lost_leases);
  // With `root` in the state the files are those of that workspace; with `branch` the work is what stands
  // there.
  [[nodiscard]] Status save(Fence fence, const Value& state, const std::string* files = nullptr);

  // What the item's task left in a run that ended under it, which `run` names. Waits for that attempt's end.
  [[nodiscard]] std::optional<KeptSession> find_stopped(const protocol::WorkItem& item, const Value& run,
                                                        const Cancellation& cancel) const;
  // IO_FAILED, also if an equal review holds it for longer than a cancelled one would; DISK_FULL.
  [[nodiscard]] Result<ReviewFolder> open_review(const std::string& key, const Cancellation& cancel) const;

 private:
  struct Held {
    std::string folder;
    UniqueFd lock;
  };
  [[nodiscard]] std::vector<std::string> folders(const std::string& prefix) const;
  [[nodiscard]] std::vector<Held> lock_unused(const std::string& prefix) const;
  [[nodiscard]] std::string folder_of(Fence fence);

  const std::string root_;
  const std::string worker_;
  const std::string server_;
  mutable std::mutex salvage_mutex_;
  std::mutex mutex_;
  std::map<Fence, Held> held_;
};

}  // namespace ez::agents
