#include "worker/steps/dependency_remarks.h"

#include <algorithm>

#include "base/display_text.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "git/workspace/git_diff.h"
#include "languages/dependencies.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxReadManifests = 200;

languages::Dependencies dependencies_of_blob(const Git& git, const std::string& path, std::string_view mode,
                                             const std::string& blob) {
  if (!is_file_mode(mode)) return {};
  const Result<std::string> text = git.text({"cat-file", "blob", blob});
  return text.ok() ? languages::dependencies_in(path, *text) : languages::Dependencies();
}

struct NamedPackages {
  std::set<std::string> packages;
  std::set<std::string> files;

  void add(std::string name, const std::string& version, const std::string& file) {
    if (!version.empty()) name.append(" ").append(version);
    packages.insert(printable(name));
    if (files.size() < protocol::kMaxRemarkFiles) files.insert(file);
  }

  void report(const char* kind, const char* title, std::vector<Remark>& out) const {
    if (packages.empty()) return;
    const std::string text = title + name_list({packages.begin(), packages.end()});
    out.push_back({kind, shortened(text, protocol::kMaxRemarkBytes - 100), {files.begin(), files.end()}});
  }
};

}  // namespace

std::vector<Remark> remarks_on_dependencies(const Git& git, const std::string& before,
                                            const std::string& after) {
  auto changes = diff_trees(git, before, after);
  if (!changes.ok()) return {};
  std::erase_if(*changes, [](const Change& change) { return !languages::lists_dependencies(change.path); });
  changes->resize(std::min(changes->size(), kMaxReadManifests));
  languages::Dependencies earlier;  // of all files, because a package that moves between them is not new
  for (const Change& change : *changes) {
    for (const auto& [name, versions] :
         dependencies_of_blob(git, change.path, change.old_mode, change.old_blob))
      earlier[name].insert(versions.begin(), versions.end());
  }
  NamedPackages added, changed;
  for (const Change& change : *changes) {
    for (const auto& [name, versions] :
         dependencies_of_blob(git, change.path, change.new_mode, change.new_blob)) {
      const auto known = earlier.find(name);
      for (const std::string& version : versions) {
        if (known == earlier.end()) {
          added.add(name, version, change.path);
        } else if (!known->second.contains(version)) {
          changed.add(name, version, change.path);
        }
      }
    }
  }
  std::vector<Remark> out;
  added.report("dependencies_added", "new dependencies: ", out);
  changed.report("dependencies_changed", "changed dependencies: ", out);
  return out;
}

}  // namespace ez::agents
