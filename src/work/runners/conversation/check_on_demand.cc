#include "runners/conversation/check_on_demand.h"

#include <unistd.h>

#include <filesystem>

#include "base/ascii.h"
#include "base/split.h"
#include "checks/items/item_progress.h"
#include "checks/items/listing.h"
#include "checks/run/excuses.h"
#include "checks/run/running_baselines.h"
#include "checks/run/sandbox_runs.h"
#include "sandbox/files.h"
#include "workplace/job/live_snapshot.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kCheckRequestPoll{50};
constexpr std::size_t kMaxCheckRequests = 64;  // that wait, and answers that are kept
constexpr std::size_t kMaxSearchedOutFiles = 10'000;
constexpr int kLinesOfPassedCheck = 10;

// The list of tests that passed would fill the agent's context.
std::string shown_check_output(const CheckAnswer& part) {
  const std::string text = "\n" + std::string(strip(part.text));
  std::size_t from = part.failed.empty() ? text.size() : 0;
  for (int lines = 0; lines < kLinesOfPassedCheck && from > 0; ++lines) from = text.rfind('\n', from - 1);
  return text.size() == 1 ? "" : text.substr(from + 1) + "\n";
}

Result<CheckAnswer> answer_of_steps(const Job& job, const std::string& base, const std::string& commit) {
  EZ_ASSIGN(const checks::StepReport steps, checks::judge_steps(job, base, commit, checks::Occasion::kWork));
  return CheckAnswer{steps.failure, steps.failure.empty() ? "" : steps.details};
}

Result<CheckAnswer> answer_of_list(const Job& job, const AgentCheck& check, const std::string& commit) {
  const Result<checks::ItemList> list = checks::list_items_at(job, commit, check.script);
  if (!list.ok() && list.error().code() == Code::CommandFailed)
    return CheckAnswer{check.title, list.error().message()};
  EZ_TRY(list);
  const checks::Items left = checks::still_listed(checks::own_items(job.item), *list);
  if (left.empty()) return CheckAnswer{"", "None of your items is listed."};
  return CheckAnswer{check.title, "Still listed:\n" + join_texts(left, "\n")};
}

// In a job with items it goes on past old failures, as the merge does, which can then take this result.
checks::CheckRun run_for_agent(const Job& job, const std::string& script, const std::string& commit) {
  checks::CheckCommand command{.script = script, .logged = false, .reuse = checks::Reuse::kPassed};
  if (!list_command_of(job.item).empty()) command.excused = checks::foreseen_failures(job, script);
  return checks::check_tree(job, {.tree = view_of(job.item, commit), .quiet = true}, command);
}

Result<CheckAnswer> answer_of_script(const Job& job, const AgentCheck& check, const std::string& commit) {
  if (check.lists_items) return answer_of_list(job, check, commit);
  checks::CheckRun run = run_for_agent(job, check.script, commit);
  // Only the end of the baseline shows which failures are old.
  if (run.failed_with && run.excused.empty() && !list_command_of(job.item).empty() &&
      job.host.baselines != nullptr && checks::is_baseline_running(job.item)) {
    EZ_TRY(checks::BesideBaseline(job).wait());
    if (!checks::foreseen_failures(job, check.script).empty()) run = run_for_agent(job, check.script, commit);
  }
  EZ_TRY(run.ran);
  if (run.process.stopped) run.text += "\n" + run.process.stopped->message();
  if (run.passed() && !run.excused.empty()) run.text += "\nPassed, except for tests that failed before.";
  return CheckAnswer{run.process.succeeded() ? "" : check.title, run.text};
}

}  // namespace

class CheckOnDemand::Run {
 public:
  Run(const CheckOnDemand& owner, const Commit& work)
      : tree(work.tree), thread_([this, &owner, commit = work.id] {
          result_.emplace(owner.check(commit, cancel_));
          has_ended_ = true;
        }) {}
  ~Run() { cancel_.cancel(); }

