// Which hosts have answered behind a proxy (egress.h), to tell an outage from an address that never works.
// Thread-safe.
#pragma once

#include <map>
#include <mutex>
#include <string>

namespace ez::environments {

class HostRecord {
 public:
  void note(const std::string& name, bool reached);
  // A host whose last connection has failed, and that `history` has seen answer; empty: none.
  [[nodiscard]] std::string lost(const HostRecord& history) const;
  // One of the hosts, if none of them has ever answered; otherwise empty.
  [[nodiscard]] std::string all_unreached() const;

 private:
  static constexpr std::size_t kMaxHosts = 1'000;
  struct Host {
    bool answers = false;
    bool has_answered = false;
  };
  [[nodiscard]] std::map<std::string, Host> hosts() const;

  mutable std::mutex mutex_;
  std::map<std::string, Host> hosts_;
};

}  // namespace ez::environments
