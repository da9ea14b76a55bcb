#include "runners/llm/ignored_paths.h"

#include <set>

#include "base/split.h"
#include "languages/ecosystem.h"
#include "languages/text.h"

namespace ez::agents {

TreeFiles::IsIgnored ignored_paths(const Workspace& workspace, const Cancellation& cancel) {
  if (workspace.git()) {
    GitCall call =
        workspace.git_call({"ls-files", "--others", "--ignored", "--exclude-standard", "--directory", "-z"});
    call.timeout = std::chrono::seconds(30);
    if (const auto listed = workspace.git()->text(call, &cancel); listed.ok()) {
      const std::vector<std::string> paths = split_ended(*listed, '\0');
      return [all = std::set<std::string>(paths.begin(), paths.end())](const std::string& path) {
        return all.contains(path);
      };
    }
  }
  return [names = languages::list_of_all(&languages::Ecosystem::installed)](std::string_view path) {
    return path.ends_with('/') &&
           languages::fits_any(names, languages::file_name(path.substr(0, path.size() - 1)));
  };
}

}  // namespace ez::agents
