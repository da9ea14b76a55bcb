// What a clone keeps of its reviews: the last one of each change, and the findings that a person has
// dismissed (ADR 283). It lies in the git directory, which no sandbox
// sees.
//
// Threads: any. What cannot be read counts as absent.
#pragma once

#include <optional>

#include "checks/compare/findings.h"
#include "checks/probes/trial.h"
#include "git/workspace/git.h"

namespace ez::agents::checks {

struct RememberedReview {
  std::string change{};  // its name, such as a branch's reference
  std::string base{};
  std::string commit{};
  bool of_stranger = false;
  std::vector<Finding> findings{};  // with their keys, and their probes whole

  struct Reading {
    std::string commit{};  // up to which a reviewer has read all of the change; empty: none has
    std::string reviewer{};
    std::string request{};
    std::string summary{};
    std::string flags_sha256{};  // of the flags that it was asked about
    Value flag_answers{};
    std::vector<std::string> open_points{};
    std::string with_fixes{};  // that commit after its author has answered the findings
  } read{};
  std::vector<ProbeTrial> examples{};
};

inline constexpr std::size_t kMaxRememberedBytes = 32 << 20;  // of one; above what the limits on probes allow
[[nodiscard]] Value remembered_value(const RememberedReview& review);
[[nodiscard]] RememberedReview remembered_in(const Value& stored);

// Equal in a later review while the lines that it is about are the same. Several faults may meet in
// one line, so that of a reviewer's claim also depends on its probe, or else on its words.
[[nodiscard]] std::string key_of_finding(const Git& git, const std::string& commit, const Finding& finding);

// Stored dismissals may have a key that names only a line. Gives the one that is about the same fault, as far
// as its words or its probe tell; empty: none. `at_forge`: further dismissed keys.
[[nodiscard]] std::string dismissed_line_key(const Git& git, const std::string& commit,
                                             const Finding& finding, std::string_view at_forge);
// For a further finding with the same key.
[[nodiscard]] std::string next_finding_key(const std::string& key);

// The places of its findings are those in `commit`. A note whose line is gone is left out.
[[nodiscard]] RememberedReview last_review_of(const Git& git, const std::string& change,
                                              const std::string& commit);
// The latest that has a finding with that key, with only that one.
[[nodiscard]] std::optional<RememberedReview> review_with_finding(const Git& git, std::string_view key);
// IO_FAILED, DISK_FULL.
[[nodiscard]] Status remember_review(const Git& git, const RememberedReview& review);

[[nodiscard]] bool is_dismissed(const Git& git, const std::string& key);
// Also INVALID_ARGUMENT for a failed check, or when the clone has too many.
[[nodiscard]] Status set_dismissed(const Git& git, const Finding& finding, bool dismissed);

}  // namespace ez::agents::checks
