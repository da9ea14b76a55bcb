// Every Unix socket gets an abstract name that only a tracer gives out. A socket with a path is named after
// its file, so all commands that see the file reach it, however long its real path is.
#include <fcntl.h>
#include <linux/netlink.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <deque>

#include "sandbox/landlock/handlers.h"

namespace ez::agents::landlock {
namespace {

constexpr std::size_t kMaxSocketNames = 512;  // each holds a descriptor, and the usual limit is 1,024
constexpr std::size_t kMaxControlBytes = 128 << 10;
constexpr in_addr_t kTrialLoopbacks =
    0x7fc0'0000;  // one for each tracer, so that their trials do not collide
constexpr std::uint16_t kFirstClientPort = 32768;

enum class AddressUse { kBind, kConnect, kSend };

// A server of the machine that listens on all addresses would answer on the sandbox's too.
bool is_port_of_machine(int type, in_port_t port) {
  const UniqueFd trial(::socket(AF_INET, type, 0));
  const int reuse = type == SOCK_STREAM ? 1 : 0;
  ::setsockopt(trial.get(), SOL_SOCKET, SO_REUSEADDR, &reuse, sizeof reuse);
  const sockaddr_in address{AF_INET, port, {htonl(kTrialLoopbacks + static_cast<in_addr_t>(::getpid()))}, {}};
  return ::bind(trial.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0;
}

// IP options can hold a source route, which sends a packet to another host than its address names.
Answer pin_control_without_routes(Call& call, msghdr& message) {
  if (message.msg_controllen > kMaxControlBytes) return -ENOBUFS;
  std::string control(message.msg_controllen, '\0');
  if (!call.read(reinterpret_cast<std::uint64_t>(message.msg_control), control.data(), control.size()))
    return -EFAULT;
  cmsghdr header{};
  for (std::size_t at = 0; at + sizeof header <= control.size(); at += CMSG_ALIGN(header.cmsg_len)) {
    std::memcpy(&header, control.data() + at, sizeof header);
    if (header.cmsg_len < sizeof header || header.cmsg_len > control.size() - at) return -EINVAL;
    if (header.cmsg_level == IPPROTO_IP && header.cmsg_type == IP_RETOPTS) return -EPERM;
  }
  message.msg_control = reinterpret_cast<void*>(call.pin(control));
  return kProceed;
}

class SocketAddresses {
 public:
  explicit SocketAddresses(const World& world) : world_(world) {}

  Answer translate(Call& call, std::uint64_t& pointer, std::uint64_t& size, AddressUse use) {
    sa_family_t family = 0;
    const auto length = static_cast<socklen_t>(size);
    if (length < sizeof family || length > sizeof(sockaddr_storage)) return -EINVAL;
    std::string address(length, '\0');
    if (!call.read(pointer, address.data(), length)) return -EFAULT;
    std::memcpy(&family, address.data(), sizeof family);
    const bool is_free =
        world_.has_network || family == AF_NETLINK || (family == AF_UNSPEC && use == AddressUse::kConnect);
    const int error = family == AF_UNIX   ? translate_unix(call, address, use)
                      : is_free           ? 0
                      : family == AF_INET ? translate_internet(address, use)
                                          : EAFNOSUPPORT;
    if (error != 0) return -error;
    pointer = call.pin(address);
    size = address.size();
    return kProceed;
  }

  Answer send_message(Call& call) {
    msghdr message{};
    if (!call.read(call.arguments[1], &message, sizeof message)) return -EFAULT;
    auto pointer = reinterpret_cast<std::uint64_t>(message.msg_name);
    std::uint64_t size = message.msg_namelen;
    if (pointer != 0 && size != 0) {
      if (const Answer refused = translate(call, pointer, size, AddressUse::kSend)) return refused;
    }
    if (!world_.has_network && message.msg_controllen != 0) {
      if (const Answer refused = pin_control_without_routes(call, message)) return refused;
    }
    message.msg_name = size == 0 ? nullptr : reinterpret_cast<void*>(pointer);
    message.msg_namelen = static_cast<socklen_t>(size);
    call.arguments[1] = call.pin(bytes_of(message));
    return kProceed;
  }

  // The address that the kernel returns in that argument becomes the one that the program knows.
  Answer translate_back(Call& call, std::size_t index) const {
    socklen_t room = 0;
    if (!call.read(call.arguments[index + 1], &room, sizeof room)) return kProceed;
    call.on_success = [this, &call, index, room](long result) {
      socklen_t size = 0;
      if (!call.read(call.arguments[index + 1], &size, sizeof size) || size > sizeof(sockaddr_storage))
        return result;
      std::string address(size, '\0');
      if (size > room || !call.read(call.arguments[index], address.data(), size)) return result;
      address = as_known(address);
      call.write(call.arguments[index], address.substr(0, room));
      call.write(call.arguments[index + 1], bytes_of(static_cast<socklen_t>(address.size())));
      return result;
    };
    return kProceed;
  }

 private:
  struct Name {
    std::string real, known;
    UniqueFd file;  // keeps another socket from getting its inode number
  };

  [[nodiscard]] std::string as_known(const std::string& address) const {
    sockaddr_in at{};
    address.copy(reinterpret_cast<char*>(&at), sizeof at);
    if (!world_.has_network && at.sin_family == AF_INET && at.sin_addr.s_addr == world_.loopback) {
      at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
      return std::string(bytes_of(at));
    }
    for (const Name& name : names_) {
      if (name.real == address) return name.known;
    }
    return address;
  }

  int translate_internet(std::string& address, AddressUse use) const {
    sockaddr_in at{};
    if (address.copy(reinterpret_cast<char*>(&at), sizeof at) < sizeof at) return EINVAL;
    if (at.sin_addr.s_addr != INADDR_ANY && ntohl(at.sin_addr.s_addr) >> 24 != IN_LOOPBACKNET)
      return use == AddressUse::kBind ? EADDRNOTAVAIL : ENETUNREACH;
    // The sandbox's own UDP clients are bound to all addresses too, and have to get their answers.
    if (use != AddressUse::kBind &&
        (is_port_of_machine(SOCK_STREAM, at.sin_port) ||
         (ntohs(at.sin_port) < kFirstClientPort && is_port_of_machine(SOCK_DGRAM, at.sin_port))))
      return ECONNREFUSED;
    at.sin_addr.s_addr = world_.loopback;
    address = bytes_of(at);
    return 0;
  }

  int translate_unix(const Call& call, std::string& address, AddressUse use) {
    const std::string family = address.substr(0, sizeof(sa_family_t));
    const std::string given = address.substr(family.size());
    if (given.empty()) return 0;  // the kernel chooses a name
    Name name{family + '\0', address, {}};
    if (given[0] == '\0') {
      name.real += "ez-name/" +
                   (world_.has_network ? "-" + std::to_string(::getpid()) : std::to_string(world_.loopback)) +
                   "/" + std::to_string(std::hash<std::string>()(given));
    } else {
      const std::string path = given.substr(0, given.find('\0'));
      const FileView::Found found = world_.find(call, AT_FDCWD, path, use != AddressUse::kBind);
      if (found.error != 0) return found.error;
      struct stat info {};
      if (use == AddressUse::kBind) {
        if (::lstat(found.real.c_str(), &info) == 0) return EADDRINUSE;
        if (found.mount->access != FileView::Access::kWrite) return EROFS;
        if (const int error = world_.view.make(found.inside, S_IFSOCK); error != 0) return error;
      }
      name.file = open_without_links(found.real, O_PATH);
      if (!name.file.valid() || ::fstat(name.file.get(), &info) != 0) return errno;
      name.real += "ez-file/" + std::to_string(info.st_dev) + "/" + std::to_string(info.st_ino);
      name.known = family + path + '\0';
    }
    address = name.real;
    if (as_known(address) == address) names_.push_back(std::move(name));
    if (names_.size() > kMaxSocketNames) names_.pop_front();
    return 0;
  }

  const World& world_;
  std::deque<Name> names_;
};

// Other protocols have ways to connect that no handler sees. IPv6 has only one loopback address.
Answer check_protocol(const World& world, const Call& call) {
  const int family = call.integer(0);
  const int type = call.integer(1) & ~(SOCK_CLOEXEC | SOCK_NONBLOCK);
  const int protocol = call.integer(2);
  if (family == AF_UNIX || (family == AF_NETLINK && protocol == NETLINK_ROUTE)) return kProceed;
  if (world.has_network && (family == AF_INET || family == AF_INET6)) return kProceed;
  if (family != AF_INET) return -EAFNOSUPPORT;
  const bool is_known = (type == SOCK_STREAM || type == SOCK_DGRAM) &&
                        (protocol == 0 || protocol == IPPROTO_TCP || protocol == IPPROTO_UDP);
  return is_known ? kProceed : Answer(-EPROTONOSUPPORT);
}

}  // namespace

void handle_sockets(World& world) {
  Tracer& tracer = world.tracer;
  const auto addresses = std::make_shared<SocketAddresses>(world);  // of all these handlers
  const auto forth = [addresses](std::size_t index, AddressUse use) {
    return [addresses, index, use](Call& call) {
      if (use == AddressUse::kSend && call.integer(index + 1) == 0) return Answer();
      return addresses->translate(call, call.arguments[index], call.arguments[index + 1], use);
    };
  };
  const auto back = [addresses](std::size_t index) {
    return [addresses, index](Call& call) { return addresses->translate_back(call, index); };
  };
  for (const char* name : {"socket", "socketpair"})
    tracer.handle(name, [&world](Call& call) { return check_protocol(world, call); });
  const auto refuse_routes = [](Call& call) {
    return call.integer(1) == IPPROTO_IP && call.integer(4) != 0 ? Answer(-EPERM) : kProceed;
  };
  if (!world.has_network) tracer.handle("setsockopt", refuse_routes, {argument_is(2, IP_OPTIONS)});
  tracer.handle("bind", forth(1, AddressUse::kBind));
  tracer.handle("connect", forth(1, AddressUse::kConnect));
  tracer.handle("sendto", forth(4, AddressUse::kSend), {argument_is_set(4)});
  tracer.handle("sendmsg", [addresses](Call& call) { return addresses->send_message(call); });
  // Sends the first message; callers have to expect that.
  tracer.handle("sendmmsg", [addresses](Call& call) -> Answer {
    if (call.integer(2) == 0) return 0;
    call.number = SYS_sendmsg;
    call.arguments[2] = call.arguments[3];
    call.on_success = [&call, length = call.arguments[1] + offsetof(mmsghdr, msg_len)](long sent) {
      return call.write(length, bytes_of(static_cast<unsigned>(sent))) ? 1 : -EFAULT;
    };
    return addresses->send_message(call);
  });
  tracer.handle("getsockname", back(1));
  tracer.handle("getpeername", back(1));
  tracer.handle("recvfrom", back(4), {argument_is_set(4)});
}

}  // namespace ez::agents::landlock
