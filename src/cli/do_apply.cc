#include "cli/do_apply.h"

#include <unistd.h>

#include <cstdlib>

#include "agents/sandbox/process.h"
#include "base/ascii.h"
#include "base/split.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::chrono::minutes kHookPatience{30};  // a pre-commit hook may run the tests

Result<std::string> own_git(const std::string& repository, const std::vector<std::string>& arguments,
                            const std::string& input = "") {
  const char* path = std::getenv("PATH");
  agents::ProcessSpec spec;
  spec.argv = {agents::find_program("git", path == nullptr ? "/usr/bin" : path)};
  spec.argv.insert(spec.argv.end(), arguments.begin(), arguments.end());
  for (char** variable = environ; *variable != nullptr; ++variable) spec.environment.emplace_back(*variable);
  spec.directory = repository;
  spec.input = input;
  spec.timeout = kHookPatience;
  EZ_ASSIGN(agents::ProcessOutcome ended, agents::run_process(spec));
  if (ended.succeeded()) return std::move(ended.out);
  return Error(Code::GitFailed,
               "git " + arguments[0] + ": " + clipped(printable(strip(ended.err + ended.out)), 600));
}

// The messages of the work, oldest first, without the trailers that name run and task.
Result<std::string> squashed_message(const std::string& repository, const std::string& branch) {
  EZ_ASSIGN(const std::string all,
            own_git(repository, {"log", "--no-merges", "--no-show-signature", "--reverse", "--format=%B",
                                 "HEAD.." + branch, "--"}));
  std::string message;
  for (const std::string& line : split_between(all, '\n')) {
    if (!line.starts_with("Ez-")) message += line + "\n";
  }
  return message;
}

}  // namespace

Status check_can_apply(const std::string& repository, const ApplyChoice& choice) {
  if (!own_git(repository, {"diff", "--cached", "--quiet"}).ok()) {
    return Error(Code::RepositoryInvalid,
                 "--apply: changes are staged, and would become a part of the commit",
                 "Commit or unstage them first.");
  }
  if (choice.squash && !own_git(repository, {"var", "GIT_COMMITTER_IDENT"}).ok()) {
    return Error(Code::RepositoryInvalid, "--squash: git does not know who commits",
                 "Set user.name and user.email with `git config`.");
  }
  return {};
}

Status apply_branch(const std::string& repository, const std::string& branch, const ApplyChoice& choice) {
  EZ_TRY(check_can_apply(repository, choice));
  const std::string ref = "refs/heads/" + branch;
  EZ_ASSIGN(const std::string message, squashed_message(repository, ref));
  const auto merged = own_git(repository, {"merge", "--ff", choice.squash ? "--squash" : "--no-edit", ref});
  if (!merged.ok()) {
    // Nothing was staged before, so this takes back the merge alone.
    [[maybe_unused]] const auto undone = own_git(repository, {"reset", "--merge"});
    return merged.error();
  }
  if (!choice.squash) return {};
  EZ_TRY(own_git(repository, {"commit", "--quiet", choice.signoff ? "--signoff" : "--no-signoff", "--file=-"},
                 message));
  return {};
}

}  // namespace ez::cli
