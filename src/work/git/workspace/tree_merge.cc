#include "git/workspace/tree_merge.h"

#include <algorithm>

#include "git/workspace/git_diff.h"
#include "git/workspace/squash.h"
#include "protocol/work_item.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxConflictFiles = 40;

void append_bounded(std::string& out, std::string_view more) {
  out.append(more.substr(0, kMaxConflictBytes - std::min(kMaxConflictBytes, out.size())));
}

// The regions between conflict markers of one file.
void append_hunks(std::string& out, const std::string& path, const std::string& content) {
  append_bounded(out, "\n--- " + path + "\n");
  bool inside = false;
  std::size_t at = 0;
  std::size_t line_number = 0;
  while (at < content.size() && out.size() < kMaxConflictBytes) {
    const std::size_t end = std::min(content.find('\n', at), content.size());
    const std::string_view line(content.data() + at, end - at);
    at = end + 1;
    ++line_number;
    if (line.starts_with("<<<<<<< ")) {
      inside = true;
      append_bounded(out, "@@ line " + std::to_string(line_number) + "\n");
    }
    if (inside) {
      append_bounded(out, line.substr(0, line.size() - (line.ends_with('\r') ? 1 : 0)));
      append_bounded(out, "\n");
    }
    if (line.starts_with(">>>>>>> ")) inside = false;
  }
}

void append_all_hunks(const Git& git, const std::string& tree, MergeProblem& problem) {
  const std::vector<MergeFile>& files = problem.files;
  for (std::size_t i = 0;
       i < files.size() && i < kMaxConflictFiles && problem.text.size() < kMaxConflictBytes; ++i) {
    GitCall show;
    show.arguments = {"cat-file", "blob", tree + ":" + files[i].path};
    show.max_output_bytes = kMaxSettledBytes;
    auto blob = git.run(show);
    if (blob.ok() && blob->exit_code == 0) append_hunks(problem.text, files[i].path, blob->out);
  }
}

// "100644 <blob> 2\t<path>": one side of a path that conflicts.
bool take_side(const std::string& part, std::vector<MergeFile>& files) {
  const std::size_t tab = part.find('\t');
  const std::size_t blob = part.find(' ');
  if (tab == std::string::npos || blob == std::string::npos || tab < blob + 3 || part[tab - 2] != ' ')
    return false;
  const int stage = part[tab - 1] - '1';
  if (stage < 0 || stage > 2) return false;
  const std::string path = part.substr(tab + 1);
  if (files.empty() || files.back().path != path) files.push_back({path, {}});
  files.back().sides[static_cast<std::size_t>(stage)] = {part.substr(0, blob),
                                                         part.substr(blob + 1, tab - blob - 3)};
  return true;
}

// Why no resolver may settle it; empty: it may. It takes regular files of which each side has one text or
// none.
std::string why_not_settled(const std::vector<MergeFile>& files) {
  if (files.empty()) return "git names no files that conflict";
  if (files.size() > kMaxSettledFiles)
    return "more than " + std::to_string(kMaxSettledFiles) + " files conflict";
  for (const MergeFile& file : files) {
    for (const MergeSide& side : file.sides) {
      if (!side.mode.empty() && !is_file_mode(side.mode))
        return file.path + " is no regular file on each side";
    }
    if (!protocol::is_safe_path(file.path) || file.path.find('\n') != std::string::npos)
      return "of the name " + file.path;
    if (file.sides[1].mode.empty() && file.sides[2].mode.empty())
      return file.path + " was renamed, or deleted, on both sides";
  }
  return "";
}

bool is_known_kind(const std::string& kind) {
  return kind == "CONFLICT (contents)" || kind == "CONFLICT (binary)" || kind == "CONFLICT (modify/delete)" ||
         kind == "CONFLICT (rename/delete)";
}

// `git merge-tree -z --messages` with conflicts: tree, NUL, each side of each file, NUL, one more NUL, then
// for each message: the number of paths, the paths, a short type, the text, each ended by NUL
// (git-merge-tree(1), "OUTPUT").
MergeProblem problem_of(const std::string& output) {
  const std::vector<std::string> parts = split_zero(output);
  MergeProblem problem;
  problem.tree = parts[0];
  std::size_t at = 1;
  for (; at < parts.size() && !parts[at].empty(); ++at) {
    if (!take_side(parts[at], problem.files)) problem.may_settle = false;
  }
  for (++at; at < parts.size();) {
    std::size_t paths = 0;
    for (const char c : parts[at]) {
      if (c < '0' || c > '9' || paths > 1'000'000) {
        problem.may_settle = false;
        return problem;
      }
      paths = paths * 10 + static_cast<std::size_t>(c - '0');
    }
    if (at + paths + 2 >= parts.size()) break;
    const std::string& kind = parts[at + paths + 1];
    if (kind.starts_with("CONFLICT")) {
      append_bounded(problem.text, parts[at + paths + 2]);
      if (!is_known_kind(kind)) problem.may_settle = false;
    }
    at += paths + 3;
  }
  const std::vector<MergeFile>& files = problem.files;
  if (problem.text.empty()) problem.text = "conflict";
  problem.why_not = why_not_settled(files);
  if (!problem.may_settle && problem.why_not.empty()) problem.why_not = "it is a conflict of an unusual kind";
  problem.may_settle = problem.why_not.empty();
  for (const MergeFile& file : files) problem.allowed.push_back(file.path);
  std::sort(problem.allowed.begin(), problem.allowed.end());
  return problem;
}

