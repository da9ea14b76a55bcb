#include "workplace/product/running_product.h"

#include <fcntl.h>
#include <poll.h>

#include <algorithm>
#include <charconv>

#include "base/plain_output.h"
#include "base/shortened.h"
#include "config/text.h"
#include "environments/place.h"
#include "sandbox/sandbox_image.h"
#include "workplace/job/attempt_secrets.h"
#include "workplace/job/log_spool.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;

constexpr std::uint16_t kUsualProductPort = 8080;
constexpr std::size_t kMaxProductOutput = 1'400;  // the message of an attempt's error has 2,000 bytes
constexpr std::size_t kSocketsAtOnce = 32;
constexpr milliseconds kReadyPause{10};
constexpr milliseconds kLongestReadyPause{100};
constexpr milliseconds kLongestAnswer{10'000};  // a development server compiles at the first request
constexpr milliseconds kLongestOtherAnswer{500};
constexpr milliseconds kWrongPortPatience{10'000};  // the right one may follow a port for metrics
constexpr milliseconds kLongestOutputWait{5'000};

std::string how_it_ended(const ProcessOutcome& process, const protocol::SandboxLimits& limits) {
  if (!process.stopped) return "ended with status " + std::to_string(process.exit_code);
  if (process.stopped->code() != Code::OutputLimit) return "was stopped: " + process.stopped->message();
  return "flooded its log with more than " + std::to_string(limits.output_mb) + " MB (sandbox.output_mb)";
}

// As Django, Rails and Vite answer a host that they do not allow.
bool may_refuse_host(int status) { return status == 400 || status == 403 || status == 421; }

}  // namespace

Result<std::unique_ptr<RunningProduct>> RunningProduct::start(const Job& job, const FoundProduct& found,
                                                              SandboxSpec spec, bool& seeded) {
  const auto began = Steady::now();
  const orchestration::Product& product = found.product;
  std::unique_ptr<RunningProduct> self(new RunningProduct(job, spec.place));
  spec.limits.network = false;
  spec.grace = milliseconds(0);
  spec.environment.emplace_back("PORT", std::to_string(product.port == 0 ? kUsualProductPort : product.port));
  spec.environment.emplace_back("PYTHONUNBUFFERED", "1");  // or its log would lack the last lines
  if (!product.seed.empty()) {
    SandboxSpec seed = spec;
    seed.argv = {shell_of(spec.image), "-ec", product.seed};
    seed.timeout = milliseconds(product.timeout_ms);
    EZ_ASSIGN(const SandboxOutcome ran, self->run(seed, job.cancel));
    if (job.cancel.cancelled()) return Error(Code::TaskCancelled, "cancelled while the product was seeded");
    if (!ran.process.succeeded()) {
      return Error(Code::ProductFailed,
                   "the product's seed " + how_it_ended(ran.process, spec.limits) + self->output_section());
    }
  }
  seeded = true;
  spec.argv = {shell_of(spec.image), "-ec", product.run};
  self->launch(std::move(spec));
  EZ_TRY(self->wait_until_ready(product));
  job.log.note("the product answers on port " + std::to_string(self->port()) + " after " +
               std::to_string((Steady::now() - began) / milliseconds(1)) + " ms, started as " + found.by +
               " says");
  return self;
}

RunningProduct::~RunningProduct() {
  end_.cancel();
  if (thread_.joinable()) thread_.join();
}

Result<SandboxOutcome> RunningProduct::run(const SandboxSpec& spec, const Cancellation& cancel) {
  const auto keep_end = [this](std::string_view bytes) {
    if (job_.item.is<protocol::PreviewTask>()) job_.log.append(bytes);  // all that it runs
    const std::lock_guard lock(mutex_);
    output_.append(bytes);
    if (output_.size() > kMaxProductOutput) output_.erase(0, output_.size() - kMaxProductOutput);
  };
  return job_.secrets.run(job_.host.sandbox, spec, keep_end, cancel);
}

void RunningProduct::launch(SandboxSpec spec) {
  spec.prepared = [this](int init) {
    const std::lock_guard lock(mutex_);
    ports_of_others_ = listening_ports(init);
    process_ = init;
    return Status();
  };
  spec.watch = [this, watch = std::move(spec.watch)] {
    {
      const std::lock_guard lock(mutex_);
      ++ticks_;
    }
    ticked_.notify_all();
    return watch ? watch() : Status();
  };
  thread_ = std::thread([this, spec = std::move(spec)] {
    const auto ran = run(spec, end_);
    const std::lock_guard lock(mutex_);
    how_ended_ = ran.ok() ? how_it_ended(ran->process, spec.limits) : "did not run: " + ran.error().message();
    ended_ = true;
    ticked_.notify_all();
  });
}

std::set<LocalPort> RunningProduct::own_ports() const {
  if (process_ == 0) return {};
  std::set<LocalPort> ports = listening_ports(process_);
  const std::lock_guard lock(mutex_);
  std::erase_if(ports, [this](const LocalPort& port) { return ports_of_others_.contains(port); });
  return ports;
}

Status RunningProduct::wait_until_ready(const orchestration::Product& product) {
  const auto until = Steady::now() + milliseconds(product.timeout_ms);
  const std::uint16_t wanted = product.port == 0 ? kUsualProductPort : product.port;
  const std::string path = product.ready.empty() ? "/" : product.ready;
  const std::string within = " within " + config::format_duration_ms(product.timeout_ms);
  std::optional<Steady::time_point> wrong_since;
  for (milliseconds pause = kReadyPause;; pause = std::min(pause + pause / 10, kLongestReadyPause)) {
    std::set<LocalPort> ports = own_ports();
    const bool on_wanted = std::ranges::any_of(ports, [&](const auto& one) { return one.port == wanted; });
    if (on_wanted) std::erase_if(ports, [&](const auto& one) { return one.port != wanted; });
    std::string problem = "did not listen on any port of localhost" + within;
    for (const LocalPort& port : ports) {
      const std::string listens = "listens on port " + std::to_string(port.port);
      if (!on_wanted && product.port != 0) {
        problem = listens + ", not on " + std::to_string(wanted) + " as `product.port` says";
        wrong_since = wrong_since.value_or(Steady::now());
        break;
      }
      wrong_since.reset();
      const milliseconds patience = ports.size() <= 2 ? kLongestAnswer : kLongestOtherAnswer;
      host_ = "localhost:" + std::to_string(port.port);
      int status = ask(port, host_, path, patience);
      if (may_refuse_host(status)) {
        const std::string numeric = "127.0.0.1:" + std::to_string(port.port);
        if (const int other = ask(port, numeric, path, patience); other != 0 && other != status) {
          host_ = numeric;
          status = other;
        }
      }
      if (status != 0 && (product.ready.empty() || status < 400)) {
        port_ = port;
        ready_path_ = path;
        ready_status_ = status;
        return {};
      }
      problem = listens;
      problem.append(", but ").append(path).append(" was not ready").append(within);
      problem += status == 0 ? ": it gives no HTTP answer" : ": it answers " + std::to_string(status);
    }
    if (job_.cancel.cancelled()) return Error(Code::TaskCancelled, "cancelled while the product started");
    if (const auto left = job_.time_left(); left && left->count() <= 0) return job_.timed_out();
    if (ended_) return Error(Code::ProductFailed, "before it was ready, " + report());
    if (Steady::now() >= until || (wrong_since && Steady::now() - *wrong_since >= kWrongPortPatience)) {
      await_output();
      return Error(Code::ProductFailed, "the product " + problem + output_section());
    }
    std::this_thread::sleep_for(pause);
  }
}

Result<UniqueFd> RunningProduct::connect_to(LocalPort port) {
  UniqueFd socket;
  {
    const std::lock_guard lock(mutex_);
    std::vector<UniqueFd>& spare = spare_sockets_[port.six ? 1 : 0];
    if (spare.empty()) {
      const std::vector<int> families(kSocketsAtOnce, port.six ? AF_INET6 : AF_INET);
      EZ_ASSIGN(spare, environments::sockets_in(network_, families));
    }
    socket = std::move(spare.back());
    spare.pop_back();
  }
  const RelayTarget at = address_of(port, network_);
  ::fcntl(socket.get(), F_SETFL, 0);
  const timeval patience{kLongestAnswer.count() / 1000, 0};  // its backlog may be full
  ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&at.address), at.size) != 0)
    return Error(Code::ProductFailed,
                 "port " + std::to_string(port.port) + " takes no connection; " + report());
  return socket;
}

