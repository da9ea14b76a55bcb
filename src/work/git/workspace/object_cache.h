// What git says about objects never changes, so one process asks once: the attempts of a run list the same
// commit, and several steps of an attempt compare the same trees.
//
// Threads: any. The cache holds at most kMaxObjectCacheBytes, and is emptied when it is full.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "git/workspace/git.h"

namespace ez::agents {

inline constexpr std::size_t kMaxObjectCacheBytes = 8 * 1024 * 1024;

// As Git::text(), for a call whose output depends only on its arguments and input. `objects` are those
// that it names; unless all are full ids, git is always asked.
[[nodiscard]] Result<std::string> text_about_objects(const Git& git, const GitCall& call,
                                                     std::initializer_list<std::string_view> objects);

// Nullopt: it is larger, or cannot be read.
[[nodiscard]] std::optional<std::string> read_blob(const Git& git, const std::string& id,
                                                   std::size_t max_bytes);
// One that the caller has read in a batch.
void remember_blob(const Git& git, const std::string& id, const std::string& bytes);

[[nodiscard]] Result<std::string> merge_base_of(const Git& git, const std::string& one,
                                                const std::string& other);
// `git ls-tree -z` of the top of a commit, which stands for its whole tree.
[[nodiscard]] Result<std::string> top_entries(const Git& git, const std::string& commit);

}  // namespace ez::agents
