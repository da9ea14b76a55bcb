#include "worker/steps/artifacts.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "base/path_glob.h"
#include "git/workspace/git_diff.h"
#include "languages/ecosystem.h"
#include "protocol/session.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::string_view kLoosePrefix = "workspace/";

// Adds the name of that folder to `generated`.
bool is_in_generated_folder(const std::string& path, std::set<std::string>& generated) {
  const std::vector<std::string> parts = path_parts(path);
  static const auto caches = languages::list_of_all(&languages::Ecosystem::caches);
  const auto found = std::ranges::find_first_of(parts, caches);
  if (found != parts.end()) generated.insert(*found);
  return found != parts.end();
}

// New, changed and removed files, the shallow ones first.
Result<std::vector<std::string>> loose_files_of(const Workspace& place, std::set<std::string>& generated) {
  std::vector<std::string> paths;
  if (place.request().mode == WorkspaceMode::kNone) {
    FileList all = list_files(place.tree(), kMaxTreeFiles);
    paths = std::move(all.files);
    paths.insert(paths.end(), all.refused.begin(), all.refused.end());
  } else {
    EZ_ASSIGN(
        const ProcessOutcome listed,
        place.git()->run(place.git_call({"ls-files", "-z", "--modified", "--others", "--exclude-standard"})));
    paths = split_zero(listed.out);
    // Large files and submodules differ from the index without anybody's doing.
    std::erase_if(paths, [&](const std::string& path) {
      return place.large().contains(path) ||
             std::ranges::count(place.modules(), path, &WorkspaceModule::path) > 0;
    });
  }
  std::erase_if(paths, [&](const std::string& path) { return is_in_generated_folder(path, generated); });
  std::ranges::stable_sort(paths, {}, [](const std::string& path) { return std::ranges::count(path, '/'); });
  return paths;
}

std::string counted_files(const std::vector<std::string>& paths) {
  return std::to_string(paths.size()) + (paths.size() == 1 ? " file" : " files");
}

void keep_loose_files(ArtifactsRequest& request, ArtifactsResponse& response) {
  const Job& job = request.place.job();
  const Workspace& workspace = request.place.workspace();
  const WorkspaceMode mode = workspace.request().mode;
  if (job.item.prompt.empty() || mode == WorkspaceMode::kWrite || request.only_looks ||
      job.cancel.cancelled())
    return;
  std::set<std::string> generated;
  const auto paths = loose_files_of(workspace, generated);
  if (!paths.ok())
    return job.log.note("the files that it wrote cannot be listed: " + paths.error().message());
  std::vector<std::string> kept, dropped;
  bool may_store = !request.place.over_disk();
  for (const std::string& path : *paths) {
    const std::string name = std::string(kLoosePrefix) + path;
    const auto has = [&](const std::string& one) {
      return std::ranges::count(response.artifacts, one, &protocol::ArtifactRef::name) > 0;
    };
    const bool has_room = response.artifacts.size() + request.of_runner.size() < protocol::kMaxArtifacts;
    if (has_room && !job.item.artifacts.empty() && has(path)) continue;  // the task has asked for it
    if (!may_store || !has_room || has(name) || !protocol::artifact_name_problem(name).empty()) {
      dropped.push_back(path);
      continue;
    }
    const auto file = open_beneath(workspace.tree(), path);
    auto stored = file.ok()
                      ? store_artifact(name, "/proc/self/fd/" + std::to_string(file->get()), job.artifacts)
                      : Result<protocol::ArtifactRef>(file.error());
    if (stored.ok()) request.of_runner.push_back(*stored);
    (stored.ok() ? kept : dropped).push_back(path);
    if (!stored.ok() && stored.error().retry()) may_store = false;  // each further file would wait as long
  }
  const std::string why =
      mode == WorkspaceMode::kNone ? "it has no repository to write to" : "its workspace is only for reading";
  const auto remark = [&](const char* kind, const std::string& text) {
    job.log.note(text);
    response.remarks.push_back({kind, text, {}});
  };
  if (!kept.empty()) {
    const std::string without =
        generated.empty() ? "" : ", without " + name_list({generated.begin(), generated.end()});
    remark("files_not_merged", why + ", so nothing was merged; kept as artifacts under " +
                                   std::string(kLoosePrefix) + without + ": " + counted_files(kept));
  }
  if (!dropped.empty()) {
    std::string names;
    for (std::size_t i = 0; i < dropped.size() && i < kMaxListedNames; ++i) {
      if (protocol::artifact_name_problem(dropped[i]).empty() && names.size() + dropped[i].size() < 300)
        names += (names.empty() ? ", such as " : ", ") + dropped[i];
    }
    remark("files_dropped", why + "; changes to " + counted_files(dropped) + " were not kept" + names);
  }
}

}  // namespace

Status take_task_artifacts(const Workplace& place, ArtifactsResponse& response) {
  EZ_ASSIGN(response.artifacts, collect_artifacts(place.ez_dir() + "/artifacts", place.workspace().tree(),
                                                  place.item().artifacts, place.job().artifacts));
  return {};
}

void add_other_artifacts(ArtifactsRequest request, ArtifactsResponse& response) {
  keep_loose_files(request, response);
  for (protocol::ArtifactRef& artifact : request.of_runner) {
    if (std::ranges::count(response.artifacts, artifact.name, &protocol::ArtifactRef::name) > 0)
      artifact.name = "ez-" + artifact.name;
    response.artifacts.push_back(std::move(artifact));
  }
}

void free_session_name(std::vector<protocol::ArtifactRef>& artifacts) {
  std::string name(protocol::kSessionArtifact);
  const auto has_name = [&name](const protocol::ArtifactRef& each) { return each.name == name; };
  const auto own = std::find_if(artifacts.begin(), artifacts.end(), has_name);
  if (own == artifacts.end()) return;
  while (std::any_of(artifacts.begin(), artifacts.end(), has_name)) name.insert(0, "task-");
  own->name = name;
}

}  // namespace ez::agents
