// What a person has left in a review. <data>/reviews.json keeps it for their latest reviews.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "base/result.h"

namespace ez::cli {

struct DraftComment {
  std::string task;  // whose work it is about; empty: anybody's
  std::string text;
};

struct ReviewMarks {
  std::string head;                              // at the last look
  std::set<std::string> viewed;                  // versions of files
  std::map<std::string, DraftComment> comments;  // not sent yet, by place; "" is the whole change
  std::set<std::string> dismissed;               // keys of findings; the repository keeps these, not the file
};

// A damaged file counts as empty.
[[nodiscard]] std::optional<ReviewMarks> load_review_marks(const std::string& data, const std::string& key);
[[nodiscard]] Status save_review_marks(const std::string& data, const std::string& key,
                                       const ReviewMarks& marks);

}  // namespace ez::cli
