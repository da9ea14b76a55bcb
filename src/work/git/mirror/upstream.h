// Upstream: git's transports towards one address, with its credentials and behind the outbound guard.
//
// Credentials reach git by its environment alone: no argument, file or configuration holds them.
// Threads: one at a time. Errors: those of mirrors.h.
#pragma once

#include <map>
#include <set>

#include "git/mirror/lfs_batch.h"
#include "git/mirror/mirrors.h"

namespace ez::agents {

struct RemoteRefs {
  std::string default_branch;
  std::map<std::string, std::string> ids;  // by full name
};

// Where the large files are, as .lfsconfig says it.
struct LargeFileSettings {
  std::string url;       // empty: beside the repository
  std::string excluded;  // patterns of files that stay pointers
};

class Upstream {
 public:
  // Options and cancellation outlive it. Asks name servers, and not yet the host.
  [[nodiscard]] static Result<Upstream> open(const MirrorOptions& options, const Cancellation& stopping,
                                             const std::string& name_space,
                                             const config::RepositorySource& source);

  // Of those full names. `git` need not exist yet.
  [[nodiscard]] Result<RemoteRefs> list(const Git& git, const std::vector<std::string>& names);
  // The commit of `name` (full, or an id), of which list() has said `id`; nothing is asked when it is here.
  [[nodiscard]] Result<std::string> fetch(const Git& git, const std::string& name, const std::string& id,
                                          bool with_tags);
  // As Mirrors::push().
  [[nodiscard]] Result<bool> push(const Git& git, const std::string& commit, const std::string& branch,
                                  const std::string& expected);

  // upstream_large.cc. The links that the host gives pass the guard, too.
  [[nodiscard]] Status fetch_large(const Git& git, const std::string& commit, const LargeFileSettings& large);
  [[nodiscard]] Status push_large(const Git& git, const std::set<std::string>& ids,
                                  const LargeFileSettings& large);

 private:
  static constexpr const char* kRemoteName = "ez-upstream";

  Upstream(config::RepositorySource source, const Cancellation& stopping, const http::AddressGuard& guard)
      : source_(std::move(source)), stopping_(&stopping), guard_(&guard) {}
  void set(const std::string& name, const std::string& value);
  [[nodiscard]] Status pass_guard(const MirrorOptions& options);
  [[nodiscard]] Status use_http(const GitLogin& login, const std::string& ca_file);
  [[nodiscard]] Status use_ssh(const RemoteAccess& access, bool own_credentials);
  // The address is the remote called kRemoteName.
  [[nodiscard]] Result<ProcessOutcome> run(const Git& git, const std::vector<std::string>& arguments,
                                           std::chrono::milliseconds timeout);
  [[nodiscard]] Status run_large(const Git& git, std::vector<std::string> arguments,
                                 const LargeFileSettings& large);
  [[nodiscard]] Status move_large(const Git& git, LargeFiles files, const LargeFileSettings& large,
                                  bool upload, const std::function<Status()>& by_git_lfs);
  [[nodiscard]] Result<Value> large_endpoint(const Git& git, const LargeFileSettings& large, bool upload);
  [[nodiscard]] std::string guessed_large_url() const;
  [[nodiscard]] std::string ask_git(const Git& git, const std::vector<std::string>& arguments,
                                    std::string input) const;
  [[nodiscard]] GuardedHosts::Settings http_settings(const Git& git, const std::string& url) const;
  [[nodiscard]] std::string basic_authorization(const Git& git, std::string url) const;
  [[nodiscard]] Error failure(const ProcessOutcome& outcome) const;

  config::RepositorySource source_;
  const Cancellation* stopping_;
  const http::AddressGuard* guard_;
  GitCall call_;                               // with the settings as its first arguments
  std::function<std::string()> new_location_;  // asked once; an empty text: there is none that may be used
  std::string token_;
  UniqueFd ssh_key_;
  std::int64_t depth_ = 0;
};

}  // namespace ez::agents
