// Runs that the server starts for the pull requests of another run. Each start has an idempotency key, so it
// can be repeated after a crash. All of these wait for the engine.
#pragma once

#include "teamwork/ports.h"

namespace ez::teamwork {

// A run of `tasks` on a commit of the repository of `run`. The same `key` gives the same run for a day.
// `texts`: a map of more inputs.
[[nodiscard]] Result<RunId> start_check_run(const Ports& ports, const core::Run& run,
                                            std::vector<orchestration::Task> tasks, const std::string& commit,
                                            const Value& texts, const std::string& title,
                                            const std::string& key);

// A run that follows the pull requests in `record` for a finished run that has no `publish`, with what is
// left of its budget. Invalid: there can be none.
[[nodiscard]] Result<RunId> start_follow_up(const Ports& ports, const core::Run& run, Value rules,
                                            const Value& record, const std::string& principal);

// Takes up a run that was cancelled for a pull request which is open again, with what is left of its budget.
[[nodiscard]] Status resume_following(const Ports& ports, const core::Run& run);

// The live run that has taken over from `run` and publishes; invalid: none.
[[nodiscard]] Result<RunId> successor_of(const Ports& ports, RunId run);
// That one, or else the last that start_follow_up() led to. It has had the rest of the budget.
[[nodiscard]] Result<RunId> last_follower_of(const Ports& ports, const core::Run& run);

[[nodiscard]] Status cancel_as_publisher(const Ports& ports, RunId run, const std::string& comment);

}  // namespace ez::teamwork
