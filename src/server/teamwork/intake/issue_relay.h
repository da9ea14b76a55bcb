// Hands the comments of an issue to the agents of its run, as answers or as messages.
//
// Each message ends with the id of its comment, so the run itself shows what has been delivered and a call
// can be repeated after any crash. Blocks; makes no call to the forge.
#pragma once

#include "teamwork/intake/issue_comments.h"

namespace ez::teamwork {

struct IssueDiscussion {
  std::string forge;    // its name
  std::string account;  // ez's login there
  bool is_ticket = false;
  std::vector<forge::Comment> all;
  std::vector<IssueComment> news;  // those of people that the run's inputs do not have
};

// Returns what the issue should be told in return, by the key of its mark; each is to be said once.
[[nodiscard]] Result<std::map<std::string, std::string>> relay_comments(const Ports& ports,
                                                                        Cow<core::Run> run,
                                                                        const IssueDiscussion& discussion);

}  // namespace ez::teamwork
