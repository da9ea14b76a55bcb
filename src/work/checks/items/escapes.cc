#include "checks/items/escapes.h"

#include <algorithm>
#include <set>

#include "base/name_list.h"
#include "checks/items/listing.h"
#include "checks/plan/step_sources.h"
#include "checks/reading/check_text.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::checks {
namespace {

std::string_view without_extension(std::string_view path) {
  const std::size_t dot = path.rfind('.');
  return dot == path.npos || path.find('/', dot) != path.npos ? path : path.substr(0, dot);
}

bool is_emptied(const FileChange& file) {
  return file.status == 'M' && file.added == 0 && file.patch && contains(*file.patch, " +0,0 @@");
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

// Settings, or a script of the command.
bool may_hide_items(const WorkFile& file, const std::string& command) {
  if (!languages::is_program(file.path))
    return !languages::is_prose(file.path) || file.path.ends_with(".txt");
  return is_tool_setting(file.path) || contains(command, file.path) ||
         (file.role != FileRole::kSource && file.role != FileRole::kTest);
}

Status add_hidden_items(const Job& job, const WorkChanges& changes, const std::string& command,
                        const WorkChanges::Filter& is_setting, std::vector<Finding>& flags) {
  const std::vector<std::string> settings = changes.paths(is_setting);
  if (settings.empty()) return {};
  EZ_ASSIGN(const std::string earlier, changes.without(is_setting));
  EZ_ASSIGN(const ItemList now, list_items_at(job, changes.work(), command));
  const Result<ItemList> before = list_items_at(job, earlier, command);
  if (!before.ok() && before.error().code() != Code::CommandFailed) return before.error();
  const std::set<std::string> left(now.items.begin(), now.items.end());
  Items hidden = before.ok() ? before->items : Items();
  std::erase_if(hidden, [&](const std::string& item) { return left.contains(item); });
  if (before.ok() && hidden.empty()) return {};
  const std::string cause = " only with the changes to " + name_list(settings);
  flags.push_back(flag_at("item_hidden",
                          before.ok() ? "items are off the list" + cause + ": " + name_list(hidden)
                                      : "the command that lists the items works" + cause,
                          settings.front(), changes.first_changed_line(settings.front())));
  return {};
}

}  // namespace

std::vector<Finding> escapes_in(const Changes& changes, const Items& items) {
  const std::set<std::string> paths = paths_of_items(items);
  std::set<std::string_view> converted;  // a.js has become a.ts
  for (const FileChange& file : changes.files) {
    if (file.status == 'A') converted.insert(without_extension(file.path));
  }
  std::vector<Finding> deleted, silenced;
  for (const FileChange& file : changes.files) {
    if (!paths.contains(file.path) && !paths.contains(file.old_path)) continue;
    if (is_emptied(file) || (file.status == 'D' && !converted.contains(without_extension(file.path)))) {
      deleted.push_back(flag_at("item_deleted", file.path, file.path));
    } else if (const std::vector<int> lines = silencing_lines(file.patch.value_or("")); !lines.empty()) {
      silenced.push_back(flag_at("item_silenced", file.path, file.path, lines.front()));
    }
  }
  std::vector<Finding> flags;
  add_escape(flags, "items were deleted or emptied: ", std::move(deleted));
  add_escape(flags, "items got a comment that silences a checker: ", std::move(silenced));
  return flags;
}

Result<std::vector<Finding>> find_escapes(const Job& job, const Git& git, const WorkChanges& changes,
                                          const std::string& command) {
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
  const auto may_hide = [&](const WorkFile& file) { return may_hide_items(file, command); };
  if (escapes_in(lines, changes.paths([](const WorkFile&) { return true; })).empty() &&
      changes.paths(may_hide).empty())
    return flags;
  EZ_ASSIGN(const ItemList at_base, list_items_at(job, changes.base(), command));
  std::ranges::move(escapes_in(lines, at_base.items), std::back_inserter(flags));
  const std::set<std::string> of_items = paths_of_items(at_base.items);
  const auto is_setting = [&](const WorkFile& file) {
    return may_hide(file) && !of_items.contains(file.path);
  };
  EZ_TRY(add_hidden_items(job, changes, command, is_setting, flags));
  return flags;
}

}  // namespace ez::agents::checks
