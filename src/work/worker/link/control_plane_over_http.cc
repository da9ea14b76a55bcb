#include "worker/link/control_plane_over_http.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "base/file_io.h"
#include "base/json.h"
#include "base/sha256.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kCallTimeout{30'000};
constexpr milliseconds kTransferTimeout{900'000};
constexpr std::chrono::hours kOutagePatience{1};
constexpr milliseconds kOutagePause{500};
constexpr std::size_t kExtraConnections = 8;
constexpr std::size_t kPiece = 256 * 1024;

// What cannot be read is no answer of a server of ours.
template <typename Reply>
Result<Reply> understood(Result<Reply> reply) {
  if (!reply.ok())
    return Error(Code::ServerUnreachable, "the server's answer cannot be read: " + reply.error().message());
  return reply;
}

class HttpLog final : public agents::LogPort {
 public:
  HttpLog(http::Client& client, const protocol::WorkItem& item)
      : client_(client),
        target_("/v1/runs/" + item.run + "/tasks/" + item.task + "/attempts/" + std::to_string(item.attempt) +
                "/logs"),
        fence_(item.fence) {}

  // By appending nothing: the role agent may not read logs.
  Result<std::uint64_t> size() override {
    EZ_ASSIGN(const http::ClientAnswer answer, post(0, ""));
    EZ_ASSIGN(const Value json, understood(parse_json(answer.body)));
    const std::int64_t size = json.int_or("size", -1);
    if (size < 0) return Error(Code::ServerUnreachable, "the server does not say how long the log is");
    return static_cast<std::uint64_t>(size);
  }

  Status append(std::uint64_t offset, std::string_view bytes) override {
    EZ_TRY(post(offset, bytes));
    return {};
  }

 private:
  Result<http::ClientAnswer> post(std::uint64_t offset, std::string_view bytes) {
    http::ClientRequest request;
    request.method = http::Method::kPost;
    request.target = target_ + "?fence=" + std::to_string(fence_.value) + "&offset=" + std::to_string(offset);
    request.body = bytes;
    request.content_type = "application/octet-stream";
    request.timeout = kCallTimeout;
    return client_.send(request);
  }

  http::Client& client_;
  const std::string target_;
  const Fence fence_;
};

class HttpControlPlane final : public agents::ControlPlane {
 public:
  explicit HttpControlPlane(std::unique_ptr<http::Client> client) : client_(std::move(client)) {}

  Result<agents::Registered> register_agent(const agents::Registration& registration) override {
    Value body(Value::Map{{"name", Value(registration.name)},
                          {"type", Value(registration.type)},
                          {"capabilities", Value(Value::List(registration.capabilities.begin(),
                                                             registration.capabilities.end()))},
                          {"capacity", Value(registration.capacity)}});
    if (registration.bids) body.set("bids", true);
    if (registration.merges) body.set("merges", true);
    if (registration.metered) body.set("metered", true);
    Value leases;
    for (const Fence fence : registration.leases) leases.push(static_cast<std::int64_t>(fence.value));
    if (!leases.is_null()) body.set("leases", std::move(leases));
    if (!registration.models.empty()) {
      body.set("models", Value::List(registration.models.begin(), registration.models.end()));
    }
    if (registration.own_account) {
      const auto& [at_once, shared] = registration.subscription;
      body.set("own_account", true);
      // Older servers refuse these two.
      if (at_once != config::kUsualSubscriptionAgents) body.set("subscription_agents", at_once);
      if (!shared.empty()) body.set("shared_with", Value::List(shared.begin(), shared.end()));
    }
    EZ_ASSIGN(const std::string text, post("/v1/agents", to_json(body), milliseconds(0)));
    EZ_ASSIGN(const Value answer, understood(parse_json(text)));
    return agents::Registered{std::string(answer.string_or("agent", "")),
                              answer.int_or("heartbeat_ms", 10'000),
                              std::string(answer.string_or("session", ""))};
  }

  Result<agents::WorkReply> work(const agents::WorkRequest& request) override {
    EZ_ASSIGN(const std::string answer,
              post("/v1/work", to_json(request), milliseconds(request.wait_ms), request.leaving));
    return understood(protocol::parse_work_reply(answer));
  }

  Result<agents::HeartbeatReply> heartbeat(const std::string& agent, const std::vector<Fence>& leases,
                                           std::int64_t wait_ms) override {
    EZ_ASSIGN(const std::string answer,
              post("/v1/agents/" + agent + "/heartbeat", to_json(protocol::HeartbeatRequest{leases, wait_ms}),
                   milliseconds(wait_ms)));
    return understood(protocol::parse_heartbeat_reply(answer));
  }

  std::unique_ptr<agents::LogPort> log_of(const protocol::WorkItem& item) override {
    return std::make_unique<HttpLog>(*client_, item);
  }

  void interrupt() override { waits_.cancel(); }
  void abandon_transfers() override { transfers_.cancel(); }

  Status fetch(const std::string& sha256, const std::string& path) override {
    return outlast_outage([&] { return fetch_once(sha256, path); });
  }

  Status fetch_once(const std::string& sha256, const std::string& path) {
    const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (fd < 0) return system_error(Code::IoFailed, Code::DiskFull, "create " + path, errno);
    Sha256 hash;
    Status written;
    http::ClientRequest request;
    request.target = "/v1/artifacts/" + sha256;
    request.idle_timeout = kCallTimeout;
    request.sink = [&](std::string_view piece) {
      hash.update(piece);
      written = write_all(fd, piece, path);
      return written.ok();
    };
    const auto answer = client_->send(request);
    ::close(fd);
    Status status = !answer.ok() ? Status(answer.error()) : written;
    if (status.ok() && hash.finish_hex() != sha256) {
      status =
          Error(Code::BlobDamaged, "the bytes of artifact " + sha256 + " that arrived do not have that hash");
    }
    if (!status.ok()) ::unlink(path.c_str());
    return status;
  }

  Result<protocol::ArtifactRef> store(const std::string& path) override {
    const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);  // may be a link of /proc/self/fd
    if (fd < 0) return system_error(Code::IoFailed, Code::IoFailed, "open " + path, errno);
    Sha256 hash;
    std::string piece(kPiece, '\0');
    std::int64_t size = 0;
    while (true) {
      const ssize_t got = ::read(fd, piece.data(), piece.size());
      if (got < 0 && errno == EINTR) continue;
      if (got < 0) {
        const Error error = system_error(Code::IoFailed, Code::IoFailed, "read " + path, errno);
        ::close(fd);
        return error;
      }
      if (got == 0) break;
      hash.update(std::string_view(piece).substr(0, static_cast<std::size_t>(got)));
      size += got;
    }
    ::close(fd);
    protocol::ArtifactRef ref;
    ref.sha256 = hash.finish_hex();
    ref.size = size;
    http::ClientRequest request;
    request.method = http::Method::kPut;
    request.target = "/v1/artifacts/" + ref.sha256;
    request.content_type = "application/octet-stream";
    request.timeout = kTransferTimeout;
    if (size > 0) request.body_file = path;
    const auto send = [&]() -> Status {
      EZ_TRY(client_->send(request));
      return {};
    };
    EZ_TRY(outlast_outage(send));
    return ref;
  }

 private:
  // Work does not fail because the server is being started again, or its cluster elects a leader.
  Status outlast_outage(const std::function<Status()>& transfer) {
    const auto until = std::chrono::steady_clock::now() + kOutagePatience;
    while (true) {
      const Status done = transfer();
      if (done.ok()) return done;
      const Code code = done.error().code();
      const bool away = code == Code::ServerUnreachable || code == Code::OutcomeUnknown ||
                        code == Code::ShuttingDown || code == Code::NotLeader;
      if (!away || std::chrono::steady_clock::now() > until || transfers_.wait_for(kOutagePause)) return done;
    }
  }

  // Calls that wait at the server, and that of a worker that is leaving, end with interrupt(); others run to
  // their end.
  Result<std::string> post(const std::string& target, std::string body, milliseconds wait,
                           bool leaving = false) {
    http::ClientRequest request;
    request.method = http::Method::kPost;
    request.target = target;
    request.body = std::move(body);
    request.timeout = (leaving ? kLeaveWait : kCallTimeout) + wait;
    if (wait.count() > 0 || leaving) request.cancellation = &waits_;
    EZ_ASSIGN(http::ClientAnswer answer, client_->send(request));
    return std::move(answer.body);
  }

  Cancellation waits_;
  Cancellation transfers_;
  const std::unique_ptr<http::Client> client_;
};

}  // namespace

Result<std::unique_ptr<agents::ControlPlane>> control_plane_over_http(http::ClientOptions options,
                                                                      std::int64_t capacity) {
  options.max_connections = static_cast<std::size_t>(capacity) * 2 + kExtraConnections;
  EZ_ASSIGN(auto client, http::Client::create(std::move(options)));
  return std::unique_ptr<agents::ControlPlane>(std::make_unique<HttpControlPlane>(std::move(client)));
}

}  // namespace ez::agents
