#include "knowledge/lessons.h"

#include <cmath>

#include "base/ascii.h"
#include "base/clock.h"
#include "base/sha256.h"
#include "base/value_members.h"
#include "knowledge/similarity/hit.h"
#include "knowledge/text.h"

namespace ez::knowledge {
namespace {

// A new lesson counts as if it had been given four times, and had helped so often.
constexpr double kPriorGiven = 4;
constexpr double kPriorOfAgent = 2;
constexpr double kPriorOfPerson = 3;
constexpr double kRetiredBelow = 0.2;
constexpr std::int64_t kConfirmations = 2;
constexpr double kGeneralUse = 0.2;  // of a lesson that shares no word with the task

std::string lesson_id(const std::string& seed) { return "l" + sha256_hex(seed).substr(0, 12); }

}  // namespace

Node lesson_node(const std::string& name_space, const std::string& repository, const std::string& text,
                 std::string_view source, const std::string& by, std::int64_t at_ms) {
  return make_node(name_space, {"Lesson", lesson_id(repository + "\n" + lower(text))},
                   {{"repository", repository},
                    {"text", text},
                    {"source", source},
                    {"by", by},
                    {"at", format_time(at_ms)}});
}

bool is_of_person(const Node& lesson) { return lesson.text("source") == "person"; }

const Node* Lessons::find(const std::string& id) const {
  const auto found = lessons_.find(id);
  return found == lessons_.end() ? nullptr : &found->second.node;
}

Node Lessons::adopted(Node lesson) const {
  const std::string text = lower(lesson.text("text"));
  for (const auto& [id, entry] : lessons_) {
    const std::string_view known = entry.node.properties.string_or("text", "");
    if (known.size() != text.size() || lower(known) != text) continue;
    Node same = entry.node;
    if (!is_of_person(same)) same.properties.set("by", lesson.text("by"));
    same.properties.set("source", "person");
    return same;
  }
  while (lessons_.contains(lesson.key.id)) lesson.key.id = lesson_id(lesson.key.id);  // that one was edited
  lesson.properties.set("id", lesson.key.id);
  return lesson;
}

void Lessons::rate(Entry& entry) {
  const auto counted = tallies_.find(entry.node.key.id);
  const Tally tally = counted == tallies_.end() ? Tally() : counted->second;
  const bool of_person = is_of_person(entry.node);
  entry.rank = (static_cast<double>(tally.helped) + (of_person ? kPriorOfPerson : kPriorOfAgent)) /
               (static_cast<double>(tally.given) + kPriorGiven);
  const char* state = tally.helped >= kConfirmations && entry.rank > 0.5 ? "confirmed" : "proposed";
  entry.retired = entry.rank < kRetiredBelow && !of_person;
  Value& properties = entry.node.properties;
  properties.set("given", tally.given);
  properties.set("helped", tally.helped);
  properties.set("rank", std::round(entry.rank * 1000) / 1000);
  properties.set("state", entry.retired ? "retired" : state);
}

const Node& Lessons::put(Node lesson) {
  Entry& entry = lessons_[lesson.key.id];
  entry.terms = terms_of(lesson.text("text"));
  entry.node = std::move(lesson);
  rate(entry);
  return entry.node;
}

void Lessons::count(const Node& task, int sign) {
  for (const bool helped : {true, false}) {
    for (const std::string& id : texts_at(task.properties, helped ? "lessons_helped" : "lessons_missed")) {
      tallies_[id].given += sign;
      if (helped) tallies_[id].helped += sign;
      if (const auto found = lessons_.find(id); found != lessons_.end()) rate(found->second);
    }
  }
}

std::string Lessons::weakest() const {
  const auto worth = [](const Entry& entry) { return std::pair(entry.rank, entry.node.text("at")); };
  const Entry* least = nullptr;
  for (const auto& [id, entry] : lessons_) {
    if (!is_of_person(entry.node) && (least == nullptr || worth(entry) < worth(*least))) least = &entry;
  }
  return least == nullptr ? "" : least->node.key.id;
}

std::vector<Node> Lessons::best(const Terms& about, std::size_t most, bool must_share) const {
  std::vector<Hit> hits;
  for (const auto& [id, entry] : lessons_) {
    const double shared = overlap(about, entry.terms);
    if ((shared > 0 || !must_share) && !entry.retired)
      offer_hit(hits, most, id, entry.rank * (kGeneralUse + shared));
  }
  std::vector<Node> nodes;
  for (const Hit& hit : hits) nodes.push_back(*find(hit.id));
  return nodes;
}

}  // namespace ez::knowledge
