// A part's code, broken on purpose to see whether its tests notice. Pure.
#pragma once

#include <string>
#include <vector>

#include "orchestration/file/environment.h"

namespace ez::agents {

enum class Breakage {
  kHarmless,   // empty lines or code that never runs, which no test should notice
  kFunctions,  // every function returns or fails at once
  kSyntaxError,
};

// Empty: the file cannot be changed in that way.
[[nodiscard]] std::string broken_text(const std::string& path, const std::string& text, Breakage how);

// Of `sources`, those that the part covers and no narrower part does.
[[nodiscard]] std::vector<std::string> sources_of_part(const orchestration::ProjectPart& part,
                                                       const std::vector<orchestration::ProjectPart>& parts,
                                                       const std::vector<std::string>& sources);
// The files of each language that has a fair share of them. Tests of one language do not vouch for another.
[[nodiscard]] std::vector<std::vector<std::string>> main_languages(const std::vector<std::string>& sources);

}  // namespace ez::agents
