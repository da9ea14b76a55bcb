// What a task asks of a person, and what their typed reply does.
#pragma once

#include <optional>
#include <string>

#include "cli/api_port.h"

namespace ez::cli {

struct PersonRequest {
  enum class Kind { kQuestion, kPlan, kApproval, kReview, kFailure };
  Kind kind = Kind::kQuestion;
  std::string run;
  std::string task;
  std::string text;  // printable lines, ended
  Value question = {};
  std::string details = {};   // of a plan whose text is an overview
  bool lacks_budget = false;  // another try would fail in the same way
};

struct PersonReply {
  std::string target;  // of a POST
  Value body;
  std::string done;     // what to say when the server has taken it
  bool settles = true;  // false: the request still waits
};

[[nodiscard]] PersonRequest question_request(const std::string& run, const Value& task,
                                             const Value& question);
// Of the view of a goal; nothing unless a plan waits.
[[nodiscard]] std::optional<PersonRequest> plan_request(const std::string& run, const Value& goal);
// The corrections of checks that wait for a person.
[[nodiscard]] std::vector<PersonRequest> dispute_requests(const std::string& run, const Value& goal);
// Of the view of a task that waits for an approval, a review or a retry.
[[nodiscard]] PersonRequest decision_request(const std::string& run, const Value& task);
// WRONG_STATE when the task no longer waits.
[[nodiscard]] Result<PersonRequest> load_request(Api& api, const std::string& run, const std::string& task,
                                                 bool of_goal, bool of_sole_author = false);

// Strikes these requirements, between commas or blanks, out of the plan that waits.
[[nodiscard]] PersonReply strike_reply(const std::string& run, std::string ids);

[[nodiscard]] bool asks_for_details(const PersonRequest& request, const std::string& typed);
// One line that says what can be typed.
[[nodiscard]] std::string request_hint(const PersonRequest& request);
// Nothing when that is no reply to it.
[[nodiscard]] std::optional<PersonReply> reply_to(const PersonRequest& request, const std::string& typed);

}  // namespace ez::cli
