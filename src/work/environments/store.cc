#include "environments/store.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <thread>

#include "base/json.h"

namespace ez::environments {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;

constexpr std::string_view kLock = ".lock";
constexpr std::string_view kNew = ".new";        // being made
constexpr std::string_view kGone = ".gone";      // being removed
constexpr std::string_view kFailed = ".failed";  // what the last try said
constexpr std::string_view kRecord = "/environment.json";
constexpr std::size_t kMaxKeyBytes = 100;
constexpr std::size_t kMaxRecordBytes = 64 * 1024;
constexpr std::int64_t kRemindMs = 30'000;
constexpr milliseconds kFirstPause{2};
constexpr milliseconds kLongestPause{100};

Error io_error(const std::string& what) { return system_error(Code::IoFailed, Code::DiskFull, what, errno); }

Status check_key(const std::string& key) {
  const bool good =
      !key.empty() && key.size() <= kMaxKeyBytes && std::all_of(key.begin(), key.end(), [](unsigned char c) {
        return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || c == '-';
      });
  if (good) return {};
  return Error(Code::EnvironmentNotFound, "\"" + key.substr(0, kMaxKeyBytes) + "\" is no key");
}

std::string read_text(const std::string& path) {
  std::string text(kMaxRecordBytes, '\0');
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  const ssize_t got = file.valid() ? ::read(file.get(), text.data(), text.size()) : 0;
  text.resize(got > 0 ? static_cast<std::size_t>(got) : 0);
  return text;
}

Status write_text(const std::string& path, const std::string& text) {
  std::ofstream file(path, std::ios::trunc);
  file << text;
  file.close();
  return file.good() ? Status() : Status(io_error("write of " + path));
}

std::int64_t milliseconds_of(const timespec& time) {
  return static_cast<std::int64_t>(time.tv_sec) * 1000 + time.tv_nsec / 1'000'000;
}

std::int64_t now_ms() {
  timespec now{};
  ::clock_gettime(CLOCK_REALTIME, &now);
  return milliseconds_of(now);
}

// What was written is on the disk before the environment counts as made: it is never written again, and an
// empty file in it would break every attempt after a power failure.
Status settle(const std::string& folder) {
  const UniqueFd file(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!file.valid() || ::syncfs(file.get()) != 0) return io_error("sync of " + folder);
  return {};
}

}  // namespace

std::string EnvironmentStore::path_of(const std::string& key, std::string_view ending) const {
  return options_.root + "/" + key + std::string(ending);
}

// Nullopt: somebody else holds it. What is locked is the file of that name, not one that was removed
// meanwhile.
Result<std::optional<UniqueFd>> EnvironmentStore::lock(const std::string& key, Want want) const {
  const std::string path = path_of(key, kLock);
  while (true) {
    UniqueFd file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0644));
    if (!file.valid()) return io_error("open of " + path);
    if (::flock(file.get(), (want == Want::kUse ? LOCK_SH : LOCK_EX) | LOCK_NB) != 0) {
      if (errno == EINTR) continue;
      if (errno == EWOULDBLOCK) return std::optional<UniqueFd>();
      return io_error("lock of " + path);
    }
    struct stat opened {};
    struct stat named {};
    if (::fstat(file.get(), &opened) == 0 && ::lstat(path.c_str(), &named) == 0 &&
        opened.st_ino == named.st_ino)
      return std::optional(std::move(file));
  }
}

// Nullopt: it is not there, or on its way out.
std::optional<HeldEnvironment> EnvironmentStore::use(const std::string& key) {
  std::error_code ignored;
  if (!fs::exists(path_of(key, kRecord), ignored)) return std::nullopt;
  auto held = lock(key, Want::kUse);
  if (!held.ok() || !*held || !fs::exists(path_of(key, kRecord), ignored)) return std::nullopt;
  ::futimens((*held)->get(), nullptr);
  HeldEnvironment environment;
  environment.key_ = key;
  environment.folder_ = path_of(key);
  environment.lock_ = std::move(**held);
  return environment;
}

std::optional<HeldEnvironment> EnvironmentStore::find(const std::string& key) {
  return check_key(key).ok() ? use(key) : std::nullopt;
}

