// Jobs as the server lists them (GET /v1/jobs). All their texts are untrusted.
#pragma once

#include "cli/session.h"

namespace ez::cli {

struct JobRow {
  std::string run;  // to act on
  std::vector<std::string> runs, checks;
  std::string kind, title, repository, status, detail, outcome;
  std::int64_t cost_microusd = 0, subscription_microusd = 0;
  std::int64_t created_ms = 0, changed_ms = 0;
  std::string id{};  // its lasting name
  std::string note{}, question{}, work{}, review{};
  std::string size{};  // "+17 -0"; empty: not known
  std::vector<std::string> actions{};
  std::int64_t today_microusd = 0;
  bool drops_lines = false;  // its apply waits for the person's consent
  bool has_unread = false;   // a message to its author

  [[nodiscard]] bool offers(std::string_view action) const;
  [[nodiscard]] std::string cost_text() const;
  // "needs you"
  [[nodiscard]] std::string status_text() const;
  // "review: Round totals once"
  [[nodiscard]] std::string label() const { return kind == "change" ? title : kind + ": " + title; }
  [[nodiscard]] bool is_open() const {
    return status == "working" || status == "needs_you" || status == "ready";
  }
};

[[nodiscard]] JobRow read_job_row(const Value& job);
// Of a run that is no job, only `id` and `run`.
[[nodiscard]] JobRow job_row_of(Api& api, const std::string& run);
// Or cancels it, while it is live. Gives a line for the person.
[[nodiscard]] Result<std::string> discard_job(Api& api, const JobRow& job);

// `query`: more parameters, each behind a `&`.
[[nodiscard]] Result<std::vector<JobRow>> list_jobs(Api& api, const std::string& query = "");

// What stands for the state of that run in a heading: the status of its job, or "continued by r5". Empty: it
// is no job, or the server is older.
[[nodiscard]] std::string job_status_of(Api& api, const std::string& run);

}  // namespace ez::cli
