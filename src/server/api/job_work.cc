#include "api/job_work.h"

#include "api/api.h"
#include "core/each_view.h"
#include "core/follow_up_seed.h"
#include "engine/follow_up.h"
#include "engine/found_run.h"

namespace ez::api {
namespace {

constexpr int kMaxRoundsOfJob = 100;
constexpr std::chrono::seconds kRoundPatience{20};

template <typename Test>
bool has_task_that(const core::Run& run, const Test& holds) {
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (holds(run.tasks[i])) return true;
  }
  return false;
}

// A retry of a follow-up repeats its message. Stopped batches go on after the merges of the others.
bool has_new_message(const core::Run& run, const core::Run& earlier) {
  return has_task_that(run, [&](const core::Task& task) {
    if (task.instance != core::kNoInstance && core::is_each_job(run)) return false;
    const core::Seed* seed = core::follow_up_seed(run, task);
    const std::uint32_t same = earlier.find(run.key_of(task));
    const core::Seed* before =
        same == UINT32_MAX ? nullptr : core::follow_up_seed(earlier, earlier.tasks[same]);
    return seed != nullptr && (before == nullptr || before->output != seed->output);
  });
}

Result<std::string> own_start(const agents::Git& git, const core::Run& run) {
  if (!run.start_commit.empty()) return run.start_commit;
  if (agents::is_object_id(run.base)) return run.base;
  EZ_ASSIGN(const CommitRange range, range_of_merges(git, run));
  return range.from.empty() ? git.start_of(run.base) : range.from;
}

// Empty: the person has committed nothing on its branch.
Result<std::string> later_tip(const agents::Git& git, const core::Run& run) {
  EZ_ASSIGN(const std::string tip, git.commit_of("refs/heads/" + run.branch));
  if (tip.empty() || tip == run.head) return std::string();
  const Result<bool> follows = git.is_ancestor(run.head, tip);
  return follows.ok() && *follows ? tip : "";
}

// As Work::conflict_base. Unlike the included rounds, it reaches back through work that was never merged.
Result<std::string> conflict_base_of(const Services& services, const agents::Git& git, const core::Run& run) {
  std::string base;
  Cow<core::Run> held;
  const core::Run* later = &run;
  for (int round = 0; round < kMaxRoundsOfJob && later->resumed_from.valid(); ++round) {
    bool is_taken = false;
    for (std::uint32_t i = 0; i < later->tasks.size(); ++i) {
      const engine::EarlierWork work = engine::earlier_work_of(*later, later->tasks[i]);
      is_taken = is_taken || work.is_taken;
      if (!agents::is_object_id(work.original)) continue;
      EZ_ASSIGN(base, git.commit_of(work.original + "^"));
      if (base.empty()) base = work.original;  // both are collected
    }
    if (is_taken) break;
    auto found = engine::wait_for_run(services.engine, later->resumed_from, kRoundPatience);
    if (!found.ok() && found.error().code() == Code::RunNotFound) break;
    EZ_TRY(found);
    held = std::move(*found);
    later = &*held;
    if (!base.empty()) {
      EZ_ASSIGN(base, own_start(git, *later));
    }
  }
  return base;
}

}  // namespace

bool is_one_change(const core::Run& run) { return engine::is_job(run) && !run.definition().branch; }

Result<jobs::Work> work_of_job(const Services& services, const agents::Git& git, const core::Run& run) {
  jobs::Work work{"", run.head, run.head};
  EZ_ASSIGN(work.base, own_start(git, run));
  EZ_ASSIGN(work.conflict_base, conflict_base_of(services, git, run));
  Cow<core::Run> held;
  const core::Run* later = &run;
  for (int round = 0; round < kMaxRoundsOfJob && later->resumed_from.valid(); ++round) {
    auto found = engine::wait_for_run(services.engine, later->resumed_from, kRoundPatience);
    if (!found.ok() && found.error().code() == Code::RunNotFound) break;
    EZ_TRY(found);
    const core::Run& earlier = **found;
    // A retry begins at the last merge that it keeps; a follow-up begins before the work that it continues.
    const bool is_retry = !has_new_message(*later, earlier);
    const bool keeps_merges = is_retry && has_task_that(earlier, [&](const core::Task& task) {
                                return !task.get().head.empty() && task.get().head == work.base;
                              });
    if (keeps_merges) {
      EZ_ASSIGN(work.base, own_start(git, earlier));
    }
    const bool continues = !is_retry && has_task_that(*later, [&](const core::Task& task) {
      return !engine::earlier_work_of(*later, task).parent.empty();
    });
    if (!is_retry && !continues) break;
    if ((keeps_merges || continues) && !earlier.head.empty()) {
      EZ_ASSIGN(std::string base, own_start(git, earlier));
      EZ_ASSIGN(std::string tip, later_tip(git, earlier));
      work.earlier.push_back({std::move(base), earlier.head, std::move(tip)});
    }
    held = std::move(*found);
    later = &*held;
  }
  return work;
}

}  // namespace ez::api
