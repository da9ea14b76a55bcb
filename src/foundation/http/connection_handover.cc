// The part of Connection by which a socket leaves the loop: for a preview, or for another protocol.
#include "http/connection.h"
#include "http/diverted.h"
#include "http/preview_host.h"
#include "http/shard.h"

namespace ez::http {

Wire Connection::release() {
  Wire wire(fd_, std::move(tls_));
  leave();
  return wire;
}

bool Connection::divert(std::string_view unread) {
  const auto& take = shard_.options().on_preview;
  Head& head = incoming_->parser.head();
  if (!take || preview_name_of(head.headers).empty()) return false;
  Diverted diverted{std::move(head), {}, peer_address, std::string(unread), shard_.way_back()};
  diverted.wire = release();
  take(std::move(diverted));
  return true;
}

void Connection::switch_protocols(const Answer& answer) {
  if (shard_.options().on_access) shard_.options().on_access(Access{method_, route_, exchange_->id, 101, 0});
  std::exchange(exchange_, nullptr)->finish();
  Wire wire = release();
  const std::string head = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\n" + answer.headers;
  if (wire.send_ready(head + "\r\n").ok() && wire.unsent() == 0) answer.take(std::move(wire));
}

}  // namespace ez::http
