#include "checks/run/result_store.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "base/sha256.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kResultChecksumDigits = 64;

bool is_outdated_result(std::filesystem::file_time_type written) {
  return written < std::filesystem::file_time_type::clock::now() - kResultAge;
}

}  // namespace

ResultStore::ResultStore(std::string folder, ResultLimits limits)
    : folder_(std::move(folder)), limits_(limits), untrimmed_bytes_(limits.bytes) {}

std::string ResultStore::path_of(const std::string& key) const { return folder_ + "/" + sha256_hex(key); }

std::string ResultStore::find(const std::string& key) const {
  std::error_code absent;
  if (is_outdated_result(std::filesystem::last_write_time(path_of(key), absent))) return "";
  const auto file = read_file(path_of(key), limits_.bytes / 4 + kResultChecksumDigits);
  if (!file.ok() || file->size() < kResultChecksumDigits) return "";
  std::string bytes = file->substr(kResultChecksumDigits);
  if (!file->starts_with(sha256_hex(key + bytes))) bytes.clear();
  return bytes;
}

Status ResultStore::keep(const std::string& key, const std::string& bytes) {
  if (bytes.size() > limits_.bytes / 4) return Error(Code::PayloadTooLarge, "it is too large");
  EZ_TRY(make_folders(folder_));
  Status written = write_file(path_of(key), sha256_hex(key + bytes) + bytes, 0600);
  if ((untrimmed_bytes_ += std::max(bytes.size(), limits_.bytes / limits_.files)) >= limits_.bytes / 16) {
    untrimmed_bytes_ = 0;
    trim();
  }
  return written;
}

void ResultStore::forget(const std::string& key) const { ::unlink(path_of(key).c_str()); }

Result<FileLock> ResultStore::lock(const std::string& key, std::chrono::milliseconds wait,
                                   const Cancellation& cancel) const {
  EZ_TRY(make_folders(folder_));
  return FileLock::acquire_revocable(path_of(key) + ".lock", wait, &cancel);
}

void ResultStore::trim() const {
  std::error_code gone;
  std::vector<std::pair<std::filesystem::file_time_type, std::string>> files;
  for (const std::string& name : list_files(folder_, 10 * limits_.files).files) {
    const std::string path = folder_ + "/" + name;
    const auto written = std::filesystem::last_write_time(path, gone);
    if (!gone) files.emplace_back(written, path);
  }
  std::ranges::sort(files, std::greater{});
  std::uintmax_t bytes = 0, count = 0;
  for (const auto& [written, path] : files) {
    if (const std::uintmax_t size = std::filesystem::file_size(path, gone); !gone) bytes += size;
    if (++count > limits_.files || bytes > limits_.bytes || is_outdated_result(written))
      ::unlink(path.c_str());
  }
}

}  // namespace ez::agents::checks
