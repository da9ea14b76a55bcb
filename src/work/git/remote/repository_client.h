// A worker's calls about the repository of one lease.
//
// While the server cannot be reached or has no room, a call is repeated until the item is cancelled; push()
// alone is not, since it may have arrived. Threads: that of the item.
#pragma once

#include "base/unique_fd.h"
#include "base/value.h"
#include "git/remote/git_wire.h"
#include "git/workspace/landing.h"
#include "http/client.h"
#include "protocol/repository_calls.h"

namespace ez::agents {

// Whether the same call may well succeed in a moment.
[[nodiscard]] bool is_passing_failure(const Error& error);

class RepositoryClient {
 public:
  // Client and cancellation outlive it.
  RepositoryClient(http::Client& client, std::string key, const Cancellation& cancel)
      : client_(client), key_(std::move(key)), cancel_(cancel) {}

  [[nodiscard]] const Cancellation& cancellation() const { return cancel_; }
  // Path, place and base.
  [[nodiscard]] Result<protocol::RepositoryState> locate() const;
  [[nodiscard]] Result<protocol::RepositoryState> state(bool with_tags) const;
  [[nodiscard]] Status show_parts() const;
  // As find_incoming() of incoming.h, or with `not_here` where the server does not have the repository.
  [[nodiscard]] Result<Value> incoming() const;
  // For a merge in the repository itself, as land() of landing.h. The server moves the branch; where it does
  // not have the repository, this process does after the server has recorded it. LEASE_STALE.
  [[nodiscard]] Result<bool> land_merge(const Git& git, const Landing& landing) const;

  [[nodiscard]] Status fetch(std::string request, bool of_modules, const UniqueFd& pack) const;
  [[nodiscard]] Status push(const UniqueFd& request) const;
  // Moves no branch, and is not repeated either.
  [[nodiscard]] Status put_objects(const UniqueFd& pack) const;
  // BLOB_NOT_FOUND.
  [[nodiscard]] Status get_large(const std::string& sha256, const UniqueFd& file) const;
  [[nodiscard]] Status put_large(const std::string& sha256, const std::string& path) const;

 private:
  [[nodiscard]] http::ClientRequest request_for(http::Method method, const std::string& target) const;
  // `begin` is called before each try.
  [[nodiscard]] Result<http::ClientAnswer> insist(const http::ClientRequest& request,
                                                  const std::function<void()>& begin = {}) const;
  [[nodiscard]] Status download(http::ClientRequest request, bool is_pack, const UniqueFd& file) const;

  http::Client& client_;
  const std::string key_;
  const Cancellation& cancel_;
};

}  // namespace ez::agents
