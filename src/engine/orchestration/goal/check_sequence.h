// Several checks as one script, which runs in one workspace. Pure.
#pragma once

#include <string>
#include <vector>

namespace ez::orchestration::goals {

struct NamedCheck {
  std::string label;  // "the check of requirement R1"
  std::string word;   // its script, as one shell word
};

// Fails at the first check that does. What a check leaves running is killed before the next one begins, and
// one that fails is repeated without the files that the earlier ones have written. Empty for no checks.
[[nodiscard]] std::string check_sequence(const std::vector<NamedCheck>& checks);

}  // namespace ez::orchestration::goals
