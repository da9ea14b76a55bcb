#include "checks/run/build_cache.h"

#include "base/ascii.h"
#include "base/sha256.h"
#include "languages/ecosystem.h"
#include "sandbox/files.h"
#include "workplace/environment/environments.h"

namespace ez::agents::checks {
namespace {

constexpr std::chrono::minutes kBuildCacheCopyTime{2};
constexpr std::int64_t kBuildCacheDiskShare = 4;  // one cache may take that part of a check's disk

std::string build_cache_key(const protocol::WorkItem& item, std::string_view script) {
  const std::string of = item.namespace_name + "\n" + item.workspace.repository + "\n";
  return "build-" + sha256_hex(of + std::string(strip(script))).substr(0, 32);
}

// With `kept`, if any, as /ez/cache.
Status run_cache_script(Workplace& place, const std::string& script, const std::string& kept, bool writes) {
  const auto show = [&](SandboxSpec& spec) {
    if (!kept.empty()) spec.mounts.push_back({kept, "/ez/cache", writes});
    if (writes) spec.measured.push_back(kept);
  };
  EZ_ASSIGN(const SandboxOutcome ran,
            place.run_shell(
                "cd\n" + script, kBuildCacheCopyTime, [](std::string_view) {}, true, nullptr, show));
  return end_of(ran.process, Code::CommandFailed, "its copy failed").status;
}

}  // namespace

void keep_build_cache(Workplace& place, std::string_view script) {
  const Job& job = place.job();
  if (job.host.environments == nullptr || job.secrets.any()) return;
  std::string has_any = "false", copy;
  for (const auto& [folder, tidy] : languages::list_of_all(&languages::Ecosystem::build_caches)) {
    has_any.append(" || test -d ").append(folder);
    copy.append("f=").append(folder).append("\nif test -d $f; then\ntest $(du -sm $f | cut -f1) -le ");
    copy.append(std::to_string(job.item.sandbox.disk_mb / kBuildCacheDiskShare));
    copy.append("\nmkdir -p /ez/cache/$f; cp -Rp $f/. /ez/cache/$f\n(cd /ez/cache/$f\n")
        .append(tidy)
        .append(")\nfi\n");
  }
  if (!run_cache_script(place, has_any, "", false).ok()) return;
  environments::EnvironmentStore::Request wanted;
  wanted.key = build_cache_key(job.item, script);
  wanted.title = job.item.workspace.repository + ": the build cache of its check";
  wanted.cancelled = [&] { return job.cancel.cancelled(); };
  wanted.make = [&](const std::string& folder) -> Status {
    EZ_TRY(make_folders(folder + "/home"));
    EZ_TRY(run_cache_script(place, copy, folder + "/home", true));
    return write_file(folder + "/built-of", place.workspace().start());
  };
  environments::EnvironmentStore& store = job.host.environments->store();
  [[maybe_unused]] const Status unless_in_use = store.remove(wanted.key);
  if (const auto kept = store.get(wanted); !kept.ok())
    job.log.note("the build cache is not kept, and may be too large: " + kept.error().message());
}

void bring_build_cache(Workplace& place, std::string_view script) {
  const Workspace& workspace = place.workspace();
  if (place.job().host.environments == nullptr || workspace.git() == nullptr) return;
  environments::EnvironmentStore& store = place.job().host.environments->store();
  const std::string key = build_cache_key(place.item(), script);
  const auto built_of = [&] { return read_file(store.folder_of(key) + "/built-of", 200); };
  const auto held = built_of().ok() ? store.find(key) : std::nullopt;
  if (!held) return;
  const auto commit = built_of();
  if (!commit.ok() ||
      !workspace.git()->text({"merge-base", "--is-ancestor", *commit, workspace.start()}).ok())
    return;
  const Status brought = run_cache_script(place, "cp -Rpu /ez/cache/. .", held->folder() + "/home", false);
  if (!brought.ok()) place.log().note("the build cache is not used: " + brought.error().message());
}

}  // namespace ez::agents::checks
