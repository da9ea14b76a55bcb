#include "cli/repository.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <map>

#include "base/split.h"
#include "git/workspace/git.h"
#include "sandbox/process.h"
#include "sandbox/system_program.h"

namespace ez::cli {
namespace {

using GitOverrides = std::map<std::string, std::string>;

// With the person's own configuration: what they ignore everywhere is no change.
std::optional<std::string> ask_git(const std::string& folder, std::vector<std::string> arguments,
                                   const GitOverrides& overrides = {}) {
  const agents::SystemProgram git = agents::find_git();
  // An old git ignores the overrides.
  if (git.path.empty() || (!git.new_enough && !overrides.empty())) return std::nullopt;
  std::error_code failed;
  agents::ProcessSpec spec;
  spec.directory = std::filesystem::absolute(folder, failed).string();
  spec.argv = {git.path, "--no-optional-locks",     "-c", "core.fsmonitor=false",
               "-c",     "core.hooksPath=/dev/null"};
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  spec.environment = {"LC_ALL=C", "PATH=/usr/local/bin:/usr/bin:/bin", "GIT_ALLOW_PROTOCOL=none",
                      "GIT_CONFIG_COUNT=" + std::to_string(overrides.size())};
  for (int i = 0; const auto& [key, value] : overrides) {
    spec.environment.push_back("GIT_CONFIG_KEY_" + std::to_string(i) + "=" + key);
    spec.environment.push_back("GIT_CONFIG_VALUE_" + std::to_string(i++) + "=" + value);
  }
  for (const char* name : {"HOME", "XDG_CONFIG_HOME"}) {
    if (const char* value = std::getenv(name)) spec.environment.push_back(std::string(name) + "=" + value);
  }
  spec.timeout = std::chrono::seconds(5);
  const auto ended = agents::run_process(spec);
  if (!ended.ok() || !ended->succeeded()) return std::nullopt;
  return ended->out;
}

// For commands that read files. An unpacked archive brings its own .git/config, so only the filters of the
// person and of the system run.
std::optional<std::string> ask_git_of_files(const std::string& folder, std::vector<std::string> arguments) {
  const auto listed = ask_git(folder, {"config", "--includes", "--show-scope", "--null", "--list"});
  if (!listed) return std::nullopt;
  const std::vector<std::string> parts = split_ended(*listed, '\0');  // a scope, then "key\nvalue"
  GitOverrides filters;
  for (std::size_t i = 0; i + 1 < parts.size(); i += 2) {
    const std::string& entry = parts[i + 1];
    if (!entry.starts_with("filter.")) continue;
    const std::size_t end = entry.find('\n');
    std::string& value = filters[entry.substr(0, end)];
    if (parts[i] == "global" || parts[i] == "system")
      value = end == entry.npos ? "true" : entry.substr(end + 1);
  }
  return ask_git(folder, std::move(arguments), filters);
}

// Looking into a submodule would run the filters of its configuration.
constexpr const char* kNotIntoSubmodules = "--ignore-submodules=dirty";

}  // namespace

std::string repository_of(const std::string& folder) {
  // Commands ask several times, mostly at the top of their repository.
  thread_local std::string last;
  std::error_code failed;
  if (!last.empty() && std::filesystem::canonical(folder, failed) == last &&
      std::filesystem::exists(last + "/.git", failed))
    return last;
  auto top = ask_git(folder, {"rev-parse", "--show-toplevel"});
  if (!top) return {};
  while (!top->empty() && top->back() == '\n') top->pop_back();
  return last = *top;
}

std::vector<std::string> remote_addresses(const std::string& repository) {
  const auto listed = ask_git(repository, {"config", "--null", "--get-regexp", R"(^remote\..*\.url$)"});
  std::vector<std::string> addresses = split_ended(listed.value_or(""), '\0');
  for (std::string& entry : addresses) entry.erase(0, entry.find('\n') + 1);  // the key
  return addresses;
}

std::string remote_address(const std::string& repository, const std::string& remote) {
  if (repository.empty()) return "";
  std::string address = ask_git(repository, {"config", "--get", "remote." + remote + ".url"}).value_or("");
  std::erase(address, '\n');
  const std::size_t at = address.rfind('@');
  if (!address.starts_with("http") || at == address.npos) return address;
  return address.substr(0, address.find("://") + 3) + address.substr(at + 1);
}

bool has_commit(const std::string& repository) {
  if (const auto git = agents::Git::open(repository); git.ok()) {
    if (const auto head = git->commit_of("HEAD"); head.ok()) return !head->empty();
  }
  // Whoever opens it next reports why that fails.
  return ask_git(repository, {"rev-parse", "--verify", "--quiet", "HEAD^{commit}"}).has_value();
}

bool has_branch(const std::string& repository, const std::string& name) {
  return ask_git(repository, {"show-ref", "--verify", "refs/heads/" + name}).has_value();
}

bool is_committed(const std::string& repository, const std::string& path) {
  return ask_git_of_files(repository,
                          {"status", kNotIntoSubmodules, "--porcelain", "--ignored", "-uall", "--", path})
      .value_or("")
      .empty();
}

Error no_commit_here(const std::string& top) {
  if (const auto git = agents::usable_git(); !git.ok()) return git.error();
  return Error(Code::RepositoryInvalid,
               top.empty() ? "this folder is in no git repository" : "this repository has no commit yet",
               std::string(top.empty() ? "`git init && " : "`") +
                   "git add -A && git commit -m 'First commit'` makes one; ez works on commits.");
}

Status make_first_commit(const std::string& folder) {
  if (ask_git(folder, {"init", "--quiet"}) && ask_git_of_files(folder, {"add", "--all"})) {
    std::vector<std::string> commit{"commit",      "--quiet", "--allow-empty", "--no-gpg-sign",
                                    "--no-verify", "-m",      "First commit"};
    if (!ask_git(folder, {"var", "GIT_COMMITTER_IDENT"})) {
      commit.insert(commit.begin(), {"-c", "user.name=" + std::string(agents::kGitName), "-c",
                                     "user.email=" + std::string(agents::kGitEmail)});
    }
    if (ask_git_of_files(folder, std::move(commit))) return {};
  }
  return Error(Code::GitFailed, "git could not make a first commit in " + folder,
               "Try `git init && git commit --allow-empty -m 'First commit'` there.");
}

std::optional<std::vector<std::string>> changes_in(const std::string& repository, const std::string& except) {
  const auto said =
      ask_git_of_files(repository, {"status", kNotIntoSubmodules, "--porcelain", "-z", "--no-renames"});
  if (!said) return std::nullopt;
  std::vector<std::string> out;
  for (std::size_t at = 0; at + 3 < said->size() && out.size() < kMaxChanges;) {
    const std::size_t end = std::min(said->find('\0', at), said->size());
    const std::string path = said->substr(at + 3, end - at - 3);  // behind "XY "
    at = end + 1;
    if ((std::filesystem::path(repository) / path).lexically_normal() != except) out.push_back(path);
  }
  return out;
}

}  // namespace ez::cli
