#include "runners/conversation/session_store.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "base/clock.h"
#include "base/file_io.h"
#include "base/json.h"
#include "base/output_file.h"
#include "base/sha256.h"
#include "base/value_members.h"
#include "git/workspace/git.h"
#include "runners/conversation/session_files.h"
#include "runners/llm/transcript.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::int64_t kUnclaimedSessionMs = 24 * 3'600'000;
constexpr std::int64_t kMaxLivesOfLease = 20;      // work that kills its worker must end
constexpr std::chrono::seconds kStoppingTime{30};  // of a cancelled attempt
constexpr std::size_t kTraceIdEnd = 35;            // in a traceparent

// Runs of one number on different servers differ in their trace.
std::string session_prefix(std::string_view run, std::string_view traceparent, const std::string& task) {
  const std::string trace(traceparent.substr(0, kTraceIdEnd));
  return std::string(run) + "-" + sha256_hex(trace + task).substr(0, 16) + "-";
}

std::string session_prefix(const protocol::WorkItem& item) {
  return session_prefix(item.run, item.traceparent, item.task);
}

Value read_session_record(const std::string& path) {
  constexpr std::size_t kMaxValues = 1'000;  // prompt_fingerprint() gives about 600 at most
  const auto text = read_file(path, kMaxSessionBytes);
  const auto value = parse_json(text.ok() ? *text : "", JsonLimits{kMaxSessionBytes, 4, kMaxValues});
  return value.ok() && value->is_map() ? *value : Value();
}

// Durable on return; after a crash the file is the old one or the new one. The folder keeps it private while
// it is written.
Status write_session_file(const std::string& folder, const std::string& name, std::string_view bytes) {
  const std::string path = folder + "/" + name;
  if (::chmod(folder.c_str(), 0700) != 0)
    return system_error(Code::IoFailed, Code::DiskFull, "mode of " + folder, errno);
  EZ_ASSIGN(const std::unique_ptr<OutputFile> file, OutputFile::create(path));
  EZ_TRY(file->write(bytes));
  EZ_TRY(file->finish());
  (void)::chmod(path.c_str(), 0600);
  return sync_folder(folder);
}

Status write_session_state(const std::string& folder, const Value& state) {
  return write_session_file(folder, "state.json", to_json(state));
}

UniqueFd lock_session(const std::string& folder) {
  UniqueFd lock(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (lock.valid() && ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) lock.reset();
  return lock;
}

UniqueFd wait_for_session(const std::string& folder, const Cancellation& cancel) {
  const auto end = std::chrono::steady_clock::now() + kStoppingTime;
  UniqueFd lock = lock_session(folder);
  while (!lock.valid() && ::access(folder.c_str(), F_OK) == 0 && std::chrono::steady_clock::now() < end &&
         !cancel.wait_for(std::chrono::milliseconds(50)))
    lock = lock_session(folder);
  return lock;
}

Status write_kept_session(const std::string& folder, const Value& state, const std::string* files) {
  if (files != nullptr) EZ_TRY(write_session_file(folder, "files.jsonl", *files));
  return write_session_state(folder, state);
}

Status salvage_files(const std::string& folder) {
  Value state = read_session_record(folder + "/state.json");
  const std::string root(state.string_or("root", ""));
  if (root.empty()) return {};
  EZ_TRY(write_session_file(folder, "files.jsonl", pack_session_files(root + "/ez", {})));
  state.set("root", "");
  return write_session_state(folder, state);
}

// Once its workspace is gone the branch has the work, until the next workspace takes its name.
Status salvage_commit(const std::string& folder) {
  Value state = read_session_record(folder + "/state.json");
  const std::string branch(state.string_or("branch", ""));
  if (branch.empty()) return {};
  EZ_ASSIGN(const Git git, Git::open(std::string(state.string_or("repository", ""))));
  EZ_ASSIGN(const std::string in_use, git.checked_out_at(branch, std::chrono::minutes(1)));
  if (!in_use.empty()) return {};
  EZ_ASSIGN(const std::string commit, git.commit_of("refs/heads/" + branch));
  state.set("commit", commit);
  state.set("branch", "");
  return write_session_state(folder, state);
}

std::optional<KeptSession> read_kept_session(const std::string& folder) {
  Value state = read_session_record(folder + "/state.json");
  auto files = read_file(folder + "/files.jsonl", kMaxSessionBytes);
  if (state.is_null() || !files.ok()) return std::nullopt;
  return KeptSession{std::move(state), std::move(*files)};
}

}  // namespace

