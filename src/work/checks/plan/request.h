// What a task was asked to do. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "protocol/work_item.h"

namespace ez::agents::checks {

// For a reviewer: the prompt and what people have said since. A review has what its caller asked,
// or the words of the change's own author. Empty: nothing was asked.
[[nodiscard]] std::string request_of(const protocol::WorkItem& item);
// Whether a reviewer gets only a part of it (orchestration/request_size.h).
[[nodiscard]] bool is_request_cut(const protocol::WorkItem& item);

// The part of that which can excuse a change: without attachments, logs, what the author said, and what ez
// adds.
class AskedWords {
 public:
  // A change can be held to more than can excuse it: kWithMaterial leaves out only what ez adds.
  enum class Scope { kExcusing, kWithMaterial };
  explicit AskedWords(const protocol::WorkItem& item, Scope scope = Scope::kExcusing);

  // A few letters occur anywhere, so they count only as a whole line.
  [[nodiscard]] bool has(std::string_view quote) const;

 private:
  std::string folded_;
  std::set<std::string> short_lines_;
};

// Of the member `follow_up` of an item's conversation: `ez apply` has asked for it, because of a conflict.
[[nodiscard]] bool only_resolves(const Value& follow_up);

}  // namespace ez::agents::checks
