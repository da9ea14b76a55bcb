#include "http/tunnel.h"

#include <algorithm>
#include <utility>

#include "base/clock.h"

namespace ez::http {
namespace {

constexpr std::size_t kFrameHeadBytes = 4;

std::string tunnel_frame(std::string_view bytes) {
  std::string frame;
  for (const int shift : {24, 16, 8, 0}) frame += static_cast<char>(bytes.size() >> shift);
  return frame.append(bytes);
}

}  // namespace

Status Tunnel::send(std::string_view bytes) {
  return wire_.send_ready(bytes.empty() || ended_ ? "" : tunnel_frame(bytes));
}

Status Tunnel::end() { return wire_.send_ready(std::exchange(ended_, true) ? "" : tunnel_frame("")); }

Status Tunnel::receive(std::string& bytes) {
  if (peer_ended_) return {};
  EZ_ASSIGN(const bool open, wire_.receive_ready(came_));
  std::string_view rest = came_;
  while (!peer_ended_ && rest.size() >= (frame_left_ == 0 ? kFrameHeadBytes : 1)) {
    if (frame_left_ == 0) {
      for (const char byte : rest.substr(0, kFrameHeadBytes))
        frame_left_ = frame_left_ << 8 | static_cast<unsigned char>(byte);
      rest.remove_prefix(kFrameHeadBytes);
      peer_ended_ = frame_left_ == 0;
    }
    const std::size_t taken = std::min(frame_left_, rest.size());
    bytes.append(rest.substr(0, taken));
    rest.remove_prefix(taken);
    frame_left_ -= taken;
  }
  came_.erase(0, came_.size() - rest.size());
  if (!open && !peer_ended_) return Error(Code::ServerUnreachable, "the tunnel was closed");
  return {};
}

Status Tunnel::finish(const WaitLimits& limits) {
  while (true) {
    std::string dropped;
    EZ_TRY(end());
    EZ_TRY(receive(dropped));
    if (peer_ended_ && wire_.unsent() == 0) break;
    EZ_ASSIGN(const bool ready, await_wires({{wire_, !peer_ended_}}, limits));
    if (!ready || system_clock().monotonic_us() > limits.deadline_us)
      return Error(Code::ServerUnreachable, "the other side of the tunnel did not end its stream");
  }
  ended_ = peer_ended_ = false;
  return {};
}

}  // namespace ez::http
