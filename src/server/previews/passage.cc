#include "previews/passage.h"

#include <charconv>
#include <utility>

#include "base/clock.h"

namespace ez::previews {
namespace {

constexpr std::int64_t kPassageLookUs = 1'000'000;
constexpr std::size_t kMaxBytesAhead = 64 * 1024;  // of what a viewer sends before it has its answer

// A body on its way on.
struct PassedBody final : http::BodySink {
  Status body(std::string_view piece) override {
    if (piece.empty()) return {};
    char size[16];
    if (chunked)
      out.append(size, std::to_chars(size, size + sizeof size, piece.size(), 16).ptr).append("\r\n");
    out.append(piece).append(chunked ? "\r\n" : "");
    return {};
  }
  void end() { out += chunked ? "0\r\n\r\n" : ""; }

  bool chunked = false;
  std::string out;
};

// Takes from the front of `bytes`, up to the end of the head or of the message. False: it needs more.
Result<bool> feed_passed(http::Parser& parser, std::string& bytes, PassedBody& body) {
  if (bytes.empty()) return false;
  EZ_ASSIGN(const std::size_t used, parser.feed(bytes, &body));
  bytes.erase(0, used);
  return used != 0;
}

class Passage {
 public:
  explicit Passage(const PassageRequest& request)
      : request_(request),
        asked_(request.viewer.head),
        viewer_(request.viewer.wire),
        tunnel_(request.tunnel) {
    answer_.reset(asked_.method == http::Method::kHead);
  }

  PassageEnd run() {
    const Status carried = carry();
    const bool whole = carried.ok() && !upgraded_ && question_.done() && request_.viewer.unread.empty();
    return {answered_, whole && keeps_connection(), carried.ok() ? "" : carried.error().message()};
  }

 private:
  bool keeps_connection() const { return asked_.keep_alive && asked_.http11; }

  Status carry() {
    EZ_TRY(question_.feed(request_.head, &to_product_));  // says how the body that follows is framed
    to_product_.out = request_.head;
    to_product_.chunked = asked_.has_body && !asked_.content_length;
    std::int64_t look_us = system_clock().monotonic_us() + kPassageLookUs;
    while (true) {
      EZ_TRY(pass_question());
      EZ_TRY(pass_answer());
      if (over_ && viewer_.unsent() == 0) return {};
      EZ_TRY(http::await_wires({{viewer_, reads_viewer()}, {tunnel_.wire(), reads_tunnel()}},
                               {look_us, {&request_.stop}}));
      if (const std::int64_t now_us = system_clock().monotonic_us(); now_us >= look_us) {
        if (!request_.goes_on(std::exchange(used_, false)))
          return Error(Code::WrongState, "the preview has ended");
        look_us = now_us + kPassageLookUs;
      }
    }
  }

  bool reads_viewer() const {
    return !tunnel_.wire().congested() && request_.viewer.unread.size() < kMaxBytesAhead;
  }
  bool reads_tunnel() const { return !over_ && !viewer_.congested(); }

  Status pass_question() {
    std::string& unread = request_.viewer.unread;
    bool open = true;
    if (reads_viewer()) {
      EZ_ASSIGN(open, viewer_.receive_ready(unread));
    }
    if (upgraded_) to_product_.out += std::exchange(unread, {});
    for (bool more = true; more && !question_.done();) {
      EZ_ASSIGN(more, feed_passed(question_, unread, to_product_));
      if (question_.done()) to_product_.end();
    }
    used_ = used_ || !to_product_.out.empty();
    EZ_TRY(tunnel_.send(std::exchange(to_product_.out, {})));
    return open ? Status() : Error(Code::CallCancelled, "the viewer has left");
  }

  Status pass_answer() {
    if (reads_tunnel()) {
      EZ_TRY(tunnel_.receive(from_product_));
      EZ_TRY(read_answer());
    }
    used_ = used_ || !to_viewer_.out.empty();
    answered_ = answered_ || answer_.head_done();
    return viewer_.send_ready(std::exchange(to_viewer_.out, {}));
  }

  Status read_answer() {
    for (bool more = true; more && !answer_.done();) {
      const bool had_head = answer_.head_done();
      EZ_ASSIGN(more, feed_passed(answer_, from_product_, to_viewer_));
      if (!had_head && answer_.head_done()) EZ_TRY(pass_head());
    }
    if (upgraded_) {
      to_viewer_.out += std::exchange(from_product_, {});
      over_ = tunnel_.peer_ended();
      return {};
    }
    if (tunnel_.peer_ended()) EZ_TRY(answer_.finish());
    over_ = answer_.done();
    if (over_) to_viewer_.end();
    return {};
  }

  Status pass_head() {
    const http::Head& head = answer_.head();
    upgraded_ = head.status == 101 && wants_websocket(asked_);
    if (head.status < 100 || (head.status == 101 && !upgraded_))
      return Error(Code::RequestInvalid, "it answered with the status " + std::to_string(head.status));
    std::string& out = to_viewer_.out;
    if (head.status < 200 && !upgraded_) {
      if (head.status == 100 && asked_.http11) out += "HTTP/1.1 100 Continue\r\n\r\n";
      answer_.reset(asked_.method == http::Method::kHead);
      return {};
    }
    out += "HTTP/1.1 " + std::to_string(head.status) + " " + std::string(http::reason_phrase(head.status)) +
           "\r\n" + headers_for_viewer(head.headers, request_.names);
    const bool has_length = head.status != 204 && head.status != 304 && head.content_length;
    to_viewer_.chunked = head.has_body && !has_length && asked_.http11;
    if (upgraded_) {
      out += "Connection: Upgrade\r\nUpgrade: websocket\r\n";
    } else {
      if (has_length) http::append_header(out, "Content-Length", std::to_string(*head.content_length));
      if (to_viewer_.chunked) out += "Transfer-Encoding: chunked\r\n";
      if (!keeps_connection() || !question_.done()) out += "Connection: close\r\n";
    }
    out += "\r\n";
    return {};
  }

  const PassageRequest& request_;
  const http::Head& asked_;
  http::Wire& viewer_;
  http::Tunnel& tunnel_;
  http::Parser question_{http::Parser::Kind::kRequest}, answer_{http::Parser::Kind::kResponse};
  PassedBody to_product_, to_viewer_;
  std::string from_product_;
  bool upgraded_ = false, answered_ = false, used_ = false;
  bool over_ = false;  // the product has said all
};

}  // namespace

PassageEnd carry_passage(const PassageRequest& request) { return Passage(request).run(); }

}  // namespace ez::previews