// The .gitattributes files of a commit, and nothing else, laid out in an empty folder: they say how paths
// merge (binary, union).
Result<GitCall> attribute_view(const Git& git, const std::string& commit, const std::string& home,
                               const std::string& tree) {
  GitCall view;
  view.index_file = home + "/index";
  view.work_tree = tree;

  view.arguments = {"ls-files", "-z", "--with-tree=" + commit, "--", ":(glob)**/.gitattributes"};
  EZ_ASSIGN(const std::string names, git.text(view));
  if (!names.empty()) {
    view.arguments = {"read-tree", commit};
    EZ_TRY(git.text(view));
    view.arguments = {"checkout-index", "-z", "--stdin", "--quiet"};
    view.input = names;
    EZ_TRY(git.text(view));
    view.input.clear();
  }
  return view;
}

Result<bool> has_merge_attribute(const Git& git, GitCall view, const std::vector<MergeFile>& files) {
  view.arguments = {"check-attr", "-z", "--stdin", "merge"};
  for (const MergeFile& file : files) view.input.append(file.path).push_back('\0');
  EZ_ASSIGN(const std::string listed, git.text(view));
  const std::vector<std::string> parts = split_zero(listed);  // path, attribute, value
  for (std::size_t at = 2; at < parts.size(); at += 3) {
    if (parts[at] != "unspecified" && parts[at] != "set" && parts[at] != "text") return true;
  }
  return false;
}

// The server's message ends with the task's name; where that is only its id, an agent's own subject says
// more.
std::string merge_subject(const Git& git, const MergeRequest& change) {
  const std::string& message = change.message;
  if (message.empty()) return "Merge task " + change.task + " of run " + change.run;
  const std::string id = change.task.substr(0, change.task.find('.'));
  if (!change.by_agent || !message.ends_with(": " + id)) return message;
  const auto subject =
      git.text({"log", "--max-count=1", "--format=%s", "--end-of-options", change.commit, "--"});
  return subject.ok() ? message.substr(0, message.size() - id.size()) + *subject : message;
}

}  // namespace

Result<MergeProblem> TreeMerger::merge(const std::string& ours, const std::string& theirs) {
  if (!view_) {
    EZ_ASSIGN(view_, attribute_view(git_, ours, home_, tree_));
  }
  GitCall call = *view_;
  call.arguments = {"-c", kPlainTrees, "merge-tree", "--write-tree", "--messages", "-z", ours, theirs};
  EZ_ASSIGN(const ProcessOutcome merged, git_.run(call));
  const std::string tree = merged.out.substr(0, merged.out.find('\0'));
  if ((merged.exit_code != 0 && merged.exit_code != 1) || tree.empty())
    return Error(Code::GitFailed, "git merge-tree " + ours + " " + theirs + ": " + merged.err);
  MergeProblem problem = merged.exit_code == 1 ? problem_of(merged.out) : MergeProblem();
  problem.tree = tree;
  problem.ours = ours;
  problem.theirs = theirs;
  problem.may_settle = problem.may_settle && !merged.cut;
  if (problem.may_settle && !problem.files.empty()) {
    EZ_ASSIGN(problem.has_merge_attribute, has_merge_attribute(git_, *view_, problem.files));
  }
  return problem;
}

Status TreeMerger::add_hunks(MergeProblem& problem) {
  // People also read what both sides began with; the files that a resolver edits keep two sides.
  GitCall call = view_.value_or(GitCall());
  call.arguments = {
      "-c", "merge.conflictStyle=diff3", "merge-tree", "--write-tree", "-z", problem.ours, problem.theirs};
  EZ_ASSIGN(const ProcessOutcome with_base, git_.run(call));
  const std::string tree = with_base.out.substr(0, with_base.out.find('\0'));
  append_all_hunks(git_, with_base.exit_code == 1 ? tree : problem.tree, problem);
  return {};
}

Status TreeMerger::forget_attributes() {
  if (!view_) return {};
  view_.reset();
  EZ_TRY(remove_tree(tree_));
  return make_folders(tree_);
}

Result<std::string> commit_merge(const Git& git, const MergeRequest& change, const std::string& before,
                                 const std::string& tree) {
  std::string message;
  if (change.of_goal && !change.of_people) {
    EZ_ASSIGN(message, squash_message(git, change.commit));
  }
  const bool squashes = !message.empty();
  GitCall write;
  write.arguments = {"commit-tree", tree, "-F", "-", "-p", before};
  if (!squashes) {
    message = merge_subject(git, change);
    std::ranges::replace(message, '\n', ' ');
    write.arguments.insert(write.arguments.end(), {"-p", change.commit});
  }
  write.input = message + "\n\nEz-Run: " + change.run + "\nEz-Task: " + change.task +
                "\nEz-Attempt: " + std::to_string(change.attempt) + "\n" + created_trailer(change.origin());
  if (squashes) write.input += "Ez-Work: " + change.commit + "\n";
  if (change.of_people) write.input += "Ez-Sync: true\n";
  return git.text(write);
}

}  // namespace ez::agents
