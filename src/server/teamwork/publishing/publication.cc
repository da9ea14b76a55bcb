#include "teamwork/publishing/publication.h"

#include <algorithm>
#include <charconv>

#include "base/ascii.h"
#include "base/name_list.h"
#include "git/mirror/published_branch.h"
#include "git/workspace/filtered_files.h"
#include "orchestration/issue_labels.h"
#include "orchestration/publishing.h"
#include "teamwork/markdown.h"
#include "teamwork/publishing/request_template.h"
#include "teamwork/publishing/requirements.h"
#include "teamwork/publishing/screenshots.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kMaxProposals = 16;

Error branch_stuck(const Proposal& proposal, const std::string& why) {
  return Error(Code::PullRequestStuck, "the branch " + proposal.branch + " of " +
                                           proposal.target->project->name() + " " + why +
                                           "; ez leaves it alone");
}

Result<std::string> closing_line(const Ports& ports, const core::Run& run, const forge::Project& project) {
  const std::string* issue = orchestration::find_label(run.get_labels(), orchestration::kIssueLabel);
  if (issue == nullptr) return std::string();
  if (const std::string key = orchestration::ticket_key(run.get_labels()); !key.empty())
    return "Ticket: [" + key + "](" +
           *orchestration::find_label(run.get_labels(), orchestration::kIssueAddressLabel) + ")\n\n";
  const orchestration::IssuePlace place = orchestration::issue_place(*issue);
  if (lower(place.repository) != lower(project.url())) {
    // It may be the same repository under a former name.
    const auto named = ports.forges.project(run.workflow->namespace_name, place.repository);
    if (!named.ok()) return std::string();
    const auto facts = (*named)->facts();
    if (!facts.ok() && facts.error().retry()) return facts.error();
    if (!facts.ok() || lower(facts->url) != lower(project.url())) return std::string();
  }
  return "Closes #" + std::to_string(place.number) + "\n\n";
}

// Gitea shows refs/pull/N/head for a branch that was deleted.
std::string present_branch(const Proposal& proposal) {
  const std::string& shown = proposal.request.branch;
  return !proposal.is_open() || shown.empty() || shown.starts_with("refs/") ? proposal.branch : shown;
}

Status read_queue(Proposal& proposal) {
  proposal.queue_commit.clear();
  if (!proposal.is_open()) return {};
  EZ_ASSIGN(auto queue, proposal.target->project->merge_queue());
  proposal.queue_commit = queue[proposal.request.number];
  return {};
}

// Only forward, and not over a reset by which a person has taken commits back.
Result<bool> may_advance(const Proposal& proposal) {
  if (proposal.tip.empty()) return true;
  if (proposal.pushed == proposal.head || !proposal.queue_commit.empty()) return false;
  const agents::Git& git = proposal.target->part.git;
  EZ_ASSIGN(const bool is_merged, git.is_ancestor(proposal.tip, proposal.head));
  if (!is_merged || proposal.pushed.empty()) return is_merged;
  return git.is_ancestor(proposal.pushed, proposal.tip);
}

// The branch of a pull request that has ended, with nothing of people's that the base lacks.
Result<bool> is_leftover(const Proposal& proposal, const agents::PublishedBranch& note) {
  if (!note.retired || proposal.request.number != 0) return false;
  if (proposal.tip == note.pushed) return true;
  const Target& target = *proposal.target;
  const auto merged = target.part.git.text({"merge-tree", "--write-tree", target.base.commit, proposal.tip});
  EZ_ASSIGN(const std::string tree, target.part.git.text({"rev-parse", target.base.commit + "^{tree}"}));
  return merged.ok() && *merged == tree;
}

Status take_recorded(Proposal& proposal, const Value& known) {
  Target& target = *proposal.target;
  proposal.is_recorded = true;
  proposal.pushed = text_at(known, "commit");
  proposal.branch = text_at(known, "branch");
  if (const std::string offered = text_at(known, "offered"); !offered.empty()) {
    const auto merged = target.part.git.is_ancestor(offered, target.part.head);
    if (merged.ok() && *merged) proposal.pushed = text_at(known, "tip");
  }
  EZ_ASSIGN(proposal.request, target.project->request(known.int_or("number", 0)));
  proposal.branch = present_branch(proposal);
  return {};
}

}  // namespace

