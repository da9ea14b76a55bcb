// Makes commits on no branch from other commits, without a working tree.
//
// Errors: GIT_FAILED, IO_FAILED. Threads: any.
#pragma once

#include "git/workspace/git.h"

namespace ez::agents::checks {

// What is too large to read stands as its name: it differs from any other text.
[[nodiscard]] Result<std::string> blob_text(const Git& git, const std::string& mode, const std::string& blob);
[[nodiscard]] Result<std::string> stored_blob(const Git& git, std::string text);
// A line for `git update-index --index-info`; an empty mode removes the path.
[[nodiscard]] std::string index_entry(const std::string& commit, const std::string& mode,
                                      const std::string& blob, const std::string& path);
// `commit` itself when there are no entries.
[[nodiscard]] Result<std::string> edited_commit(const Git& git, const std::string& commit,
                                                const std::string& parent, std::string entries);

}  // namespace ez::agents::checks
