// Publisher: gives each waiting run that publishes (orchestration/publishing.h) a Follower, and tells where
// its pull requests stand.
//
// Thread-safe; four runs are served at a time.
#pragma once

#include <set>

#include "teamwork/jobs.h"
#include "teamwork/outcomes/outcome_watch.h"
#include "teamwork/ports.h"
#include "teamwork/publishing/watchlist.h"

namespace ez::teamwork {

class Publisher {
 public:
  Publisher(const Ports& ports, OutcomeWatch& outcomes) : ports_(ports), outcomes_(outcomes) {}
  ~Publisher() { stop(); }
  void start();
  void stop() { jobs_.stop(); }

  // None of these waits.
  void look_at(RunId run, bool is_recovered);
  void finished(const core::Run& run);
  // Whether a run that has ended still has an open pull request whose pushes are checked.
  [[nodiscard]] bool checks_pushes() const;
  void take_webhook(const forge::WebhookSubject& subject) { watchlist_.take_webhook(subject); }
  // `done` gets {run, state, problem, requests}. The forge is asked about requests that outlived the run.
  void show(const Cow<core::Run>& run, const std::function<void(const Value&)>& done);
  // For a run that has ended; `done` gets the view, with `followed_by` if a run of `principal` follows up.
  // Errors: WRONG_STATE, OVERLOADED.
  [[nodiscard]] Status publish_ended(const Cow<core::Run>& run, const Value& rules,
                                     const std::string& principal, std::function<void(Result<Value>)> done);

 private:
  [[nodiscard]] Result<Value> publish_now(const Cow<core::Run>& run, const Value& rules,
                                          const std::string& principal) const;
  [[nodiscard]] Value view(const core::Run& run) const;

  const Ports& ports_;
  OutcomeWatch& outcomes_;
  mutable std::mutex mutex_;
  std::map<RunId, std::string> problems_;
  std::set<RunId> checking_pushes_;
  Jobs jobs_{4};
  Watchlist watchlist_{ports_, jobs_};
};

}  // namespace ez::teamwork
