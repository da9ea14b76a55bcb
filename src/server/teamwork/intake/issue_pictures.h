// The images that were uploaded to an issue, as artifacts that an agent gets when its task's inputs name them
// (base/picture.h). Nothing is fetched from an address that the issue's author has chosen.
// Of a ticket's text files, the beginning is quoted.
#pragma once

#include "teamwork/ports.h"

namespace ez::teamwork {

struct IssuePictures {
  std::vector<std::string> hashes;
  Value::List paths;  // in the sandbox
  std::string text;   // for the end of the issue's body: those paths, and what was left out; may be empty
};

// Blocks. An image that cannot be had is named in the text, so that it holds no run back. Errors: those of
// the blob store, and the forge's when it cannot list the uploads for now, or, with `may_wait`, give one.
[[nodiscard]] Result<IssuePictures> fetch_issue_pictures(const Ports& ports, forge::IssueSource& project,
                                                         const forge::Issue& issue, bool may_wait);

// Whoever writes an issue may not name artifacts of this server.
[[nodiscard]] std::string without_picture_paths(std::string text);

}  // namespace ez::teamwork
