// A pushed commit whose verdict needs review has a red status, until somebody who may write to the project
// accepts that very commit in a comment. Blocks.
#pragma once

#include "teamwork/publishing/publication.h"

namespace ez::teamwork {

// That comment.
[[nodiscard]] std::string dismissal_of(const std::string& commit);
// After Publication::read_checks(). Makes those statuses green. One with a fault stays red.
[[nodiscard]] Status take_dismissals(const Ports& ports, const Publication& publication);

}  // namespace ez::teamwork
