// Keeps a review's progress and its reviewer's conversation on this worker's disk, so that both outlast a
// limit, a cancel and the worker itself (docs/formats/session.md).
#pragma once

#include "checks/probes/reviewer.h"
#include "runners/conversation/session_store.h"
#include "worker/attempt/attempt.h"

namespace ez::agents {

class KeptReview final : public checks::ReviewStore {
 public:
  // The request outlives it.
  explicit KeptReview(const AttemptRequest& attempt) : attempt_(attempt) {}

  Value open(const std::string& key) override;
  void save(const Value& progress) override;
  void remove() override;

  // Around a reviewer's work. The first puts the last conversation about that subject into the place.
  void begin_session(const Workplace& place, const std::string& subject);
  void end_session(const Workplace& place, const std::string& subject, const Conversation& talk);
  // The next reviewer has only the probes.
  void drop_session();

 private:
  void note_failure(const Status& kept) const;

  const AttemptRequest& attempt_;
  std::optional<ReviewFolder> folder_;
  std::optional<KeptSession> displaced_;  // of another reviewer, until this one has had an answer
};

}  // namespace ez::agents
