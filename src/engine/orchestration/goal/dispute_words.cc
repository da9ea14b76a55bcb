#include "orchestration/goal/dispute_words.h"

#include <algorithm>

#include "base/name_list.h"
#include "base/shortened.h"
#include "base/split.h"
#include "orchestration/goal/plan_edit.h"

namespace ez::orchestration::goals {

std::string objector_name(const Goal& goal, const Dispute& dispute) {
  return dispute.by == kNone ? "the planner" : "task " + goal.steps[dispute.by].id;
}

std::string ruling_headline(const Goal& goal, const Dispute& dispute) {
  constexpr std::string_view kEnds[] = {"is disputed",
                                        "changes only if a person approves",
                                        "is upheld",
                                        "is corrected",
                                        "stays, because a person rejected its correction",
                                        "stays, because the dispute got no decision",
                                        "has changed since it was disputed"};
  return "the check of " + goal.requirements[dispute.requirement].id + " " +
         std::string(kEnds[static_cast<int>(dispute.state)]);
}

std::vector<std::string> ruling_lines(const Dispute& dispute) {
  std::vector<std::string> lines;
  if (!dispute.quote.empty()) lines.push_back("Your words: \"" + excerpt(dispute.quote) + "\"");
  if (!dispute.ruling.empty()) lines.push_back("Ruling: " + excerpt(dispute.ruling));
  if (!dispute.paths.empty()) lines.push_back("Files: " + name_list(dispute.paths));
  if (!dispute.comment.empty()) lines.push_back("Comment: " + excerpt(dispute.comment));
  return lines;
}

std::string proposal_message(const Goal& goal, const Dispute& dispute, const std::string& why) {
  const Requirement& requirement = goal.requirements[dispute.requirement];
  std::vector<std::string> lines = ruling_lines(dispute);
  lines.insert(lines.begin(),
               {"Change the check of " + requirement.id + "? You decide, because " + why + ".",
                requirement.id + ": " + excerpt(requirement.text),
                "Disputed by " + objector_name(goal, dispute) + ": " + excerpt(dispute.reason)});
  return join_texts(lines, "\n") + "\n\n" + dispute.diff;
}

std::string ruling_message(const Goal& goal, const Dispute& dispute) {
  const std::string& why = dispute.state == Ruling::kRejected ? dispute.comment : dispute.ruling;
  std::string text = "The dispute is over: " + ruling_headline(goal, dispute) + ". " + why + "\n\n";
  if (dispute.state == Ruling::kCorrected) text += shortened(dispute.diff, 1'500) + "\n\n";
  return text + "You have the checks that are in force now. Go on, and make them pass.";
}

std::string fixture_message(const Dispute& dispute) {
  return "An arbiter has corrected " + excerpt(name_list(dispute.paths)) + ": " + dispute.ruling +
         "\n\nIf that fault makes your tests fail, dispute one of them, and you get the correction at once.";
}

Value::List disputes_view(const Goal& goal, Index requirement) {
  const auto or_null = [](const std::string& text) { return text.empty() ? Value() : Value(text); };
  Value::List out;
  for (const Dispute& one : goal.disputes) {
    if (one.requirement != requirement &&
        std::ranges::count(one.paths, goal.requirements[requirement].test) == 0)
      continue;
    out.push_back(Value::Map{{"requirement", goal.requirements[one.requirement].id},
                             {"task", goal.steps[one.step].id},
                             {"by", objector_name(goal, one)},
                             {"reason", one.reason},
                             {"state", to_text(one.state)},
                             {"arbiter", one.arbiter},
                             {"quote", or_null(one.quote)},
                             {"ruling", or_null(one.ruling)},
                             {"decided_by", or_null(one.person)},
                             {"comment", or_null(one.comment)},
                             {"diff", one.requirement == requirement ? or_null(one.diff) : Value()}});
    if (one.state == Ruling::kProposed && one.requirement == requirement &&
        goal.steps[one.step].outcome == Outcome::kOpen)
      out.back().set("question", goal.steps[one.step].prompt);
  }
  return out;
}

}  // namespace ez::orchestration::goals
