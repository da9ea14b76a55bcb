// Relay: what answers at a member's address while it follows. It passes each request on to the leader as its
// bytes come, and the answer back, so uploads, long polls and streams work as they do at the leader. While
// nobody leads, a request waits. A request that may have changed something is never sent twice.
//
// A thread for each connection, at most kMaxRelayed. open() and close() come from one thread.
#pragma once

#include <list>
#include <thread>

#include "cluster/member/member.h"
#include "http/limiter.h"
#include "http/parser.h"
#include "http/wire.h"

namespace ez::cluster {

inline constexpr std::size_t kMaxRelayed = 4096;
inline constexpr std::string_view kStatusPath = "/v1/cluster";

// Empty: the leader is asked. An error is told to the caller.
using OwnAnswer = Result<std::optional<http::ClientAnswer>>;

struct RelaySettings {
  std::string secret;
  std::string prefix;                           // as ServerOptions::prefix
  std::vector<std::string> hosts;               // that clients may call this member, besides loopback
  std::shared_ptr<const http::TlsContext> tls;  // towards clients; null: plain
  http::ClientOptions to_leader;                // its tls is set
  std::shared_ptr<http::Limiter> limiter;
  std::chrono::milliseconds hold{0};  // how long a request waits for a leader
  std::function<LeaderView()> leader;
  // The member's own answer to a GET, if it has one. `caller`: the value of kCallerHeader. May block.
  std::function<OwnAnswer(const http::Head&, const std::string& caller)> answer_here;
  // The same for kStatusPath, also when another member has passed it on; asked anew while it waits.
  std::function<OwnAnswer(const http::Head&, const std::string& caller)> answer_status;
};

class Relay {
 public:
  // The socket listens, and outlives it.
  explicit Relay(int socket) : socket_(socket) {}
  ~Relay();

  void open(RelaySettings settings);
  // Leaves new connections to another. Those that are open go on.
  void close();

 private:
  struct Carrier {
    std::atomic<bool> done{false};
    std::jthread thread;
  };
  void accept_all(const std::shared_ptr<const RelaySettings>& settings);

  const int socket_;
  Cancellation stop_;
  std::optional<Cancellation> closing_;
  std::list<Carrier> carriers_;  // the acceptor's
  std::jthread acceptor_;
};

}  // namespace ez::cluster
