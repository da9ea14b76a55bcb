// InventoryKeeper: lets a single server start only on stores that belong together, and keeps their inventory.
//
// It outlives the stores: its destructor takes the inventory of the closed directory. Threads: one of its own
// notes once a second what has changed; the methods are for the thread that starts the server.
#pragma once

#include <atomic>
#include <thread>

#include "base/cancellation.h"
#include "datadir/integrity/inventory.h"
#include "log/local_log.h"

namespace ez::datadir {

class InventoryKeeper {
 public:
  InventoryKeeper(std::string data, const security::SecurityFile& file)
      : data_(std::move(data)), usual_(usual_places(file)) {}
  ~InventoryKeeper();
  InventoryKeeper(const InventoryKeeper&) = delete;
  InventoryKeeper& operator=(const InventoryKeeper&) = delete;

  // Opens or creates `log` or `queue`, and follows how far it is durable. Errors: those of the log.
  [[nodiscard]] Result<std::unique_ptr<log::Log>> open_log(const std::string& name,
                                                           log::LocalLogOptions options);
  // Once the logs that exist are open, and before anything is made or written. DATA_MISMATCH.
  [[nodiscard]] Status admit();
  // Once all stores are open, with the lock of the directory.
  void begin();

 private:
  struct FollowedLog {
    std::string name;
    std::atomic<std::uint64_t> id{0};  // 0: it is not open
    std::atomic<std::uint64_t> last{0};
  };
  void add_logs(Inventory& inventory) const;
  [[nodiscard]] Status note(Inventory next);
  [[nodiscard]] Status note_running();

  const std::string data_;
  const UsualPlaces usual_;
  FollowedLog logs_[2] = {{"log"}, {"queue"}};
  Inventory noted_;  // as last written
  std::int64_t audit_seen_ = 0;
  Cancellation stop_;
  std::jthread thread_;
};

}  // namespace ez::datadir
