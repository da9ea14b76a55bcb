#include "base/credential.h"

#include <sys/stat.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>

#include "base/clock.h"
#include "base/input_file.h"
#include "base/utf16.h"

namespace ez {
namespace {

std::atomic<void (*)(const Error&)> report_unusable_credential{nullptr};

// What changes when a file is written, replaced or given another mode. All zero for a missing file.
struct CredentialStamp {
  dev_t device = 0;
  ino_t inode = 0;
  off_t size = 0;
  std::int64_t changed_ms = 0;
  bool regular = false;

  bool operator==(const CredentialStamp&) const = default;

  static CredentialStamp of(const std::string& path) {
    struct stat facts {};
    if (::stat(path.c_str(), &facts) != 0) return {};
    return {facts.st_dev, facts.st_ino, facts.st_size, facts.st_ctime * 1000, S_ISREG(facts.st_mode)};
  }
};

}  // namespace

class Credential::File {
 public:
  File(std::string path, Reader reader) : path_(std::move(path)), reader_(std::move(reader)) {}

  [[nodiscard]] const std::string& path() const { return path_; }

  Result<std::string> read() {
    const std::lock_guard lock(mutex_);
    if (good_ && piped_) return *good_;
    const CredentialStamp stamp = CredentialStamp::of(path_);
    if (good_ && settled_ && stamp == stamp_) return *good_;
    const bool changed = stamp != stamp_;
    stamp_ = stamp;
    // File times are coarse: a second write soon after the first may leave the same stamp.
    constexpr std::int64_t kCoarsestTimeMs = 2000;
    const bool old = system_clock().now_ms() - stamp.changed_ms > kCoarsestTimeMs;
    Result<std::string> fresh = good_ && !stamp.regular
                                    ? Error(Code::IoFailed, path_ + " is missing or is not a regular file")
                                    : reader_(path_);
    settled_ = old && fresh.ok();
    if (fresh.ok()) {
      good_ = *fresh;
      piped_ = stamp.inode != 0 && !stamp.regular;
      return fresh;
    }
    if (!good_) return fresh;
    if (const auto report = report_unusable_credential.load(); report != nullptr && changed)
      report(fresh.error());
    return *good_;
  }

 private:
  const std::string path_;
  const Reader reader_;
  std::mutex mutex_;
  std::optional<std::string> good_;
  CredentialStamp stamp_;
  bool settled_ = false;
  bool piped_ = false;
};

Result<std::string> read_credential_text(const std::string& path) {
  EZ_ASSIGN(std::string text, read_input_file(path, kMaxSettingsFileBytes, Code::IoFailed));
  if (text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF"))
    text = from_utf16(text, text[0] == '\xFE');
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
  text.erase(text.find_last_not_of("\r\n") + 1);
  if (text.find_first_not_of(" \t\r\n") == std::string::npos)
    return Error(Code::IoFailed, path + " is empty", "Write the credential to that file.");
  return text;
}

Result<std::string> read_credential_line(const std::string& path) {
  EZ_ASSIGN(std::string text, read_credential_text(path));
  text.erase(0, text.find_first_not_of(" \t\r\n"));
  text.erase(text.find_last_not_of(" \t\r\n") + 1);
  if (std::any_of(text.begin(), text.end(), [](unsigned char c) { return c < ' ' || c == 0x7f; }))
    return Error(Code::IoFailed, path + " has more than one line, or control characters",
                 "The file must hold the credential and nothing else.");
  return text;
}

Result<Credential> Credential::open(std::string path, Reader reader) {
  Credential credential = in_file(std::move(path), std::move(reader));
  EZ_TRY(credential.read());
  return credential;
}

Credential Credential::in_file(std::string path, Reader reader) {
  Credential credential;
  if (!path.empty()) credential.file_ = std::make_shared<File>(std::move(path), std::move(reader));
  return credential;
}

Result<std::string> Credential::read() const { return file_ ? file_->read() : Result<std::string>(literal_); }

std::string Credential::value() const {
  auto current = read();
  return current.ok() ? std::move(*current) : std::string();
}

std::string Credential::path() const { return file_ ? file_->path() : std::string(); }

void on_unusable_credential(void (*report)(const Error& error)) { report_unusable_credential = report; }

}  // namespace ez
