// What a person has decided about the description of their clone, whichever commit is checked. It lies in the
// git directory, which no sandbox sees and no clone brings along.
//
// Threads: any.
#pragma once

#include "git/workspace/git.h"
#include "project/trees.h"

namespace ez::project {

struct OwnDescription {
  std::string text;                   // of the accepted .ez/environment.yaml; empty: there is none
  std::vector<std::string> replaces;  // digests of the earlier versions of that file
  std::vector<std::string> left_to_ci;
  std::string confirmed_guess = "";   // a guessed test command that is not asked about again
  std::string tox_environments = "";  // found in the checkout, and not saved

  // Empty where it cannot be read.
  [[nodiscard]] static OwnDescription of(const agents::Git& git);
  // IO_FAILED, DISK_FULL.
  [[nodiscard]] Status save(const agents::Git& git) const;
  // It takes the place of no file, and of the versions that HEAD's history has. A later one wins.
  void accept(const agents::Git& git, std::string file);

  // What counts for a commit that has this file; either may be empty.
  [[nodiscard]] std::string file_for(const std::string& committed) const;
  [[nodiscard]] FileTree applied_to(const FileTree& committed) const;
  [[nodiscard]] std::string stamp() const;
};

// commit_tree() with the file that counts.
[[nodiscard]] Result<FileTree> described_tree(const agents::Git& git, const std::string& commit);
[[nodiscard]] Result<std::string> description_file_at(const agents::Git& git, const std::string& commit);

}  // namespace ez::project
