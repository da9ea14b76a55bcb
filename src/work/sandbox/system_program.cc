#include "sandbox/system_program.h"

#include <cstdlib>
#include <map>
#include <mutex>

#include "base/display_text.h"
#include "base/own_program.h"
#include "base/split.h"
#include "sandbox/machine.h"
#include "sandbox/process.h"
#include "sandbox/tool_chains.h"

namespace ez::agents {
namespace {

SystemProgram examine_system_program(const std::string& path, std::string_view oldest) {
  if (oldest.empty()) return {path, "", true};
  ProcessSpec spec;
  spec.argv = {path, "--version"};
  spec.environment = {"LC_ALL=C", "PATH=" + std::string(kSystemPath)};
  spec.timeout = std::chrono::seconds(60);
  spec.max_capture_bytes = 100;
  const auto asked = run_process(spec);
  if (!asked.ok() || !asked->succeeded()) return {path, "", false};
  const std::string version = printable(asked->out.substr(0, asked->out.find('\n')));
  return {path, version, is_version_at_least(version, oldest)};
}

}  // namespace

SystemProgram find_system_program(const std::string& name, std::string_view oldest,
                                  std::string_view more_folders) {
  static std::mutex mutex;
  static std::map<std::string, SystemProgram> known;
  const std::lock_guard lock(mutex);
  if (const auto found = known.find(name); found != known.end()) return found->second;
  std::string folders(kSystemPath);
#ifndef EZ_PORTABLE
  folders += ":" + bundled_programs_folder();
#endif
  folders += ":" + std::string(more_folders);
  SystemProgram first;
  for (const std::string& folder : split_between(folders, ':')) {
    const std::string path = find_program(name, folder);
    if (path.empty()) continue;
    const SystemProgram program = examine_system_program(path, oldest);
    if (program.new_enough) return known.emplace(name, program).first->second;
    if (first.path.empty()) first = program;
  }
  return first;
}

SystemProgram find_git() {
  const char* path = std::getenv("PATH");
  return find_system_program("git", kOldestGit, path == nullptr ? "" : path);
}

Result<std::string> usable_git() {
  const SystemProgram git = find_git();
  if (git.new_enough) return git.path;
  const std::string found = git.path.empty()      ? "git is not installed"
                            : git.version.empty() ? git.path + " cannot be run"
                                                  : git.path + " is " + git.version;
  return Error(
      Code::RepositoryInvalid, "ez needs git " + std::string(kOldestGit) + " or newer, but " + found,
      "Put a newer git on PATH, or install ez from its npm package, wheel or tarball, which include one.");
}

}  // namespace ez::agents
