#include "jobs/update_journal.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <thread>

#include "base/name_list.h"
#include "base/read_integer.h"
#include "base/split.h"
#include "git/workspace/git_diff.h"
#include "jobs/hook_leavings.h"
#include "jobs/own_git.h"
#include "jobs/own_index.h"
#include "jobs/work.h"
#include "sandbox/files.h"

namespace ez::jobs {
namespace {

constexpr std::chrono::seconds kUpdateLockWait{60};
constexpr std::chrono::milliseconds kIndexLockPause{50};
constexpr int kIndexLockTries = 40;  // an editor's `git status` holds it for a moment
constexpr std::string_view kIndexLockText = "ez apply\n";
constexpr std::size_t kMaxJournalBytes = 256 << 20;
constexpr std::size_t kRecordReserveBytes = 32 << 10;
constexpr std::size_t kJournalHeadFields = 4;

std::string index_lock_path(const agents::Git& git) { return git.own_dir() + "/index.lock"; }
std::string journal_path(const agents::Git& git) { return journal_folder(git) + "/journal"; }
// In a file of its own, since older versions read the journal too.
std::string records_path(const agents::Git& git) { return journal_folder(git) + "/records"; }
// The point of no return of an update without commits.
std::string swapped_mark(const agents::Git& git) { return journal_folder(git) + "/swapped"; }

bool holds_index_lock(const agents::Git& git) {
  const auto text = agents::read_file(index_lock_path(git), kIndexLockText.size());
  return text.ok() && *text == kIndexLockText;
}

// A rename cannot leave its file system.
std::string place_beside_files(const agents::Git& git, const std::string& name) {
  struct stat of_git{};
  struct stat of_top{};
  const bool is_same = ::stat(git.own_dir().c_str(), &of_git) == 0 &&
                       ::stat(git.top().c_str(), &of_top) == 0 && of_git.st_dev == of_top.st_dev;
  return is_same ? git.own_dir() + "/" + name : git.top() + "/." + name;
}

// Fields that each end with a zero byte, since paths may hold anything else.
Result<UpdateJournal> read_journal(const agents::Git& git) {
  EZ_ASSIGN(const std::string text, agents::read_file(journal_path(git), kMaxJournalBytes));
  const std::vector<std::string> fields = split_ended(text, '\0');
  if (fields.size() < kJournalHeadFields || (fields.size() - kJournalHeadFields) % 3 != 0 ||
      !agents::is_object_id(fields[0]) || !agents::is_object_id(fields[3]))
    return Error(Code::IoFailed, journal_path(git) + " is damaged",
                 "Your earlier files are in " + stage_folder(git) + "/old. Then remove both folders.");
  UpdateJournal journal{{fields[0], fields[1]},
                        leading_integer<std::int64_t>(fields[2]),
                        fields[3],
                        {git.top(), stage_folder(git), {}}};
  for (std::size_t i = kJournalHeadFields; i < fields.size(); i += 3)
    journal.swap.files.push_back({fields[i], fields[i + 1], fields[i + 2]});
  if (::access(records_path(git).c_str(), F_OK) != 0) return journal;
  EZ_ASSIGN(const std::string records, agents::read_file(records_path(git), kMaxJournalBytes));
  std::string_view lines = records;
  journal.planned_tree = take_until(lines, '\n');
  EZ_ASSIGN(journal.records, parse_record_changes(lines));
  return journal;
}

// The journal goes first: without it, the rest means nothing.
Status clear_update(const agents::Git& git) {
  ::unlink(journal_path(git).c_str());
  if (holds_index_lock(git)) ::unlink(index_lock_path(git).c_str());
  EZ_TRY(agents::remove_tree(stage_folder(git)));
  return agents::remove_tree(journal_folder(git));
}

// Oldest first, and at most as many as were planned.
Result<std::vector<std::string>> commits_made(const agents::Git& git, const UpdateJournal& journal,
                                              const Checkout& now) {
  if (journal.commits == 0 || now.commit == journal.at.commit) return std::vector<std::string>();
  if (journal.commits == 1) return std::vector{now.commit};
  EZ_ASSIGN(const std::string listed, git.text({"rev-list", "--reverse", "--first-parent",
                                                "--max-count=" + std::to_string(journal.commits), now.commit,
                                                "^" + journal.at.commit}));
  return split_ended(listed, '\n');
}

// As after any commit, what a hook has staged replaces what the person had staged in those lines.
Status stage_changes_of_hooks(const agents::Git& git, const std::string& index, const std::string& planned,
                              const std::string& commit) {
  ::unlink((index + ".lock").c_str());
  EZ_ASSIGN(const std::string staged, tree_of_index(git, index));
  EZ_ASSIGN(const std::string tree, merge_preferring_ours(git, {planned, commit, staged}));
  return move_index_with_flags(git, index, staged, tree);
}

}  // namespace

Result<agents::FileLock> lock_updates(const agents::Git& git) {
  return agents::FileLock::acquire(git.own_dir() + "/ez-apply.lock", kUpdateLockWait);
}

std::string journal_folder(const agents::Git& git) { return git.own_dir() + "/ez-apply"; }
std::string commit_index(const agents::Git& git) { return journal_folder(git) + "/commit"; }
std::string stage_folder(const agents::Git& git) { return place_beside_files(git, "ez-apply-files"); }

Status lock_index(const agents::Git& git) {
  const std::string path = index_lock_path(git);
  for (int tries = 0; tries < kIndexLockTries; ++tries) {
    const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
    if (!file.valid() && errno == EEXIST) {
      std::this_thread::sleep_for(kIndexLockPause);
      continue;
    }
    if (file.valid() && ::write(file.get(), kIndexLockText.data(), kIndexLockText.size()) > 0) return {};
    const Error failed = system_error(Code::IoFailed, Code::DiskFull, "creation of " + path, errno);
    if (file.valid()) ::unlink(path.c_str());
    return failed;
  }
  return Error(Code::RepositoryBusy, "another git holds " + path, "If none is running, remove that file.");
}

Status write_journal(const agents::Git& git, const UpdateJournal& journal) {
  std::string text;
  const auto add = [&](std::initializer_list<std::string_view> fields) {
    for (const std::string_view field : fields) text.append(field).push_back('\0');
  };
  add({journal.at.commit, journal.at.ref, std::to_string(journal.commits), journal.files_tree});
  for (const SwappedFile& file : journal.swap.files) add({file.path, file.old_stamp, file.new_stamp});
  EZ_TRY(agents::write_file(records_path(git),
                            journal.planned_tree + "\n" + record_changes_text(journal.records)));
  // The records follow the commits, when it is too late to refuse.
  EZ_TRY(agents::write_file(journal.swap.stage + "/reserve",
                            std::string(journal.records.size() * kRecordReserveBytes, ' ')));
  return agents::write_file(journal_path(git), text);
}

Result<UpdatedCheckout> complete_update(const agents::Git& git, const UpdateJournal& journal,
                                        std::vector<std::string> commits) {
  UpdatedCheckout done{std::move(commits)};
  if (done.commits.empty()) {
    EZ_TRY(agents::write_file(swapped_mark(git), ""));
  } else if (agents::is_object_id(journal.planned_tree)) {
    EZ_ASSIGN(const auto by_hooks, agents::diff_trees(git, journal.planned_tree, done.commits.back()));
    for (const agents::Change& change : by_hooks) done.changed_by_hooks.push_back(change.path);
  }
  const std::string next = journal_folder(git) + "/index";
  if (holds_index_lock(git) && ::access(next.c_str(), F_OK) == 0) {
    // Even on a full disk, the index has to be unlocked.
    if (!done.changed_by_hooks.empty())
      (void)stage_changes_of_hooks(git, next, journal.planned_tree, done.commits.back());
    if (::rename(next.c_str(), (git.own_dir() + "/index").c_str()) != 0)
      return system_error(Code::IoFailed, Code::DiskFull, "rename of " + next, errno);
  }
  // This makes room for the records.
  EZ_TRY(agents::remove_tree(stage_folder(git)));
  done.recorded = change_records(git, journal.records, done.commits);
  EZ_TRY(clear_update(git));
  return done;
}

Result<Recovery> recover_update(const agents::Git& git) {
  Recovery done;
  done.was_under_way = ::access(journal_path(git).c_str(), F_OK) == 0;
  if (!done.was_under_way) {
    EZ_TRY(clear_update(git));
    return done;
  }
  EZ_ASSIGN(const UpdateJournal journal, read_journal(git));
  EZ_ASSIGN(const Checkout now, checkout_of(git));
  const bool is_locked = holds_index_lock(git);
  if (is_locked) ::unlink((git.own_dir() + "/MERGE_HEAD").c_str());
  EZ_ASSIGN(const std::vector<std::string> commits, commits_made(git, journal, now));
  if (journal.commits > 0 && now != journal.at && !is_locked) {
    // Without our lock the commits may be the person's, who has gone on with the files as they were.
    done.completed =
        UpdatedCheckout{std::vector(static_cast<std::size_t>(journal.commits), now.commit),
                        {},
                        Error(Code::RepositoryBusy, "the lock of the index was removed meanwhile")};
    EZ_TRY(clear_update(git));
    return done;
  }
  if (journal.commits > 0 ? std::ssize(commits) == journal.commits
                          : ::access(swapped_mark(git).c_str(), F_OK) == 0) {
    EZ_ASSIGN(done.completed, complete_update(git, journal, commits));
    return done;
  }
  if (!commits.empty()) {
    EZ_TRY(own_git(git.top(),
                   {{"update-ref", "-m", "ez apply: taken back", "HEAD", journal.at.commit, now.commit}}));
  }
  EZ_TRY(take_back_hooks(git, journal.swap, commit_index(git)));
  const std::string kept = place_beside_files(git, "ez-kept");
  const auto new_text = [&](const std::string& path) {
    return own_git(git.top(), {{"cat-file", "--filters", journal.files_tree + ":" + path}});
  };
  EZ_ASSIGN(const std::vector<std::string> aside, take_back(journal.swap, new_text, kept));
  if (!aside.empty())
    done.kept = "A hook or an editor had changed " + name_list(aside) + "; that version is in " + kept + ".";
  EZ_TRY(clear_update(git));
  return done;
}

AbortOnDeath::AbortOnDeath(const std::string& program, const std::string& top) {
  std::array<int, 2> ends{};
  if (program.empty() || ::pipe2(ends.data(), O_CLOEXEC) != 0) return;
  const UniqueFd read_end(ends[0]);
  pipe_ = UniqueFd(ends[1]);
  std::array<std::string, 5> words{"sh", "-c", R"(read -r word; cd "$1" && exec "$0" apply --abort)", program,
                                   top};
  std::array<char*, words.size() + 1> argv{};
  for (std::size_t i = 0; i < words.size(); ++i) argv[i] = words[i].data();
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_adddup2(&files, read_end.get(), STDIN_FILENO);
  ::posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
  ::posix_spawn_file_actions_adddup2(&files, STDOUT_FILENO, STDERR_FILENO);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);
  if (::posix_spawn(&shell_, "/bin/sh", &files, &attributes, argv.data(), environ) != 0) shell_ = 0;
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
}

AbortOnDeath::~AbortOnDeath() {
  if (shell_ <= 0) return;
  ::kill(shell_, SIGKILL);
  ::waitpid(shell_, nullptr, 0);
}

}  // namespace ez::jobs
