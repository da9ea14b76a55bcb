#include "knowledge/briefing.h"

#include "base/json.h"
#include "knowledge/facts.h"
#include "knowledge/text.h"
#include "prompts/prompts.h"

namespace ez::knowledge {
namespace {

constexpr std::size_t kBytesOfToken = 3;
constexpr std::size_t kShownTaskBytes = 160;
constexpr std::size_t kShownDetailBytes = 600;

struct BriefingLine {
  std::string name;
  Value::Map members;
};

BriefingLine lesson_line(const Node& lesson) {
  const std::string record =
      "helped " + std::to_string(lesson.number("helped")) + " of " + std::to_string(lesson.number("given"));
  return {"lesson " + lesson.key.id,
          {{"text", single_line(lesson.text("text"), kMaxLessonBytes)},
           {"source", lesson.text("source")},
           {"record", record}}};
}

BriefingLine solution_line(const Node& task, const Node& solution) {
  return {"solution " + task.key.id,
          {{"task", single_line(task.text("text"), kShownTaskBytes)},
           {"changed", single_line(solution.text("outline"), kShownDetailBytes)},
           {"commit", solution.text("commit").substr(0, 12)},
           {"checked", !solution.text("check").empty() && solution.text("check") != "true"}}};
}

BriefingLine refusal_line(const Node& task) {
  return {"refusal " + task.key.id,
          {{"task", single_line(task.text("text"), kShownTaskBytes)},
           {"why", single_line(task.text("refusal"), kShownDetailBytes)}}};
}

}  // namespace

Briefing write_briefing(const Findings& findings, std::size_t max_tokens) {
  Briefing out{prompts::text("task/knowledge") + "\n", {}};
  const auto add = [&](const BriefingLine& line) {
    const std::string text = "\n{" + to_json(line.name) + ":" + to_json(line.members) + "}";
    if (out.text.size() + text.size() > max_tokens * kBytesOfToken) return;
    out.text += text;
    out.given.emplace_back(line.name);
  };
  // In turns, so that no kind takes all the room.
  const auto& [lessons, solutions, refusals, is_blank] = findings;
  for (std::size_t i = 0; i < lessons.size() || i < solutions.size() || i < refusals.size(); ++i) {
    if (i < lessons.size()) add(lesson_line(lessons[i]));
    if (i < solutions.size()) add(solution_line(solutions[i].first, solutions[i].second));
    if (i < refusals.size()) add(refusal_line(refusals[i]));
  }
  return out.given.empty() ? Briefing{"", {}, is_blank} : out;
}

}  // namespace ez::knowledge
