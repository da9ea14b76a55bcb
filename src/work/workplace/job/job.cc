#include "workplace/job/job.h"

namespace ez::agents {

Job Job::restarted() const {
  Job again = *this;
  again.began = std::chrono::steady_clock::now();
  return again;
}

std::optional<std::chrono::milliseconds> Job::time_left() const {
  using std::chrono::milliseconds;
  if (item.start_to_close_ms <= 0) return std::nullopt;
  const auto used = std::chrono::duration_cast<milliseconds>(std::chrono::steady_clock::now() - began);
  return milliseconds(item.start_to_close_ms) - used;
}

Error Job::timed_out() const {
  return Error(Code::CommandTimeout,
               "not done within start_to_close of " + std::to_string(item.start_to_close_ms) + " ms");
}

protocol::TaskResult unfinished_result(const Job& job) {
  return failure_of(job.item, protocol::Outcome::kFailed, Error(Code::Internal, "the work did not end"));
}

void conclude(const Job& job, const Status& status, protocol::TaskResult& result) {
  if (status.ok()) {
    result.outcome = protocol::Outcome::kSucceeded;
    result.error_code.clear();
    result.error_message.clear();
    return;
  }
  const Error& error = status.error();
  result.outcome =
      error.code() == Code::TaskCancelled ? protocol::Outcome::kCancelled : protocol::Outcome::kFailed;
  result.error_code = error.name();
  result.error_message = error.message().substr(0, 2000);
  job.log.note(error.to_string());
}

}  // namespace ez::agents
