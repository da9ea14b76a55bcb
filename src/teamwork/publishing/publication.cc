#include "teamwork/publishing/publication.h"

#include <algorithm>

#include "base/ascii.h"
#include "orchestration/publishing.h"
#include "teamwork/markdown.h"
#include "teamwork/publishing/requirements.h"
#include "teamwork/publishing/screenshots.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kMaxProposals = 16;

Result<std::string> forge_address(const agents::RepositoryPart& part, const Value& rules) {
  if (!part.source.host.empty()) return part.source.location;
  const std::string remote(rules.string_or("remote", "origin"));
  auto address = part.git.text({"config", "--get", "remote." + remote + ".url"});
  if (address.ok()) return address;
  return Error(Code::ForgeUnknown, part.source.location + " has no remote " + remote,
               "Add it with `git remote add`, or name another one.");
}

Error branch_stuck(const Proposal& proposal, const std::string& why) {
  return Error(Code::PullRequestStuck, "the branch " + proposal.branch + " of " +
                                           proposal.target->project->name() + " " + why +
                                           "; ez leaves it alone");
}

std::string closing_line(const core::Run& run, const forge::Project& project) {
  const std::string* issue = orchestration::find_label(run.get_labels(), orchestration::kIssueLabel);
  if (issue == nullptr || !lower(*issue).starts_with(lower(project.url()) + "#")) return "";
  return "Closes " + issue->substr(project.url().size()) + "\n\n";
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

Status Publication::refresh() {
  for (Proposal& proposal : proposals_) {
    if (!proposal.is_open()) continue;
    EZ_ASSIGN(proposal.request, proposal.target->project->request(proposal.request.number));
    if (proposal.is_open() &&
        (proposal.request.head != proposal.tip || proposal.request.branch != proposal.branch))
      EZ_TRY(push(proposal, true));
  }
  return {};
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
    EZ_ASSIGN(const agents::RemoteHead base, fetch(target, target.base.branch));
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
                             {"state", proposal.request.state}});
  }
  return Value::Map{{"branch", branch_}, {"requests", requests}};
}

Result<agents::RemoteHead> Publication::fetch(const Target& target, const std::string& branch) const {
  EZ_ASSIGN(const agents::RemoteHead head,
            ports_.mirrors.fetch(repository_.name_space, target.part.git, target.remote, branch));
  return head.branch.empty() ? agents::RemoteHead() : head;
}

