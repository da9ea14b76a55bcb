// Small answers of other servers, waited for: lists of models, tables of prices. Not for calls of models.
#pragma once

#include <string>
#include <vector>

#include "http/stream_client.h"

namespace ez::models {

struct Fetched {
  http::CallEnd end = http::CallEnd::kRefused;
  int status = 0;
  http::HeaderList headers;
  std::string body;
  std::string detail;  // why there is none, for people
  [[nodiscard]] bool good() const { return end == http::CallEnd::kDone && status / 100 == 2; }
};

// All at a time, in their order; each at most `max_bytes` long. Blocks until the last has ended, which their
// timeouts bound. Not on the client's own thread.
[[nodiscard]] std::vector<Fetched> fetch_all(http::StreamClient& http, std::vector<http::StreamCall> calls,
                                             std::size_t max_bytes = 4 * 1024 * 1024);

}  // namespace ez::models
