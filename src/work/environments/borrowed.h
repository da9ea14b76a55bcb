// Folders of a person's checkout on which a prepared environment stands. They are only read: what its setup
// changed in each lies in a layer of the environment, and what an attempt changes in one more.
//
// Threads: any.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::environments {

struct BorrowedFolder {
  std::string source;
  std::string target;                 // in the tree
  std::string layer;                  // below the environment's folder
  std::set<std::string> hidden = {};  // paths in `source` that the layer hides, and that no copy may have
};

[[nodiscard]] std::string borrowed_layer(const std::string& environment, std::size_t number);
// IO_FAILED, DISK_FULL.
[[nodiscard]] Status record_borrowed(const std::string& environment,
                                     const std::vector<BorrowedFolder>& folders);
[[nodiscard]] std::vector<BorrowedFolder> borrowed_by(const std::string& environment);

}  // namespace ez::environments
