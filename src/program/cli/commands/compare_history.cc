#include "cli/commands/compare_history.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cmath>
#include <filesystem>
#include <thread>

#include "base/ascii.h"
#include "base/output_file.h"
#include "base/random.h"
#include "base/sha256.h"
#include "base/stop_signals.h"
#include "cli/agent_types_file.h"
#include "cli/history/summary.h"
#include "cli/project_tools.h"
#include "cli/prompt.h"
#include "cli/repository.h"
#include "cli/run_terms.h"
#include "cli/text.h"
#include "config/text.h"
#include "environments/key.h"
#include "jobs/repository.h"
#include "sandbox/files.h"

namespace ez::cli {
namespace {

constexpr std::int64_t kMaxHistoryTasks = 1'000;

// Ctrl-C cancels the work, and does not end the process.
template <typename Work>
auto interruptibly(Cancellation& cancel, const Work& work) {
  StopSignals signals;
  std::atomic<bool> done{false};
  std::thread watcher([&] {
    while (!done.load()) {
      if (signals.wait_for(std::chrono::seconds(1)) != 0) cancel.cancel();
    }
  });
  auto result = work();
  done.store(true);
  signals.wake();
  watcher.join();
  return result;
}

class HistoryCommand {
 public:
  HistoryCommand(Session& session, const Arguments& arguments) : session_(session), arguments_(arguments) {}

  Result<int> run() {
    EZ_TRY(read_options());
    EZ_ASSIGN(const agents::Git source, read_project());
    EZ_TRY(choose_agents());
    const std::string folder = data_ + "/comparisons/" + sha256_hex(source.common_dir()).substr(0, 16);
    EZ_ASSIGN(const agents::FileLock lock, take_folder(folder));
    EZ_ASSIGN(const evaluation::Trees trees, evaluation::Trees::open(source, folder + "/scratch.git"));
    evaluation::LocalChecks local(data_, shown_, arguments_.text("token-file"), cancel_);
    EZ_TRY(local.probe());
    session_.err << "Running the tests of past commits. This costs nothing, and is kept for the next time.\n";
    const auto search = [&] { return evaluation::mine(trees, local, mining_, cancel_, session_.err); };
    EZ_ASSIGN(mined_, interruptibly(cancel_, search));
    if (mined_.tasks.empty() && !cancel_.cancelled()) {
      return Error(Code::NothingToCheck, "the history has no task: " + mined_.summary(), mined_.advice());
    }
    show_price();
    if (cancel_.cancelled() || arguments_.has("dry-run")) {
      print({}, false, false);
      return cancel_.cancelled() ? kExitInterrupted : kExitOk;
    }
    if (arguments_.has("yes") || prompt_yes(session_.err, "Start the agents?")) return compare(trees, local);
    if (::isatty(STDIN_FILENO) == 1) return kExitNegative;
    session_.err << "\n";
    return Error(Code::InvalidArgument, "no agent was started, because nobody agreed to the price",
                 "Say --yes as well.");
  }

 private:
  std::ostream& told() { return arguments_.has("json") ? session_.err : session_.out; }
  void say(std::string_view title, const std::string& text) {
    told() << padded(title, 9) << printable(text) << std::endl;
  }

