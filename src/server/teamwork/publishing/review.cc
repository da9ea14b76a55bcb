#include "teamwork/publishing/review.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "base/sha256.h"
#include "base/untrusted.h"
#include "orchestration/publishing.h"
#include "teamwork/markdown.h"
#include "teamwork/publishing/feedback.h"
#include "teamwork/publishing/head_checks.h"
#include "teamwork/publishing/origins.h"
#include "teamwork/publishing/requirements.h"
#include "teamwork/verdict_text.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kRoundBytes = core::kMaxInlineBytes - 512;
constexpr std::size_t kOriginBytes = 9'000;  // for one agent, where the round has room
constexpr std::size_t kLeastOriginBytes = 200;
constexpr std::size_t kRoundFeedbackBytes = kRoundBytes - 2'000;
constexpr std::size_t kMaxRedChecks = 50;  // of one commit
constexpr std::size_t kMaxCheckLogs = 3;
constexpr int kBelievedDenials = 3;  // a stray 404 looks like an author without rights

// `taken` is added to the list of that name. False: it does not fit into this round, and the next finds it
// again.
bool add_feedback(Value& output, const std::string& task, const std::string& text, std::string_view list,
                  const Value& taken) {
  Value more = output;
  Value work = member_at(output, "work");
  work.set(task, text_at(work, task) + text + "\n\n");
  more.set("work", work);
  if (!taken.is_null()) {
    Value all = member_at(output, list);
    all.push(taken);
    more.set(list, all);
  }
  if (to_json(more).size() > kRoundFeedbackBytes && output.find("work") != nullptr) return false;
  output = more;
  return true;
}

// A path of the repository as tasks see it.
std::string workspace_path(const config::RepositorySource& source, std::string path) {
  if (path.starts_with(source.folder + "/")) path.erase(0, source.folder.size() + 1);
  return source.name.empty() ? path : source.name + "/" + path;
}

}  // namespace

Review::Review(const Ports& ports, const Publication& publication, std::uint32_t round)
    : ports_(ports),
      publication_(publication),
      run_(publication.run()),
      round_(round),
      answered_(last_record(run_).int_or("answered", 0)) {
  for (std::uint32_t earlier = 1; earlier < round; ++earlier) {
    const Value output = task_output(run_, orchestration::review_task(earlier));
    for (const Value& taken : list_at(output, "comments"))
      passed_.insert(text_at(taken, "repository") + "/" + text_at(taken, "id"));
    for (const Value& keys : list_at(output, "checks")) {
      for (const std::string& key : texts_at(keys, "")) tried_.emplace(key, earlier);
    }
  }
}

const Proposal& Review::top_of(const Proposal& proposal) const {
  const auto& all = publication_.proposals();
  return *std::find_if(all.rbegin(), all.rend(),
                       [&](const Proposal& each) { return each.target == proposal.target; });
}

