// An agent's question as people read and answer it.
#pragma once

#include <string>

#include "base/value.h"

namespace ez::cli {

// Indented lines: the question, its numbered choices, and its default.
[[nodiscard]] std::string asked_text(const Value& question);
// Indented lines: the question, its numbered choices, what happens without an answer.
[[nodiscard]] std::string question_text(const Value& question);
// The body of an answer to it. The number of a choice stands for that choice.
[[nodiscard]] Value answer_body(const Value& question, const std::string& typed);

}  // namespace ez::cli
