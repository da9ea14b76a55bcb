// Reads the items of `ez do --each` from what its command prints (ADR 327). Pure.
#pragma once

#include "checks/items/item_list.h"
#include "checks/items/listed_paths.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxListOutputBytes = 16 << 20;  // of each stream

struct ListOutput {
  int status = 0;
  std::string out;  // one byte more than kMaxListOutputBytes where it was cut, like the next
  std::string errors;
  bool is_of_checker = false;  // the command runs a known linter, type checker or compiler
};

struct ListedTree {
  ListedPaths paths;
  std::function<bool(const std::string&)> has_file;  // also one that git ignores
};

// `form` is that of the job's first list, and nullopt for that list itself. A command that fails is never
// read as an empty list. COMMAND_FAILED, PAYLOAD_TOO_LARGE.
[[nodiscard]] Result<ItemList> read_item_list(const ListOutput& output, const ListedTree& tree,
                                              std::optional<ListForm> form);

// The lines of messages that the command printed for an item, including those that were left out of it.
[[nodiscard]] std::int64_t message_lines_of(std::string_view item);

}  // namespace ez::agents::checks
