// Who may talk to the agents of a run.
#pragma once

#include "api/context.h"

namespace ez::api {

// What an MCP client needs besides run.control. PERMISSION_DENIED.
[[nodiscard]] Status permit_calling_agent(const Deferred& answer, const core::Run& run,
                                          core::pb::Said::Kind kind);

// The command by which the caller says that, once it is permitted and audited. `run` has that task.
[[nodiscard]] Result<core::pb::Command> permitted_said(Context& context, const Deferred& caller,
                                                       const core::Run& run, core::pb::TellTask said);

}  // namespace ez::api
