// Mirrors: the server's bare repositories for runs that name addresses, one for each address and namespace.
//
// refs/heads of a mirror holds only what runs made; what was fetched is in refs/remotes/origin and refs/tags.
// Objects go only with it (mirror_keeper.h). A run on several repositories, or on a folder, works in a joint
// repository (joint.h), and parts() gives its work as commits of each.
//
// Threads: any; calls block, for as long as a transfer takes. Errors of all: REPOSITORY_INVALID,
// REMOTE_UNREACHABLE, REMOTE_REFUSED, ADDRESS_REFUSED, REPOSITORY_BUSY, GIT_FAILED, those of secrets and of
// replicated_mirror.h.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "config/repository_source.h"
#include "git/mirror/mirror_entries.h"
#include "git/mirror/mirror_keeper.h"
#include "git/workspace/git_run_branch.h"
#include "http/address_guard.h"

namespace ez::agents {

class MirrorReplica;

// By which a published commit, signed or with other authors, names the run's own.
inline constexpr std::string_view kTwinTrailer = "Ez-Commit";

struct GitLogin {
  std::string user;   // empty: one that the forges take with a token
  std::string token;  // empty: there is none
};

// How the server reaches one address.
struct RemoteAccess {
  GitLogin login;
  std::string ssh_key;  // the private key itself
  std::string known_hosts_file;
  std::string ca_file;
  std::int64_t depth = 0;  // of the history that a new mirror gets; 0: all
};

struct MirrorOptions {
  std::string data;  // the server's directory
  // Whether those of the user who runs the server serve every run. It is asked for each transfer.
  std::function<bool()> own_credentials = [] { return true; };
  MirrorLimits limits;
  MirrorReplica* replica = nullptr;  // in a cluster; it outlives the mirrors
  http::AddressGuard guard;
  std::function<Status(const config::RepositorySource&)> confine;  // whether runs may use it
  std::function<Result<RemoteAccess>(const std::string& name_space, const config::RepositorySource&)> access;
  // Asked for an address of HTTP to which `access` gives no token; may be empty.
  std::function<Result<GitLogin>(const std::string& name_space, const config::RepositorySource&)> login;
  // Whether that pull request of the repository at that address is merged or closed; may be empty.
  std::function<Result<bool>(const std::string& name_space, const std::string& project, std::int64_t number)>
      has_ended;
  // The present address of a repository whose host answers with a redirect, or an empty text; may be empty.
  std::function<std::string(const std::string& name_space, const config::RepositorySource&)> moved_to;
};

// What a run says of its repository.
struct RunRepository {
  std::string name_space;
  std::string repository;
  RunOrigin origin;
};

// A run's work in one of its repositories.
struct RepositoryPart {
  config::RepositorySource source;
  Git git;            // the mirror, or the repository at the path; it has both commits
  std::string start;  // with which the run began
  std::string head;   // equal to `start`: nothing was changed here
};

struct RemoteHead {
  std::string branch;  // empty for a tag or a commit
  std::string commit;  // empty: the remote has nothing of that name
};

class Mirrors {
 public:
  explicit Mirrors(MirrorOptions options);
  // Breaks off all transfers, now and later, with SHUTTING_DOWN.
  void stop() { stopping_.cancel(); }
  [[nodiscard]] MirrorKeeper& keeper() { return keeper_; }
  // The mirrors and the joint repository of a run.
  [[nodiscard]] std::vector<std::string> folders_of(const RunRepository& run) const;

  // In a cluster the folders are caches (mirror_replica.h); on a single server these do nothing. Who opens a
  // folder calls restore() first, and keep() before a change is acknowledged. The calls further down do both.
  [[nodiscard]] bool are_replicated() const { return options_.replica != nullptr; }
  [[nodiscard]] Status restore(const RunRepository& run) const;
  [[nodiscard]] Status keep(const RunRepository& run) const;
  // `commits`: those that are needed even if no ref names them.
  [[nodiscard]] Status keep(const Git& git, const std::vector<std::string>& commits, MirrorScope scope) const;
  // Restores and keeps all mirrors.
  [[nodiscard]] Status synchronize() const;
  // After the keeper has removed it.
  [[nodiscard]] Status forget(const std::string& folder) const;

  // Whether a run could begin at the default branch of that address. Fetches nothing.
  [[nodiscard]] Status reach(const std::string& name_space, const std::string& address) const;
  // Fetches what is new, and gives the commit with which such a run would begin now. For is_mirrored() only.
  [[nodiscard]] Result<std::string> prepare(const RunRepository& run) const;
  // The commit with which a run that exists begins: prepared once, and the same ever after.
  [[nodiscard]] Result<std::string> start_of(const RunRepository& run) const;
  // Whether a run can go on from the commit origin.base: it is here, or can be fetched. For is_mirrored()
  // only.
  [[nodiscard]] Status reach_base(const RunRepository& run) const;
  // The work up to `commit` of the run's branch, in each repository; always the same. Also for a path.
  [[nodiscard]] Result<std::vector<RepositoryPart>> parts(const RunRepository& run,
                                                          const std::string& commit) const;
  // After a merge in a joint repository: the run's branch in each of its repositories that was changed.
  [[nodiscard]] Status show_parts(const RunRepository& run) const;
  // Puts a fetched commit of others on `branch`, with its large files and submodules, as a commit that the
  // run can merge; gives that. part.head: as it is published. Also PULL_REQUEST_STUCK.
  [[nodiscard]] Result<std::string> offer(const RunRepository& run, const RepositoryPart& part,
                                          const std::string& foreign, const std::string& branch) const;
  // Takes an offer back: `branch` gets the run's own head.
  [[nodiscard]] Status withdraw(const RunRepository& run, const std::string& branch) const;
  // A commit for another run to begin with: the run's work, but the fetched commit `foreign` as that part.
  [[nodiscard]] Result<std::string> stage(const RunRepository& run, std::size_t index,
                                          const std::string& foreign) const;
  // Before a run begins on a named branch that was published (published_branch.h): the branch follows its
  // pull request, or is given up if that has ended (true).
  [[nodiscard]] Result<bool> renew_branch(const RunRepository& run, const Git& git) const;

  // Brings a branch, tag or commit (empty: the default branch) of `remote` into `git`.
  [[nodiscard]] Result<RemoteHead> fetch(const std::string& name_space, const Git& git,
                                         const config::RepositorySource& remote,
                                         const std::string& ref) const;
  // Sets `branch` of `remote` to part.head, with the large files since part.start, if it stands at `expected`
  // (empty: it is absent) or at part.head already. False: it stands elsewhere, and is as it was.
  // REMOTE_REFUSED: no right, or the branch is protected.
  [[nodiscard]] Result<bool> push(const std::string& name_space, const RepositoryPart& part,
                                  const config::RepositorySource& remote, const std::string& branch,
                                  const std::string& expected) const;

 private:
  [[nodiscard]] Result<std::string> join(const std::string& folder,
                                         const std::vector<RepositoryPart>& parts) const;

  const MirrorOptions options_;
  mutable MirrorKeeper keeper_;
  Cancellation stopping_;
};

}  // namespace ez::agents
