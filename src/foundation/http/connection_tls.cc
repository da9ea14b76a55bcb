// The part of Connection that stands between HTTP and the socket when the server speaks TLS.
#include <sys/socket.h>

#include "http/connection.h"
#include "http/shard.h"
#include "security/tls/authority.h"

namespace ez::http {
namespace {

constexpr char kTlsHandshakeRecord = 22;

}  // namespace

bool Connection::awaits_handshake() const { return shard_.options().tls && !(tls_ && tls_->established()); }

std::string_view Connection::decrypt(std::string_view came) {
  if (!tls_ && phase_ != Phase::kReceiving) return {};  // it is being told what follows here
  if (!tls_ && came.front() != kTlsHandshakeRecord) {
    answer_problem(Error(Code::RequestInvalid, "this port speaks TLS", "Call it with https://."), "", false,
                   shard_.fresh_request_id());
    return {};
  }
  if (!tls_) tls_ = std::make_unique<TlsSession>(*shard_.options().tls, "");
  const bool was_established = tls_->established();
  std::string& plain = shard_.decrypted;
  plain.clear();
  std::string reply;
  const Status received = tls_->receive(came, plain, reply);
  if (!reply.empty()) transmit_raw(reply, {});
  if (!received.ok()) close();
  if (phase_ == Phase::kClosed) return {};
  if (!was_established && tls_->established()) shard_.set_deadline(*this, Deadline::kIdle);
  if (plain.empty() && tls_->closed_by_peer()) peer_left();
  return plain;
}

void Connection::transmit(std::string_view first, std::string_view second) {
  if (!tls_) return transmit_raw(first, second);
  std::string wire;
  if (!tls_->send(first, wire) || !tls_->send(second, wire)) return close();
  transmit_raw(wire, {});
}

// An answer is whole without it, so it is not waited for.
void Connection::end_tls() {
  std::string wire;
  tls_->close(wire);
  (void)!::send(fd_, wire.data(), wire.size(), MSG_NOSIGNAL);
}

void Connection::describe_peer(Request& request) {
  // A browser would hold it against every other port of localhost.
  strict_transport_ =
      tls_ && !is_loopback_name(host_of(incoming_->parser.head().headers.find("host").value_or("")));
  request.peer_address = peer_address;
  request.secure = tls_ != nullptr;
  const auto& authority = shard_.options().authority;
  if (tls_ && tls_->peer() && authority) request.certified = authority->principal_of(*tls_->peer());
}

}  // namespace ez::http
