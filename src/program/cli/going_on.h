// Going on with a run after a crash, and with a goal that has stopped. `run` is always a run's summary.
#pragma once

#include "cli/session.h"

namespace ez::cli {

// Its cost, with subscriptions at list price.
[[nodiscard]] std::int64_t budget_used_by(const Value& run);

// Of a goal that has stopped, the newest run that has gone on with it; otherwise `run` itself.
[[nodiscard]] Result<Value> newest_run_of_goal(Api& api, Value run);
// The same by id. It says on standard error when that is another run.
[[nodiscard]] Result<std::string> newest_run_of_goal(Session& session, Api& api, const std::string& id);

// Continues a run that is over in a new one, and resumes one that is paused. `--budget` and `--deadline` of
// `arguments` count from now on. Says what it did unless `--json` is given. The answer has the member `run`.
[[nodiscard]] Result<Value> go_on_with(Session& session, Api& api, const Arguments& arguments,
                                       const Value& run);

}  // namespace ez::cli
