// The work in which a task has added tests, for the revisions of its pull request (ADR 306). Pure.
#pragma once

#include "base/value_members.h"

namespace ez::engine {

// Under this name, the evidence of a task that another run takes over keeps it.
inline constexpr std::string_view kTestsAddedIn = "tests_added_in";

// {base, commit}; null: it has neither added nor changed a test.
[[nodiscard]] inline Value tests_added_in(const Value& evidence) {
  if (list_at(evidence, "new_tests").empty() && list_at(evidence, "protected_changes").empty())
    return member_at(evidence, kTestsAddedIn);
  return Value::Map{{"base", evidence.string_or("checks_as_of", "")},
                    {"commit", evidence.string_or("commit", "")}};
}

}  // namespace ez::engine
