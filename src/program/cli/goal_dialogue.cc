#include "cli/goal_dialogue.h"

#include <iostream>

#include "base/ascii.h"
#include "cli/goal_text.h"
#include "cli/question_text.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "cli/view_items.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxOpenQuestions = 10'000;
constexpr std::size_t kWidthWithoutTerminal = 160;

std::optional<std::string> typed_line(Session& session, std::string_view question) {
  session.out << question << std::flush;
  std::string line;
  const bool typed = static_cast<bool>(std::getline(std::cin, line));
  if (!typed || !is_live_terminal()) session.out << "\n";
  return typed ? std::optional<std::string>(strip(line)) : std::nullopt;
}

// Somebody else may have decided meanwhile.
Status unless_decided(const Result<Value>& answer) {
  return answer.ok() || answer.error().code() == Code::WrongState ? Status() : answer.error();
}

Result<bool> answer_planner(Session& session, Api& api, const std::string& run, const Value& question) {
  const std::string task(question.string_or("task", ""));
  session.out << "\nThe planner asks:\n" << question_text(question);
  const auto typed = typed_line(session, "Your answer (Enter takes the default): ");
  if (!typed) {
    session.out << "  ez answer " << run << " " << printable(task) << " TEXT\n";
    return false;
  }
  const std::string text =
      typed->empty() ? std::string(question.string_or("default", "Decide yourself.")) : *typed;
  EZ_TRY(unless_decided(api.post(task_target(run, task, "/answer"), answer_body(question, text))));
  return true;
}

Result<bool> decide_on_plan(Session& session, Api& api, const std::string& run, const Value& view,
                            const Value& change) {
  const std::string task(change.string_or("task", ""));
  session.out << proposal_text(view, change);
  std::optional<std::string> typed = "";
  while (typed && typed->empty())
    typed = typed_line(session, "Go ahead? [y]es, [n]o, or say what to change: ");
  if (!typed) {
    session.out << "  ez approve " << run << " " << printable(task) << "   ez reject " << run << " "
                << printable(task) << "\n";
    return false;
  }
  const std::string word = lower(*typed);
  const bool yes = word == "y" || word == "yes" || word == "ok";
  Value body = Value::Map{};
  if (!yes && word != "n" && word != "no") body.set("comment", *typed);
  EZ_TRY(unless_decided(api.post(task_target(run, task, yes ? "/approve" : "/reject"), body)));
  return true;
}

}  // namespace

FrameLimits goal_limits() {
  FrameLimits limits;
  limits.color = wants_color();
  limits.unicode = writes_utf8();
  limits.width = is_live_terminal() ? terminal_size().columns : kWidthWithoutTerminal;
  return limits;
}

Result<bool> attend_to_goal(Session& session, Api& api, const std::string& run) {
  EZ_ASSIGN(const Value::List questions, list_all(api, "/v1/questions", kMaxOpenQuestions));
  for (const Value& question : questions) {
    if (question.string_or("run", "") == run) return answer_planner(session, api, run, question);
  }
  EZ_ASSIGN(const Value view, api.get(run_target(run, "/goal")));
  for (const Value& change : view_items(view, "changes")) {
    if (change.string_or("state", "") == "proposed") return decide_on_plan(session, api, run, view, change);
  }
  return true;
}

}  // namespace ez::cli
