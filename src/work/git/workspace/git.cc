#include "git/workspace/git.h"

#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>
#include "git/workspace/git_lookup.h"
#ifndef EZ_PORTABLE
#include <sys/vfs.h>
#endif

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <climits>
#include <cstdlib>
#include <thread>

#include "base/split.h"
#include "git/workspace/git_locks.h"
#include "git/workspace/spool.h"
#include "sandbox/files.h"
#include "sandbox/system_program.h"

namespace ez::agents {
namespace {

// Records of worktrees are not written at once: one that another git is making cannot be read for a moment.
constexpr int kRecordTries = 6;
constexpr auto kRecordPause = std::chrono::milliseconds(10);  // twice as long each time

constexpr int kMaxOrphanedLocks = 16;  // that one call removes
constexpr int kLockFd = 3;
constexpr std::string_view kPath = "/usr/local/bin:/usr/bin:/bin";

// Switches that are set for every call, whatever the repository says.
const std::vector<std::pair<std::string, std::string>>& fixed_overrides() {
  static const std::vector<std::pair<std::string, std::string>> list = {
      {"core.hooksPath", "/dev/null"},
      {"core.fsmonitor", "false"},
      {"core.untrackedCache", "false"},
      {"core.pager", "cat"},
      {"core.editor", "false"},
      {"core.askPass", "false"},
      {"core.sshCommand", "false"},
      {"core.attributesFile", "/dev/null"},
      {"core.excludesFile", "/dev/null"},
      {"core.splitIndex", "false"},
      {"core.fsync", "committed,loose-object,reference"},
      {"core.autocrlf", "false"},
      {"core.eol", "lf"},
      {"core.safecrlf", "false"},
      {"core.fileMode", "true"},
      {"core.symlinks", "true"},
      {"core.ignoreCase", "false"},
      {"core.precomposeUnicode", "false"},
      {"core.protectNTFS", "true"},
      {"core.protectHFS", "true"},
      {"core.sparseCheckout", "false"},
      {"core.sparseCheckoutCone", "false"},
      {"core.checkStat", "default"},
      {"core.trustctime", "true"},
      {"core.quotePath", "false"},
      {"core.abbrev", "auto"},
      {"core.warnAmbiguousRefs", "false"},
      {"index.sparse", "false"},
      {"worktree.useRelativePaths", "false"},
      {"i18n.commitEncoding", "UTF-8"},
      {"i18n.logOutputEncoding", "UTF-8"},
      {"color.ui", "false"},
      {"log.showSignature", "false"},
      {"log.follow", "false"},
      {"log.mailmap", "false"},
      {"diff.renames", "true"},
      {"diff.algorithm", "default"},
      {"merge.renames", "true"},
      {"merge.directoryRenames", "conflict"},
      {"merge.conflictStyle", "merge"},
      {"merge.renormalize", "false"},
      {"commit.gpgSign", "false"},
      {"tag.gpgSign", "false"},
      {"gc.auto", "0"},
      {"maintenance.auto", "false"},
      {"protocol.allow", "never"},
      {"submodule.recurse", "false"},
      {"diff.external", ""},
      {"diff.ignoreSubmodules", "all"},
      {"status.submoduleSummary", "false"},
      {"advice.detachedHead", "false"},
      {"index.threads", "2"},
      {"checkout.workers", std::to_string(std::clamp(std::thread::hardware_concurrency(), 1U, 8U))},
      {"checkout.thresholdForParallelism", "1000"},
      {"feature.manyFiles", "false"},
      {"core.alternateRefsCommand", ""},
      {"rerere.enabled", "false"}};
  return list;
}

// Where a person's own configuration is.
constexpr const char* kOwnerVariables[] = {"XDG_CONFIG_HOME", "GIT_CONFIG_GLOBAL", "GIT_CONFIG_SYSTEM"};

const std::vector<std::pair<std::string, std::string>>& owner_overrides() {
  static const std::vector<std::pair<std::string, std::string>> list = {
      {"core.hooksPath", "/dev/null"},    {"core.fsmonitor", "false"}, {"gc.auto", "0"},
      {"maintenance.auto", "false"},      {"commit.gpgSign", "false"}, {"color.ui", "false"},
      {"advice.addEmbeddedRepo", "false"}};
  return list;
}

// "batch" writes many objects and syncs one file at the end. That makes all of them durable where one journal
// holds them; btrfs, ZFS and network file systems sync the one file and no other.
const char* fsync_method([[maybe_unused]] const std::string& folder) {
#ifdef EZ_PORTABLE
  return "fsync";
#else
  struct statfs info{};
  if (::statfs(folder.c_str(), &info) != 0) return "fsync";
  constexpr unsigned long kExt = 0xEF53;
  constexpr unsigned long kXfs = 0x58465342;
  constexpr unsigned long kTmpfs = 0x01021994;
  const auto type = static_cast<unsigned long>(info.f_type) & 0xFFFFFFFF;
  return type == kExt || type == kXfs || type == kTmpfs ? "batch" : "fsync";
#endif
}

bool ends_with_any(std::string_view key, std::initializer_list<std::string_view> endings) {
  for (const std::string_view ending : endings) {
    if (key.ends_with(ending)) return true;
  }
  return false;
}

// Words with one ".", "/" or "-" between them: git takes those, and need not be started to say so.
bool is_plain_branch(std::string_view name) {
  bool in_word = false;
  for (const char c : name) {
    const bool of_word = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
    if (!of_word && (!in_word || (c != '.' && c != '/' && c != '-'))) return false;
    in_word = of_word;
  }
  return in_word && name.find(".lock") == std::string_view::npos;
}

std::string trimmed(std::string text) {
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.pop_back();
  return text;
}

std::string first_lines(const ProcessOutcome& outcome) {
  std::string said = trimmed(outcome.err.empty() ? outcome.out : outcome.err);
  if (said.size() > 600) said = said.substr(0, 600) + " …";
  return said;
}

Error failed(const GitCall& call, const std::string& what) {
  std::string command = "git";
  for (std::size_t i = 0; i < call.arguments.size() && i < 8; ++i) command += " " + call.arguments[i];
  return Error(Code::GitFailed, command + ": " + what);
}

// Of the repository's configuration, what is asked for later.
constexpr std::string_view kKnownSettings[] = {"commit.gpgsign", "core.hookspath", "core.worktree",
                                               "ez.cache", "lfs.storage"};

std::string user_name(uid_t id) {
  passwd entry{};
  passwd* found = nullptr;
  std::vector<char> room(16 * 1024);
  if (::getpwuid_r(id, &entry, room.data(), room.size(), &found) == 0 && found != nullptr)
    return found->pw_name;
  return "user " + std::to_string(id);
}

class GitOutputFile final : public ProcessHooks {
 public:
  explicit GitOutputFile(int fd) : fd_(fd) {}
  bool output(std::string_view bytes) override {
    if (status_.ok()) status_ = append_bytes(fd_, bytes);
    return true;
  }
  bool error_output(std::string_view) override { return false; }
  [[nodiscard]] const Status& status() const { return status_; }

