#include "workplace/environment/services.h"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <thread>

#include "base/ascii.h"
#include "base/plain_output.h"
#include "sandbox/process_tree.h"
#include "sandbox/sandbox_image.h"
#include "workplace/job/attempt_secrets.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;

constexpr std::size_t kMaxSaid = 600;  // the message of an attempt's error has 2,000 bytes
constexpr milliseconds kFirstPause{20};
constexpr milliseconds kLongestPause{500};
constexpr milliseconds kLongestLook{10'000};

}  // namespace

struct Services::Running {
  std::thread thread;
  Cancellation end;
  std::atomic<int> process{0};
  std::atomic<bool> ended{false};
  std::mutex mutex;  // guards `said`
  std::string said;

  std::string last_words() {
    const std::lock_guard lock(mutex);
    return said;
  }
};

Services::Services(const Sandbox& sandbox, MakeSpec make_spec, milliseconds patience,
                   const AttemptSecrets* secrets)
    : sandbox_(sandbox), make_spec_(std::move(make_spec)), patience_(patience), secrets_(secrets) {}

Services::~Services() { stop(); }

Result<SandboxOutcome> Services::run(const SandboxSpec& spec, const Sandbox::Sink& sink,
                                     const Cancellation& cancel) const {
  return secrets_ != nullptr ? secrets_->run(sandbox_, spec, sink, cancel)
                             : sandbox_.run(spec, sink, &cancel);
}

Status Services::start(const std::vector<orchestration::Service>& services, const Cancellation& cancel,
                       AbsentServices& absent) {
  for (const orchestration::Service& service : services) {
    running_.push_back(std::make_unique<Running>());
    Running& running = *running_.back();
    SandboxSpec spec = make_spec_();
    spec.argv = {shell_of(spec.image), "-ec", with_scripts(service).run};
    spec.prepared = [&running](int init) {
      running.process = init;
      return Status();
    };
    spec.grace = patience_;
    spec.limits.output_mb = 1024;
    running.thread = std::thread([this, &running, spec = std::move(spec)] {
      const auto ran = run(
          spec,
          [&running](std::string_view bytes) {
            const std::lock_guard lock(running.mutex);
            running.said.append(bytes);
            if (running.said.size() > 2 * kMaxSaid) running.said.erase(0, running.said.size() - kMaxSaid);
          },
          running.end);
      if (!ran.ok()) {
        const std::lock_guard lock(running.mutex);
        running.said += ran.error().to_string();
      }
      running.ended = true;
    });
  }
  for (std::size_t i = 0; i < services.size(); ++i) {
    Status ready = wait_for(with_scripts(services[i]), *running_[i], cancel);
    if (ready.ok()) continue;
    if (!services[i].is_optional || ready.error().code() != Code::EnvironmentFailed) return ready;
    running_[i]->end.cancel();
    absent.push_back({services[i], std::string(strip(plain_output(ready.error().message())))});
  }
  return {};
}

Status Services::wait_for(const orchestration::Service& service, Running& running,
                          const Cancellation& cancel) const {
  const auto until = Steady::now() + kServicePatience;
  milliseconds pause = kFirstPause;
  while (running.process == 0 && !running.ended) std::this_thread::sleep_for(milliseconds(1));
  // A sandbox whose command has not started yet would miss the signal that stops it.
  const auto has_command = [&] {
    const int init = running.process;
    return std::ranges::any_of(descendants(init, 2), [init](int process) { return process != init; });
  };
  while (!running.ended && !has_command() && Steady::now() < until)
    std::this_thread::sleep_for(milliseconds(1));
  while (!service.ready.empty()) {
    SandboxSpec look = make_spec_();
    look.argv = {shell_of(look.image), "-ec", service.ready};
    look.timeout = kLongestLook;
    look.grace = milliseconds(0);
    std::string said;
    const auto ran = run(
        look,
        [&said](std::string_view bytes) {
          said.append(bytes.substr(0, kMaxSaid - std::min(kMaxSaid, said.size())));
        },
        cancel);
    if (!ran.ok()) return ran.error();
    if (cancel.cancelled()) return Error(Code::TaskCancelled, "cancelled while its services started");
    if (ran->process.succeeded()) return {};
    if (running.ended || Steady::now() >= until) {
      return Error(Code::EnvironmentFailed, "the service " + service.name +
                                                (running.ended ? " ended" : " was not ready in time") + ": " +
                                                running.last_words() + said);
    }
    std::this_thread::sleep_for(pause);
    pause = std::min(pause * 2, kLongestPause);
  }
  return {};
}

int Services::process() const {
  for (const auto& running : running_) {
    if (!running->ended) return running->process;
  }
  return 0;
}

void Services::stop() {
  for (const auto& running : running_) running->end.cancel();
  for (const auto& running : running_) {
    if (running->thread.joinable()) running->thread.join();
  }
  running_.clear();
}

}  // namespace ez::agents
