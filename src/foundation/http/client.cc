#include "http/client.h"

#include <algorithm>
#include <atomic>

#include "http/problem.h"
#include "http/tls.h"
#include "http/transfers.h"
#include "http/upgrade.h"

namespace ez::http {
namespace {

bool has_control(std::string_view text) {
  return std::any_of(text.begin(), text.end(),
                     [](char c) { return static_cast<unsigned char>(c) <= 0x20 || c == 0x7f; });
}

// An answer without a problem document comes from a proxy or a load balancer.
Error refusal_of(const ClientAnswer& answer, Method method) {
  const std::string_view type = answer.headers.find("content-type").value_or("");
  const bool of_readyz = answer.body.starts_with(R"({"status":"not ready")");
  if (of_readyz || list_contains(type, kProblemType))
    return error_of_answer(answer.status, type, answer.body);
  const std::string said = "a proxy on the way answered " + std::to_string(answer.status);
  if (answer.status < 400 || answer.status == 404)
    return Error(Code::ServerUnreachable, said, "Check the scheme and the path of the server's address.");
  switch (answer.status) {
    case 407:
      return Error(Code::ServerUnreachable, said,
                   "Name the proxy in HTTP_PROXY as http://USER:PASSWORD@HOST:PORT.");
    case 413:
      return Error(Code::PayloadTooLarge, said, "Raise its limit; in nginx that is client_max_body_size.");
    case 429:
      return Error(Code::RateLimited, said);
    case 502:
    case 503:
    case 504:
      return Error(may_repeat(method) ? Code::ServerUnreachable : Code::OutcomeUnknown, said);
    default:
      return error_of_answer(answer.status, type, answer.body);
  }
}

}  // namespace

struct Client::Impl {
  Impl(ClientOptions given, std::vector<ServerAddress> members)
      : options(std::move(given)), addresses(std::move(members)), transfers(options) {}

  Result<ClientAnswer> call_with(const std::string& token, const ServerAddress& server,
                                 Transfers::Call& call) {
    call.headers = {{kCalledUrlHeader, server.url()}};
    if (!token.empty()) call.headers.emplace_back("Authorization", "Bearer " + token);
    return call.request.on_switch ? request_upgrade(server, options, call) : transfers.send(call);
  }

  // Of a cluster the next member is asked, when this one has certainly done nothing or doing it twice is
  // right.
  Result<ClientAnswer> call_any(const ClientRequest& request) {
    const std::size_t first = current, members = addresses.size();
    for (std::size_t tried = 0;; ++tried) {
      std::size_t member = (first + tried) % members;
      Transfers::Call call{addresses[member].url() + request.target, request, {}, &cancellation};
      const std::string token = options.token.value();
      Result<ClientAnswer> answer = call_with(token, addresses[member], call);
      // A long poll outlives its key when that is replaced and revoked.
      if (answer.ok() && answer->status == 401 && options.token.value() != token)
        answer = call_with(options.token.value(), addresses[member], call);
      if (answer.ok() && (answer->status < 300 || answer->status == 304 || request.any_status)) return answer;
      Error error = answer.ok() ? refusal_of(*answer, request.method) : answer.error();
      const Code code = error.code();
      const bool undone =
          code == Code::NotLeader ||
          (code == Code::ServerUnreachable && (answer.ok() ? may_repeat(request.method) : !call.answered));
      if (undone || code == Code::ServerUnreachable || code == Code::OutcomeUnknown)
        current.compare_exchange_strong(member, (member + 1) % members);
      if (!undone || tried + 1 == members) return error;
    }
  }

  const ClientOptions options;
  const std::vector<ServerAddress> addresses;
  Transfers transfers;
  Cancellation cancellation;
  std::atomic<std::size_t> current{0};  // the member that is called
  std::atomic<std::size_t> under_way{0};
};

Client::Client(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Client::~Client() = default;

Result<std::unique_ptr<Client>> Client::create(ClientOptions options) {
  EZ_ASSIGN(auto addresses, parse_server_addresses(options.server));
  if (has_control(options.token.value()))
    return Error(Code::InvalidArgument, "the token holds spaces or control characters");
  if (addresses.front().secure && !options.tls) options.tls = TlsContext::for_client({});
  auto impl = std::make_unique<Impl>(std::move(options), std::move(addresses));
  return std::unique_ptr<Client>(new Client(std::move(impl)));
}

Result<ClientAnswer> Client::send(const ClientRequest& request) {
  if (!request.target.starts_with('/') || has_control(request.target)) {
    return Error(Code::InvalidArgument, "the target '" + request.target + "' is not an encoded path");
  }
  std::size_t others = impl_->under_way;
  do {
    if (others >= impl_->options.max_connections)
      return Error(Code::Overloaded,
                   "this client has " + std::to_string(others) + " calls under way already");
  } while (!impl_->under_way.compare_exchange_weak(others, others + 1));
  Result<ClientAnswer> answer = impl_->call_any(request);
  --impl_->under_way;
  return answer;
}

Result<ClientAnswer> Client::get(std::string target) {
  ClientRequest request;
  request.target = std::move(target);
  return send(request);
}

Result<ClientAnswer> Client::post(std::string target, std::string json) {
  ClientRequest request;
  request.method = Method::kPost;
  request.target = std::move(target);
  request.body = std::move(json);
  return send(request);
}

void Client::cancel() { impl_->cancellation.cancel(); }
const Cancellation& Client::cancellation() const { return impl_->cancellation; }

}  // namespace ez::http
