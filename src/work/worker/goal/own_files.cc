#include "worker/goal/own_files.h"

#include <unistd.h>

#include <filesystem>

#include "base/value_members.h"
#include "orchestration/goal/boxes.h"
#include "orchestration/goal/goal.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

constexpr std::size_t kMaxOwnFileBytes = 16 * 1024 * 1024;

// Git may check a file out with other line ends.
bool has_same_lines(std::string one, std::string other) {
  std::erase(one, '\r');
  std::erase(other, '\r');
  return one == other;
}

Status restore_requirements(const Workplace& place) {
  const Workspace& workspace = place.workspace();
  const std::string path(goals::kRequirementsPath);
  const std::string whole = workspace.tree() + "/" + path;
  const bool is_linked = passes_link(workspace.tree(), path);
  EZ_ASSIGN(const FileText before, text_at_start(workspace, path));
  EZ_ASSIGN(const FileText now, text_in_tree(workspace, path));
  if (before ? now && has_same_lines(*before, *now) : !now) return {};
  place.log().note("the task's change of " + path + " is undone: only ez writes that file");
  const bool restored = !is_linked && (before ? make_folders(whole.substr(0, whole.rfind('/'))).ok() &&
                                                    write_file(whole, *before).ok()
                                              : ::unlink(whole.c_str()) == 0);
  return restored ? Status() : Error(Code::CheckRefused, "leave " + path + " and its folder as they were");
}

Status restore_boxes(const Workplace& place, const std::string& path) {
  const Workspace& workspace = place.workspace();
  if (!protocol::is_safe_path(path) || passes_link(workspace.tree(), path)) return {};
  EZ_ASSIGN(const FileText before, text_at_start(workspace, path));
  EZ_ASSIGN(const FileText now, text_in_tree(workspace, path));
  if (!before || !now || *before == *now) return {};
  const std::string restored = goals::with_boxes(*now, goals::boxes_in(*before));
  if (restored == *now) return {};
  place.log().note("the boxes of " + path + " are set back: ez ticks one when its check has passed");
  return write_file(workspace.tree() + "/" + path, restored);
}

}  // namespace

Result<FileText> text_at_start(const Workspace& workspace, const std::string& path) {
  GitCall call;
  call.arguments = {"cat-file", "blob", workspace.start() + ":" + path};
  call.max_output_bytes = kMaxOwnFileBytes;
  EZ_ASSIGN(ProcessOutcome read, workspace.git()->run(call));
  return read.succeeded() ? FileText(std::move(read.out)) : FileText();
}

Result<FileText> text_in_tree(const Workspace& workspace, const std::string& path) {
  const auto file = open_beneath(workspace.tree(), path);
  if (!file.ok()) return FileText();
  EZ_ASSIGN(std::string text, read_all(file->get(), kMaxOwnFileBytes));
  return FileText(std::move(text));
}

Result<bool> write_tracked(const Workspace& workspace, const std::string& path, std::string_view text) {
  const std::string& tree = workspace.tree();
  const std::string folder = std::filesystem::path(path).parent_path().string();
  std::error_code failed;
  if (passes_link(tree, path) || std::filesystem::is_directory(tree + "/" + path, failed) ||
      (!folder.empty() && open_beneath(tree, folder).ok()))
    return false;
  if (!folder.empty()) EZ_TRY(make_folders(tree + "/" + folder));
  EZ_TRY(write_file(tree + "/" + path, text));
  EZ_TRY(workspace.git()->text(workspace.git_call({"update-index", "--add", "--", path})));
  return true;
}

Status restore_own_files(const Workplace& place) {
  if (place.workspace().git() == nullptr) return {};
  EZ_TRY(restore_requirements(place));
  for (const std::string& path : place.item().goal->specifications) EZ_TRY(restore_boxes(place, path));
  return {};
}

}  // namespace ez::agents
