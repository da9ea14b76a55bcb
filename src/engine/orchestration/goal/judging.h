// The independent judgement of a product whose jobs are merged (ADR 340). A judge gives each requirement an
// example, and settles edits of earlier tests. What fails goes back to its author. After any further merge
// the examples run again, which needs no model while they pass. Pure; the log replays it, as it does
// course.h.
#pragma once

#include "orchestration/goal/course.h"

namespace ez::orchestration::goals {

inline constexpr std::size_t kMaxExampleFileBytes = 96 * 1024;
inline constexpr std::string_view kJudgeIdPrefix = "judge-";

// When nothing runs, and all requirements hold. Returns whether it has added a step.
bool begin_judgement(Goal& goal, const Moment& moment);
void end_judgement(Goal& goal, Index index, const Ending& ending, const Moment& moment);
// For the judges and the person. Waking the planner would cost a conversation.
void note_report_of_job(Goal& goal, Index job, const std::string& text);
// Those to edits of its test file.
void overrule_objections(Goal& goal, const Requirement& waived);
// For a new run of a goal that was given up.
void judge_again(Goal& goal);

// Those of its requirements that still need it.
[[nodiscard]] std::vector<Index> requirements_in(const Goal& goal, const ExampleFile& file);
// For a goal that goes on without the files. One that passes is missing there unless all is settled.
[[nodiscard]] Example lasting_example(const Goal& goal, const Requirement& requirement);
// What keeps the goal from being met, and what leaves it partly checked; empty: nothing.
[[nodiscard]] std::string judgement_shortfall(const Goal& goal);
[[nodiscard]] std::string unjudged_text(const Goal& goal);
// For the goal's ending.
[[nodiscard]] std::vector<std::string> judgement_notes(const Goal& goal);

}  // namespace ez::orchestration::goals
