#include "cli/review_marks.h"

#include "base/json.h"
#include "base/value_members.h"
#include "security/crypto/private_file.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxOlderMarksBytes = 512 << 10;
constexpr char kReviewMarksFile[] = "/reviews.json";

// The latest first.
Value::List stored_review_marks(const std::string& data) {
  const auto text = security::read_private_file(data + kReviewMarksFile);
  return list_at(parsed_or_null(text.ok() ? *text : ""), "items");
}

}  // namespace

std::optional<ReviewMarks> load_review_marks(const std::string& data, const std::string& key) {
  for (const Value& item : stored_review_marks(data)) {
    if (item.string_or("key", "") != key) continue;
    ReviewMarks marks;
    marks.head = item.string_or("head", "");
    for (std::string& version : texts_at(item, "viewed")) marks.viewed.insert(std::move(version));
    for (const Value& one : list_at(item, "comments")) {
      marks.comments.emplace(
          one.string_or("place", ""),
          DraftComment{std::string(one.string_or("task", "")), std::string(one.string_or("text", ""))});
    }
    return marks;
  }
  return std::nullopt;
}

Status save_review_marks(const std::string& data, const std::string& key, const ReviewMarks& marks) {
  Value::List comments, items;
  for (const auto& [place, comment] : marks.comments)
    comments.emplace_back(Value::Map{{"place", place}, {"task", comment.task}, {"text", comment.text}});
  items.emplace_back(Value::Map{{"key", key},
                                {"head", marks.head},
                                {"viewed", Value::List(marks.viewed.begin(), marks.viewed.end())},
                                {"comments", std::move(comments)}});
  std::size_t bytes = 0;
  for (Value& item : stored_review_marks(data)) {
    bytes += to_json(item).size();
    if (bytes <= kMaxOlderMarksBytes && item.string_or("key", "") != key) items.push_back(std::move(item));
  }
  return security::replace_private_file(data + kReviewMarksFile,
                                        to_json(Value::Map{{"items", std::move(items)}}));
}

}  // namespace ez::cli