  Status read_options() {
    if (arguments_.has("WORKFLOW") || arguments_.has("tasks") || arguments_.has("input"))
      return Error(Code::InvalidArgument,
                   "--history makes its own tasks, and takes no WORKFLOW, --tasks or --input");
    EZ_ASSIGN(const std::int64_t wanted, arguments_.number("history", 0, 1, kMaxHistoryTasks));
    EZ_ASSIGN(const std::int64_t parallel, arguments_.number("parallel", 2, 1, 100));
    EZ_ASSIGN(const double budget_usd, dollars_option(arguments_, "budget", 0));
    mining_.wanted = static_cast<std::size_t>(wanted);
    terms_.parallel = static_cast<std::size_t>(parallel);
    terms_.budget_microusd = std::llround(budget_usd * 1e6);
    terms_.deadline = arguments_.text("deadline");
    if (arguments_.has("deadline") && config::parse_duration_ms(terms_.deadline).value_or(0) <= 0)
      return Error(Code::InvalidArgument, "--deadline takes a time such as 20m");
    if (arguments_.has("agents")) EZ_TRY(check_compared_agents(arguments_.list("agents")));
    if (std::ranges::count(arguments_.list("agents"), orchestration::kAutoType) > 0)
      return Error(Code::InvalidArgument, "--history compares single agents, not auto",
                   "`ez select replay` shows what auto would make of the outcomes that --csv writes.");
    // Only tried here, so that Ctrl-C at the question leaves no unfinished file. A pipe opens only once.
    if (std::error_code failed;
        arguments_.has("csv") && !std::filesystem::is_fifo(arguments_.text("csv"), failed))
      EZ_TRY(OutputFile::create(arguments_.text("csv")));
    EZ_ASSIGN(data_, Session::data_dir(arguments_));
    shown_ = arguments_.list("show");
    EZ_TRY(check_shown(shown_));
    for (const std::string& path : files_of_check(arguments_.text("verify"))) shown_.push_back(path);
    return {};
  }

  Result<agents::Git> read_project() {
    const std::string top = repository_of(".");
    if (top.empty() || !has_commit(top)) return no_commit_here(top);
    const jobs::Repository repository = jobs::look_at_repository(top);
    EZ_TRY(repository.described);
    if (!repository.note.empty()) say("note", repository.note);
    const project::Project project = repository.project.value_or(project::Project());
    mining_.verify = strip(arguments_.text("verify", project.check()));
    mining_.detects = !arguments_.has("verify");
    const std::string tools = tools_text(project, top);
    mining_.machine = environments::machine_base(shown_) + tools;
    if (mining_.verify.empty())
      return Error(Code::NothingToCheck, "no tests were found, so no commit can be judged",
                   "--verify names the command that runs them.");
    say("check", mining_.verify);
    if (!tools.empty()) say("tools", tools);
    return agents::Git::open(top);
  }

  Status choose_agents() {
    EZ_ASSIGN(const auto server, session_.connect_if_running(arguments_));
    if (server) {
      const auto status = server->get("/v1/status");
      if (std::error_code failed;
          status.ok() && !std::filesystem::exists(status->string_or("data_dir", "/"), failed))
        return Error(Code::InvalidArgument, "--history needs a server on this machine",
                     "Run it in a clone on the server's machine.");
    }
    auto found = history::find_entrants(arguments_.list("agents"), data_, server.get());
    if (!found.ok() && arguments_.has("dry-run") && !arguments_.has("agents") &&
        found.error().code() == Code::AgentProgramMissing) {
      say("agents", "none were found");
      return {};
    }
    EZ_ASSIGN(terms_.entrants, std::move(found));
    std::string names;
    for (const history::Entrant& entrant : terms_.entrants)
      names += (names.empty() ? "" : ", ") + entrant.agent;
    say("agents", names);
    return {};
  }

  Result<agents::FileLock> take_folder(const std::string& folder) {
    namespace fs = std::filesystem;
    // As a server would make it: it gets copies of the person's code.
    if (std::error_code failed; fs::create_directories(data_, failed))
      fs::permissions(data_, fs::perms::owner_all, failed);
    EZ_TRY(agents::make_folders(folder));
    mining_.cache = folder + "/mined";
    terms_.folder = folder + "/runs";
    auto lock = agents::FileLock::acquire(folder + "/lock", std::chrono::seconds(1));
    if (!lock.ok() && lock.error().code() == Code::RepositoryBusy)
      return Error(Code::RepositoryBusy, "another `ez compare --history` works on this repository",
                   "Wait for its end.");
    return lock;
  }

