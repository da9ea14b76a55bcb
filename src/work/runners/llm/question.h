// An agent that ends with a question to somebody has not done its task: nobody answers while it works.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace ez::agents {

inline constexpr std::size_t kMaxQuestion = 1'500;

struct OpenQuestion {
  std::string text;
  bool is_offer = false;  // of more than the task asked for: "Shall I also …?", "Anything else?"
};

// The question with which a text ends, with the choices that follow it; nullopt when it ends otherwise, or
// asks nobody ("Why Rust?" may be the title that was wanted).
[[nodiscard]] std::optional<OpenQuestion> find_question(std::string_view last_words);

// What an agent is told that has asked.
[[nodiscard]] std::string answer_to_question(std::string_view question);

}  // namespace ez::agents
