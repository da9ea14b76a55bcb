#include "jobs/own_filters.h"

#include <set>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/split.h"
#include "checks/reading/tree_edits.h"
#include "git/workspace/filtered_files.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/three_way.h"
#include "jobs/own_git.h"
#include "sandbox/files.h"

namespace ez::jobs {
namespace {

Result<std::string> cleaned_blob(const agents::Git& git, const agents::Change& change,
                                 const std::string& filter) {
  const agents::TemporaryFolder folder("filter");
  if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  // Their files lack the rule if the work brings it.
  const std::string rule = folder.path() + "/attributes";
  EZ_TRY(agents::write_file(rule, "* filter=" + filter + "\n"));
  OwnGitCall clean{.arguments = {"hash-object", "-w", "--stdin", "--path=" + change.path},
                   .settings = {"core.attributesFile=" + rule}};
  EZ_ASSIGN(clean.input, own_git(git.top(), {{"cat-file", "blob", change.new_blob}}));
  EZ_ASSIGN(const std::string blob, own_git(git.top(), clean));
  return std::string(strip(blob));
}

// The blobs of the commit that have passed a filter. An agent may move or copy one.
Result<std::set<std::string>> cleaned_blobs_of(const agents::Git& git, const std::string& commit) {
  EZ_ASSIGN(const std::string listed, own_git(git.top(), {{"ls-tree", "-r", "-z", commit}}));
  std::vector<std::string> blobs, paths;
  for (std::string_view entry : split_ended<std::string_view>(listed, '\0')) {
    const std::string_view facts = take_until(entry, '\t');  // mode, type, id
    blobs.emplace_back(facts.substr(facts.rfind(' ') + 1));
    paths.emplace_back(entry);
  }
  EZ_ASSIGN(const auto filters, agents::filters_of(git, paths, {commit}));
  std::set<std::string> cleaned;
  for (std::size_t i = 0; i < paths.size(); ++i) {
    if (filters.contains(paths[i])) cleaned.insert(blobs[i]);
  }
  return cleaned;
}

// `tree`, with the files filtered in which it differs from the commit `from`.
Result<std::string> filtered_tree(const agents::Git& git, const std::string& from, const std::string& tree) {
  EZ_ASSIGN(std::vector<agents::Change> changes, agents::diff_trees(git, from, tree));
  std::erase_if(changes, [](const agents::Change& change) { return !agents::is_file_mode(change.new_mode); });
  std::vector<std::string> paths;
  for (const agents::Change& change : changes) paths.push_back(change.path);
  EZ_ASSIGN(const auto filters, agents::filters_of(git, paths, {from, tree}));
  if (filters.empty()) return tree;
  EZ_ASSIGN(const std::set<std::string> cleaned, cleaned_blobs_of(git, from));
  std::string entries;
  for (const agents::Change& change : changes) {
    const auto filter = filters.find(change.path);
    if (filter == filters.end() || cleaned.contains(change.new_blob)) continue;
    EZ_ASSIGN(const std::string blob, cleaned_blob(git, change, filter->second));
    if (blob != change.new_blob)
      entries += agents::checks::index_entry(tree, change.new_mode, blob, change.path);
  }
  if (entries.empty()) return tree;
  EZ_ASSIGN(const std::string commit, agents::checks::edited_commit(git, tree, from, std::move(entries)));
  return agents::tree_of(git, commit);
}

}  // namespace

Status pass_filters(const agents::Git& git, CheckoutUpdate& update) {
  for (PlannedCommit& commit : update.commits) {
    if (!commit.merges.empty()) {
      EZ_ASSIGN(const auto plain, agents::plainly_committed(git, update.from, commit.merges));
      if (!plain.empty())
        return Error(Code::RepositoryInvalid,
                     "its commits have " + name_list(plain) + " in plain form, without your git filter",
                     "`ez apply --squash` makes one commit, with that filter.");
    }
    if (!commit.existing.empty()) return {};
    EZ_ASSIGN(commit.tree, filtered_tree(git, update.from, commit.tree));
  }
  const std::string planned = update.to;
  EZ_ASSIGN(update.to,
            update.commits.empty() ? filtered_tree(git, update.from, planned) : update.commits.back().tree);
  if (update.files && update.to != planned) {
    EZ_ASSIGN(update.files->to, filtered_tree(git, update.from, update.files->to));
  }
  return {};
}

}  // namespace ez::jobs
