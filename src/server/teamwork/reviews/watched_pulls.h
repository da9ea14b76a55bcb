// WatchedPulls: decides which pull requests of a trigger get a review, and takes each review to its report
// (ADR 254).
//
// A review is stored before it is started, and for a day. After that, the summary at the forge tells what was
// reviewed. One thread at a time; blocks.
#pragma once

#include "teamwork/ports.h"

namespace ez::teamwork {

class WatchedPulls {
 public:
  struct Trigger {
    std::string name_space;
    std::string name;
    Value source;
    Value::List reviews;  // as they were last kept
    std::function<Status(const Value::List& reviews)> keep;
    std::function<Status(const std::string& id, Value event)> emit;  // one id starts one run
  };

  explicit WatchedPulls(const Ports& ports) : ports_(ports) {}

  // Gives the milliseconds until the next look.
  [[nodiscard]] Result<std::int64_t> look(Trigger trigger);
  // Of one pull request in the last look, which has held no other back; empty: none.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 private:
  struct Seen {
    std::string stamp;
    std::int64_t first_ms = 0;  // when it was first seen so
    std::int64_t due_ms = 0;    // when it is considered again
  };

  void consider_changed(const std::vector<forge::PullRequest>& open);
  // Gives the time at which a limit may let it through; never, if none holds it back.
  [[nodiscard]] Result<std::int64_t> consider(const forge::PullRequest& request);
  // The id of a trusted `/ez review` that has started nothing yet; empty: there is none.
  [[nodiscard]] Result<std::string> new_command(const std::vector<forge::Comment>& comments,
                                                const std::string& account);
  // Their keys, by the replies of people whom it trusts.
  [[nodiscard]] Result<std::string> dismissed_findings(const forge::PullRequest& request) const;
  [[nodiscard]] Result<bool> trusts(const forge::Person& person) const;
  [[nodiscard]] Status say_waiting(const forge::PullRequest& request, const std::string& why);
  [[nodiscard]] Status advance(Value& review, const std::map<std::string, RunId>& live);
  [[nodiscard]] Status withdraw(Value& review);
  [[nodiscard]] Status enter(Value& review, std::string_view state);
  void note_problem(std::int64_t number, const Error& error);

  const Ports& ports_;
  Trigger trigger_;
  std::unique_ptr<forge::Project> project_;
  std::int64_t now_ms_ = 0;
  std::map<std::int64_t, Seen> seen_;  // by the number of an open pull request
  std::string problem_;
};

}  // namespace ez::teamwork
