// The part of ProbeTrials that runs many examples in one checkout.
#include <algorithm>

#include "base/shortened.h"
#include "checks/probes/probe_trials.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxTrials = 500;  // with the examples of earlier reviews
constexpr std::size_t kMaxExampleOutput = 4 * 1024;

}  // namespace

Status ProbeTrials::run_together(const Job& job, std::vector<ProbeTrial*> left, const std::string& commit,
                                 ProbeRun ProbeTrial::*result) const {
  while (!left.empty()) {
    const std::string_view setup = left.front()->setup();
    const auto others =
        std::ranges::stable_partition(left, [&](const ProbeTrial* one) { return one->setup() == setup; });
    std::vector<std::string_view> bodies;
    for (auto one = left.begin(); one != others.begin(); ++one)
      bodies.push_back(std::string_view((*one)->script).substr(setup.size()));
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
    std::erase_if(all, [](const ProbeTrial* one) { return !one->fails(); });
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
  add_examples(given, cancel);
  if (cancel.cancelled()) return given;
  for (ProbeTrial& one : tried_) {
    if (std::ranges::count(given, one.name, &ProbeTrial::name) > 0) one.is_replaced = true;
  }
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
