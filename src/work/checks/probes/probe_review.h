// The review of one attempt by probes (docs/workflows/reviews.md). The reviewer searches once. After that ez
// runs the examples and probes itself, and asks again only about disputes and changes that no finding has
// caused.
//
// Threads: of the Workplace.
#pragma once

#include "checks/probes/review_memory.h"
#include "checks/probes/review_parts.h"
#include "checks/probes/review_record.h"
#include "checks/probes/reviewer.h"
#include "checks/probes/search_progress.h"
#include "checks/trials/judged_work.h"

namespace ez::agents::checks {

class ProbeReview {
 public:
  // The place, the rules and the paths outlive it. What the reviewer costs and leaves is added to `shares`.
  // `transcripts`: how many are there already.
  ProbeReview(Workplace& place, Reviewer reviewer, const orchestration::ReviewRules& rules,
              const ProtectedPaths& paths, protocol::TaskResult& shares, int transcripts = 0);

  [[nodiscard]] int transcripts() const { return transcripts_; }

  // Before judge(): its probes run again, and the reviewer reads only what is new and leaves out `dismissed`.
  void go_on_from(RememberedReview earlier, std::vector<Finding> dismissed);
  // Before judge(): those of a review that was stopped. Nobody has dealt with their failures.
  void add_earlier_examples(std::vector<ProbeTrial> examples);
  // After judge(), for the next review.
  [[nodiscard]] RememberedReview::Reading reading() const;

  // Of work whose checks have passed: settles its flags, and adds a flag for each open finding. The only
  // error is TASK_CANCELLED; any other is the reason why it was not reviewed.
  [[nodiscard]] Status judge(const WorkChanges& changes, JudgedWork& judged);
  // Whether the author is to hear the open findings now. Their scripts are then in its place.
  [[nodiscard]] bool hand_to_author();
  // What an author hears of them beside a failed check. They are handed over once it passes.
  [[nodiscard]] std::string failed_examples_text() const;
  // In a goal, an author that keeps its conversation hears the reviewer's notes once. Empty: not now.
  [[nodiscard]] std::string notes_for_author();
  // The others are for the planner.
  [[nodiscard]] std::string untold_notes() const;
  // From now on no agent is asked.
  void end_rounds() { calls_ = hand_overs_ = rules_.rounds; }
  // The request has grown: code that changes from now on is searched again.
  void renew_rounds();
  // Adds scripts and outputs to the shares. A review that was stopped is kept, and the remark says how it
  // goes on.
  [[nodiscard]] std::optional<Remark> finish();

  // Of the work that was judged last; nullopt: it needs no review. Whoever takes work back puts this back.
  std::optional<ReviewRecord> record;

 private:
  static constexpr std::size_t kMaxHandedInProbes =
      8;  // untried ones of one answer; also examples that are open at once
  static constexpr std::int64_t kFirstEarlierProbe = 1'001;  // above the numbers that a reviewer's trials get

  // A finding that an earlier attempt or review has left open stays one while its probe fails.
  void run_earlier(const Finding& finding, const std::string& base);
  // Keeps the cost and the findings of the last search.
  void begin_record(const WorkChanges& changes, const CheckRun& check);
  // Since a commit of the last reading. Nullopt: all of the change has to be read.
  [[nodiscard]] std::optional<WorkChanges> news_since(const std::string& commit,
                                                      const WorkChanges& changes) const;
  [[nodiscard]] std::string known_claims() const;
  [[nodiscard]] std::string reviewer_name() const;
  // Whether the code has changed since the search, and not to fix a finding.
  [[nodiscard]] bool is_outdated(const WorkChanges& changes) const;
  [[nodiscard]] Status search(const WorkChanges& changes, const JudgedWork& judged);
  [[nodiscard]] Status search_part(const WorkChanges& changes, std::size_t part, const std::string& prompt);
  void take_answer(const Value& answer, const std::string& commit);
  void take_claim(ReproducedProbe found);
  [[nodiscard]] bool is_asked_for(const ProbeTrial& trial, std::string_view quote) const;
  // Decides whether it would stop a person.
  void weigh(ReproducedProbe& finding, ProbeTrials& trials);
  // Weighs its example anew, which fails on later code. False: it stays refused.
  [[nodiscard]] bool reopen(ReproducedProbe& refused, const ProbeTrial& example, ProbeTrials& trials);
  void collect_examples();
  // Those that no finding is about yet.
  void take_failed_examples(ProbeTrials& trials);
  // For the reviewer: the examples and open points that exist already.
  [[nodiscard]] std::string earlier_sections(bool with_open_points) const;
  // What a later search of the same job goes on from.
  [[nodiscard]] RememberedReview memory() const;
  // That of an author is a hash, since it is stored with the run and may have secrets.
  [[nodiscard]] std::string request_as_read() const;
  // For a reviewer that lacks the stopped one's conversation.
  [[nodiscard]] std::string unjudged_probes() const;
  // Of a reviewer that could not say what its probes show.
  void take_unclaimed_probes();
  void load_progress(const WorkChanges& changes);
  void save_progress();
  [[nodiscard]] Status store_record();
  void run_again(const WorkChanges& changes, const CheckRun& check);
  [[nodiscard]] Result<std::optional<bool>> tests_notice_fix(const WorkChanges& changes,
                                                             const CheckRun& check) const;
  void ask_again(const WorkChanges& changes, const std::string& flags);
  [[nodiscard]] Result<ReviewerAnswer> ask(const WorkChanges& changes, const std::string& prompt,
                                           std::string_view schema, const std::string& flags,
                                           const std::string& subject);
  void take_flag_answers(const std::string& flags, const Value& answer);

  Workplace& place_;
  const Reviewer reviewer_;
  const orchestration::ReviewRules& rules_;
  const ProtectedPaths& paths_;
  protocol::TaskResult& shares_;
  std::string agent_;  // TYPE or TYPE/MODEL; empty: there is none
  RememberedReview earlier_;
  std::vector<Finding> dismissed_;
  std::string last_flags_;  // their section of the prompt
  std::optional<ProbeTrials> trials_;
  SearchProgress progress_;
  std::set<std::int64_t> withdrawn_;  // numbers of examples, by the answers of the search
  std::string searched_request_;
  std::string base_;
  bool has_lost_examples_ = false;
  bool has_news_ = false;  // the author has not heard of the probes on the record's commit
  std::map<std::string, Value> flag_answers_;  // by the flags' section of the prompt
  std::uint32_t calls_ = 0;                    // the parts of the search count as one
  std::uint32_t hand_overs_ = 0;
  bool awaits_fix_ = false;  // the next work answers a hand-over
  bool is_early_ = false;    // the record was made beside the check, and has not been used yet
  bool has_told_notes_ = false;
  bool has_new_request_ = false;  // since the last search
  bool shows_probes_ = false;     // to the author
  int transcripts_;
};

}  // namespace ez::agents::checks