 private:
  const int fd_;
  Status status_;
};

// Why git finds no repository at a path, and the way out.
Error not_opened(const std::string& path, const std::string& said) {
  const auto says = [&](std::string_view words) { return said.find(words) != std::string::npos; };
  struct stat info{};
  if (says("dubious ownership")) {
    const bool known = ::stat(path.c_str(), &info) == 0;
    return Error(
        Code::RepositoryInvalid,
        path + " belongs to " + (known ? user_name(info.st_uid) : std::string("somebody else")) +
            ", and ez runs as " + user_name(::geteuid()),
        "Run ez as its owner, or allow it: git config --global --add safe.directory '" + path + "'.");
  }
  if (says("repository extension") || says("repo version") || says("value for 'extensions.")) {
    return Error(Code::RepositoryInvalid,
                 path + " is in a form that the installed git does not know: " + said,
                 "Install a newer git where ez runs.");
  }
  if (::stat(path.c_str(), &info) != 0 && errno == ENOENT)
    return Error(Code::RepositoryInvalid, path + " does not exist on the machine where ez runs");
  if (::stat(path.c_str(), &info) == 0 && !S_ISDIR(info.st_mode))
    return Error(Code::RepositoryInvalid, path + " is not a folder", "Give the folder of the repository.");
  if (::access(path.c_str(), R_OK | X_OK) != 0 ||
      (::lstat((path + "/.git").c_str(), &info) == 0 && ::access((path + "/.git").c_str(), R_OK) != 0)) {
    return Error(Code::RepositoryInvalid, path + " cannot be read by " + user_name(::geteuid()),
                 "Give that user the right to read and write it, or run ez as its owner.");
  }
  if (!says("not a git repository")) return Error(Code::RepositoryInvalid, path + ": " + said);
  return Error(Code::RepositoryInvalid, path + " is not in a git repository",
               "Give the path of one, or make one there: git init, then a first commit.");
}

}  // namespace

bool is_object_id(std::string_view text) {
  return (text.size() == 40 || text.size() == 64) &&
         text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

Result<Git> Git::find(const std::string& repository) {
  Git git;
  EZ_ASSIGN(git.program_, usable_git());
  if (repository.empty() || repository[0] != '/') {
    return Error(Code::RepositoryInvalid,
                 "the repository needs an absolute path, got \"" + repository + "\"");
  }
  // The only calls that read the user's own configuration, for safe.directory: git refuses a repository of
  // somebody else. A bare one is what the caller has named, so it needs no other permission.
  ProcessSpec look;
  look.directory = repository;
  const char* home = std::getenv("HOME");
  look.environment = {"PATH=" + std::string(kPath),
                      "LC_ALL=C",
                      "HOME=" + std::string(home == nullptr ? "/nonexistent" : home),
                      "GIT_CONFIG_COUNT=1",
                      "GIT_CONFIG_KEY_0=safe.bareRepository",
                      "GIT_CONFIG_VALUE_0=all"};
  for (const char* name : kOwnerVariables) {
    if (const char* value = std::getenv(name)) look.environment.push_back(std::string(name) + "=" + value);
  }
  look.timeout = std::chrono::milliseconds(60'000);
  const auto ask = [&](std::initializer_list<const char*> what) -> Result<std::string> {
    look.argv = {git.program_, "rev-parse", "--path-format=absolute"};
    look.argv.insert(look.argv.end(), what.begin(), what.end());
    auto found = run_process(look);
    if (!found.ok()) return not_opened(repository, found.error().message());
    if (!found->succeeded()) return not_opened(repository, first_lines(*found));
    if (found->out.ends_with('\n')) found->out.pop_back();
    return std::move(found->out);
  };
  // Four lines: two folders, whether it is a working tree, and where in it.
  EZ_ASSIGN(const std::string all,
            ask({"--git-common-dir", "--git-dir", "--is-inside-work-tree", "--show-prefix"}));
  const std::vector<std::string> lines = split_between(all, '\n');
  char resolved[PATH_MAX];
  if (lines.size() == 4 && ::realpath(repository.c_str(), resolved) != nullptr) {
    git.common_dir_ = lines[0];
    git.own_dir_ = lines[1];
    const std::string below = lines[3].empty() ? "" : "/" + lines[3].substr(0, lines[3].size() - 1);
    if (lines[2] == "true") git.top_ = std::string(resolved);
    if (git.top_.ends_with(below)) git.top_.resize(git.top_.size() - below.size());
  } else {  // a path with a line break
    EZ_ASSIGN(git.common_dir_, ask({"--git-common-dir"}));
    EZ_ASSIGN(git.own_dir_, ask({"--git-dir"}));
    EZ_ASSIGN(const std::string inside, ask({"--is-inside-work-tree"}));
    if (inside == "true") {
      EZ_ASSIGN(git.top_, ask({"--show-toplevel"}));
    }
  }
  if (!git.common_dir_.starts_with('/') || !git.own_dir_.starts_with('/'))
    return Error(Code::RepositoryInvalid, repository + ": git names no directory of it");
  git.stamp_ = git.stamp_for(repository);
  EZ_TRY(git.read_settings());
  return git;
}

Result<Git> Git::open_dir(const std::string& git_dir) {
  Git git;
  EZ_ASSIGN(git.program_, usable_git());
  git.common_dir_ = git_dir;
  git.own_dir_ = git_dir;
  EZ_TRY(git.read_settings());
  return git;
}

Status Git::read_settings() {
  overrides_ = fixed_overrides();
  overrides_.emplace_back("core.fsyncMethod", fsync_method(common_dir_));
  settings_["core.worktree"] = "unknown";  // until it is read: see run()
  GitCall list;
  list.arguments = {"config", "--includes", "--show-scope", "--null", "--list"};
  EZ_ASSIGN(const std::string settings, text(list));
  settings_.clear();
  std::string_view scope;
  // A scope, NUL, "key\nvalue", NUL.
  for (const std::string_view part : split_ended<std::string_view>(settings, '\0')) {
    if (scope.empty()) {
      scope = part;
      continue;
    }
    const std::size_t name_end = std::min(part.find('\n'), part.size());
    // Those of the scope `command` are ours.
    if (scope != "command")
      take_setting(std::string(part.substr(0, name_end)),
                   name_end < part.size() ? std::string(part.substr(name_end + 1)) : "true");
    scope = {};
  }
  return {};
}

void Git::take_setting(const std::string& key, const std::string& value) {
  if (std::find(std::begin(kKnownSettings), std::end(kKnownSettings), key) != std::end(kKnownSettings))
    settings_[key] = value;
  has_includes_ = has_includes_ || key.starts_with("include");
  partial_ = partial_ || key == "extensions.partialclone" ||
             (key.starts_with("remote.") && key.ends_with(".promisor") && value != "false");
  if (key.starts_with("filter.")) {
    if (ends_with_any(key, {".clean", ".smudge", ".process"})) overrides_.emplace_back(key, "");
    if (key.ends_with(".required")) overrides_.emplace_back(key, "false");
  } else if (key.starts_with("merge.") && key.ends_with(".driver")) {
    overrides_.emplace_back(key, "git merge-file --marker-size=%L %A %O %B");
  } else if (key.starts_with("diff.") && ends_with_any(key, {".command", ".textconv"})) {
    overrides_.emplace_back(key, "");
  } else if (key.starts_with("trailer.") && ends_with_any(key, {".cmd", ".command"})) {
    overrides_.emplace_back(key, "false");
  }
}

std::string Git::setting(std::string_view name) const {
  const auto found = settings_.find(name);
  return found == settings_.end() ? std::string() : found->second;
}

Result<ProcessOutcome> Git::run(const GitCall& call, const Cancellation* cancel) const {
  const bool may_repeat = !call.as_owner && call.input_fd < 0 && call.output_fd < 0;
  for (int removed = 0;; ++removed) {
    auto outcome = run_once(call, cancel);
    if (!may_repeat || !outcome.ok() || outcome->exit_code == 0 || removed == kMaxOrphanedLocks ||
        !clear_orphaned_lock(*this, lock_in_the_way(outcome->err)))
      return outcome;
  }
}

Result<ProcessOutcome> Git::run_once(const GitCall& call, const Cancellation* cancel) const {
  ProcessSpec spec;
  spec.argv = {program_};
  spec.argv.insert(spec.argv.end(), call.arguments.begin(), call.arguments.end());
  spec.directory = call.work_tree.empty() ? "/" : call.work_tree;
  spec.place = call.place;
  spec.input = call.input;
  spec.input_fd = call.input_fd;
  spec.timeout = call.timeout;
  spec.max_capture_bytes = call.max_output_bytes;
  if (call.lock != nullptr) {
    spec.outlives_us = true;
    spec.descriptors = {{call.lock->fd(), kLockFd}};
  }
  const auto add = [&spec](std::string_view name, std::string_view value) {
    spec.environment.push_back(std::string(name) + "=" + std::string(value));
  };
  const auto& overrides = call.as_owner ? owner_overrides() : overrides_;
  const char* home = std::getenv("HOME");
  const char* path = std::getenv("PATH");  // it leads to their filters
  add("PATH", call.as_owner && path != nullptr ? std::string(kPath) + ":" + path : std::string(kPath));
  add("HOME", call.as_owner && home != nullptr ? home : "/nonexistent");
  add("LC_ALL", "C.UTF-8");
  add("GIT_DIR", call.git_dir.empty() ? common_dir_ : call.git_dir);
  if (!call.work_tree.empty()) {
    add("GIT_WORK_TREE", call.work_tree);
  } else if (settings_.contains("core.worktree")) {
    add("GIT_WORK_TREE",
        common_dir_);  // git would look for the one of the configuration, which may have gone
  }
  if (!call.index_file.empty()) add("GIT_INDEX_FILE", call.index_file);
  if (call.as_owner) {
    for (const char* name : kOwnerVariables) {
      if (const char* value = std::getenv(name)) add(name, value);
    }
  } else {
    add("GIT_CONFIG_NOSYSTEM", "1");
    add("GIT_CONFIG_GLOBAL", "/dev/null");
    add("GIT_ATTR_NOSYSTEM", "1");
  }
  add("GIT_NO_REPLACE_OBJECTS", "1");
  add("GIT_TERMINAL_PROMPT", "0");
  add("GIT_OPTIONAL_LOCKS", "0");
  add("GIT_ALLOW_PROTOCOL", "none");
  add("GIT_AUTHOR_NAME", kGitName);
  add("GIT_AUTHOR_EMAIL", kGitEmail);
  add("GIT_COMMITTER_NAME", kGitName);
  add("GIT_COMMITTER_EMAIL", kGitEmail);
  add("GIT_CONFIG_COUNT", std::to_string(overrides.size()));
  for (std::size_t i = 0; i < overrides.size(); ++i) {
    add("GIT_CONFIG_KEY_" + std::to_string(i), overrides[i].first);
    const bool excludes = !call.excludes.empty() && overrides[i].first == "core.excludesFile";
    add("GIT_CONFIG_VALUE_" + std::to_string(i), excludes ? call.excludes : overrides[i].second);
  }
  for (const std::string& variable : call.environment) {
    const std::string name = variable.substr(0, variable.find('=') + 1);
    std::erase_if(spec.environment, [&name](const std::string& ours) { return ours.starts_with(name); });
    spec.environment.push_back(variable);
  }
  GitOutputFile file(call.output_fd);
  auto outcome = run_process(spec, call.output_fd < 0 ? nullptr : &file, cancel);
  EZ_TRY(file.status());
  if (!outcome.ok()) return failed(call, outcome.error().message());
  if (outcome->stopped) {
    if (outcome->stopped->code() == Code::TaskCancelled) return *outcome->stopped;
    return failed(call, outcome->stopped->message());
  }
  return outcome;
}

Result<std::string> Git::text(const GitCall& call, const Cancellation* cancel) const {
  EZ_ASSIGN(ProcessOutcome outcome, run(call, cancel));
  if (outcome.exit_code != 0) return failed(call, first_lines(outcome));
  if (outcome.cut) return failed(call, "more output than expected");
  if (!outcome.out.empty() && outcome.out.back() == '\n') outcome.out.pop_back();
  if (call.arguments.size() > 1 && call.arguments[0] == "commit-tree")
    remember_commit(*this, outcome.out, call.arguments[1]);
  return std::move(outcome.out);
}

Result<std::string> Git::text(std::initializer_list<std::string> arguments) const {
  GitCall call;
  call.arguments = arguments;
  return text(call);
}

Result<std::string> Git::start_of(const std::string& base) const {
  if (base.empty()) return commit_of("HEAD");
  const bool is_id = base.size() >= 40 && base.find_first_not_of("0123456789abcdef") == std::string::npos;
  if (!is_id) {
    EZ_ASSIGN(std::string branch, commit_of("refs/heads/" + base));
    if (!branch.empty()) return branch;
  }
  return commit_of(base);
}

Result<bool> Git::is_ancestor(const std::string& older, const std::string& newer) const {
  GitCall call;
  call.arguments = {"merge-base", "--is-ancestor", older, newer};
  EZ_ASSIGN(const ProcessOutcome outcome, run(call));
  if (outcome.exit_code > 1) return failed(call, first_lines(outcome));
  return outcome.exit_code == 0;
}

Result<bool> Git::move_branch(const std::string& branch, const std::string& after, const std::string& before,
                              const std::string& reason, const FileLock& lock) const {
  const std::string ref = "refs/heads/" + branch;
  const std::string zero(after.empty() ? before.size() : after.size(), '0');
  GitCall call;
  call.lock = &lock;
  call.arguments = {"update-ref", "-m", reason};
  if (after.empty()) {
    call.arguments.insert(call.arguments.end(), {"-d", ref, before});
  } else {
    call.arguments.insert(call.arguments.end(), {ref, after, before.empty() ? zero : before});
  }
  EZ_ASSIGN(const ProcessOutcome outcome, run(call));
  if (outcome.exit_code == 0) return true;
  EZ_ASSIGN(const std::string now, commit_of(ref));
  if (now != before) return false;
  return failed(call, first_lines(outcome));
}

Result<std::string> Git::checked_out_at(const std::string& branch, std::chrono::milliseconds wait) const {
  auto found = text({"for-each-ref", "--format=%(worktreepath)", "refs/heads/" + branch});
  if (found.ok()) return found;
  EZ_ASSIGN(const FileLock lock, lock_branches(wait));
  return checked_out_at(branch, lock);
}

Result<std::string> Git::checked_out_at(const std::string& branch, const FileLock&) const {
  auto pause = kRecordPause;
  for (int tries = 1;; ++tries) {
    auto found = text({"for-each-ref", "--format=%(worktreepath)", "refs/heads/" + branch});
    if (found.ok() || tries == kRecordTries) return found;
    std::this_thread::sleep_for(pause);  // a git of the user's, which our lock does not hold
    pause *= 2;
  }
}

Status Git::check_branch_name(const std::string& branch) const {
  if (is_plain_branch(branch)) return {};
  GitCall call;
  call.arguments = {"check-ref-format", "refs/heads/" + branch};
  EZ_ASSIGN(const ProcessOutcome outcome, run(call));
  if (outcome.exit_code != 0 || branch.empty() || branch[0] == '-') {
    return Error(Code::InvalidArgument, "\"" + branch + "\" cannot be the name of a branch");
  }
  return {};
}

}  // namespace ez::agents
