#include "git/workspace/git_start.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <vector>
#include "git/workspace/git_lookup.h"
#include "git/workspace/packed_refs.h"

namespace ez::agents {
namespace {

// For messages: the working tree, or the directory of a bare repository.
const std::string& place_of(const Git& git) { return git.top().empty() ? git.common_dir() : git.top(); }

Status check_rights(const Git& git) {
  for (const char* part : {"", "/objects", "/refs"}) {
    const std::string path = git.common_dir() + part;
    if (::access(path.c_str(), F_OK) != 0 || ::access(path.c_str(), W_OK | X_OK) == 0) continue;
    const bool read_only = errno == EROFS;
    return Error(
        Code::RepositoryInvalid, "ez may not write into " + path + ", where the work of a run is kept",
        read_only
            ? "For ez that file system is read-only. The services of its package write only below /srv; name "
              "another place with ReadWritePaths= in `systemctl edit`."
            : "Give the user that runs ez the right to write there, or run ez as the repository's owner.");
  }
  return {};
}

// References are files: there is no a/b where a is one, and no a where a/b is.
Status check_branch(const Git& git, const StartQuestion& question) {
  const std::string& branch = question.branch;
  if (branch.empty()) return {};
  EZ_TRY(git.check_branch_name(branch));
  GitCall call;
  call.arguments = {"for-each-ref", "--count=50", "--format=%(refname:lstrip=2)", "refs/heads/" + branch};
  for (std::size_t slash = branch.find('/'); slash != std::string::npos;
       slash = branch.find('/', slash + 1)) {
    if (!may_have_ref(git, "refs/heads/" + branch.substr(0, slash))) continue;
    // With its last character as a pattern, a name stands for itself alone, not for what lies below it.
    call.arguments.push_back("refs/heads/" + branch.substr(0, slash - 1) + "[" + branch[slash - 1] + "]");
  }
  EZ_ASSIGN(const std::string found, git.text(call));
  if (found.empty()) return {};
  const std::string first = found.substr(0, found.find('\n'));
  if (first != branch) {
    return Error(
        Code::InvalidArgument,
        "there can be no branch " + branch + " in " + place_of(git) + " while there is one called " + first,
        "Rename that one (git branch -m " + first + " NEW-NAME), or give the workflow another `branch`.");
  }
  if (!question.writes) return {};
  EZ_ASSIGN(const std::string where, git.checked_out_at(branch, std::chrono::seconds(10)));
  if (where.empty()) return {};
  return Error(Code::BranchCheckedOut, "the run's branch " + branch + " is checked out at " + where,
               "Check out another branch there, or give the workflow another `branch`.");
}

// A clone that was made with a filter gets what it lacks when somebody looks at it. ez asks no other machine.
Status check_objects(const Git& git, const std::string& commit, const std::string& base) {
  if (!git.is_partial()) return {};
  GitCall call;
  call.arguments = {"rev-list", "--objects", "--missing=print", "--no-walk", "--quiet", commit};
  call.max_output_bytes = 256 * 1024 * 1024;
  EZ_ASSIGN(const ProcessOutcome outcome, git.run(call));
  const auto missing = std::count(outcome.out.begin(), outcome.out.end(), '?');
  if (outcome.exit_code == 0 && missing == 0) return {};
  return Error(Code::RepositoryInvalid,
               place_of(git) + " is a partial clone and lacks " +
                   (missing > 0 ? std::to_string(missing) + (missing == 1 ? " file" : " files")
                                : std::string("parts")) +
                   " of " + (base.empty() ? commit.substr(0, 12) : base),
               "Fetch them: git -C '" + place_of(git) + "' fetch --refetch --no-filter.");
}

}  // namespace

Error no_such_start(const Git& git, const std::string& base) {
  if (base.empty() || base == "HEAD") {
    return Error(Code::RepositoryInvalid, "what is checked out in " + place_of(git) + " has no commit yet",
                 "Make a first one, which runs can begin with: git add -A && git commit -m first.");
  }
  return Error(Code::RepositoryInvalid, place_of(git) + " has no commit \"" + base + "\" to begin with",
               "Fetch it, or give the workflow another `base`.");
}

Result<std::string> base_name(const Git& git, const std::string& base) {
  if (!base.empty() && base != "HEAD") return base;
  return checked_out_branch(git);
}

Result<std::string> check_start_point(const StartQuestion& question) {
  EZ_ASSIGN(const Git git, Git::open(question.repository));
  EZ_TRY(check_rights(git));
  EZ_ASSIGN(const std::string commit, git.start_of(question.base));
  if (commit.empty()) return no_such_start(git, question.base);
  EZ_TRY(check_branch(git, question));
  EZ_TRY(check_objects(git, commit, question.base));
  return commit;
}

}  // namespace ez::agents
