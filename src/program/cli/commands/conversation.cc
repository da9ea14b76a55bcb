// ez questions, ez answer and ez tell.
#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/question_text.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMostQuestions = 10'000;

Result<int> run_questions(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(Value::List open, list_all(*api, "/v1/questions", kMostQuestions));
  std::erase_if(open, [&](const Value& item) {
    return arguments.has("owner") && item.string_or("owner", "") != arguments.text("owner");
  });
  if (arguments.has("json")) return session.print_items(open);
  if (open.empty()) session.out << "No agent has a question.\n";
  for (const Value& item : open) {
    const std::string place =
        printable(item.string_or("run", "")) + " " + printable(item.string_or("task", ""));
    session.out << place << " asks:\n" << question_text(item) << "  ez answer " << place << " TEXT\n";
  }
  return kExitOk;
}

Result<int> run_answer(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  const std::string task = task_target(arguments.text("RUN"), arguments.text("TASK"));
  EZ_ASSIGN(const Value view, api->get(task + "/conversation"));
  const Value* question = view.find("question");
  const Value body = answer_body(question == nullptr ? Value() : *question, arguments.text("TEXT"));
  EZ_ASSIGN(const Value said, api->post(task + "/answer", body));
  session.out << (arguments.has("json") ? to_json(said)
                                        : "Answered: " + printable(body.string_or("text", "")))
              << "\n";
  return kExitOk;
}

Result<int> run_tell(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value said, api->post(task_target(arguments.text("RUN"), arguments.text("TASK"), "/tell"),
                                        Value::Map{{"text", arguments.text("TEXT")}}));
  session.out << (arguments.has("json") ? to_json(said) : "The agent gets it at its next turn.") << "\n";
  return kExitOk;
}

}  // namespace

Command questions_command() {
  return {"questions",
          "List what agents ask",
          "  ez questions\n  ez questions --owner ada --json\n",
          {{"--owner", "NAME", "only of tasks with that `owner`"}, {"--json", "", "as JSON"}},
          {},
          true,
          run_questions,
          WhenIdle::kRead};
}

Command answer_command() {
  return {"answer",
          "Answer an agent's question; its session goes on",
          "  ez answer r12 api 'PostgreSQL, as in billing'\n  ez answer r12 api 2\n",
          {{"--json", "", "as JSON"}},
          {{"RUN", "the run, for example r12"},
           {"TASK", "the task that asks"},
           {"TEXT", "the answer, or the number of a choice"}},
          true,
          run_answer,
          WhenIdle::kStart};
}

Command tell_command() {
  return {"tell",
          "Tell the agent of a task something at its next turn",
          "  ez tell r12 api 'use the existing client'\n",
          {{"--json", "", "as JSON"}},
          {{"RUN", "the run, for example r12"}, {"TASK", "a task with a prompt"}, {"TEXT", "what to say"}},
          true,
          run_tell,
          WhenIdle::kStart};
}

}  // namespace ez::cli
