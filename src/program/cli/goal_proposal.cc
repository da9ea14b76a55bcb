#include "cli/goal_proposal.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

// Later lines are indented further, so that none can pass for a line of the plan. Nothing for an empty text.
std::string labelled_lines(std::string lead, std::string_view text) {
  std::string out;
  for (const std::string& line : split_ended(strip(text), '\n')) {
    if (!line.empty()) out += lead + printable(line) + "\n";
    lead = "        ";
  }
  return out;
}

std::string planned_design_text(const Value& design) {
  if (design.is_null()) return "";
  std::string rules;
  if (const Value& routes = member_at(member_at(design, "access"), "routes"); routes.is_map()) {
    for (const auto& entry : routes.as_map())
      rules += entry.first + ": " + join_texts(texts_at(routes, entry.first), ", ") + "\n";
  }
  return labelled_lines("  Stack: ", stack_text(design)) +
         labelled_lines("  Design:\n        ", design.string_or("text", "")) +
         labelled_lines("  Environment:\n        ", design.string_or("environment", "")) +
         labelled_lines("  Who may call what:\n        ", rules) + "\n";
}

std::string requirement_lead(const Value& one) {
  return (one.bool_or("new", true) ? "+ requirement " : "~ requirement ") +
         printable(one.string_or("id", "")) + ": ";
}

std::string planned_requirement_text(const Value& one) {
  std::string checks = labelled_lines("      checked by: tests in ", one.string_or("test", "")) +
                       labelled_lines("      checked by: ", one.string_or("check", ""));
  for (const std::string& scenario : texts_at(one, "scenarios"))
    checks += labelled_lines("      checked by: the scenario: ", scenario);
  if (checks.empty()) checks = "      checked by: a script that another agent writes\n";
  return labelled_lines("  " + requirement_lead(one), one.string_or("text", "")) +
         labelled_lines("      was: ", one.string_or("was", "")) + checks +
         labelled_lines("      how to tell: ", one.string_or("how", ""));
}

}  // namespace

std::string stack_text(const Value& design) {
  return std::string(design.string_or("stack", "")) +
         (design.bool_or("accounts", false) ? "; with accounts" : "");
}

std::string planned_changes_text(const Value& change) {
  std::string out = planned_design_text(member_at(change, "design"));
  std::vector<std::string> lines = texts_at(change, "lines");
  for (const Value& one : list_at(change, "requirements")) {
    out += planned_requirement_text(one);
    std::erase_if(lines,
                  [lead = requirement_lead(one)](const std::string& line) { return line.starts_with(lead); });
  }
  for (const std::string& line : lines) out += "  " + printable(line) + "\n";
  return out;
}

}  // namespace ez::cli
