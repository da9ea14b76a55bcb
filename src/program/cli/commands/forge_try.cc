// ez forge try: one issue becomes a pull request, with a script in the place of an agent, and is cleaned up.
#include "base/random.h"
#include "base/sha256.h"
#include "base/stop_signals.h"
#include "base/value_members.h"
#include "cli/commands/forge.h"

namespace ez::cli {
namespace {

constexpr std::chrono::milliseconds kFirstTrialPause{200};
constexpr std::chrono::milliseconds kLongestTrialPause{5'000};
constexpr std::string_view kTrialWorkflow = R"(name: ez-forge-try
description: A trial of the connection to a forge
inputs: {repo: {type: git}, trial: {type: string}}
repository: ${{ inputs.repo }}
branch: ${{ inputs.trial }}
environment: none
gate: test -s ez-try.txt
publish:
  pull_request: {title: "Trial ${{ inputs.trial }}"}
  follow_up: {tries: 0}
tasks:
  - id: trial
    workspace: write
    run: echo ${{ inputs.trial }} > ez-try.txt
    verify: test -s ez-try.txt
    retry: {max_attempts: 1}
    on_failure: fail
)";

class ForgeTrial {
 public:
  ForgeTrial(Session& session, const Arguments& arguments, Api& api)
      : session_(session),
        arguments_(arguments),
        api_(api),
        name_(arguments.text("clean",
                             "ez-try-" + sha256_hex(std::to_string(system_random().next())).substr(0, 8))),
        trigger_("/v1/triggers/" + encode(name_)),
        repository_(arguments.text("REPOSITORY")) {}

  Result<int> run(std::chrono::seconds patience) {
    if (arguments_.has("clean")) {
      const Result<Value> seen = step("look");  // the server tells whether it is a trial's name
      if (!seen.ok() && !seen.error().name().starts_with("FORGE_")) return seen.error();
      return finish();
    }
    EZ_ASSIGN(const Value report, check_repository_for(api_, "issues", repository_, false));
    if (!report.bool_or("healthy", false)) return print_findings(session_, arguments_, report);
    for (const Value& finding : list_at(report, "findings")) add(finding);
    repository_ = report.string_or("repository", "");
    deadline_ = std::chrono::steady_clock::now() + patience;
    if (const Status walked = walk(std::string(report.string_or("account", ""))); !walked.ok())
      say("bad", "trial", walked.error().message(),
          run_.empty() ? "" : "`ez show " + run_ + "` has the details.");
    return finish();
  }

 private:
  void add(const Value& finding) {
    findings_.push_back(finding);
    healthy_ = healthy_ && finding.string_or("verdict", "") != "bad";
    if (!arguments_.has("json")) print_finding(session_.out, finding);
  }
  void say(const char* verdict, const char* subject, std::string_view text, const std::string& advice = "") {
    add(Value::Map{{"verdict", verdict}, {"subject", subject}, {"text", text}, {"advice", advice}});
  }

  Result<Value> step(const char* which) {
    return api_.post("/v1/forges/trials",
                     Value::Map{{"repository", repository_}, {"name", name_}, {"step", which}});
  }

  Status wait_until(const std::string& what, const std::function<Result<bool>()>& holds) {
    for (auto pause = kFirstTrialPause;; pause = std::min(pause * 5 / 4, kLongestTrialPause)) {
      const Result<bool> held = holds();
      if (held.ok() && *held) return {};
      const bool is_late = std::chrono::steady_clock::now() >= deadline_;
      if (!held.ok() && (is_late || !held.error().retry())) return held.error();
      if (is_late) return Error(Code::WrongState, "the time ran out while waiting for " + what);
      interrupted_ = signals_.wait_for(pause) != 0;
      if (interrupted_) return Error(Code::CallCancelled, "interrupted");
    }
  }

  // Among the newest, since others may try at the same time.
  Result<bool> find_run() {
    EZ_ASSIGN(const Value runs, api_.get("/v1/runs?workflow=ez-forge-try&limit=20"));
    for (const Value& each : list_at(runs, "items")) {
      EZ_ASSIGN(const Value view, api_.get(run_target(each.string_or("id", ""))));
      const Value* inputs = view.find("inputs");
      if (inputs != nullptr && inputs->string_or("trial", "") == name_) run_ = each.string_or("id", "");
    }
    return !run_.empty();
  }

  Result<bool> has_started() {
    EZ_TRY(step("look"));
    EZ_ASSIGN(const Value trigger, api_.get(trigger_));
    std::string_view problem = trigger.string_or("last_error", "");
    if (const Value* watch = trigger.find("watch")) problem = watch->string_or("problem", problem);
    if (problem.empty()) return find_run();
    const bool passes = problem.starts_with(info(Code::ForgeUnreachable).name);
    return Error(passes ? Code::ForgeUnreachable : Code::WrongState, std::string(problem));
  }

