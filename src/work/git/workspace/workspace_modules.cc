// Submodules of a workspace: filled from what the repository has, because ez asks no other machine.
//
// A clone keeps the repositories of its submodules in <git directory>/modules/<name>. Where the commit that
// the tree names is there, its files are laid out like those of the tree; they have no .git, and an index of
// their own beside the workspace tells later what a task changed in them (workspace_commit.cc).
#include <sys/stat.h>

#include <algorithm>
#include <map>

#include "git/workspace/git_diff.h"
#include "git/workspace/linked_content.h"
#include "git/workspace/object_cache.h"
#include "git/workspace/workspace.h"
#include "git/workspace/workspace_parts.h"
#include "protocol/work_item.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

// The commits that a tree names as submodules: path → commit. Folders are listed, files are not.
Result<std::map<std::string, std::string>> links_of(const Git& git, const std::string& commit) {
  EZ_ASSIGN(const std::string top, top_entries(git, commit));
  if (top.find(" tree ") == top.npos && top.find(" commit ") == top.npos)
    return std::map<std::string, std::string>();
  GitCall call;
  call.arguments = {"ls-tree", "-r", "-d", "-z", "--full-tree", commit};
  call.max_output_bytes = 256 * 1024 * 1024;
  EZ_ASSIGN(const std::string out, text_about_objects(git, call, {commit}));
  std::map<std::string, std::string> links;
  for (const std::string& line : split_zero(out)) {  // "160000 commit <id>\t<path>"
    const std::size_t tab = line.find('\t');
    if (!line.starts_with(kModuleMode) || tab == std::string::npos) continue;
    const std::size_t blank = line.rfind(' ', tab);
    links[line.substr(tab + 1)] = line.substr(blank + 1, tab - blank - 1);
  }
  return links;
}

// The names under which a clone keeps them, as the tree's .gitmodules says: path → name.
std::map<std::string, std::string> names_of(const Git& git, const std::string& commit) {
  std::map<std::string, std::string> names;
  GitCall call;
  call.arguments = {"config", "--blob",       commit + ":.gitmodules",  "--no-includes",
                    "--null", "--get-regexp", "^submodule\\..*\\.path$"};
  const auto found = git.run(call);
  if (!found.ok() || found->exit_code != 0) return names;
  constexpr std::size_t kBefore = std::string_view("submodule.").size(),
                        kAfter = std::string_view(".path").size();
  for (const std::string& entry : split_zero(found->out)) {
    const std::size_t end = entry.find('\n');
    if (end == std::string::npos || end < kBefore + kAfter) continue;
    const std::string name = entry.substr(kBefore, end - kBefore - kAfter);
    // The file is anybody's: a name with ".." would lead elsewhere.
    if (protocol::is_safe_path(name)) names[entry.substr(end + 1)] = name;
  }
  return names;
}

// Its repository, if this one has it, with that commit.
std::optional<Git> repository_of(const Git& git, const std::string& path, const std::string& name,
                                 const std::string& commit) {
  std::vector<std::string> places;
  if (!name.empty()) places = {git.own_dir() + "/modules/" + name, git.common_dir() + "/modules/" + name};
  // As older gits left them, and whoever cloned one into its place by hand.
  if (!git.top().empty()) places.push_back(git.top() + "/" + path);
  for (const std::string& place : places) {
    struct stat info {};
    const bool kept = place != git.top() + "/" + path;
    if (::stat((place + (kept ? "/HEAD" : "/.git")).c_str(), &info) != 0) continue;
    auto opened = kept ? Git::open_dir(place) : Git::open(place);
    if (!opened.ok() || opened->common_dir() == git.common_dir()) continue;
    const auto there = opened->commit_of(commit);
    if (there.ok() && *there == commit) return std::move(*opened);
  }
  if (!git.top().empty()) return std::nullopt;
  const auto own = git.commit_of(commit);  // mirrors and caches have them among their own objects
  return own.ok() && *own == commit ? std::optional(git) : std::nullopt;
}

