// The latest report of each author of a job (protocol/author_report.h), in the leader's memory only.
//
// Thread-safe. Bounds: one record for each task, forgotten an hour after its last report.
#pragma once

#include <map>
#include <mutex>
#include <optional>

#include "api/context.h"
#include "protocol/author_report.h"

namespace ez::api {

class AuthorReports {
 public:
  struct Record {
    protocol::AuthorReport report;
    std::uint32_t attempt = 0;
    std::int64_t since_ms = 0;  // in that stage
    std::int64_t longest_tests_ms =
        0;  // of earlier stages of testing; short ones reuse results. 0: not known
    std::int64_t seen_ms = 0;
  };

  explicit AuthorReports(Clock& clock) : clock_(clock) {}

  void renew(RunId run, std::uint32_t task, std::uint32_t attempt, protocol::AuthorReport report);
  // Of the task's latest attempt.
  [[nodiscard]] std::optional<Record> find(const core::Run& run, std::uint32_t task) const;

 private:
  Clock& clock_;
  mutable std::mutex mutex_;
  std::map<std::pair<RunId, std::uint32_t>, Record> records_;
  std::int64_t swept_ms_ = 0;
};

void add_author_report_routes(Router& router, Context& context);

}  // namespace ez::api
