// The part of ProbeTrials that runs many examples in one checkout.
#include <algorithm>
#include <map>

#include "base/shortened.h"
#include "checks/probes/probe_trials.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxTrials = 500;  // with the examples of earlier reviews
constexpr std::size_t kMaxExampleOutput = 4 * 1024;

// Several cases of one statement share its name. So failed ones give way only if each has a successor.
void mark_replaced(std::span<ProbeTrial> earlier, const std::vector<ProbeTrial>& given) {
  std::map<std::string, int> spare;  // by name: new bodies, less the failed ones that were not sent again
  for (const ProbeTrial& one : given) {
    bool is_new = true;
    for (ProbeTrial& old : earlier) {
      if (old.name != one.name || old.body() != one.body()) continue;
      old.is_replaced = true;
      is_new = false;
    }
    if (is_new) ++spare[one.name];
  }
  for (const ProbeTrial& old : earlier) {
    if (!old.is_replaced && old.after.status != 0) --spare[old.name];
  }
  for (ProbeTrial& old : earlier) {
    if (old.after.status != 0 && spare[old.name] >= 0) old.is_replaced = true;
  }
}

}  // namespace

Status ProbeTrials::run_together(const Job& job, std::vector<ProbeTrial*> left, const std::string& commit,
                                 ProbeRun ProbeTrial::* result) const {
  while (!left.empty()) {
    const std::string_view setup = left.front()->setup();
    const auto others =
        std::ranges::stable_partition(left, [&](const ProbeTrial* one) { return one->setup() == setup; });
    std::vector<std::string_view> bodies;
    for (auto one = left.begin(); one != others.begin(); ++one) bodies.push_back((*one)->body());
    const ExampleBatch batch(setup, bodies);
    EZ_ASSIGN(const ProbeRun ran, run(job, batch.script(), commit, SIZE_MAX));
    std::vector<ExampleBatch::Ended> ended = batch.read(ran.output);
    // The others have used its time or its room for output, so it begins the next batch.
    if (ended.size() > 1 && !ended.back().status) ended.pop_back();
    if (ended.empty()) ended.assign(bodies.size(), {std::nullopt, ran.output});
    for (std::size_t i = 0; i < ended.size(); ++i) {
      left[i]->*result = {ended[i].status.value_or(ran.status == 0 ? -1 : ran.status),
                          shortened(ended[i].output, kMaxExampleOutput)};
    }
    left.erase(left.begin(), left.begin() + std::ssize(ended));
  }
  return {};
}

void ProbeTrials::run_examples(std::span<ProbeTrial> examples, const Cancellation& cancel) {
  std::vector<ProbeTrial*> all;
  for (ProbeTrial& one : examples) {
    one.has_held = one.has_held || one.after.status == 0;
    one.before = one.after = {};
    all.push_back(&one);
  }
  if (all.empty()) return;
  within_time(cancel, [&](const Job& job) -> Status {
    EZ_TRY(run_together(job, all, work_, &ProbeTrial::after));
    std::erase_if(all, [](const ProbeTrial* one) { return one->after.status < 0; });
    return run_together(job, all, base_, &ProbeTrial::before);
  });
  for (ProbeTrial& one : examples) {
    one.outcome = one.fails()             ? ProbeOutcome::kFails
                  : one.after.status == 0 ? ProbeOutcome::kPasses
                                          : ProbeOutcome::kUntried;
  }
  job_.log.note("examples that hold: " +
                std::to_string(std::ranges::count(examples, ProbeOutcome::kPasses, &ProbeTrial::outcome)) +
                " of " + std::to_string(examples.size()));
}

void ProbeTrials::add_examples(const std::vector<ProbeTrial>& examples, const Cancellation& cancel) {
  const std::size_t first = tried_.size();
  for (const ProbeTrial& one : examples) {
    if (find(one.script) != nullptr) continue;
    if (tried_.size() >= kMaxTrials) {
      is_exhausted_ = true;
      break;
    }
    ProbeTrial& added = tried_.emplace_back(one);
    added.number = std::ssize(tried_);
    added.is_known = one.fails();
  }
  run_examples(std::span(tried_).subspan(first), cancel);
  if (cancel.cancelled()) tried_.resize(first);
}

std::vector<ProbeTrial> ProbeTrials::attempt(const ExampleScript& script, const Cancellation& cancel) {
  std::vector<ProbeTrial> given;
  for (const auto& [name, body] : script.examples) {
    ProbeTrial& one = given.emplace_back();
    one.script = script.setup + body;
    one.name = name;
    one.setup_bytes = script.setup.size();
  }
  const std::size_t earlier = tried_.size();
  add_examples(given, cancel);
  if (cancel.cancelled()) return given;
  mark_replaced(std::span(tried_).first(earlier), given);
  for (ProbeTrial& one : given) {
    ProbeTrial* tried = find(one.script);
    if (tried == nullptr) continue;
    tried->is_replaced = false;
    tried->name = one.name;
    one = *tried;
  }
  return given;
}

}  // namespace ez::agents::checks
