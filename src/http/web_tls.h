// Calls of https:// addresses for Web, over StreamClient. Internal to http/.
#pragma once

#include <memory>
#include <string>

#include "http/stream_client.h"
#include "http/web.h"

namespace ez::http {

class SecureWeb {
 public:
  [[nodiscard]] static Result<std::unique_ptr<SecureWeb>> start(const std::string& user_agent,
                                                                std::size_t calls);
  // As Web::send(). Any thread.
  [[nodiscard]] Result<WebAnswer> send(const WebRequest& request, const AddressGuard& guard);

 private:
  explicit SecureWeb(std::unique_ptr<StreamClient> client) : client_(std::move(client)) {}
  const std::unique_ptr<StreamClient> client_;
};

}  // namespace ez::http
