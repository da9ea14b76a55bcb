// What an agent wrote where no commit keeps it becomes artifacts.
#include <algorithm>

#include "agents/attempt/attempt.h"
#include "agents/attempt/path_glob.h"
#include "agents/checks/check_text.h"
#include "agents/sandbox/files.h"
#include "agents/workspace/git_diff.h"

namespace ez::agents {
namespace {

constexpr std::string_view kLoosePrefix = "workspace/";
// What tools make again.
constexpr std::string_view kGeneratedFolders[] = {
    ".git", "node_modules", ".venv", "venv", "__pycache__", ".pytest_cache", ".mypy_cache", ".ruff_cache"};

bool is_in_generated_folder(const std::string& path) {
  return std::ranges::any_of(path_parts(path), [](const std::string& part) {
    return std::ranges::count(kGeneratedFolders, part) > 0;
  });
}

// New, changed and removed files, the shallow ones first.
Result<std::vector<std::string>> loose_files_of(const Workspace& place) {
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
  std::erase_if(paths, is_in_generated_folder);
  std::ranges::stable_sort(paths, {}, [](const std::string& path) { return std::ranges::count(path, '/'); });
  return paths;
}

std::string counted_files(const std::vector<std::string>& paths) {
  return std::to_string(paths.size()) + (paths.size() == 1 ? " file" : " files");
}

}  // namespace

void Attempt::keep_loose_files() {
  const WorkspaceMode mode = workspace_->request().mode;
  if (item_.prompt.empty() || mode == WorkspaceMode::kWrite || !looks_at_.empty() || cancel_.cancelled())
    return;
  const auto paths = loose_files_of(*workspace_);
  if (!paths.ok()) return log_.note("the files that it wrote cannot be listed: " + paths.error().message());
  std::vector<std::string> kept, dropped;
  bool may_store = !disk_overrun_;
  for (const std::string& path : *paths) {
    const std::string name = std::string(kLoosePrefix) + path;
    const auto has = [&](const std::string& one) {
      return std::ranges::count(result_.artifacts, one, &protocol::ArtifactRef::name) > 0;
    };
    const bool has_room = result_.artifacts.size() + kept_.size() < protocol::kMaxArtifacts;
    if (has_room && !item_.artifacts.empty() && has(path)) continue;  // the task has asked for it
    if (!may_store || !has_room || has(name) || !protocol::artifact_name_problem(name).empty()) {
      dropped.push_back(path);
      continue;
    }
    const auto file = open_beneath(workspace_->tree(), path);
    const Status stored =
        file.ok() ? add_artifact(name, "/proc/self/fd/" + std::to_string(file->get())) : file.error();
    (stored.ok() ? kept : dropped).push_back(path);
    if (!stored.ok() && stored.error().retry()) may_store = false;  // each further file would wait as long
  }
  const std::string why =
      mode == WorkspaceMode::kNone ? "it has no repository to write to" : "its workspace is only for reading";
  const auto remark = [&](const char* kind, const std::string& text) {
    log_.note(text);
    result_.remarks.push_back({kind, text, {}});
  };
  if (!kept.empty()) {
    remark("files_not_merged", why + ", so nothing was merged; kept as artifacts under " +
                                   std::string(kLoosePrefix) + ": " + counted_files(kept));
  }
  if (!dropped.empty()) {
    std::string names;
    for (std::size_t i = 0; i < dropped.size() && i < checks::kMaxNames; ++i) {
      if (protocol::artifact_name_problem(dropped[i]).empty() && names.size() + dropped[i].size() < 300)
        names += (names.empty() ? ", such as " : ", ") + dropped[i];
    }
    remark("files_dropped", why + "; changes to " + counted_files(dropped) + " were not kept" + names);
  }
}

}  // namespace ez::agents
