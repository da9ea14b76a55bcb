// How a call gets its money (ADR 291). One that does not fit queues behind the others of its budget. The
// first in the queue waits for what calls under way may return, and is lowered or refused only for what they
// cannot.
#include <algorithm>
#include <utility>

#include "models/gateway/call.h"

namespace ez::models {
namespace {

constexpr std::chrono::milliseconds kBudgetPoll{20};
constexpr std::int64_t kLogRoomPollMs = 500;
// Whose limit it was is the run's to say: the task's own cannot be raised while it runs.
constexpr std::string_view kBudgetHint =
    "`ez retry RUN --budget USD` gives a run more; a task's own limit is budget.cost_usd in its workflow";

}  // namespace

void Call::fail_at_stop() { fail(Gateway::error_of(Error(Code::ShuttingDown, "the server is stopping"))); }

void Call::reserve() {
  if (!request_.account->has_budget() || plan_.upper_microusd == 0) return draw({plan_.upper_microusd, {}});
  const bool posted = core_.http->post([self = shared_from_this()] {
    if (self->core_.budget_queues.contains(self->request_.account->pool.get())) return self->join_queue();
    self->ask_room();
  });
  if (!posted) fail_at_stop();
}

void Call::ask_room() {
  if (core_.stopped) return fail_at_stop();
  if (broken_off()) return not_reserved(Error(Code::LeaseStale, "the work that this call was for is over"));
  core_.ledger.room(request_.account, [self = shared_from_this()](const Result<Room>& room) {
    const auto go_on = [self, room] { room.ok() ? self->fit_into(*room) : self->not_reserved(room.error()); };
    if (!self->core_.http->post(go_on)) self->fail_at_stop();
  });
}

void Call::fit_into(const Room& room) {
  const Reservation wanted = reservation_within(plan_, std::min(room.ceiling_microusd, most_drawable_));
  const bool fits = wanted.microusd <= room.free_microusd;
  // A refresh must not take what the work itself needs.
  if (is_refresh_ && wanted.microusd > room.free_microusd / 2) return conclude("skipped");
  if (!fits && !in_queue_) return join_queue();
  room_ = room;
  // The bank also gets a draw that cannot fit: it words the refusal, and the run learns of it.
  if (fits || wanted.microusd > room.ceiling_microusd) return draw(wanted);
  ask_room_later();
}

void Call::ask_room_later() {
  if (!core_.http->post_after(kBudgetPoll, [self = shared_from_this()] { self->ask_room(); })) fail_at_stop();
}

void Call::draw(const Reservation& wanted) {
  const auto self = shared_from_this();
  core_.ledger.reserve(request_.account, wanted.microusd, [self, wanted](const Status& status) {
    if (self->core_.http->post([self, wanted, status] { self->drawn(wanted, status); })) return;
    if (status.ok()) self->core_.ledger.abandon(self->request_.account, wanted.microusd);
    self->fail_at_stop();
  });
}

void Call::drawn(const Reservation& wanted, const Status& status) {
  if (status.ok()) {
    if (wanted.lowered) lower_output(plan_, *wanted.lowered);
    leave_queue();
    return go();
  }
  if (status.error().code() != Code::BudgetExceeded) return not_reserved(status.error());
  if (!in_queue_) return join_queue();
  const std::int64_t least = reservation_within(plan_, 0).microusd;
  // A call that passed the queue while it was empty may have taken the money.
  if (least <= room_.ceiling_microusd && request_.account->pool->held_microusd > 0) return ask_room_later();
  if (wanted.microusd > least) {
    most_drawable_ = wanted.microusd / 2;  // the bank's estimate was too high
    return ask_room();
  }
  request_.account->next_call_microusd = least;
  core_.ledger.refused(request_.account, status.error().message());
  not_reserved(Error(Code::BudgetExceeded, status.error().message(), std::string(kBudgetHint)));
}

void Call::not_reserved(const Error& error) {
  leave_queue();
  if (error.code() == Code::LogDiskFull && waited_ms_ < providers_->config.max_wait.count())
    return wait(kLogRoomPollMs);
  fail(Gateway::error_of(error));
}

void Call::join_queue() {
  if (is_refresh_) return conclude("skipped");
  auto& queue = core_.budget_queues[request_.account->pool.get()];
  if (queue.size() >= kMaxWaiters)
    return not_reserved(Error(Code::Overloaded, "too many calls wait for this budget"));
  queue.push_back(shared_from_this());
  in_queue_ = true;
  begin_watch();
  if (queue.size() == 1) ask_room();
}

// Only the first of a queue is ever active.
void Call::leave_queue() {
  if (!std::exchange(in_queue_, false)) return;
  const auto queue = core_.budget_queues.find(request_.account->pool.get());
  queue->second.pop_front();
  if (queue->second.empty()) {
    core_.budget_queues.erase(queue);
    return;
  }
  const std::shared_ptr<Call> next = queue->second.front();
  if (!core_.http->post([next] { next->ask_room(); })) next->fail_at_stop();
}

// A crash charges what is reserved, and nothing is at a provider while the call waits.
void Call::release() {
  if (!std::exchange(reserved_, false)) return;
  released_ = true;
  core_.ledger.release(request_.account, plan_.upper_microusd);
}

}  // namespace ez::models