Status Publication::add_target(std::size_t index, const agents::RepositoryPart& part) {
  EZ_ASSIGN(const std::string address, forge_address(part, rules_));
  EZ_ASSIGN(auto project, ports_.forges.project(repository_.name_space, address));
  EZ_ASSIGN(const std::string usual, project->default_branch());
  EZ_ASSIGN(const auto remote, config::parse_repository_source(project->url() + ".git"));
  const std::string named = text_at(rules_, "base");
  const std::string begun = run_->base.starts_with("origin/") ? run_->base.substr(7) : run_->base;
  agents::RemoteHead base;
  for (const std::string& name : {named, run_->definition().base ? begun : "", part.source.ref, usual}) {
    if (name.empty() || !base.branch.empty()) continue;
    const auto known = project->branch_head(name);
    // A request that exists has followed its base, where that was renamed.
    const bool may_lack = name != named || !before_.is_null();
    if (!known.ok() && known.error().code() == Code::ForgeNotFound && may_lack) continue;
    EZ_TRY(known);
    EZ_ASSIGN(base, ports_.mirrors.fetch(repository_.name_space, part.git, remote, name));
    if (base.commit.empty()) base.branch.clear();
  }
  if (base.branch.empty()) return Error(Code::ForgeNotFound, project->name() + " has no branch " + usual);
  if (branch_ == usual || branch_ == base.branch)
    return Error(Code::PullRequestStuck,
                 "ez does not push to " + branch_ + "; give the run another `branch`");
  forge::CommitSettings commits = project->settings().commits;
  for (const std::string& person : texts_at(rules_, "co_authors")) commits.co_authors.push_back(person);
  targets_.push_back({index, part, std::move(project), remote, base, {part.git, commits, base.commit}});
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
  forge::Project& project = *proposal.target->project;
  EZ_ASSIGN(const bool is_ours, find_request(proposal));
  const bool is_recorded = !proposal.pushed.empty();
  if (proposal.request.number != 0 && !proposal.is_open()) return {};
  if (proposal.request.number == 0) {
    EZ_ASSIGN(const bool in_base,
              proposal.target->part.git.is_ancestor(proposal.head, proposal.target->base.commit));
    if (in_base) return {};
  }
  EZ_ASSIGN(const std::string title, request_title(*run_, rules_, proposal.layer));
  EZ_ASSIGN(std::string text, request_text(ports_, *run_, rules_, proposal.layer));
  if (is_top && (!run_->goal || is_goal_met(*run_))) text += closing_line(*run_, project);
  Screenshots screenshots(ports_, *run_, rules_, proposal.layer);
  EZ_TRY(push(proposal, is_ours));
  if (proposal.pushed != proposal.head)
    return is_recorded ? Status() : branch_stuck(proposal, "has commits that the run does not have");
  if (proposal.request.number == 0) {
    auto opened =
        project.open_request({proposal.branch, base, title, framed_text(text + screenshots.section(), mark_),
                              rules_.bool_or("draft", false)});
    if (opened.ok()) proposal.request = std::move(*opened);
    // An earlier call, whose answer was lost, may have arrived meanwhile.
    if (!opened.ok() && !opened.error().retry()) EZ_TRY(find_request(proposal));
    if (!opened.ok() && proposal.request.number == 0) return opened.error();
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
  return set_statuses(proposal);
}

Result<bool> Publication::find_request(Proposal& proposal) const {
  forge::Project& project = *proposal.target->project;
  for (const Value& known : list_at(before_, "requests")) {
    if (text_at(known, "repository") != project.url() || text_at(known, "branch") != proposal.branch)
      continue;
    proposal.pushed = text_at(known, "commit");
    EZ_ASSIGN(proposal.request, project.request(known.int_or("number", 0)));
    return true;
  }
  EZ_ASSIGN(const auto requests, project.requests_from(proposal.branch));
  EZ_ASSIGN(const std::string account, project.connection().account());
  bool is_ours = !run_->definition().branch;
  for (const forge::PullRequest& request : requests) {
    if (run_->definition().branch && (request.author != account || !has_frame(request.body))) continue;
    is_ours = true;
    if (request.state == "open" || (!proposal.is_open() && has_frame(request.body, mark_)))
      proposal.request = request;
  }
  return is_ours;
}

Status Publication::push(Proposal& proposal, bool is_ours) const {
  const Target& target = *proposal.target;
  const agents::Git& git = target.part.git;
  EZ_ASSIGN(const agents::RemoteHead remote, fetch(target, proposal.branch));
  const std::string& tip = remote.commit;
  if (tip.empty() && proposal.request.number != 0) return branch_stuck(proposal, "was renamed or deleted");
  if (!tip.empty() && tip != proposal.head && tip != proposal.pushed) {
    if (!is_ours) return branch_stuck(proposal, "was not made by ez");
    if (!proposal.pushed.empty()) {
      EZ_ASSIGN(const bool grew, git.is_ancestor(proposal.pushed, tip));
      if (!grew) return branch_stuck(proposal, "was force-pushed");
    }
    EZ_ASSIGN(const bool is_merged, git.is_ancestor(tip, proposal.head));
    if (!is_merged) {
      EZ_ASSIGN(const bool has_all, git.is_ancestor(proposal.head, tip));
      if (has_all) proposal.pushed = proposal.head;
      proposal.tip = tip;
      return {};
    }
  }
  if (tip != proposal.head) {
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
  return {};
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
Status Publication::set_statuses(const Proposal& proposal) const {
  Target& target = *proposal.target;
  std::map<std::string, std::vector<forge::CommitStatus>> known;
  const auto set_once = [&](const std::string& commit, const forge::CommitStatus& status) -> Status {
    if (!known.contains(commit)) {
      EZ_ASSIGN(known[commit], target.project->statuses(commit));
    }
    const auto same = [&](const auto& other) {
      return other.name == status.name && other.failed == status.failed;
    };
    return std::ranges::any_of(known[commit], same) ? Status() : target.project->set_status(commit, status);
  };
  if (shows_requirements(*run_, proposal.layer)) {
    return set_once(proposal.head, {std::string(kGoalStatus), !is_goal_met(*run_), goal_verdict(*run_),
                                    ports_.link_to(*run_), ""});
  }
  for (const CheckResult& check : check_results(*run_, proposal.layer)) {
    if (check.is_later) continue;
    EZ_ASSIGN(const std::string commit, published_commit(target, check.commit));
    if (commit == target.part.start && commit != proposal.head) continue;
    const forge::CommitStatus status{status_name(*run_, check), !check.passed,
                                     std::string(check.passed ? "passed" : "failed") + " on the merged tree",
                                     ports_.link_to(*run_), ""};
    EZ_TRY(set_once(commit, status));
  }
  return {};
}

}  // namespace ez::teamwork
