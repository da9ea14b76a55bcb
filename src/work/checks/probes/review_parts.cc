#include "checks/probes/review_parts.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/display_text.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "checks/reading/check_text.h"
#include "checks/reading/file_groups.h"
#include "checks/reading/reformatted.h"
#include "checks/trials/changed_programs.h"
#include "orchestration/goal/goal.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxReviewParts = 3;
constexpr std::size_t kMaxReviewPartBytes = 48 * 1024;
constexpr std::size_t kMaxSampleBytes = 32 * 1024;
constexpr std::size_t kMaxSearchedNames = 12;
constexpr std::size_t kMaxCallersOfName = 12;
constexpr std::size_t kMaxCallersBytes = 4 * 1024;

bool is_mere_document(std::string_view path) {
  return languages::is_prose(path) || group_of(path) == FileGroup::kDocs;
}

// A file that fits into no part goes on in the next. False: there is no room for all of it.
bool add_to_parts(std::vector<ReviewPart>& parts, const FileChange& file, std::string_view patch,
                  std::size_t room) {
  const std::string heading =
      "--- " + (file.old_path.empty() ? "" : file.old_path + " -> ") + file.path + "\n";
  do {
    std::string_view piece = patch.substr(0, room);
    if (piece.size() < patch.size()) piece = piece.substr(0, piece.rfind('\n') + 1);
    if (piece.empty() && !patch.empty()) return false;
    auto part = std::ranges::find_if(
        parts, [&](const ReviewPart& one) { return one.diff.size() + piece.size() <= room; });
    if (part == parts.end() && parts.size() == kMaxReviewParts) return false;
    if (part == parts.end()) part = parts.emplace(part);
    part->diff += shortened(heading + std::string(piece), 2 * room);
    if (!part->diff.ends_with('\n')) part->diff += '\n';
    part->files.push_back(file.path);
    patch.remove_prefix(piece.size());
  } while (!patch.empty());
  return true;
}

void keep_sample(std::vector<FileChange>& files) {
  std::multimap<std::pair<bool, std::string>, FileChange> drawn;
  for (FileChange& file : files) {
    std::pair key(file.status == 'M' && languages::is_program(file.path), sha256_hex(file.path));
    drawn.emplace(std::move(key), std::move(file));
  }
  files.clear();
  std::size_t room = kMaxSampleBytes;
  for (auto& [key, file] : drawn) {
    const std::size_t bytes = file.path.size() + (file.patch ? file.patch->size() : room);
    if (bytes > room && !files.empty()) continue;
    room -= std::min(room, bytes);
    files.push_back(std::move(file));
  }
}

std::set<std::string> changed_functions(const Git& git, const std::vector<FileChange>& files) {
  std::vector<ChangedProgram> programs;
  for (const FileChange& file : files) {
    if (programs.size() == kMaxSearchedNames) break;
    if (auto program = read_changed_program(git, file)) programs.push_back(std::move(*program));
  }
  const HunkSet set(std::move(programs));
  std::set<std::string> names;
  for (const CodeHunk& hunk : set.hunks()) {
    const std::string name = hunk.function.substr(hunk.function.find_last_of(".:") + 1);
    if (!name.empty() && names.size() < kMaxSearchedNames) names.insert(name);
  }
  return names;
}

// Empty for a name that is too common to tell anything.
std::string lines_that_use(const Git& git, const ProtectedPaths& paths, const std::string& commit,
                           const std::string& name) {
  const Result<std::string> found = git.text({"grep", "-nwIF", "-e", name, commit, "--"});
  if (!found.ok()) return "";
  std::string out;
  std::size_t count = 0;
  for (std::string_view line : lines_of(*found)) {
    line.remove_prefix(std::min(line.size(), commit.size() + 1));
    const std::string_view path = line.substr(0, line.find(':'));
    if (!languages::is_program(path) || paths.role_of(path) != FileRole::kSource) continue;
    if (++count > 3 * kMaxCallersOfName) return "";
    if (count <= kMaxCallersOfName) out += clipped(printable(line), 160) + "\n";
  }
  return count > 1 ? out : "";  // one is its definition
}

}  // namespace

bool affects_behaviour(const WorkFile& file) {
  if (file.role == FileRole::kSource) return !is_mere_document(file.path) && !file.changes_only_tests;
  return file.role != FileRole::kTest && file.role != FileRole::kGenerated;
}

Result<ReviewParts> review_parts(const Git& git, const ProtectedPaths& paths, const WorkChanges& changes,
                                 ReviewSize size) {
  const bool large = size == ReviewSize::kLarge;
  const auto is_read = [large](const WorkFile& file) {
    if (large && file.path == orchestration::goals::kDesignPath) return true;  // it has to stay true
    if (file.role == FileRole::kSource) return !is_mere_document(file.path);
    return file.role != FileRole::kLock && file.role != FileRole::kGenerated;
  };
  const auto rank = [&](const FileChange& file) {
    const FileRole role = paths.role_of(file.path);
    return role == FileRole::kTest                                         ? 2
           : role == FileRole::kSource && languages::is_program(file.path) ? 0
                                                                           : 1;
  };
  ReviewParts out;
  out.parts.emplace_back();
  out.others = changes.paths(std::not_fn(is_read));
  const std::vector<std::string> wanted = changes.paths(is_read);
  std::set<std::string> unread(wanted.begin(), wanted.end());
  EZ_ASSIGN(Changes all, read_changes(git, changes.base(), changes.work()));
  std::ranges::stable_sort(all.files, {}, rank);
  out.wanted = unread.size();
  if (size == ReviewSize::kSample) {
    EZ_ASSIGN(const std::set<std::string> reformatted, reformatted_files(git, all));
    for (const std::string& path : reformatted) out.wanted -= unread.erase(path);
    std::erase_if(all.files, [&](const FileChange& file) { return !unread.contains(file.path); });
    keep_sample(all.files);
  }
  for (const FileChange& file : all.files) {
    if (!unread.contains(file.path) || (!file.binary && !file.patch)) continue;
    if (!add_to_parts(out.parts, file, file.binary ? "(binary)\n" : *file.patch,
                      kMaxReviewPartBytes * (large ? 2 : 1)))
      continue;
    unread.erase(file.path);
    if (file.status == 'R') unread.erase(file.old_path);
  }
  out.unread.assign(unread.begin(), unread.end());
  for (ReviewPart& part : out.parts) {
    std::vector<FileChange> programs;
    std::ranges::copy_if(all.files, std::back_inserter(programs), [&](const FileChange& file) {
      return file.status != 'A' && std::ranges::count(part.files, file.path) > 0 && rank(file) == 0;
    });
    for (const std::string& name : changed_functions(git, programs))
      part.callers += lines_that_use(git, paths, changes.work(), name);
    part.callers = shortened(part.callers, kMaxCallersBytes);
  }
  return out;
}

}  // namespace ez::agents::checks
