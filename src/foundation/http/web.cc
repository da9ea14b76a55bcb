#include "http/web.h"

#include <utility>

#include "http/transfers.h"

namespace ez::http {

Web::Web(std::string user_agent, std::size_t calls) {
  options_.user_agent = std::move(user_agent);
  options_.max_connections = calls;
  options_.connect_timeout = std::chrono::seconds(10);
  transfers_ = std::make_unique<Transfers>(options_);
}

Web::~Web() = default;

void Web::set_tls(std::shared_ptr<const TlsContext> tls) {
  options_.tls = std::move(tls);
  transfers_ = std::make_unique<Transfers>(options_);
}

void Web::set_guard(AddressGuard guard) {
  guarded_ = std::make_unique<Web>(options_.user_agent, options_.max_connections);
  guarded_->options_.guard = std::move(guard);
  guarded_->transfers_ = std::make_unique<Transfers>(guarded_->options_);
}

Result<WebAnswer> Web::send(const WebRequest& request) {
  if (!request.url.starts_with("http://") && !request.url.starts_with("https://"))
    return Error(Code::InvalidArgument, request.url + ": only http:// and https:// addresses can be called");
  ClientRequest asked;
  asked.method = parse_method(request.method);
  if (asked.method == Method::kOther) return Error(Code::InvalidArgument, "the method " + request.method);
  asked.headers = request.headers;
  asked.body = request.body;
  asked.content_type = request.content_type;
  asked.timeout = request.timeout;
  asked.idle_timeout = request.idle_timeout;
  asked.sink = request.sink;
  asked.max_answer_bytes = request.max_answer_bytes;
  asked.cancellation = request.cancel;
  asked.any_status = true;
  Transfers::Call call{request.url, asked};
  Result<ClientAnswer> answer = transfers_->send(call);
  // TLS_FAILED is about servers of ez. The certificate of another service is worth a retry.
  if (!answer.ok() && answer.error().code() == Code::TlsFailed)
    return Error(Code::ServerUnreachable, answer.error().message());
  if (!answer.ok()) return answer.error();
  WebAnswer out{answer->status, {}, std::move(answer->body)};
  for (std::size_t i = 0; i < answer->headers.size(); ++i) out.headers.emplace_back(answer->headers.at(i));
  return out;
}

}  // namespace ez::http