Value ReviewFolder::progress() const {
  const auto text = read_file(folder_ + "/progress.json", kMaxSessionBytes);
  const auto value = parse_json(text.ok() ? *text : "", JsonLimits{kMaxSessionBytes, 64, 1'000'000});
  return value.ok() ? *value : Value();
}

Status ReviewFolder::save_progress(const Value& progress) const {
  return write_session_file(folder_, "progress.json", to_json(progress));
}

std::optional<KeptSession> ReviewFolder::session() const { return read_kept_session(folder_); }

Status ReviewFolder::save_session(const Value& state, const std::string* files) const {
  return write_kept_session(folder_, state, files);
}

void ReviewFolder::remove() const { (void)remove_tree(folder_); }

std::vector<std::string> SessionStore::folders(const std::string& prefix) const {
  std::vector<std::string> found;
  std::error_code failed;
  std::filesystem::directory_iterator entry(root_, failed);
  for (; !failed && entry != std::filesystem::directory_iterator(); entry.increment(failed)) {
    if (entry->path().filename().string().starts_with(prefix)) found.push_back(entry->path());
  }
  return found;
}

std::vector<SessionStore::Held> SessionStore::lock_unused(const std::string& prefix) const {
  std::vector<Held> found;
  for (const std::string& folder : folders(prefix)) {
    if (UniqueFd lock = lock_session(folder); lock.valid()) found.push_back({folder, std::move(lock)});
  }
  return found;
}

void SessionStore::await_predecessor() const {
  const Cancellation never;
  for (const std::string& folder : folders("")) {
    if (read_session_record(folder + "/lease.json").string_or("worker", "") != worker_) continue;
    if (!wait_for_session(folder, never).valid() && ::access(folder.c_str(), F_OK) == 0)
      return;  // it lives on
  }
}

