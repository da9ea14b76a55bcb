// Decides which of a worker's jobs are checked alone, and which together (ADR 332). It runs nothing itself.
//
// Jobs of one group are checked alone while it has a free place. Later ones wait, and form one batch. A batch
// that fails is halved, and a batch of one is checked alone.
//
// Bounds: a ticket for each attempt; kMaxJointWorks in a batch, and as many that have passed earlier. A group
// ends with its last ticket. Threads: any number at once, one for each ticket.
#pragma once

#include <condition_variable>
#include <functional>
#include <list>
#include <map>
#include <mutex>

#include "base/cancellation.h"
#include "checks/compare/check_run.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxJointWorks = 32;

using JointWorks = std::map<RunId, std::string>;  // commits, in the order in which jobs are applied

struct JointPass {
  JointWorks works;  // without those that did not merge
  std::string commit = "";
  CheckRun run = {};
  Value steps = {};  // their evidence
};

class CheckQueue {
  struct Group;

 public:
  // Null: they do not pass together.
  using CheckTogether = std::function<std::shared_ptr<const JointPass>(const JointWorks&)>;

  // Held for the whole check of one job. Its queue outlives it.
  class Ticket {
   public:
    Ticket(CheckQueue& queue, std::string group, std::size_t places, RunId run, std::string commit);
    ~Ticket();
    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;

    // If so, the next batch waits until it calls wait() or go_alone().
    [[nodiscard]] bool is_queued() const;
    [[nodiscard]] bool has_company() const;
    // One member of each batch calls its `check`. After `timeout`, a batch starts without a free place.
    // Null: the job has to be checked alone, or is cancelled.
    [[nodiscard]] std::shared_ptr<const JointPass> wait(const CheckTogether& check,
                                                        std::chrono::milliseconds timeout,
                                                        const Cancellation& cancel);
    void go_alone();
    // Later batches include this work, so that the last one has the tree of all jobs.
    void note_passed();

   private:
    enum class State { kAlone, kPreparing, kWaiting, kBatched, kChecking, kPassed };

    [[nodiscard]] std::size_t count(State state) const;
    [[nodiscard]] std::vector<Ticket*> own_batch() const;
    void form_batch();
    void lead_batch(const CheckTogether& check, std::unique_lock<std::mutex>& lock);
    void add_to_passed();

    CheckQueue& queue_;
    const std::string key_;
    const std::size_t places_;
    const RunId run_;
    const std::string commit_;
    Group* group_ = nullptr;
    State state_ = State::kAlone;
    std::uint64_t batch_ = 0;
    bool is_halved_ = false;
    std::shared_ptr<const JointPass> pass_;
  };

 private:
  struct Group {
    std::list<Ticket*> tickets;
    JointWorks passed;
  };

  std::mutex mutex_;
  std::condition_variable changed_;
  std::map<std::string, Group> groups_;
  std::uint64_t batches_ = 0;
};

}  // namespace ez::agents::checks
