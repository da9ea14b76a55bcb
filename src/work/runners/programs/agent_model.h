// The model and the effort with which a runner starts.
#pragma once

#include "runners/work/runner.h"

namespace ez::agents {

// Puts the task's effort into the runner's copy of its type, lowered with a remark if the model lacks it. The
// type's first model becomes one that the gateway allows, so that a list of allowed models outlives a new
// default.
void fit_agent_type(http::Web& web, const Workplace& place, orchestration::AgentType& type,
                    RunnerResponse& response);

// Where neither the task nor the type sets an effort, removes the arguments and variables with {effort}, so
// that the person's own setting applies.
void drop_unset_effort(const protocol::WorkItem& item, orchestration::AgentType& type);

// For a task that names none: the person's own model, or else the type's.
[[nodiscard]] std::vector<std::string> usual_models(const Job& job, const orchestration::AgentType& type);

// The task's model, then those of the type: first the ones of the same tier.
[[nodiscard]] std::vector<std::string> models_in_order(const protocol::WorkItem& item,
                                                       const orchestration::AgentType& type);

// Whether the gateway serves a program's model. The program would say so in words that name no key.
[[nodiscard]] Status check_model(const RunnerPorts& ports, const Workplace& place,
                                 const orchestration::AgentType& type, RunnerResponse& response);

// Programs have no common way to say that their account lacks a model. A reviewer's early failure becomes
// MODEL_REQUEST_REFUSED, so that another is asked.
[[nodiscard]] Error failure_before_first_step(const protocol::WorkItem& item, const Error& failure);

// `dropped` is the gateway's header ez-dropped of one answer.
void remark_on_dropped_effort(const std::string& model, const std::string& effort, std::string_view dropped,
                              RunnerResponse& response);

void remark_on_substitute(const std::string& text, RunnerResponse& response);

}  // namespace ez::agents
