// What a review with probes has found, and how that is told to agents and in the evidence
// (docs/workflows/reviews.md). Pure.
#pragma once

#include "checks/compare/findings.h"
#include "checks/probes/probe_trials.h"

namespace ez::agents::checks {

// A fault that ez has reproduced, or a claim that it had no time to try.
struct ReproducedProbe {
  Finding claim;
  ProbeTrial trial;          // `after` is its last failure
  std::string dispute = "";  // the author's reason
  bool fixed = false;
  bool withdrawn = false;   // the reviewer has accepted the dispute
  std::string sha256 = "";  // of its script, once that is stored

  [[nodiscard]] bool is_confirmed() const { return claim.kind != "probe_unconfirmed"; }
  [[nodiscard]] bool is_left() const { return !fixed && !withdrawn; }
  [[nodiscard]] bool is_open() const { return is_left() && is_confirmed(); }
  // With its script and outputs, each cut to so many bytes.
  [[nodiscard]] verdict::Probe probe(std::size_t max_text) const;
  [[nodiscard]] std::string name() const { return "probe-" + std::to_string(trial.number); }
  // With its script and both outputs, in about so many bytes.
  [[nodiscard]] std::string text(std::size_t max_bytes) const;
};

[[nodiscard]] Finding as_unconfirmed(Finding claim);

struct ReviewRecord {
  bool answered = false;
  std::string reason;              // why all or some of it was not reviewed
  bool is_cut_short = false;       // by a limit or a failure
  std::optional<Code> stopped_by;  // of its reviewer, which can go on
  std::string agent_type;
  std::string summary;
  std::vector<std::string> unread;
  std::int64_t rounds = 0;
  std::int64_t tried = 0;
  std::int64_t handed_in = 0;
  std::int64_t cost_microusd = 0;
  std::vector<ReproducedProbe> findings;
  std::optional<bool> fix_is_tested;  // the work's tests fail without the fixes; nullopt: not known
  std::vector<Finding> asked;
  std::vector<Finding> notes;
  std::int64_t surplus_notes = 0;  // that were not kept

  void cut_short(std::string why) {
    reason = std::move(why);
    is_cut_short = true;
  }
  [[nodiscard]] bool has_script(const std::string& script) const;
  void add_note(Finding note);
  // Texts are cut, and then the last findings left out, until its JSON fits into `room` bytes.
  // A last note counts what is left out.
  [[nodiscard]] verdict::ReviewEvidence evidence(std::size_t room) const;
};

}  // namespace ez::agents::checks
