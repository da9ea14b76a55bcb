#include "http/web.h"

#include <algorithm>
#include <utility>

#include "http/web_tls.h"

namespace ez::http {
namespace {

constexpr std::size_t kMaxServers = 256;  // of one worker's life; more are refused

}  // namespace

Web::Web(std::string user_agent, std::size_t calls) : user_agent_(std::move(user_agent)), calls_(calls) {}
Web::~Web() = default;

void Web::set_guard(AddressGuard guard) {
  guarded_ = std::make_unique<Web>(user_agent_, calls_);
  guarded_->guard_ = std::move(guard);
}

Result<WebAnswer> Web::send(const WebRequest& request) {
  constexpr std::string_view kScheme = "http://";
  if (request.url.starts_with("https://")) {
    EZ_ASSIGN(SecureWeb * secure, secure_web());
    return secure->send(request, guard_);
  }
  if (!request.url.starts_with(kScheme))
    return Error(Code::InvalidArgument, request.url + ": only http:// and https:// addresses can be called");
  const std::size_t slash = std::min(request.url.find('/', kScheme.size()), request.url.size());
  EZ_ASSIGN(Client * client, client_for(request.url.substr(0, slash)));
  ClientRequest call;
  call.method = parse_method(request.method);
  if (call.method == Method::kOther) return Error(Code::InvalidArgument, "the method " + request.method);
  call.target = slash == request.url.size() ? "/" : request.url.substr(slash);
  call.headers = request.headers;
  call.body = request.body;
  call.content_type = request.content_type;
  call.timeout = request.timeout;
  call.idle_timeout = request.idle_timeout;
  call.sink = request.sink;
  call.max_answer_bytes = request.max_answer_bytes;
  call.cancellation = request.cancel;
  call.any_status = true;
  EZ_ASSIGN(ClientAnswer answer, client->send(call));
  WebAnswer out;
  out.status = answer.status;
  out.body = std::move(answer.body);
  for (std::size_t i = 0; i < answer.headers.size(); ++i) {
    const auto [name, value] = answer.headers.at(i);
    out.headers.emplace_back(std::string(name), std::string(value));
  }
  return out;
}

Result<SecureWeb*> Web::secure_web() {
  const std::lock_guard lock(mutex_);
  if (secure_ == nullptr) {
    EZ_ASSIGN(secure_, SecureWeb::start(user_agent_, calls_));
  }
  return secure_.get();
}

Result<Client*> Web::client_for(const std::string& server) {
  const std::lock_guard lock(mutex_);
  const auto found = clients_.find(server);
  if (found != clients_.end()) return found->second.get();
  if (clients_.size() >= kMaxServers)
    return Error(Code::InvalidArgument, "more than " + std::to_string(kMaxServers) + " servers");
  ClientOptions options;
  options.server = server;
  options.user_agent = user_agent_;
  options.guard = guard_;
  options.max_connections = calls_;
  EZ_ASSIGN(auto client, Client::create(std::move(options)));
  return clients_.emplace(server, std::move(client)).first->second.get();
}

}  // namespace ez::http
