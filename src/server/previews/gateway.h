// Gateway: answers the requests to the hosts of previews. It lets viewers in, and passes their requests
// through a tunnel to the product as the bytes come, WebSockets included.
//
// A thread for each request under way: at most kMaxRequests, and kMaxRequestsOfPreview of those that one
// preview has let in. More are answered with 503. Each direction keeps about 128 KiB for a slow reader.
#pragma once

#include <list>

#include "http/diverted.h"
#include "http/limiter.h"
#include "previews/previews.h"

namespace ez::previews {

inline constexpr std::size_t kMaxRequests = 1'024;
inline constexpr std::size_t kMaxRequestsOfPreview = 128;

class Gateway {
 public:
  Gateway(Previews& previews, std::shared_ptr<http::Limiter> limiter)
      : previews_(previews), limiter_(std::move(limiter)) {}
  // After Previews::stop() and the server's: breaks off what is under way.
  ~Gateway();

  // ServerOptions::on_preview.
  void take(http::Diverted request);

 private:
  struct Carrier {
    std::atomic<bool> done{false};
    std::jthread thread;
  };
  void serve(http::Diverted& request);
  // Counts against the limit of the address.
  void refuse(http::Diverted& request, int status, const std::string& text) const;
  void pass_on(http::Diverted& request, const std::string& secret, const Pass& pass);

  Previews& previews_;
  const std::shared_ptr<http::Limiter> limiter_;
  Cancellation stop_;
  std::mutex mutex_;
  std::map<std::string, std::size_t> under_way_;  // by preview
  std::list<Carrier> carriers_;
};

}  // namespace ez::previews
