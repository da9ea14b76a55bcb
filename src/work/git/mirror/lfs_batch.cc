#include "git/mirror/lfs_batch.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <thread>

#include "base/json.h"
#include "git/mirror/bare.h"
#include "git/workspace/linked_content.h"
#include "http/message.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kLfsBatchFiles = 100;
constexpr std::size_t kLfsThreads = 8;
constexpr int kLfsTries = 3;  // of a batch that moves nothing
constexpr std::chrono::milliseconds kLfsPause{500};
constexpr const char* kLfsMediaType = "application/vnd.git-lfs+json";

Error lfs_error(const std::string& who, std::int64_t status, const Value& said) {
  std::string words(said.string_or("message", "").substr(0, 300));
  std::erase_if(words, [](unsigned char c) { return c < ' ' || c > '~'; });
  const bool passing = status >= 500 || status == 408 || status == 429;
  return Error(passing ? Code::RemoteUnreachable : Code::RemoteRefused,
               who + ": [" + std::to_string(status) + "] " + words);
}

// The body of a successful answer; null when it is no JSON.
Result<Value> lfs_answer(GuardedHttp& http, GuardedCall call) {
  EZ_ASSIGN(const GuardedAnswer answer, http.send(std::move(call)));
  const auto parsed = parse_json(answer.body);
  const Value body = parsed.ok() ? *parsed : Value();
  if (answer.status / 100 == 2) return body;
  return lfs_error("large files (LFS) at " + answer.origin, answer.status, body);
}

// With a `message` it is a call of the API, otherwise one that moves bytes.
GuardedCall lfs_call(const Value& action, const Value& message = {}) {
  GuardedCall call{std::string(action.string_or("href", ""))};
  if (!message.is_null()) {
    call.body = to_json(message);
    call.headers = {{"Accept", kLfsMediaType}, {"Content-Type", kLfsMediaType}};
  }
  const Value* headers = action.find("header");
  if (headers == nullptr || !headers->is_map()) return call;
  for (const auto& header : headers->as_map()) {
    if (!header.second.is_string()) continue;
    std::erase_if(call.headers, [&](const auto& own) { return http::same_name(own.first, header.first); });
    call.headers.emplace_back(header.first, header.second.as_string());
  }
  return call;
}

const Value* lfs_action(const Value& object, std::string_view name) {
  const Value* actions = object.find("actions") != nullptr ? object.find("actions") : object.find("_links");
  const Value* action = actions == nullptr ? nullptr : actions->find(name);
  return action != nullptr && action->is_map() ? action : nullptr;
}

Status download_large(const Git& git, GuardedHttp& http, GuardedCall call, const std::string& id) {
  std::string path = large_files_folder(git) + "/download-XXXXXX";
  const UniqueFd file(::mkostemp(path.data(), O_CLOEXEC));
  if (!file.valid()) return system_error(Code::IoFailed, Code::DiskFull, "create " + path, errno);
  ::unlink(path.c_str());
  call.download = file.get();
  EZ_TRY(lfs_answer(http, std::move(call)));
  Status kept = keep_large_file(git, id, file.get());
  if (kept.ok() || kept.error().code() != Code::BlobMismatch) return kept;
  return Error(Code::RemoteUnreachable, kept.error().message());
}

