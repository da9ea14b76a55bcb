#include "evaluation/trees.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "checks/reading/inline_tests.h"
#include "checks/reading/test_reader.h"
#include "checks/reading/work_changes.h"
#include "git/mirror/bare.h"
#include "git/workspace/linked_content.h"
#include "orchestration/file/environment.h"
#include "project/commit_tree.h"
#include "project/runnable.h"
#include "sandbox/files.h"

namespace ez::evaluation {
namespace {

namespace checks = agents::checks;
using agents::Change;
using agents::Git;
using agents::GitCall;
using checks::FileRole;

Result<std::string> environment_entry(const Git& git, const std::string& commit) {
  return git.text({"ls-tree", "-z", commit, "--", std::string(orchestration::kEnvironmentFile)});
}

std::string later_entry(const Change& change) {
  const std::string object = change.new_mode.empty() ? "0 " + std::string(change.old_blob.size(), '0')
                                                     : change.new_mode + " " + change.new_blob;
  return object + "\t" + change.path + '\0';
}

// A pack that is not thin has no delta against an object outside of it.
Status copy_objects(const Git& from, const std::vector<std::string>& revisions, const Git& to) {
  GitCall call;
  call.arguments = {"pack-objects", "--revs", "--quiet", to.common_dir() + "/objects/pack/pack"};
  call.input = agents::join_lines(revisions);
  EZ_TRY(from.text(call));
  return {};
}

// Index entries that put the later tests into sources that have tests inside.
Result<std::string> inline_test_entries(const Git& git, const checks::ProtectedPaths& paths,
                                        const std::string& later, std::vector<Change> sources) {
  std::vector<checks::FileVersions> versions;
  for (const Change& file : sources) {
    versions.push_back({file.path,
                        {agents::is_file_mode(file.old_mode) ? file.old_blob : std::string(),
                         agents::is_file_mode(file.new_mode) ? file.new_blob : std::string()}});
  }
  EZ_ASSIGN(const auto read, checks::read_tests(git, paths, later, versions, 2));
  if (!read) return Error(Code::PayloadTooLarge, "the change is too large to find its tests");
  std::string entries;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const checks::TestFile& own = (*read)[0][i];
    const checks::TestFile& hidden = (*read)[1][i];
    if (hidden.text.empty()) continue;
    if (hidden.host == checks::TestHost::kSource) {
      if (own.text.empty() || hidden.outline.regions.empty()) continue;
      GitCall store;
      store.arguments = {"hash-object", "-w", "--stdin"};
      store.input = checks::with_later_tests(own, hidden);
      sources[i].new_mode = sources[i].old_mode;
      EZ_ASSIGN(sources[i].new_blob, git.text(store));
    }
    entries += later_entry(sources[i]);
  }
  return entries;
}

// Whether the later version of a build file names a new test that the earlier one would not run.
Result<bool> names_new_test(const Git& git, const checks::ProtectedPaths& paths, const Change& file,
                            const std::vector<Change>& differences) {
  if (paths.role_of(file.path) != FileRole::kBuild || !agents::is_file_mode(file.old_mode) ||
      !agents::is_file_mode(file.new_mode))
    return false;
  EZ_ASSIGN(const std::string earlier, git.text({"cat-file", "blob", file.old_blob}));
  EZ_ASSIGN(const std::string later, git.text({"cat-file", "blob", file.new_blob}));
  const auto is_new = [&](const std::string& name) {
    return later.find(name) != std::string::npos && earlier.find(name) == std::string::npos;
  };
  return std::ranges::any_of(differences, [&](const Change& test) {
    return paths.role_of(test.path) == FileRole::kTest &&
           (is_new(test.path) || is_new(std::filesystem::path(test.path).stem().string()));
  });
}

}  // namespace

Result<Trees> Trees::open(const Git& source, const std::string& folder) {
  EZ_ASSIGN(const std::string head, source.commit_of("HEAD"));
  EZ_ASSIGN(Git scratch, agents::open_bare(folder, head, false));
  std::set<std::string> stores = agents::module_stores(source, head);
  stores.insert(source.common_dir() + "/objects");
  EZ_TRY(agents::write_git_file(scratch, "objects/info/alternates",
                                agents::join_lines({stores.begin(), stores.end()})));
  if (agents::keeps_large_files(source)) {
    EZ_TRY(scratch.text({"config", "lfs.storage", agents::large_files_folder(source)}));
    EZ_ASSIGN(scratch, Git::open_dir(folder));
  }
  Trees trees(source, std::move(scratch), head);
  EZ_ASSIGN(trees.environment_entry_, environment_entry(source, head));
  return trees;
}

