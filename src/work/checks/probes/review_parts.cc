#include "checks/probes/review_parts.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/sha256.h"
#include "base/shortened.h"
#include "checks/probes/callers.h"
#include "checks/reading/check_text.h"
#include "checks/reading/file_groups.h"
#include "checks/reading/reformatted.h"
#include "checks/reading/tree_edits.h"
#include "languages/syntax/same_syntax.h"
#include "languages/syntax/syntax.h"
#include "orchestration/goal/goal.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxReviewParts = 10;
constexpr std::size_t kMaxReviewPartBytes = 48 * 1024;
constexpr std::size_t kMaxSampleBytes = 32 * 1024;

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

}  // namespace

bool affects_behaviour(const WorkFile& file) {
  if (file.role == FileRole::kSource) return !is_mere_document(file.path) && !file.changes_only_tests;
  return file.role != FileRole::kTest && file.role != FileRole::kGenerated;
}

bool changes_behaviour(const Git& git, const WorkChanges& changes) {
  return std::ranges::any_of(changes.files(), [&](const WorkFile& file) {
    if (!affects_behaviour(file)) return false;
    if (file.old_mode != file.new_mode) return true;
    const auto before = blob_text(git, file.old_mode, file.old_blob),
               after = blob_text(git, file.new_mode, file.new_blob);
    return !is_file_mode(file.new_mode) || !before.ok() || !after.ok() || *after == file.new_blob ||
           !languages::has_same_code(file.path, *before, *after);
  });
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
    part.callers = functions_and_callers(git, paths, changes.work(), programs);
  }
  return out;
}

}  // namespace ez::agents::checks