  // Null while it runs.
  [[nodiscard]] const Result<CheckAnswer>* result() const { return has_ended_ ? &*result_ : nullptr; }

  const std::string tree;

 private:
  Cancellation cancel_;
  std::optional<Result<CheckAnswer>> result_;
  std::atomic<bool> has_ended_ = false;
  std::jthread thread_;
};

CheckOnDemand::CheckOnDemand(const Workplace& place, const Equipment& equipment, const JudgeDraft& judge)
    : job_(place.job()),
      workspace_(place.workspace()),
      equipment_(equipment),
      judge_(judge),
      requests_(place.ez_dir() + "/out"),
      answers_(place.ez_dir() + "/checks/.answers") {
  if (!equipment.checks_cleanly || !make_folders(answers_).ok()) return;
  server_ = std::thread([this] {
    serve();
    (void)remove_tree(answers_);  // which tells whoever still waits
    take_requests();
  });
}

CheckOnDemand::~CheckOnDemand() {
  stop_.cancel();
  if (server_.joinable()) server_.join();
}

void CheckOnDemand::serve() {
  std::optional<Run> run;
  Status status;
  while (status.ok() && !stop_.wait_for(kCheckRequestPoll)) {
    if (run && run->result() != nullptr) {
      status = answer(*run->result());
      run.reset();
    } else if (take_requests()) {
      const Result<Commit> work = live_snapshot(workspace_, job_.secrets);
      if (!work.ok()) {
        status = answer(work.error());
      } else if (!run || run->tree != work->tree) {
        run.emplace(*this, *work);
      }
    }
  }
  if (!status.ok()) job_.log.note("/ez/check gets no answer: " + status.error().message());
}

// They are removed at once, because a check sees that folder.
bool CheckOnDemand::take_requests() {
  const std::size_t known = waiting_.size();
  std::size_t seen = 0;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(requests_, failed), end;
       !failed && entry != end && ++seen <= kMaxSearchedOutFiles && waiting_.size() < kMaxCheckRequests;
       entry.increment(failed)) {
    std::string name = entry->path().filename();
    if (name.starts_with(".check-") && ::unlink(entry->path().c_str()) == 0)
      waiting_.push_back(std::move(name));
  }
  return waiting_.size() > known;
}

Status CheckOnDemand::answer(const Result<CheckAnswer>& found) {
  const std::string text = !found.ok()             ? "2\nNot checked: " + found.error().message() + "\n"
                           : found->failed.empty() ? "0\n" + found->text
                                                   : "1\n" + found->text + "FAILED: " + found->failed + "\n";
  for (const std::string& name : std::exchange(waiting_, {}))
    EZ_TRY(write_file(answered_.emplace_back(answers_ + "/" + name), job_.secrets.masked(text)));
  for (; answered_.size() > kMaxCheckRequests; answered_.pop_front()) ::unlink(answered_.front().c_str());
  return {};
}

Result<CheckAnswer> CheckOnDemand::check(const std::string& commit, const Cancellation& cancel) const {
  const Job job = job_.of(job_.item, cancel);
  std::string text;
  std::vector<std::string> failures;
  const auto add = [&](const Result<CheckAnswer>& part) -> Status {
    EZ_TRY(part);
    text += shown_check_output(*part);
    if (!part->failed.empty()) failures.push_back(part->failed);
    return {};
  };
  if (!is_batch_of_items(job.item))
    EZ_TRY(add(judge_ ? judge_(commit, cancel) : answer_of_steps(job, workspace_.start(), commit)));
  for (const AgentCheck& check : equipment_.checks) {
    if (check.is_in_other || (judge_ && check.is_own)) continue;
    // A product's whole suite is slow, and would repeat the failures of the task's own tests.
    if (!failures.empty() && job.item.conversation.find("design") != nullptr) {
      text += "Not run yet: " + check.title + "\n";
    } else {
      EZ_TRY(add(answer_of_script(job, check, commit)));
    }
  }
  return CheckAnswer{join_texts(failures, ", "), text};
}

}  // namespace ez::agents
