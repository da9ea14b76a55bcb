// The message of the commit that holds an agent's work.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::agents {

struct WorkDescription {
  std::string_view prompt;
  std::string_view summary;          // the agent's last words; may be empty
  std::vector<std::string> history;  // recent subjects of the repository, which show its convention
  std::string_view title = {};       // the subject, in place of the summary's first line
  std::string_view ending = {};      // the last paragraph
};

// A subject of at most 72 characters from the summary's first line, or else from the prompt; a Conventional
// Commit where most of the history is. The summary is the body. Nothing in it is read as a trailer of ez or
// as an order to CI, and an untrusted prompt is not quoted. Empty: neither says anything.
[[nodiscard]] std::string commit_message(const WorkDescription& work);

}  // namespace ez::agents
