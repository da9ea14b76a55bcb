// What the agents of a goal are told. These texts are made for each lease and are not stored. Pure.
#pragma once

#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {

inline constexpr std::string_view kCheckFile = "check.sh";                     // in /ez/out
inline constexpr std::string_view kUncheckableFile = "cannot-be-checked.txt";  // likewise
inline constexpr std::string_view kFindingsFile = "findings.txt";              // likewise

// The whole prompt of a step that has an agent. `means`: a sentence about the money and time that are left.
[[nodiscard]] std::string brief_of(const Goal& goal, Index step, const std::string& description,
                                   const std::string& means);
// The part of it that all check writers, or all implementers, of a goal have in common.
[[nodiscard]] std::string shared_brief(Role role, const std::string& description);

// Parts of a brief. A section without text is left out.
void add_section(std::string& out, std::string_view title, std::string text, std::size_t max_bytes);
void add_description(std::string& out, const std::string& description);
[[nodiscard]] std::string requirement_in_full(const Requirement& requirement);

}  // namespace ez::orchestration::goals
