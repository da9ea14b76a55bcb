// ReplicatedMirror: one mirror of a cluster's leader, and its copy in the MirrorStore.
//
// The copy is a chain of layers, each with changed entries and a pack of the objects that they add. A pin
// holds a commit that a run may need without a ref. A file ez-stored/LAYER in the mirror says that it has
// that layer. ADR 197 has the reasons.
//
// Threads: any, but compact() on one at a time; calls block. Errors: those of bare.h and of MirrorStore,
// BLOB_DAMAGED, OUTCOME_UNKNOWN (the folder has vanished), OVERLOADED.
#pragma once

#include <deque>
#include <mutex>

#include "git/mirror/mirror_entries.h"
#include "git/mirror/mirror_store.h"

namespace ez::agents {

class ReplicatedMirror {
 public:
  // Store and cancellation outlive it.
  ReplicatedMirror(MirrorStore& store, const std::string& root, const std::string& name,
                   const Cancellation& stopping)
      : store_(store), root_(root), name_(name), folder_(root + "/" + name), stopping_(stopping) {}

  // Before each use: brings the folder up to date, or stores one that the cluster does not know.
  [[nodiscard]] Status restore();
  // Stores what has changed, and pins `commits`.
  [[nodiscard]] Status keep(const std::vector<std::string>& commits, MirrorScope scope);
  // Gives up the copy, if the folder is absent.
  [[nodiscard]] Status forget();
  // Joins layers and removes unused objects, if that is due. No run was created before `oldest_run_ms`.
  [[nodiscard]] Status compact(std::int64_t oldest_run_ms);
  [[nodiscard]] bool is_stored();

 private:
  struct Layer {
    std::string name;
    std::uint64_t entry_bytes = 0;
    std::uint64_t bytes = 0;  // with the pack, which follows the entries
  };
  struct Manifest {
    std::size_t id_digits = 0;
    std::int64_t changed_ms = 0;
    std::int64_t base_ms = 0;        // when the first layer was written
    std::uint64_t joined_bytes = 0;  // written by compaction since then
    std::vector<Layer> layers;
  };

  // These need the mutex.
  [[nodiscard]] bool is_current() const;
  [[nodiscard]] Status read_manifest();
  [[nodiscard]] Status commit(Manifest next);
  [[nodiscard]] Status load();
  [[nodiscard]] Status download(bool keeps_own);
  [[nodiscard]] Status download_large_files(const Git& git) const;
  [[nodiscard]] Status store_changes(MirrorEntries pins, MirrorScope scope);
  [[nodiscard]] Status append(const MirrorEntries& changes);
  [[nodiscard]] std::set<std::string> stored_neighbours(const MirrorEntries& changes) const;
  [[nodiscard]] Status release_pins(std::int64_t oldest_run_ms);
  // These give it up while they transfer.
  [[nodiscard]] Status join_layers(bool with_base, std::unique_lock<std::mutex>& lock);
  [[nodiscard]] Status remove_unused(std::unique_lock<std::mutex>& lock);

  [[nodiscard]] std::string mark_path(const std::string& layer) const;
  [[nodiscard]] bool has_mark(const std::string& layer) const;
  [[nodiscard]] Status set_mark(const std::string& layer) const;
  // `into`: gets its objects; may be null.
  [[nodiscard]] Result<MirrorEntries> read_layer(const Layer& layer, const Git* into) const;
  // With the objects that `entries` reach and `known` do not.
  [[nodiscard]] Result<Layer> write_layer(const Git& git, const MirrorEntries& entries,
                                          const std::set<std::string>& known) const;

  MirrorStore& store_;
  const std::string root_, name_, folder_;
  const Cancellation& stopping_;
  std::mutex mutex_;  // for what follows
  bool loaded_ = false;
  bool has_garbage_ = true;
  std::optional<Git> git_;
  std::string manifest_text_;
  Manifest manifest_;
  MirrorEntries entries_;           // of all layers
  std::deque<std::string> recent_;  // stored commits, oldest first
};

// After the store has lost commits: at its next use each mirror below `root` takes the store's refs again, so
// that a lost merge is not on its branch twice. Errors: IO_FAILED.
[[nodiscard]] Status outdate_mirror_copies(const std::string& root);

}  // namespace ez::agents
