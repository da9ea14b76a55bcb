// InnerCall: a request that the server makes to its own routes for a caller or their MCP client. It
// needs no connection, but passes the gate and reaches its handler on an I/O thread like any other.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "http/server.h"

namespace ez::http {

struct InnerRequest {
  Admission outer;
  std::optional<std::string> client;  // none: for the caller themselves
  Method method = Method::kGet;
  std::string target;  // without `namespace`, it is about that of the outer request
  std::string body;    // JSON
};

class InnerCall {
 public:
  // The body of the answer, or the error of its problem document. At most once; it must not block.
  using Done = std::function<void(Result<std::string>)>;

  // Any thread. The call may outlive the server.
  InnerCall(const Server& server, InnerRequest request, Done done);
  // To a handler that has not answered, the client has left. `done` may still be called.
  ~InnerCall();
  InnerCall(const InnerCall&) = delete;
  InnerCall& operator=(const InnerCall&) = delete;

 private:
  class State;
  std::shared_ptr<State> state_;  // shared with the loop's queue
};

}  // namespace ez::http
