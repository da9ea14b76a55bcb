// Files from other servers, read one after another: https://, and http:// where the address says so. A
// redirect is followed as a request of its own, and each address is looked at before it is connected to, like
// those of Egress.
//
// Blocks its thread. Not thread-safe. Everything has an end: connecting, silence, the size of an answer.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "environments/egress.h"

namespace ez::environments {

struct WebAnswer {
  int status = 0;
  std::string body;                  // unless a sink took it
  std::string authentication;        // WWW-Authenticate
  std::string about_body;            // its lines Content-Type and Content-Encoding
  std::string location;              // of a redirect, as a whole address
  std::vector<std::string> headers;  // all its lines "Name: value"
};

struct WebRequest {
  std::string method;  // GET, HEAD or POST
  std::string url;
  std::vector<std::string> headers;
  std::string body;
};

class WebReader {
 public:
  using Sink = std::function<Status(std::string_view)>;

  // `site`: check_site() has accepted it. `cancelled` may be empty.
  WebReader(const EgressSite& site, std::function<bool()> cancelled);
  ~WebReader();

  // `headers`: "Name: value"; Authorization goes to the first server only. More than `limit` bytes are an
  // error. With `sink`, the body of an answer of 200 goes there. SERVER_UNREACHABLE, TASK_CANCELLED,
  // PERMISSION_DENIED (an address inside this network), or what the sink said.
  [[nodiscard]] Result<WebAnswer> get(const std::string& url, const std::vector<std::string>& headers,
                                      std::uint64_t limit, const Sink& sink = {});

  // The same without following a redirect.
  [[nodiscard]] Result<WebAnswer> get_once(const std::string& url, const std::vector<std::string>& headers,
                                           std::uint64_t limit, const Sink& sink = {});
  // Likewise, and the sink gets the body whatever the status is.
  [[nodiscard]] Result<WebAnswer> pass_on(const WebRequest& request, std::uint64_t limit, const Sink& sink);
  // For a sink: the answer that it is getting.
  [[nodiscard]] const WebAnswer& current() const;
  // In place of those of this process, as PEM.
  void trust(std::string authorities);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace ez::environments
