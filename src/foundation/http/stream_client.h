// StreamClient: calls to model providers over HTTP/1.1 and HTTP/2, with TLS, streams and many at a time.
// Hides libcurl's multi interface (ADR 28).
//
// Threads. One thread of its own waits for all connections and calls every sink; sinks must not block. All
// methods from any thread, also from inside a sink. start() → calls → stop(); a sink whose call has ended is
// let go.
//
// Flow control. At most `max_calls` at a time, further ones end at once with kRefused. A sink that cannot
// take a piece pauses its call: nothing more is read from that connection until resume(). Memory of a call:
// its body, its answer's head (at most max_head_bytes) and one piece of at most 64 KiB.
//
// Connections are kept and used again; libcurl sends a request once more by itself when a kept connection
// turns out to be closed before a byte of the answer came, and only then, unless the call is `at_most_once`.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "http/call_timeouts.h"
#include "http/header_list.h"

namespace ez::http {

struct StreamCall {
  std::string method = "POST";
  std::string url;
  HeaderList headers;
  std::string body;
  CallTimeouts timeouts;
  std::optional<std::string> proxy{};                // in place of the environment's
  std::shared_ptr<const std::string> authorities{};  // PEM, in place of the client's; may be null
  // Never sent a second time, and it ends with kRefused or kNoConnect exactly when nothing of it was sent.
  bool at_most_once = false;
};

enum class CallEnd : std::uint8_t {
  kDone,       // the whole answer was given
  kRefused,    // too many calls, a URL that is none, or the client has stopped
  kNoConnect,  // no connection: nothing of the request was sent
  kFirstByte,  // no answer in time
  kSilence,    // the answer stopped coming
  kCut,        // the connection broke, or what came is no HTTP
  kCancelled,  // cancel() or stop()
};

// Gets one call's answer: head once, body in pieces, then the end, which always comes and comes last.
class StreamSink {
 public:
  virtual ~StreamSink() = default;
  virtual void head(int status, HeaderList headers) = 0;
  // False: no room now. The bytes are given again after resume(), perhaps with those that came meanwhile.
  [[nodiscard]] virtual bool body(std::string_view bytes) = 0;
  // `detail` is for logs: it names no header and no key.
  virtual void ended(CallEnd end, const std::string& detail) = 0;
};

struct StreamClientOptions {
  std::size_t max_calls = 4096;
  std::size_t max_kept_connections = 512;
  std::size_t max_head_bytes = 64 * 1024;
  std::string ca_file;  // empty: those of the system
  std::string user_agent = "ez";
};

class StreamClient {
 public:
  using CallId = std::uint64_t;
  using Task = std::move_only_function<void()>;

  // Errors: INTERNAL (libcurl does not start), IO_FAILED (no descriptors).
  [[nodiscard]] static Result<std::unique_ptr<StreamClient>> start(StreamClientOptions options);
  ~StreamClient();  // stop()

  CallId call(StreamCall call, std::shared_ptr<StreamSink> sink);
  void cancel(CallId id);
  void resume(CallId id);
  // Runs the task on the client's thread; false when it has stopped (the task is dropped).
  bool post(Task task);
  // The same after a while. At most max_calls wait; further ones run at once.
  bool post_after(std::chrono::milliseconds delay, Task task);
  [[nodiscard]] bool on_thread() const;
  [[nodiscard]] std::size_t open_calls() const;

  // Ends every call with kCancelled and the thread. Idempotent.
  void stop();

 private:
  struct Impl;
  explicit StreamClient(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace ez::http
