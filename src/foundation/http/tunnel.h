// Tunnel: carries one byte stream after the other over a connection, so that a new stream costs no handshake.
//
// A frame is a length of four bytes, big-endian, and that many bytes. An empty frame ends its sender's side
// of the stream; the next stream begins when both sides have ended. One thread at a time; only finish()
// waits. Errors: SERVER_UNREACHABLE (the connection is lost), CALL_CANCELLED.
#pragma once

#include <string>
#include <string_view>

#include "http/wire.h"

namespace ez::http {

inline constexpr std::string_view kTunnelProtocol = "ez-tunnel";  // in the header Upgrade
// Headers: the host of a preview, for its worker; and the only one that its product takes, for the server.
inline constexpr std::string_view kPreviewHostHeader = "ez-preview-host";
inline constexpr std::string_view kProductHostHeader = "ez-product-host";

class Tunnel {
 public:
  // `came`: what has been read from the wire already.
  explicit Tunnel(Wire wire, std::string came = "") : wire_(std::move(wire)), came_(std::move(came)) {}

  // As Wire::send_ready().
  [[nodiscard]] Status send(std::string_view bytes);
  [[nodiscard]] Status end();
  // Appends what has come of this stream, perhaps nothing.
  [[nodiscard]] Status receive(std::string& bytes);
  // Ends this side, and drops the rest of the other. Then the tunnel is ready for the next stream.
  [[nodiscard]] Status finish(const WaitLimits& limits);

  [[nodiscard]] bool ended() const { return ended_; }
  [[nodiscard]] bool peer_ended() const { return peer_ended_; }
  [[nodiscard]] const Wire& wire() const { return wire_; }

 private:
  Wire wire_;
  std::string came_;
  std::size_t frame_left_ = 0;
  bool ended_ = false, peer_ended_ = false;
};

}  // namespace ez::http
