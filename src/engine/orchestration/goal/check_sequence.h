// Several checks as one script, which runs in one workspace. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::orchestration::goals {

struct NamedCheck {
  std::string label;  // "the check of requirement R1"
  std::string word;   // its script, as one shell word
};

// Fails at the first check that does. What a check leaves running is killed before the next one begins, and
// one that fails is repeated without the files that the earlier ones have written. Empty for no checks.
[[nodiscard]] std::string check_sequence(const std::vector<NamedCheck>& checks);

// The checks from which check_sequence() has made that script; none for any other script.
[[nodiscard]] std::vector<NamedCheck> checks_in_sequence(std::string_view script);
// Equal checks become one, whose label names them all.
[[nodiscard]] std::vector<NamedCheck> distinct_checks(const std::vector<NamedCheck>& checks);
// The same for a sequence, with or without scenarios after it. Any other script is returned as it is.
[[nodiscard]] std::string without_repeated_checks(std::string script);
// Equal for two scripts that differ at most in the label of their only check.
[[nodiscard]] std::string without_check_label(std::string_view script);

// Such a script, with or without scenarios after it. It reads the following variables.
[[nodiscard]] bool is_check_sequence(std::string_view script);
// Set: before each check, the files of earlier ones are removed, but for ignored folders such as a build's.
inline constexpr std::string_view kSequenceTidies = "ez_tidy";
// The number of the check to begin with, from 1. A later one that fails is not repeated by the script.
inline constexpr std::string_view kSequenceFrom = "ez_from";
// The number of that later check, from the script's exit status; 0: the status is its verdict.
[[nodiscard]] int check_to_resume_at(int status);

}  // namespace ez::orchestration::goals
