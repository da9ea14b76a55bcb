// Store: what a cluster needs of etcd or PostgreSQL. Keys in byte order, transactions with conditions,
// leases, and a way to hear of changes. Every call is linearizable.
//
// Thread-safe; calls block for a bounded time. Errors: CLUSTER_UNREACHABLE (a transaction may have happened,
// or may still), LOG_DISK_FULL (it may have happened, but will not later), CLUSTER_REFUSED.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/cancellation.h"
#include "base/result.h"

namespace ez::cluster {

// Of all values of one transaction together: a third of what etcd takes in one request.
inline constexpr std::size_t kMaxTransactionBytes = 512 * 1024;

using LeaseId = std::int64_t;

struct Entry {
  std::string key;
  std::string value;  // never empty in the store
};

struct KeyRange {
  std::string from;
  std::string to;  // the first key beyond it

  [[nodiscard]] static KeyRange only(const std::string& key) { return {key, key + ' '}; }
  [[nodiscard]] static KeyRange below(const std::string& prefix) { return {prefix, prefix + '~'}; }
};

// No key is both erased and put.
struct Transaction {
  std::vector<Entry> conditions{};  // each key has that value; an empty value: the key is absent
  std::vector<Entry> puts{};
  std::vector<KeyRange> erases{};
  LeaseId lease = 0;  // not 0: it is alive, and the puts end with it
};

class Store {
 public:
  virtual ~Store() = default;

  [[nodiscard]] virtual Result<std::vector<Entry>> range(const KeyRange& keys, std::size_t limit) = 0;
  // False: a condition did not hold. A connection that broke unseen may have delivered the same one before.
  [[nodiscard]] virtual Result<bool> commit(const Transaction& transaction) = 0;

  [[nodiscard]] virtual Result<LeaseId> grant(std::chrono::seconds life) = 0;
  // False: it has ended.
  [[nodiscard]] virtual Result<bool> renew(LeaseId lease) = 0;
  [[nodiscard]] virtual Status revoke(LeaseId lease) = 0;

  // Calls `changed` when the watch stands, and whenever the key, which has no slash, may have changed.
  // Returns when the watch breaks or `stop` is cancelled. Nothing that is safe depends on it.
  virtual void watch(const std::string& key, const std::function<void()>& changed,
                     const Cancellation& stop) = 0;
  // Gives back the room of what was erased or overwritten.
  [[nodiscard]] virtual Status compact() = 0;

  // Empty when the key is absent.
  [[nodiscard]] Result<std::string> get(const std::string& key);
  // Everything that begins so, page by page: for small values.
  [[nodiscard]] Result<std::vector<Entry>> list(const std::string& prefix);
};

// Twenty digits, so that keys sort as their numbers do.
[[nodiscard]] std::string sortable(std::uint64_t number);
// The number that `text` begins with; 0 when there is none.
[[nodiscard]] std::uint64_t leading_number(std::string_view text);

}  // namespace ez::cluster
