// Publication: brings the forge to where a run is: branches, requests, statuses.
//
// Each step looks before it writes, so all of it can be repeated after a crash. What it has to remember
// (numbers, what was pushed) stands in the outputs of the run's waiting tasks. One thread at a time; blocks.
#pragma once

#include <deque>

#include "teamwork/ports.h"
#include "teamwork/publishing/commits.h"
#include "teamwork/publishing/description.h"

namespace ez::teamwork {

// One repository of the run.
struct Target {
  std::size_t index = 0;  // among Mirrors::parts()
  agents::RepositoryPart part;
  std::unique_ptr<forge::Project> project;
  config::RepositorySource remote;
  agents::RemoteHead base;
  PublishedCommits commits;
};

struct Proposal {
  Target* target = nullptr;
  Layer layer;
  std::string branch;
  std::string head;            // where the branch should be
  std::string pushed;          // what ez last put there
  std::string tip;             // where it was last seen
  forge::PullRequest request;  // number 0: none yet

  [[nodiscard]] bool is_open() const { return request.state == "open"; }
};

// The newest output of the run's waiting tasks that lists `requests`; null when there is none.
[[nodiscard]] Value last_record(const core::Run& run);

// Writes a comment at the request unless ez has written one with that key.
[[nodiscard]] Status say_once(forge::Project& project, std::int64_t number, const std::string& thread,
                              const std::string& text, const std::string& key);

class Publication {
 public:
  // `rules`: as Workflow::publish.
  Publication(const Ports& ports, Cow<core::Run> run, Value rules);

  // Once. Errors: PULL_REQUEST_STUCK, and those of forges, mirrors and expressions.
  [[nodiscard]] Status publish();
  // Afterwards: reads the requests again.
  [[nodiscard]] Status refresh();

  [[nodiscard]] const core::Run& run() const { return *run_; }
  [[nodiscard]] const std::vector<Proposal>& proposals() const { return proposals_; }
  // False: others have added commits, which have to be merged before the run's work can be pushed.
  [[nodiscard]] bool is_pushed() const;
  // The addresses of the requests that were closed while their work has not reached the base in another way.
  [[nodiscard]] Result<std::vector<std::string>> turned_down() const;
  [[nodiscard]] Value record() const;
  [[nodiscard]] Result<agents::RemoteHead> fetch(const Target& target, const std::string& branch) const;

 private:
  [[nodiscard]] Status add_target(std::size_t index, const agents::RepositoryPart& part);
  [[nodiscard]] Result<std::string> published_commit(Target& target, const std::string& commit) const;
  [[nodiscard]] Status publish_layers(Target& target, const std::vector<Layer>& layers);
  [[nodiscard]] Status publish_layer(Proposal& proposal, const std::string& base, bool is_top);
  // Whether the branch is one that ez made, should it exist.
  [[nodiscard]] Result<bool> find_request(Proposal& proposal) const;
  [[nodiscard]] Status push(Proposal& proposal, bool is_ours) const;
  [[nodiscard]] Status invite(const Proposal& proposal) const;
  [[nodiscard]] Status set_statuses(const Proposal& proposal) const;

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
