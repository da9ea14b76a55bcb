// Finding the files of a working tree by path, and their lines by regular expression (RE2: linear time).
#pragma once

#include <functional>
#include <string>

#include "runners/llm/tool_box.h"
#include "runners/llm/tree_files.h"

namespace ez::agents {

inline constexpr std::size_t kMaxSearchedBytes = 512ULL << 20;  // of all files together

struct SearchRequest {
  std::string pattern;
  std::string folder;
  std::string glob;
  bool ignore_case = false;
  std::int64_t context = -1;  // lines around each match; negative: two if the matches are few
};

// One path a line. Without a glob, the deeper folders of a large tree are given as their numbers of files.
[[nodiscard]] ToolAnswer list_tree(const TreeFiles& files, const std::string& folder,
                                   const std::string& glob);

// "path:line: text" for each match, at most kMaxMatches, and "line- text" around it. Binary files and files
// over 2 MiB are passed over.
[[nodiscard]] ToolAnswer search_tree(const TreeFiles& files, const SearchRequest& request,
                                     const std::function<bool()>& cancelled);

}  // namespace ez::agents