Result<std::string> Trees::edited(const std::string& commit, const std::string& entries) const {
  std::string tree = commit + "^{tree}";
  if (!entries.empty()) {
    const agents::TemporaryFolder folder("history");
    if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder for an index");
    GitCall call;
    call.index_file = folder.path() + "/index";
    call.work_tree = folder.path();
    call.arguments = {"read-tree", commit};
    EZ_TRY(scratch_.text(call));
    call.arguments = {"update-index", "-z", "--index-info"};
    call.input = entries;
    EZ_TRY(scratch_.text(call));
    call.input.clear();
    call.arguments = {"write-tree"};
    EZ_ASSIGN(tree, scratch_.text(call));
  }
  GitCall store;
  store.arguments = {"commit-tree", tree, "-m", "Import the project"};
  store.environment = {"GIT_AUTHOR_DATE=2000-01-01T00:00:00Z", "GIT_COMMITTER_DATE=2000-01-01T00:00:00Z"};
  return scratch_.text(store);
}

Result<std::string> Trees::snapshot(const std::string& commit) const {
  if (environment_entry_.empty()) return edited(commit, "");
  EZ_ASSIGN(const std::string own, environment_entry(scratch_, commit));
  return edited(commit, own.empty() ? environment_entry_ : "");
}

Result<std::vector<project::Project>> Trees::project_at(const std::string& commit) const {
  EZ_ASSIGN(const project::FileTree tree, project::commit_tree(scratch_, commit));
  std::vector<project::Project> ways = project::plainer_checks(tree);
  ways.insert(ways.begin(), project::look_at_project(tree));
  if (auto described = project::described_project(tree); described.ok())
    ways.insert(ways.begin(), std::move(*described));
  return ways;
}

Result<std::string> Trees::with_hidden_tests(const TaskTrees& task, const std::string& work,
                                             const std::string& verify) const {
  const checks::ProtectedPaths paths({}, verify, "");
  // The work keeps its new dependencies, and the names of its new sources in build files.
  EZ_ASSIGN(const auto changes, checks::WorkChanges::read(scratch_, paths, task.before, work));
  const std::vector<std::string> kept = changes.paths([](const checks::WorkFile& file) {
    return !file.guarded && file.role != FileRole::kSource && file.role != FileRole::kTest;
  });
  EZ_ASSIGN(const std::vector<Change> differences, agents::diff_trees(scratch_, work, task.after));
  std::string entries;
  std::vector<Change> sources;
  for (const Change& file : differences) {
    if (paths.role_of(file.path) != FileRole::kSource) {
      EZ_ASSIGN(const bool is_needed, names_new_test(scratch_, paths, file, differences));
      if (is_needed || std::ranges::count(kept, file.path) == 0) entries += later_entry(file);
    } else if (checks::may_hold_tests(paths, file.path)) {
      sources.push_back(file);
    }
  }
  EZ_ASSIGN(const std::string inside, inline_test_entries(scratch_, paths, task.after, std::move(sources)));
  return edited(work, entries + inside);
}

Result<Git> Trees::isolate(const std::string& commit, const std::string& folder) const {
  EZ_ASSIGN(Git git, agents::open_bare(folder, commit, false));
  EZ_TRY(send(commit, git));
  EZ_TRY(agents::write_git_file(git, "refs/heads/main", commit + "\n"));
  EZ_TRY(agents::write_git_file(git, "HEAD", "ref: refs/heads/main\n"));
  return git;
}

Status Trees::send(const std::string& commit, const Git& to) const {
  std::vector<std::string> revisions{commit};
  for (const agents::KeptModule& inner : agents::kept_modules(scratch_, commit))
    revisions.insert(revisions.begin(), {"--shallow " + inner.commit, inner.commit});
  EZ_TRY(copy_objects(scratch_, revisions, to));
  if (!agents::keeps_large_files(scratch_)) return {};
  EZ_ASSIGN(const agents::LinkedContent linked, agents::find_linked(scratch_, "", commit));
  for (const std::string& id : linked.large) {
    if (!agents::has_large_file(scratch_, id) || agents::has_large_file(to, id)) continue;
    const std::string path = agents::large_file_path(scratch_, id);
    EZ_ASSIGN(const UniqueFd file, agents::open_beneath(path.substr(0, path.rfind('/')), id));
    EZ_TRY(agents::keep_large_file(to, id, file.get()));
  }
  return {};
}

Status Trees::receive(const Git& from, const std::string& commit, const std::string& base) const {
  return copy_objects(from, {commit, "^" + base}, scratch_);
}

}  // namespace ez::evaluation
