#include "workplace/job/artifacts.h"

#include <sys/stat.h>

#include <algorithm>
#include <map>

#include "base/json.h"
#include "base/path_glob.h"
#include "protocol/artifact_size.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

using protocol::kMaxArtifacts;

Error invalid(const std::string& what) { return Error(Code::ArtifactInvalid, what); }

// A name in quotes, with control characters and what is not UTF-8 made visible.
std::string shown(const std::string& name) {
  std::string out;
  append_json_string(out, name.size() > 200 ? name.substr(0, 200) + "…" : name);
  return out;
}

Status take(const std::string& folder, const std::string& name, ArtifactPort& port,
            std::map<std::string, protocol::ArtifactRef>& taken) {
  if (taken.contains(name)) return {};
  if (taken.size() >= kMaxArtifacts)
    return invalid("more than " + std::to_string(kMaxArtifacts) + " artifacts");
  if (const std::string problem = protocol::artifact_name_problem(name); !problem.empty())
    return invalid("the name of the file " + shown(name) + " " + problem + "; call it something else");
  auto file = open_beneath(folder, name);
  if (!file.ok()) return invalid(file.error().message());
  struct stat about {};
  if (::fstat(file->get(), &about) == 0 && about.st_size > protocol::kLargestArtifactBytes) {
    return Error(Code::PayloadTooLarge,
                 "the artifact " + shown(name) + " has " + std::to_string(about.st_size) +
                     " bytes; the limit is " + std::to_string(protocol::kLargestArtifactBytes),
                 "Compress or split the file.");
  }
  // By descriptor, so that exactly the checked file is read.
  auto stored = port.store("/proc/self/fd/" + std::to_string(file->get()));
  if (!stored.ok()) return stored.error().in("artifact " + name);
  stored->name = name;
  taken[name] = std::move(*stored);
  return {};
}

Status fetch_to(ArtifactPort& port, const std::string& sha256, const std::string& folder,
                const std::string& name, mode_t mode) {
  if (!protocol::is_safe_path(name)) return invalid("\"" + name + "\" is not a usable name");
  const std::string path = folder + "/" + name;
  EZ_TRY(make_folders(path.substr(0, path.rfind('/'))));
  EZ_TRY(port.fetch(sha256, path));
  if (::chmod(path.c_str(), mode) != 0) return Error(Code::IoFailed, "mode of " + path);
  return {};
}

}  // namespace

Result<std::vector<protocol::ArtifactRef>> collect_artifacts(const std::string& folder,
                                                             const std::string& tree,
                                                             const std::vector<std::string>& globs,
                                                             ArtifactPort& port) {
  std::map<std::string, protocol::ArtifactRef> taken;
  const FileList given = list_files(folder, kMaxArtifacts);
  if (!given.refused.empty())
    return invalid(shown("$EZ_ARTIFACTS/" + given.refused[0]) + " is not a regular file");
  if (!given.complete)
    return invalid("more than " + std::to_string(kMaxArtifacts) + " files in $EZ_ARTIFACTS, or too deep");
  for (const std::string& name : given.files) EZ_TRY(take(folder, name, port, taken));
  if (!globs.empty()) {
    std::vector<std::vector<std::string>> patterns;
    for (const std::string& glob : globs) patterns.push_back(path_parts(glob));
    const FileList all = list_files(tree, kMaxTreeFiles);
    if (!all.complete)
      return invalid("more than " + std::to_string(kMaxTreeFiles) + " files in the workspace, or too deep");
    const auto wanted = [&](const std::string& path) {
      const std::vector<std::string> parts = path_parts(path);
      return parts[0] != ".git" && std::any_of(patterns.begin(), patterns.end(), [&](const auto& pattern) {
               return matches_parts(pattern, parts);
             });
    };
    for (const std::string& path : all.refused) {
      if (wanted(path)) return invalid(path + " is not a regular file");
    }
    for (const std::string& path : all.files) {
      if (wanted(path)) EZ_TRY(take(tree, path, port, taken));
    }
  }
  std::vector<protocol::ArtifactRef> list;
  for (auto& [name, artifact] : taken) list.push_back(std::move(artifact));
  return list;
}

Result<protocol::ArtifactRef> store_artifact(const std::string& name, const std::string& path,
                                             ArtifactPort& port) {
  auto stored = port.store(path);
  if (!stored.ok()) return stored.error().in("artifact " + name);
  stored->name = name;
  return stored;
}

Status fetch_dependencies(const protocol::WorkItem& item, const std::string& folder, ArtifactPort& port) {
  for (const auto& [task, dependency] : item.dependencies) {
    for (const protocol::ArtifactRef& artifact : dependency.artifacts) {
      EZ_TRY(fetch_to(port, artifact.sha256, folder + "/" + task, artifact.name, 0444));
    }
  }
  return {};
}

Status fetch_files(const protocol::WorkItem& item, const std::string& folder, ArtifactPort& port) {
  for (const protocol::WorkflowFile& file : item.files)
    EZ_TRY(fetch_to(port, file.sha256, folder, file.path, file.mode & 0555));
  return {};
}

}  // namespace ez::agents
