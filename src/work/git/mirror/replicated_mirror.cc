#include "git/mirror/replicated_mirror.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "base/clock.h"
#include "base/formatted.h"
#include "base/sha256.h"
#include "git/mirror/bare.h"
#include "git/workspace/linked_content.h"
#include "git/workspace/spool.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr int kMirrorManifestFormat = 1;
constexpr std::size_t kLayersBeforeJoining = 48;
constexpr std::size_t kMaxMirrorLayers = 4'000;  // the manifest has to fit into one transaction
constexpr std::uint64_t kSmallLayerBytes = 1 << 20;
constexpr std::size_t kStoredNeighbours = 256;
constexpr std::size_t kMaxUnreferencedBytes = 256 << 20;
constexpr std::chrono::milliseconds kPackingLook{100};
// A pin serves the runs that are created before its time. The margin covers the clocks of other members.
constexpr std::int64_t kPinMarginMs = 12LL * 3'600'000;
constexpr std::int64_t kBaseRestMs = 7LL * 24 * 3'600'000;  // before expired pins alone cause a new base

std::int64_t pin_time(const std::string& text) { return std::strtoll(text.c_str(), nullptr, 10); }

void add_pin(const MirrorEntries& stored, const std::string& name, MirrorEntries& pins) {
  const std::int64_t needed_ms = system_clock().now_ms() + kPinMarginMs;
  const auto known = stored.find(name);
  if (known == stored.end() || pin_time(known->second) < needed_ms)
    pins[name] = std::to_string(needed_ms + kPinMarginMs);
}

bool is_expired_pin(const MirrorEntries::value_type& entry, std::int64_t oldest_run_ms) {
  return entry.first.starts_with(kPinEntries) && pin_time(entry.second) < oldest_run_ms;
}

Error mirror_vanished(const std::string& folder) {
  return Error(Code::OutcomeUnknown,
               folder + " was removed while it was in use; the next request restores it");
}

}  // namespace

// One mark stays, under the name of no layer: it tells load() how new the folder is.
Status outdate_mirror_copies(const std::string& root) {
  std::error_code absent;
  for (std::filesystem::directory_iterator at(root, absent), end; !absent && at != end;
       at.increment(absent)) {
    const std::string folder = at->path().string() + "/ez-stored/";
    const std::vector<std::string> marks = list_files(folder, 2 * kMaxMirrorLayers).files;
    for (const std::string& mark : marks) {
      std::error_code failed;
      std::filesystem::rename(folder + mark, folder + marks.back() + "-", failed);
      if (failed) return Error(Code::IoFailed, "rename " + folder + mark + ": " + failed.message());
    }
  }
  return {};
}

std::string ReplicatedMirror::mark_path(const std::string& layer) const {
  return folder_ + "/ez-stored/" + layer;
}

bool ReplicatedMirror::has_mark(const std::string& layer) const {
  return ::access(mark_path(layer).c_str(), F_OK) == 0;
}

Status ReplicatedMirror::set_mark(const std::string& layer) const {
  ::mkdir(mark_path("").c_str(), 0755);
  if (UniqueFd(::open(mark_path(layer).c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644)).valid()) return {};
  return system_error(Code::IoFailed, Code::DiskFull, "create " + mark_path(layer), errno);
}

bool ReplicatedMirror::is_current() const {
  return manifest_.layers.empty() ||
         (has_mark(manifest_.layers.back().name) && ::access((folder_ + "/HEAD").c_str(), F_OK) == 0);
}

bool ReplicatedMirror::is_stored() {
  const std::lock_guard lock(mutex_);
  return !manifest_text_.empty();
}

Status ReplicatedMirror::read_manifest() {
  EZ_ASSIGN(manifest_text_, store_.manifest(name_));
  manifest_ = {};
  if (manifest_text_.empty()) return {};
  std::istringstream in(manifest_text_);
  int format = 0;
  std::string version;
  std::size_t count = 0;
  in >> format >> version >> manifest_.id_digits >> manifest_.changed_ms >> manifest_.base_ms >>
      manifest_.joined_bytes >> count;
  for (Layer layer; in >> layer.name >> layer.entry_bytes >> layer.bytes;) {
    if (layer.name.find_first_not_of("0123456789-") == std::string::npos) manifest_.layers.push_back(layer);
  }
  if (format == kMirrorManifestFormat && manifest_.layers.size() == count) return {};
  return Error(Code::BlobDamaged, "the manifest of the mirror " + name_ + " is damaged, or of a newer ez");
}

