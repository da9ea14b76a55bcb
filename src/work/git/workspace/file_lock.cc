#include "git/workspace/file_lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <condition_variable>
#include <filesystem>
#include <mutex>
#include <thread>
#include <utility>

namespace ez::agents {

namespace {

constexpr int kRenewalsPerSilence = 10;

// Whether the open file is still the one of that name: its last holder may have removed it meanwhile.
bool is_current(int fd, const std::string& path) {
  struct stat opened {};
  struct stat named {};
  return ::fstat(fd, &opened) == 0 && ::lstat(path.c_str(), &named) == 0 && opened.st_ino == named.st_ino &&
         opened.st_dev == named.st_dev;
}

// One at a time, by a lock on the folder: otherwise a late one would remove the file of the next holder.
void remove_if_current(int fd, const std::string& path) {
  const std::string folder = std::filesystem::path(path).parent_path().string();
  const UniqueFd turn(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (turn.valid() && ::flock(turn.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) return;
  if (is_current(fd, path)) ::unlink(path.c_str());
}

// How long the time of a lock's file has not changed.
class HolderSilence {
 public:
  std::chrono::nanoseconds look(const std::string& path) {
    // Time in which this process did not run does not count: the holder may have been stopped with it.
    constexpr std::chrono::nanoseconds kLongestStep = std::chrono::milliseconds(100);
    std::error_code failed;
    const auto renewed = std::filesystem::last_write_time(path, failed);
    const auto now = std::chrono::steady_clock::now();
    const std::chrono::nanoseconds step = now - std::exchange(looked_, now);
    if (failed || std::exchange(renewed_, renewed) != renewed) return silent_ = {};
    return silent_ += std::min(step, kLongestStep);
  }

 private:
  std::filesystem::file_time_type renewed_;
  std::chrono::steady_clock::time_point looked_;
  std::chrono::nanoseconds silent_{0};
};

}  // namespace

class FileLock::Renewal {
 public:
  Renewal(int fd, std::chrono::milliseconds pause) : thread_([this, fd, pause] { renew(fd, pause); }) {}
  ~Renewal() {
    {
      const std::lock_guard lock(mutex_);
      over_ = true;
    }
    ended_.notify_one();
    thread_.join();
  }

 private:
  void renew(int fd, std::chrono::milliseconds pause) {
    std::unique_lock lock(mutex_);
    while (!ended_.wait_for(lock, pause, [this] { return over_; })) ::futimens(fd, nullptr);
  }

  std::mutex mutex_;
  std::condition_variable ended_;
  bool over_ = false;
  std::thread thread_;
};

FileLock::FileLock(std::string path, UniqueFd file) : path_(std::move(path)), file_(std::move(file)) {}
FileLock::FileLock(FileLock&&) noexcept = default;
FileLock::~FileLock() = default;

FileLock& FileLock::operator=(FileLock&& other) noexcept {
  renewal_ = std::move(other.renewal_);
  file_ = std::move(other.file_);
  path_ = std::move(other.path_);
  return *this;
}

Result<FileLock> FileLock::acquire(const std::string& path, std::chrono::milliseconds wait) {
  return wait_for(path, wait, nullptr, {});
}

Result<FileLock> FileLock::acquire_revocable(const std::string& path, std::chrono::milliseconds wait,
                                             const Cancellation* cancel, std::chrono::milliseconds silence) {
  EZ_ASSIGN(FileLock lock, wait_for(path, wait, cancel, silence));
  ::futimens(lock.fd(), nullptr);
  lock.renewal_ = std::make_unique<Renewal>(lock.fd(), silence / kRenewalsPerSilence);
  return lock;
}

Result<FileLock> FileLock::wait_for(const std::string& path, std::chrono::milliseconds wait,
                                    const Cancellation* cancel, std::chrono::milliseconds silence) {
  const auto until = std::chrono::steady_clock::now() + wait;
  std::chrono::microseconds pause{500};
  // Those that wait long must not ask less often than those that have just come, or they starve.
  constexpr std::chrono::microseconds kMaxPause{4'000};
  UniqueFd file;
  HolderSilence holder;
  // flock has no time limit of its own, so ask again.
  while (true) {
    if (!file.valid()) {
      file = UniqueFd(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0644));
      if (!file.valid()) return system_error(Code::IoFailed, Code::DiskFull, "open of " + path, errno);
    }
    const bool locked = ::flock(file.get(), LOCK_EX | LOCK_NB) == 0;
    if (!locked && errno != EWOULDBLOCK && errno != EINTR)
      return system_error(Code::IoFailed, Code::DiskFull, "lock of " + path, errno);
    if (!locked && silence.count() > 0 && holder.look(path) >= silence) remove_if_current(file.get(), path);
    if (!is_current(file.get(), path)) {
      file.reset();
      holder = {};
    } else if (locked) {
      return FileLock(path, std::move(file));
    }
    if (cancel != nullptr && cancel->cancelled())
      return Error(Code::TaskCancelled, "cancelled while it waited for " + path);
    if (std::chrono::steady_clock::now() >= until) {
      return Error(Code::RepositoryBusy,
                   path + " was held for " + std::to_string(wait.count()) + " ms by another");
    }
    if (!file.valid()) continue;
    std::this_thread::sleep_for(pause);
    pause = std::min(pause * 2, kMaxPause);
  }
}

void FileLock::remove() {
  renewal_.reset();
  if (file_.valid()) remove_if_current(file_.get(), path_);
  file_.reset();
}

}  // namespace ez::agents
