#include "cli/goal_requirements.h"

#include <algorithm>

#include "base/split.h"
#include "base/value_members.h"
#include "cli/goal_figures.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

// The state of a task that has the same mark.
std::string_view requirement_look(const Value& requirement) {
  const std::string_view state = requirement.string_or("state", "");
  if (state == "holds") return "succeeded";
  if (state == "waived" || state == "dropped") return "skipped";
  if (state != "open" || requirement.bool_or("set_aside", false)) return "failed";
  return requirement.bool_or("being_built", false) ? "running" : "waiting";
}

class RequirementList {
 public:
  RequirementList(const Value& view, const FrameLimits& limits)
      : all_(list_at(view, "requirements")), milestones_(list_at(view, "milestones")), limits_(limits) {
    for (const Value& one : all_) id_width_ = std::max(id_width_, one.string_or("id", "").size());
  }

  [[nodiscard]] std::string whole() const {
    const auto those_of = [&](std::string_view milestone) {
      return those([&](const Value& one) { return one.string_or("milestone", "") == milestone; });
    };
    std::string out = those_of("");
    for (const Value& milestone : milestones_)
      out += heading(milestone) + those_of(milestone.string_or("id", ""));
    return out;
  }

  [[nodiscard]] std::string folded(std::size_t height) const {
    std::string unmet, headings;
    for (const std::string_view look : {"failed", "running", "waiting"})
      unmet += those([&](const Value& one) { return requirement_look(one) == look; });
    const std::size_t room = height - std::min<std::size_t>(std::ranges::count(unmet, '\n'), height / 2);
    std::size_t surplus = milestones_.size() - std::min(milestones_.size(), room);
    for (const Value& milestone : milestones_) {
      if (surplus > 0 && milestone.string_or("state", "") == "reached") {
        --surplus;
      } else {
        headings += heading(milestone);
      }
    }
    headings = first_of(headings, room);
    return first_of(unmet, height - std::min(milestones_.size(), room)) + headings;
  }

 private:
  [[nodiscard]] bool shows_all() const { return limits_.height > UINT16_MAX; }  // no terminal is as high

  static std::string first_of(std::string_view lines, std::size_t most) {
    std::string out;
    while (most-- > 0 && !lines.empty()) out.append(take_until(lines, '\n')).append("\n");
    return out;
  }

  [[nodiscard]] std::string heading(const Value& milestone) const {
    const std::int64_t all = milestone.int_or("requirements", 0);
    const std::string tally = all == 0 ? " (" + printable(milestone.string_or("state", "")) + ")"
                                       : " (" + std::to_string(all - milestone.int_or("unmet", 0)) + " of " +
                                             std::to_string(all) + " met)";
    return on_line(milestone.string_or("title", ""),
                   std::max(limits_.width, tally.size() + 20) - tally.size()) +
           tally + "\n";
  }

  template <typename Wanted>
  [[nodiscard]] std::string those(const Wanted& is_wanted) const {
    const std::size_t indent = id_width_ + 6, room = std::max(limits_.width, indent + 20) - indent;
    std::string out;
    for (const Value& one : all_) {
      if (!is_wanted(one)) continue;
      out += "  " + state_mark(requirement_look(one), limits_) + " " +
             padded(printable(one.string_or("id", "")), id_width_) + "  " +
             on_line(one.string_or("text", ""), room) + "\n";
      if (const std::string_view test = one.string_or("test", ""); !test.empty() && shows_all())
        out += std::string(indent, ' ') + "tested in " + printable(test) + "\n";
      const std::string why = requirement_standing(one);
      if (why != "holds" && why != "open" && why != "being built")
        out += indented_lines(word_wrapped(on_line(why, 2 * room), room), std::string(indent, ' '));
    }
    return out;
  }

  const Value::List& all_;
  const Value::List& milestones_;
  const FrameLimits& limits_;
  std::size_t id_width_ = 0;
};

}  // namespace

std::string requirement_standing(const Value& requirement) {
  std::string text(requirement_look(requirement) == "running" ? "being built"
                                                              : requirement.string_or("state", ""));
  std::ranges::replace(text, '_', ' ');
  const Value& probe = member_at(requirement, "seen_to_fail");
  if (text == "holds" && probe.bool_or("held_before", false) && !probe.bool_or("earlier_run", false) &&
      !requirement.bool_or("optional", false))
    text = "it held already when its check was first run";
  if (const std::string_view note = requirement.string_or("note", ""); !note.empty())
    text += ": " + std::string(note);
  return printable(text) + (requirement.int_or("check_rewrites", 0) > 0 ? "; its check was rewritten" : "");
}

std::string requirements_text(const Value& view, const FrameLimits& limits) {
  const RequirementList list(view, limits);
  std::string whole = list.whole();
  if (static_cast<std::size_t>(std::ranges::count(whole, '\n')) <= limits.height) return whole;
  return list.folded(std::max<std::size_t>(limits.height, 1) - 1) + "`ez goal show " +
         printable(member_at(view, "run").string_or("id", "")) + " --all` lists every requirement.\n";
}

}  // namespace ez::cli
