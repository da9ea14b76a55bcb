// Bytes carried between two sockets, one way never waiting for the other: each has a buffer of kRelayBuffer,
// and whoever sends more is read no further until it has gone. Nothing is looked at.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string_view>
#include <vector>

namespace ez::environments {

inline constexpr std::size_t kRelayBuffer = 64 * 1024;
// Fewer bytes than a request to a model has, and more than a ping or a window update.
inline constexpr std::size_t kRequestBytes = 256;
inline constexpr std::size_t kMaxGatheredBytes = 32 * 1024 * 1024;

// Sees the requests of one connection, for as long as that lasts.
class RequestWatch {
 public:
  virtual ~RequestWatch() = default;
  // Before a request of that size goes on. Both ways wait for it, and false ends the relay.
  [[nodiscard]] virtual bool admit(std::size_t bytes) = 0;
  virtual void note_answer() = 0;
};

// One direction. For sockets that may block or not. Not thread-safe.
class RelayWay {
 public:
  // At most `limit` bytes are taken. When they are through, no more is read, and the end of what was read is
  // not passed on: some servers take it for the end of everything.
  explicit RelayWay(std::uint64_t limit = kNoLimit) : bytes_(kRelayBuffer), left_(limit) {}
  static constexpr std::uint64_t kNoLimit = std::numeric_limits<std::uint64_t>::max();

  [[nodiscard]] bool empty() const { return begin_ == end_; }
  [[nodiscard]] std::size_t size() const { return end_ - begin_; }
  [[nodiscard]] bool wants_read() const { return !read_over_ && left_ > 0 && empty(); }
  [[nodiscard]] bool over() const { return write_over_; }
  // What is there now, from one socket and to the other. False: the connection is broken.
  [[nodiscard]] bool pull(int from);
  [[nodiscard]] bool push(int into);
  // Adds what follows without a pause, up to kMaxGatheredBytes.
  void gather(int from);

 private:
  std::vector<char> bytes_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  std::uint64_t left_;
  bool read_over_ = false;   // nothing more comes
  bool write_over_ = false;  // and the other side was told
};

// Until both sides have ended, one is broken, nothing has moved for `idle`, or `stop` is readable. At most
// `limit` bytes go from `a` to `b`. False: `b` has broken the connection, or has ended it without a byte.
// For `watch`, which may be null, a request is what `a` sends after `b` last did, or after the last request,
// from kRequestBytes on.
bool relay(int a, int b, int stop, std::chrono::milliseconds idle, std::uint64_t limit = RelayWay::kNoLimit,
           RequestWatch* watch = nullptr);

// Whether `fd` can be read before `end`, and before `stop` can.
[[nodiscard]] bool wait_readable(int fd, int stop, std::chrono::steady_clock::time_point end);
[[nodiscard]] bool send_all(int to, std::string_view bytes, std::chrono::milliseconds patience);

}  // namespace ez::environments
