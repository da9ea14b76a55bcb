// The list of `ez do --each`: what its command prints, and the batches that agents get. Pure.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::agents::checks {

inline constexpr std::size_t kMaxItemBytes = 500;
inline constexpr std::size_t kMaxItemListBytes = 400 * 1024;

using Items = std::vector<std::string>;

struct ListOutput {
  int status = 0;
  std::string out;     // one byte more than kMaxItemListBytes where it was cut
  std::string errors;  // their end
};

struct ItemList {
  Items items;  // each once, in their order
  std::size_t repeated = 0;
};

// Linters, grep and xargs end with a status other than 0 when they work, but then print no error. Without an
// item, that counts as an empty list only if the command `has_worked` before. COMMAND_FAILED,
// PAYLOAD_TOO_LARGE.
[[nodiscard]] Result<ItemList> read_item_list(const ListOutput& output, bool has_worked);

// The path that an item may name: "./a.py" and "a.py:12: too long" name a.py.
[[nodiscard]] std::string path_of_item(std::string_view item);

// Neighbours stay together, and so do the items of one file. The batches are of like size, and have about
// `least` items or more. `bytes_of` takes a path, and gives 0 where there is no such file.
[[nodiscard]] std::vector<Items> batches_of(const Items& items, std::size_t least,
                                            const std::function<std::size_t(const std::string&)>& bytes_of);
// A few from different parts of the list.
[[nodiscard]] Items first_items(const Items& items);

}  // namespace ez::agents::checks
