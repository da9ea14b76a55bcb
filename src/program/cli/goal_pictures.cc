#include "cli/goal_pictures.h"

#include <filesystem>

#include "base/ascii.h"
#include "base/value_members.h"
#include "cli/artifact_file.h"
#include "cli/session.h"
#include "cli/text.h"
#include "orchestration/goal/exploration.h"

namespace ez::cli {

std::string page_pictures_text(Api& api, const Value& view) {
  using orchestration::goals::kPagePictures;
  const std::string run(member_at(view, "run").string_or("id", ""));
  Value::List pictures;  // of the last exploration or replay that took any
  bool are_old = false;
  const Value::List& tasks = list_at(view, "tasks");
  for (auto task = tasks.rbegin(); task != tasks.rend() && pictures.empty(); ++task) {
    are_old |= task->string_or("role", "") == "work" && task->string_or("state", "") == "succeeded";
    if (task->string_or("role", "") != "explore") continue;
    const Result<Value> whole = api.get(task_target(run, task->string_or("id", "")));
    if (whole.ok()) pictures = list_at(*whole, "artifacts");
    std::erase_if(pictures, [](const Value& one) {
      const std::string_view name = one.string_or("name", "");
      return !name.starts_with(kPagePictures) || !is_alphanumeric_or(name.substr(kPagePictures.size()), ".");
    });
  }
  if (pictures.empty() || !is_alphanumeric_or(run, "")) return "";
  std::error_code failed;
  const std::filesystem::path folder = std::filesystem::current_path(failed) / ".git/ez/pages" / run;
  if (std::filesystem::is_directory(".git", failed)) std::filesystem::create_directories(folder, failed);
  std::string out;
  for (const Value& picture : pictures) {
    const std::string path = folder / picture.string_or("name", "").substr(kPagePictures.size());
    const auto file = OutputFile::create(path);
    if (!file.ok() || !download_artifact(api, std::string(picture.string_or("sha256", "")), **file).ok())
      return "\n  `ez artifacts " + run + "` lists pictures of its pages.\n";
    out += "    " + printable(path) + "\n";
  }
  return "\n  Pictures of its pages" + std::string(are_old ? ", from before its last change" : "") + ":\n" +
         out;
}

}  // namespace ez::cli
