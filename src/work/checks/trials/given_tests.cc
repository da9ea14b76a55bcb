#include "checks/trials/given_tests.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/re2_text.h"
#include "base/utf8.h"
#include "base/value_members.h"
#include "checks/reading/check_text.h"
#include "checks/reading/tree_edits.h"
#include "checks/run/clean_check.h"
#include "orchestration/goal/access.h"
#include "orchestration/goal/test_files.h"
#include "sandbox/files.h"
#include "workplace/job/tree_secrets.h"

namespace ez::agents::checks {
namespace {

struct TreeEntry {
  std::string mode, blob;  // empty: it is absent
};

Result<TreeEntry> tree_entry(const Git& git, const std::string& commit, const std::string& path) {
  EZ_ASSIGN(const std::string line, git.text({"--literal-pathspecs", "ls-tree", commit, "--", path}));
  const std::vector<std::string_view> words = words_of(line, " \t");
  return words.size() < 3 ? TreeEntry() : TreeEntry{std::string(words[0]), std::string(words[2])};
}

// `blobs`: ours, the base, and theirs, which wins a conflict.
Result<std::string> merged_test_blob(const Git& git, const std::vector<std::string>& blobs) {
  const TemporaryFolder folder("tests");
  if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder to merge a test in");
  GitCall merge;
  merge.arguments = {"merge-file", "--stdout", "--theirs"};
  for (const std::string& blob : blobs) {
    EZ_ASSIGN(const std::string text, blob_text(git, std::string(kRegularMode), blob));
    merge.arguments.push_back(folder.path() + "/" + blob);
    EZ_TRY(write_file(merge.arguments.back(), text));
  }
  EZ_ASSIGN(ProcessOutcome merged, git.run(merge));
  if (!merged.succeeded() || merged.cut) return blobs.back();
  return stored_blob(git, std::move(merged.out));
}

Result<std::string> given_blob(const Git& git, const std::string& commit, const Value& file) {
  const std::string path(file.string_or("path", ""));
  const Value::List& versions = list_at(file, "versions");
  EZ_ASSIGN(const std::string given, stored_blob(git, std::string(file.string_or("text", ""))));
  EZ_ASSIGN(const TreeEntry now, tree_entry(git, commit, path));
  if (!is_file_mode(now.mode) || std::ranges::count(versions, Value(now.blob)) != 0) return given;
  EZ_ASSIGN(const std::string history, git.text({"--literal-pathspecs", "log", "--format=", "--raw",
                                                 "--no-abbrev", "--max-count=200", commit, "--", path}));
  const auto base = std::find_if(versions.rbegin(), versions.rend(), [&](const Value& version) {
    return version.is_string() && contains(history, " " + version.as_string() + " ");
  });
  if (base == versions.rend()) return given;
  return merged_test_blob(git, {now.blob, base->as_string(), given});
}

// Writers may also change settings and manifests, which tasks have to be free to extend.
bool is_given_test(const Value& given, const ProtectedPaths& paths, const std::string& path) {
  const auto lists = [&](std::string_view key) {
    return std::ranges::count(list_at(given, key), Value(path)) != 0;
  };
  if (orchestration::goals::is_access_file(path))
    return std::ranges::count(list_at(given, "tests"), Value(orchestration::goals::kAccessFixture)) != 0;
  return (lists("tests") || lists("fixtures")) && paths.role_of(path) == FileRole::kTest;
}

Result<std::string> texts_of_given_tests(const Git& git, const std::string& commit, const Value& given) {
  GitCall call;
  call.arguments = {"cat-file", "--batch"};
  for (const Value& path : list_at(given, "tests")) {
    if (path.is_string()) call.input += commit + ":" + path.as_string() + "\n";
  }
  EZ_ASSIGN(ProcessOutcome read, git.run(call));
  return std::move(read.out);
}

Status move_working_tree(const Workspace& workspace, const std::string& from, const std::string& to,
                         const std::string& staged) {
  const Git& git = *workspace.git();
  EZ_TRY(git.text(workspace.git_call({"read-tree", "--reset", from})));
  EZ_TRY(git.run(workspace.git_call({"update-index", "-q", "--refresh"})));
  EZ_TRY(git.text(workspace.git_call({"read-tree", "--reset", "-u", from, to})));
  EZ_TRY(git.text(workspace.git_call({"read-tree", "--reset", staged})));
  return {};
}

Result<std::string> present_work(const Workplace& place) {
  EZ_TRY(keep_secrets_out(place.workspace(), place.job().secrets));
  EZ_ASSIGN(const Commit snapshot, place.job().host.workspaces.snapshot(place.workspace()));
  return snapshot.id.empty() ? place.workspace().start() : snapshot.id;
}

// A resumed writer may have edited the files of an earlier one.
Result<std::string> with_writers_edits(const Workplace& place, const std::string& base,
                                       const std::string& laid) {
  if (place.item().goal->role != protocol::GoalRole::kTests) return laid;
  const Git& git = *place.workspace().git();
  EZ_ASSIGN(const std::string work, present_work(place));
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, base, work));
  std::string entries;
  for (const Change& change : changes) {
    if (!is_supplied(*place.item().goal, change))
      entries += index_entry(base, change.new_mode, change.new_blob, change.path);
  }
  return edited_commit(git, laid, laid, std::move(entries));
}

}  // namespace

