#include "environments/loopback.h"

#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <random>

namespace ez::environments {
namespace {

constexpr in_addr_t kFirstReserved = 0x7f40'0000, kLastReserved = 0x7fbf'ffff;
constexpr int kReservationTries = 100;

// The abstract name of a Unix socket, which the kernel gives to one holder at a time.
struct LoopbackName {
  sa_family_t family = AF_UNIX;
  char prefix[14] = "\0ez-loopback/";
  in_addr_t address = 0;
};

}  // namespace

Result<UniqueFd> reserve_loopback() {
  UniqueFd holder(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  std::random_device random;
  for (int tries = 0; holder.valid() && tries < kReservationTries; ++tries) {
    LoopbackName name;
    name.address = htonl(std::uniform_int_distribution(kFirstReserved, kLastReserved)(random));
    if (::bind(holder.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) == 0) return holder;
  }
  return Error(Code::SandboxUnavailable, std::string("a loopback address: ") + std::strerror(errno));
}

std::optional<in_addr_t> loopback_of(const PlaceDoor& door) {
  LoopbackName name;
  socklen_t size = sizeof name;
  if (::getsockname(door.network, reinterpret_cast<sockaddr*>(&name), &size) != 0) return std::nullopt;
  return name.address;
}

}  // namespace ez::environments
