// What people and the agent of a task say to each other. A question ends its attempt, which counts as none:
// the task gives its places back and waits in the state `question`.
//
// Bounds: the newest kMaxSaid messages stay, and none goes before the agent has had it.
#pragma once

#include "core/progress.h"

namespace ez::core {

namespace pb {
class ReportResult;
enum Said_Kind : int;
}  // namespace pb

inline constexpr int kMaxSaid = 100;
inline constexpr std::size_t kMaxSaidBytes = 4 * 1024;

// Empty when nothing was said.
[[nodiscard]] const pb::Conversation& conversation_of(const Task& task);
// It waits for an answer, or has paused for want of one.
[[nodiscard]] bool has_open_question(const Task& task);
// Gives it its number, which is returned, its time and its attempt.
std::uint32_t add_said(Context& context, Task& task, pb::Said_Kind kind, const std::string& by,
                       const std::string& text);
void note_heard(Task& task, std::uint32_t number);

// At the end of an attempt. Whether the task now waits for an answer.
[[nodiscard]] bool take_question(Context& context, Run& run, const Lease& lease,
                                 const pb::ReportResult& result);
// The task goes on. The number of the answer.
std::uint32_t answer_question(Context& context, Run& run, std::uint32_t index, const std::string& by,
                              const std::string& text);
// Nobody has answered in time.
void expire_question(Context& context, Run& run, std::uint32_t index);
// After an attempt that succeeded.
void remark_on_unheard(Task& task);

[[nodiscard]] std::string_view to_text(pb::Said_Kind kind);
// The messages after that number.
[[nodiscard]] Value::List said_view(const Task& task, std::int64_t after);
// Null without an open question.
[[nodiscard]] Value question_view(const Task& task);

}  // namespace ez::core
