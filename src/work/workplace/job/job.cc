#include "workplace/job/job.h"

#include "workplace/job/outage_wait.h"

namespace ez::agents {
namespace {

// A clock that stands still while the lease waits for an outage.
std::chrono::steady_clock::time_point working_time(const Job& job) {
  return std::chrono::steady_clock::now() -
         (job.waits != nullptr ? job.waits->waited() : LeaseWaits::Duration());
}

}  // namespace

Job Job::restarted() const {
  Job again = *this;
  again.began = working_time(*this);
  return again;
}

std::optional<std::chrono::milliseconds> Job::time_left() const {
  using std::chrono::milliseconds;
  if (item.start_to_close_ms <= 0) return std::nullopt;
  const auto used = std::chrono::duration_cast<milliseconds>(working_time(*this) - began);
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
