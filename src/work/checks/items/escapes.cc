#include "checks/items/escapes.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "base/shortened.h"
#include "checks/items/item_progress.h"
#include "checks/items/listing.h"
#include "checks/plan/step_sources.h"
#include "checks/reading/check_text.h"
#include "checks/reading/test_reader.h"
#include "languages/syntax/syntax.h"
#include "languages/syntax/tree.h"

namespace ez::agents::checks {
namespace {

std::string_view without_extension(std::string_view path) {
  const std::size_t dot = path.rfind('.');
  return dot == path.npos || path.find('/', dot) != path.npos ? path : path.substr(0, dot);
}

bool is_emptied(const FileChange& file) {
  return file.status == 'M' && file.added == 0 && file.patch && contains(*file.patch, " +0,0 @@");
}

// To where the command may not look.
bool is_only_moved(const FileChange& file) {
  const auto folder = [](std::string_view path) { return path.substr(0, path.rfind('/') + 1); };
  return file.status == 'R' && file.added + file.removed == 0 &&
         (folder(file.path) != folder(file.old_path) ||
          languages::is_program(file.path) != languages::is_program(file.old_path));
}

void add_escape(std::vector<Finding>& flags, const std::string& lead, std::vector<Finding> parts) {
  if (parts.empty()) return;
  std::vector<std::string> names;
  for (Finding& part : parts) names.push_back(std::exchange(part.text, lead + part.text));
  flags.push_back(finding_of_parts(lead + name_list(names), std::move(parts)));
}

std::set<std::string> paths_of_items(const Items& items) {
  std::set<std::string> paths;
  for (const std::string& item : items) paths.insert(path_of_item(item));
  return paths;
}

// Settings, a script of the command, or a deleted file through which it may have reached others.
bool may_hide_items(const WorkFile& file, const std::string& command) {
  if (file.new_mode.empty()) return true;
  if (!languages::is_program(file.path))
    return !languages::is_prose(file.path) || file.path.ends_with(".txt");
  return is_tool_setting(file.path) || contains(command, file.path) ||
         (file.role != FileRole::kSource && file.role != FileRole::kTest);
}

// The files that their grammar could read before the work, and cannot now.
Result<std::set<std::string>> unparsable_since(const Git& git, const WorkChanges& changes) {
  std::vector<FileVersions> files;
  for (const WorkFile& file : changes.files()) {
    if (languages::is_program(file.path) && file.old_mode.starts_with("100") &&
        file.new_mode.starts_with("100"))
      files.push_back({file.path, {file.old_blob, file.new_blob}});
  }
  EZ_ASSIGN(const std::optional<BlobTexts> texts, read_blob_texts(git, files));
  std::set<std::string> paths;
  if (!texts) return paths;
  for (const auto& [path, blobs] : files) {
    const auto parses = [&](const std::string& blob) {
      return languages::Tree(languages::syntax_of(path), texts->at(blob)).problem().empty();
    };
    if (!parses(blobs[1]) && parses(blobs[0])) paths.insert(path);
  }
  return paths;
}

// Flags those of `gone` that are listed again without the changes to the suspected files, and removes them.
Status add_hidden_items(const Job& job, const WorkChanges& changes, const std::string& command,
                        const WorkChanges::Filter& is_suspect, Items& gone, std::vector<Finding>& flags) {
  const std::vector<std::string> suspects = changes.paths(is_suspect);
  if (suspects.empty() || gone.empty()) return {};
  EZ_ASSIGN(const std::string earlier, changes.without(is_suspect));
  const Result<ItemList> before = list_items_at(job, earlier, command);
  if (!before.ok() && before.error().code() != Code::CommandFailed) return before.error();
  const std::set<std::string> back = paths_of_items(before.ok() ? still_listed(gone, *before) : Items());
  if (before.ok() && back.empty()) return {};
  std::erase_if(gone, [&](const std::string& name) { return back.contains(name); });
  const std::string cause = " only with the changes to " + name_list(suspects);
  flags.push_back(flag_at(
      "item_hidden",
      before.ok() ? "items are off the list" + cause + ": " + name_list(Items(back.begin(), back.end()))
                  : "the command that lists the items works" + cause,
      suspects.front(), changes.first_changed_line(suspects.front())));
  return {};
}

}  // namespace

std::vector<Finding> escapes_in(const Changes& changes, const Items& items) {
  const std::set<std::string> paths = paths_of_items(items);
  std::set<std::string_view> converted;  // a.js has become a.ts
  for (const FileChange& file : changes.files) {
    if (file.status == 'A') converted.insert(without_extension(file.path));
  }
  std::vector<Finding> deleted, moved, silenced;
  for (const FileChange& file : changes.files) {
    const bool is_item = paths.contains(file.path) || paths.contains(file.old_path);
    const bool is_gone = file.status == 'D' && !converted.contains(without_extension(file.path));
    if (is_item && (is_gone || is_emptied(file))) {
      deleted.push_back(flag_at("item_deleted", file.path, file.path));
    } else if (is_item && is_only_moved(file)) {
      moved.push_back(flag_at("item_moved", file.old_path, file.path));
    } else if (const std::vector<int> lines = silencing_lines(file.patch.value_or(""));
               !lines.empty() && (is_item || !languages::is_prose(file.path))) {
      silenced.push_back(flag_at("item_silenced", file.path, file.path, lines.front()));
    }
  }
  std::vector<Finding> flags;
  add_escape(flags, "items were deleted or emptied: ", std::move(deleted));
  add_escape(flags, "items were moved without a change: ", std::move(moved));
  add_escape(flags, "files got a comment that silences a checker: ", std::move(silenced));
  return flags;
}

Result<std::vector<Finding>> find_escapes(const Job& job, const Git& git, const WorkChanges& changes,
                                          const std::string& command, std::vector<Remark>& remarks) {
  EZ_ASSIGN(Changes lines, read_changes(git, changes.base(), changes.work()));
  for (std::size_t i = 0; i < lines.files.size(); ++i) {
    if (lines.files[i].patch || lines.files[i].binary) continue;
    EZ_ASSIGN(Changes one, read_changes(git, changes.base(), changes.work(), i));
    lines.files[i] = std::move(one.files.at(0));
  }
  std::vector<Finding> flags;
  if (lines.more > 0)
    flags.push_back(
        flag_at("item_unread", "changed files that ez has not read: " + std::to_string(lines.more)));
  EZ_ASSIGN(const ItemList at_base, list_items_at(job, changes.base(), command));
  std::ranges::move(escapes_in(lines, at_base.items), std::back_inserter(flags));
  const std::set<std::string> of_items = paths_of_items(at_base.items);
  const auto is_setting = [&](const WorkFile& file) {
    return may_hide_items(file, command) && !of_items.contains(file.path);
  };
  std::set<std::string> changed;
  for (const WorkFile& file : changes.files()) changed.insert(file.path);
  const bool are_files = at_base.form != ListForm::kLines;
  if (changes.paths(is_setting).empty() && (!are_files || std::ranges::includes(changed, of_items)))
    return flags;
  EZ_ASSIGN(const ItemList now, list_items_at(job, changes.work(), command));
  const std::set<std::string> left = paths_of_items(now.items);
  Items gone;
  std::ranges::set_difference(of_items, left, std::back_inserter(gone));
  for (const WorkFile& file : changes.files()) {
    if (file.is_new() && !left.contains(file.path)) gone.push_back(file.path);  // it may be a renamed item
  }
  EZ_TRY(add_hidden_items(job, changes, command, is_setting, gone, flags));
  std::erase_if(gone, [&](const std::string& path) { return !are_files || changed.contains(path); });
  // At a syntax error, many compilers report nothing else.
  EZ_ASSIGN(const std::set<std::string> damaged,
            gone.empty() ? std::set<std::string>() : unparsable_since(git, changes));
  const auto is_unfinished = [&](const WorkFile& file) {
    return left.contains(file.path) || damaged.contains(file.path);
  };
  EZ_TRY(add_hidden_items(job, changes, command, is_unfinished, gone, flags));
  if (!gone.empty()) {
    const std::string names = shortened(name_list(gone), protocol::kMaxRemarkBytes / 2);
    remarks.push_back(
        {"items_unchanged", "items left the list, but nobody changed their files: " + names, {}});
  }
  return flags;
}

}  // namespace ez::agents::checks