Status say_once(forge::Project& project, std::int64_t number, const std::string& thread,
                const std::string& text, const std::string& key) {
  EZ_ASSIGN(const std::string account, project.connection().account());
  EZ_ASSIGN(const auto comments, project.request_comments(number));
  if (has_mark(comments, account, key)) return {};
  const bool has_thread = std::ranges::count(comments, thread, &forge::Comment::thread) > 0;
  return project.reply(number, has_thread ? thread : "", with_mark(text, key));
}

bool names_later_run(const forge::PullRequest& request, RunId run) {
  const std::string& body = request.body;
  const std::string start = std::string(kMarkStart) + "begin r";
  const std::size_t at = body.find(start);
  if (at == body.npos) return false;
  RunId other;
  std::from_chars(body.data() + at + start.size(), body.data() + body.size(), other.value);
  return other.value > run.value;
}

Value last_record(const core::Run& run) {
  if (run.definition().publish.is_null()) return {};
  for (std::uint32_t round = orchestration::kMaxFollowUps + 1; round > 0; --round) {
    Value output = task_output(run, orchestration::review_task(round));
    if (output.find("requests") != nullptr) return output;
  }
  return task_output(run, orchestration::kOpenTask);
}

Publication::Publication(const Ports& ports, Cow<core::Run> run, Value rules)
    : ports_(ports),
      run_(std::move(run)),
      rules_(std::move(rules)),
      before_(last_record(*run_)),
      repository_(repository_of(*run_)),
      mark_(to_text(run_->id) + "-" + agents::run_mark(repository_.origin)),
      branch_(text_at(before_, "branch")) {
  // Every server has a run r1.
  if (branch_.empty()) branch_ = run_->definition().branch ? run_->branch : "ez/" + mark_;
}

Status Publication::publish() {
  const bool stacked = rules_.bool_or("stacked", false);
  if (stacked && run_->resumed_from.valid() && run_->head.empty() && !before_.is_null())
    return Error(Code::PullRequestStuck, "the stack is that of " + to_text(run_->resumed_from));
  const std::vector<Layer> layers = layers_of(*run_, stacked);
  if (layers.empty()) return {};
  EZ_ASSIGN(const auto parts, ports_.mirrors.parts(repository_, layers.back().commit));
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (parts[i].head != parts[i].start || run_->resumed_from.valid()) EZ_TRY(add_target(i, parts[i]));
  }
  if (targets_.size() * layers.size() > kMaxProposals)
    return Error(Code::PullRequestStuck, "the stacks could have more than 16 requests; leave `stacked` out");
  for (Target& target : targets_) EZ_TRY(publish_layers(target, layers));
  return {};
}

Result<bool> Publication::refresh() {
  for (Proposal& proposal : proposals_) {
    if (proposal.request.state == "merged") continue;
    // Its forge may have been removed or replaced.
    const auto current = ports_.forges.project(repository_.name_space, proposal.target->project->url());
    if (!current.ok() || &(*current)->connection() != &proposal.target->project->connection()) return false;
    const std::string url = proposal.request.url;
    EZ_ASSIGN(proposal.request, proposal.target->project->request(proposal.request.number));
    if (proposal.request.url != url || present_branch(proposal) != proposal.branch) return false;
    EZ_TRY(read_queue(proposal));
    if (!proposal.is_open()) continue;
    if (proposal.tip.empty()) return false;  // it was closed when it was first read
    if (proposal.request.head != proposal.tip || proposal.request.branch != proposal.branch)
      EZ_TRY(read_tip(proposal));
    EZ_ASSIGN(const bool advances, may_advance(proposal));
    if (advances) return false;
  }
  return true;
}

Status Publication::read_checks() {
  for (Proposal& proposal : proposals_) {
    proposal.checks = {};
    if (!proposal.is_open()) continue;
    EZ_ASSIGN(proposal.checks, proposal.target->project->checks(proposal.request, proposal.tip));
  }
  return {};
}

