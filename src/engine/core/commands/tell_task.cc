#include "core/commands/command.h"
#include "core/conversation.h"

namespace ez::core {
namespace {

Status check_tell_task(const Run& run, const Task& task, const pb::TellTask& command) {
  const auto wrong = [&](const std::string& why) {
    return Error(Code::WrongState, "task " + command.task() + " " + why);
  };
  const std::string state = "; it is " + std::string(to_text(task.state));
  const pb::Conversation& conversation = conversation_of(task);
  if (command.text().size() > kMaxSaidBytes)
    return Error(Code::RequestInvalid, "a message has at most " + std::to_string(kMaxSaidBytes) + " bytes");
  if (command.kind() == pb::Said::ANSWER) {
    if (!has_open_question(task)) return wrong("has no open question" + state);
    if (command.question() != 0 && command.question() != conversation.question().number())
      return wrong("asks another question by now");
    return {};
  }
  const orchestration::Task& definition = run.definition_of(task);
  const bool resolves = task.state == TaskState::kMerging && definition.resolver != nullptr &&
                        definition.resolver->agent.type != "exec";
  if (!definition.prompt && !resolves) return wrong("has no prompt, and so no agent to talk to");
  if (definition.for_each && task.instance == kNoInstance) return wrong("is a for_each: name an instance");
  if (is_terminal(task.state) || task.state == TaskState::kMergeQueued ||
      task.state == TaskState::kMergeReady || (task.state == TaskState::kMerging && !resolves))
    return wrong("has no agent at work any more" + state);
  if (command.kind() != pb::Said::TELL && task.state != TaskState::kRunning)
    return wrong("has no workspace now" + state);
  if (conversation.said_size() >= kMaxSaid &&
      conversation.said(0).number() > std::max(conversation.heard(), command.heard()))
    return wrong("has " + std::to_string(kMaxSaid) + " messages that its agent has not had yet");
  return {};
}

}  // namespace

Status apply_tell_task(Context& context, const pb::TellTask& command) {
  Reply& reply = context.effects.reply;
  EZ_ASSIGN(Run* const run, commanded_run(context, command.run()));
  EZ_ASSIGN(const std::uint32_t index, commanded_task(*run, command.task()));
  EZ_TRY(check_tell_task(*run, run->tasks[index], command));
  if (command.kind() == pb::Said::ANSWER) {
    reply.said = answer_question(context, *run, index, command.principal(), command.text());
    settle(context, *run);
    return {};
  }
  Task& task = run->tasks.write(index);
  note_heard(task, command.heard());
  reply.said = add_said(context, task, command.kind(), command.principal(), command.text());
  return {};
}

}  // namespace ez::core
