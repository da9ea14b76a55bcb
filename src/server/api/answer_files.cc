#include "api/answer_files.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdlib>

#include "base/file_io.h"
#include "base/json.h"
#include "base/sha256.h"
#include "security/crypto/private_file.h"
#include "storage/files.h"
#include "telemetry/log.h"

namespace ez::api {
namespace {

constexpr std::chrono::hours kAnswerFileAge{24};
constexpr std::size_t kMaxWaitingAnswers = 16'384;
constexpr std::size_t kMaxWaitingAnswerBytes = 64 * 1024 * 1024;
constexpr std::string_view kAnswerContext = "answer";
constexpr std::size_t kMaxUnsyncedAnswers = 1'024;

void sync_answer_file(const std::filesystem::path& path) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) return;  // it is not needed any more
  const Status synced = ::fdatasync(file.get()) == 0 ? sync_folder(path.parent_path())
                                                     : Status(storage::file_error("fdatasync", path, errno));
  if (!synced.ok())
    EZ_LOG(kWarning, "models", "a kept answer is not synced", {"error", synced.error().to_string()});
}

}  // namespace

AnswerFiles::AnswerFiles(std::filesystem::path folder, const security::Keyring* data_keys)
    : folder_(std::move(folder)),
      data_keys_(data_keys),
      syncs_("ez-answers-sync", 1, kMaxUnsyncedAnswers, 1),
      disk_("ez-answers", 1, kMaxWaitingAnswers, 1) {}

std::map<Fence, AnswerFiles::Sealed> AnswerFiles::load(std::size_t room) const {
  std::map<Fence, Sealed> found;
  const auto oldest = std::filesystem::file_time_type::clock::now() - kAnswerFileAge;
  std::error_code failed;
  std::filesystem::directory_iterator entry(folder_, failed);
  for (; !failed && entry != std::filesystem::directory_iterator(); entry.increment(failed)) {
    auto bytes = security::read_private_file(entry->path(), room);
    if (!bytes.ok() || entry->last_write_time(failed) < oldest) {
      ::unlink(entry->path().c_str());
      continue;
    }
    room -= bytes->size();
    const std::string name = entry->path().filename();
    found[Fence{std::strtoull(name.c_str(), nullptr, 10)}][name] = std::move(*bytes);
  }
  return found;
}

std::string AnswerFiles::name_of(Fence fence, const std::string& digest) {
  return std::to_string(fence.value) + "-" + sha256_hex("name of " + digest);
}

std::optional<AnswerFiles::Answer> AnswerFiles::open(std::string sealed, const std::string& digest) const {
  Result<std::string> bytes = std::move(sealed);
  if (data_keys_ != nullptr) bytes = data_keys_->unseal(*bytes, kAnswerContext);
  if (bytes.ok()) bytes = security::master_key_of(digest)->unwrap(*bytes);
  if (!bytes.ok()) return std::nullopt;
  const std::size_t end = bytes->find('\n');
  const auto headers = parse_json(std::string_view(*bytes).substr(0, end));
  if (!headers.ok() || !headers->is_map()) return std::nullopt;
  Answer answer{{}, bytes->substr(end + 1)};
  for (const auto& header : headers->as_map())
    answer.headers.emplace_back(header.first, headers->string_or(header.first, ""));
  return answer;
}

Status AnswerFiles::write(const std::string& name, const std::string& digest, const Answer& answer) const {
  const Value headers(Value::Map(answer.headers.begin(), answer.headers.end()));
  EZ_ASSIGN(std::string sealed, security::master_key_of(digest)->wrap(to_json(headers) + "\n" + answer.body));
  if (data_keys_ != nullptr) sealed = data_keys_->seal(sealed, kAnswerContext);
  EZ_TRY(storage::make_folders(folder_));
  const std::string path = folder_ / name;
  const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!file.valid()) return storage::file_error("create", path, errno);
  return write_all(file.get(), sealed, path);
}

void AnswerFiles::save(const std::string& name, const std::string& digest, Answer answer) {
  const std::size_t size = answer.body.size();
  auto task = [this, name, digest, kept = std::move(answer)] {
    if (const Status written = write(name, digest, kept); written.ok()) {
      (void)syncs_.post([path = folder_ / name] { sync_answer_file(path); });
    } else {
      EZ_LOG(kWarning, "models", "an answer is kept in memory only", {"error", written.error().to_string()});
    }
    waiting_bytes_ -= kept.body.size();
  };
  if ((waiting_bytes_ += size) > kMaxWaitingAnswerBytes || !disk_.post(std::move(task)))
    waiting_bytes_ -= size;
}

void AnswerFiles::remove(const std::string& name) {
  (void)disk_.post([path = folder_ / name] { ::unlink(path.c_str()); });
}

}  // namespace ez::api
