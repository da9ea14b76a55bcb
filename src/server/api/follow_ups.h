// POST /v1/runs/{run}/follow-ups: continues a job of `ez do` that has ended or waits for a person.
#pragma once

#include "api/context.h"
#include "base/fields.h"
#include "engine/follow_up.h"

namespace ez::api {

inline constexpr std::uint64_t kMaxFollowUpBody = 1 << 20;

struct FollowUpOrder {
  engine::FollowUp follow_up;
  std::string task;  // empty: engine::tasks_to_follow_up()
  std::string checkout;
  core::pb::RunTerms terms;
  std::string digest;       // of the request
  bool interrupts = false;  // also a run that still works is replaced
  bool closes = false;      // closing_command(), in place of a message
};

// Reads the last fields of the body.
[[nodiscard]] Result<FollowUpOrder> read_follow_up(Fields& fields);

// These wait for the engine. The second gives the body of the route's answer.
[[nodiscard]] Result<core::Reply> propose_and_wait(Context& context, core::pb::Command command);
[[nodiscard]] Result<Value> start_follow_up(Context& context, const DeferredPtr& caller, const core::Run& run,
                                            const FollowUpOrder& order);

void add_follow_up_routes(Router& router, Context& context);

}  // namespace ez::api