bool is_supplied(const protocol::GoalWork& goal, const Change& change) {
  return std::ranges::any_of(list_at(goal.test_files, "lay"), [&](const Value& file) {
    if (file.string_or("path", "") != change.path) return false;
    return change.new_mode.empty()
               ? file.string_or("mode", "").empty()
               : std::ranges::count(list_at(file, "versions"), Value(change.new_blob)) != 0;
  });
}

Result<std::string> with_given_tests(const Git& git, const std::string& commit,
                                     const protocol::GoalWork& goal) {
  std::string entries;
  for (const Value& file : list_at(goal.test_files, "lay")) {
    EZ_ASSIGN(const std::string blob, given_blob(git, commit, file));
    entries += index_entry(commit, std::string(file.string_or("mode", "")), blob,
                           std::string(file.string_or("path", "")));
  }
  return edited_commit(git, commit, commit, std::move(entries));
}

Result<std::string> lay_given_tests(const Workplace& place, const std::string& base) {
  const Git& git = *place.workspace().git();
  const protocol::GoalWork& goal = *place.item().goal;
  EZ_ASSIGN(const std::string laid, with_given_tests(git, base, goal));
  if (laid == base) return base;
  const ProtectedPaths paths = protected_paths_of(place.item());
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, base, laid));
  std::string entries;
  for (const Change& change : changes) {
    if (goal.role == protocol::GoalRole::kWork && is_given_test(goal.test_files, paths, change.path))
      entries += index_entry(base, change.new_mode, change.new_blob, change.path);
  }
  EZ_ASSIGN(const std::string staged, edited_commit(git, base, base, std::move(entries)));
  EZ_ASSIGN(const std::string shown, with_writers_edits(place, base, laid));
  EZ_TRY(move_working_tree(place.workspace(), base, shown, staged));
  return laid;
}

Result<std::vector<std::string>> restore_given_tests(const Workplace& place, const std::string& base) {
  const Value& given = place.item().goal->test_files;
  std::vector<std::string> restored;
  if (given.is_null()) return restored;
  const Workspace& workspace = place.workspace();
  const Git& git = *workspace.git();
  const ProtectedPaths paths = protected_paths_of(place.item());
  EZ_ASSIGN(const std::string work, present_work(place));
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, base, work));
  EZ_ASSIGN(const std::string tests, texts_of_given_tests(git, base, given));
  std::string entries;
  for (const Change& change : changes) {
    const bool is_used = !change.old_mode.empty() && paths.role_of(change.path) == FileRole::kTest &&
                         mentions_file(tests, change.path);
    if (!is_used && !is_given_test(given, paths, change.path)) continue;
    entries += index_entry(base, change.old_mode, change.old_blob, change.path);
    restored.push_back(change.path);
  }
  if (restored.empty()) return restored;
  EZ_ASSIGN(const std::string kept, edited_commit(git, work, workspace.start(), std::move(entries)));
  EZ_TRY(move_working_tree(workspace, work, kept, base));
  return restored;
}

Result<Value> test_file_value(const Git& git, const std::string& start, const std::string& commit,
                              const std::string& path) {
  EZ_ASSIGN(const TreeEntry now, tree_entry(git, commit, path));
  EZ_ASSIGN(const TreeEntry before, tree_entry(git, start, path));
  EZ_ASSIGN(std::string text, blob_text(git, now.mode, now.blob));
  const bool is_text =
      is_file_mode(now.mode) && text != now.blob && is_utf8(text) && text.find('\0') == std::string::npos;
  if (!orchestration::goals::can_be_test_path(path) || (!now.mode.empty() && !is_text))
    return Error(Code::CheckRefused,
                 path + " is not kept: tests and fixtures are plain UTF-8 files outside of .ez");
  return Value(Value::Map{{"path", path},
                          {"text", std::move(text)},
                          {"mode", now.mode},
                          {"blob", now.blob},
                          {"base", before.blob}});
}

bool mentions_file(std::string_view text, std::string_view path) {
  const std::string_view name = file_name(path);
  const std::string stem = RE2::QuoteMeta(re2_text(name.substr(0, name.rfind('.'))));
  const RE2 import(R"((?m)["']\.\.?/(?:[\w.-]+/)*)" + stem +
                   R"((?:\.\w+)?["']|^\s*(?:lazy|from|import|use|mod|require\w*) [^\n{]*\b)" + stem +
                   R"(\b)");
  return !stem.empty() && RE2::PartialMatch(re2_text(text), import);
}

}  // namespace ez::agents::checks