Result<bool> Publication::has_moved() {
  for (Proposal& proposal : proposals_) {
    if (!proposal.is_open()) continue;
    const std::string known = proposal.tip;
    EZ_TRY(read_tip(proposal));
    if (proposal.tip != known) return true;
  }
  return false;
}

void Publication::forget_pushes() const {
  if (run_->definition().branch) return;  // the next run on it needs them
  for (const Proposal& proposal : proposals_)
    agents::forget_published(proposal.target->part.git, proposal.branch);
}

bool Publication::is_queued() const {
  return std::ranges::any_of(proposals_, [](const Proposal& each) { return !each.queue_commit.empty(); });
}

bool Publication::is_handed_over(const Proposal& proposal) const {
  return run_->definition().branch && proposal.is_recorded && proposal.is_open() &&
         names_later_run(proposal.request, run_->id);
}

bool Publication::has_try_left() const {
  for (std::uint32_t round = 1;; ++round) {
    const std::uint32_t index = run_->find(orchestration::update_task(round));
    if (index == UINT32_MAX) return false;
    if (!core::is_terminal(run_->tasks[index].state)) return true;
  }
}

std::string Publication::problem() const {
  const auto found =
      std::ranges::find_if(proposals_, [](const Proposal& each) { return !each.checks.problem.empty(); });
  return found == proposals_.end() ? "" : found->checks.problem;
}

bool Publication::is_pushed() const {
  return std::ranges::none_of(
      proposals_, [](const Proposal& each) { return each.is_open() && each.pushed != each.head; });
}

Result<std::vector<std::string>> Publication::turned_down() const {
  std::vector<std::string> addresses;
  for (auto at = proposals_.begin(); at != proposals_.end(); ++at) {
    if (at->request.state != "closed") continue;
    const Target& target = *at->target;
    // A request higher up in a stack holds the work of those below it.
    const auto took_it_along = [&](const Proposal& above) {
      return above.target == &target && above.request.state == "merged" &&
             above.request.base == target.base.branch;
    };
    if (std::any_of(at + 1, proposals_.end(), took_it_along)) continue;
    EZ_ASSIGN(const agents::RemoteHead base,
              fetch_base(target, at->layer.name.empty() ? at->request.base : target.base.branch));
    bool merged_by_hand = false;
    if (!base.commit.empty() && !at->pushed.empty()) {
      EZ_ASSIGN(merged_by_hand, target.part.git.is_ancestor(at->pushed, base.commit));
    }
    if (!merged_by_hand) addresses.push_back(at->request.url);
  }
  return addresses;
}

Value Publication::record() const {
  if (proposals_.empty()) return Value::Map{};
  Value requests;
  for (const Proposal& proposal : proposals_) {
    requests.push(Value::Map{{"repository", proposal.target->project->url()},
                             {"branch", proposal.branch},
                             {"commit", proposal.pushed},
                             {"number", proposal.request.number},
                             {"url", proposal.request.url},
                             {"state", proposal.request.state},
                             {"title", single_line(proposal.request.title, 120)},
                             {"part", std::to_string(proposal.target->index)},
                             {"layer", proposal.layer.name},
                             {"from_fork", proposal.target->fork != nullptr}});
  }
  return Value::Map{{"branch", branch_}, {"requests", requests}};
}

Result<agents::RemoteHead> Publication::fetch_base(const Target& target, const std::string& branch) const {
  EZ_ASSIGN(const agents::RemoteHead head,
            ports_.mirrors.fetch(repository_.name_space, target.part.git, target.upstream, branch));
  return head.branch.empty() ? agents::RemoteHead() : head;
}

Result<std::string> Publication::stage(const Target& target, const std::string& commit) const {
  EZ_ASSIGN(const std::string here, target.part.git.commit_of(commit));
  if (here.empty())
    EZ_TRY(ports_.mirrors.fetch(repository_.name_space, target.part.git, target.upstream, commit));
  return ports_.mirrors.stage(repository_, target.index, commit);
}