Status ReplicatedMirror::commit(Manifest next) {
  std::string text =
      formatted("{} {} {} {} {} {} {}\n", kMirrorManifestFormat, store_.new_name(), next.id_digits,
                next.changed_ms, next.base_ms, next.joined_bytes, next.layers.size());
  for (const Layer& layer : next.layers)
    text += formatted("{} {} {}\n", layer.name, layer.entry_bytes, layer.bytes);
  EZ_TRY(store_.replace_manifest(name_, manifest_text_, text));
  manifest_text_ = std::move(text);
  manifest_ = std::move(next);
  return {};
}

Result<MirrorEntries> ReplicatedMirror::read_layer(const Layer& layer, const Git* into) const {
  const bool with_pack = into != nullptr && layer.bytes > layer.entry_bytes;
  EZ_ASSIGN(const UniqueFd file, open_spool(root_));
  EZ_TRY(store_.get(name_, layer.name, with_pack ? layer.bytes : layer.entry_bytes, file.get()));
  std::string bytes(layer.entry_bytes, '\0');
  if (::pread(file.get(), bytes.data(), bytes.size(), 0) != std::ssize(bytes))
    return system_error(Code::IoFailed, Code::DiskFull, "read a layer of " + name_, errno);
  auto entries = decode_entries(bytes);
  if (!entries) return Error(Code::BlobDamaged, "the layer " + layer.name + " of " + name_ + " is damaged");
  if (with_pack) {
    EZ_ASSIGN(const FileLock turn, lock_transfers(*into));
    EZ_TRY(read_pack(*into, file.get(), &stopping_, std::ssize(bytes)));
  }
  return std::move(*entries);
}

