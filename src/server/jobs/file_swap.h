// Exchanges files of a working tree by renames, so that none is ever half written, and taking the exchange
// back needs no free space. The new files wait in STAGE/new/PATH, and the old ones go to STAGE/old/NUMBER.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::jobs {

struct SwappedFile {
  std::string path;       // from the top
  std::string old_stamp;  // when it was read; empty: there was none
  std::string new_stamp;  // empty: it is deleted
};

struct FileSwap {
  std::string top;
  std::string stage;               // on the same file system
  std::vector<SwappedFile> files;  // deletions first
};

// Changes with each write. Empty: there is nothing, or a folder.
[[nodiscard]] std::string stamp_of(const std::string& path);

// After an error, take_back() is due. REPOSITORY_BUSY: a file was saved since it was read.
// REPOSITORY_INVALID: something is in the way. IO_FAILED, DISK_FULL.
[[nodiscard]] Status swap_files(const FileSwap& swap);

// May be repeated, and may follow a swap that was cut short anywhere. Edits that were made meanwhile stay.
// A file whose edits cannot be told from the new text is moved below `kept`; gives their paths.
// `new_text`: what the swap has put there.
using NewText = std::function<Result<std::string>(const std::string& path)>;
[[nodiscard]] Result<std::vector<std::string>> take_back(const FileSwap& swap, const NewText& new_text,
                                                         const std::string& kept);

}  // namespace ez::jobs
