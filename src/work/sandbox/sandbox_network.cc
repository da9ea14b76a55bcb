#include "sandbox/sandbox_network.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <fstream>
#include <mutex>
#include <sstream>
#include <thread>

#include "config/sandbox_choice.h"
#include "sandbox/port_relay.h"
#include "sandbox/process.h"
#include "sandbox/process_network.h"
#include "sandbox/system_program.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxConnections = 1'000;
constexpr std::chrono::milliseconds kPatience{10'000};  // a loaded machine may take long
constexpr int kReadyFd = 3;
constexpr int kUserFd = 4;
constexpr const char* kDevice = "/dev/net/tun";
constexpr const char* kNameServer = "10.0.2.3";  // slirp4netns' own, which asks the machine's

struct Verdict {
  std::mutex mutex;
  bool looked = false;
  std::string why_not;
};
Verdict& verdict() {
  static Verdict one;
  return one;
}

std::string program() { return find_system_program("slirp4netns", "").path; }

// bwrap sets loopback up itself and does not go on when somebody else has.
bool wait_for_loopback(pid_t inside) {
  const auto end = std::chrono::steady_clock::now() + kPatience;
  while (std::chrono::steady_clock::now() < end) {
    std::ifstream file("/proc/" + std::to_string(inside) + "/net/fib_trie");
    std::ostringstream text;
    text << file.rdbuf();
    if (text.str().find("127.0.0.1") != std::string::npos) return true;
    ::poll(nullptr, 0, 1);
  }
  return false;
}

}  // namespace

std::string SandboxNetwork::why_not() {
  Verdict& known = verdict();
  const std::lock_guard lock(known.mutex);
  if (known.looked) return known.why_not;
  known.looked = true;
  if (config::uses_landlock()) {
    known.why_not = "the Landlock sandbox has no network namespace";
  } else if (program().empty()) {
    known.why_not = "slirp4netns is not installed";
  } else if (const UniqueFd device(::open(kDevice, O_RDWR | O_CLOEXEC)); !device.valid()) {
    known.why_not = std::string(kDevice) + " cannot be opened: " + std::strerror(errno);
  }
  return known.why_not;
}

class SandboxNetwork::Impl {
 public:
  ~Impl() {
    end_.cancel();
    if (thread_.joinable()) thread_.join();
  }

  Status open(pid_t inside, pid_t services) {
    const std::string at = "/proc/" + std::to_string(inside) + "/ns/net";
    EZ_ASSIGN(network_, ProcessNetwork::of(inside));
    if (!wait_for_loopback(inside)) return failed("its loopback does not come up");
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return failed("pipe: " + std::string(std::strerror(errno)));
    const UniqueFd ready(ends[0]);
    ready_ = UniqueFd(ends[1]);
    thread_ = std::thread([this, at] { carry(at); });
    // Readable when it is ready, and when it has ended.
    pollfd wanted{ready.get(), POLLIN, 0};
    char byte = 0;
    if (::poll(&wanted, 1, static_cast<int>(kPatience.count())) <= 0 || ::read(ready.get(), &byte, 1) != 1) {
      end_.cancel();
      thread_.join();
      return failed(said_.empty() ? "slirp4netns does not begin" : said_);
    }
    EZ_TRY(relay_.enter(inside));
    return relay_.share_loopback(services);
  }

 private:
  static Error failed(const std::string& why) {
    return Error(Code::SandboxUnavailable, "a network of its own for a task: " + why);
  }

  void carry(const std::string& network) {
    ProcessSpec spec;
    spec.argv = {program(),
                 "--configure",
                 "--mtu=65520",
                 "--enable-sandbox",
                 "--enable-seccomp",
                 "--ready-fd=" + std::to_string(kReadyFd),
                 "--netns-type=path",
                 "--userns-path=/proc/self/fd/" + std::to_string(kUserFd),
                 network,
                 "tap0"};
    spec.environment = {"PATH=/usr/bin:/bin"};
    spec.descriptors = {{ready_.get(), kReadyFd}, {network_.door().user, kUserFd}};
    struct Begun final : ProcessHooks {
      UniqueFd& ready;
      explicit Begun(UniqueFd& fd) : ready(fd) {}
      Status started(pid_t) override {
        ready.reset();  // its own end is the last one: it closes when it dies
        return {};
      }
    } begun(ready_);
    const auto ran = run_process(spec, &begun, &end_);
    ready_.reset();
    said_ = ran.ok() ? ran->err.substr(0, 500) : ran.error().message();
  }

  ProcessNetwork network_;
  UniqueFd ready_;
  Cancellation end_;
  std::string said_;  // read after the thread has ended
  std::thread thread_;
  PortRelay relay_{kMaxConnections};
};

SandboxNetwork::SandboxNetwork(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
SandboxNetwork::~SandboxNetwork() = default;

Result<std::unique_ptr<SandboxNetwork>> SandboxNetwork::open(pid_t inside, pid_t services) {
  auto impl = std::make_unique<Impl>();
  if (const Status opened = impl->open(inside, services); !opened.ok()) {
    Verdict& known = verdict();
    const std::lock_guard lock(known.mutex);
    known.looked = true;
    known.why_not = opened.error().message();
    return opened.error();
  }
  return std::unique_ptr<SandboxNetwork>(new SandboxNetwork(std::move(impl)));
}

std::string SandboxNetwork::resolver_file(const std::string& of_machine) {
  std::istringstream in(of_machine);
  std::string out;
  std::string line;
  bool named = false;
  while (std::getline(in, line)) {
    std::istringstream words(line);
    std::string word;
    std::string address;
    words >> word >> address;
    const bool local = address.starts_with("127.") || address == "::1";
    if (word == "nameserver" && local) {
      if (!named) out += std::string("nameserver ") + kNameServer + "\n";
      named = true;
    } else {
      out += line + "\n";
    }
  }
  return out;
}

}  // namespace ez::agents
