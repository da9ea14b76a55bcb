// The repository's template for pull requests.
#pragma once

#include "git/workspace/git.h"

namespace ez::teamwork {

// The body of a new pull request: `framed` under the template's first heading if that asks for a description,
// else above the template. It is read from `base`, a commit that the run's agents have not changed. A
// template that is missing, unreadable or too large is left out.
[[nodiscard]] std::string in_request_template(const agents::Git& git, const std::string& base,
                                              const std::string& framed);

}  // namespace ez::teamwork
