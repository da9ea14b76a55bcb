#include "cli/do_review.h"

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <utility>

#include "base/script_summary.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/agent_types_file.h"
#include "cli/do_ci_event.h"
#include "cli/do_consent.h"
#include "cli/do_guess.h"
#include "cli/do_roles.h"
#include "cli/do_setup.h"
#include "cli/pull_request_target.h"
#include "cli/repository.h"
#include "cli/text.h"
#include "jobs/review_target.h"
#include "orchestration/agent_types/reviewers.h"
#include "verdict/verdict.h"

namespace ez::cli {
namespace {

constexpr std::size_t kLeastCommitDigits = 7;
constexpr std::size_t kMaxListedReviewWorkers = 20'000;
constexpr std::size_t kMaxSentDescription = 400'000;  // the server cuts it further, and says so

// `ez review --json > review.json` must not review that file.
std::vector<std::string> files_of_report(const Arguments& given) {
  std::vector<std::string> paths;
  for (const std::string& name :
       {given.text("sarif"), given.text("report"), std::string("/dev/stdout"), std::string("/dev/stderr")}) {
    std::error_code failed;
    if (const auto path = std::filesystem::canonical(name, failed); !failed) paths.push_back(path.string());
  }
  return paths;
}

std::string why_check_is_broken(Api& api, const std::string& run) {
  const Result<Value> view = api.get(run_target(run, "/review"));
  const verdict::Verdict said = verdict::verdict_in(view.ok() ? *view : Value()).value_or(verdict::Verdict{});
  const auto found = std::ranges::find_if(said.findings, [](const verdict::Finding& one) {
    const bool is_old = one.kind == "old_failures" || one.kind == "setup_failures";
    return one.kind == "check_broken" || (is_old && !consent_named_in(one.text).empty());
  });
  return found == said.findings.end() ? "" : found->text;
}

class ChangeReview {
 public:
  ChangeReview(Session& session, const Arguments& given) : session_(session), given_(given) {}

  Result<int> run(const SumUpReview& sum_up) {
    if (top_.empty() || !has_commit(top_)) return no_commit_here(top_);
    EZ_ASSIGN(jobs::Request request, read_job_options(given_));
    EZ_ASSIGN(data_, Session::data_dir(given_));
    EZ_ASSIGN(server_, session_.connect_if_running(given_));
    EZ_ASSIGN(jobs::ReviewTarget target, find_target());
    say("change", target.text);
    if (target.is_empty) return kExitOk;
    EZ_TRY(target.repository.described);
    const std::string check = jobs::check_of(request, target.repository);
    say("check", check.empty() ? "no tests were found before the change; --verify names a command"
                               : script_summary(check));
    if (!request.verify) {
      EZ_ASSIGN(const bool is_replaced,
                settle_guess(session_.out, top_, target.review.base, may_ask_person(given_)));
      if (is_replaced) return run(sum_up);
    }
    if (request.review) EZ_TRY(choose_reviewer(request, target.review.untrusted));
    if (request.agent.empty()) note_missing_worker();
    MadeRun made;
    made.needs = needs_of_job(request, is_local());
    made.start = [&](Api& api) { return start(api, target); };
    made.sum_up = [&](Api& api, const std::string& run) {
      if (may_ask_person(given_) && !target.review.untrusted) cause_ = why_check_is_broken(api, run);
      return sum_up(api, run);
    };
    request_ = request;
    made.ends_with_caller = true;
    return run_made(session_, given_, made);
  }

  // After run(). True: the review is worth another try.
  Result<bool> offer() {
    if (cause_.empty() || (request_.verify && consent_named_in(cause_).empty())) return false;
    session_.out << "\n" << indented_lines(cause_, "");
    SetupOrder order{.request = request_, .top = top_, .only_accepts = true};
    order.request.agent.clear();
    if (consent_named_in(cause_).empty() && !given_.has("no-review")) {
      const Result<FoundAgent> agent = find_agent("", data_, server_.get());
      if (agent.ok() && (!is_local() || prepare_sign_in(*agent, data_).ok()))
        order.request.agent = job_agent_name(*agent);
    }
    EZ_ASSIGN(const SetupEnd end, offer_cure(session_, given_, order, cause_));
    return end.is_accepted;
  }

 private:
  [[nodiscard]] bool is_local() const { return !server_ || server_->has_own_shell(); }

  void say(std::string_view title, const std::string& text) {
    session_.out << padded(title, 9) << printable(text) << std::endl;
  }

  Result<std::string> start(Api& api, const jobs::ReviewTarget& target) {
    const jobs::Review& review = target.review;
    Value body = jobs::job_body(request_, top_, target.repository);
    Value found = member_at(body, "found");
    const std::string description = given_.has("message") ? "" : shortened(review.asked, SIZE_MAX);
    Value change = Value::Map{
        {"base", review.base},           {"commit", review.commit},
        {"name", review.name},           {"title", clipped(printable(review.title), 200)},
        {"untrusted", review.untrusted}, {"description", shortened(description, kMaxSentDescription)}};
    if (review.base_is_guessed) change.set("guessed_base", true);
    found.set("change", std::move(change));
    body.set("found", std::move(found));
    body.set("change", Value::Map{{"request", shortened(given_.text("message"), SIZE_MAX)}});
    body.set("again", given_.has("again"));
    EZ_ASSIGN(const Value answer, send_job(api, body));
    if (!request_.agent.empty())
      say("budget",
          "at most " + money_text(answer.int_or("budget_microusd", 0)) + "; --no-review spends nothing");
    return announce_job(session_, given_, body, answer);
  }

