#include "runners/programs/agent_leaves.h"

#include <fnmatch.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "sandbox/files.h"

namespace ez::agents {

std::set<std::string> find_leaves(const std::string& tree, const std::vector<std::string>& globs) {
  std::set<std::string> names;
  if (globs.empty()) return names;
  std::error_code failed;
  for (const auto& entry : std::filesystem::directory_iterator(tree, failed)) {
    const std::string name = entry.path().filename().string();
    for (const std::string& glob : globs) {
      if (::fnmatch(glob.c_str(), name.c_str(), 0) == 0) names.insert(name);
    }
  }
  return names;
}

void remove_leaves(const std::string& tree, const std::vector<std::string>& globs,
                   const std::set<std::string>& before, AttemptLog& log) {
  for (const std::string& name : find_leaves(tree, globs)) {
    if (before.contains(name)) continue;
    const std::string path = tree + "/" + name;
    // A link is removed, not followed.
    struct stat info {};
    if (::lstat(path.c_str(), &info) == 0 && !S_ISDIR(info.st_mode) && ::unlink(path.c_str()) == 0) continue;
    if (const Status gone = remove_tree(path); !gone.ok())
      log.note(name + " of the agent stays: " + gone.error().to_string());
  }
}

}  // namespace ez::agents
