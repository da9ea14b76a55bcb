// What the MCP tools need from outside: ez's HTTP API, with the rights of the caller.
#pragma once

#include <string>

#include "base/result.h"
#include "base/value.h"

namespace ez::mcp {

// Calls block, and come from several threads. `target` is a path with its query; the backend adds the
// namespace and the credentials. A problem answer is its Error.
class Backend {
 public:
  virtual ~Backend() = default;
  [[nodiscard]] virtual Result<Value> get(const std::string& target) = 0;
  // A get that repeats by itself, and so must not start a server that somebody has stopped.
  [[nodiscard]] virtual Result<Value> poll(const std::string& target) { return get(target); }
  [[nodiscard]] virtual Result<Value> post(const std::string& target, const Value& body) = 0;
};

}  // namespace ez::mcp
