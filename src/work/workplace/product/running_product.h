// The product of a workspace while it runs: in a sandbox of its own, on the loopback that the workspace's
// commands and services share, with no other network than the task's list of hosts.
//
// Threads: one runs the product; every member function may be called from any.
#pragma once

#include <atomic>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <set>
#include <thread>

#include "sandbox/port_relay.h"
#include "workplace/job/job.h"
#include "workplace/product/product_use.h"

namespace ez::agents {

class RunningProduct {
 public:
  // Runs the seed, sets `seeded`, and returns when the product answers. `spec`: of a command in the shared
  // network, which outlives this, as the job does. PRODUCT_FAILED says what went wrong and has the end of its
  // output; TASK_CANCELLED, COMMAND_TIMEOUT (the job's time is over), SANDBOX_UNAVAILABLE.
  [[nodiscard]] static Result<std::unique_ptr<RunningProduct>> start(const Job& job,
                                                                     const FoundProduct& found,
                                                                     SandboxSpec spec, bool& seeded);
  ~RunningProduct();  // ends all its processes
  RunningProduct(const RunningProduct&) = delete;
  RunningProduct& operator=(const RunningProduct&) = delete;

  [[nodiscard]] std::uint16_t port() const { return port_.port; }
  [[nodiscard]] const std::string& host() const { return host_; }  // inside, with the port
  [[nodiscard]] std::string url() const { return "http://" + host_; }
  // Whether it has a list of allowed hosts without this one.
  [[nodiscard]] bool refuses_host(const std::string& other);
  // A blocking TCP connection to it. PRODUCT_FAILED, SANDBOX_UNAVAILABLE.
  [[nodiscard]] Result<UniqueFd> connect() { return connect_to(port_); }
  [[nodiscard]] bool ended() const { return ended_; }
  // For people: how it has ended, if it has, and the end of its output. Waits until that has been read.
  [[nodiscard]] std::string report() const;
  // Gives a command its address.
  void show_in(SandboxSpec& spec) const;

 private:
  RunningProduct(const Job& job, PlaceDoor network) : job_(job), network_(network) {}

  [[nodiscard]] Result<SandboxOutcome> run(const SandboxSpec& spec, const Cancellation& cancel);
  void launch(SandboxSpec spec);
  [[nodiscard]] Status wait_until_ready(const orchestration::Product& product);
  [[nodiscard]] std::set<LocalPort> own_ports() const;
  [[nodiscard]] Result<UniqueFd> connect_to(LocalPort port);
  // The status of the answer to a GET; 0: there is none, or it is not HTTP.
  [[nodiscard]] int ask(LocalPort port, const std::string& host, const std::string& path,
                        std::chrono::milliseconds patience);
  void await_output() const;
  [[nodiscard]] std::string output_section() const;

  const Job job_;
  const PlaceDoor network_;
  LocalPort port_;
  std::string host_;
  std::string ready_path_;
  int ready_status_ = 0;
  Cancellation end_;
  std::atomic<int> process_{0};
  std::atomic<bool> ended_{false};
  mutable std::mutex mutex_;  // guards the following five
  std::set<LocalPort> ports_of_others_;
  std::string output_;
  std::string how_ended_;
  std::vector<UniqueFd> spare_sockets_[2];  // by LocalPort::six; a process has to be started to get some
  std::uint64_t ticks_ = 0;                 // of the thread that reads its output
  mutable std::condition_variable ticked_;  // also when it ends
  std::thread thread_;
};

}  // namespace ez::agents
