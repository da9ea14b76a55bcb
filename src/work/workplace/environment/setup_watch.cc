#include "workplace/environment/setup_watch.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "git/workspace/workspace_parts.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxNamedInputs = 5;
constexpr std::uint64_t kMaxSetupEntries = 2'000'000;
constexpr std::chrono::milliseconds kMeasurePause{200};
constexpr std::chrono::seconds kIndexShift{2};

std::string copy_of_head(const Workspace& place) {
  std::string path = place.root() + "/setup-head";
  // Without the file the watch reports that it is incomplete.
  [[maybe_unused]] const Status best_effort = write_file(path, place.start() + "\n");
  return path;
}

// Git reads every file that is as new as the index to see whether it has changed, so `git describe --dirty`
// would make all sources inputs of the setup. The index is dated later while the setup runs.
void shift_index_time(const Workspace& place, std::chrono::seconds by) {
  const std::string index = place.git_call().git_dir + "/index";
  std::error_code failed;
  const auto written = std::filesystem::last_write_time(index, failed);
  if (!failed) std::filesystem::last_write_time(index, written + by, failed);
}

std::string scripts_of(const EnvironmentPlan& plan) {
  std::string text = plan.wish.setup;
  for (const orchestration::Service& service : plan.wish.services)
    text += "\n" + service.run + "\n" + service.setup;
  if (text.empty()) return text;
  for (const auto& variable : plan.wish.env) {
    if (variable.first != "PATH") text += "\n" + variable.second;
  }
  return text;
}

}  // namespace

SetupWatch::SetupWatch(const Workspace& place, const EnvironmentPlan& plan)
    : place_(place), plan_(plan), head_(copy_of_head(place)), watch_(place.tree(), head_) {
  shift_index_time(place_, kIndexShift);
}

void SetupWatch::apply(SandboxSpec& spec) {
  if (!watch_.created()) return;
  const std::string git_dir = place_.git_call().git_dir;
  const auto shown = std::find_if(spec.mounts.begin(), spec.mounts.end(),
                                  [&](const SandboxMount& mount) { return mount.source == git_dir; });
  if (shown != spec.mounts.end()) spec.mounts.push_back({head_, shown->target + "/HEAD", false});
  // The sandbox measures a folder by listing all of it, which would look like a setup that does so.
  std::erase(spec.measured, place_.tree());
  spec.watch = [this, limit_mb = spec.limits.disk_mb] { return check_disk(limit_mb); };
}

Status SetupWatch::check_disk(std::int64_t limit_mb) {
  using Clock = std::chrono::steady_clock;
  const std::lock_guard lock(mutex_);
  const auto began = Clock::now();
  if (began < next_measure_) return {};
  TreeSize sum;
  for (const std::string& path : watch_.created().value_or(std::vector<std::string>{""})) {
    const std::string full = place_.tree() + "/" + path;
    struct stat info {};
    if (::lstat(full.c_str(), &info) != 0) continue;
    const TreeSize size = S_ISDIR(info.st_mode) ? tree_size(full, kMaxSetupEntries) : TreeSize();
    sum.bytes += size.bytes + static_cast<std::uint64_t>(info.st_blocks) * 512;
    sum.entries += size.entries;
    if (!size.complete || sum.entries > kMaxSetupEntries)
      return Error(Code::DiskLimit, "too many files, or folders nested too deep");
  }
  // At most a twentieth of one core goes into walking.
  next_measure_ = Clock::now() + std::max<Clock::duration>(kMeasurePause, (Clock::now() - began) * 20);
  if (sum.bytes >> 20 <= static_cast<std::uint64_t>(limit_mb)) return {};
  return Error(Code::DiskLimit,
               std::to_string(sum.bytes >> 20) + " MiB on disk, allowed are " + std::to_string(limit_mb));
}

SetupInputs SetupWatch::finish(LogSpool& log) {
  environments::Reads reads = watch_.finish();
  shift_index_time(place_, -kIndexShift);
  const std::string scripts = scripts_of(plan_);
  if (scripts.empty()) return SetupInputs::observed({}, place_.tree(), "", true);
  // A package manager asks git for a version, for what is ignored, or to install hooks. It reads the files
  // itself.
  const bool is_package_manager =
      !plan_.title.empty() &&
      std::ranges::none_of(plan_.wish.services, [](const auto& one) { return !one.setup.empty(); });
  if (reads.incomplete.empty() && reads.marker_read && !is_package_manager) reads.incomplete = "it used git";
  if (reads.incomplete.empty() && plan_.build_leaves_programs) reads.incomplete = "it built the project";
  std::string names;
  std::size_t count = 0;
  for (auto path = reads.files.begin(); path != reads.files.end() && count < kMaxNamedInputs; ++path)
    names += (count++ == 0 ? "" : ", ") + line_safe(*path);
  if (reads.files.size() > count) names += " and " + std::to_string(reads.files.size() - count) + " more";
  if (count > 0) log.note("the setup read " + names);
  if (!reads.incomplete.empty())
    log.note("not all that the setup read is known: " + reads.incomplete +
             "; the final tree of a run gets a setup of its own");
  return SetupInputs::observed(reads, place_.tree(), scripts, reads.incomplete.empty());
}

}  // namespace ez::agents
