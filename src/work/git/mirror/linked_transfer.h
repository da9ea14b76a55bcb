// Large files and submodules between a mirror and the hosts that have them.
//
// The objects of submodules go into the mirror itself, where workspaces look for them last. The addresses in
// .gitmodules and .lfsconfig are anybody's words: they pass the checks that the run's own has passed.
// Threads: one at a time. Errors: those of mirrors.h.
#pragma once

#include "git/mirror/upstream.h"
#include "git/workspace/linked_content.h"

namespace ez::agents {

class LinkedTransfer {
 public:
  using Source = config::RepositorySource;

  // All outlive it.
  LinkedTransfer(const MirrorOptions& options, const Cancellation& stopping, const std::string& name_space,
                 const Git& git)
      : options_(options), stopping_(stopping), name_space_(name_space), git_(git) {}

  // All that a workspace of that commit needs. `start`: the commit whose .lfsconfig holds; a task does not
  // say which hosts the server calls.
  [[nodiscard]] Status fetch(const Source& source, const std::string& start, const std::string& commit);
  // The large files of the commits after `start`.
  [[nodiscard]] Status push(const Source& source, const std::string& start, const std::string& head) const;

 private:
  [[nodiscard]] Result<Upstream> open_large(const Source& source, const std::string& commit, bool to_push,
                                            LargeFileSettings& large) const;
  [[nodiscard]] Status fetch_large(const Source& source, const std::string& start, const std::string& commit,
                                   const LinkedContent& linked) const;
  [[nodiscard]] Status fetch_modules(const Source& parent, const std::string& commit,
                                     const LinkedContent& linked, int depth);
  [[nodiscard]] Status fetch_module(const Source& parent, const std::string& url, const std::string& commit,
                                    int depth);

  const MirrorOptions& options_;
  const Cancellation& stopping_;
  const std::string& name_space_;
  const Git& git_;
  std::size_t modules_ = 0;
};

// What an address in a file of `parent` means. REPOSITORY_INVALID.
[[nodiscard]] Result<config::RepositorySource> linked_address(const config::RepositorySource& parent,
                                                              std::string_view url);

}  // namespace ez::agents
