// The tunnels of one preview. Each stream that the server sends through one gets a connection to the product.
//
// A thread for each tunnel. A few are kept ready beyond those in use, kMaxPreviewTunnels in all; a lost one
// is opened again. The destructor ends them.
#pragma once

#include <functional>
#include <mutex>
#include <thread>

#include "http/tunnel.h"

namespace ez::agents {

inline constexpr std::size_t kMaxPreviewTunnels = 64;

[[nodiscard]] http::ClientRequest preview_request(http::Method method, std::string target,
                                                  const std::string& lease_key);

class PreviewTunnels {
 public:
  using Connect = std::function<Result<UniqueFd>()>;  // from any thread

  // The client outlives it. `own_host`: the Host that the product wants; empty if it takes the preview's.
  PreviewTunnels(http::Client& server, std::string lease_key, std::string own_host, Connect connect);
  ~PreviewTunnels();

  // The server has refused a tunnel, or has had none for a minute.
  [[nodiscard]] std::optional<Error> given_up() const;

 private:
  void count_busy(int change);
  void keep_one();
  [[nodiscard]] Result<http::Tunnel> open() const;
  [[nodiscard]] Status carry_streams(http::Tunnel& tunnel);
  [[nodiscard]] Status carry_stream(http::Tunnel& tunnel, std::string first) const;

  http::Client& server_;
  const std::string lease_key_;
  const std::string own_host_;
  const Connect connect_;
  Cancellation stop_;
  mutable std::mutex mutex_;  // guards the rest
  int busy_ = 0, open_ = 0;
  std::int64_t connected_us_;  // when one was last open
  std::optional<Error> given_up_;
  std::vector<std::jthread> threads_;
};

}  // namespace ez::agents
