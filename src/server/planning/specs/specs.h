// Specifications that people already have, as the edits of a goal's plan (orchestration/goal/edits.h). No
// model is asked. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/value.h"

namespace ez::planning {

inline constexpr std::size_t kMaxSpecFiles = 200;
inline constexpr std::size_t kMaxSpecBytes = 4 * 1024 * 1024;  // of all files

// Texts in UTF-8 by their path from the top of the repository.
using SpecFiles = std::map<std::string, std::string>;

struct Specs {
  std::string description;         // of the goal; empty: the files have none
  Value::List edits;               // empty: no file has a known form, and all is in the description
  bool complete = false;           // the edits cover the description
  std::vector<std::string> notes;  // what was not understood and is left out: "PATH:LINE: what"
};

// Whether the file has one of the known forms. The other Markdown files in its folder and below then belong
// to it.
[[nodiscard]] bool is_specification(const std::string& path, const std::string& text);
// .ez/requirements.md may be among them. Errors: PLAN_INVALID with path and line.
[[nodiscard]] Result<Specs> read_specs(const SpecFiles& files);

}  // namespace ez::planning
