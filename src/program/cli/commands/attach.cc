// ez attach: an agent's log as it grows, and typed lines as messages, answers or commands in its workspace.
#include <poll.h>
#include <unistd.h>

#include "base/stop_signals.h"
#include "cli/commands/commands.h"
#include "cli/question_text.h"
#include "cli/saved_text.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::chrono::milliseconds kAttachTick{250};
constexpr std::size_t kMaxTypedBytes = 64 * 1024;
constexpr std::string_view kAttachHelp =
    "A line goes to the agent. /take stops it at its next turn; lines are then commands in its workspace.\n"
    "/back [TEXT] hands the workspace back. /quit or Ctrl-C leaves, and the agent works on.\n";

class Attachment {
 public:
  Attachment(Session& session, Api& api, std::string task)
      : session_(session), api_(api), task_(std::move(task)) {}

  Status run(StopSignals& signals) {
    EZ_TRY(look());
    if (!over_) session_.err << kAttachHelp;
    bool away = false;
    while (!over_ &&
           (reads_ ? signals.wait_for(kAttachTick, {STDIN_FILENO}) : signals.wait_for(kAttachTick)) == 0) {
      if (reads_) read_typed();
      const Status seen = look();
      if (!seen.ok() && !seen.error().retry()) return seen;
      if (!seen.ok() && !away) session_.err << "The server does not answer; waiting for it.\n";
      away = !seen.ok();
    }
    if (holds_) hand_back("");
    return {};
  }

 private:
  Status look() {
    EZ_ASSIGN(const Value view, api_.get(task_ + "/conversation"));
    const std::string_view state = view.string_or("state", "");
    if (const std::int64_t attempt = view.int_or("attempt", 0); attempt != attempt_) {
      EZ_TRY(show_log());
      attempt_ = attempt;
      offset_ = 0;
      holds_ = false;
    }
    EZ_TRY(show_log());
    if (state != "running") holds_ = false;
    const Value* found = view.find("question");
    const Value question = found == nullptr ? Value() : *found;
    if (!question.is_null() && question != question_)
      session_.out << (shell_ ? "The agent asks; after /back your next line answers:\n"
                              : "The agent asks; your next line answers:\n")
                   << question_text(question);
    question_ = question;
    if (state == "succeeded" || state == "failed" || state == "cancelled" || state == "skipped") over_ = true;
    if (state != state_ && question.is_null())
      session_.out << "State of the task: " << printable(state) << "\n";
    state_ = state;
    session_.out.flush();
    return {};
  }

  Status show_log() {
    const auto show = [this](std::string_view bytes) {
      offset_ += bytes.size();
      for (const char c : bytes) {
        if (static_cast<unsigned char>(c) >= ' ' || c == '\n' || c == '\t') session_.out << c;
      }
      return true;
    };
    for (std::uint64_t before = UINT64_MAX; attempt_ > 0 && before != offset_;) {
      before = offset_;
      const Status read = api_.download(
          task_ + "/attempts/" + std::to_string(attempt_) + "/logs?offset=" + std::to_string(offset_), show);
      if (!read.ok() && read.error().code() != Code::AttemptNotFound) return read;
    }
    return {};
  }

  void read_typed() {
    pollfd input{STDIN_FILENO, POLLIN, 0};
    if (::poll(&input, 1, 0) <= 0) return;
    char bytes[4096];
    const ssize_t got = ::read(STDIN_FILENO, bytes, sizeof bytes);
    reads_ = got > 0;
    for (const char c : reads_ ? std::string_view(bytes, static_cast<std::size_t>(got)) : "\n") {
      if (c == '\n') take_line(std::exchange(typed_, {}));
      if (c != '\n' && c != '\r' && typed_.size() < kMaxTypedBytes) typed_ += c;
    }
    if (!reads_ && holds_) hand_back("");
  }

  void take_line(const std::string& typed) {
    const std::string line = trimmed(typed);
    if (line.empty() || over_) return;
    if (line == "/quit") {
      over_ = true;
    } else if (line == "/take") {
      shell_ = true;  // also when it is refused: what is meant for a shell must not go to the agent
      holds_ = send("/tell", Value::Map{{"kind", "take"}}) || holds_;
    } else if (line == "/back" || line.starts_with("/back ")) {
      hand_back(line.substr(std::min(line.size(), std::string_view("/back ").size())));
    } else if (shell_ && !holds_) {
      session_.err
          << "Not run: you do not have the workspace. /take asks for it, /back returns to the agent.\n";
    } else if (!shell_ && !question_.is_null()) {
      send("/answer", answer_body(std::exchange(question_, {}), line));
    } else {
      send("/tell", Value::Map{{"kind", shell_ ? "command" : "tell"}, {"text", line}});
    }
  }

  // Without a /take before it, it frees a workspace whose holder has gone.
  void hand_back(const std::string& words) {
    if (holds_ || !shell_) {
      holds_ = !send("/tell", Value::Map{{"kind", "back"}, {"text", words}}) && holds_;
    } else if (!words.empty()) {
      send("/tell", Value::Map{{"text", words}});
    }
    shell_ = holds_;
  }

  bool send(const std::string& route, const Value& body) {
    const auto sent = api_.post(task_ + route, body);
    if (!sent.ok()) session_.err << "Not sent: " << printable(sent.error().to_string()) << "\n";
    return sent.ok();
  }

  Session& session_;
  Api& api_;
  const std::string task_;  // its target
  std::string state_;
  std::int64_t attempt_ = 0;
  std::uint64_t offset_ = 0;  // in its log
  Value question_;
  std::string typed_;
  bool reads_ = true;
  bool shell_ = false;  // lines are meant as commands
  bool holds_ = false;  // the workspace
  bool over_ = false;
};

Result<int> run_attach(Session& session, const Arguments& arguments) {
  StopSignals signals;
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_TRY(Attachment(session, *api, task_target(arguments.text("RUN"), arguments.text("TASK"))).run(signals));
  return kExitOk;
}

}  // namespace

Command attach_command() {
  return {"attach",
          "Watch an agent, talk to it, take its workspace over and hand it back",
          "  ez attach r12 api\n",
          {},
          {{"RUN", "the run, for example r12"}, {"TASK", "a task with a prompt"}},
          true,
          run_attach,
          WhenIdle::kStart};
}

}  // namespace ez::cli