bool RunningProduct::refuses_host(const std::string& other) {
  const int status = ask(port_, other, ready_path_, kLongestAnswer);
  return may_refuse_host(status) && status != ready_status_;
}

int RunningProduct::ask(LocalPort port, const std::string& host, const std::string& path,
                        milliseconds patience) {
  const auto socket = connect_to(port);
  if (!socket.ok()) return 0;
  const std::string request =
      "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nAccept: */*\r\nConnection: close\r\n\r\n";
  if (::send(socket->get(), request.data(), request.size(), MSG_NOSIGNAL) < 0) return 0;
  // The answer is read to its end, or the product would log a broken connection.
  constexpr std::size_t kStatusAt = 9;  // "HTTP/1.1 200"
  std::string head;
  auto until = Steady::now() + patience;
  while (Steady::now() < until && !job_.cancel.cancelled()) {
    pollfd readable{socket->get(), POLLIN, 0};
    if (::poll(&readable, 1, static_cast<int>(kReadyPause.count())) <= 0) continue;
    char bytes[4096];
    const ssize_t size = ::recv(socket->get(), bytes, sizeof bytes, 0);
    if (size <= 0) break;
    if (head.size() < kStatusAt + 3) head.append(bytes, static_cast<std::size_t>(size));
    if (head.size() >= kStatusAt + 3) until = std::min(until, Steady::now() + kLongestReadyPause);
  }
  int status = 0;
  if (head.starts_with("HTTP/1.") && head.size() >= kStatusAt + 3)
    std::from_chars(head.data() + kStatusAt, head.data() + kStatusAt + 3, status);
  return status;
}

// What it has printed may still be in the pipe. That is read between any two ticks.
void RunningProduct::await_output() const {
  std::unique_lock lock(mutex_);
  const std::uint64_t enough = ticks_ + 2;
  ticked_.wait_for(lock, kLongestOutputWait, [&] { return ended_ || ticks_ >= enough; });
}

std::string RunningProduct::output_section() const {
  const std::lock_guard lock(mutex_);
  if (output_.empty()) return ". It has printed nothing.";
  return ". Its output ends with:\n" +
         shortened(job_.secrets.masked(plain_output(output_)), 2 * kMaxProductOutput);
}

std::string RunningProduct::report() const {
  await_output();
  std::string state = "is running";
  if (const std::lock_guard lock(mutex_); ended_) state = how_ended_;
  return "the product " + state + output_section();
}

void RunningProduct::show_in(SandboxSpec& spec) const {
  spec.environment.emplace_back(kProductVariable, url());
  if (spec.services_process == 0) spec.services_process = process_;
}

}  // namespace ez::agents
