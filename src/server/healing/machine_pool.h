// A pool of agents.yaml: does with processes what fleet::Keeper plans. Not thread-safe; nothing blocks.
#pragma once

#include <map>
#include <set>

#include "healing/config.h"
#include "healing/worker_process.h"

namespace ez::healing {

class MachinePool {
 public:
  // `command`: `ez agent` on this machine, with its way to the server.
  MachinePool(PoolConfig config, std::vector<std::string> command)
      : config_(std::move(config)), command_(std::move(command)) {}

  [[nodiscard]] fleet::PoolReport report() const;
  // Returns the workers that failed, with why.
  std::vector<fleet::Steps::Stop> follow(const fleet::Advice& advice, std::int64_t now_ms);
  void send_all(const std::string& signal);
  [[nodiscard]] bool all_ended();

 private:
  struct Worker {
    fleet::Member member;
    std::unique_ptr<WorkerProcess> process;  // null: it could not be started
  };
  void start(std::size_t site);

  const PoolConfig config_;
  const std::vector<std::string> command_;
  fleet::Keeper keeper_;
  std::map<std::string, Worker> workers_;
  // Their ssh has ended. They may still be finishing attempts, so the server keeps their leases.
  std::set<std::string> cut_off_;
  std::multimap<std::int64_t, std::unique_ptr<WorkerProcess>> killed_;  // by when ssh has passed that on
};

}  // namespace ez::healing
