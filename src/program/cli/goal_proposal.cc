#include "cli/goal_proposal.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/goal_figures.h"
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

std::string plan_overview_text(const Value& change) {
  constexpr std::size_t kMaxNamedRequirements = 12, kOverviewWidth = 74;
  const Value::List& requirements = list_at(change, "requirements");
  const auto is_by_ez = [](const Value& one) { return one.string_or("proposed_by", "") == "ez"; };
  const auto is_of_job = [](const Value& one) { return one.find("example") != nullptr; };
  const bool names_each =
      std::ranges::any_of(requirements, is_of_job) ||
      requirements.size() - static_cast<std::size_t>(std::ranges::count_if(requirements, is_by_ez)) <=
          kMaxNamedRequirements;
  std::string out = labelled_lines("  Built with: ", stack_text(member_at(change, "design"))), proposed;
  for (const Value& task : list_at(change, "tasks")) {
    const std::size_t count = list_at(task, "requirements").size();
    const std::string_view title = task.string_or("title", "");
    if (count > 0 && !names_each)
      out += "  - " + on_line(title.empty() ? task.string_or("id", "") : title, kOverviewWidth - 20) + " (" +
             std::to_string(count) + (count == 1 ? " requirement)\n" : " requirements)\n");
  }
  for (const Value& one : requirements) {
    if (is_by_ez(one)) {
      proposed += " " + std::string(one.string_or("id", ""));
    } else if (!one.bool_or("new", true)) {
      out += labelled_lines("  " + requirement_lead(one), one.string_or("text", ""));
    } else if (is_of_job(one)) {
      out += labelled_lines("  " + printable(one.string_or("id", "")) + ": ", one.string_or("text", ""));
    } else if (names_each) {
      out += "  - " + on_line(one.string_or("text", ""), kOverviewWidth) + "\n";
    }
  }
  for (const std::string& line : texts_at(change, "lines")) {
    const bool leaves_out = line.starts_with("+ starter: ") && line.find(", without ") != std::string::npos;
    if (line.starts_with("- ") || leaves_out) out += "  " + printable(line) + "\n";
  }
  return out + labelled_lines("  For its launch, ez adds: ", proposed);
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
