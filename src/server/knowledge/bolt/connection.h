// One connection that speaks Bolt 5.1 to 5.4. One thread at a time. After any error it is closed, which ends
// its transaction at the server.
//
// Errors: those of http::Wire; for what the server refuses CYPHER_INVALID, CYPHER_LIMIT or
// KNOWLEDGE_UNAVAILABLE.
#pragma once

#include "http/wire.h"
#include "knowledge/bolt/packstream.h"

namespace ez::knowledge::bolt {

class Connection {
 public:
  explicit Connection(http::Wire wire) : wire_(std::move(wire)) {}

  // Agrees on a version and signs in. `routing`: the context of HELLO, or null.
  [[nodiscard]] Status greet(const Value& routing, const Value& credentials, const http::WaitLimits& limits);
  // The metadata of its SUCCESS. Records before that are added to `records`.
  [[nodiscard]] Result<Value> call(const Message& request, const http::WaitLimits& limits,
                                   Value::List* records = nullptr);
  [[nodiscard]] bool usable() const { return wire_.fresh(); }

 private:
  [[nodiscard]] Result<std::string> read(std::size_t count, const http::WaitLimits& limits);
  [[nodiscard]] Result<Message> receive(std::size_t& room, const http::WaitLimits& limits);

  http::Wire wire_;
  std::string unread_;
};

}  // namespace ez::knowledge::bolt
