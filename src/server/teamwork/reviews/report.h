// Puts the verdict of a finished review on its pull request: line comments, one summary and a commit status.
//
// It looks before it writes, so all of it can be repeated after a crash. Blocks.
#pragma once

#include "teamwork/ports.h"

namespace ez::teamwork {

// Changes with the head and with the name of the base branch.
[[nodiscard]] std::string review_version(const forge::PullRequest& request);
// Whether the summary is about that version.
[[nodiscard]] bool is_reported(const forge::PullRequest& request, const std::vector<forge::Comment>& comments,
                               const std::string& account);

inline constexpr std::string_view kDismissCommand = "/ez dismiss";
// The key of the finding below which that command stands, whoever wrote it; empty: it is another comment.
[[nodiscard]] std::string finding_dismissed_by(const forge::Comment& reply,
                                               const std::vector<forge::Comment>& comments,
                                               const std::string& account);

[[nodiscard]] Status report_review(const Ports& ports, forge::Project& project,
                                   const forge::PullRequest& request, const core::Run& run);

}  // namespace ez::teamwork
