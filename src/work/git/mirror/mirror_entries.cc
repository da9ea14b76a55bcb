#include "git/mirror/mirror_entries.h"

#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "base/sha256.h"
#include "git/mirror/bare.h"
#include "git/workspace/linked_content.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::string_view kSettingEntries[] = {"shallow", "info/exclude", "info/attributes",
                                                "objects/info/alternates"};
constexpr std::string_view kNoteEntries[] = {"ez-starts/", "ez-published/"};
constexpr char kLargeFolderEntry[] = "lfs";
constexpr std::size_t kMaxEntryBytes = 4 << 20;
constexpr std::size_t kMaxListedRefBytes = 256 << 20;
constexpr std::size_t kMaxRefsSyncedSingly = 100;

// A name with a dot is a file that is still being written.
bool is_note_entry(std::string_view name) {
  return name.find('.') == std::string_view::npos &&
         std::ranges::any_of(kNoteEntries, [name](auto folder) { return name.starts_with(folder); });
}

bool is_setting_entry(std::string_view name) { return std::ranges::count(kSettingEntries, name) > 0; }

std::optional<std::string> take_counted_text(std::string_view& bytes) {
  std::size_t size = 0;
  const auto [end, failed] = std::from_chars(bytes.data(), bytes.data() + bytes.size(), size);
  bytes.remove_prefix(static_cast<std::size_t>(end - bytes.data()));
  if (failed != std::errc() || !bytes.starts_with(':') || size >= bytes.size()) return std::nullopt;
  std::string text(bytes.substr(1, size));
  bytes.remove_prefix(1 + size);
  return text;
}

Result<MirrorEntries> read_ref_entries(const Git& git) {
  GitCall call;
  call.arguments = {"for-each-ref", "--format=%(refname) %(objectname)"};
  call.max_output_bytes = kMaxListedRefBytes;
  EZ_ASSIGN(const ProcessOutcome listed, git.run(call));
  // Git only warns of a damaged ref, which must not be taken for a deleted one.
  if (!listed.succeeded() || listed.cut || listed.err.find("broken ref") != std::string::npos) {
    return Error(Code::GitFailed,
                 "the refs of " + git.common_dir() + " cannot be read: " + listed.err.substr(0, 300),
                 "Move that folder away; the cluster restores it.");
  }
  MirrorEntries refs;
  for (const std::string& line : split_lines(listed.out))
    refs.emplace_hint(refs.end(), line.substr(0, line.find(' ')), line.substr(line.find(' ') + 1));
  return refs;
}

Status read_file_entry(const Git& git, const std::string& name, MirrorEntries& entries) {
  const std::string path = git.common_dir() + "/" + name;
  if (::access(path.c_str(), F_OK) != 0) return {};
  auto text = read_file(path, kMaxEntryBytes);
  if (!text.ok()) return ::access(path.c_str(), F_OK) == 0 ? Status(text.error()) : Status();
  if (!text->empty()) entries[name] = std::move(*text);
  return {};
}

Result<std::vector<std::string>> entry_names_below(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code failed;
  for (std::filesystem::recursive_directory_iterator at(folder, failed), end; !failed && at != end;
       at.increment(failed))
    names.push_back(at->path().filename().string());
  if (!failed || (failed == std::errc::no_such_file_or_directory && names.empty())) return names;
  return system_error(Code::IoFailed, Code::DiskFull, "list " + folder, failed.value());
}

Status read_note_and_large_entries(const Git& git, MirrorEntries& entries) {
  for (const std::string_view folder : kNoteEntries) {
    EZ_ASSIGN(const auto notes, entry_names_below(git.common_dir() + "/" + std::string(folder)));
    for (const std::string& note : notes) {
      const std::string name = std::string(folder) + note;
      if (is_note_entry(name)) EZ_TRY(read_file_entry(git, name, entries));
    }
  }
  EZ_ASSIGN(const auto large, entry_names_below(large_files_folder(git) + "/objects"));
  for (const std::string& id : large) {
    if (is_sha256_hex(id)) entries[std::string(kLargeEntries) + id] = large_file_path(git, id);
  }
  return {};
}

