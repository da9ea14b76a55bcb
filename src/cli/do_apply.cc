#include "cli/do_apply.h"

#include <unistd.h>

#include <cstdlib>

#include "base/ascii.h"
#include "base/split.h"
#include "cli/text.h"
#include "sandbox/process.h"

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

Status prepare_applying(Applying& applying) {
  const std::string& repository = applying.repository;
  if (!own_git(repository, {"diff", "--cached", "--quiet"}).ok() ||
      own_git(repository, {"rev-parse", "--quiet", "--verify", "MERGE_HEAD"}).ok()) {
    return Error(Code::RepositoryInvalid, "--apply: changes are staged, or a merge is under way",
                 "Commit them first, or take them back.");
  }
  if (applying.squash && !own_git(repository, {"var", "GIT_COMMITTER_IDENT"}).ok()) {
    return Error(Code::RepositoryInvalid, "--squash: git does not know who commits",
                 "Set user.name and user.email with `git config`.");
  }
  EZ_ASSIGN(applying.position, own_git(repository, {"rev-parse", "HEAD", "--symbolic-full-name", "HEAD"}));
  return {};
}

Status apply_branch(const Applying& applying, const std::string& branch) {
  const std::string& repository = applying.repository;
  const std::string ref = "refs/heads/" + branch;
  std::string message;
  const auto merge = [&]() -> Status {
    Applying now = applying;
    EZ_TRY(prepare_applying(now));
    if (now.position != applying.position) {
      return Error(Code::RepositoryInvalid,
                   "--apply: you have committed or switched branches meanwhile, and the work was not checked "
                   "with that");
    }
    EZ_ASSIGN(message, squashed_message(repository, ref));
    EZ_TRY(own_git(repository, {"merge", "--ff-only", "--no-autostash",
                                applying.squash ? "--squash" : "--no-squash", ref}));
    return {};
  };
  if (const Status merged = merge(); !merged.ok())
    return Error(merged.error().code(), merged.error().message(),
                 "Nothing was applied; `git merge " + branch + "` takes it over.");
  if (!applying.squash) return {};
  const auto made =
      own_git(repository, {"commit", "--quiet", applying.signoff ? "--signoff" : "--no-signoff", "--file=-"},
              message);
  return made.ok()
             ? Status()
             : Error(Code::GitFailed, made.error().message(), "The work is staged; `git commit` commits it.");
}

}  // namespace ez::cli
