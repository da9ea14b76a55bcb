#include "orchestration/goal/requirements_file.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "orchestration/goal/edits.h"

namespace ez::orchestration::goals {
namespace {

constexpr std::string_view kAboutFile =
    "`ez goal` writes this file and goes on from it. You may add, change and remove requirements and their "
    "checks.";
constexpr std::string_view kHowTitle = "How to tell:";

// No line of it can be taken for a part of the file.
std::string quotation(std::string_view text) {
  std::string out;
  for (const std::string_view line : split_ended<std::string_view>(strip(text), '\n'))
    out.append(line.empty() ? ">" : "> ").append(line) += '\n';
  return out + "\n";
}

std::string on_one_line(std::string text) {
  std::ranges::replace_if(
      text, [](char c) { return c == '\n' || c == '\r'; }, ' ');
  return std::string(strip(text));
}

std::string section_of(const Goal& goal, const Requirement& requirement) {
  std::string state(to_text(requirement.state));
  std::ranges::replace(state, '_', ' ');
  std::string out =
      "## " + requirement.id + "\n\n" + quotation(requirement.text) + "- State: " + state + "\n";
  if (!requirement.note.empty()) out += "- Why: " + on_one_line(requirement.note) + "\n";
  if (requirement.milestone != kNone) {
    const Milestone& milestone = goal.milestones[requirement.milestone];
    out += "- Milestone: " + milestone.id + ", " + on_one_line(milestone.title) + "\n";
  }
  out += "\n";
  if (!strip(requirement.how).empty()) out.append(kHowTitle).append("\n\n") += quotation(requirement.how);
  if (!requirement.accepted) return out;
  std::string fence = "```";
  while (requirement.check.find(fence) != std::string::npos) fence += '`';
  return out + fence + "sh\n" + requirement.check + (requirement.check.ends_with('\n') ? "" : "\n") + fence +
         "\n\n";
}

class RequirementsReader {
 public:
  Result<RequirementsFile> read(std::string_view text) {
    for (const std::string_view line : split_ended<std::string_view>(text, '\n')) {
      ++number_;
      EZ_TRY(fence_.empty() ? read_line(line) : read_script_line(line));
    }
    if (!fence_.empty()) return wrong(fence_line_, "the check that begins here has no closing " + fence_);
    EZ_TRY(end_section());
    return RequirementsFile{std::string(strip(description_)), requirement_edits(goal_)};
  }

 private:
  static Error wrong(std::size_t line, const std::string& what) {
    return Error(Code::PlanInvalid, "line " + std::to_string(line) + ": " + what,
                 "Correct the file; docs/workflows/goals.md shows its form.");
  }

  Status read_script_line(std::string_view line) {
    if (strip(line) == fence_) {
      fence_.clear();
    } else {
      section_.check.append(line) += '\n';
    }
    return {};
  }

  Status read_line(std::string_view line) {
    if (line.starts_with("## ")) {
      EZ_TRY(end_section());
      const std::string_view title = strip(line.substr(3));
      const std::size_t end = std::min(title.find_first_of(": "), title.size());
      section_ = {};
      section_.line = number_;
      section_.id = title.substr(0, end);
      if (end < title.size()) section_.text = std::string(strip(title.substr(end + 1))) + "\n";
      return {};
    }
    std::string& prose = section_.line == 0 ? description_ : section_.in_how ? section_.how : section_.text;
    if (line.starts_with(">")) {
      prose.append(line.substr(line.starts_with("> ") ? 2 : 1)) += '\n';
    } else if (section_.line == 0) {
      return {};
    } else if (line.starts_with("```") || line.starts_with("~~~")) {
      if (!section_.check.empty())
        return wrong(number_, "requirement " + section_.id + " has a second check");
      fence_ = line.substr(0, line.find_first_not_of(line[0]));
      fence_line_ = number_;
    } else if (strip(line) == kHowTitle) {
      section_.in_how = true;
    } else if (!read_field(strip(line)) && !strip(line).empty()) {
      prose.append(line) += '\n';
    }
    return {};
  }

  bool read_field(std::string_view line) {
    if (line.size() < 2 || std::string_view("-*+").find(line[0]) == std::string_view::npos) return false;
    line = strip(line.substr(1));
    for (const auto& [name, field] : {std::pair<std::string_view, std::string*>("State:", &section_.state),
                                      {"Why:", &section_.why},
                                      {"Milestone:", &section_.milestone}}) {
      if (!line.starts_with(name)) continue;
      *field = strip(line.substr(name.size()));
      return true;
    }
    return false;
  }

  Status take(const Value& edit) {
    const auto taken = apply_edit(goal_, edit, {Authority::kPerson, "", ""});
    return taken.ok() ? Status() : wrong(section_.line, taken.error().message());
  }

  Status end_section() {
    if (section_.line == 0) return {};
    if (strip(section_.text).empty()) return wrong(section_.line, "the requirement has no text");
    const std::size_t comma = section_.milestone.find(',');
    const std::string milestone = section_.milestone.substr(0, comma);
    if (!milestone.empty() && goal_.find_milestone(milestone) == kNone) {
      const std::string_view title = strip(std::string_view(section_.milestone).substr(comma + 1));
      EZ_TRY(take(Value::Map{
          {"edit", "add_milestone"}, {"id", milestone}, {"title", title.empty() ? milestone : title}}));
    }
    const bool has_check = !strip(section_.check).empty();
    EZ_TRY(take(Value::Map{{"edit", "add_requirement"},
                           {"id", section_.id},
                           {"text", strip(section_.text)},
                           {"how", strip(section_.how)},
                           {"milestone", milestone},
                           {"check", has_check ? Value(section_.check) : Value()},
                           {"already_holds", section_.state == "holds"}}));
    goal_.requirements.back().accepted = has_check;
    if (section_.state != "waived") return {};
    goal_.requirements.back().state = Standing::kWaived;
    goal_.requirements.back().note = section_.why;
    return {};
  }

  struct Section {
    std::size_t line = 0;  // 0: before the first
    std::string id, text, how, check, state, why, milestone;
    bool in_how = false;
  };

  Goal goal_ = [] {
    Goal goal;
    goal.agents.emplace_back(kAnyAgent);
    return goal;
  }();
  static constexpr std::string_view kAnyAgent = "auto";
  Section section_;
  std::string description_;
  std::string fence_;
  std::size_t fence_line_ = 0;
  std::size_t number_ = 0;
};

}  // namespace

std::string requirements_text(const Goal& goal, std::string_view description) {
  std::string out = "# Requirements\n\n" + std::string(kAboutFile) + "\n\n" + quotation(description);
  for (const Requirement& requirement : goal.requirements) {
    if (!requirement.optional && requirement.state != Standing::kDropped)
      out += section_of(goal, requirement);
  }
  out.pop_back();
  return out;
}

Result<RequirementsFile> read_requirements(std::string_view text) { return RequirementsReader().read(text); }

}  // namespace ez::orchestration::goals
