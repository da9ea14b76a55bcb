#include "git/remote/repository_client.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "base/json.h"
#include "git/mirror/bare.h"
#include "git/workspace/spool.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kFirstCallPause{100}, kLongestCallPause{3'000};
constexpr std::chrono::seconds kDownloadSilence{60};
constexpr std::chrono::seconds kPartingCall{3};  // for the work of an item that was cancelled

}  // namespace

bool is_passing_failure(const Error& error) {
  constexpr Code kPassing[] = {Code::ServerUnreachable, Code::OutcomeUnknown, Code::Overloaded,
                               Code::ServerBusy,        Code::RateLimited,    Code::ShuttingDown,
                               Code::NotLeader,         Code::RequestTimeout, Code::ClusterUnreachable,
                               Code::LogDiskFull};
  return std::find(std::begin(kPassing), std::end(kPassing), error.code()) != std::end(kPassing);
}

http::ClientRequest RepositoryClient::request_for(http::Method method, const std::string& target) const {
  http::ClientRequest request;
  request.method = method;
  request.target = "/v1/work/repository" + target;
  request.headers.emplace_back(protocol::kLeaseKeyHeader, key_);
  request.timeout = kPartingCall;
  if (cancel_.cancelled()) return request;
  request.timeout = kLongestTransfer;
  request.cancellation = &cancel_;
  return request;
}

Result<http::ClientAnswer> RepositoryClient::insist(const http::ClientRequest& request,
                                                    const std::function<void()>& begin) const {
  for (auto pause = kFirstCallPause;; pause = std::min(2 * pause, kLongestCallPause)) {
    if (begin) begin();
    auto answer = client_.send(request);
    if (answer.ok() || !is_passing_failure(answer.error()) || cancel_.wait_for(pause)) return answer;
  }
}

Result<protocol::RepositoryState> RepositoryClient::locate() const {
  EZ_ASSIGN(const auto answer, insist(request_for(http::Method::kGet, "")));
  return protocol::parse_repository_state(answer.body);
}

Result<protocol::RepositoryState> RepositoryClient::state(bool with_tags) const {
  EZ_ASSIGN(const auto answer, insist(request_for(http::Method::kGet, with_tags ? "/refs?tags=1" : "/refs")));
  return protocol::parse_repository_state(answer.body);
}

Status RepositoryClient::show_parts() const {
  EZ_TRY(insist(request_for(http::Method::kPost, "/parts")));
  return {};
}

Result<Value> RepositoryClient::incoming() const {
  EZ_ASSIGN(const auto answer, insist(request_for(http::Method::kPost, "/incoming")));
  return parse_json(answer.body);
}

Result<bool> RepositoryClient::land_merge(const Git& git, const Landing& landing) const {
  const auto ask = [&](const std::string& head, bool record_only) -> Result<Value> {
    auto call = request_for(http::Method::kPost, "/merge");
    call.body = to_json(Value(Value::Map{{"branch", landing.branch},
                                         {"before", landing.before},
                                         {"head", head},
                                         {"record_only", record_only}}));
    EZ_ASSIGN(const auto answer, insist(call));
    return parse_json(answer.body);
  };
  if (cancel_.cancelled()) return Error(Code::TaskCancelled, "cancelled before the branch was moved");
  const Result<Value> answer = ask(landing.head, false);
  const bool older_server = !answer.ok() && answer.error().code() == Code::EndpointNotFound;
  if (!older_server) {
    if (!answer.ok() && cancel_.cancelled())
      return Error(Code::TaskCancelled, "cancelled while the branch was moved");
    if (!answer.ok()) return answer.error();
    const std::string_view result = answer->string_or("result", "");
    if (result != "not_here") return result == "moved";
  }
  const RecordLanding record = [&](const std::string& head) -> Status {
    EZ_TRY(ask(head, true));
    return {};
  };
  EZ_ASSIGN(const FileLock lock, lock_branches(git));
  return land(git, landing, lock, older_server ? RecordLanding() : record);
}

Status RepositoryClient::download(http::ClientRequest request, bool is_pack, const UniqueFd& file) const {
  FetchAnswer answer;
  Status written;
  request.idle_timeout = kDownloadSilence;
  request.sink = [&](std::string_view piece) {
    const auto bytes = is_pack ? answer.take(piece) : Result<std::string>(std::string(piece));
    if (written.ok()) written = bytes.ok() ? append_bytes(file.get(), *bytes) : Status(bytes.error());
    return written.ok();
  };
  const auto begin = [&] {
    answer = FetchAnswer();
    if (::ftruncate(file.get(), 0) != 0 || ::lseek(file.get(), 0, SEEK_SET) != 0)
      written = system_error(Code::IoFailed, Code::DiskFull, "start of a transfer", errno);
  };
  EZ_TRY(insist(request, begin));
  return written;
}

Status RepositoryClient::fetch(std::string request, bool of_modules, const UniqueFd& pack) const {
  auto call =
      request_for(http::Method::kPost, of_modules ? "/git-upload-pack?modules=1" : "/git-upload-pack");
  call.content_type = "application/x-git-upload-pack-request";
  call.body = std::move(request);
  return download(std::move(call), true, pack);
}

Status RepositoryClient::push(const UniqueFd& request) const {
  auto call = request_for(http::Method::kPost, "/git-receive-pack");
  call.content_type = "application/x-git-receive-pack-request";
  call.body_file = spool_path(request);
  EZ_ASSIGN(const auto answer, client_.send(call));
  return read_push_report(answer.body);
}

Status RepositoryClient::put_objects(const UniqueFd& pack) const {
  auto call = request_for(http::Method::kPost, "/objects");
  call.content_type = "application/octet-stream";
  call.body_file = spool_path(pack);
  EZ_TRY(client_.send(call));
  return {};
}

Status RepositoryClient::get_large(const std::string& sha256, const UniqueFd& file) const {
  return download(request_for(http::Method::kGet, "/lfs/" + sha256), false, file);
}

Status RepositoryClient::put_large(const std::string& sha256, const std::string& path) const {
  auto call = request_for(http::Method::kPut, "/lfs/" + sha256);
  call.content_type = "application/octet-stream";
  call.body_file = path;
  EZ_TRY(insist(call));
  return {};
}

}  // namespace ez::agents
