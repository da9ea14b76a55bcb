// A run as the calling agent reads it. Whatever agents, checks or files wrote is framed as untrusted text.
#pragma once

#include "mcp/exchange.h"

namespace ez::mcp {

struct Report {
  std::string body;
  std::string next;
  bool has_work = true;  // false for the review of a change
  [[nodiscard]] std::string text() const { return body + "Next: " + next; }
};

enum class Detail { kStatus, kEvidence };

// With `only_task`, the other tasks are left out.
[[nodiscard]] Result<Report> report_run(const Exchange& exchange, std::string_view id,
                                        Detail detail = Detail::kStatus, std::string_view only_task = "");

// As much of a run's view as the next two need.
[[nodiscard]] Result<Value> poll_run(Backend& backend, std::string_view id);
[[nodiscard]] std::string run_headline(const Value& run);
// "needs you"
[[nodiscard]] std::string job_status_text(const Value& job);
// It has ended, has a question, or cannot go on without a person.
[[nodiscard]] bool needs_attention(const Value& run);

// Null when the task has none.
[[nodiscard]] Result<Value> open_question(Backend& backend, std::string_view run, const Value& task);
[[nodiscard]] bool has_ended(const Value& run_or_task);

[[nodiscard]] std::string run_path(std::string_view run, std::string_view rest = "");
[[nodiscard]] std::string task_path(std::string_view run, const Value& task, std::string_view rest);
// Shortened and framed, with a line end. Empty text stays empty.
[[nodiscard]] std::string as_data(std::string_view text, std::string_view source);

}  // namespace ez::mcp
