#include "cli/log_search.h"

#include "base/ascii.h"
#include "base/json.h"
#include "base/value_members.h"
#include "cli/attempt_log.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMostSearchedTasks = 200'000;    // of one run
constexpr std::size_t kSearchedLineBytes = 64 * 1024;  // a longer line is searched in parts
constexpr std::size_t kMostServerLines = 500;

class LogSearch {
 public:
  LogSearch(Session& session, Api& api, const Arguments& arguments)
      : session_(session), api_(api), arguments_(arguments), text_(arguments.text("search")) {}

  Status in_run(const std::string& run) {
    Value::List tasks;
    if (arguments_.has("TASK")) {
      EZ_ASSIGN(tasks.emplace_back(), api_.get(task_target(run, arguments_.text("TASK"))));
    } else {
      EZ_ASSIGN(tasks, list_all(api_, run_target(run, "/tasks"), kMostSearchedTasks));
    }
    for (const Value& task : tasks) {
      for (std::int64_t attempt = 1; attempt <= task.int_or("attempt", 0); ++attempt)
        EZ_TRY(in_attempt(run, task.string_or("id", ""), attempt));
    }
    return {};
  }

  void in_server() {
    const auto answer = api_.get("/v1/server-log?limit=" + std::to_string(kMostServerLines) +
                                 "&search=" + encode(text_) + "&run=" + encode(arguments_.text("RUN")));
    if (!answer.ok()) {
      session_.err << "The server's own log is not searched: "
                   << (session_.reads_data() ? "no server runs" : printable(answer.error().message()))
                   << ".\n";
      return;
    }
    const Value::List& lines = list_at(*answer, "lines");
    if (lines.size() == kMostServerLines)
      session_.err << "Of the server's log, only the newest lines are shown.\n";
    for (const Value& line : lines) print(line, "server", to_json(line));
  }

  [[nodiscard]] bool found() const { return found_; }

 private:
  Status in_attempt(const std::string& run, std::string_view task, std::int64_t attempt) {
    std::string line;
    std::int64_t number = 1;
    const auto look = [&] {
      if (!contains_ignoring_case(line, text_)) return;
      print(Value::Map{{"run", run},
                       {"task", task},
                       {"attempt", attempt},
                       {"line", number},
                       {"component", "output"},
                       {"message", line}},
            run + " " + std::string(task) + " #" + std::to_string(attempt) + ":" + std::to_string(number),
            line);
    };
    EZ_TRY(read_log(api_, run, task, attempt, [&](std::string_view piece) {
      for (const char c : piece) {
        if (c != '\n') line += c;
        if (c != '\n' && line.size() < kSearchedLineBytes + text_.size()) continue;
        look();
        line.erase(0, c == '\n' ? line.size() : kSearchedLineBytes + 1);
        if (c == '\n') ++number;
      }
      return session_.out.good();
    }));
    look();
    return {};
  }

  void print(const Value& fields, const std::string& where, const std::string& line) {
    found_ = true;
    session_.out << (arguments_.has("json") ? to_json(fields) : printable(where + ": " + line)) << "\n";
  }

  Session& session_;
  Api& api_;
  const Arguments& arguments_;
  const std::string text_;
  bool found_ = false;
};

}  // namespace

Result<int> search_logs(Session& session, Api& api, const Arguments& arguments) {
  if (arguments.text("search").empty() || arguments.has("follow") || arguments.has("attempt"))
    return Error(Code::InvalidArgument,
                 "--search needs a text, and goes with neither --follow nor --attempt");
  EZ_ASSIGN(const std::int64_t most, arguments.number("runs", 100, 1, 100'000));
  LogSearch search(session, api, arguments);
  if (arguments.has("RUN")) {
    EZ_TRY(search.in_run(arguments.text("RUN")));
  } else {
    EZ_ASSIGN(Value::List runs, list_all(api, "/v1/runs", static_cast<std::size_t>(most) + 1));
    if (std::ssize(runs) > most) {
      runs.pop_back();
      session.err << "The newest " << most << " runs are searched; --runs takes more.\n";
    }
    for (auto run = runs.rbegin(); run != runs.rend(); ++run) {
      const Status searched = search.in_run(std::string(run->string_or("id", "")));
      if (!searched.ok() && searched.error().code() != Code::RunNotFound) return searched.error();
    }
  }
  if (!arguments.has("TASK")) search.in_server();
  return search.found() ? kExitOk : kExitNegative;
}

}  // namespace ez::cli
