// What an agent is told of a review comment: its place, the lines that it marks, and what it refers to. Pure.
#pragma once

#include <functional>

#include "forge/project.h"

namespace ez::teamwork {

inline constexpr std::size_t kFeedbackBytes = 4'000;  // of one comment or log

// Not by its author: ez may write with the token of the person who reviews.
[[nodiscard]] bool is_written_by_ez(const forge::Comment& comment);
[[nodiscard]] bool is_answer(const forge::Comment& comment, const std::string& account);
[[nodiscard]] bool is_fix_command(const std::string& text);

// `comment` is one of `all`; `path` is its file as tasks see it. What untrusted authors wrote is left out,
// unless `/ez fix` points at it; then it is marked.
[[nodiscard]] Result<std::string> feedback_text(
    const forge::Comment& comment, const std::vector<forge::Comment>& all, const std::string& path,
    const std::string& account, const std::function<Result<bool>(const forge::Person&)>& trusts);

}  // namespace ez::teamwork