std::vector<std::string> EnvironmentStore::keys_ending(std::string_view ending) const {
  std::vector<std::pair<std::int64_t, std::string>> by_use;
  std::error_code failed;
  for (fs::directory_iterator it(options_.root, failed), end; !failed && it != end; it.increment(failed)) {
    std::string key = it->path().filename().string();
    if (!key.ends_with(ending) || !check_key(key).ok()) continue;
    struct stat info {};
    const bool used = ::stat(path_of(key, kLock).c_str(), &info) == 0;
    by_use.emplace_back(used ? -milliseconds_of(info.st_mtim) : 0, std::move(key));
  }
  std::sort(by_use.begin(), by_use.end());
  std::vector<std::string> keys;
  keys.reserve(by_use.size());
  for (auto& entry : by_use) keys.push_back(std::move(entry.second));
  return keys;
}

Result<HeldEnvironment> EnvironmentStore::get(const Request& request) {
  EZ_TRY(check_key(request.key));
  std::error_code failed;
  fs::create_directories(options_.root, failed);
  if (failed) return system_error(Code::IoFailed, Code::DiskFull, options_.root, failed.value());
  const std::int64_t began = now_ms();
  milliseconds pause = kFirstPause;
  bool is_new = false;
  bool told = false;
  std::int64_t remind_at = began + kRemindMs;
  while (true) {
    if (auto held = use(request.key)) {
      held->is_new_ = is_new;
      return std::move(*held);
    }
    if (request.cancelled && request.cancelled())
      return Error(Code::TaskCancelled, "cancelled while its environment was prepared");
    EZ_ASSIGN(std::optional<UniqueFd> alone, lock(request.key, Want::kMake));
    if (!alone) {
      if (!told && request.tell) request.tell("the environment is being prepared for another task; waiting");
      told = true;
      if (request.tell && now_ms() >= remind_at) {
        request.tell("still waiting for the environment, after " + std::to_string((now_ms() - began) / 1000) +
                     " s");
        remind_at = now_ms() + kRemindMs;
      }
      std::this_thread::sleep_for(pause);
      pause = std::min(pause * 2, kLongestPause);
      continue;
    }
    if (fs::exists(path_of(request.key, kRecord), failed)) continue;
    if (told) {
      if (const auto error = failed_since(request, began)) return *error;
    }
    EZ_TRY(make(request));
    is_new = true;
  }
}

// Under the exclusive lock.
Status EnvironmentStore::make(const Request& request) {
  const std::string folder = path_of(request.key, kNew);
  EZ_TRY(options_.remove(folder));
  if (::mkdir(folder.c_str(), 0755) != 0) return io_error("creation of " + folder);
  const std::int64_t began = now_ms();
  const auto fill = [&]() -> Status {
    EZ_TRY(request.make(folder));
    Value record{Value::Map{}};
    record.set("title", request.title.substr(0, kMaxTitleBytes));
    record.set("group", request.group);
    record.set("bytes", static_cast<std::int64_t>(options_.measure(folder)));
    record.set("made_ms", now_ms());
    record.set("took_ms", now_ms() - began);
    EZ_TRY(write_text(folder + std::string(kRecord), to_json(record)));
    EZ_TRY(settle(folder));
    if (::rename(folder.c_str(), path_of(request.key).c_str()) != 0) return io_error("rename of " + folder);
    return {};
  };
  const Status filled = fill();
  if (!filled.ok()) {
    Value said{Value::Map{}};
    said.set("failed_ms", now_ms());  // the time of a file comes from a coarser clock
    said.set("source", request.source);
    said.set("code", std::string(filled.error().name()));
    said.set("message", filled.error().message().substr(0, kMaxFailureBytes));
    [[maybe_unused]] const Status best_effort = write_text(path_of(request.key, kFailed), to_json(said));
    [[maybe_unused]] const Status gone = options_.remove(folder);
    return filled;
  }
  ::unlink(path_of(request.key, kFailed).c_str());
  remove_superseded();
  keep_budget(request.key);
  return {};
}

// Who waited for a try that failed gets its error instead of another try.
std::optional<Error> EnvironmentStore::failed_since(const Request& request, std::int64_t since_ms) const {
  const auto said = parse_json(read_text(path_of(request.key, kFailed)));
  if (!said.ok() || said->int_or("failed_ms", 0) < since_ms ||
      said->string_or("source", "") != request.source)
    return std::nullopt;
  const CodeInfo* code = find_code(said->string_or("code", ""));
  if (code == nullptr || code->code == Code::TaskCancelled) return std::nullopt;
  return Error(code->code, std::string(said->string_or("message", "")));
}

