// OutcomeWatch: finds out what becomes of pull requests, also after their runs have ended.
//
// For each forge and poll it reads at most one pull request that no run follows, and fetches at most one base
// branch: the most overdue of each. Webhooks and newly ended pull requests come on top. All that it has to
// remember is in the Ledger. Thread-safe; it has one thread, once there is a record.
#pragma once

#include <set>

#include "teamwork/jobs.h"
#include "teamwork/outcomes/ledger.h"

namespace ez::teamwork {

class OutcomeWatch {
 public:
  explicit OutcomeWatch(const Ports& ports) : ports_(ports), ledger_(ports) {}
  void start() { jobs_.start(); }
  void stop() { jobs_.stop(); }

  [[nodiscard]] Ledger& ledger() { return ledger_; }
  // These two do not wait.
  void wake();
  void take_webhook(const forge::WebhookSubject& subject);

 private:
  // One pull request to read, or the ended ones of one base branch to judge.
  struct Subject {
    bool is_branch = false;
    bool has_past = false;
    std::string event;  // the name that webhooks give it
    std::vector<SharedPull> pulls;
    std::int64_t updated_ms = 0;
  };
  struct Visit {
    std::int64_t at_ms = 0;
    std::int64_t updated_ms = 0;  // of its subject then
    std::int64_t rested_ms = 0;
    bool is_called = false;
    std::string tip;
    Backoff backoff;
  };

  [[nodiscard]] Jobs::Pause turn();
  [[nodiscard]] Result<std::map<std::string, Subject>> subjects() const;
  void note_calls(const std::map<std::string, Subject>& all);
  void serve(const Subject& subject, Visit& visit);
  [[nodiscard]] Status read_request(const SharedPull& pull);
  [[nodiscard]] Status read_branch(const Subject& subject, Visit& visit);

  const Ports& ports_;
  Ledger ledger_;
  std::mutex mutex_;  // for the next
  std::set<std::string> events_;
  // Only turn() uses these two.
  std::map<std::string, Visit> visits_;
  std::map<std::pair<std::string, bool>, std::int64_t> polled_ms_;  // by forge and Subject::is_branch
  Jobs jobs_{1};
};

}  // namespace ez::teamwork
