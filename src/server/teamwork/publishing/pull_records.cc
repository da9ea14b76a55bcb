#include "teamwork/publishing/pull_records.h"

#include <algorithm>

#include "core/selection.pb.h"
#include "engine/selection/pull_authors.h"
#include "orchestration/own_workflows.h"
#include "orchestration/publishing.h"
#include "teamwork/outcomes/mainline.h"

namespace ez::teamwork {
namespace {

using core::pb::PullRecord;

constexpr int kMaxRecordedItems = 32;  // of each list in a record

class PullRecorder {
 public:
  PullRecorder(const Ports& ports, Ledger& ledger, const Publication& publication, const Proposal& proposal)
      : ports_(ports),
        ledger_(ledger),
        publication_(publication),
        run_(publication.run()),
        proposal_(proposal),
        target_(*proposal.target) {}

  // Whether the record has changed.
  Result<bool> record() {
    begin_record();
    EZ_ASSIGN(const SharedPull before, ledger_.find(pull_));
    if (before && (before->run() > run_.id.value || before->state() == "merged")) return false;
    if (before) pull_ = *before;
    forge::PullRequest request = proposal_.request;
    if (proposal_.is_open()) request.head = proposal_.tip;  // the API may lag
    // The run's own record of an ended pull request may lack its last push.
    std::string pushed = proposal_.is_open() || !before ? proposal_.pushed : pull_.pushed();
    if (request.head == proposal_.head || pushed.empty()) pushed = proposal_.head;
    if (pushed != pull_.pushed()) {
      EZ_TRY(note_push(pushed));
      EZ_TRY(add_authors());
    }
    pull_.set_run(run_.id.value);
    pull_.set_repository(target_.project->url());
    pull_.set_url(request.url);
    set_cost(run_);
    take_forge_state(request, pull_);
    return ledger_.replace(before, pull_);
  }

 private:
  void begin_record() {
    pull_.set_namespace_(run_.workflow->namespace_name);
    const std::string* origin =
        orchestration::find_label(run_.get_labels(), orchestration::kDerivedFromLabel);
    pull_.set_workflow(origin != nullptr && orchestration::is_derived_workflow(run_.definition().name)
                           ? *origin
                           : run_.definition().name);
    pull_.set_started_by(run_.principal);
    pull_.set_requested_ms(run_.created_ms);
    pull_.set_source(target_.part.source.location);
    pull_.set_repository(target_.project->url());
    pull_.set_number(proposal_.request.number);
    pull_.set_opened_ms(proposal_.request.created_ms);
    pull_.set_stacked(!proposal_.layer.name.empty());
    pull_.set_base(target_.base.branch);
    pull_.set_base_commit(proposal_.is_open() ? target_.base.commit : target_.part.start);
  }

  Status note_push(const std::string& pushed) {
    const agents::Git& git = target_.part.git;
    const Proposal* below = &proposal_ == publication_.proposals().data() ? nullptr : &proposal_ - 1;
    const std::string& base =
        below != nullptr && below->target == &target_ ? below->head : target_.base.commit;
    EZ_ASSIGN(const auto commits,
              read_commits(git, pushed, base, 2 * static_cast<std::size_t>(kMaxRecordedItems)));
    std::string foreign = pull_.head();
    // Nobody may have looked between two runs on one branch.
    const auto by_person = std::ranges::find_if(commits, [&](const LoggedCommit& commit) {
      return commit.id == pull_.pushed() || (commit.mark == 0 && commit.parents.size() == 1);
    });
    if (pull_.run() != run_.id.value && by_person != commits.end()) foreign = by_person->id;
    const bool is_own = foreign == pushed && pull_.run() != run_.id.value;
    if (!pull_.pushed().empty() && foreign != pull_.pushed() && !is_own &&
        pull_.foreign_pushes_size() < kMaxRecordedItems) {
      PullRecord::ForeignPush& push = *pull_.add_foreign_pushes();
      push.set_before(pull_.pushed());
      push.set_after(foreign);
    }
    for (const LoggedCommit& commit : commits) {
      if (commit.mark != 0 && pull_.commit_marks_size() < kMaxRecordedItems &&
          std::ranges::count(pull_.commit_marks(), commit.mark) == 0)
        pull_.add_commit_marks(commit.mark);
    }
    pull_.set_pushed(pushed);
    return {};
  }

  // The runs that this one resumes, as far as they are kept.
  [[nodiscard]] Result<std::vector<Cow<core::Run>>> earlier_runs() const {
    std::vector<Cow<core::Run>> runs;
    for (RunId id = run_.resumed_from; id.valid() && std::ssize(runs) < kMaxRecordedItems;
         id = runs.back()->resumed_from) {
      auto found = ports_.find_run(id);
      if (!found.ok() && found.error().retry()) return found.error();
      if (!found.ok()) break;
      runs.push_back(std::move(*found));
    }
    return runs;
  }

  Status add_authors() {
    EZ_ASSIGN(const auto earlier, earlier_runs());
    for (const Cow<core::Run>& run : earlier) {
      set_cost(*run);
      pull_.set_requested_ms(std::min(pull_.requested_ms(), run->created_ms));
    }
    return ledger_.read([&](const core::State& state) {
      engine::Survey survey(state, state.now_ms);
      const auto add = [&](const core::Run& run, const std::vector<std::uint32_t>& tasks) {
        for (const std::uint32_t index : tasks) {
          const auto& names = run.definition_of(run.tasks[index]).repositories;
          if (names.empty() || std::ranges::count(names, target_.part.source.name) > 0)
            engine::add_author(survey, run, run.tasks[index], pull_);
        }
      };
      add(run_, proposal_.layer.tasks);
      for (const Cow<core::Run>& run : earlier) add(*run, merges_of(*run));
    });
  }

  // The pull requests of a run share its cost.
  void set_cost(const core::Run& run) {
    auto& costs = *pull_.mutable_costs();
    const auto known = std::find_if(costs.begin(), costs.end(),
                                    [&](const auto& each) { return each.run() == run.id.value; });
    PullRecord::RunCost& cost = known == costs.end() ? *costs.Add() : *known;
    cost.set_run(run.id.value);
    cost.set_microusd(run.cost_microusd / std::ssize(publication_.proposals()));
    if (costs.size() <= 2 * kMaxRecordedItems) return;
    costs[1].set_microusd(costs[0].microusd() + costs[1].microusd());
    costs.DeleteSubrange(0, 1);
  }

  const Ports& ports_;
  Ledger& ledger_;
  const Publication& publication_;
  const core::Run& run_;
  const Proposal& proposal_;
  const Target& target_;
  PullRecord pull_;
};

}  // namespace

Status record_pulls(const Ports& ports, OutcomeWatch& outcomes, const Publication& publication) {
  bool changed = false;
  for (const Proposal& proposal : publication.proposals()) {
    EZ_ASSIGN(const bool written, PullRecorder(ports, outcomes.ledger(), publication, proposal).record());
    changed = changed || written;
  }
  if (changed) outcomes.wake();
  return {};
}

}  // namespace ez::teamwork
