#include "orchestration/goal/evidence_words.h"

#include <algorithm>

#include "base/value_members.h"

namespace ez::orchestration::goals {
namespace {

std::string place_of_check(const Value& seen, std::string_view head) {
  const std::string_view commit = seen.string_or("commit", "");
  const std::string digits(
      commit.substr(0, std::min<std::size_t>(12, commit.find_first_not_of("0123456789abcdef"))));
  if (digits.empty()) return "the tree that the goal began with";
  return commit == head ? "the final tree, " + digits : digits;
}

// The project's own tests count only once they have passed.
bool never_counted(const Value& requirement) {
  const std::string_view state = requirement.string_or("state", "");
  return requirement.bool_or("optional", false) && (state == "open" || state == "cannot_be_checked");
}

bool falls_short(const Value& requirement) {
  const std::string_view state = requirement.string_or("state", "");
  return state != "holds" && state != "waived" && state != "dropped" && !never_counted(requirement);
}

std::string_view state_words(const Value& requirement) {
  const std::string_view state = requirement.string_or("state", "");
  if (never_counted(requirement)) return "does not count";
  if (state == "cannot_be_checked") return "cannot be checked";
  if (state == "holds" || state == "broken" || state == "waived" || state == "dropped") return state;
  return "does not hold";
}

std::string probe_words(const Value& requirement, const Value& probe, std::string_view head) {
  if (probe.bool_or("untried", false)) return "not run before the work";
  const std::string place = place_of_check(probe, head);
  if (!probe.bool_or("held_before", false)) return "failed on " + place;
  if (probe.bool_or("earlier_run", false)) return "held in an earlier run, and passed on " + place;
  return "passed before any work for it, on " + place +
         (requirement.bool_or("optional", false) ? "" : "; failed only without the project's files");
}

}  // namespace

EvidenceWords evidence_words(const Value& requirement, std::string_view head) {
  EvidenceWords words;
  words.state = state_words(requirement);
  words.unmet = falls_short(requirement);
  words.note = requirement.string_or("note", "");
  const Value* probe = requirement.find("seen_to_fail");
  if (probe == nullptr || !probe->is_map()) {
    words.check = "none";
    return words;
  }
  words.writer = probe->string_or("written_by", "");
  if (const std::string_view example = requirement.string_or("example", ""); !example.empty())
    words.check = "its author's tests; independent example: " + std::string(example);
  else if (words.writer.empty())
    words.check =
        requirement.bool_or("optional", false) ? "the project's tests" : "given with the requirement";
  if (const std::int64_t rewrites = requirement.int_or("check_rewrites", 0); rewrites > 0) {
    words.check += (words.check.empty() ? "rewritten " : ", rewritten ") +
                   (rewrites == 1 ? "once" : std::to_string(rewrites) + " times");
  }
  const auto is_corrected = [](const Value& one) { return one.string_or("state", "") == "corrected"; };
  if (std::ranges::any_of(list_at(requirement, "disputes"), is_corrected))
    words.check += std::string(words.check.empty() ? "" : ", ") + "corrected in a dispute";
  words.probe = probe_words(requirement, *probe, head);
  if (const Value* verdict = requirement.find("verdict"); verdict != nullptr && verdict->is_map())
    words.result =
        (verdict->bool_or("passed", false) ? "passed on " : "failed on ") + place_of_check(*verdict, head);
  return words;
}

std::string tally_text(const Value::List& requirements) {
  // As in the run's error, the project's own tests are counted only when they are broken.
  const auto count = [&](std::string_view state) {
    return std::ranges::count_if(requirements, [&](const Value& one) {
      return one.string_or("state", "") == state && !one.bool_or("optional", false);
    });
  };
  const auto holding = count("holds"), waived = count("waived");
  const auto all = holding + waived + std::ranges::count_if(requirements, falls_short);
  return std::to_string(holding) + " of " + std::to_string(all) + " requirements hold" +
         (waived == 0 ? "" : ", " + std::to_string(waived) + (waived == 1 ? " is waived" : " are waived"));
}

}  // namespace ez::orchestration::goals
