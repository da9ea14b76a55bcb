#include "checks/run/known_tests.h"

#include "base/sha256.h"
#include "checks/run/verdict_cache.h"
#include "git/workspace/object_cache.h"

namespace ez::agents::checks {

namespace {

std::shared_ptr<VerdictSlot> slot_of_tests(const Job& job, const Git& git, const std::string& commit,
                                           std::string_view script) {
  const auto tree = top_entries(git, commit);
  if (job.host.verdicts == nullptr || !tree.ok()) return nullptr;
  std::string key = run_key(job) + " " + *tree + std::string(script);
  for (const auto& [name, value] : job.item.env) key.append(1, '\0').append(name).append("=").append(value);
  return job.host.verdicts->slot(sha256_hex(key), "");
}

}  // namespace

void remember_tests(const Job& job, const Git& git, const std::string& commit, std::string_view script,
                    const CheckRun& run) {
  const auto slot = run.passed() && run.tests ? slot_of_tests(job, git, commit, script) : nullptr;
  if (!slot || slot->tests() == run.tests) return;
  job.host.verdicts->make_room(slot, run.tests->bytes);
  slot->keep_tests(run.tests);
}

std::shared_ptr<const TestResults> remembered_tests(const Job& job, const Git& git, const std::string& commit,
                                                    std::string_view script) {
  const auto slot = slot_of_tests(job, git, commit, script);
  return slot ? slot->tests() : nullptr;
}

}  // namespace ez::agents::checks