void find_modules(const Git& git, const std::string& commit, const std::string& prefix, int depth,
                  std::vector<WorkspaceModule>& out) {
  const auto links = links_of(git, commit);
  if (!links.ok() || links->empty()) return;
  const std::map<std::string, std::string> names = names_of(git, commit);
  for (const auto& [path, at] : *links) {
    if (out.size() >= kMaxModules || !protocol::is_safe_path(path)) return;
    const auto name = names.find(path);
    out.push_back({prefix + path, at,
                   repository_of(git, path, name == names.end() ? std::string() : name->second, at),
                   depth > 0});
    if (out.back().git && depth < kMaxModuleDepth) {
      const Git inner = *out.back().git;
      find_modules(inner, at, prefix + path + "/", depth + 1, out);
    }
  }
}

}  // namespace

std::vector<KeptModule> kept_modules(const Git& git, const std::string& commit) {
  std::vector<WorkspaceModule> modules;
  find_modules(git, commit, "", 0, modules);
  std::vector<KeptModule> kept;
  for (const WorkspaceModule& one : modules) {
    if (one.git) kept.push_back({*one.git, one.path, one.commit});
  }
  return kept;
}

std::set<std::string> module_stores(const Git& git, const std::string& commit) {
  std::set<std::string> stores;
  for (const KeptModule& one : kept_modules(git, commit)) {
    if (one.git.common_dir() != git.common_dir()) stores.insert(one.git.common_dir() + "/objects");
  }
  return stores;
}

GitCall module_call(const Workspace& workspace, std::size_t number) {
  GitCall call = workspace.git_call();
  call.git_dir.clear();  // the submodule's own
  call.work_tree += "/" + workspace.modules()[number].path;
  call.index_file = workspace.root() + "/module-" + std::to_string(number) + ".index";
  return call;
}

Status WorkspaceManager::fill_modules(Workspace& workspace) const {
  workspace.modules_.clear();
  if (workspace.ground_) {  // looking for them reads every folder of the commit
    const auto known = read_file(workspace.ground_->folder() + "/without-modules", workspace.start_.size());
    if (known.ok() && *known == workspace.start_) return {};
  }
  find_modules(*workspace.git_, workspace.start_, "", 0, workspace.modules_);
  for (std::size_t i = 0; i < workspace.modules_.size(); ++i) {
    WorkspaceModule& module = workspace.modules_[i];
    const std::string folder = workspace.tree() + "/" + module.path;
    EZ_TRY(make_folders(folder));
    std::string why = "the repository does not have its commit " + module.commit.substr(0, 12);
    if (module.git) {
      GitCall call = module_call(workspace, i);
      EZ_TRY(remove_tree(call.index_file));
      call.arguments = {"read-tree", "--reset", "-u", module.commit};
      const auto filled = module.git->text(call);
      if (filled.ok()) {
        EZ_TRY(fill_module_large(workspace, i, workspace.notes_));
        continue;
      }
      why = filled.error().message();
      module.git.reset();
      EZ_TRY(remove_tree(folder));
      EZ_TRY(make_folders(folder));
    }
    const std::string& top = workspace.git_->top();
    workspace.notes_.push_back("the submodule " + module.path + " is empty: " + why + " (git" +
                               (top.empty() ? "" : " -C " + top) +
                               " submodule update --init --recursive fetches it)");
  }
  return {};
}

// Before a workspace is used again: nothing of one run is there for the next.
Status WorkspaceManager::empty_modules(Workspace& workspace) const {
  for (std::size_t i = 0; i < workspace.modules_.size(); ++i) {
    EZ_TRY(remove_tree(workspace.tree() + "/" + workspace.modules_[i].path));
    EZ_TRY(remove_tree(module_call(workspace, i).index_file));
  }
  for (const WorkspaceModule& module : workspace.modules_) {
    const std::string folder = workspace.tree() + "/" + module.path;
    if (!module.inner) EZ_TRY(make_folders(folder));
  }
  workspace.modules_.clear();
  return {};
}

}  // namespace ez::agents
