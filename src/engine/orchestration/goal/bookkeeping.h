// Small changes to a goal that the parts of its course share.
#pragma once

#include "orchestration/goal/course.h"

namespace ez::orchestration::goals {

inline constexpr std::size_t kMaxNoteBytes = 600;
inline constexpr std::size_t kMaxSummaryBytes = 2'000;

std::vector<std::string> first_lines(std::vector<std::string> lines);
void add_change(Goal& goal, Change change);
Index add_own_step(Goal& goal, Role role, std::string title);
bool has_open(const Goal& goal, Role role);
void record_requirements(Goal& goal);
bool has_final_record(const Goal& goal);
// Of the pass that has just become its verdict: whether other checks had the same product or files.
void note_company(const Goal& goal, Requirement& requirement, bool shared);
bool is_in_force(const Requirement& requirement);
void set_holds(Goal& goal, Requirement& requirement);

}  // namespace ez::orchestration::goals
