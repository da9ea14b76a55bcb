#include "api/handover.h"

#include "api/changes.h"
#include "base/name_list.h"
#include "base/split.h"
#include "base/value_members.h"
#include "config/repository_source.h"
#include "git/workspace/git_lookup.h"
#include "git/workspace/goal_branch.h"
#include "orchestration/goal/goal.h"
#include "orchestration/goal/markdown_lines.h"
#include "project/commit_tree.h"
#include "teamwork/publishing/preview_link.h"

namespace ez::api {
namespace {

// Of `git merge` in the folder for which the run was started. Null: no branch is checked out there.
Result<Value> merge_outlook(const agents::Git& git, const core::Run& run) {
  EZ_ASSIGN(const std::string into, agents::checked_out_branch(git));
  EZ_ASSIGN(const std::string theirs, git.commit_of("HEAD"));
  if (into.empty() || theirs.empty()) return Value();
  const auto outlook = [&](std::string_view state, const std::vector<std::string>& files = {}) {
    return Value(Value::Map{{"into", into}, {"state", state}, {"files", name_values(files)}});
  };
  if (into == run.branch) return outlook("checked_out");
  EZ_ASSIGN(const bool has_work, git.is_ancestor(run.head, theirs));
  if (has_work) return outlook("applied");
  EZ_ASSIGN(const bool is_behind, git.is_ancestor(theirs, run.head));
  if (is_behind) return outlook("fast_forward");
  agents::GitCall call;
  call.git_dir = git.own_dir();
  call.arguments = {"merge-tree", "--write-tree", "--name-only", "--no-messages", "-z", theirs, run.head};
  EZ_ASSIGN(const agents::ProcessOutcome merged, git.run(call));
  const std::vector<std::string> parts = split_ended(merged.out, '\0');  // the tree, then the conflicts
  if (merged.exit_code > 1 || parts.empty()) return Error(Code::GitFailed, "git merge-tree: " + merged.err);
  if (merged.exit_code == 1) return outlook("conflicts", {parts.begin() + 1, parts.end()});
  EZ_ASSIGN(const std::string present, git.text({"rev-parse", theirs + "^{tree}"}));
  return outlook(parts[0] == present ? "applied" : "clean");
}

std::string merge_outlook_text(const Value& merge) {
  const std::string into(merge.string_or("into", ""));
  const std::string_view state = merge.string_or("state", "");
  if (state == "applied") return into + " has this work.";
  if (state == "checked_out") return into + " is checked out; switch to your own branch to merge the work.";
  if (state == "fast_forward") return "The merge is clean: the work has every commit of " + into + ".";
  if (state == "clean")
    return into + " has moved. The merge has no conflict, but no check has run on its result.";
  if (state == "conflicts")
    return into + " has moved, and the merge conflicts in " + name_list(texts_at(merge, "files")) + ".";
  return "It is not known whether the work merges cleanly into your branch.";
}

Value::List handover_notes(const core::Run& run, const Value& facts) {
  Value::List notes;
  if (run.head.empty()) return notes;
  const Value& merge = member_at(facts, "merge");
  notes.emplace_back(merge_outlook_text(merge));
  if (merge.string_or("state", "") == "applied") return notes;
  if (facts.bool_or("branch_is_behind", false))
    notes.emplace_back(run.branch + " lacks the latest work, which is commit " + run.head.substr(0, 12) +
                       ".");
  if (facts.bool_or("branch_has_more", false))
    notes.emplace_back(
        run.branch + " also has commits that the run has not checked; a merge of the branch takes them too.");
  if (!run.goal) return notes;
  for (const orchestration::goals::Source& source : run.goal->sync.sources) {
    if (!source.problem.empty())
      notes.emplace_back("The goal could not take " + source.name + " in: " + source.problem);
  }
  return notes;
}

// The first code block under a heading of the starters.
Value::List readme_commands(const std::string& readme, std::string_view heading) {
  using Kind = orchestration::goals::MarkdownLine::Kind;
  constexpr std::size_t kMaxDeployLines = 12;
  Value::List lines;
  bool is_inside = false;
  for (const orchestration::goals::MarkdownLine& line : orchestration::goals::markdown_lines(readme)) {
    if (line.kind == Kind::kHeading) is_inside = line.body == heading;
    if (is_inside && line.kind == Kind::kClosingFence) break;
    if (is_inside && line.kind == Kind::kCode && lines.size() < kMaxDeployLines)
      lines.emplace_back(orchestration::goals::plain_line(line.text));
  }
  return lines;
}

Result<Value> handover_facts(const Services& services, const core::Run& run) {
  Value view = Value::Map{
      {"has_product", false}, {"branch_is_behind", false}, {"branch_has_more", false}, {"merge", Value()}};
  if (run.head.empty()) return view;
  EZ_ASSIGN(const agents::Git git, open_repository_of(services, run));
  EZ_ASSIGN(const bool has_product, teamwork::has_product(git, run, run.head));
  view.set("has_product", has_product);
  if (has_product) {
    // The first deployment makes the secrets, so its commands are not for a product that may be online.
    const std::string& start = run.start_commit.empty() ? run.base : run.start_commit;
    const bool is_changed =
        !readme_commands(project::text_in_commit(git, start, "README.md"), "Put it online").empty();
    const std::string readme = project::text_in_commit(git, run.head, "README.md");
    view.set("deploy", is_changed ? Value::List() : readme_commands(readme, "Put it online"));
    view.set("update", is_changed ? readme_commands(readme, "Update it") : Value::List());
  }
  if (config::is_mirrored(run.repository)) return view;
  if (run.goal && core::is_terminal(run.state)) EZ_TRY(agents::finish_landing(git, run.branch));
  EZ_ASSIGN(const std::string tip, git.commit_of("refs/heads/" + run.branch));
  view.set("branch_is_behind", tip.empty());
  if (!tip.empty() && tip != run.head) {
    EZ_ASSIGN(const bool has_head, git.is_ancestor(run.head, tip));
    EZ_ASSIGN(const bool is_in_head, git.is_ancestor(tip, run.head));
    view.set("branch_is_behind", !has_head);
    view.set("branch_has_more", !is_in_head);
  }
  EZ_ASSIGN(Value merge, merge_outlook(git, run));
  view.set("merge", std::move(merge));
  return view;
}

}  // namespace

Result<Value> handover_view(const Services& services, const core::Run& run) {
  EZ_ASSIGN(Value view, handover_facts(services, run));
  view.set("notes", handover_notes(run, view));
  return view;
}

}  // namespace ez::api
