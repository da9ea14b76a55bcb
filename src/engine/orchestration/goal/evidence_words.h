// The evidence of a requirement in words, as a proof and a pull request tell it. Pure.
#pragma once

#include <string>

#include "base/value.h"

namespace ez::orchestration::goals {

// `writer` and `note` are untrusted text; the others are safe in a terminal and in Markdown. Empty: nothing
// is to be said.
struct EvidenceWords {
  std::string state;
  bool unmet = false;
  std::string writer;  // the agent that wrote the check
  std::string check;   // where it came from otherwise, and how often it was rewritten
  std::string probe;   // where it was seen to fail
  std::string result;  // where it ran last
  std::string note;    // why the requirement has that state
};

// `requirement`: an entry of core::requirement_evidence(). `head`: the goal's final commit.
[[nodiscard]] EvidenceWords evidence_words(const Value& requirement, std::string_view head);
// "2 of 4 requirements hold, 1 is waived", of a list of such entries.
[[nodiscard]] std::string tally_text(const Value::List& requirements);

}  // namespace ez::orchestration::goals
