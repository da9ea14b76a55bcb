// The comments of an issue as agents get them.
#pragma once

#include "teamwork/ports.h"

namespace ez::teamwork {

inline constexpr std::size_t kMaxUntrustedComments = 10;

struct IssueComment {
  std::string id;
  std::string author;
  std::string author_name;  // for people
  bool trusted = false;
  std::string text;       // fits a message to an agent; in a frame unless it is trusted and from a forge
  std::size_t place = 0;  // among all comments of the issue
};

// Names the end of these comments, for people_comments(). It fits a label of a run.
[[nodiscard]] std::string comments_end(const std::vector<forge::Comment>& all);

// The newest comments after that end (empty: from the first on) that are not by ez, oldest first. One call
// for each author unless `allowed` lists the trusted ones.
[[nodiscard]] Result<std::vector<IssueComment>> people_comments(forge::IssueSource& project,
                                                                const std::vector<forge::Comment>& all,
                                                                std::string_view after,
                                                                const std::vector<std::string>& allowed);

}  // namespace ez::teamwork
