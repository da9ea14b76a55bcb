// The requirements file and the boxes of specifications say what holds and what a person has waived, so only
// ez changes them.
#pragma once

#include "workplace/workplace.h"

namespace ez::agents {

using FileText = std::optional<std::string>;  // nullopt: there is no such file
[[nodiscard]] Result<FileText> text_at_start(const Workspace& workspace, const std::string& path);
[[nodiscard]] Result<FileText> text_in_tree(const Workspace& workspace, const std::string& path);
// Writes a file, and has it committed even if the repository ignores it. False: a link or another file is in
// its way.
[[nodiscard]] Result<bool> write_tracked(const Workspace& workspace, const std::string& path,
                                         std::string_view text);

// Undoes what a task did to them. CHECK_REFUSED when it has put something else in their way.
[[nodiscard]] Status restore_own_files(const Workplace& place);

}  // namespace ez::agents
