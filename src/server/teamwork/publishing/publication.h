// Publication: brings the forge to where a run is: branches, requests, statuses.
//
// Each step looks before it writes, so all of it can be repeated after a crash. What it has to remember
// (numbers, what was pushed) stands in the outputs of the run's waiting tasks. One thread at a time; blocks.
#pragma once

#include <deque>
#include <set>

#include "teamwork/ports.h"
#include "teamwork/publishing/description.h"
#include "teamwork/publishing/target.h"

namespace ez::teamwork {

struct Proposal {
  Target* target = nullptr;
  Layer layer;
  std::string branch;
  std::string head;            // where the branch should be
  std::string pushed;          // the last state of the branch that `head` includes
  std::string tip;             // where it was last seen
  forge::PullRequest request;  // number 0: none yet
  bool is_recorded = false;
  std::string queue_commit;        // empty: it is in no merge queue
  std::set<std::string> reported;  // statuses that the run's own checks have on `head`
  forge::Checks checks;            // of `tip`

  [[nodiscard]] bool is_open() const { return request.state == "open"; }
  // Its number in the project that gets the statuses; 0: that is a fork.
  [[nodiscard]] std::int64_t status_request() const { return target->reports_to_fork ? 0 : request.number; }
};

// The newest output of the run's waiting tasks that lists `requests`; null when there is none.
[[nodiscard]] Value last_record(const core::Run& run);

// Writes a comment at the request unless ez has written one with that key.
[[nodiscard]] Status say_once(forge::Project& project, std::int64_t number, const std::string& thread,
                              const std::string& text, const std::string& key);

// Whether a later run has written its description.
[[nodiscard]] bool names_later_run(const forge::PullRequest& request, RunId run);

class Publication {
 public:
  // `rules`: as Workflow::publish.
  Publication(const Ports& ports, Cow<core::Run> run, Value rules);

  // Once. Errors: PULL_REQUEST_STUCK, and those of forges, mirrors and expressions.
  [[nodiscard]] Status publish();
  // Afterwards: reads the requests again. False: there is something to publish, by a new Publication.
  [[nodiscard]] Result<bool> refresh();
  [[nodiscard]] Status read_checks();
  // Whether a branch got a push since it was read. Git is asked, since the API may lag.
  [[nodiscard]] Result<bool> has_moved();
  // Once the log has record().
  void forget_pushes() const;

  [[nodiscard]] const core::Run& run() const { return *run_; }
  [[nodiscard]] const std::vector<Proposal>& proposals() const { return proposals_; }
  // False: others have added commits, which have to be merged before the run's work can be pushed.
  [[nodiscard]] bool is_pushed() const;
  [[nodiscard]] bool is_queued() const;
  // A later run on the same named branch has described the request, and answers there from now on.
  [[nodiscard]] bool is_handed_over(const Proposal& proposal) const;
  [[nodiscard]] bool has_try_left() const;
  // What cannot be read of CI; empty: nothing.
  [[nodiscard]] std::string problem() const;
  // The addresses of the requests that were closed while their work has not reached the base in another way.
  [[nodiscard]] Result<std::vector<std::string>> turned_down() const;
  [[nodiscard]] Value record() const;
  [[nodiscard]] Result<agents::RemoteHead> fetch_base(const Target& target, const std::string& branch) const;
  // A commit of the forge as one that a run on the same repositories can begin with.
  [[nodiscard]] Result<std::string> stage(const Target& target, const std::string& commit) const;

 private:
  [[nodiscard]] Status add_target(std::size_t index, const agents::RepositoryPart& part);
  [[nodiscard]] Result<std::string> published_commit(Target& target, const std::string& commit) const;
  [[nodiscard]] Status publish_layers(Target& target, const std::vector<Layer>& layers);
  [[nodiscard]] Status publish_layer(Proposal& proposal, const std::string& base, bool is_top);
  // Whether the branch is one that ez made, should it exist.
  [[nodiscard]] Result<bool> find_request(Proposal& proposal) const;
  [[nodiscard]] Status read_tip(Proposal& proposal) const;
  [[nodiscard]] Status note_push(const Proposal& proposal) const;
  [[nodiscard]] Status describe(Proposal& proposal, const std::string& base, bool is_top) const;
  [[nodiscard]] Status push(Proposal& proposal, bool is_ours) const;
  [[nodiscard]] Status invite(const Proposal& proposal) const;
  [[nodiscard]] Status set_statuses(Proposal& proposal) const;

  const Ports& ports_;
  const Cow<core::Run> run_;
  const Value rules_;
  const Value before_;
  const agents::RunRepository repository_;
  const std::string mark_;
  std::string branch_;
  std::deque<Target> targets_;
  std::vector<Proposal> proposals_;
};

}  // namespace ez::teamwork
