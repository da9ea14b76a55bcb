#include "serving/service_manager.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <string_view>

#include "base/unique_fd.h"
#include "telemetry/log.h"

namespace ez::serving {

void tell_service_manager_ready() {
  const char* const variable = std::getenv("NOTIFY_SOCKET");
  const std::string_view name = variable == nullptr ? "" : variable;
  sockaddr_un address{};
  if (name.empty() || name.size() >= sizeof address.sun_path) return;
  address.sun_family = AF_UNIX;
  name.copy(address.sun_path, name.size());
  if (name.front() == '@') address.sun_path[0] = '\0';  // an abstract name
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
  const UniqueFd socket(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  constexpr std::string_view kReady = "READY=1";
  if (::sendto(socket.get(), kReady.data(), kReady.size(), 0, reinterpret_cast<sockaddr*>(&address), size) <
      0)
    EZ_LOG(kWarning, "up", "the service manager cannot be told", {"error", std::strerror(errno)});
}

}  // namespace ez::serving
