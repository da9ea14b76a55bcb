#include "git/workspace/squash.h"

#include "base/split.h"

namespace ez::agents {
namespace {

Result<std::string> commit_fields(const Git& git, const std::string& commit, std::string_view format) {
  return git.text(
      {"log", "--max-count=1", "--format=" + std::string(format), "--end-of-options", commit, "--"});
}

}  // namespace

Result<std::string> squash_message(const Git& git, const std::string& work) {
  EZ_ASSIGN(const std::string text, commit_fields(git, work, "%ce%n%B"));
  std::string_view message = text;
  if (take_until(message, '\n') != kGitEmail) return std::string();
  const std::size_t end = message.rfind(kSquashMark);
  return std::string(message.substr(0, end == std::string_view::npos ? 0 : end));
}

Result<std::string> landed_work(const Git& git, const std::string& commit) {
  EZ_ASSIGN(const std::string sides, commit_fields(git, commit, kSidesFormat));
  const std::vector<std::string> ids = split_ended(sides, ' ');
  return ids.size() == 2 && is_object_id(ids[1]) ? ids[1] : "";
}

Result<std::string> find_squashed(const Git& git, const std::string& work, const std::string& head) {
  return git.text({"rev-list", "--max-count=1", "--ignore-missing", "--grep=^Ez-Work: " + work + "$", head,
                   "^" + work, "--"});
}

Result<bool> has_landed_in(const Git& git, const std::string& work, const std::string& head) {
  EZ_ASSIGN(const std::string squashed, find_squashed(git, work, head));
  return squashed.empty() ? git.is_ancestor(work, head) : Result<bool>(true);
}

Result<std::string> as_merge_commit(const Git& git, const std::string& commit) {
  EZ_ASSIGN(const std::string work,
            commit_fields(git, commit, kSidesFormat.substr(kSidesFormat.find(' ') + 1)));
  if (!is_object_id(work)) return commit;
  return git.text(
      {"commit-tree", commit + "^{tree}", "-p", commit + "^1", "-p", work, "-m", "Merge the work"});
}

void drop_squashed_branches(const Git& git, const std::vector<std::string>& branches, const std::string& head,
                            const FileLock& lock) {
  for (const std::string& branch : branches) {
    const auto work = git.commit_of("refs/heads/" + branch);
    if (!work.ok() || work->empty()) continue;
    const auto squashed = find_squashed(git, *work, head);
    const auto where = git.checked_out_at(branch, lock);
    if (squashed.ok() && !squashed->empty() && where.ok() && where->empty())
      (void)git.move_branch(branch, "", *work, "ez: its work has landed", lock);
  }
}

}  // namespace ez::agents
