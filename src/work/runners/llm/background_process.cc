#include "runners/llm/background_process.h"

#include "workplace/job/attempt_secrets.h"

namespace ez::agents {

BackgroundProcess::BackgroundProcess(const Job& job, SandboxSpec spec) {
  spec.prepared = [this](int init) {
    earlier_ports_ = listening_ports(init);
    process_ = init;
    return Status();
  };
  thread_ = std::thread([this, &job, command = std::move(spec)] {
    const auto keep = [this](std::string_view bytes) {
      const std::lock_guard lock(mutex_);
      output_.add(bytes);
    };
    outcome_.emplace(job.secrets.run(job.host.sandbox, command, keep, stop_));
    ended_ = true;
  });
}

void BackgroundProcess::stop() {
  stop_.cancel();
  if (thread_.joinable()) thread_.join();
}

int BackgroundProcess::new_port() const {
  const int init = process();
  if (init == 0) return 0;
  for (const LocalPort& port : listening_ports(init)) {
    if (!earlier_ports_.contains(port)) return port.port;
  }
  return 0;
}

std::int64_t BackgroundProcess::seconds() const {
  return (std::chrono::steady_clock::now() - began_) / std::chrono::seconds(1);
}

std::string BackgroundProcess::take_output() {
  const std::lock_guard lock(mutex_);
  return output_.take();
}

}  // namespace ez::agents
