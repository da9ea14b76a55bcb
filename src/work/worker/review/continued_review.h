// Ties a review to the earlier ones of its change (checks/probes/review_memory.h).
#pragma once

#include "checks/probes/probe_review.h"

namespace ez::agents {

class ContinuedReview {
 public:
  // `inputs`: of the run. The place outlives it.
  ContinuedReview(const Workplace& place, const Value& inputs, const checks::WorkChanges& changes);

  [[nodiscard]] bool has_probes() const;
  void prepare(checks::ProbeReview& probes) const { probes.go_on_from(earlier_, dismissed_); }
  // Gives the findings their keys, takes the dismissed ones out, and remembers the review. `review` may be
  // null.
  void finish(checks::JudgedWork& judged, checks::ReviewRecord* review,
              checks::RememberedReview::Reading read);

 private:
  [[nodiscard]] bool is_dismissed(const checks::Finding& finding) const;
  // False: it is dismissed.
  [[nodiscard]] bool take(checks::Finding& finding, std::optional<verdict::Probe> probe = {});

  const Workplace& place_;
  const Git& git_;
  const std::string dismissed_at_forge_;
  checks::RememberedReview earlier_;        // without its dismissed findings
  std::vector<checks::Finding> dismissed_;  // those
  checks::RememberedReview now_;
  std::set<std::string> left_out_;  // keys
};

}  // namespace ez::agents
