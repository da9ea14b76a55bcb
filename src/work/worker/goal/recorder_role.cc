// Writes the requirements file, and sets the boxes of specifications to what holds.
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "base/value_members.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/boxes.h"
#include "orchestration/goal/goal.h"
#include "sandbox/files.h"
#include "worker/goal/design_files.h"
#include "worker/goal/own_files.h"
#include "worker/goal/roles.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

constexpr std::size_t kMaxSpecificationBytes = 4 * 1024 * 1024;
constexpr std::size_t kMaxRequirementsBytes = 16 * 1024 * 1024;
constexpr std::size_t kMaxScripts = 10'000;

// A script that this goal has recorded, or that its file has named, goes with its requirement. Whoever
// replays the whole folder must not meet it.
Status remove_outdated_scripts(const Workplace& place, const Value::List& in_force) {
  const Workspace& workspace = place.workspace();
  const std::string folder(orchestration::kScriptFolder.substr(0, orchestration::kScriptFolder.size() - 1));
  if (passes_link(workspace.tree(), folder)) return {};
  std::vector<std::string> paths;
  for (const std::string& name : list_files(workspace.tree() + "/" + folder, kMaxScripts).files) {
    std::string path = std::string(orchestration::kScriptFolder) + name;
    if (std::ranges::count(in_force, Value(path)) == 0) paths.push_back(std::move(path));
  }
  if (paths.empty()) return {};
  EZ_ASSIGN(const std::string start, workspace.git()->start_of(place.item().workspace.base));
  std::vector<std::string> commits = place.item().goal->synced;
  commits.push_back(start);
  std::string of_people;
  for (const std::string& commit : commits) {
    EZ_ASSIGN(const std::string listed,
              workspace.git()->text({"ls-tree", "-r", "--name-only", commit, folder}));
    of_people += listed + "\n";
  }
  std::string named;
  if (const auto file = open_beneath(workspace.tree(), std::string(goals::kRequirementsPath)); file.ok()) {
    EZ_ASSIGN(named, read_all(file->get(), kMaxRequirementsBytes));
  }
  for (const std::string& path : paths) {
    if (of_people.find(path) == std::string::npos || named.find(path) != std::string::npos)
      ::unlink((std::filesystem::path(workspace.tree()) / path).c_str());
  }
  return {};
}

Status write_requirements(const Workspace& workspace, std::string_view text, RunnerResponse& response) {
  const std::string path(goals::kRequirementsPath);
  EZ_ASSIGN(const bool written, write_tracked(workspace, path, text));
  if (!written) {
    response.remarks.push_back({"not_recorded",
                                path + " is not written, because a link or another file is in its way; "
                                       "`ez goal show` has the requirements",
                                {}});
  }
  return {};
}

// A specification may lie outside the repository.
Status write_boxes(const Workplace& place, const std::string& path, const std::vector<goals::Box>& boxes) {
  const std::string& tree = place.workspace().tree();
  if (!protocol::is_safe_path(path) || passes_link(tree, path)) return {};
  const auto file = open_beneath(tree, path);
  if (!file.ok()) {
    place.log().note(path + " is not in the repository, so its boxes are not ticked");
    return {};
  }
  EZ_ASSIGN(const std::string before, read_all(file->get(), kMaxSpecificationBytes));
  const std::string after = goals::with_boxes(before, boxes);
  return after == before ? Status() : write_file(tree + "/" + path, after);
}

class RecorderRole final : public Runner {
 public:
  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    const Workplace& place = request.place;
    const protocol::GoalWork& asked = *place.item().goal;
    if (asked.scripts) EZ_TRY(remove_outdated_scripts(place, *asked.scripts));
    EZ_TRY(write_requirements(place.workspace(), asked.text, response));
    EZ_TRY(write_design_files(place));
    std::map<std::string, std::vector<goals::Box>> files;
    for (const Value& box : asked.boxes) {
      files[std::string(box.string_or("file", ""))].push_back(
          {box.int_or("line", 0), std::string(box.string_or("text", "")), box.bool_or("ticked", false)});
    }
    for (const auto& [path, boxes] : files) EZ_TRY(write_boxes(place, path, boxes));
    response.output = Value::Map{{"summary", "Record the requirements of the goal"}};
    return {};
  }
};

}  // namespace

std::unique_ptr<Runner> recorder_role() { return std::make_unique<RecorderRole>(); }

}  // namespace ez::agents
