#include "engine/selection/pull_authors.h"

#include <algorithm>

#include "base/formatted.h"
#include "base/json.h"
#include "base/value_members.h"
#include "core/outcomes.h"
#include "core/selection.h"
#include "core/selection.pb.h"
#include "engine/selection/check_trust.h"
#include "orchestration/publishing.h"

namespace ez::engine {
namespace {

constexpr int kMaxPullAuthors = 16;

Value evidence_of_work(const core::Task& task) {
  const auto evidence = parse_json(task.get().evidence);
  return evidence.ok() ? *evidence : Value();
}

core::pb::CheckBefore check_before_work(const core::Run& run, const core::Task& task) {
  if (task.get().selection) return task.get().selection->check();
  if (!run.definition_of(task).verify) return core::pb::CHECK_NONE;
  return evidence_of_work(task).bool_or("red_before", false) ? core::pb::CHECK_RED : core::pb::CHECK_GREEN;
}

std::string writing_agent(const core::Run& run, const core::Task& task) {
  const Value evidence = evidence_of_work(task);
  std::string taken(evidence.string_or("author", ""));
  for (const std::string_view contest : {"ballots", "candidates"}) {
    for (const Value& each : list_at(evidence, contest)) {
      if (each.bool_or("taken", false)) taken = each.string_or("agent", each.string_or("agent_type", ""));
    }
  }
  const orchestration::AgentNeed need = core::agent_need(run, task);
  if (taken != need.type && orchestration::is_agent_choice(taken)) return taken;
  if (task.get().selection) return task.get().selection->agent();
  return need.model.empty() ? need.type : need.type + "/" + need.model;
}

double chance_at_choice(const core::Task& task, const core::pb::AgentScore& record) {
  if (const auto& past = task.get().selection; past && !past->choices().empty()) {
    for (const core::pb::Considered& one : past->choices().rbegin()->agents()) {
      if (one.agent() == record.agent() && one.solves() > 0) return one.solves();
    }
  }
  return selection::Difficulty().chance_of(record.rating());
}

std::string ending_text(const core::pb::PullRecord& pull) {
  switch (pull.outcome()) {
    case core::pb::PULL_MERGED:
      return "merged as ez wrote it";
    case core::pb::PULL_CHANGED:
      return "merged after a person changed it";
    case core::pb::PULL_REJECTED:
      return "rejected";
    default:
      return "merged, and reverted by " + pull.reverted_by().substr(0, 12);
  }
}

}  // namespace

void add_author(Survey& survey, const core::Run& run, const core::Task& task, core::pb::PullRecord& pull) {
  const orchestration::Task& definition = run.definition_of(task);
  if (!definition.prompt || task.get().head.empty() || task.seeded || pull.authors_size() >= kMaxPullAuthors)
    return;
  const AgentOption option = survey.fleet.option(writing_agent(run, task));
  const core::pb::CheckBefore check = check_before_work(run, task);
  // An answer to a review only repeats the checks of the work.
  const std::string key =
      orchestration::is_publishing_task(run.definition(), definition.id) ? "" : check_key(run, task, check);
  for (const auto& known : pull.authors()) {
    if (known.agent() == option.agent && (key.empty() || known.check_key() == key)) return;
  }
  const auto record = survey.scores.current(pull.namespace_(), option.agent, *option.offer);
  const double solves = std::clamp(chance_at_choice(task, *record), 0.2, 0.95);
  core::pb::PullRecord::Author& author = *pull.add_authors();
  author.set_agent(option.agent);
  *author.mutable_offer() = *option.offer;
  author.set_check(check);
  author.set_check_key(key);
  author.set_wrong_odds_permille(
      static_cast<std::uint32_t>(1000 * (1 - solves) / (solves * (1 - trust_in(check).refuses_right))));
}

std::vector<std::string> outcome_texts(const core::Experience& experience, const core::Run& run,
                                       const core::Task& task) {
  std::vector<std::string> texts;
  if (task.get().head.empty()) return texts;
  for (const auto& [key, pull] : experience.pulls) {
    if (pull->outcome() == core::pb::PULL_OPEN || pull->outcome() != pull->lesson().outcome() ||
        std::ranges::count(pull->costs(), run.id.value, &core::pb::PullRecord::RunCost::run) == 0)
      continue;
    std::string& text =
        texts.emplace_back("The pull request " + pull->url() + " was " + ending_text(*pull) + ".");
    for (const auto& shift : pull->lesson().shifts()) {
      text += formatted(" That changed the rating of {} by {:+.3f}.", shift.agent(), shift.rating());
    }
  }
  const auto estimate = estimate_check(experience, run, task, check_before_work(run, task));
  if (!texts.empty() && estimate.pull_requests() > 0) texts.back() += " " + core::estimate_text(estimate);
  return texts;
}

}  // namespace ez::engine