std::string Review::answer_text(const Value& taken, const Proposal& proposal) const {
  const std::string key = text_at(taken, "task");
  const core::Task& task = run_.tasks[run_.find(key)];
  const Proposal& top = top_of(proposal);
  const std::string to = "@" + text_at(taken, "by") + " " + code_span(text_at(taken, "excerpt")) + ": ";
  if (task.state != core::TaskState::kSucceeded) {
    std::string why = text_start(task.get().error.message, 1'000);
    // It ends with the requirement that the change would have broken.
    if (run_.goal && task.get().error.code == "VERIFY_FAILED")
      why += "\n" + text_end(task.get().findings, 1'000);
    return to + "this could not be done.\n\n" + code_block(why);
  }
  const std::string said = inert_markdown(text_at(task_output(run_, key), "summary"), 3'000);
  if (task.get().head.empty() && !task.seeded) return to + "nothing was changed.\n\n" + said;
  if (!top.is_open()) return to + "the request ended before the change was ready.\n\n" + said;
  return to + "changed in " + top.head + (&top == &proposal ? "" : " of " + top.request.url) + ".\n\n" + said;
}

Status Review::answer() {
  for (; publication_.is_pushed() && answered_ + 1 < round_; ++answered_) {
    const Value output =
        task_output(run_, orchestration::review_task(static_cast<std::uint32_t>(answered_ + 1)));
    for (const Value& taken : list_at(output, "comments")) {
      for (const Proposal& proposal : publication_.proposals()) {
        if (text_at(taken, "repository") != std::to_string(proposal.target->index) ||
            taken.int_or("request", 0) != proposal.request.number ||
            run_.find(text_at(taken, "task")) == UINT32_MAX)
          continue;
        const Status said =
            say_once(*proposal.target->project, proposal.request.number, text_at(taken, "thread"),
                     answer_text(taken, proposal), "answer " + text_at(taken, "id"));
        if (!said.ok() && (said.error().retry() || proposal.is_open())) return said;
      }
    }
  }
  return {};
}

Result<Value> Review::gather() {
  Value output = publication_.record();
  output.set("answered", answered_);
  merges_.clear();
  trusted_.clear();
  problem_.clear();
  for (const Proposal& proposal : publication_.proposals()) {
    if (!proposal.is_open() || !top_of(proposal).is_open()) continue;
    EZ_TRY(gather_comments(proposal, output));
    if (&proposal == &top_of(proposal) && publication_.is_pushed()) EZ_TRY(gather_checks(proposal, output));
  }
  const bool has_work = output.find("work") != nullptr;
  EZ_ASSIGN(const Foreign foreign, commit_to_merge(has_work));
  if (!has_work && foreign.commit.empty()) return Value();
  if (run_.find(orchestration::update_task(round_)) == UINT32_MAX) {
    const std::string left = output.find("comments") != nullptr ? "a comment"
                             : has_work                         ? "a red check"
                                                                : "a merge";
    return Error(Code::PullRequestStuck,
                 left + " is left, and the tries (" + std::to_string(round_ - 1) + ") are used up");
  }
  if (!has_work) output.set("work", Value::Map{});
  if (!foreign.commit.empty()) EZ_TRY(offer_for_merge(foreign, output));
  add_origins(output);
  return output;
}

Status Review::gather_comments(const Proposal& proposal, Value& output) {
  forge::Project& project = *proposal.target->project;
  EZ_ASSIGN(const std::string account, project.connection().account());
  EZ_ASSIGN(const auto comments, project.request_comments(proposal.request.number));
  const std::string repository = std::to_string(proposal.target->index);
  std::set<std::string> threads;  // in which ez takes part
  for (const forge::Comment& comment : comments) {
    if (is_answer(comment, account)) threads.insert(comment.thread);
  }
  for (const forge::Comment& comment : comments) {
    // Bots reply to every answer, which would never end.
    const bool goes_on =
        comment.is_open_reply && threads.contains(comment.thread) && !is_review_bot(comment.author);
    const bool is_for_ez = !comment.resolved && (comment.asks_for_change || goes_on);
    const bool asks = is_fix_command(comment.text) || (is_for_ez && !strip(comment.text).empty());
    const std::string key = repository + "/" + comment.id;
    if (is_written_by_ez(comment) || !asks || passed_.contains(key) ||
        has_mark(comments, account, "answer " + comment.id))
      continue;
    EZ_ASSIGN(const bool trusted, trusts(*proposal.target, comment.author));
    if (!trusted) {
      if (problem_.empty() && ++denials_[key] == kBelievedDenials) passed_.insert(key);
      continue;
    }
    const std::string path =
        comment.path.empty() ? "" : workspace_path(proposal.target->part.source, comment.path);
    const std::string merges = merges_at(proposal, path);
    const std::string task = reviser_of(proposal, merges.substr(0, merges.find('\n')));
    merges_[task] += merges + "\n";
    const auto has_say = [&](const forge::Person& person) { return trusts(*proposal.target, person); };
    EZ_ASSIGN(const std::string text, feedback_text(comment, comments, path, account, has_say));
    add_feedback(output, task, text, "comments",
                 Value::Map{{"id", comment.id},
                            {"repository", repository},
                            {"request", proposal.request.number},
                            {"thread", comment.thread},
                            {"by", comment.author.login},
                            {"excerpt", single_line(comment.text, 60)},
                            {"task", task}});
  }
  return {};
}

bool Review::is_review_bot(const forge::Person& person) const {
  return std::ranges::any_of(texts_at(run_.definition().publish, "bots"),
                             [&](const std::string& login) { return lower(login) == lower(person.login); });
}

Result<bool> Review::trusts(const Target& target, const forge::Person& person) {
  if (is_review_bot(person)) return true;
  const std::string key = std::to_string(target.index) + "/" + person.login;
  if (const auto known = trusted_.find(key); known != trusted_.end()) return known->second;
  const std::vector<std::string> allowed = texts_at(run_.definition().publish, "allow");
  if (target.fork) {
    EZ_ASSIGN(const bool writes_to_fork, forge::is_trusted(*target.fork, person, allowed));
    if (writes_to_fork) return trusted_[key] = true;
  }
  const auto trusted = forge::is_trusted(*target.project, person, allowed);
  if (trusted.ok()) return trusted_[key] = *trusted;
  // Forges tell a project's writers only to its members.
  if (!target.fork || trusted.error().retry()) return trusted.error();
  problem_ = "the forge does not tell whether " + person.login + " may write to " + target.project->name() +
             ": answer the comment with `/ez fix this`, or name reviewers in `follow_up.allow`";
  return trusted_[key] = false;
}

// A check that is red on one commit begins one round: the next would find what that one found.
Status Review::gather_checks(const Proposal& proposal, Value& output) {
  std::vector<forge::CommitStatus> red = proposal.checks.all;
  std::vector<std::string> ignored = texts_at(run_.definition().publish, "ignore_checks");
  ignored.emplace_back(kReviewStatus);               // its findings are for a person to decide
  if (run_.goal) ignored.emplace_back(kGoalStatus);  // the goal has stopped, and no round changes that
  std::erase_if(red, [&](const auto& each) {
    return !each.failed || forge::matches_any(ignored, each.name) || awaits_decision(ports_, run_, each);
  });
  if (red.empty()) return {};
  std::ranges::stable_sort(red, {}, &forge::CommitStatus::name);
  red.resize(std::min(red.size(), kMaxRedChecks));
  const auto key_of = [&](const forge::CommitStatus& status) {
    return sha256_hex(proposal.tip + status.name).substr(0, 10);
  };
  const auto is_new = [&](const forge::CommitStatus& status) { return !tried_.contains(key_of(status)); };
  std::stable_partition(red.begin(), red.end(), is_new);
  const std::string task = reviser_of(proposal, "");
  if (!is_new(red.front()) && member_at(output, "work").find(task) == nullptr) {
    std::string names;
    std::uint32_t round = 0;
    for (const forge::CommitStatus& status : red) {
      names += (names.empty() ? "" : ", ") + code_span(status.name);
      round = std::max(round, tried_.at(key_of(status)));
    }
    return say_still_red(proposal, names, round);
  }
  Value keys;
  for (const forge::CommitStatus& status : red) keys.push(key_of(status));
  for (std::size_t i = 0; i < std::min(red.size(), kMaxCheckLogs); ++i) {
    EZ_ASSIGN(const std::string text, check_text(proposal, red[i]));
    if (add_feedback(output, task, text, "checks", keys)) keys = Value();
  }
  return {};
}

Result<std::string> Review::check_text(const Proposal& proposal, const forge::CommitStatus& status) const {
  std::string log = head_check_output(ports_, run_, status);
  for (const CheckResult& check : check_results(run_, proposal.layer)) {
    if (!check.passed && log.empty() && status_name(run_, check) == status.name)
      log = check_output(ports_, run_, check);
  }
  if (log.empty() && !status.job.empty()) {
    const auto read = proposal.target->project->job_log(status.job);
    if (!read.ok() && read.error().retry()) return read.error();
    log = read.ok() ? *read : "Its log cannot be read: " + read.error().message();
  }
  const std::string said = text_start(status.name + " " + status.url + "\n" + status.description, 1'000);
  return "A check is red:\n" + mark_untrusted(said + "\n" + text_end(log, kFeedbackBytes), "CI");
}

Status Review::say_still_red(const Proposal& proposal, const std::string& names, std::uint32_t round) {
  const std::string key = "red " + proposal.tip + " " + std::to_string(round);
  if (said_.contains(key)) return {};
  std::string text = "Still red on " + proposal.tip + ": " + names + ". ";
  const Value work = member_at(task_output(run_, orchestration::review_task(round)), "work");
  std::string reasons;
  for (std::size_t author = 0;; ++author) {
    const std::string id = orchestration::revise_task(round, author);
    const std::uint32_t index = run_.find(id);
    if (index == UINT32_MAX) break;
    if (work.find(id) == nullptr) continue;
    const core::Task& task = run_.tasks[index];
    const bool ended_well = task.state == core::TaskState::kSucceeded;
    reasons += code_span(id) + (ended_well ? " says:\n\n" : " failed:\n\n") +
               code_block(text_start(
                   ended_well ? text_at(task_output(run_, id), "summary") : task.get().error.message, 3'000));
  }
  text += "One try has changed nothing here, so ez waits. Run the check again, or write `/ez fix …`.\n\n";
  EZ_TRY(say_once(*proposal.target->project, proposal.request.number, "", text + reasons, key));
  said_.insert(key);
  return {};
}

Result<Review::Foreign> Review::commit_to_merge(bool has_work) {
  Foreign base;
  for (const Proposal& proposal : publication_.proposals()) {
    if (!base.commit.empty() || !proposal.is_open() || &proposal != &top_of(proposal)) continue;
    base.top = &proposal;
    EZ_ASSIGN(base.commit, conflicting_base(proposal));
  }
  // Commits of people on the branch cost a try only when ez has something to put on top of them.
  if (!has_work && base.commit.empty() && publication_.is_pushed()) return base;
  for (const Proposal& proposal : publication_.proposals()) {
    if (!proposal.is_open() || proposal.tip == proposal.pushed) continue;
    const Proposal& top = top_of(proposal);
    if (&top == &proposal) return Foreign{&top, proposal.tip};
    // Whoever rewrites a lower branch of a stack moves the upper ones along.
    EZ_ASSIGN(const bool grew, proposal.target->part.git.is_ancestor(proposal.pushed, proposal.tip));
    EZ_ASSIGN(const bool merged, proposal.target->part.git.is_ancestor(proposal.tip, top.target->part.head));
    if (grew && !merged) return Foreign{&top, proposal.tip};
  }
  return base;
}

// Git is asked too: a forge's word may be old, and Gitea calls no draft mergeable.
Result<std::string> Review::conflicting_base(const Proposal& top) {
  if (!top.request.may_conflict) return std::string();
  EZ_ASSIGN(const agents::RemoteHead base, publication_.fetch_base(*top.target, top.request.base));
  if (base.commit.empty() || clean_bases_[top.target] == base.commit + top.tip) return std::string();
  agents::GitCall merge;
  merge.arguments = {"merge-tree", "--write-tree", "--name-only", top.tip, base.commit};
  EZ_ASSIGN(const agents::ProcessOutcome merged, top.target->part.git.run(merge, &ports_.stop));
  if (merged.exit_code == 1) return base.commit;
  clean_bases_[top.target] = base.commit + top.tip;
  return std::string();
}

Status Review::offer_for_merge(const Foreign& foreign, Value& output) const {
  const Proposal& top = *foreign.top;
  const bool is_tip = foreign.commit == top.tip;
  EZ_ASSIGN(const std::string offered,
            is_tip ? top.target->commits.bridge(top.pushed, top.tip) : Result<std::string>(foreign.commit));
  agents::RepositoryPart part = top.target->part;
  if (!is_tip) part.head = top.head;
  const std::string branch = run_.branch + ".tasks/" + orchestration::update_task(round_) + ".0";
  EZ_ASSIGN(const std::string commit, ports_.mirrors.offer(repository_of(run_), part, offered, branch));
  output.set("merge", Value::Map{{"branch", branch}, {"commit", commit}});
  Value::List requests = list_at(output, "requests");
  Value& request = requests[static_cast<std::size_t>(&top - publication_.proposals().data())];
  request.set("tip", top.tip);
  if (is_tip) request.set("offered", offered);
  output.set("requests", requests);
  return {};
}

// In the room that the feedback has left, so that none of it waits for another round.
void Review::add_origins(Value& output) const {
  const Value feedback = member_at(output, "work");
  for (std::size_t bytes = kOriginBytes; bytes >= kLeastOriginBytes; bytes = bytes * 2 / 3) {
    Value work = feedback;
    for (const auto& each : feedback.as_map()) {
      const core::Task& task = run_.tasks[run_.find(each.first)];
      const auto merges = merges_.find(each.first);
      work.set(each.first,
               text_at(each.second, "") + origins_text(run_, run_.definition_of(task).agent,
                                                       merges == merges_.end() ? "" : merges->second, bytes));
    }
    Value more = output;
    more.set("work", work);
    if (to_json(more).size() > kRoundBytes) continue;
    output = more;
    return;
  }
}

std::string Review::merges_at(const Proposal& proposal, const std::string& path) const {
  if (path.empty()) return "";
  const auto folder = config::repository_folder(ports_.data, run_.workflow->namespace_name, run_.repository);
  const auto git = agents::Git::open(folder.ok() ? *folder : "");
  if (!git.ok()) return "";
  const auto found =
      git->text({"rev-list", "-25", "--first-parent", proposal.layer.commit, "--", ":(literal)" + path});
  return found.ok() ? *found : "";
}

// The task of the agent that made that merge, or else of the one that worked last.
std::string Review::reviser_of(const Proposal& proposal, const std::string& merge) const {
  const orchestration::AgentNeed* agent = nullptr;
  for (const std::uint32_t index : merges_of(run_)) {
    const core::Task& task = run_.tasks[index];
    if (run_.definition_of(task).prompt) agent = &run_.definition_of(task).agent;
    if (task.get().head == merge || task.get().head == proposal.layer.commit) break;
  }
  for (std::size_t author = 0; agent != nullptr; ++author) {
    const auto index = run_.definition().find_task(orchestration::revise_task(round_, author));
    if (!index) break;
    const orchestration::Task& task = run_.definition().tasks[*index];
    if (orchestration::is_same_agent(task.agent, *agent)) return task.id;
  }
  return orchestration::revise_task(round_, 0);
}

}  // namespace ez::teamwork
