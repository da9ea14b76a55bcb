// The requirements of specifications, joined with those that .ez/requirements.md has from earlier goals.
//
// The first line of each `how` names the file that the requirement is from. By that and by its text it is
// recognised when the file is read again, whatever its number is by then. Pure.
#pragma once

#include <span>

#include "orchestration/goal/requirements_file.h"
#include "planning/specs/spec_text.h"

namespace ez::planning {

struct SpecRequirement {
  std::string_view path;
  std::int64_t line = 0;
  std::string id;  // the wish; join_requirements() makes it unique
  std::string text;
  std::string details;
  std::string milestone;  // its title
  Value source;           // of a box
  bool may_hold = false;
  bool done = false;                 // it needs no task
  bool stated = true;                // false: it only replaces an earlier one
  bool needs_earlier_check = false;  // without one it is left out: a person has done it
  // From the earlier one that it is the same as:
  Value check;
  bool has_held = false;
  Value waiver;
};

// Those of one specification. When one of their ids is taken, all get the suffix.
struct RequirementSet {
  std::string suffix;
  std::vector<SpecRequirement> requirements;
};

// Gives the sets their ids and what the earlier file knows of them. Returns the edits that add the milestones
// and all requirements, the earlier ones first.
[[nodiscard]] Value::List join_requirements(const orchestration::goals::RequirementsFile& earlier,
                                            std::span<RequirementSet> sets, SpecNotes& notes);

// Cut to that length; a note says so.
[[nodiscard]] std::string cut_to(std::string_view text, std::size_t max_bytes, std::string_view path,
                                 std::int64_t line, SpecNotes& notes);

}  // namespace ez::planning