Status write_ref_entries(const Git& git, const MirrorEntries& changes) {
  std::string deletions, updates;
  std::size_t count = 0;
  for (const auto& [name, id] : changes) {
    if (!name.starts_with(kRefEntries)) continue;
    ++count;
    (id.empty() ? deletions : updates) +=
        (id.empty() ? "delete " + name : "update " + name + " " + id) + "\n";
  }
  if (count == 0) return {};
  EZ_ASSIGN(const FileLock lock, lock_branches(git));
  GitCall call;
  call.lock = &lock;
  call.arguments = {"update-ref", "--stdin"};
  if (count > kMaxRefsSyncedSingly) call.arguments.insert(call.arguments.begin(), {"-c", "core.fsync=none"});
  // Deletions come first: a branch a/b may have taken the place of a branch a.
  for (const std::string* commands : {&deletions, &updates}) {
    call.input = *commands;
    if (!commands->empty()) EZ_TRY(git.text(call));
  }
  if (count <= kMaxRefsSyncedSingly) return {};
  call.arguments = {"pack-refs", "--all"};
  call.input.clear();
  EZ_TRY(git.text(call));
  return {};
}

}  // namespace

std::string encode_entries(const MirrorEntries& entries) {
  std::string bytes;
  for (const auto& [name, text] : entries)
    bytes += std::to_string(name.size()) + ":" + name + std::to_string(text.size()) + ":" + text;
  return bytes;
}

std::optional<MirrorEntries> decode_entries(std::string_view bytes) {
  MirrorEntries entries;
  while (!bytes.empty()) {
    auto name = take_counted_text(bytes);
    auto text = take_counted_text(bytes);
    if (!name || !text) return std::nullopt;
    entries.emplace_hint(entries.end(), std::move(*name), std::move(*text));
  }
  return entries;
}

void apply_entries(MirrorEntries& entries, const MirrorEntries& changes) {
  for (const auto& [name, text] : changes) {
    if (text.empty()) {
      entries.erase(name);
    } else {
      entries[name] = text;
    }
  }
}

std::set<std::string> tips_of_entries(const MirrorEntries& entries) {
  std::set<std::string> tips;
  for (const auto& [name, text] : entries) {
    if (text.empty() || name == kPinOfAll) continue;
    if (name.starts_with(kRefEntries)) tips.insert(text);
    if (name.starts_with(kPinEntries)) tips.insert(name.substr(kPinEntries.size()));
  }
  return tips;
}

Result<MirrorEntries> changed_entries(const Git& git, const MirrorEntries& stored, MirrorScope scope) {
  // Refs first: what they depend on was written before them.
  EZ_ASSIGN(MirrorEntries changes, read_ref_entries(git));
  for (const std::string_view name : kSettingEntries)
    EZ_TRY(read_file_entry(git, std::string(name), changes));
  if (::access(large_files_folder(git).c_str(), F_OK) == 0) changes[kLargeFolderEntry] = "1";
  if (scope == MirrorScope::kAll) EZ_TRY(read_note_and_large_entries(git, changes));
  for (const auto& [name, text] : stored) {
    if (const auto here = changes.find(name); here != changes.end()) {
      if (here->second == text || name.starts_with(kLargeEntries)) changes.erase(here);
    } else if (name.starts_with(kRefEntries) || is_setting_entry(name) || name == kLargeFolderEntry ||
               (scope == MirrorScope::kAll && is_note_entry(name))) {
      changes[name] = "";
    }
  }
  return changes;
}

Status write_entries(const Git& git, const MirrorEntries& changes) {
  for (const auto& [name, text] : changes) {
    if (name == kLargeFolderEntry && !text.empty()) EZ_TRY(make_folders(large_files_folder(git)));
    if (!is_setting_entry(name) && !is_note_entry(name)) continue;
    if (text.empty()) ::unlink((git.common_dir() + "/" + name).c_str());
    EZ_TRY(write_git_file(git, name, text));
  }
  return write_ref_entries(git, changes);
}

}  // namespace ez::agents
