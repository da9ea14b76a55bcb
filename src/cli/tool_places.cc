#include "cli/tool_places.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "agents/sandbox/process.h"
#include "base/ascii.h"

namespace ez::cli {
namespace {

using ToolPath = std::filesystem::path;

constexpr std::string_view kPathOfTasks = "/usr/local/bin:/usr/bin:/bin";
constexpr std::chrono::seconds kProxyPatience{20};
// Folders in which many programs, or the person, keep things: credentials among them.
constexpr const char* kSharedFolderNames[] = {"share", "state", "lib", "bin", "etc",
                                              "opt",   "var",   "srv", "tmp"};
constexpr const char* kCredentialNames[] = {"credentials", "credentials.toml", ".npmrc", ".netrc",
                                            "keyrings"};

std::string tool_variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

ToolPath without_links(const ToolPath& path) {
  std::error_code failed;
  return std::filesystem::weakly_canonical(path, failed);
}

bool lies_within(const ToolPath& path, const ToolPath& folder) {
  return std::mismatch(folder.begin(), folder.end(), path.begin(), path.end()).first == folder.end();
}

// What that program prints, when it is a path; otherwise empty.
ToolPath path_told_by(const std::string& program, const std::vector<std::string>& arguments) {
  agents::ProcessSpec spec;
  spec.argv = {agents::find_program(program, tool_variable("PATH"))};
  if (spec.argv[0].empty()) return {};
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  for (const char* name : {"PATH", "HOME", "RUSTUP_HOME", "CARGO_HOME", "PYENV_ROOT", "RBENV_ROOT",
                           "ASDF_DATA_DIR", "MISE_DATA_DIR", "XDG_DATA_HOME", "VOLTA_HOME"}) {
    if (const std::string value = tool_variable(name); !value.empty())
      spec.environment.push_back(std::string(name) + "=" + value);
  }
  std::error_code failed;
  spec.directory = std::filesystem::current_path(failed);
  spec.timeout = kProxyPatience;
  const auto told = agents::run_process(spec);
  if (!told.ok() || !told->succeeded() || !told->out.starts_with('/')) return {};
  const ToolPath path(strip(told->out));
  return std::filesystem::exists(path, failed) ? path : ToolPath();
}

// rustup, pyenv and their kin put proxies on PATH, which need the manager's whole folder.
ToolPath behind_proxy(const ToolPath& found) {
  std::error_code failed;
  std::string manager;
  if (std::filesystem::equivalent(found, found.parent_path() / "rustup", failed)) manager = "rustup";
  if (without_links(found).filename() == "volta-shim") manager = "volta";
  if (found.parent_path().filename() == "shims") manager = found.parent_path().parent_path().filename();
  if (manager.starts_with('.')) manager.erase(0, 1);
  const ToolPath real = manager.empty() ? ToolPath() : path_told_by(manager, {"which", found.filename()});
  return real.empty() ? found : real;
}

bool is_folder_of_one_tool(const ToolPath& folder, const std::string& data) {
  const std::string home = tool_variable("HOME");
  const std::string name = folder.filename();
  if (!folder.parent_path().has_relative_path() || std::ranges::count(kSharedFolderNames, name) > 0 ||
      lies_within(without_links(data), folder))
    return false;
  if (!home.empty() &&
      (lies_within(without_links(home), folder) || without_links(home + "/.local") == folder ||
       (folder.parent_path() == without_links(home) && name.starts_with('.'))))
    return false;
  return std::ranges::none_of(kCredentialNames, [&](const char* secret) {
    std::error_code failed;
    return std::filesystem::exists(folder / secret, failed);
  });
}

}  // namespace

ToolPlace find_tool(const std::string& program, const std::string& data) {
  ToolPlace place;
  place.found = agents::find_program(program, kPathOfTasks);
  if (!place.found.empty()) return place;
  place.found = agents::find_program(program, tool_variable("PATH"));
  if (place.found.empty()) return place;
  const ToolPath named = behind_proxy(place.found);
  const ToolPath folder = without_links(named.parent_path());
  const ToolPath entry = folder / named.filename();
  const ToolPath real = without_links(entry);
  if (lies_within(folder, "/usr") && lies_within(real, "/usr")) {
    place.folder = folder;
    return place;
  }
  // An installation of its own, such as /opt/node, whose `bin` comes onto PATH.
  if (folder.filename() == "bin" && is_folder_of_one_tool(folder.parent_path(), data) &&
      (lies_within(real, folder.parent_path()) || lies_within(real, "/usr"))) {
    place.shown = {folder.parent_path()};
    return place;
  }
  place.shown = {entry};
  ToolPath own = real.parent_path();
  if (own.filename() == "bin") own = own.parent_path();
  if (!lies_within(real, "/usr") && is_folder_of_one_tool(own, data)) place.shown.push_back(own);
  return place;
}

}  // namespace ez::cli
