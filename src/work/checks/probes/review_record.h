// What a review with probes has found, and how that is told to agents and in the evidence
// (docs/workflows/reviews.md). Pure.
#pragma once

#include "checks/compare/findings.h"
#include "checks/probes/probe_trials.h"

namespace ez::agents::checks {

// A claim or an example that fails, or that ez had no time to try. Its author hears of it in any case, and it
// stops a person only if the controls have confirmed it.
struct ReproducedProbe {
  Finding claim;
  ProbeTrial trial;          // `after` is its last failure
  std::string dispute = "";  // the author's reason
  bool fixed = false;
  bool withdrawn = false;   // the reviewer has accepted the dispute
  std::string sha256 = "";  // of its script, once that is stored
  bool is_asked = false;    // the request asks for what it expects
  bool is_told = false;     // to the author
  bool is_folded = false;   // an example that was fixed together with a claim, and may show the same bug

  [[nodiscard]] bool is_confirmed() const { return claim.kind != "probe_unconfirmed" && !is_refused(); }
  [[nodiscard]] bool is_refused() const { return claim.kind == "probe_refused"; }
  // A failed example about which the reviewer has made no claim.
  [[nodiscard]] bool is_bare_example() const;
  // Gives the claim the kind that follows from its trial.
  void take_outcome();
  [[nodiscard]] bool is_left() const { return !fixed && !withdrawn; }
  [[nodiscard]] bool is_open() const { return is_left() && is_confirmed(); }
  // With its script and outputs, each cut to so many bytes.
  [[nodiscard]] verdict::Probe probe(std::size_t max_text) const;
  [[nodiscard]] std::string name() const { return "probe-" + std::to_string(trial.number); }
  // With its script and both outputs, in about so many bytes.
  [[nodiscard]] std::string text(std::size_t max_bytes) const;
};

[[nodiscard]] Finding as_unconfirmed(Finding claim);
[[nodiscard]] ReproducedProbe finding_of_example(const ProbeTrial& example);

struct ReviewRecord {
  bool answered = false;
  std::string commit;              // that the findings and examples are about
  std::string read_commit;         // the same without the fixes, which no reviewer has read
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
  std::int64_t surplus_notes = 0;        // that were not kept
  std::vector<ReproducedProbe> refused;  // claims without a failure to hand to the author
  std::vector<ProbeTrial> examples;      // with plain probes that have passed; `after` is the latest run
  std::int64_t withdrawn_examples = 0;
  std::vector<std::string> outdated;  // examples that had held, and that the reviewer has given up
  std::vector<std::string> open_points;
  std::string sha256;  // of what a follow-up goes on from, once that is stored

  void cut_short(std::string why) {
    reason = std::move(why);
    is_cut_short = true;
  }
  [[nodiscard]] const ReproducedProbe* with_script(const std::string& script) const;  // null: none
  void refuse(ReproducedProbe claim, std::string_view why);
  void drop_example(const std::string& script);
  // Every claim with its fate, uncut (docs/formats/proof.md).
  [[nodiscard]] Value claims() const;
  void add_note(Finding note);
  // Texts are cut, and then the last findings left out, until its JSON fits into `room` bytes.
  // A last note counts what is left out.
  [[nodiscard]] verdict::ReviewEvidence evidence(std::size_t room) const;
};

}  // namespace ez::agents::checks
