// The applies that the server carries out for its owner. Each has a thread of its own, and is stored while it
// waits, so that the next server goes on with it (ADR 307).
//
// Threads: any. Flow control: beyond kMaxThreads, a request is answered with OVERLOADED.
#pragma once

#include <list>
#include <thread>

#include "api/context.h"
#include "jobs/apply_progress.h"

namespace ez::api {

class ApplyRunner {
 public:
  static constexpr std::size_t kMaxThreads = 128;
  using Work = std::function<Status(const std::stop_token&)>;
  // Once: at the first wait, or at the end.
  using Reply = std::function<void(const jobs::ApplyProgress&)>;

  explicit ApplyRunner(Context& context) : context_(context) {}

  // A failed `work` is the answer, if there is one to give.
  void spawn(const DeferredPtr& answer, Work work);
  // Within spawn(). Blocks until the apply has ended or the server stops.
  [[nodiscard]] Status carry_out(const std::stop_token& stop, const std::string& name_space,
                                 jobs::ApplyProgress progress, Reply reply);
  // Those that an earlier server has left. This one listens.
  void resume();
  // Waits for commits that are being made. Idempotent.
  void stop();

 private:
  struct Slot {
    std::atomic<bool> is_over{false};
    std::jthread thread;
  };

  Context& context_;
  std::mutex mutex_;
  std::list<Slot> slots_;  // guarded by mutex_, like the next
  bool is_stopped_ = false;
};

}  // namespace ez::api