Status Publication::add_target(std::size_t index, const agents::RepositoryPart& part) {
  EZ_ASSIGN(Target target, find_target(ports_, *run_, rules_, before_, index, part));
  targets_.push_back(std::move(target));
  return {};
}

Result<std::string> Publication::published_commit(Target& target, const std::string& commit) const {
  if (commit == run_->head) return target.commits.twin_of(target.part.head);
  EZ_ASSIGN(const auto parts, ports_.mirrors.parts(repository_, commit));
  return target.commits.twin_of(parts[target.index].head);
}

Status Publication::publish_layers(Target& target, const std::vector<Layer>& layers) {
  std::string base = target.base.branch;
  std::string below;
  for (const Layer& layer : layers) {
    Proposal proposal;
    proposal.target = &target;
    proposal.layer = layer;
    proposal.branch = branch_ + (layer.name.empty() ? "" : "-" + layer.name);
    EZ_ASSIGN(proposal.head, published_commit(target, layer.commit));
    if (proposal.head == std::exchange(below, proposal.head)) continue;
    EZ_TRY(publish_layer(proposal, base, &layer == &layers.back()));
    if (proposal.is_open()) base = proposal.branch;
    if (proposal.request.number != 0) proposals_.push_back(std::move(proposal));
  }
  return {};
}

Status Publication::publish_layer(Proposal& proposal, const std::string& base, bool is_top) {
  EZ_ASSIGN(const bool is_ours, find_request(proposal));
  if (proposal.branch == proposal.target->default_branch || proposal.branch == proposal.target->base.branch)
    return Error(Code::PullRequestStuck,
                 "ez does not push to " + proposal.branch + "; give the run another `branch`");
  if (proposal.request.number != 0 && !proposal.is_open()) return {};
  if (proposal.request.number == 0) {
    EZ_ASSIGN(const bool in_base,
              proposal.target->part.git.is_ancestor(proposal.head, proposal.target->base.commit));
    if (in_base) return {};
  }
  EZ_TRY(read_queue(proposal));
  EZ_TRY(push(proposal, is_ours));
  if (proposal.pushed != proposal.head) {
    if (proposal.is_recorded || (proposal.is_open() && !proposal.pushed.empty() && has_try_left())) return {};
    return branch_stuck(proposal, proposal.queue_commit.empty() ? "has commits that the run does not have"
                                                                : "is in a merge queue");
  }
  if (is_handed_over(proposal)) return {};
  // The run that was taken over has said all there is.
  if (proposal.is_recorded && run_->head.empty() && !run_->goal) return {};
  EZ_TRY(describe(proposal, base, is_top));
  return set_statuses(proposal);
}

Status Publication::describe(Proposal& proposal, const std::string& base, bool is_top) const {
  forge::Project& project = *proposal.target->project;
  const bool is_recorded = proposal.is_recorded;
  EZ_ASSIGN(const std::string title,
            request_title(*run_, rules_, proposal.layer, proposal.target->is_public));
  agents::RepositoryPart published = proposal.target->part;
  published.head = proposal.head;
  EZ_ASSIGN(std::string text, request_text(ports_, *run_, rules_, proposal.layer,
                                           line_links(project, published), proposal.target->is_public));
  if (is_top && (!run_->goal || is_goal_met(*run_))) {
    EZ_ASSIGN(const std::string closing, closing_line(ports_, *run_, project));
    text += closing;
  }
  Screenshots screenshots(ports_, *run_, rules_, proposal.layer);
  if (proposal.request.number == 0) {
    EZ_ASSIGN(const Cow<core::Run> present, ports_.find_run(run_->id));
    if (present->state == core::RunState::kCancelled && run_->state != present->state)
      return Error(Code::WrongState, to_text(run_->id) + " was cancelled while its branch was pushed");
    const std::string body = in_request_template(proposal.target->part.git, proposal.target->base.commit,
                                                 framed_text(text + screenshots.section(), mark_));
    auto opened = project.open_request(
        {proposal.branch, base, title, body, rules_.bool_or("draft", false), proposal.target->fork_name()});
    if (opened.ok()) proposal.request = std::move(*opened);
    // An earlier call, whose answer was lost, may have arrived meanwhile.
    if (!opened.ok() && !opened.error().retry()) EZ_TRY(find_request(proposal));
    if (!opened.ok() && proposal.request.number == 0) return opened.error();
    EZ_TRY(note_push(proposal));
  }
  if (!is_recorded) EZ_TRY(invite(proposal));
  EZ_TRY(screenshots.store(project, proposal.request));
  const std::string framed = framed_text(text + screenshots.section(), mark_);
  if (replace_frame(proposal.request.body, framed) != proposal.request.body) {
    EZ_ASSIGN(const forge::PullRequest now, project.request(proposal.request.number));
    // Once, together with the run's mark: a title that a person gives it afterwards stays.
    const bool takes_over = !is_recorded && !has_frame(now.body, mark_);
    EZ_TRY(project.describe_request(now, takes_over ? title : "", replace_frame(now.body, framed)));
  }
  return {};
}

