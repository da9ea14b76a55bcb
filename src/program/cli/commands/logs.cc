#include "cli/attempt_log.h"
#include "cli/commands/commands.h"
#include "cli/latest_run.h"
#include "cli/log_filter.h"
#include "cli/log_search.h"
#include "cli/queue_text.h"
#include "cli/run_picture.h"
#include "cli/terminal.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kShownBytes = 256 * 1024;  // on a terminal, which would lose the rest
constexpr std::size_t kShownBytesOfMany = 16 * 1024;

struct Printed {
  std::string run;
  std::string task;
  std::int64_t attempt = 0;
};

// `title` stands before it, when there is anything.
Status print_end(Session& session, Api& api, const Printed& log, std::size_t most,
                 const std::string& title = "") {
  LogFilter filter(is_live_terminal());
  EZ_ASSIGN(const LogEnd end, read_log_end(api, log.run, log.task, log.attempt, most));
  if (end.text.empty()) return {};
  session.out << title;
  if (end.left_out > 0) {
    session.out.flush();
    session.err << "… " << size_text(end.left_out) << " before this are left out; `ez logs " << log.run << " "
                << log.task << " --all` prints them too.\n"
                << std::flush;
  }
  session.out << filter.take(end.text);
  if (end.text.back() != '\n') session.out << "\n";
  return {};
}

Result<int> print_log(Session& session, Api& api, const Printed& log, const Arguments& arguments) {
  LogFilter filter(is_live_terminal());
  const auto print = [&](std::string_view bytes) {
    session.out << filter.take(bytes);
    session.out.flush();
    return session.out.good();
  };
  if (arguments.has("follow") && !session.reads_data()) {
    const std::string target =
        task_target(log.run, log.task, "/attempts/" + std::to_string(log.attempt) + "/logs");
    EZ_TRY(api.stream(target, "", [&](const ApiEvent& event) {
      if (event.name == "end") return false;
      return event.name != "log" || print(event.data);
    }));
    return kExitOk;
  }
  // Whoever writes it to a file wants all of it.
  if (is_live_terminal() && !arguments.has("all")) {
    EZ_TRY(print_end(session, api, log, kShownBytes));
  } else {
    EZ_TRY(read_log(api, log.run, log.task, log.attempt, print));
  }
  return kExitOk;
}

// Without a TASK: what each task of the run printed last, in the run's order.
Result<int> print_run(Session& session, Api& api, const Arguments& arguments) {
  const std::string run = arguments.text("RUN");
  if (arguments.has("follow") || arguments.has("attempt"))
    return Error(Code::InvalidArgument, "--follow and --attempt need a TASK",
                 "`ez show " + run + "` lists them.");
  EZ_ASSIGN(const Value view, api.get(run_target(run)));
  std::vector<Printed> logs;
  RunPicture picture;
  picture.take_run(view);
  for (const TaskPicture& task : picture.tasks) {
    if (!task.is_group && task.attempt > 0) logs.push_back({run, task.id, task.attempt});
  }
  if (logs.empty()) session.err << "No task of " << run << " has been tried yet.\n";
  if (logs.size() == 1) return print_log(session, api, logs[0], arguments);
  const std::size_t most = arguments.has("all") ? SIZE_MAX / 8 : kShownBytesOfMany;
  for (const Printed& log : logs) EZ_TRY(print_end(session, api, log, most, "== " + log.task + "\n"));
  return kExitOk;
}

Result<int> change_log_level(Session& session, const Arguments& arguments) {
  if (arguments.has("RUN") || arguments.has("search"))
    return Error(Code::InvalidArgument, "--set-level changes the server's log and stands alone");
  session.when_idle = WhenIdle::kRefuse;
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_TRY(api->post("/v1/server-log/level", Value::Map{{"level", arguments.text("set-level")}}));
  session.out << "The server's log level is " << arguments.text("set-level") << " until it stops.\n";
  return kExitOk;
}

Result<int> run_logs(Session& session, const Arguments& arguments) {
  if (arguments.has("set-level")) return change_log_level(session, arguments);
  if (!arguments.has("search")) {
    if (arguments.has("json") || arguments.has("runs"))
      return Error(Code::InvalidArgument, "--json and --runs belong to --search");
    if (!arguments.has("RUN")) return on_latest_run<run_logs>(session, arguments);
  }
  EZ_ASSIGN(const auto api, session.connect(arguments));
  if (arguments.has("search")) return search_logs(session, *api, arguments);
  if (!arguments.has("TASK")) return print_run(session, *api, arguments);
  Printed log{arguments.text("RUN"), arguments.text("TASK"), 0};
  std::string batch_log;
  if (arguments.has("attempt")) {
    EZ_ASSIGN(log.attempt, arguments.number("attempt", 1, 1, 1'000'000));
  } else {
    EZ_ASSIGN(const Value task, api->get(task_target(log.run, log.task)));
    log.attempt = task.int_or("attempt", 0);
    if (const Value* check = task.find("merge_check")) batch_log = check->string_or("log", "");
    if (log.attempt <= 0 && task.bool_or("seeded", false)) {
      return Error(Code::AttemptNotFound,
                   "task " + log.task + " was done in an earlier run, which has its log",
                   "`ez why " + log.run + " " + log.task + "` names that run.");
    }
    if (log.attempt <= 0) {
      return Error(Code::AttemptNotFound,
                   "task " + log.task + " of run " + log.run + " has not been tried yet: it is " +
                       std::string(task.string_or("state", "")),
                   "`ez why " + log.run + " " + log.task + "` says what it waits for.");
    }
  }
  EZ_ASSIGN(const int status, print_log(session, *api, log, arguments));
  if (!batch_log.empty() && batch_log != log.run + "/" + log.task) {
    session.out.flush();
    session.err << "It was merged in a batch; `" << logs_command_for(batch_log)
                << "` has the check on the merged tree.\n";
  }
  return status;
}

}  // namespace

Command logs_command() {
  return {"logs",
          "Print what a task's command printed",
          "  ez logs                    what each task of the latest run printed last\n"
          "  ez logs r12 build\n  ez logs -f r12 build.3\n  ez logs r12 build --attempt 1\n"
          "  ez logs --search 'out of memory'\n",
          {{"-f,--follow", "", "go on until the attempt is over"},
           {"--attempt", "N", "which attempt (the newest)"},
           {"--all", "", "all of a long log, on a terminal too"},
           {"--search", "TEXT",
            "the lines of attempts and of the server that hold TEXT; without RUN, in all runs"},
           {"--runs", "N", "search the newest N runs (100)"},
           {"--json", "", "each line that was found as JSON"},
           {"--set-level", "LEVEL", "change what the running server logs: debug, info, warning, error, off"}},
          {kRunOrLatest, {"TASK", "the task, for example build or build.3", false}},
          true,
          run_logs,
          WhenIdle::kRead};
}

}  // namespace ez::cli
