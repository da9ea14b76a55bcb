// Reads the tests in several versions of some files out of a repository.
//
// Errors: GIT_FAILED. Threads: plain functions over an immutable Git.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checks/reading/protected_paths.h"
#include "checks/reading/test_cases.h"
#include "git/workspace/git.h"

namespace ez::agents::checks {

struct FileVersions {
  std::string path;
  std::vector<std::string> blobs;  // one for each version; empty: no regular file is there
};

using BlobTexts = std::map<std::string, std::string>;
// By two calls of git, however many they are. A blob that is too large stands as its id; nullopt: there is
// too much to read.
[[nodiscard]] Result<std::optional<BlobTexts>> read_blob_texts(const Git& git,
                                                               const std::vector<FileVersions>& files);

[[nodiscard]] TestHost host_of(const ProtectedPaths& paths, std::string_view path);

// Whether a file of that name can have tests at all.
[[nodiscard]] bool may_hold_tests(const ProtectedPaths& paths, std::string_view path);

// One TestFiles for each of the `versions`; nullopt: there is too much to read. A file that is too large
// stands as its id, which differs from any other text. A source that is nothing but tests in all its versions
// is read as a test file. `commit` tells whether the project runs doctests.
[[nodiscard]] Result<std::optional<std::vector<TestFiles>>> read_tests(const Git& git,
                                                                       const ProtectedPaths& paths,
                                                                       const std::string& commit,
                                                                       const std::vector<FileVersions>& files,
                                                                       std::size_t versions);

// Whether a source of that commit has tests inside, in one of the most common forms.
[[nodiscard]] Result<bool> has_inline_tests(const Git& git, const ProtectedPaths& paths,
                                            const std::string& commit);

// Whether that commit has one of them as a whole word. True also where git cannot tell.
[[nodiscard]] bool may_have_words(const Git& git, const std::string& commit,
                                  const std::vector<std::string_view>& words);

}  // namespace ez::agents::checks
