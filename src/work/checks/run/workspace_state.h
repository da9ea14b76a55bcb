// What a check can see of files that are in no commit. Whatever cannot be told counts as a difference.
//
// Threads: of the Workplace.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents::checks {

// Another text when something in these files or folders has been written; empty: they hold nothing. No file
// is read. Nullopt: they have more entries, or a pipe or a socket.
[[nodiscard]] std::optional<std::string> stamp_of_files(const std::vector<std::string>& paths,
                                                        std::size_t max_entries);
// Likewise, of the output and the artifacts in a Workplace::ez_dir(), which may be empty.
[[nodiscard]] std::optional<std::string> stamp_of_results(const std::string& ez_dir);

// A commit whose fresh workspace is the same as this one, in which work was done. Empty: the work has left
// more than a commit holds, such as ignored files, empty folders, modes, file times, or files in home or
// /tmp.
[[nodiscard]] std::string commit_equal_to(const Workplace& place);

}  // namespace ez::agents::checks
