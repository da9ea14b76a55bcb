#include "cli/hook_turn.h"

#include <filesystem>

#include "base/clock.h"
#include "base/json.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "base/split.h"
#include "git/workspace/git.h"
#include "git/workspace/git_changes.h"
#include "orchestration/request_size.h"
#include "security/crypto/private_file.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxUntrackedFiles = 2'000;
constexpr std::uintmax_t kMaxUntrackedBytes = 32 << 20;
constexpr std::chrono::hours kLongestTurn{12};

std::filesystem::path turn_file(const agents::Git& git, const std::string& session) {
  return git.own_dir() + "/ez-turns/" + sha256_hex(session);
}

Value read_turn(const std::string& file) {
  const auto text = security::read_private_file(file);
  return text.ok() ? parsed_or_null(*text) : Value();
}

void forget_old_turns(const std::filesystem::path& folder) {
  const auto oldest = std::filesystem::file_time_type::clock::now() - kLongestTurn;
  std::error_code failed;
  for (std::filesystem::directory_iterator at(folder, failed), end; !failed && at != end;
       at.increment(failed)) {
    if (at->last_write_time(failed) < oldest) std::filesystem::remove(at->path(), failed);
  }
}

// It copies untracked files into the repository, so a forgotten data set or build folder must stop it.
Result<std::string> turn_snapshot(const agents::Git& git, const std::string& head) {
  agents::GitCall call;
  call.as_owner = true;
  call.git_dir = git.own_dir();
  call.work_tree = git.top();
  call.arguments = {"ls-files", "--others", "--exclude-standard", "-z"};
  EZ_ASSIGN(const std::string names, git.text(call));
  std::uintmax_t bytes = 0, count = 0;
  for (const std::string& name : split_between(names, '\0')) {
    std::error_code failed;
    const std::uintmax_t size = std::filesystem::file_size(git.top() + "/" + name, failed);
    if (failed) continue;
    bytes += size;
    if (++count > kMaxUntrackedFiles || bytes > kMaxUntrackedBytes)
      return Error(Code::PayloadTooLarge, "more than 2,000 files or 32 MiB are neither tracked nor ignored");
  }
  return agents::commit_changes(git.top(), head, "");
}

// After a checkout, a pull or a reset, the difference has the work of others.
Result<bool> moved_over_older_commits(const agents::Git& git, const Value& turn, const std::string& head) {
  const std::string earlier(turn.string_or("head", ""));
  if (earlier == head) return false;
  EZ_ASSIGN(const std::string older,
            git.text({"rev-list", "-1", "--min-age=" + std::to_string(turn.int_or("seconds", 1) - 1),
                      earlier + "..." + head, "--"}));
  return !older.empty();
}

}  // namespace

Status begin_hook_turn(const std::string& top, const std::string& session, const std::string& prompt) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(top));
  EZ_ASSIGN(const std::string head, git.commit_of("HEAD"));
  if (head.empty()) return {};
  const std::filesystem::path file = turn_file(git, session);
  forget_old_turns(file.parent_path());
  Value turn = read_turn(file);
  if (!turn.is_map()) {
    EZ_ASSIGN(const std::string base, turn_snapshot(git, head));
    turn = Value::Map{{"head", head}, {"base", base}, {"seconds", system_clock().now_ms() / 1000}};
  }
  turn.set("request", shortened(std::string(turn.string_or("request", "")) + prompt + "\n\n",
                                orchestration::kMaxRequestBytes));
  return security::replace_private_file(file, to_json(turn));
}

Result<std::optional<TurnChange>> end_hook_turn(const std::string& top, const std::string& session) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(top));
  const std::filesystem::path file = turn_file(git, session);
  const Value turn = read_turn(file);
  std::string base(turn.string_or("base", ""));
  std::error_code failed;
  if (!std::filesystem::remove(file, failed) || !agents::is_object_id(base) ||
      !agents::is_object_id(turn.string_or("head", "")))
    return std::optional<TurnChange>();
  EZ_ASSIGN(const std::string head, git.commit_of("HEAD"));
  EZ_ASSIGN(const bool moved, moved_over_older_commits(git, turn, head));
  if (moved) base = head;
  EZ_ASSIGN(const std::string now, turn_snapshot(git, head));
  EZ_ASSIGN(const std::string before, git.text({"rev-parse", base + "^{tree}"}));
  EZ_ASSIGN(const std::string after, git.text({"rev-parse", now + "^{tree}"}));
  if (before == after) return std::optional<TurnChange>();
  EZ_ASSIGN(const std::string commit,
            git.text({"commit-tree", after, "-p", base, "-m", "One turn of an agent\n\nEz-Turn: stop hook"}));
  return std::optional(TurnChange{commit, std::string(turn.string_or("request", ""))});
}

}  // namespace ez::cli
