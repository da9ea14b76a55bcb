// Scenarios of `accept`, and the names and checks that follow from their text (docs/agents/product.md).
// Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace ez::orchestration {

inline constexpr std::size_t kMaxScenarios = 20;  // of one task
inline constexpr std::size_t kMaxScenarioBytes = 1'000;
inline constexpr std::string_view kScriptFolder = ".ez/acceptance/";
inline constexpr std::string_view kNoOwnCheck = "true";  // the `verify` of a task with only scenarios

// On one line, with single blanks: the form in which scenarios are kept and compared.
[[nodiscard]] std::string plain_scenario(std::string_view text);
// The name of its script, without folder and ".js": its first words and a hash.
[[nodiscard]] std::string script_name(std::string_view scenario);
[[nodiscard]] std::string script_path(std::string_view scenario);

// The command that replays them.
[[nodiscard]] std::string replay_command(const std::vector<std::string>& scenarios);
// The check of a requirement: that command, after a comment for each scenario.
[[nodiscard]] std::string check_of_scenarios(const std::vector<std::string>& scenarios);
// Empty unless `check` is such a check. Its command may be missing or outdated: people edit the comments.
[[nodiscard]] std::vector<std::string> scenarios_of_check(std::string_view check);

// A task's `verify`, which may be empty, followed by the replay. Merges and the final check run this.
[[nodiscard]] std::string with_replay(std::string_view verify, const std::vector<std::string>& scenarios);
// The first part again, for an attempt: its scripts are recorded only after that part has passed.
[[nodiscard]] std::string without_replay(std::string_view verify);

}  // namespace ez::orchestration
