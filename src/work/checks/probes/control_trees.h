// Trees that show what a probe depends on. One that tests behaviour notices broken code, and no comments.
//
// Errors: GIT_FAILED, IO_FAILED. Threads: any.
#pragma once

#include "checks/reading/protected_paths.h"
#include "git/workspace/git.h"

namespace ez::agents::checks {

// The whole text, in a file that no language takes.
[[nodiscard]] std::string with_syntax_errors(const std::string& text);
// The same program, followed by those lines of `other` that it lacks, as comments. Where its grammar cannot
// confirm that they are comments, it is followed by an empty line.
[[nodiscard]] std::string with_comments(const std::string& path, const std::string& text,
                                        const std::string& other);

struct ControlTrees {
  const Git& git;
  const ProtectedPaths& paths;
  std::string commit;  // that they are made from
  std::string other;   // the other side of the change

  // The changed programs have their other version and `more` as comments.
  [[nodiscard]] Result<std::string> commented(const std::string& more) const;
  // The changed sources, and the programs that `script` names, have syntax errors. With `all`, every other
  // program is replaced by one.
  [[nodiscard]] Result<std::string> broken(std::string_view script, bool all) const;
};

}  // namespace ez::agents::checks