  // Also with --json, which shows no progress. It is no error: a worker may be started on demand.
  void note_missing_worker() {
    if (is_local()) return;
    const auto workers = list_all(*server_, "/v1/agents", kMaxListedReviewWorkers);
    const auto runs_checks = [](const Value& worker) { return worker.string_or("type", "") == "exec"; };
    if (workers.ok() && std::ranges::none_of(*workers, runs_checks))
      session_.err << "note: the review waits until the server has a worker; `ez agent` starts one"
                   << std::endl;
  }

  // Whatever names the change, a fork's request is a stranger's code.
  Result<jobs::ReviewTarget> find_target() {
    EZ_ASSIGN(const std::optional<CiEvent> event, read_ci_event());
    if (!event) return find_named_target();
    const bool is_named = given_.has("CHANGE") || given_.has("uncommitted");
    Result<jobs::ReviewTarget> target =
        is_named ? find_named_target() : jobs::find_review_target(top_, event->base + "..." + event->head);
    if (!target.ok()) return target;
    jobs::Review& review = target->review;
    if (!is_named) {
      review.name = "pull/" + std::to_string(event->number);
      review.asked = join_texts({event->asked, review.asked}, "\n\n");
      target->text = "pull request " + std::to_string(event->number) + ", " + review.base.substr(0, 8) +
                     ".." + review.commit.substr(0, 8);
    }
    if (event->is_fork && !std::exchange(review.untrusted, true)) target->text += ", as untrusted code";
    return target;
  }

  Result<jobs::ReviewTarget> find_named_target() {
    const std::string name = given_.text("CHANGE");
    if (given_.has("uncommitted")) return jobs::find_uncommitted_target(top_, files_of_report(given_));
    if (!names_pull_request(name)) return jobs::find_review_target(top_, name, files_of_report(given_));
    // A few digits begin the id of some commit by chance.
    if (auto local = jobs::find_review_target(top_, name);
        local.ok() && (name.size() >= kLeastCommitDigits || !local->review.commit.starts_with(name))) {
      session_.err << "note: " << printable(name)
                   << " is a name in this repository; '#NUMBER' is a pull request\n";
      return local;
    }
    EZ_ASSIGN(const PullRequestTarget pull, fetch_pull_request(top_, name, server_.get(), data_));
    if (!pull.note.empty()) session_.err << "note: " << printable(pull.note) << "\n";
    EZ_ASSIGN(jobs::ReviewTarget target,
              jobs::target_of_review(top_, {pull.base, pull.head, pull.asked, pull.is_fork}));
    target.review.name = "pull/" + std::to_string(pull.number);
    target.text = "pull request " + std::to_string(pull.number) + ", " + target.text +
                  (pull.is_fork ? ", as untrusted code" : "");
    return target;
  }

  Status choose_reviewer(jobs::Request& request, bool untrusted) {
    const auto fits = [&](const orchestration::AgentType& type) {
      return orchestration::can_review(type) && (!untrusted || type.cli.sign_in.empty());
    };
    EZ_TRY(find_named_reviewer(request, data_, server_.get()));
    Result<FoundAgent> agent = find_agent(request.reviewer, data_, server_.get(), false, fits);
    if (agent.ok() && untrusted) {
      EZ_ASSIGN(const orchestration::AgentTypes types, load_usual_agent_types(data_));
      if (const auto* type = types.find(agent->type); type != nullptr && !type->cli.sign_in.empty()) {
        return Error(Code::InvalidArgument,
                     "--reviewer: a fork's code could read the sign-in of " + agent->type,
                     "Name an agent that uses an API key, or pass --no-review.");
      }
    }
    if (agent.ok() && is_local()) {
      if (const Status signed_in = prepare_sign_in(*agent, data_); !signed_in.ok()) agent = signed_in.error();
    }
    if (!agent.ok()) {
      if (!request.reviewer.empty()) return agent.error();
      const bool is_absent = agent.error().code() == Code::AgentProgramMissing;
      say("reviewer", "none: " + (is_absent ? std::string("no agent was found") : agent.error().message()));
      return {};
    }
    request.agent = job_agent_name(*agent);
    EZ_ASSIGN(const FoundAgent reviewer, expected_reviewer(request.reviewer, *agent, data_));
    say("reviewer", reviewer.text);
    for (const auto& [title, text] : reviewer.details) say(title, text);
    return {};
  }

  Session& session_;
  const Arguments& given_;
  const std::string top_ = repository_of(".");
  std::string data_;
  jobs::Request request_;
  std::string cause_;            // of a check that cannot pass here, if a person can be asked
  std::unique_ptr<Api> server_;  // null: none runs
};

}  // namespace

Result<int> review_change(Session& session, const Arguments& given, const SumUpReview& sum_up) {
  std::ostringstream unprinted;  // --json prints the review alone
  Session inner(session.ports, given.has("json") ? unprinted : session.out, session.err);
  for (int cures = 0;; ++cures) {
    ChangeReview review(inner, given);
    EZ_ASSIGN(const int status, review.run(sum_up));
    if (status != kExitOk || cures == kMaxCures) return status;
    EZ_ASSIGN(const bool is_cured, review.offer());
    if (!is_cured) return status;
  }
}

}  // namespace ez::cli
