#include "runners/programs/gateway_door.h"

#include <netdb.h>

#include <cstring>

#include "sandbox/port_relay.h"

namespace ez::agents {

class GatewayDoor::Impl {
 public:
  RelayTarget target;
  std::uint16_t port = kDoorPort;  // inside
  PortRelay relay{kMaxDoorConnections};
};

GatewayDoor::GatewayDoor(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
GatewayDoor::~GatewayDoor() = default;

Result<std::unique_ptr<GatewayDoor>> GatewayDoor::to(const std::string& url, std::uint16_t port_inside) {
  constexpr std::string_view kScheme = "http://";
  const auto wrong = [&](const std::string& why) {
    return Error(Code::GatewayMissing, "the gateway's address " + url + ": " + why);
  };
  if (!url.starts_with(kScheme)) return wrong("it has to begin with http://");
  std::string host = url.substr(kScheme.size(), url.find('/', kScheme.size()) - kScheme.size());
  std::string port = "80";
  const std::size_t colon = host.rfind(':');
  if (colon != std::string::npos && host.find(']', colon) == std::string::npos) {
    port = host.substr(colon + 1);
    host.resize(colon);
  }
  if (host.size() > 1 && host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int failed = ::getaddrinfo(host.c_str(), port.c_str(), &hints, &found);
  if (failed != 0) return wrong(::gai_strerror(failed));
  auto impl = std::make_unique<Impl>();
  std::memcpy(&impl->target.address, found->ai_addr, found->ai_addrlen);
  impl->target.size = found->ai_addrlen;
  impl->port = port_inside;
  ::freeaddrinfo(found);
  return std::unique_ptr<GatewayDoor>(new GatewayDoor(std::move(impl)));
}

Status GatewayDoor::open(pid_t inside) {
  EZ_TRY(impl_->relay.enter(inside));
  return impl_->relay.open(impl_->port, impl_->target);
}

std::string GatewayDoor::url() { return "http://127.0.0.1:" + std::to_string(kDoorPort); }

}  // namespace ez::agents
