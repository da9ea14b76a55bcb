// Review: one wait of a run for what comes back to its requests.
//
// Comments, checks and conflicts are read from the forge as they stand, never taken from a webhook; those
// that became work are listed in the log. So none is lost and none counts twice. One thread at a time.
#pragma once

#include <set>

#include "teamwork/publishing/publication.h"

namespace ez::teamwork {

class Review {
 public:
  // The publication has been published, and outlives it.
  Review(const Ports& ports, const Publication& publication, std::uint32_t round);

  // Tells the authors of comments what earlier rounds made of them.
  [[nodiscard]] Status answer();
  // The output that begins this round; null when there is nothing to do. PULL_REQUEST_STUCK: there is, but no
  // try is left.
  [[nodiscard]] Result<Value> gather();
  // Why the last gather() left a comment out; empty: it did not.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 private:
  struct Foreign {
    const Proposal* top = nullptr;  // of its repository
    std::string commit;
  };

  [[nodiscard]] std::string answer_text(const Value& taken, const Proposal& proposal) const;
  [[nodiscard]] Status gather_comments(const Proposal& proposal, Value& output);
  [[nodiscard]] bool is_review_bot(const forge::Person& person) const;
  [[nodiscard]] Result<bool> trusts(const Target& target, const forge::Person& person);
  [[nodiscard]] Status gather_checks(const Proposal& proposal, Value& output);
  [[nodiscard]] Result<std::string> check_text(const Proposal& proposal,
                                               const forge::CommitStatus& status) const;
  [[nodiscard]] Status say_still_red(const Proposal& proposal, const std::string& names, std::uint32_t round);
  // What has to be merged into the run's branch first; empty: nothing.
  [[nodiscard]] Result<Foreign> commit_to_merge(bool has_work);
  [[nodiscard]] Result<std::string> conflicting_base(const Proposal& top);
  [[nodiscard]] Status offer_for_merge(const Foreign& foreign, Value& output) const;
  void add_origins(Value& output) const;
  // The newest commits of the run's branch that changed that file, one a line.
  [[nodiscard]] std::string merges_at(const Proposal& proposal, const std::string& path) const;
  [[nodiscard]] std::string reviser_of(const Proposal& proposal, const std::string& merge) const;
  [[nodiscard]] const Proposal& top_of(const Proposal& proposal) const;

  const Ports& ports_;
  const Publication& publication_;
  const core::Run& run_;
  const std::uint32_t round_;
  std::int64_t answered_;                       // rounds
  std::set<std::string> passed_;                // comments that were taken, or whose authors have no say
  std::map<std::string, std::uint32_t> tried_;  // red checks of a commit, and the round that had them first
  std::set<std::string> said_;                  // keys of comments about those
  std::map<std::string, bool> trusted_;         // by repository and login, during one gather()
  std::map<std::string, int> denials_;          // by comment
  std::string problem_;
  std::map<const Target*, std::string> clean_bases_;
  std::map<std::string, std::string> merges_;  // by task: merges_at() the files of its comments
};

}  // namespace ez::teamwork
