// Tells the server where the attempt of a job's author is: after each change, and once a second, because the
// server keeps that in memory only. Thread-safe; it has a thread of its own.
#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>

#include "protocol/author_report.h"
#include "workplace/job/job.h"

namespace ez::agents {

class ServerCalls;

class AuthorProgress {
 public:
  // The server and what the job refers to outlive it.
  AuthorProgress(const Job& job, ServerCalls& server);
  ~AuthorProgress();

  [[nodiscard]] protocol::AuthorStage stage() const;
  // The attempt also listens again.
  void enter(protocol::AuthorStage stage);
  // As RunnerRequest::on_call.
  void note_call(std::string_view call);
  void note_message(std::int64_t number);
  void note_probe();
  void note_early_review(bool has_ended);
  void set_draft(protocol::Draft draft);
  // Before the attempt fetches its messages for the last time. Returns once the server knows, or the job is
  // cancelled.
  void stop_listening();

 private:
  void change(const std::function<void(protocol::AuthorReport&)>& edit);
  [[nodiscard]] Status send(const Cancellation& cancel);
  void repeat();

  const Job job_;
  ServerCalls& server_;
  Cancellation closed_;
  std::mutex send_mutex_;  // so that reports arrive in order
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  protocol::AuthorReport report_;
  bool is_unsent_ = false;
  std::thread thread_;
};

}  // namespace ez::agents
