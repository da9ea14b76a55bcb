#include "git/workspace/changes.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/read_integer.h"
#include "base/split.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxListBytes = 16 << 20;
constexpr std::chrono::milliseconds kPatience{30'000};
constexpr std::string_view kSection = "diff --git ";

// Files from this size on are compared as bytes, not as lines.
GitCall diff_call(std::vector<std::string> options, const std::string& from, const std::string& to) {
  GitCall call;
  call.arguments = {"-c",
                    "core.bigFileThreshold=8m",
                    "diff",
                    "--no-color",
                    "--no-ext-diff",
                    "--no-textconv",
                    "--ignore-submodules=none",
                    "--submodule=short",
                    "--find-renames"};
  call.arguments.insert(call.arguments.end(), options.begin(), options.end());
  call.arguments.insert(call.arguments.end(), {from, to});
  call.timeout = kPatience;
  return call;
}

// Of `git diff --raw --numstat -z`: first ":modes names status" NUL path [NUL path] for each file, then
// "added TAB removed TAB path" NUL, where a renamed file has an empty path and two more.
std::vector<FileChange> files_of(std::string_view text) {
  std::vector<FileChange> files;
  while (text.starts_with(':')) {
    const std::string head(take_until(text, '\0'));
    FileChange file;
    file.status = head[head.rfind(' ') + 1];
    const auto words = split_between(head, ' ');
    if (file.status != 'A' && words.size() > 3) file.old_blob = words[2];
    if (file.status != 'D' && words.size() > 3) file.blob = words[3];
    file.path = take_until(text, '\0');
    if (file.status == 'R' || file.status == 'C')
      file.old_path = std::exchange(file.path, take_until(text, '\0'));
    files.push_back(std::move(file));
  }
  for (FileChange& file : files) {
    const std::string added(take_until(text, '\t'));
    const std::string removed(take_until(text, '\t'));
    file.binary = added == "-";
    file.added = leading_integer<std::int64_t>(added);
    file.removed = leading_integer<std::int64_t>(removed);
    if (take_until(text, '\0').empty()) {
      take_until(text, '\0');
      take_until(text, '\0');
    }
  }
  return files;
}

Result<ProcessOutcome> run_diff(const Git& git, const GitCall& call) {
  EZ_ASSIGN(ProcessOutcome outcome, git.run(call));
  if (outcome.exit_code != 0) return Error(Code::GitFailed, "git diff: " + outcome.err.substr(0, 512));
  return outcome;
}

// The next file's part of a patch. Lines of a file begin with a blank, + or -, so the mark cannot be in one.
std::string_view take_section(std::string_view& patch) {
  const std::string next = "\n" + std::string(kSection);
  const std::size_t end = patch.find(next);
  const std::string_view section = patch.substr(0, end == std::string_view::npos ? patch.size() : end + 1);
  patch.remove_prefix(section.size());
  return section;
}

// Without the lines that name the file.
std::string hunks_of(std::string_view section) {
  const std::size_t at = section.find("\n@@ ");
  return at == std::string_view::npos ? std::string() : std::string(section.substr(at + 1));
}

}  // namespace

Result<Changes> read_changes(const Git& git, const std::string& from, const std::string& to,
                             std::optional<std::size_t> only) {
  GitCall list = diff_call({only ? "--raw" : "--patch-with-raw", "--no-abbrev", "--numstat", "-z"}, from, to);
  list.max_output_bytes = kMaxListBytes + kMaxPatchesBytes;
  EZ_ASSIGN(ProcessOutcome outcome, run_diff(git, list));
  // An empty entry ends the list, and the patches follow.
  const std::size_t list_end = outcome.out.find(std::string(2, '\0'));
  const std::size_t list_bytes = list_end == std::string::npos ? outcome.out.size() : list_end + 1;
  if (list_bytes > kMaxListBytes) return Error(Code::GitFailed, "git diff: more output than expected");
  Changes out;
  out.files = files_of(outcome.out.substr(0, list_bytes));
  outcome.out.erase(0, list_bytes + 1);
  outcome.cut = outcome.cut || outcome.out.size() > kMaxPatchesBytes;
  outcome.out.resize(std::min(outcome.out.size(), kMaxPatchesBytes));
  if (only) {
    GitCall patches = diff_call({"--patch"}, from, to);
    if (*only >= out.files.size()) return Error(Code::InvalidArgument, "no such file was changed");
    FileChange file = std::move(out.files[*only]);
    out.files.clear();
    patches.arguments.insert(patches.arguments.begin(), "--literal-pathspecs");
    patches.arguments.insert(patches.arguments.end(), {"--", file.path});
    if (!file.old_path.empty()) patches.arguments.push_back(file.old_path);
    patches.max_output_bytes = kMaxOnePatchBytes;
    EZ_ASSIGN(outcome, run_diff(git, patches));
    out.files.push_back(std::move(file));
  }
  for (const FileChange& file : out.files) {
    out.added += file.added;
    out.removed += file.removed;
  }
  if (out.files.size() > kMaxChangedFiles) {
    out.more = out.files.size() - kMaxChangedFiles;
    out.files.resize(kMaxChangedFiles);
  }
  std::string_view rest = outcome.out;
  for (FileChange& file : out.files) {
    if (rest.empty()) break;
    std::string hunks = hunks_of(take_section(rest));
    // A file that became a link or the other way round is deleted and made.
    if (file.status == 'T') hunks += hunks_of(take_section(rest));
    if (outcome.cut && rest.empty()) break;  // its end may be missing
    if (only || hunks.size() <= kMaxPatchBytes) file.patch = std::move(hunks);
  }
  return out;
}

}  // namespace ez::agents