std::vector<EnvironmentEntry> EnvironmentStore::list() const {
  std::vector<EnvironmentEntry> entries;
  std::error_code failed;
  for (fs::directory_iterator it(options_.root, failed), end; !failed && it != end; it.increment(failed)) {
    const std::string key = it->path().filename().string();
    struct stat info {};
    if (!check_key(key).ok() || ::stat(path_of(key, kRecord).c_str(), &info) != 0) continue;
    const auto record = parse_json(read_text(path_of(key, kRecord)));
    if (!record.ok()) continue;
    EnvironmentEntry entry;
    entry.key = key;
    entry.title = record->string_or("title", "");
    entry.group = record->string_or("group", "");
    entry.bytes = static_cast<std::uint64_t>(std::max<std::int64_t>(0, record->int_or("bytes", 0)));
    entry.made_ms = record->int_or("made_ms", 0);
    entry.took_ms = record->int_or("took_ms", 0);
    entry.used_ms = ::stat(path_of(key, kLock).c_str(), &info) == 0 ? milliseconds_of(info.st_mtim) : 0;
    const auto alone = lock(key, Want::kMake);
    entry.in_use = alone.ok() && !*alone;
    entries.push_back(std::move(entry));
  }
  std::sort(entries.begin(), entries.end(), [](const EnvironmentEntry& a, const EnvironmentEntry& b) {
    return a.used_ms != b.used_ms ? a.used_ms > b.used_ms : a.key < b.key;
  });
  return entries;
}

Status EnvironmentStore::remove(const std::string& key) {
  EZ_TRY(check_key(key));
  std::error_code ignored;
  if (!fs::exists(path_of(key), ignored))
    return Error(Code::EnvironmentNotFound, "there is no environment " + key);
  EZ_ASSIGN(const std::optional<UniqueFd> alone, lock(key, Want::kMake));
  if (!alone) return Error(Code::EnvironmentInUse, "the environment " + key + " is in use");
  const std::string aside = path_of(key, kGone);
  EZ_TRY(options_.remove(aside));
  if (::rename(path_of(key).c_str(), aside.c_str()) != 0) return io_error("removal of " + path_of(key));
  const Status gone = options_.remove(aside);
  ::unlink(path_of(key, kLock).c_str());
  return gone;
}

void EnvironmentStore::sweep() {
  std::error_code failed;
  std::vector<std::string> keys;
  for (fs::directory_iterator it(options_.root, failed), end; !failed && it != end; it.increment(failed)) {
    const std::string name = it->path().filename().string();
    for (const std::string_view ending : {kNew, kGone, kFailed}) {
      if (name.ends_with(ending)) keys.push_back(name.substr(0, name.size() - ending.size()));
    }
  }
  for (const std::string& key : keys) {
    if (!check_key(key).ok()) continue;
    const auto alone = lock(key, Want::kMake);
    if (!alone.ok() || !*alone) continue;  // somebody is at it
    for (const std::string_view ending : {kNew, kGone, kFailed})
      [[maybe_unused]] const Status best_effort = options_.remove(path_of(key, ending));
    if (!fs::exists(path_of(key), failed)) ::unlink(path_of(key, kLock).c_str());
  }
  remove_superseded();
}

std::uint64_t EnvironmentStore::remove_superseded() {
  std::vector<EnvironmentEntry> entries = list();
  const auto last_need = [](const EnvironmentEntry& one) { return std::max(one.used_ms, one.made_ms); };
  std::ranges::stable_sort(entries, std::greater(), last_need);
  std::map<std::string, std::set<std::string>> kept;
  std::uint64_t bytes = 0;
  for (const EnvironmentEntry& entry : entries) {
    std::set<std::string>& newer = kept[entry.group];
    const std::string shared = entry.key.substr(entry.key.rfind('-') + 1);
    if (newer.size() < kKeptOfGroup) newer.insert(shared);
    if (entry.group.empty() || newer.contains(shared) || now_ms() - last_need(entry) < options_.grace.count())
      continue;
    if (remove(entry.key).ok()) bytes += entry.bytes;
  }
  return bytes;
}

void EnvironmentStore::keep_budget(const std::string& newest) {
  std::vector<EnvironmentEntry> entries = list();
  std::uint64_t bytes = 0;
  for (const EnvironmentEntry& entry : entries) bytes += entry.bytes;
  for (auto oldest = entries.rbegin(); oldest != entries.rend() && bytes > options_.budget_bytes; ++oldest) {
    if (oldest->key == newest || oldest->in_use || !remove(oldest->key).ok()) continue;
    bytes -= oldest->bytes;
  }
}

}  // namespace ez::environments
