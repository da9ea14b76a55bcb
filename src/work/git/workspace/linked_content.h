// What a commit names and its objects do not hold: large files (LFS) and the commits of submodules.
//
// Threads: plain functions. Errors: GIT_FAILED, IO_FAILED, DISK_FULL.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "git/workspace/git.h"

namespace ez::agents {

inline constexpr std::size_t kMaxPointerBytes = 1024;
inline constexpr int kMaxModuleDepth = 8;  // of submodules in submodules
inline constexpr std::size_t kMaxModules = 1000;

struct LinkedContent {
  std::set<std::string> large;                 // by SHA-256
  std::map<std::string, std::string> modules;  // path → commit
};

[[nodiscard]] bool keeps_large_files(const Git& git);
// What `after` names and `before` (empty: nothing) does not.
[[nodiscard]] Result<LinkedContent> find_linked(const Git& git, const std::string& before,
                                                const std::string& after);
// The large files that the commits of `revisions` ("id", "^id") bring, as far as the repository has them.
[[nodiscard]] Result<std::set<std::string>> find_new_large(const Git& git,
                                                           const std::vector<std::string>& revisions);

// workspace_lfs.cc. The SHA-256 that a pointer names; empty: the text is none.
[[nodiscard]] std::string large_file_id(const std::string& pointer);
[[nodiscard]] std::string large_files_folder(const Git& git);
[[nodiscard]] std::string large_file_path(const Git& git, const std::string& sha256);
[[nodiscard]] bool has_large_file(const Git& git, const std::string& sha256);
// Keeps a copy of an open file, synced. BLOB_MISMATCH when its hash is another.
[[nodiscard]] Status keep_large_file(const Git& git, const std::string& sha256, int fd);

struct KeptModule {
  Git git;  // that has its commit
  std::string path;
  std::string commit;
};
// workspace_modules.cc. The submodules of a commit, also inner ones, as far as they are on this machine.
[[nodiscard]] std::vector<KeptModule> kept_modules(const Git& git, const std::string& commit);
// The folders of objects, besides its own, that hold the submodules of a commit.
[[nodiscard]] std::set<std::string> module_stores(const Git& git, const std::string& commit);

}  // namespace ez::agents
