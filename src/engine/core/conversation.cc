#include "core/conversation.h"

#include <algorithm>

#include "base/clock.h"
#include "core/auction.h"
#include "core/command.pb.h"
#include "core/ready.h"
#include "core/selection.h"
#include "orchestration/file/agent_network.h"
#include "orchestration/file/conversation_rules.h"

namespace ez::core {
namespace {

pb::Conversation& edit_conversation(Task& task) {
  const auto conversation = std::make_shared<pb::Conversation>(conversation_of(task));
  task.edit().conversation = conversation;
  return *conversation;
}

std::uint32_t last_said(const Task& task) {
  const auto& said = conversation_of(task).said();
  return said.empty() ? 0 : said.rbegin()->number();
}

}  // namespace

const pb::Conversation& conversation_of(const Task& task) {
  return task.get().conversation ? *task.get().conversation : pb::Conversation::default_instance();
}

bool has_open_question(const Task& task) {
  return (task.state == TaskState::kQuestion || task.state == TaskState::kPaused) &&
         conversation_of(task).has_question() && task.get().error.code == "AGENT_ASKED";
}

std::uint32_t add_said(Context& context, Task& task, pb::Said::Kind kind, const std::string& by,
                       const std::string& text) {
  const std::uint32_t number = last_said(task) + 1;
  pb::Conversation& conversation = edit_conversation(task);
  while (conversation.said_size() >= kMaxSaid && conversation.said(0).number() <= conversation.heard())
    conversation.mutable_said()->DeleteSubrange(0, 1);
  pb::Said& said = *conversation.add_said();
  said.set_number(number);
  said.set_kind(kind);
  said.set_by(by);
  said.set_text(text);
  said.set_at_ms(context.now_ms);
  said.set_attempt(task.attempt);
  return number;
}

void note_heard(Task& task, std::uint32_t number) {
  number = std::min(number, last_said(task));
  if (number > conversation_of(task).heard()) edit_conversation(task).set_heard(number);
}

bool take_question(Context& context, Run& run, const Lease& lease, const pb::ReportResult& result) {
  Task& task = run.tasks.write(lease.task);
  const orchestration::Task& definition = run.definition_of(task);
  if (!definition.prompt || runs_baseline(task)) return false;
  note_heard(task, result.heard());
  if (conversation_of(task).has_question()) edit_conversation(task).clear_question();
  const auto rules = orchestration::conversation_rules_of(definition.conversation);
  if (contract_of(task) != nullptr) return false;  // a question would undo its deadline
  if (result.outcome() != pb::ReportResult::FAILED || result.final() || result.question().text().empty())
    return false;
  const std::int64_t earlier = conversation_of(task).questions();
  const bool is_for_hosts = orchestration::may_ask_for_hosts(definition.conversation, earlier) &&
                            !orchestration::hosts_in_question(result.question().text()).empty();
  if (earlier >= rules.questions && !is_for_hosts) return false;

  const TaskError asked{"AGENT_ASKED", result.question().text()};
  // What it cost counts; nothing is held against the agent.
  pb::ReportResult unjudged = result;
  unjudged.set_outcome(pb::ReportResult::CANCELLED);
  (void)end_selected_attempt(context, run, lease, unjudged, asked);
  TaskDetail& detail = task.edit();
  record_attempt(context, detail, task, asked, 0);
  detail.error = asked;
  task.losses = task.delays = 0;

  const std::uint32_t number = add_said(context, task, pb::Said::QUESTION, "agent", asked.message);
  pb::Conversation& conversation = edit_conversation(task);
  conversation.set_questions(conversation.questions() + 1);
  pb::Question& question = *conversation.mutable_question() = result.question();
  question.set_number(number);
  question.set_asked_ms(context.now_ms);
  release_places(context.state, run, task, lease.task, context.freed_keys);
  move(context, run, lease.task, TaskEvent::kAsk);
  if (rules.wait_ms > 0)
    context.state.set_timer(run.id, lease.task, task.due_ms, context.now_ms + rules.wait_ms);
  return true;
}

std::uint32_t answer_question(Context& context, Run& run, std::uint32_t index, const std::string& by,
                              const std::string& text) {
  Task& task = run.tasks.write(index);
  // schedule_to_close does not count the time of people.
  task.scheduled_ms += context.now_ms - conversation_of(task).question().asked_ms();
  const std::uint32_t number = add_said(context, task, pb::Said::ANSWER, by, text);
  edit_conversation(task).clear_question();
  enqueue(context, run, index);
  return number;
}

void expire_question(Context& context, Run& run, std::uint32_t index) {
  std::string fallback = conversation_of(run.tasks[index]).question().default_answer();
  if (fallback.empty() && run.goal) fallback = "decide yourself";
  if (fallback.empty()) return move(context, run, index, TaskEvent::kPause);
  answer_question(context, run, index, "ez", "Nobody answered in time, so your default holds: " + fallback);
}

void remark_on_unheard(Task& task) {
  const pb::Conversation& conversation = conversation_of(task);
  const auto unheard = [&](const pb::Said& said) {
    return said.number() > conversation.heard() && said.kind() == pb::Said::TELL && said.by() != "ez";
  };
  const auto& remarks = task.get().remarks;
  if (std::any_of(remarks.begin(), remarks.end(), [](const auto& each) { return each.kind == "not_heard"; }))
    return;
  if (std::none_of(conversation.said().begin(), conversation.said().end(), unheard) ||
      remarks.size() >= kMaxRemarks)
    return;
  task.edit().remarks.push_back({"not_heard", "its agent was done before a person's message reached it", {}});
}

std::string_view to_text(pb::Said::Kind kind) {
  constexpr std::string_view kNames[] = {"tell", "question", "answer", "take", "command", "back"};
  return kNames[pb::Said::Kind_IsValid(kind) ? kind : pb::Said::TELL];
}

Value::List said_view(const Task& task, std::int64_t after) {
  Value::List out;
  for (const pb::Said& said : conversation_of(task).said()) {
    if (said.number() <= after) continue;
    out.emplace_back(Value::Map{{"number", std::int64_t{said.number()}},
                                {"kind", to_text(said.kind())},
                                {"by", said.by()},
                                {"text", said.text()},
                                {"at", format_time(said.at_ms())},
                                {"attempt", std::int64_t{said.attempt()}}});
  }
  return out;
}

Value question_view(const Task& task) {
  if (!has_open_question(task)) return {};
  const pb::Question& question = conversation_of(task).question();
  return Value::Map{
      {"number", std::int64_t{question.number()}},
      {"text", question.text()},
      {"choices", Value::List(question.choices().begin(), question.choices().end())},
      {"default", question.default_answer().empty() ? Value() : Value(question.default_answer())},
      {"asked_at", format_time(question.asked_ms())},
      {"due_at", task.due_ms == 0 ? Value() : Value(format_time(task.due_ms))}};
}

}  // namespace ez::core
