#include "engine/selection/check_trust.h"

#include <algorithm>

#include "base/json.h"
#include "base/sha256.h"
#include "config/repository_source.h"
#include "core/selection.pb.h"
#include "core/variables.h"
#include "orchestration/file/check_rules.h"

namespace ez::engine {
namespace {

constexpr std::string_view kAuthorsKeyPrefix = "author:";

// Of a check that is red. For a task whose agent is chosen, only what was known at the choice counts, so that
// the outcome of its pull request corrects the estimate that the next choice reads.
bool is_red_by_author(const core::Run& run, const core::Task& task) {
  if (const auto evidence = parse_json(task.get().evidence); evidence.ok() && !task.get().selection)
    return evidence->string_or("red_by", "author") == "author";
  const orchestration::CheckRules rules = orchestration::check_rules_of(run.definition_of(task).checks);
  return rules.red_green && !rules.write;
}

}  // namespace

std::string check_key(const core::Run& run, const core::Task& task, core::pb::CheckBefore check) {
  const auto& verify = run.definition_of(task).verify;
  if (!verify) return "";
  std::string text = run.workflow->namespace_name + (check == core::pb::CHECK_RED ? " red" : " green") + '\0';
  if (const auto sources = config::parse_repository_sources(run.repository); sources.ok()) {
    for (const config::RepositorySource& source : *sources)
      text += source.host + "/" + source.path + ":" + source.folder + '\0';
  }
  const auto command = core::render(run, &task, *verify, Template::Quoting::kShell);
  const bool by_author = check == core::pb::CHECK_RED && is_red_by_author(run, task);
  return std::string(by_author ? kAuthorsKeyPrefix : "") +
         sha256_hex(text + (command.ok() ? *command : verify->source())).substr(0, 24);
}

core::pb::CheckEstimate estimate_check(const core::Experience& experience, const std::string& key,
                                       core::pb::CheckBefore check) {
  constexpr double kAssumedPermille = 10'000;  // the assumption weighs as much as ten wrong results
  constexpr double kLeast = 0.01;
  constexpr double kMost = 0.9;  // a pass still has to speak for the work
  core::pb::CheckEstimate estimate;
  const auto found = experience.check_tallies.find(key);
  const bool by_author = key.starts_with(kAuthorsKeyPrefix);
  if (found == experience.check_tallies.end() && !by_author) return estimate;
  estimate.set_assumed((by_author ? selection::kAuthorsCheck : trust_in(check)).accepts_wrong);
  estimate.set_accepts_wrong(estimate.assumed());
  if (found == experience.check_tallies.end()) return estimate;
  const core::CheckTally& tally = found->second;
  estimate.set_pull_requests(tally.pull_requests);
  const double accepted = static_cast<double>(tally.wrong_permille) + kAssumedPermille * estimate.assumed();
  const double offered = static_cast<double>(tally.expected_wrong_permille) + kAssumedPermille;
  estimate.set_accepts_wrong(std::clamp(accepted / offered, kLeast, std::max(kMost, estimate.assumed())));
  return estimate;
}

core::pb::CheckEstimate estimate_check(const core::Experience& experience, const core::Run& run,
                                       const core::Task& task, core::pb::CheckBefore check) {
  if (experience.check_tallies.empty() && !is_red_by_author(run, task)) return {};
  return estimate_check(experience, check_key(run, task, check), check);
}

selection::Trust trust_in(core::pb::CheckBefore check, const core::pb::CheckEstimate& estimate) {
  selection::Trust trust = trust_in(check);
  if (estimate.accepts_wrong() > 0) trust.accepts_wrong = estimate.accepts_wrong();
  return trust;
}

}  // namespace ez::engine
