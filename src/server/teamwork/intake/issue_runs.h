// IssueRuns: keeps each live run in step with the issue that started it. Comments go to its agents, and it is
// cancelled when the issue is withdrawn (ADR 190).
//
// It works from the list of issues that the run's trigger reads anyway, and calls the forge only about an
// issue that has changed or left that list. It stores nothing. Thread-safe; no method but stop() waits.
#pragma once

#include "teamwork/jobs.h"
#include "teamwork/ports.h"

namespace ez::teamwork {

struct IssueListing {
  using Version = std::pair<std::int64_t, std::int64_t>;  // time of the last change, number of comments

  std::string repository;  // or a tracker's project
  forge::IssueFilter filter;
  std::vector<std::string> allowed;
  std::int64_t since_ms = 0;                 // from when the trigger has had this filter
  std::map<std::int64_t, Version> issues{};  // by number
};

class IssueRuns {
 public:
  explicit IssueRuns(const Ports& ports) : ports_(ports) {}
  void start() { jobs_.start(); }
  void stop() { jobs_.stop(); }

  // The run is new or has changed.
  void look_at(const core::Run& run);
  // Null: the trigger is gone. Shared, since turns that are under way keep the one that they began with.
  void listed(const std::string& name_space, const std::string& trigger,
              std::shared_ptr<const IssueListing> listing);
  // Of the issues of the trigger's live runs.
  [[nodiscard]] std::vector<std::int64_t> numbers(const std::string& name_space,
                                                  const std::string& trigger) const;
  // Why one of the trigger's runs cannot follow its issue; empty: all can.
  [[nodiscard]] std::string problem(const std::string& name_space, const std::string& trigger) const;

 private:
  class LiveRun;
  struct Followed {
    std::string trigger;  // "NAMESPACE/NAME"
    std::string issue;
    bool resumes = false;
    RunId successor{};  // a later run that the same trigger has started for the issue
    std::string problem{};
  };

  const Ports& ports_;
  mutable std::mutex mutex_;
  std::map<std::string, std::shared_ptr<const IssueListing>> listings_;  // by trigger
  std::map<RunId, Followed> runs_;
  Jobs jobs_{2};
};

}  // namespace ez::teamwork
