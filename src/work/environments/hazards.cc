#include "environments/hazards.h"

#include <sys/stat.h>

#include <filesystem>

#include "environments/copy.h"

namespace ez::environments {
namespace {

namespace fs = std::filesystem;

// Above the root, or to where bwrap keeps the machine's files while it builds a sandbox.
bool link_leads_out(const fs::path& link, const fs::path& text) {
  const fs::path target = (link.parent_path() / text).relative_path().lexically_normal();
  return !target.empty() && (*target.begin() == ".." || *target.begin() == "oldroot");
}

}  // namespace

std::string find_hazard(const std::string& folder, const std::string& inside,
                        const std::function<bool(const std::string&)>& excused) {
  constexpr std::size_t kMaxShownPath = 200;
  std::error_code failed;
  for (fs::recursive_directory_iterator it(folder, failed), end; !failed && it != end; it.increment(failed)) {
    const std::string relative = it->path().native().substr(folder.size() + 1);
    struct stat info {};
    const char* why = nullptr;
    if (it.depth() + 2 >= static_cast<int>(kMaxCopyDepth) || ::lstat(it->path().c_str(), &info) != 0) {
      why = "is nested too deep";
    } else if (S_ISCHR(info.st_mode) || it->path().filename().native().starts_with(".wh.")) {
      why = "would hide a file in an overlay";
    } else if (S_ISLNK(info.st_mode) &&
               link_leads_out(inside + "/" + relative, fs::read_symlink(it->path(), failed))) {
      why = "is a link that leads out of the sandbox";
    }
    if (why != nullptr && !(excused && excused(relative)))
      return inside + "/" + relative.substr(0, kMaxShownPath) + " " + why;
    const mode_t needed = S_ISDIR(info.st_mode) ? 0500 : S_ISREG(info.st_mode) ? 0400 : 0;
    if ((info.st_mode & needed) != needed) ::chmod(it->path().c_str(), (info.st_mode | needed) & 0777);
  }
  return failed ? inside + " cannot be read: " + failed.message() : "";
}

}  // namespace ez::environments
