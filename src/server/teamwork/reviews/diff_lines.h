// Where in the diff of a pull request a finding can get a comment.
#pragma once

#include "forge/project.h"
#include "git/mirror/mirrors.h"
#include "verdict/verdict.h"

namespace ez::teamwork {

struct ShownLine {
  forge::DiffLine place;
  std::string text;
};

// The first of those lines that the patch of their file shows, in a deleted file on the old side. Pure.
[[nodiscard]] std::optional<ShownLine> line_in_patch(std::string_view patch,
                                                     const verdict::Location& location);
// The same between `change.start` and `change.head`. A diff that git cannot make shows nothing.
[[nodiscard]] std::optional<ShownLine> line_in_change(const agents::RepositoryPart& change,
                                                      const verdict::Location& location);

}  // namespace ez::teamwork
