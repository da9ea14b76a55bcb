// The address at which people reach this server, with which all links begin. Pure.
#pragma once

#include <string>
#include <string_view>

namespace ez::teamwork {

struct PublicAddress {
  std::string url;   // --public-url; may be empty
  std::string host;  // the first --host; may be empty
  bool tls = false;

  // `own_url`: where the server listens.
  [[nodiscard]] std::string of_server(const std::string& own_url) const;
  // For a link that is handed to a caller with that Host header. Empty: the caller's own address serves.
  [[nodiscard]] std::string for_caller(std::string_view authority) const;
};

}  // namespace ez::teamwork