// What fails here costs a session, not the work, which is on its branch.
void SessionStore::salvage(const std::function<void()>& recover) {
  const std::lock_guard lock(salvage_mutex_);
  const std::vector<Held> unused = lock_unused("");
  for (const Held& each : unused) (void)salvage_files(each.folder);
  recover();
  for (const Held& each : unused) {
    (void)salvage_commit(each.folder);
    struct stat info{};
    if (::fstat(each.lock.get(), &info) == 0 &&
        system_clock().now_ms() - info.st_mtime * 1'000 > kUnclaimedSessionMs)
      (void)remove_tree(each.folder);
  }
}

std::vector<protocol::WorkItem> SessionStore::interrupted(const std::string& agent_type) const {
  std::vector<protocol::WorkItem> items;
  const std::lock_guard salvaged(salvage_mutex_);  // workers of other types already open their folders
  for (const Held& each : lock_unused("")) {
    const Value lease = read_session_record(each.folder + "/lease.json");
    auto item = protocol::parse_work_item(lease.string_or("item", ""));
    if (!item.ok() || item->agent_type != agent_type || lease.string_or("worker", "") != worker_ ||
        lease.int_or("lives", 0) >= kMaxLivesOfLease)
      continue;
    if (item->model_gateway.url == lease.string_or("server", "")) item->model_gateway.url = server_;
    items.push_back(std::move(*item));
  }
  return items;
}

Status SessionStore::open(const protocol::WorkItem& item) {
  std::unique_lock salvaged(salvage_mutex_);
  Held held{root_ + "/" + session_prefix(item) + std::to_string(item.fence.value), {}};
  EZ_TRY(make_folders(held.folder));
  held.lock = lock_session(held.folder);
  salvaged.unlock();
  // Another worker may be looking through the folders, and a child has our locks until its exec.
  if (!held.lock.valid()) held.lock = wait_for_session(held.folder, Cancellation());
  if (!held.lock.valid()) return Error(Code::IoFailed, "another process holds " + held.folder);
  const std::string path = held.folder + "/lease.json";
  const Value lease(Value::Map{{"worker", worker_},
                               {"server", server_},
                               {"lives", read_session_record(path).int_or("lives", 0) + 1},
                               {"item", to_json(item)}});
  EZ_TRY(write_session_file(held.folder, "lease.json", to_json(lease)));
  EZ_TRY(sync_folder(root_));
  const std::lock_guard lock(mutex_);
  held_[item.fence] = std::move(held);
  return {};
}

void SessionStore::close(Fence fence, bool delivered) {
  std::unique_lock lock(mutex_);
  const auto held = held_.extract(fence);
  lock.unlock();
  if (held.empty()) return;
  ::unlink((held.mapped().folder + "/lease.json").c_str());
  if (delivered) (void)remove_tree(held.mapped().folder);
}

std::string SessionStore::folder_of(Fence fence) {
  const std::lock_guard lock(mutex_);
  const auto found = held_.find(fence);
  return found == held_.end() ? "" : found->second.folder;
}

Status SessionStore::make_durable(Fence fence, const std::string& workspace, Transcript& transcript) {
  if (folder_of(fence).empty()) return {};
  EZ_TRY(transcript.make_durable());
  for (const char* folder : {"/ez", "", "/.."}) EZ_TRY(sync_folder(workspace + folder));
  return {};
}

std::optional<KeptSession> SessionStore::find(const protocol::WorkItem& item, bool of_lost_leases) {
  const std::string own = folder_of(item.fence);
  if (own.empty()) return std::nullopt;
  std::optional<KeptSession> newest = read_kept_session(own);
  const std::lock_guard salvaged(salvage_mutex_);
  std::vector<Held> unused = lock_unused(session_prefix(item));
  const std::size_t unwanted = of_lost_leases ? 0 : unused.size();
  for (const Value& earlier : list_at(item.conversation, "earlier_runs")) {
    const std::string prefix =
        session_prefix(earlier.string_or("run", ""), earlier.string_or("traceparent", ""), item.task);
    for (Held& each : lock_unused(prefix)) unused.push_back(std::move(each));
  }
  for (std::size_t i = 0; i < unused.size(); ++i) {
    const Held& each = unused[i];
    auto kept = i >= unwanted ? read_kept_session(each.folder) : std::nullopt;
    if (kept && (!newest || kept->state.int_or("attempt", 0) > newest->state.int_or("attempt", 0))) {
      newest = std::move(kept);
      if (!save(item.fence, newest->state, &newest->files).ok()) continue;
    }
    (void)remove_tree(each.folder);
  }
  return newest;
}

Status SessionStore::save(Fence fence, const Value& state, const std::string* files) {
  const std::string folder = folder_of(fence);
  return folder.empty() ? Status() : write_kept_session(folder, state, files);
}

std::optional<KeptSession> SessionStore::find_stopped(const protocol::WorkItem& item, const Value& run,
                                                      const Cancellation& cancel) const {
  for (const std::string& folder :
       folders(session_prefix(run.string_or("run", ""), run.string_or("traceparent", ""), item.task))) {
    const UniqueFd lock = wait_for_session(folder, cancel);
    auto kept = lock.valid() ? read_kept_session(folder) : std::nullopt;
    if (kept && kept->state.int_or("attempt", 0) == run.int_or("attempt", 0)) return kept;
  }
  return std::nullopt;
}

Result<ReviewFolder> SessionStore::open_review(const std::string& key, const Cancellation& cancel) const {
  const std::string folder = root_ + "/review-" + sha256_hex(key).substr(0, 32);
  EZ_TRY(make_folders(folder));
  UniqueFd lock = wait_for_session(folder, cancel);
  if (!lock.valid()) return Error(Code::IoFailed, "an equal review is under way");
  return ReviewFolder(folder, std::move(lock));
}

}  // namespace ez::agents
