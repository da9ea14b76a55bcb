// TermIndex: the tasks that are nearest to a text by TF-IDF, from an inverted index. Many readers or one
// writer; up to 2^24 tasks.
#pragma once

#include <unordered_map>

#include "knowledge/similarity/hit.h"
#include "knowledge/similarity/terms.h"

namespace ez::knowledge {

class TermIndex {
 public:
  void add(std::string id, std::int64_t at_ms, const Terms& terms);
  // With the terms that it was added with.
  void remove(const std::string& id, const Terms& terms);
  // The best first. Tasks from `before_ms` on count for nothing, not even for the rarity of a word: the
  // answer is the same whatever was added later, and in whatever order.
  [[nodiscard]] std::vector<Hit> nearest(const Terms& query, std::size_t count,
                                         std::int64_t before_ms = INT64_MAX) const;

 private:
  using Postings = std::vector<std::uint32_t>;  // the task's number, and its weight in the lowest byte

  std::vector<std::string> ids_;
  std::vector<std::int64_t> times_;
  std::vector<std::int64_t> latest_;  // of the times up to each task
  std::vector<std::int64_t> removed_times_;
  std::unordered_map<std::uint32_t, Postings> postings_;
};

}  // namespace ez::knowledge