  void show_price() {
    say("history", mined_.summary());
    quote_ = history::quote_for(terms_.entrants, std::ssize(mined_.tasks), terms_.budget_microusd);
    terms_.budget_microusd = quote_.budget_microusd;
    if (cancel_.cancelled()) return;
    if (mined_.tasks.size() < mining_.wanted) say("", mined_.advice());
    if (!terms_.entrants.empty()) told() << "\n" << quote_.text << std::endl;
  }

  Result<std::unique_ptr<Api>> connect() {
    std::vector<std::string> names, types{std::string(config::kTypesThatWork)};
    for (const history::Entrant& entrant : terms_.entrants) {
      names.push_back(entrant.agent);
      const std::string type = entrant.agent.substr(0, entrant.agent.find('/'));
      if (std::ranges::count(types, type) == 0) types.push_back(type);
    }
    session_.when_idle = WhenIdle::kCreate;
    EZ_ASSIGN(auto api, session_.connect(arguments_, types, shown_));
    EZ_TRY(await_compared_agents(*api, names));
    return api;
  }

  Result<int> compare(const evaluation::Trees& trees, evaluation::LocalChecks& local) {
    EZ_TRY(agents::remove_tree(terms_.folder));
    EZ_ASSIGN(const auto api, connect());
    const history::TrialResults results = interruptibly(cancel_, [&] {
      return history::run_trials({*api, trees, local, cancel_, session_.err}, mined_.tasks, terms_);
    });
    const bool has_ended = results.end.ok() || results.end.error().code() == Code::BudgetExceeded;
    if (!results.outcomes.empty() || cancel_.cancelled())
      print(results.outcomes, results.end.ok(), has_ended && set_ratings(*api, results.outcomes));
    if (arguments_.has("csv") && !results.outcomes.empty()) {
      EZ_ASSIGN(const auto file, OutputFile::create(arguments_.text("csv")));
      EZ_TRY(file->write(history::csv_of(results.outcomes)));
      EZ_TRY(file->finish());
    }
    if (cancel_.cancelled()) return kExitInterrupted;
    if (!results.end.ok() && !results.outcomes.empty() && arguments_.has("json")) {
      // The report stays the only JSON document.
      session_.err << "ez: " << printable(results.end.error().to_string()) << "\n";
      return info(results.end.error().code()).exit_status;
    }
    EZ_TRY(results.end);
    const auto counts = [](const history::TrialOutcome& outcome) { return outcome.not_counted.empty(); };
    return std::ranges::any_of(results.outcomes, counts) ? kExitOk : kExitNegative;
  }

  bool set_ratings(Api& api, const std::vector<history::TrialOutcome>& outcomes) {
    const Value::List ratings = history::ratings_of(outcomes);
    if (ratings.empty()) return false;
    const auto set = api.post(
        "/v1/scores",
        Value::Map{{"id", "history-" + std::to_string(system_random().next())}, {"agents", ratings}});
    if (!set.ok()) session_.err << "The ratings were not set: " << printable(set.error().message()) << "\n";
    return set.ok();
  }

  void print(const std::vector<history::TrialOutcome>& outcomes, bool complete, bool rated) {
    ComparisonReport report = history::report_of(outcomes);
    report.view.set("history", mined_.view());
    report.view.set("price", quote_.view);
    report.view.set("complete", complete);
    report.view.set("ratings_set", rated);
    if (rated) report.text += "The selector now starts from these ratings: `ez agents --scores`.\n";
    session_.print_answer(arguments_, report.view, report.text);
    session_.out.flush();
  }

  Session& session_;
  const Arguments& arguments_;
  Cancellation cancel_;
  std::string data_;
  std::vector<std::string> shown_;
  evaluation::MiningRequest mining_;
  evaluation::Mined mined_;
  history::Quote quote_;
  history::TrialTerms terms_;
};

}  // namespace

Result<int> compare_on_history(Session& session, const Arguments& arguments) {
  return HistoryCommand(session, arguments).run();
}

}  // namespace ez::cli
