#include "worker/steps/follow_up.h"

#include "base/name_list.h"
#include "base/split.h"
#include "base/value_members.h"
#include "prompts/prompts.h"
#include "runners/conversation/earlier_work.h"

namespace ez::agents {

const Value& follow_up_of(const protocol::WorkItem& item) {
  return member_at(item.conversation, "follow_up");
}

bool only_goes_on(const Value& follow_up) { return follow_up.bool_or("goes_on", false); }

bool asks_nothing_new(const Value& follow_up) {
  return only_goes_on(follow_up) && follow_up.string_or("findings", "").empty() &&
         list_at(follow_up, "conflicts").empty() && follow_up.string_or("conflicting", "").empty();
}

void take_late_work(const Workspace& workspace, const Value& work, Value& follow_up) {
  const std::string commit(work.string_or("commit", "")), parent(follow_up.string_or("parent", ""));
  if (!is_object_id(commit) || work.string_or("base", "") != workspace.start()) return;
  const Result<bool> has_all =
      workspace.git()->is_ancestor(parent.empty() ? workspace.start() : parent, commit);
  if (has_all.ok() && *has_all) follow_up.set("commit", commit);
}

Result<std::string> lay_earlier_work(const Workspace& workspace, const Value& follow_up) {
  const auto conflicts = restore_what_applies(workspace, follow_up);
  if (!conflicts.ok()) return conflicts.error().in("the earlier work cannot be restored");
  const std::string_view commit = follow_up.string_or("commit", "").substr(0, 12);
  std::vector<std::string> words;
  if (!commit.empty()) words.push_back(prompts::text("follow-up/work-is-there"));
  if (!follow_up.string_or("parent", "").empty() &&
      (member_at(follow_up, "parent") == member_at(follow_up, "commit") ||
       !list_at(follow_up, "conflicts").empty()))
    words.push_back(prompts::text("follow-up/summary"));
  if (follow_up.bool_or("new_commits", false)) words.push_back(prompts::text("follow-up/new-commits"));
  if (follow_up.bool_or("taken", false)) words.push_back(prompts::text("follow-up/taken"));
  if (const std::vector<std::string> marked = texts_at(follow_up, "conflicts"); !marked.empty()) {
    const std::string_view original = follow_up.string_or("original", "").substr(0, 12);
    words.push_back(commit.empty() ? prompts::text("follow-up/not-there", {{"commit", original}})
                                   : prompts::text("follow-up/resolve",
                                                   {{"files", name_list(marked)}, {"commit", original}}));
  }
  if (!conflicts->empty())
    words.push_back(
        prompts::text("agent/restored-in-part", {{"files", name_list(*conflicts)}, {"commit", commit}}));
  if (const std::string_view other = follow_up.string_or("conflicting", ""); !other.empty())
    words.push_back(prompts::text("follow-up/not-there", {{"commit", other.substr(0, 12)}}));
  return join_texts(words, " ");
}

Result<std::string> continue_history(const Git& git, const Value& follow_up, const std::string& start,
                                     const std::string& branch, const Commit& made) {
  const std::string parent(follow_up.string_or("parent", ""));
  if (!is_object_id(parent)) return made.id;
  EZ_ASSIGN(const bool is_merged, git.is_ancestor(parent, start));
  if (is_merged) return made.id;
  EZ_ASSIGN(const bool has_start, git.is_ancestor(start, parent));
  EZ_ASSIGN(const std::string earlier_tree, git.text({"rev-parse", parent + "^{tree}"}));
  std::string commit = parent;
  if (!has_start || earlier_tree != made.tree) {
    GitCall call;
    call.arguments = {"commit-tree", made.tree, "-F", "-", "-p", parent};
    if (!has_start) call.arguments.insert(call.arguments.end(), {"-p", start});
    EZ_ASSIGN(call.input, git.text({"log", "-1", "--format=%B", made.id, "--"}));
    EZ_ASSIGN(commit, git.text(call));
  }
  EZ_ASSIGN(const FileLock lock, git.lock_branches(std::chrono::minutes(1)));
  EZ_ASSIGN(const bool moved, git.move_branch(branch, commit, made.id, "ez: follows the earlier work", lock));
  if (!moved) return Error(Code::GitFailed, "the branch " + branch + " was moved by somebody else");
  return commit;
}

}  // namespace ez::agents
