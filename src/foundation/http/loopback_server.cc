#include "http/loopback_server.h"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>
#include <utility>

#include "base/random.h"
#include "http/server.h"
#include "security/authenticator.h"

namespace ez::http {
namespace {

constexpr std::uint64_t kMaxBody = 4 * 1024 * 1024;
constexpr std::size_t kMaxWaitingCalls = 64;  // calls; more are refused

}  // namespace

struct LoopbackServer::Impl {
  explicit Impl(Answer given) : answer(std::move(given)) {}

  ~Impl() {
    {
      const std::lock_guard lock(mutex);
      stopping = true;
      waiting.clear();
    }
    changed.notify_all();
    if (thread.joinable()) thread.join();
    server.reset();
  }

  Status start() {
    Router router;
    for (const Method method : {Method::kGet, Method::kPost, Method::kDelete}) {
      for (const char* pattern : {"/{a}", "/{a}/{b}", "/{a}/{b}/{c}"}) {
        Route route;
        route.method = method;
        route.pattern = pattern;
        route.body_limit = kMaxBody;
        route.handler = [this](Request& request, Responder responder) {
          take(request, std::move(responder));
        };
        router.add(std::move(route));
      }
    }
    ServerOptions options;
    options.max_connections = 64;
    // Its routes are open: what is behind them has a secret in the path or in the query.
    Gate gate(std::make_shared<security::TokenAuthenticator>(std::to_string(system_random().next())), {});
    EZ_ASSIGN(server, Server::start(std::move(options), std::move(router), std::move(gate)));
    thread = std::thread([this] { work(); });
    return {};
  }

  void take(Request& request, Responder responder) {
    LoopbackCall call;
    call.method = method_name(request.method);
    call.path = request.path;
    call.query = request.query.all();
    call.body = std::move(request.body);
    const std::lock_guard lock(mutex);
    if (stopping || waiting.size() >= kMaxWaitingCalls) {
      responder.problem(Error(Code::ServerBusy, "too many calls wait"));
      return;
    }
    waiting.emplace_back(std::move(call), std::move(responder));
    changed.notify_one();
  }

  void work() {
    std::unique_lock lock(mutex);
    while (true) {
      changed.wait(lock, [&] { return stopping || !waiting.empty(); });
      if (stopping) return;
      auto [call, responder] = std::move(waiting.front());
      waiting.pop_front();
      lock.unlock();
      LoopbackReply reply = answer(call);
      if (reply.body.empty()) {
        responder.empty(reply.status);
      } else {
        responder.bytes(reply.status, reply.content_type, std::move(reply.body));
      }
      lock.lock();
    }
  }

  const Answer answer;
  std::mutex mutex;
  std::condition_variable changed;
  std::deque<std::pair<LoopbackCall, Responder>> waiting;
  bool stopping = false;
  std::thread thread;
  std::unique_ptr<Server> server;
};

LoopbackServer::LoopbackServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
LoopbackServer::~LoopbackServer() = default;
std::uint16_t LoopbackServer::port() const { return impl_->server->port(); }

Result<std::unique_ptr<LoopbackServer>> LoopbackServer::start(Answer answer) {
  auto impl = std::make_unique<Impl>(std::move(answer));
  EZ_TRY(impl->start());
  return std::unique_ptr<LoopbackServer>(new LoopbackServer(std::move(impl)));
}

}  // namespace ez::http
