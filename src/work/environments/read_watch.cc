#include "environments/read_watch.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>

namespace ez::environments {
namespace {

constexpr std::size_t kMaxWatchedEntries = 1'000'000;
constexpr std::size_t kMaxCreatedEntries = 100'000;
constexpr int kGatherMs = 2;  // between two reads of the queue, so that not each event wakes the thread

std::string path_below(const std::string& folder, std::string_view name) {
  return folder.empty() ? std::string(name) : folder + "/" + std::string(name);
}

}  // namespace

ReadWatch::ReadWatch(std::string tree, const std::string& marker) : tree_(std::move(tree)) {
  std::string problem = walk() ? watch(marker) : "the tree is too large or cannot be listed";
  if (!problem.empty()) {
    reads_.incomplete = std::move(problem);
    events_.reset();
    return;
  }
  thread_ = std::thread([this] {
    std::array<pollfd, 2> waiting{{{stop_.get(), POLLIN, 0}, {events_.get(), POLLIN, 0}}};
    while (waiting[0].revents == 0) {
      ::poll(waiting.data(), waiting.size(), -1);
      {
        const std::lock_guard lock(mutex_);
        drain();
      }
      ::poll(waiting.data(), 1, kGatherMs);
    }
  });
}

ReadWatch::~ReadWatch() { stop(); }

void ReadWatch::stop() {
  if (!thread_.joinable()) return;
  ::eventfd_write(stop_.get(), 1);
  thread_.join();
}

ReadWatch::Stamp ReadWatch::stamp_of(const struct stat& info) {
  return {info.st_ino, std::int64_t{info.st_ctim.tv_sec} * 1'000'000'000 + info.st_ctim.tv_nsec};
}

bool ReadWatch::walk() {
  namespace fs = std::filesystem;
  reads_.folders.emplace_back();
  std::error_code failed;
  std::size_t entries = 0;
  for (fs::recursive_directory_iterator it(tree_, failed), end; !failed && it != end; it.increment(failed)) {
    std::string path = it->path().string().substr(tree_.size() + 1);
    struct stat info {};
    if (++entries > kMaxWatchedEntries || ::lstat(it->path().c_str(), &info) != 0) return false;
    if (S_ISDIR(info.st_mode)) {
      reads_.folders.push_back(std::move(path));
    } else if (S_ISLNK(info.st_mode)) {
      std::error_code unreadable;
      reads_.links[path] = fs::read_symlink(it->path(), unreadable).string();
    } else if (path != ".git") {
      stamps_[path] = stamp_of(info);
    }
  }
  return !failed;
}

// What is wrong; empty: all folders are watched.
std::string ReadWatch::watch(const std::string& marker) {
  stop_ = UniqueFd(::eventfd(0, EFD_CLOEXEC));
  events_ = UniqueFd(::inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
  if (!stop_.valid() || !events_.valid()) return "inotify is refused (see fs.inotify.max_user_instances)";
  constexpr std::uint32_t kEvents = IN_OPEN | IN_ACCESS | IN_CREATE | IN_MOVED_TO | IN_ONLYDIR;
  constexpr const char* kNoWatch = "inotify cannot watch all folders (see fs.inotify.max_user_watches)";
  for (const std::string& folder : reads_.folders) {
    const int watched = ::inotify_add_watch(events_.get(), (tree_ + "/" + folder).c_str(), kEvents);
    if (watched < 0) return kNoWatch;
    watched_[watched] = folder;
  }
  marker_ = ::inotify_add_watch(events_.get(), marker.c_str(), IN_ACCESS);
  if (marker_ < 0) return kNoWatch;
  // Some file systems accept watches and report nothing.
  std::error_code failed;
  const std::filesystem::directory_iterator trial(tree_, failed);
  drain();
  return reads_.listed.erase("") == 1 ? "" : "this file system does not report reads";
}

void ReadWatch::drain() {
  std::array<char, 64 * 1024> bytes{};
  while (events_.valid()) {
    const ssize_t got = ::read(events_.get(), bytes.data(), bytes.size());
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return;
    for (std::size_t at = 0; at + sizeof(inotify_event) <= static_cast<std::size_t>(got);) {
      inotify_event event{};
      std::memcpy(&event, bytes.data() + at, sizeof event);
      const char* name = bytes.data() + at + sizeof event;
      take(event.wd, event.mask, std::string_view(name, ::strnlen(name, event.len)));
      at += sizeof event + event.len;
    }
  }
}

void ReadWatch::take(int watched, std::uint32_t mask, std::string_view name) {
  if ((mask & IN_Q_OVERFLOW) != 0)
    reads_.incomplete = "inotify lost events (see fs.inotify.max_queued_events)";
  if (watched == marker_ && (mask & IN_ACCESS) != 0 && !paused_) reads_.marker_read = true;
  const auto folder = watched_.find(watched);
  if (folder == watched_.end()) return;
  if ((mask & (IN_CREATE | IN_MOVED_TO)) != 0) {
    if (created_.size() < kMaxCreatedEntries) created_.insert(path_below(folder->second, name));
  } else if (paused_) {
    return;
  } else if (name.empty()) {
    if ((mask & IN_ACCESS) != 0) reads_.listed.insert(folder->second);
  } else if ((mask & (IN_OPEN | IN_ISDIR)) == IN_OPEN) {
    std::string path = path_below(folder->second, name);
    if (stamps_.contains(path)) reads_.files.insert(std::move(path));
  }
}

void ReadWatch::set_paused(bool paused) {
  const std::lock_guard lock(mutex_);
  drain();
  paused_ = paused;
}

std::optional<std::vector<std::string>> ReadWatch::created() {
  const std::lock_guard lock(mutex_);
  if (!reads_.incomplete.empty() || created_.size() >= kMaxCreatedEntries) return std::nullopt;
  return std::vector<std::string>(created_.begin(), created_.end());
}

Reads ReadWatch::finish() {
  stop();
  const std::lock_guard lock(mutex_);
  drain();
  events_.reset();
  // A file that is moved, or gets a hard link, is used without being opened under its own name.
  struct stat info {};
  for (const auto& [path, stamp] : stamps_) {
    if (::lstat((tree_ + "/" + path).c_str(), &info) != 0 || stamp_of(info) != stamp)
      reads_.files.insert(path);
  }
  for (const std::string& folder : reads_.folders) {
    if (::lstat((tree_ + "/" + folder).c_str(), &info) != 0 || !S_ISDIR(info.st_mode))
      reads_.listed.insert(folder);
  }
  return std::move(reads_);
}

}  // namespace ez::environments
