#include "cli/goal_dialogue.h"

#include <poll.h>
#include <unistd.h>

#include "base/ascii.h"
#include "cli/keyboard.h"
#include "cli/person_request.h"
#include "cli/terminal.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxOpenQuestions = 10'000;
constexpr std::size_t kWidthWithoutTerminal = 160;
constexpr int kPipedAnswerMs = 5'000;
constexpr std::size_t kMaxTypedLineBytes = 64 * 1024;

std::optional<std::string> typed_line(Session& session, const std::string& question) {
  session.out << question << ": " << std::flush;
  const int patience_ms = can_type() ? -1 : kPipedAnswerMs;
  pollfd input{STDIN_FILENO, POLLIN, 0};
  std::string line;
  char c = 0;
  while (c != '\n' && line.size() < kMaxTypedLineBytes && ::poll(&input, 1, patience_ms) == 1 &&
         ::read(STDIN_FILENO, &c, 1) == 1)
    line += c;
  if (line.empty() || !has_keyboard()) session.out << "\n";
  return line.empty() ? std::nullopt : std::optional<std::string>(strip(line));
}

Result<bool> ask_on_lines(Session& session, Api& api, const PersonRequest& request) {
  const bool is_question = request.kind == PersonRequest::Kind::kQuestion;
  discard_typed_input();
  session.out << "\n" << request.text;
  while (const auto typed = typed_line(session, request_hint(request))) {
    if (asks_for_details(request, *typed)) {
      session.out << request.details;
      continue;
    }
    auto reply = reply_to(request, *typed);
    if (!reply && is_question) reply = reply_to(request, "Decide yourself.");
    if (!reply) continue;
    const auto posted = api.post(reply->target, reply->body);
    if (!reply->settles) {
      session.out << (posted.ok() ? reply->done : printable(posted.error().message())) << "\n";
      if (!posted.ok() && !can_type()) return posted.error();  // the next line would approve it unseen
      continue;
    }
    // Somebody else may have decided meanwhile.
    if (!posted.ok() && posted.error().code() != Code::WrongState) return posted.error();
    return true;
  }
  const std::string both = request.run + " " + printable(request.task);
  session.out << (is_question ? "  ez answer " + both + " TEXT"
                              : "  ez approve " + both + "   ez reject " + both)
              << "\n";
  return false;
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
    if (question.string_or("run", "") != run) continue;
    EZ_ASSIGN(const Value task, api.get(task_target(run, question.string_or("task", ""))));
    return ask_on_lines(session, api, question_request(run, task, question));
  }
  EZ_ASSIGN(const Value view, api.get(run_target(run, "/goal")));
  if (const auto plan = plan_request(run, view)) return ask_on_lines(session, api, *plan);
  const std::vector<PersonRequest> disputes = dispute_requests(run, view);
  if (!disputes.empty()) return ask_on_lines(session, api, disputes.front());
  return true;
}

}  // namespace ez::cli
