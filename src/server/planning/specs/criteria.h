// The requirements that a specification states apart from its tasks: spec-kit's user stories and FR-001,
// Kiro's acceptance criteria, OpenSpec's "Requirement:" with its scenarios. Pure.
#pragma once

#include "planning/specs/spec_text.h"

namespace ez::planning {

struct Criterion {
  std::string_view path;
  std::int64_t line = 0;
  std::string label;  // "US1", "FR-001", "R1.2"; empty in OpenSpec, where the first line of `text` is a name
  std::string text;
  std::string details;
  bool may_hold = false;  // it describes what is there already
  bool stated = true;     // false: it is no requirement, but tasks may refer to it, or it renames one
};

enum class CriteriaForm : std::uint8_t { kNone, kSpecKit, kKiro, kOpenSpec, kOpenSpecChange };

// A file of looser form counts only `beside_tasks`; alone it is a description.
[[nodiscard]] CriteriaForm criteria_form(const SpecDocument& document, bool beside_tasks);
[[nodiscard]] std::vector<Criterion> read_criteria(const SpecDocument& document, CriteriaForm form,
                                                   SpecNotes& notes);

}  // namespace ez::planning
