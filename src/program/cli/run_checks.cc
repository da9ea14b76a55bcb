#include "cli/run_checks.h"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <thread>

#include "base/json.h"
#include "base/split.h"
#include "base/stop_signals.h"
#include "cli/api_artifacts.h"
#include "cli/frame.h"
#include "cli/log_filter.h"
#include "cli/mirror_folder.h"
#include "cli/run_picture.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "config/repository_source.h"
#include "evaluation/hidden_check.h"
#include "evaluation/recheck.h"
#include "workplace/job/no_ports.h"

namespace ez::cli {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;

constexpr std::size_t kMaxChecks = 20'000;
constexpr std::size_t kShownLines = 20;  // of output, under a failed check
constexpr milliseconds kLookForSignals{1'000};

using Check = evaluation::Check;
using Place = evaluation::Place;

Result<Place> place_of(Session& session, const Arguments& arguments, const Value& view,
                       const std::vector<Check>& checks) {
  Place place;
  place.branch = view.string_or("branch", "");
  place.repository = checks.front().work.workspace.repository;
  if (config::is_mirrored(place.repository) && !arguments.has("repository")) {
    EZ_ASSIGN(place.repository, mirror_folder(session, arguments, view));
  }
  if (arguments.has("repository")) {
    std::error_code failed;
    place.repository = fs::absolute(arguments.text("repository"), failed).lexically_normal().string();
  } else if (std::error_code failed; !fs::exists(place.repository, failed)) {
    return Error(
        Code::RepositoryInvalid, "the run's repository " + place.repository + " is not on this machine",
        "Run it where the repository is, or give a clone that has the run's branch: --repository PATH.");
  }
  return place;
}

Value check_value(const Check& check) {
  return Value(
      Value::Map{{"task", Value(check.task)},
                 {"verdict", Value(check.verdict)},
                 {"commit", check.at.empty() ? Value() : Value(check.at)},
                 {"verify", check.work.merge.verify.empty() ? Value() : Value(check.work.merge.verify)},
                 {"exit_code", check.exit_code ? Value(*check.exit_code) : Value()},
                 {"duration_ms", Value(check.duration_ms)},
                 {"error", check.why.empty()
                               ? Value()
                               : Value(Value::Map{{"code", check.code.empty() ? Value() : Value(check.code)},
                                                  {"message", Value(check.why)}})},
                 {"notes", check.notes},
                 {"output", check.verdict == "failed" ? Value(check.output) : Value()}});
}

std::string last_lines(const std::string& text) {
  std::size_t at = text.size();
  std::size_t lines = 0;
  while (at > 0 && !(text[at - 1] == '\n' && at != text.size() && ++lines == kShownLines)) --at;
  return text.substr(at);
}

class Checker {
 public:
  Checker(Session& session, agents::ArtifactPort& artifacts, const Arguments& arguments, RunCheck what)
      : session_(session), arguments_(arguments), what_(what), artifacts_(artifacts) {
    limits_.color = wants_color();
    limits_.unicode = writes_utf8();
  }

  Result<int> check(const std::string& run, const Value& view, const Value::List& items) {
    EZ_ASSIGN(checks_, evaluation::read_checks(items, run, arguments_.list("task")));
    if (checks_.empty()) return nothing(run + " merged no work");
    const bool any = std::any_of(checks_.begin(), checks_.end(),
                                 [](const Check& check) { return !check.work.merge.verify.empty(); });
    if (!any)
      return nothing((of_goal() ? "no requirement of " : "no merged task of ") + run + " has a check");
    EZ_ASSIGN(place_, place_of(session_, arguments_, view, checks_));
    // A goal that merged nothing has no branch.
    const bool unchanged = of_goal() && view.string_or("head", "").empty();
    EZ_TRY(what_ == RunCheck::kValidate
               ? evaluation::choose_own_commits(run, parse_time(view.string_or("created_at", "")), place_,
                                                checks_)
               : evaluation::choose_one_commit(arguments_.text("at", unchanged ? checks_.front().head : ""),
                                               place_, checks_));
    EZ_TRY(run_checks());
    if (signal_ != 0) return kExitInterrupted;
    return report(run);
  }

 private:
  static Error nothing(const std::string& what) { return Error(Code::NothingToCheck, what); }
  [[nodiscard]] bool of_goal() const { return !checks_.front().requirement.empty(); }
  [[nodiscard]] bool json() const { return arguments_.has("json"); }

  Status run_checks() {
    EZ_ASSIGN(const std::string data, Session::data_dir(arguments_));
    evaluation::LocalChecks local(data, arguments_.list("show"), arguments_.text("token-file"), cancel_);
    EZ_TRY(local.probe());
    std::size_t width = 8;
    for (const Check& check : checks_) width = std::max(width, check.task.size());
    for (Check& check : checks_) {
      if (check.work.merge.verify.empty() && check.verdict.empty()) check.verdict = "unchecked";
      if (check.verdict.empty()) {
        EZ_TRY(run_one(local.host(), check));
        if (signal_ != 0) return {};
      }
      if (!json()) print(check, std::min<std::size_t>(width, 40));
    }
    return {};
  }

  Status run_one(const agents::Host& host, Check& check) {
    evaluation::RecheckPorts ports{host, artifacts_, cancel_, {}};
    LogFilter filter(limits_.color);
    if (arguments_.has("verbose") && !json())
      ports.on_output = [&](std::string_view bytes) { session_.out << filter.take(bytes) << std::flush; };
    Status ran;
    std::atomic<bool> done{false};
    std::thread worker([&] {
      ran = evaluation::recheck(ports, place_, check);
      done.store(true);
      signals_.wake();
    });
    while (!done.load()) {
      const int signal = signals_.wait_for(kLookForSignals);
      if (signal == 0 || signal_ != 0) continue;
      signal_ = signal;
      cancel_.cancel();
    }
    worker.join();
    return signal_ != 0 ? Status() : ran;
  }

  void print(const Check& check, std::size_t width) {
    const std::string state = check.verdict == "passed"      ? "succeeded"
                              : check.verdict == "unchecked" ? "skipped"
                                                             : "failed";
    session_.out << state_mark(state, limits_) << " " << padded(check.task, width) << "  "
                 << padded(check.verdict, 9);
    if (check.verdict == "passed" || check.verdict == "failed") {
      session_.out << "  " << padded(duration_text(check.duration_ms), 6) << "  on "
                   << check.at.substr(0, 12);
    }
    if (check.verdict == "unchecked") {
      session_.out << (of_goal() ? "  it is waived"
                       : check.superseded_by.empty()
                           ? "  it has no verify"
                           : "  " + printable(check.superseded_by) + " supersedes it");
    }
    if (!check.why.empty()) session_.out << "  " << printable(check.why);
    session_.out << "\n";
    for (const Value& note : check.notes) session_.out << "    " << printable(note.as_string()) << "\n";
    if (check.verdict == "failed" && !arguments_.has("verbose")) {
      LogFilter filter(limits_.color);
      const std::string text = filter.take(last_lines(check.output));
      for (const std::string& line : split_ended(text, '\n')) session_.out << "    " << line << "\n";
    }
    session_.out.flush();
  }

  [[nodiscard]] std::size_t count(std::string_view verdict) const {
    return static_cast<std::size_t>(
        std::count_if(checks_.begin(), checks_.end(), [&](const Check& c) { return c.verdict == verdict; }));
  }

  int report(const std::string& run) {
    const std::size_t bad = count("failed") + count("missing");
    const bool validate = what_ == RunCheck::kValidate;
    if (json()) {
      Value::List list;
      for (const Check& check : checks_) list.push_back(check_value(check));
      session_.out << to_json(Value(
                          Value::Map{{"run", Value(run)},
                                     {"verb", Value(validate ? "validate" : "test")},
                                     {"repository", Value(place_.repository)},
                                     {"branch", Value(place_.branch)},
                                     {"head", place_.head.empty() ? Value() : Value(place_.head)},
                                     {"passed", Value(static_cast<std::int64_t>(count("passed")))},
                                     {"failed", Value(static_cast<std::int64_t>(count("failed")))},
                                     {"missing", Value(static_cast<std::int64_t>(count("missing")))},
                                     {"unchecked", Value(static_cast<std::int64_t>(count("unchecked")))},
                                     {"checks", Value(std::move(list))}}))
                   << "\n";
    } else {
      session_.out << run << ": " << count("passed") << " passed, " << count("failed") << " failed";
      if (count("missing") > 0) session_.out << ", " << count("missing") << " missing";
      if (count("unchecked") > 0)
        session_.out << ", " << count("unchecked") << (of_goal() ? " waived" : " without a check");
      const bool single =
          std::ranges::all_of(checks_, [](const Check& one) { return one.passed_on.empty(); });
      session_.out << (!validate || of_goal() ? ", all on " + checks_.front().at.substr(0, 12) + "\n"
                       : single               ? ", each on the tree of its own merge\n"
                                              : ", each on the tree of its own merge or batch\n");
      if (validate && place_.head.empty() && !of_goal())
        session_.out << "  The branch " << printable(place_.branch)
                     << " is gone; its merges are still there.\n";
    }
    return bad == 0 ? kExitOk : kExitNegative;
  }

  StopSignals signals_;
  Cancellation cancel_;
  Session& session_;
  const Arguments& arguments_;
  const RunCheck what_;
  agents::ArtifactPort& artifacts_;
  FrameLimits limits_;
  Place place_;
  std::vector<Check> checks_;
  int signal_ = 0;
};

}  // namespace

std::vector<OptionSpec> run_check_options() {
  return {{"--task", "TASK", "only this task of the run; of a for_each all instances", true},
          {"--repository", "PATH", "a clone that has the run's commits, instead of the run's repository"},
          {"--show", "A,B", "more folders that checks see, read-only: tool chains", true},
          {"--verbose", "", "show what the checks print"}};
}

Result<int> check_run(Session& session, const Arguments& arguments, const std::string& run, RunCheck what) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value view, api->get(run_target(run, "?tasks=false")));
  if (!is_over(view.string_or("state", ""))) {
    return Error(Code::WrongState, run + " is not over: it is " + std::string(view.string_or("state", "")),
                 "`ez follow " + run + "` waits for its end.");
  }
  EZ_ASSIGN(const Value::List items, list_all(*api, run_target(run, "/checks"), kMaxChecks));
  ApiArtifacts artifacts(*api);
  return Checker(session, artifacts, arguments, what).check(run, view, items);
}

Result<int> validate_listed(Session& session, const Arguments& arguments, const Value& view,
                            const Value::List& items) {
  agents::NoArtifacts artifacts;
  return Checker(session, artifacts, arguments, RunCheck::kValidate)
      .check(std::string(view.string_or("run", "")), view, items);
}

}  // namespace ez::cli