Result<bool> Publication::find_request(Proposal& proposal) const {
  forge::Project& project = *proposal.target->project;
  for (const Value& known : proposal.target->recorded) {
    if (known.find("layer") != nullptr ? text_at(known, "layer") != proposal.layer.name
                                       : text_at(known, "branch") != proposal.branch)
      continue;
    EZ_TRY(take_recorded(proposal, known));
    return true;
  }
  EZ_ASSIGN(const auto requests, project.requests_from(proposal.branch, proposal.target->fork_name()));
  EZ_ASSIGN(const std::string account, project.connection().account());
  bool is_ours = !run_->definition().branch;
  for (const forge::PullRequest& request : requests) {
    if (run_->definition().branch && (request.author != account || !has_frame(request.body))) continue;
    is_ours = true;
    if (request.state == "open" ||
        (!proposal.is_open() && (!run_->definition().branch || has_frame(request.body, mark_))))
      proposal.request = request;
  }
  return is_ours;
}

Status Publication::read_tip(Proposal& proposal) const {
  const agents::Git& git = proposal.target->part.git;
  EZ_ASSIGN(const agents::RemoteHead remote,
            ports_.mirrors.fetch(repository_.name_space, git, proposal.target->remote, proposal.branch));
  proposal.tip = remote.branch.empty() ? "" : remote.commit;
  if (proposal.tip.empty()) {
    if (proposal.request.number == 0) return {};
    // Not final: a merge or a rename may have come since the pull request was read.
    return Error(Code::ForgeNotFound,
                 "the branch " + proposal.branch + " was renamed or deleted; ez does not create it again");
  }
  if (proposal.pushed == proposal.head) return {};
  EZ_ASSIGN(const bool has_all, git.is_ancestor(proposal.head, proposal.tip));
  if (has_all) proposal.pushed = proposal.head;
  return {};
}

Status Publication::note_push(const Proposal& proposal) const {
  const Target& target = *proposal.target;
  if (proposal.tip != proposal.head) return {};
  EZ_TRY(agents::note_published(target.part.git, proposal.branch,
                                {target.remote.location, proposal.head, target.part.head,
                                 target.project->url(), proposal.request.number}));
  return ports_.mirrors.keep(target.part.git, {proposal.head, target.part.head}, agents::MirrorScope::kAll);
}

