// Repositories and commits that this process has looked up. A look at the disk tells whether the answer still
// holds, which costs far less than starting git.
#include "git/workspace/git_lookup.h"
#include <sys/stat.h>
#include <unistd.h>
#include <filesystem>
#include <mutex>
#include "base/ascii.h"
#include "git/workspace/git.h"
#include "sandbox/files.h"

namespace ez::agents {

namespace {

constexpr std::size_t kMaxRememberedLookups = 256;  // of each kind
constexpr std::size_t kMaxStampedConfig = 64 << 10;

template <typename Answer>
class RememberedLookups {
 public:
  std::optional<Answer> find(const std::string& key) {
    const std::lock_guard lock(mutex_);
    const auto found = answers_.find(key);
    return found == answers_.end() ? std::nullopt : std::optional(found->second);
  }

  void keep(const std::string& key, const Answer& answer) {
    const std::lock_guard lock(mutex_);
    if (answers_.size() >= kMaxRememberedLookups) answers_.clear();
    answers_.insert_or_assign(key, answer);
  }

 private:
  std::mutex mutex_;
  std::map<std::string, Answer> answers_;
};

// The files that may hold the object. Empty: it may lie in another repository.
std::string place_of_object(const std::string& common_dir, const std::string& id) {
  const std::string objects = common_dir + "/objects/";
  std::string place = objects + id.substr(0, 2) + "/" + id.substr(2);
  if (::access(place.c_str(), R_OK) == 0) return place;
  if (::access((objects + "info/alternates").c_str(), F_OK) == 0) return "";
  place += " in";
  std::error_code failed;
  for (std::filesystem::directory_iterator it(objects + "pack", failed), end; !failed && it != end;
       it.increment(failed))
    place += " " + it->path().filename().string();
  return place.size() > kMaxStampedConfig ? "" : place;
}

// By their places.
RememberedLookups<bool>& known_commits() {
  static RememberedLookups<bool> commits;
  return commits;
}

// By repository and commit.
RememberedLookups<std::string>& known_trees() {
  static RememberedLookups<std::string> trees;
  return trees;
}

struct LooseHead {
  std::string branch, id;
};

// Nullopt unless HEAD names a branch whose own file holds an id; git reads every other form.
std::optional<LooseHead> loose_head(const Git& git) {
  constexpr std::string_view kOnBranch = "ref: refs/heads/";
  constexpr std::size_t kMaxRefBytes = 1024;
  const Result<std::string> head = read_file(git.own_dir() + "/HEAD", kMaxRefBytes);
  if (!head.ok() || !head->starts_with(kOnBranch) || head->find("..") != std::string::npos)
    return std::nullopt;
  std::string branch(strip(std::string_view(*head).substr(kOnBranch.size())));
  const std::string file = git.common_dir() + "/refs/heads/" + branch;
  std::error_code failed;
  if (!is_regular_file(std::filesystem::symlink_status(file, failed))) return std::nullopt;
  const Result<std::string> id = read_file(file, kMaxRefBytes);
  if (!id.ok() || !is_object_id(strip(*id))) return std::nullopt;
  return LooseHead{std::move(branch), std::string(strip(*id))};
}

}  // namespace

std::string tree_ish(const Git& git, const std::string& commit) {
  return known_trees().find(git.common_dir() + " " + commit).value_or(commit);
}

Result<std::string> checked_out_branch(const Git& git) {
  if (const auto head = loose_head(git)) return head->branch;
  GitCall call;
  call.git_dir = git.own_dir();
  call.arguments = {"branch", "--show-current"};
  return git.text(call);
}

void remember_commit(const Git& git, const std::string& id, const std::string& tree) {
  if (is_object_id(tree)) known_trees().keep(git.common_dir() + " " + id, tree);
  const std::string place = is_object_id(id) ? place_of_object(git.common_dir(), id) : "";
  if (!place.empty()) known_commits().keep(place, true);
}

std::string Git::stamp_for(const std::string& repository) const {
  if (repository != top_ && repository != common_dir_) return "";  // a repository may appear in between
  std::string stamp;
  for (const std::string& path : {repository, common_dir_ + "/objects", common_dir_ + "/refs", own_dir_}) {
    struct stat info{};
    if (::stat(path.c_str(), &info) != 0 || info.st_uid != ::geteuid()) return "";
    stamp += std::to_string(info.st_ino) + " " + std::to_string(info.st_mode) + " ";
  }
  if (::access((own_dir_ + "/HEAD").c_str(), R_OK) != 0) return "";
  for (const std::string& path : {repository + "/.git", own_dir_ + "/commondir", common_dir_ + "/config",
                                  common_dir_ + "/config.worktree", own_dir_ + "/config.worktree"}) {
    struct stat info{};
    stamp += std::to_string(::stat(path.c_str(), &info) == 0 ? info.st_ino : 0) + '\0';
    if (!S_ISREG(info.st_mode)) continue;
    const Result<std::string> text = read_file(path, kMaxStampedConfig);
    if (!text.ok()) return "";
    stamp += *text + '\0';
  }
  return stamp;
}

Result<Git> Git::open(const std::string& repository) {
  static RememberedLookups<Git> opened;
  if (auto known = opened.find(repository); known && known->stamp_ == known->stamp_for(repository))
    return std::move(*known);
  EZ_ASSIGN(Git git, find(repository));
  if (!git.stamp_.empty() && !git.has_includes_) opened.keep(repository, git);
  return git;
}

Result<std::string> Git::commit_of(const std::string& name) const {
  const std::string id = name == "HEAD" ? loose_head(*this).value_or(LooseHead{}).id : name;
  if (is_object_id(id) && known_commits().find(place_of_object(common_dir_, id))) return id;
  GitCall call;
  call.git_dir = own_dir_;
  call.arguments = {"rev-parse", "--verify", "--quiet", "--end-of-options", name + "^{commit}"};
  EZ_ASSIGN(const ProcessOutcome outcome, run(call));
  std::string commit(outcome.exit_code == 0 ? strip(outcome.out) : "");
  remember_commit(*this, commit);
  return commit;
}

}  // namespace ez::agents