Result<ReplicatedMirror::Layer> ReplicatedMirror::write_layer(const Git& git, const MirrorEntries& entries,
                                                              const std::set<std::string>& known) const {
  const std::string bytes = encode_entries(entries);
  EZ_ASSIGN(const UniqueFd file, open_spool(root_));
  EZ_TRY(append_bytes(file.get(), bytes));
  GitCall pack;
  pack.arguments = {"pack-objects",         "--revs", "--stdout", "--quiet", "--delta-base-offset",
                    "--no-use-bitmap-index"};
  for (const std::string& tip : tips_of_entries(entries)) {
    if (!known.contains(tip)) pack.input += tip + "\n";
  }
  UniqueFd against_packing;
  const bool takes_all = entries.contains(kPinOfAll) && !entries.at(kPinOfAll).empty();
  if (takes_all) {
    pack.arguments.insert(pack.arguments.end(), {"--keep-unreachable", "--pack-loose-unreachable"});
    // Git would miss an unreachable object that moves into a pack meanwhile.
    against_packing = UniqueFd(::open(root_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    while (::flock(against_packing.get(), LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
      if (stopping_.wait_for(kPackingLook)) return Error(Code::ShuttingDown, "the server stops");
    }
  }
  if (takes_all || !pack.input.empty()) {
    for (const std::string& tip : known) pack.input += "^" + tip + "\n";
    pack.output_fd = file.get();
    pack.timeout = kLongestTransfer;
    const auto packed = git.text(pack, &stopping_);
    if (stopping_.cancelled()) return Error(Code::ShuttingDown, "the server stops");
    if (!packed.ok()) return packed.error();
  }
  Layer layer{store_.new_name(), bytes.size(), 0};
  EZ_ASSIGN(layer.bytes, store_.put(name_, layer.name, file.get()));
  return layer;
}

Status ReplicatedMirror::restore() {
  const std::lock_guard lock(mutex_);
  // One without layers may have been copied here since the last call.
  if (loaded_ && !manifest_.layers.empty() && is_current()) return {};
  const Status done = load();
  loaded_ = done.ok();
  if (done.ok()) return {};
  if (stopping_.cancelled()) return Error(Code::ShuttingDown, "the server stops");
  return done.error().in("the cluster's copy of " + name_);
}

Status ReplicatedMirror::load() {
  EZ_TRY(read_manifest());
  entries_.clear();
  recent_.clear();
  git_.reset();
  const bool was_replicated = has_mark("");
  if (!loaded_ && was_replicated && manifest_.layers.empty() && !manifest_text_.empty())
    return remove_tree(folder_);  // another leader has removed the mirror
  bool is_foreign = ::access(folder_.c_str(), F_OK) == 0 && (!was_replicated || manifest_.layers.empty());
  if (Status got = manifest_.layers.empty() ? Status() : download(is_foreign); !got.ok()) {
    // A store that has fallen back may name layers that were removed. A folder that is no older replaces
    // them.
    const std::vector<std::string> marks = list_files(mark_path(""), 2 * kMaxMirrorLayers).files;
    if (got.error().code() != Code::BlobDamaged || marks.empty() ||
        marks.back() < manifest_.layers.back().name)
      return got;
    manifest_ = {};
    entries_.clear();
    is_foreign = has_garbage_ = true;
  }
  MirrorEntries pins;
  if (is_foreign) add_pin({}, kPinOfAll, pins);  // which of its commits runs need is not known
  return store_changes(std::move(pins), MirrorScope::kAll);
}

// A folder that has the newest layer keeps its changes: a leader that does not replicate mirrors may have
// acknowledged them on a shared volume. In any other folder the store overrules what differs.
Status ReplicatedMirror::download(bool keeps_own) {
  const bool was_current = is_current();
  if (::access((folder_ + "/HEAD").c_str(), F_OK) != 0) EZ_TRY(remove_tree(folder_));
  EZ_ASSIGN(const Git git, open_bare(folder_, std::string(manifest_.id_digits, '0')));
  if (!keeps_own) EZ_TRY(make_folders(mark_path("")));
  git_ = git;
  for (const Layer& layer : manifest_.layers) {
    EZ_ASSIGN(const MirrorEntries changes, read_layer(layer, has_mark(layer.name) ? nullptr : &git));
    apply_entries(entries_, changes);
  }
  EZ_TRY(download_large_files(git));
  if (was_current) return {};
  EZ_ASSIGN(MirrorEntries differing, changed_entries(git, entries_, MirrorScope::kAll));
  for (auto& [name, text] : differing) {
    if (const auto stored = entries_.find(name); stored != entries_.end()) {
      text = stored->second;
    } else if (!keeps_own) {
      text.clear();
    }
  }
  EZ_TRY(write_entries(git, differing));
  for (const Layer& layer : manifest_.layers) EZ_TRY(set_mark(layer.name));
  // The keeper reads the last use from the folder's time, which a change of leader must not renew.
  const timespec used[] = {{0, UTIME_OMIT}, {manifest_.changed_ms / 1000, 0}};
  ::utimensat(AT_FDCWD, folder_.c_str(), used, 0);
  return {};
}

Status ReplicatedMirror::download_large_files(const Git& git) const {
  for (const auto& [name, text] : entries_) {
    if (!name.starts_with(kLargeEntries)) continue;
    const std::string id = name.substr(kLargeEntries.size());
    if (!is_sha256_hex(id) || has_large_file(git, id)) continue;
    std::string object;
    std::uint64_t bytes = 0;
    std::istringstream(text) >> object >> bytes;
    EZ_ASSIGN(const UniqueFd file, open_spool(root_));
    EZ_TRY(store_.get(name_, object, bytes, file.get()));
    EZ_TRY(keep_large_file(git, id, file.get()));
  }
  return {};
}

Status ReplicatedMirror::keep(const std::vector<std::string>& commits, MirrorScope scope) {
  const std::lock_guard lock(mutex_);
  if (!loaded_ && manifest_.layers.empty()) EZ_TRY(read_manifest());
  if (!manifest_.layers.empty() && (!loaded_ || !is_current())) return mirror_vanished(folder_);
  loaded_ = true;
  MirrorEntries pins;
  for (const std::string& commit : commits) {
    if (is_object_id(commit)) add_pin(entries_, std::string(kPinEntries) + commit, pins);
  }
  Status kept = store_changes(std::move(pins), scope);
  has_garbage_ = has_garbage_ || !kept.ok();
  return kept;
}

Status ReplicatedMirror::store_changes(MirrorEntries pins, MirrorScope scope) {
  if (::access(folder_.c_str(), F_OK) != 0)
    return pins.empty() && manifest_.layers.empty() ? Status() : Status(mirror_vanished(folder_));
  if (!git_) {
    EZ_ASSIGN(git_, Git::open_dir(folder_));
  }
  EZ_ASSIGN(MirrorEntries changes, changed_entries(*git_, entries_, scope));
  for (auto& [name, text] : changes) {
    if (name.starts_with(kRefEntries) && entries_.contains(name))
      add_pin(entries_, std::string(kPinEntries) + entries_.at(name), pins);
    if (!name.starts_with(kLargeEntries)) continue;
    const UniqueFd file(::open(text.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
    if (!file.valid()) return system_error(Code::IoFailed, Code::DiskFull, "open " + text, errno);
    text = store_.new_name();
    EZ_ASSIGN(const std::uint64_t bytes, store_.put(name_, text, file.get()));
    text += " " + std::to_string(bytes);
  }
  changes.merge(pins);
  if (changes.empty()) return {};
  if (manifest_.layers.size() >= kMaxMirrorLayers)
    return Error(Code::Overloaded, "the cluster's copy of " + name_ + " waits to be compacted");
  return append(changes);
}

// Stored commits from which new ones are likely to descend. Git would read each of thousands of branches.
std::set<std::string> ReplicatedMirror::stored_neighbours(const MirrorEntries& changes) const {
  std::set<std::string> known(recent_.begin(), recent_.end());
  for (const auto& [name, text] : changes) {
    if (name.starts_with(kRefEntries) && entries_.contains(name)) known.insert(entries_.at(name));
  }
  for (const std::string& tip : tips_of_entries(changes)) {
    if (entries_.contains(std::string(kPinEntries) + tip)) known.insert(tip);
  }
  for (const char* kind : {"refs/remotes/", "refs/ez/", "refs/heads/"}) {
    auto ref = entries_.lower_bound(kind);
    for (std::size_t i = 0; i < kStoredNeighbours && ref != entries_.end() && ref->first.starts_with(kind);
         ++i)
      known.insert((ref++)->second);
  }
  // The first commits of a joint repository have no parent, but most files in common.
  if (!recent_.empty() && entries_.contains("objects/info/alternates"))
    known.insert(recent_.back() + "^{tree}");
  return known;
}

Status ReplicatedMirror::append(const MirrorEntries& changes) {
  if (!git_) return mirror_vanished(folder_);
  Manifest next = manifest_;
  next.changed_ms = system_clock().now_ms();
  if (next.layers.empty()) {
    EZ_ASSIGN(const std::string any_id, git_->text({"hash-object", "--stdin"}));
    next.id_digits = any_id.size();
    next.base_ms = next.changed_ms;
  }
  const auto layer = write_layer(*git_, changes, stored_neighbours(changes));
  if (!is_current()) return mirror_vanished(folder_);  // its refs may only have seemed deleted
  if (!layer.ok()) return layer.error();
  EZ_TRY(set_mark(layer->name));
  next.layers.push_back(*layer);
  EZ_TRY(commit(std::move(next)));
  apply_entries(entries_, changes);
  for (const std::string& tip : tips_of_entries(changes)) {
    recent_.push_back(tip);
    if (recent_.size() > kStoredNeighbours) recent_.pop_front();
  }
  return {};
}

Status ReplicatedMirror::forget() {
  const std::lock_guard lock(mutex_);
  if (!loaded_ || manifest_.layers.empty() || ::access(folder_.c_str(), F_OK) == 0) return {};
  EZ_TRY(commit({}));
  entries_.clear();
  recent_.clear();
  has_garbage_ = true;
  return {};
}

// A pin of what a branch contains is not needed, because the branch leaves a pin when it moves or goes.
Status ReplicatedMirror::release_pins(std::int64_t oldest_run_ms) {
  if (!git_) return mirror_vanished(folder_);
  GitCall call;
  call.arguments = {"rev-list", "--stdin"};
  call.max_output_bytes = kMaxUnreferencedBytes;
  for (const auto& [name, text] : entries_) {
    if (name.starts_with("refs/heads/") || name.starts_with("refs/remotes/")) call.input += "^" + text + "\n";
    if (name.starts_with(kPinEntries) && name != kPinOfAll)
      call.input += name.substr(kPinEntries.size()) + "\n";
  }
  EZ_ASSIGN(const std::string listed, git_->text(call, &stopping_));
  std::set<std::string> needed{kPinOfAll};
  for (const std::string& id : split_lines(listed)) needed.insert(std::string(kPinEntries) + id);
  MirrorEntries released;
  for (const auto& entry : entries_) {
    if (is_expired_pin(entry, oldest_run_ms)) {
      recent_.clear();  // the next base may lack them
    } else if (!entry.first.starts_with(kPinEntries) || needed.contains(entry.first)) {
      continue;
    }
    released[entry.first] = "";
  }
  return released.empty() ? Status() : append(released);
}

Status ReplicatedMirror::join_layers(bool with_base, std::unique_lock<std::mutex>& lock) {
  const std::vector<Layer> joined = manifest_.layers;
  MirrorEntries entries = entries_, base;
  lock.unlock();
  if (!with_base) {
    EZ_ASSIGN(base, read_layer(joined.front(), nullptr));
  }
  for (const auto& [name, text] : base) {
    if (entries[name] == text) entries.erase(name);  // otherwise it is changed, or now marked as removed
  }
  EZ_ASSIGN(const Git git, Git::open_dir(folder_));
  EZ_ASSIGN(const Layer layer, write_layer(git, entries, tips_of_entries(base)));
  lock.lock();
  Manifest next = manifest_;
  if (!loaded_ || !is_current() || next.layers.size() < joined.size() ||
      next.layers.front().name != joined.front().name)
    return {};
  const auto rest =
      next.layers.erase(next.layers.begin() + (with_base ? 0 : 1), next.layers.begin() + std::ssize(joined));
  next.layers.insert(rest, layer);
  next.joined_bytes = with_base ? 0 : next.joined_bytes + layer.bytes;
  if (with_base) next.base_ms = system_clock().now_ms();
  EZ_TRY(set_mark(layer.name));
  return commit(std::move(next));
}

Status ReplicatedMirror::remove_unused(std::unique_lock<std::mutex>& lock) {
  std::set<std::string> used;
  for (const Layer& layer : manifest_.layers) used.insert(layer.name);
  for (const auto& [name, text] : entries_) {
    if (name.starts_with(kLargeEntries)) used.insert(text.substr(0, text.find(' ')));
  }
  const std::string before = store_.new_name();
  has_garbage_ = false;
  lock.unlock();
  if (Status removed = store_.remove_unused(name_, used, before); !removed.ok()) {
    lock.lock();
    has_garbage_ = true;
    return removed;
  }
  for (const std::string& mark : list_files(mark_path(""), 2 * kMaxMirrorLayers).files) {
    if (mark < before && !used.contains(mark)) ::unlink(mark_path(mark).c_str());
  }
  return {};
}

// The base is written again once the layers above it have cost as much as it does.
Status ReplicatedMirror::compact(std::int64_t oldest_run_ms) {
  std::unique_lock lock(mutex_);
  if (!loaded_ || !is_current()) return {};
  if (!manifest_.layers.empty()) {
    const std::uint64_t base = manifest_.layers.front().bytes;
    std::uint64_t above = 0;
    for (std::size_t i = 1; i < manifest_.layers.size(); ++i) above += manifest_.layers[i].bytes;
    const bool has_expired =
        manifest_.base_ms + kBaseRestMs < system_clock().now_ms() &&
        std::ranges::any_of(
            entries_, [=](const auto& entry) { return is_expired_pin(entry, oldest_run_ms); });
    if (has_expired || manifest_.layers.size() > kLayersBeforeJoining || above > base + kSmallLayerBytes) {
      const bool with_base = has_expired || manifest_.joined_bytes + above + kSmallLayerBytes > base;
      has_garbage_ = true;
      EZ_TRY(release_pins(with_base ? oldest_run_ms : 0));
      EZ_TRY(join_layers(with_base, lock));
    }
  }
  return loaded_ && has_garbage_ ? remove_unused(lock) : Status();
}

}  // namespace ez::agents
