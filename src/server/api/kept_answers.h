// Answers of models that their agent did not get. Its call goes on when it is gone, and the same request of
// the same lease is given that answer instead of a second call; so is the first request of the task's next
// lease, when the last one ended without a result. It was counted for the lease that made the call.
//
// In memory and in files. Thread-safe. Bounds: a few calls of a lease, for an hour; the size of one and of
// all.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "api/answer_files.h"
#include "models/gateway/gateway.h"

namespace ez::api {

class KeptAnswers {
 public:
  using Client = std::shared_ptr<models::CallClient>;

  // Reads what an earlier server has kept. `files` is null where no model is called.
  KeptAnswers(Clock& clock, std::shared_ptr<AnswerFiles> files);

  // The client to make the call with. Null: no call is needed, `client` gets the answer to an earlier one.
  [[nodiscard]] Client begin(models::CallRequest& request, Client client, std::function<bool()> is_gone);
  [[nodiscard]] bool knows(Fence fence);
  // Its worker has died: what was sent last may not have been written down.
  void orphan(Fence fence);
  void forget(Fence fence);

 private:
  class Recording;
  struct Calls {
    std::vector<std::shared_ptr<Recording>> recordings;
    AnswerFiles::Sealed inherited;  // from an earlier server
    std::int64_t last_ms = 0;
    std::string task{};  // with its run; empty: no call since this server began
  };
  // Ends what is kept for the task's last lease; true: that has answered `first`.
  [[nodiscard]] bool take_over(const std::string& task, Fence fence, Recording& first);
  void drop_inherited(Calls& calls);
  void drop(Fence fence, Calls& calls);
  void sweep(std::int64_t now_ms);

  Clock& clock_;
  const std::shared_ptr<AnswerFiles> files_;
  const std::shared_ptr<std::atomic<std::size_t>> bytes_ = std::make_shared<std::atomic<std::size_t>>(0);
  std::mutex mutex_;
  std::map<Fence, Calls> leases_;
  std::map<std::string, Fence> newest_;  // by Calls::task
  std::int64_t swept_ms_ = 0;
};

}  // namespace ez::api