  Result<bool> has_succeeded() {
    EZ_ASSIGN(const Value view, api_.get(run_target(run_, "?tasks=false")));
    if (view.string_or("state", "") == "succeeded") return true;
    if (const Value* error = view.find("error"); error != nullptr && error->is_map())
      return Error(Code::WrongState, std::string(error->string_or("message", "")));
    EZ_ASSIGN(const Value published, api_.get(run_target(run_, "/pull-requests")));
    const std::string problem(published.string_or("problem", ""));
    if (problem.empty()) return false;
    return Error(published.string_or("state", "") == "stuck" ? Code::WrongState : Code::ForgeUnreachable,
                 problem);
  }

  Status wait_at_forge(const std::string& what, const char* key) {
    return wait_until(what, [&]() -> Result<bool> {
      EZ_ASSIGN(seen_, step("look"));
      return seen_.bool_or(key, false);
    });
  }

  Status walk(const std::string& account) {
    EZ_ASSIGN(const std::string name_space, api_.name_space());
    EZ_TRY(api_.post("/v1/workflows", Value::Map{{"source", kTrialWorkflow}, {"namespace", name_space}}));
    const Value source(Value::Map{{"repository", repository_},
                                  {"on", "label"},
                                  {"label", name_},
                                  {"allow", Value::List(1, Value(account))}});
    const Value inputs(Value::Map{{"repo", "${{ event.repository }}"}, {"trial", name_}});
    EZ_TRY(
        api_.post(trigger_, Value::Map{{"workflow", "ez-forge-try"}, {"inputs", inputs}, {"forge", source}}));
    EZ_ASSIGN(const Value begun, step("begin"));
    say("ok", "issue", std::string(begun.string_or("issue", "")) + " has the label " + name_);
    EZ_TRY(wait_until("the label to start a run; is the server's clock ahead of the forge's?",
                      [this] { return has_started(); }));
    say("ok", "trigger", "the label started " + run_);
    EZ_TRY(wait_until("the run; it needs a worker of type exec", [this] { return has_succeeded(); }));
    say("ok", "run", "its change is checked and pushed");
    EZ_TRY(wait_at_forge("ez's status on the pull request", "has_status"));
    say("ok", "pull request", std::string(seen_.string_or("pull_request", "")) + " has a green status");
    EZ_TRY(wait_at_forge("ez's comment on the issue", "has_comment"));
    say("ok", "comment", "the issue got one");
    const std::string_view problem = seen_.string_or("problem", "");
    say(problem.empty() ? "ok" : "notice", "follow-up",
        problem.empty() ? "reviews and CI can be read" : problem);
    return {};
  }

  // First, so that nothing pushes again.
  Status stop_work() {
    const auto removed = api_.post(trigger_ + "/remove", Value::Map{});
    if (!removed.ok() && removed.error().code() != Code::TriggerNotFound) return removed.error();
    EZ_ASSIGN(const bool found, find_run());
    if (!found) return {};
    const auto cancelled =
        api_.post(run_target(run_, "/cancel"), Value::Map{{"comment", "the trial has ended"}});
    if (cancelled.ok()) return {};
    EZ_ASSIGN(const Value view, api_.get(run_target(run_, "?tasks=false")));
    return view.string_or("finished_at", "").empty() ? Status(cancelled.error()) : Status();
  }

  int finish() {
    const Status stopped = stop_work();
    const Result<Value> ended = step("end");
    if (stopped.ok() && ended.ok()) {
      say("ok", "cleanup", "no open issue, open pull request, branch, label or trigger of the trial is left");
    } else {
      say("bad", "cleanup", (ended.ok() ? stopped.error() : ended.error()).message(),
          "`ez forge try " + repository_ + " --clean " + name_ + "` tries again.");
    }
    if (arguments_.has("json"))
      session_.print_json(Value::Map{{"name", name_}, {"healthy", healthy_}, {"findings", findings_}});
    return interrupted_ ? kExitInterrupted : healthy_ ? kExitOk : kExitNegative;
  }

  Session& session_;
  const Arguments& arguments_;
  Api& api_;
  const std::string name_;
  const std::string trigger_;
  std::string repository_;
  std::string run_;
  StopSignals signals_;
  std::chrono::steady_clock::time_point deadline_;
  Value seen_;
  Value::List findings_;
  bool healthy_ = true;
  bool interrupted_ = false;
};

Result<int> run_forge_try(Session& session, const Arguments& arguments) {
  if (arguments.text("REPOSITORY").empty()) return Error(Code::InvalidArgument, "no repository is named");
  EZ_ASSIGN(const std::int64_t seconds, arguments.number("timeout", 300, 1, 3'600));
  EZ_ASSIGN(const auto api, session.connect(arguments));
  return ForgeTrial(session, arguments, *api).run(std::chrono::seconds(seconds));
}

}  // namespace

Command forge_try_command() {
  return {"forge try",
          "Take an issue to a pull request in a scratch repository, without a model, and clean up",
          "  ez forge try https://github.com/ada/scratch\n",
          {{"--timeout", "SECONDS", "how long the trial may take (300)"},
           {"--clean", "NAME", "only clean up after an earlier trial, which has the name of its label"},
           {"--json", "", "as JSON"}},
          {{"REPOSITORY", "the address of a repository of your own that has a commit"}},
          true,
          run_forge_try,
          WhenIdle::kCreate};
}

}  // namespace ez::cli
