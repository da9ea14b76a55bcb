// Answers an agent's /ez/check during one of its turns, with ez's own run on a clean checkout (ADR 319). The
// command only leaves an empty file in /ez/out, and prints the answer that appears in /ez/checks.
//
// Bounds: one run at a time. Requests for the same files share it, and one for other files replaces it.
// Threads: one that takes requests, and one for the run. Both end with this object.
#pragma once

#include <deque>
#include <thread>

#include "runners/llm/prompts.h"
#include "runners/work/runner.h"

namespace ez::agents {

// After ten seconds it looks less often, because many agents may wait for a joint check.
inline constexpr std::string_view kAskForCheckScript = R"sh(request=$(mktemp /ez/out/.check-XXXXXXXX) || exit
answer=/ez/checks/.answers/${request##*/}
looks=0
until [ -e "$answer" ]; do
  [ -d /ez/checks/.answers ] || { rm -f "$request"; echo "Not checked: ez takes no requests now."; exit 2; }
  if [ $((looks += 1)) -le 50 ]; then sleep 0.2; else sleep 1; fi
done
tail -n +2 "$answer"
exit "$(head -n 1 "$answer")"
)sh";

class CheckOnDemand {
 public:
  // Does nothing unless Equipment::checks_cleanly. The arguments outlive it; `judge` may be empty.
  CheckOnDemand(const Workplace& place, const Equipment& equipment, const JudgeDraft& judge);
  ~CheckOnDemand();
  CheckOnDemand(const CheckOnDemand&) = delete;
  CheckOnDemand& operator=(const CheckOnDemand&) = delete;

 private:
  class Run;

  void serve();
  // Whether there were new ones.
  bool take_requests();
  [[nodiscard]] Status answer(const Result<CheckAnswer>& found);
  [[nodiscard]] Result<CheckAnswer> check(const std::string& commit, const Cancellation& cancel) const;

  const Job job_;
  const Workspace& workspace_;
  const Equipment& equipment_;
  const JudgeDraft& judge_;
  const std::string requests_, answers_;  // folders
  std::vector<std::string> waiting_;
  std::deque<std::string> answered_;  // the oldest first
  Cancellation stop_;
  std::thread server_;
};

}  // namespace ez::agents
