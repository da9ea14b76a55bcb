// LoopbackServer: a small server on a free port of 127.0.0.1, for programs on this machine. It ends with the
// object. Its routes are open: what is behind them has a secret in the path or in the query.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"

namespace ez::http {

struct LoopbackCall {
  std::string method;
  std::string path;                                        // without the query, as sent
  std::vector<std::pair<std::string, std::string>> query;  // decoded, each name once
  std::string body;
};
struct LoopbackReply {
  int status = 200;
  std::string body;  // empty: none
  std::string content_type = "application/json";
};

class LoopbackServer {
 public:
  // Runs on a thread of the server's own, one call after the other, and may block. Paths of one to three
  // parts reach it.
  using Answer = std::function<LoopbackReply(const LoopbackCall& call)>;
  // IO_FAILED.
  [[nodiscard]] static Result<std::unique_ptr<LoopbackServer>> start(Answer answer);
  ~LoopbackServer();
  [[nodiscard]] std::uint16_t port() const;

 private:
  struct Impl;
  explicit LoopbackServer(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace ez::http
