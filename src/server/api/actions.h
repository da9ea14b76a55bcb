// What a caller may do with a run or a task, found out without doing it. An action is a request: the
// Authorizer gets the questions that this request would raise, with the permission that its route declares.
#pragma once

#include <map>

#include "api/context.h"

namespace ez::api {

// What a handler asks for besides the permission of its route. It points into the run and the caller.
struct Demand {
  security::Permission permission;
  security::Object object;
  std::string_view role{};
};
[[nodiscard]] Demand demand_to_decide(const core::Run& run, std::uint32_t task);
[[nodiscard]] Demand demand_to_take_over(const core::Run& run);
[[nodiscard]] Status permit_demand(const Deferred& answer, const core::Run& run, const Demand& demand);

// Whoever started a run answers its agents with run.control, which lets them send any message anyway.
// Everybody else needs approval.decide. `request` says who asks and how.
[[nodiscard]] security::Permission permission_to_answer(const security::Authorizer& authorizer,
                                                        security::Question request, const core::Run& run);

struct Offer {
  Value::List actions;
  Value::List with_second_factor;  // those of `actions` that need a fresh one first
  Value refused = Value::Map{};    // the reason, by action
};

// Immutable. It looks at rights only, not at whether an action fits the state, and records nothing.
class Actions {
 public:
  Actions(const Router& router, const security::Authorizer& authorizer);

  [[nodiscard]] Offer of_run(const Deferred& caller, const core::Run& run) const;
  // `only`: names of actions; empty for all.
  [[nodiscard]] Offer of_task(const Deferred& caller, const core::Run& run, std::uint32_t task,
                              std::initializer_list<std::string_view> only = {}) const;

 private:
  struct Action;
  [[nodiscard]] Demand of_route(const std::string& pattern, const core::Run& run) const;
  void add(Offer& offer, const Deferred& caller, const core::Run& run, const Action& action) const;

  const security::Authorizer& authorizer_;
  std::map<std::string, security::Permission> permissions_;  // of POST routes, by pattern
};

// Call these after the routes that act on runs have been added.
void add_action_routes(Router& router, Context& context);
void add_waiting_routes(Router& router, Context& context);

}  // namespace ez::api