Status move_large(const LfsTransfer& transfer, GuardedHttp& http, const Value& object, const std::string& id,
                  std::int64_t size) {
  if (const Value* error = object.find("error"); error != nullptr && !error->is_null())
    return lfs_error("the large file " + id, error->int_or("code", 0), *error);
  const Value* action = lfs_action(object, transfer.upload ? "upload" : "download");
  if (action == nullptr && transfer.upload) return {};  // the host has it
  if (action == nullptr) return Error(Code::RemoteRefused, "the host gives no link to the large file " + id);
  GuardedCall call = lfs_call(*action);
  call.size = size;
  call.is_signed = object.bool_or("authenticated", false);
  if (!transfer.upload) return download_large(transfer.git, http, std::move(call), id);
  const UniqueFd file(::open(large_file_path(transfer.git, id).c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) return system_error(Code::IoFailed, Code::IoFailed, "open the large file " + id, errno);
  call.upload = file.get();
  EZ_TRY(lfs_answer(http, std::move(call)));
  if (const Value* verify = lfs_action(object, "verify"))
    EZ_TRY(lfs_answer(http, lfs_call(*verify, Value::Map{{"oid", id}, {"size", size}})));
  return {};
}

// What the host says of each of the first files, by SHA-256.
Result<std::vector<std::pair<std::string, Value>>> ask_for_batch(const LfsTransfer& transfer,
                                                                 const LargeFiles& files) {
  Value::List asked;
  for (auto file = files.begin(); file != files.end() && asked.size() < kLfsBatchFiles; ++file)
    asked.emplace_back(Value::Map{{"oid", file->first}, {"size", file->second}});
  EZ_ASSIGN(const Value endpoint, transfer.endpoint());
  GuardedCall call = lfs_call(endpoint, Value::Map{{"operation", transfer.upload ? "upload" : "download"},
                                                   {"transfers", Value::List{"basic"}},
                                                   {"objects", asked}});
  call.url += call.url.ends_with('/') ? "objects/batch" : "/objects/batch";
  GuardedHttp http(transfer.hosts, transfer.stopping);
  EZ_ASSIGN(const Value answer, lfs_answer(http, std::move(call)));
  const Value* objects = answer.find("objects");
  if (objects == nullptr || !objects->is_list())
    return Error(Code::RemoteRefused, "the host does not answer as a server of large files (LFS) does");
  std::vector<std::pair<std::string, Value>> told;
  for (const Value& one : asked) {
    const std::string id(one.string_or("oid", ""));
    const auto found = std::ranges::find_if(
        objects->as_list(), [&id](const Value& object) { return object.string_or("oid", "") == id; });
    told.emplace_back(id, found == objects->as_list().end() ? Value() : *found);
  }
  return told;
}

// Takes those that it has moved out of `files`.
Status move_batch(const LfsTransfer& transfer, LargeFiles& files) {
  EZ_ASSIGN(const auto told, ask_for_batch(transfer, files));
  std::vector<std::optional<Status>> outcomes(told.size());
  std::atomic<std::size_t> next{0};
  const auto work = [&] {
    GuardedHttp http(transfer.hosts, transfer.stopping);
    for (std::size_t i = next++; i < told.size(); i = next++) {
      const Status moved = move_large(transfer, http, told[i].second, told[i].first, files.at(told[i].first));
      outcomes[i] = moved;
      if (!moved.ok()) next = told.size();
    }
  };
  std::vector<std::jthread> threads;
  for (std::size_t i = 0; i < std::min(kLfsThreads, told.size()); ++i) threads.emplace_back(work);
  threads.clear();
  Status first;
  for (std::size_t i = 0; i < told.size(); ++i) {
    const std::optional<Status>& outcome = outcomes[i];
    if (outcome && outcome->ok()) files.erase(told[i].first);
    if (outcome && first.ok()) first = *outcome;
  }
  return first;
}

}  // namespace

Status transfer_large_files(const LfsTransfer& transfer, LargeFiles files) {
  EZ_TRY(make_folders(large_files_folder(transfer.git)));
  const auto until = std::chrono::steady_clock::now() + kLongestTransfer;
  for (int failures = 0; !files.empty();) {
    if (std::chrono::steady_clock::now() > until)
      return Error(Code::RemoteUnreachable, "the transfer of large files takes too long");
    const std::size_t before = files.size();
    Status moved = move_batch(transfer, files);
    // After any progress the rest is asked for again: its links may have expired meanwhile.
    if (files.size() < before) {
      failures = 0;
    } else if (!moved.ok() && (moved.error().code() != Code::RemoteUnreachable || ++failures == kLfsTries ||
                               transfer.stopping.wait_for(kLfsPause * failures))) {
      return moved;
    }
  }
  return {};
}

}  // namespace ez::agents
