// The lessons of one repository, and what became of the attempts that were given them. Plain data.
#pragma once

#include <map>

#include "knowledge/facts.h"

namespace ez::knowledge {

inline constexpr std::size_t kMaxLessons = 1'000;  // of one repository

// Its id comes from repository and text, so the same lesson is there once. `source`: agent or person.
[[nodiscard]] Node lesson_node(const std::string& name_space, const std::string& repository,
                               const std::string& text, std::string_view source, const std::string& by,
                               std::int64_t at_ms);
[[nodiscard]] bool is_of_person(const Node& lesson);

class Lessons {
 public:
  [[nodiscard]] const Node* find(const std::string& id) const;
  [[nodiscard]] std::size_t size() const { return lessons_.size(); }
  // What a person's new lesson becomes: the one that has its text already, or itself under a free id.
  [[nodiscard]] Node adopted(Node lesson) const;
  // Adds or replaces; gives it with its counts, rank and state.
  const Node& put(Node lesson);
  void remove(const std::string& id) { lessons_.erase(id); }
  // Adds the outcomes of a task (1) or takes them back (-1). A lesson may come later than its outcomes.
  void count(const Node& task, int sign);
  // The agent's lesson that would be missed least; empty: all are of people.
  [[nodiscard]] std::string weakest() const;
  // By rank and by what they share with the text; none that is retired.
  [[nodiscard]] std::vector<Node> best(const Terms& about, std::size_t most, bool must_share) const;

 private:
  struct Entry {
    Node node;
    Terms terms;
    double rank = 0;
    bool retired = false;
  };
  struct Tally {
    std::int64_t given = 0;
    std::int64_t helped = 0;
  };
  void rate(Entry& entry);

  std::map<std::string, Entry> lessons_;
  std::map<std::string, Tally> tallies_;
};

}  // namespace ez::knowledge