Status Publication::push(Proposal& proposal, bool is_ours) const {
  const Target& target = *proposal.target;
  const agents::Git& git = target.part.git;
  agents::PublishedBranch note = agents::published_branch(git, proposal.branch);
  if (!proposal.is_recorded && note.remote != target.remote.location) note = {};
  if (!note.pushed.empty() && !note.retired && (note.pushed == proposal.head || !proposal.is_recorded)) {
    for (const std::string& seen : {note.pushed, note.adopted}) {
      if (seen.empty()) continue;
      const auto included = git.is_ancestor(seen, proposal.head);
      if (included.ok() && *included) proposal.pushed = seen;
    }
  }
  EZ_TRY(read_tip(proposal));
  const std::string tip = proposal.tip;
  if (!is_ours && !tip.empty() && tip != proposal.head && tip != note.pushed)
    return branch_stuck(proposal, "was not made by ez");
  if (tip != proposal.head) {
    EZ_ASSIGN(const bool advances, may_advance(proposal));
    EZ_ASSIGN(const bool pushes, advances ? Result<bool>(true) : is_leftover(proposal, note));
    if (!pushes) return {};
    EZ_ASSIGN(const auto plain, agents::plainly_committed(git, target.base.commit, target.part.head));
    if (!plain.empty())
      return Error(
          Code::RepositoryInvalid,
          "nothing is pushed, since " + name_list(plain) + " would be in plain form, without its git filter",
          "`ez apply --squash` commits it with your filter. Push that commit.");
    const Value details(Value::Map{
        {"repository", target.project->url()}, {"branch", proposal.branch}, {"commit", proposal.head}});
    EZ_TRY(ports_.authorizer.audit().record({.principal = "ez",
                                             .action = "branch.push",
                                             .resource = "run/" + to_text(run_->id),
                                             .name_space = repository_.name_space,
                                             .details = details}));
    const agents::RepositoryPart part{target.part.source, git, target.base.commit, proposal.head};
    EZ_ASSIGN(const bool moved,
              ports_.mirrors.push(repository_.name_space, part, target.remote, proposal.branch, tip));
    if (!moved) return Error(Code::RepositoryBusy, "the branch " + proposal.branch + " has just moved");
  }
  proposal.pushed = proposal.tip = proposal.head;
  return note_push(proposal);
}

// A label or a reviewer that the forge does not take is no reason to hold the request back: it is named
// there.
Status Publication::invite(const Proposal& proposal) const {
  forge::Project& project = *proposal.target->project;
  std::string refusals;
  const auto note = [&](const Status& status, const std::string& what) {
    if (status.ok() || status.error().retry()) return status;
    refusals +=
        "The forge did not take " + what + ":\n\n" + code_block(text_start(status.error().message(), 300));
    return Status();
  };
  if (const auto labels = texts_at(rules_, "labels"); !labels.empty())
    EZ_TRY(note(project.add_labels(proposal.request.number, labels), "all labels"));
  for (const std::string& login : texts_at(rules_, "reviewers"))
    EZ_TRY(note(project.add_reviewer(proposal.request.number, login), "the reviewer " + code_span(login)));
  return refusals.empty() ? Status() : say_once(project, proposal.request.number, "", refusals, "refusals");
}

// Each on the commit that was checked, and on no later one.
Status Publication::set_statuses(Proposal& proposal) const {
  Target& target = *proposal.target;
  const std::int64_t number = proposal.status_request();
  std::map<std::string, std::vector<forge::CommitStatus>> known;
  const auto set_once = [&](const std::string& commit, const forge::CommitStatus& status) -> Status {
    if (commit == proposal.head) proposal.reported.insert(status.name);
    if (!known.contains(commit)) {
      EZ_ASSIGN(known[commit], target.status_project().request_statuses(number, commit));
    }
    const auto same = [&](const auto& other) {
      return other.name == status.name && other.failed == status.failed && !other.pending;
    };
    return std::ranges::any_of(known[commit], same)
               ? Status()
               : target.status_project().set_request_status(number, commit, status);
  };
  if (shows_requirements(*run_, proposal.layer)) {
    return set_once(proposal.head, {std::string(kGoalStatus), !is_goal_met(*run_), goal_verdict(*run_),
                                    ports_.link_to(*run_), ""});
  }
  for (const CheckResult& check : check_results(*run_, proposal.layer)) {
    if (check.is_later) continue;
    EZ_ASSIGN(const std::string commit, published_commit(target, check.commit));
    if (commit != proposal.head) {
      EZ_ASSIGN(const bool is_published, target.part.git.is_ancestor(commit, proposal.head));
      if (!is_published || commit == target.part.start) continue;
    }
    const forge::CommitStatus status{status_name(*run_, check), !check.passed,
                                     std::string(check.passed ? "passed" : "failed") + " on the merged tree",
                                     ports_.link_to(*run_), ""};
    EZ_TRY(set_once(commit, status));
  }
  return {};
}

}  // namespace ez::teamwork
