#include "api/handover.h"

#include "api/changes.h"
#include "base/name_list.h"
#include "base/split.h"
#include "config/repository_source.h"
#include "teamwork/publishing/preview_link.h"

namespace ez::api {
namespace {

// Of `git merge` in the folder for which the run was started. Null: no branch is checked out there.
Result<Value> merge_outlook(const agents::Git& git, const core::Run& run) {
  agents::GitCall call;
  call.git_dir = git.own_dir();
  call.arguments = {"branch", "--show-current"};
  EZ_ASSIGN(const std::string into, git.text(call));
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
  call.arguments = {"merge-tree", "--write-tree", "--name-only", "--no-messages", "-z", theirs, run.head};
  EZ_ASSIGN(const agents::ProcessOutcome merged, git.run(call));
  const std::vector<std::string> parts = split_ended(merged.out, '\0');  // the tree, then the conflicts
  if (merged.exit_code > 1 || parts.empty()) return Error(Code::GitFailed, "git merge-tree: " + merged.err);
  if (merged.exit_code == 1) return outlook("conflicts", {parts.begin() + 1, parts.end()});
  EZ_ASSIGN(const std::string present, git.text({"rev-parse", theirs + "^{tree}"}));
  return outlook(parts[0] == present ? "applied" : "clean");
}

}  // namespace

Result<Value> handover_view(const Services& services, const core::Run& run) {
  Value view = Value::Map{{"has_product", false}, {"merge", Value()}};
  if (run.head.empty()) return view;
  EZ_ASSIGN(const agents::Git git, open_repository_of(services, run));
  EZ_ASSIGN(const bool has_product, teamwork::has_product(git, run, run.head));
  view.set("has_product", has_product);
  if (config::is_mirrored(run.repository)) return view;
  EZ_ASSIGN(Value merge, merge_outlook(git, run));
  view.set("merge", std::move(merge));
  return view;
}

}  // namespace ez::api
