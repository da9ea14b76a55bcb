#include "http/upgrade.h"

#include "base/clock.h"
#include "http/parser.h"
#include "http/wire.h"

namespace ez::http {
namespace {

struct UpgradeRefusal final : BodySink {
  Status body(std::string_view piece) override {
    text.append(piece.substr(0, kMaxHeadBytes - text.size()));
    return {};
  }
  std::string text;
};

}  // namespace

Result<ClientAnswer> request_upgrade(const ServerAddress& server, const ClientOptions& options,
                                     const Transfers::Call& call) {
  const ClientRequest& request = call.request;
  WaitLimits limits{system_clock().monotonic_us() + request.timeout.count() * 1000, {call.cancellation}};
  if (request.cancellation != nullptr) limits.cancellations.push_back(request.cancellation);
  std::string head = "GET " + server.path + request.target + " HTTP/1.1\r\n";
  append_header(head, "Host", server.authority());
  append_header(head, "User-Agent", options.user_agent);
  for (const auto& [name, value] : call.headers) append_header(head, name, value);
  for (const auto& [name, value] : request.headers) append_header(head, name, value);
  EZ_ASSIGN(Wire wire, Wire::connect(server, options, limits));
  EZ_TRY(wire.send_all(head + "\r\n", limits));

  Parser parser(Parser::Kind::kResponse);
  UpgradeRefusal refusal;
  std::string came;
  for (bool open = true; !parser.done();) {
    const Result<std::size_t> used = came.empty() ? std::size_t{0} : parser.feed(came, &refusal);
    if (!used.ok()) return Error(Code::ServerUnreachable, used.error().message());
    came.erase(0, *used);
    if (*used > 0) continue;
    if (!open || system_clock().monotonic_us() > limits.deadline_us)
      return Error(Code::ServerUnreachable, "the server did not answer the request for a tunnel");
    EZ_TRY(await_wires({{wire, true}}, limits));
    EZ_TRY(wire.send_ready({}));
    EZ_ASSIGN(open, wire.receive_ready(came));
  }
  if (parser.head().status == 101) request.on_switch(std::move(wire), std::move(came));
  return ClientAnswer{parser.head().status, parser.head().headers, std::move(refusal.text)};
}

}  // namespace ez::http
