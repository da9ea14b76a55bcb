#include "environments/relay.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

namespace ez::environments {

bool RelayWay::pull(int from) {
  const std::size_t most = static_cast<std::size_t>(std::min<std::uint64_t>(bytes_.size(), left_));
  const ssize_t got = ::recv(from, bytes_.data(), most, MSG_DONTWAIT);
  if (got < 0) return errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR;
  begin_ = 0;
  end_ = static_cast<std::size_t>(got);
  if (left_ != kNoLimit) left_ -= static_cast<std::uint64_t>(got);
  read_over_ = got == 0;
  return true;
}

bool RelayWay::push(int into) {
  while (!empty()) {
    const ssize_t put = ::send(into, bytes_.data() + begin_, end_ - begin_, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (put < 0 && errno == EINTR) continue;
    if (put < 0) return errno == EAGAIN || errno == EWOULDBLOCK;
    begin_ += static_cast<std::size_t>(put);
  }
  if (read_over_ && !write_over_) {
    ::shutdown(into, SHUT_WR);
    write_over_ = true;
  }
  return true;
}

void RelayWay::gather(int from) {
  constexpr int kPauseMs = 5;
  pollfd more{from, POLLIN, 0};
  while (left_ > 0 && end_ < kMaxGatheredBytes && ::poll(&more, 1, kPauseMs) > 0) {
    bytes_.resize(std::max(bytes_.size(), end_ + kRelayBuffer));
    const ssize_t got =
        ::recv(from, &bytes_[end_], std::min<std::uint64_t>(kRelayBuffer, left_), MSG_DONTWAIT);
    if (got <= 0) return;  // pull() finds out why
    end_ += static_cast<std::size_t>(got);
    if (left_ != kNoLimit) left_ -= static_cast<std::uint64_t>(got);
  }
}

bool relay(int a, int b, int stop, std::chrono::milliseconds idle, std::uint64_t limit, RequestWatch* watch) {
  constexpr short kReadable = POLLIN | POLLHUP | POLLERR;
  RelayWay there(limit);
  RelayWay back;
  bool has_answered = false, is_dropped = false;
  std::uint64_t unanswered = 0;  // bytes from `a`
  const auto wanted = [](int fd, const RelayWay& in, const RelayWay& out) {
    short events = 0;
    if (in.wants_read()) events |= POLLIN;
    if (!out.empty()) events |= POLLOUT;
    // An end from which nothing is wanted must not wake us by having gone.
    return pollfd{events == 0 ? -1 : fd, events, 0};
  };
  while (!(back.over() && (there.over() || limit != RelayWay::kNoLimit))) {
    std::array<pollfd, 3> fds{wanted(a, there, back), wanted(b, back, there), pollfd{stop, POLLIN, 0}};
    const int ready = ::poll(fds.data(), fds.size(), static_cast<int>(idle.count()));
    if (ready < 0 && errno == EINTR) continue;
    if (ready <= 0 || fds[2].revents != 0) return true;
    const bool reads_a = (fds[0].revents & kReadable) != 0 && there.wants_read();
    const bool reads_b = (fds[1].revents & kReadable) != 0 && back.wants_read();
    if (reads_a && !there.pull(a)) return true;
    if (reads_b && !back.pull(b)) return there.over();
    if (watch != nullptr && reads_b && !back.empty()) {
      unanswered = 0;
      watch->note_answer();
    }
    if (watch != nullptr && reads_a && !there.empty()) {
      there.gather(a);
      unanswered += there.size();
      // A request whose sender has given up meanwhile would be paid for nothing.
      pollfd sender{a, POLLRDHUP, 0};
      if (unanswered >= kRequestBytes &&
          (!watch->admit(std::exchange(unanswered, 0)) || ::poll(&sender, 1, 0) > 0))
        return true;
    }
    has_answered = has_answered || !back.empty();
    if (!there.push(b)) return false;
    if (!back.push(a)) return true;
    is_dropped = is_dropped || (back.over() && !there.over() && !has_answered);
  }
  return !is_dropped;
}

bool wait_readable(int fd, int stop, std::chrono::steady_clock::time_point end) {
  while (true) {
    const auto left =
        std::chrono::duration_cast<std::chrono::milliseconds>(end - std::chrono::steady_clock::now()).count();
    if (left <= 0) return false;
    std::array<pollfd, 2> fds{{{fd, POLLIN, 0}, {stop, POLLIN, 0}}};
    const int ready = ::poll(fds.data(), fds.size(), static_cast<int>(left));
    if (ready < 0 && errno == EINTR) continue;
    return ready > 0 && fds[1].revents == 0;
  }
}

bool send_all(int to, std::string_view bytes, std::chrono::milliseconds patience) {
  const timeval longest{patience.count() / 1000, (patience.count() % 1000) * 1000};
  ::setsockopt(to, SOL_SOCKET, SO_SNDTIMEO, &longest, sizeof longest);
  while (!bytes.empty()) {
    const ssize_t put = ::send(to, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (put < 0 && errno == EINTR) continue;
    if (put <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(put));
  }
  return true;
}

}  // namespace ez::environments
