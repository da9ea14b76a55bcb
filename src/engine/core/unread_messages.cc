#include "core/unread_messages.h"

#include <algorithm>

#include "core/command.pb.h"
#include "core/conversation.h"

namespace ez::core {

int unread_messages(const Task& task, std::int64_t heard) {
  const pb::Conversation& conversation = conversation_of(task);
  return static_cast<int>(
      std::count_if(conversation.said().begin(), conversation.said().end(), [&](const pb::Said& said) {
        return said.number() > std::max<std::int64_t>(heard, conversation.heard()) && said.by() != "ez" &&
               (said.kind() == pb::Said::TELL || said.kind() == pb::Said::ANSWER);
      }));
}

int unread_messages(const Run& run) {
  int most = 0;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Task& task = run.tasks[i];
    if (run.head.empty() || !is_terminal(task.state) || task.state == TaskState::kSucceeded)
      most = std::max(most, unread_messages(task));
  }
  return most;
}

}  // namespace ez::core
