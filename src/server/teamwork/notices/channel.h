// Channel: the port by which people are told. One for Slack and other webhooks, one for mail, one for issues.
#pragma once

#include "teamwork/notices/notice.h"
#include "teamwork/notices/settings.h"

namespace ez::teamwork {

class Channel {
 public:
  virtual ~Channel() = default;
  // Thread-safe; blocks. An error says whether a retry helps, and never holds the address.
  [[nodiscard]] virtual Status send(const core::Run& run, const Notice& notice, const Template& form,
                                    Value facts) = 0;
};

// Both outlive it.
[[nodiscard]] std::unique_ptr<Channel> make_channel(const Ports& ports, const ChannelSettings& settings);

}  // namespace ez::teamwork
