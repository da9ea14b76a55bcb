#include "previews/gateway.h"

#include <algorithm>

#include "base/thread_name.h"
#include "http/markup.h"
#include "http/preview_host.h"
#include "previews/headers.h"
#include "previews/passage.h"

namespace ez::previews {
namespace {

using namespace std::chrono_literals;

constexpr auto kPagePatience = 2s;  // then a person is told that it starts
constexpr auto kCallPatience = 60s;
constexpr auto kTunnelFinish = 2s;
constexpr auto kBodyLinger = 200ms;

http::WaitLimits gateway_limits(std::chrono::microseconds time, const Cancellation& stop) {
  return {system_clock().monotonic_us() + time.count(), {&stop}};
}

bool wants_page(const http::Head& request) {
  return request.method == http::Method::kGet &&
         http::list_contains(request.headers.find("accept").value_or(""), "text/html");
}

// An answer of ez itself. The text may be a product's output.
std::string own_answer(const http::Head& request, int status, const std::string& text,
                       std::string_view headers = "") {
  const bool page = wants_page(request);
  const std::string body =
      page ? "<!doctype html><html lang=\"en\"><meta name=\"viewport\" content=\"width=device-width\">"
             "<meta name=\"color-scheme\" content=\"light dark\"><title>Preview</title>"
             "<main><h1>Preview</h1><pre style=\"white-space:pre-wrap\">" +
                 http::escape_markup(text) + "</pre></main></html>\n"
           : text + "\n";
  return "HTTP/1.1 " + std::to_string(status) + " " + std::string(http::reason_phrase(status)) +
         "\r\nContent-Type: text/" + (page ? "html" : "plain") +
         "; charset=utf-8\r\nContent-Length: " + std::to_string(body.size()) +
         "\r\nContent-Security-Policy: default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'"
         "\r\nX-Content-Type-Options: nosniff\r\nReferrer-Policy: no-referrer\r\nCache-Control: no-store"
         "\r\nConnection: close\r\n" +
         std::string(headers) + "\r\n" + (request.method == http::Method::kHead ? "" : body);
}

// It is short, so the kernel takes it at once: nobody can hold a thread by not reading.
void answer_here(http::Diverted& request, int status, const std::string& text,
                 std::string_view headers = "") {
  (void)request.wire.send_ready(own_answer(request.head, status, text, headers));
}

// Closing with unread bytes is a reset, which may overtake the answer.
void drop_rest_of_body(http::Wire& wire, const Cancellation& stop) {
  const http::WaitLimits limits = gateway_limits(kBodyLinger, stop);
  char dropped[16 * 1024];
  while (system_clock().monotonic_us() < limits.deadline_us) {
    if (const auto size = wire.receive(dropped, sizeof dropped, limits); !size.ok() || *size == 0) return;
  }
}

void answer_error(http::Diverted& request, int status, const Error& error) {
  answer_here(request, status,
              std::string(error.name()) + ": " + error.message() + "\n\n" + std::string(error.hint()));
}

std::string ticket_of(const http::Target& target) {
  const auto query = http::Query::parse(target.query);
  const std::string* ticket = query.ok() ? query->find("ticket") : nullptr;
  return ticket != nullptr ? *ticket : "";
}

}  // namespace

Gateway::~Gateway() {
  stop_.cancel();
  carriers_.clear();
}

void Gateway::take(http::Diverted request) {
  const std::lock_guard lock(mutex_);
  carriers_.remove_if([](const Carrier& each) { return each.done.load(); });
  if (carriers_.size() >= kMaxRequests) return answer_here(request, 503, "Too many requests are under way.");
  Carrier& carrier = carriers_.emplace_back();
  try {
    carrier.thread = std::jthread([this, &carrier, taken = std::move(request)]() mutable {
      name_thread("ez-preview");
      serve(taken);
      if (taken.wire && taken.head.has_body) drop_rest_of_body(taken.wire, stop_);
      carrier.done = true;
    });
  } catch (const std::system_error&) {  // the system allows no more threads
    carrier.done = true;
  }
}

void Gateway::refuse(http::Diverted& request, int status, const std::string& text) const {
  const Status admitted = limiter_->admit_stranger(request.address, true);
  if (admitted.ok()) return answer_here(request, status, text);
  answer_error(request, 429, admitted.error());
  request.wire = http::Wire();  // no thread waits for its body
}

void Gateway::serve(http::Diverted& request) {
  const http::Head& head = request.head;
  const auto target = http::split_target(head.target);
  if (!target.ok() || !head.target.starts_with('/') || head.headers.count("host") != 1)
    return refuse(request, 400, "The request has no proper path, or several hosts.");
  if (head.method == http::Method::kOther) return refuse(request, 501, "Previews do not carry this method.");
  if (is_foreign_request(head)) return refuse(request, 403, "Other sites may not call a preview.");
  // It would see later tickets, and could keep them from arriving.
  if (head.headers.find("service-worker")) return refuse(request, 403, "A preview has no service workers.");

  const std::string name = http::preview_name_of(head.headers);
  const bool enters = target->path == kEntrance;
  std::string secret = enters ? previews_.redeem(name, ticket_of(*target)) : "";
  std::shared_ptr<const Pass> pass = previews_.find_pass(name, secret);
  for (const std::string_view shown : passes_of(head.headers)) {
    if (pass) break;
    secret = shown;
    pass = previews_.find_pass(name, secret);
  }
  if (!pass) {  // the same answer whether there is such a preview or not
    return refuse(request, 403,
                  "You are not signed in to this preview, or it has ended.\n\nOpen it from the run's page "
                  "in the console, or with: ez preview " +
                      name.substr(0, name.find('-')));
  }
  if (enters)
    return answer_here(request, 303, "",
                       "Location: /\r\nSet-Cookie: " + pass_cookie(secret, pass->secure) + "\r\n");

  std::unique_lock lock(mutex_);
  if (under_way_[name] == kMaxRequestsOfPreview)
    return answer_here(request, 503, "Too many requests to this preview are under way.");
  ++under_way_[name];
  lock.unlock();
  pass_on(request, secret, *pass);
  lock.lock();
  if (--under_way_[name] == 0) under_way_.erase(name);
}

void Gateway::pass_on(http::Diverted& request, const std::string& secret, const Pass& pass) {
  const bool page = wants_page(request.head);
  auto borrowed = previews_.borrow(pass, page ? kPagePatience : kCallPatience);
  if (!borrowed.ok()) return answer_error(request, borrowed.error().retry() ? 503 : 502, borrowed.error());
  if (!borrowed->tunnel) {
    return answer_here(request, 503,
                       borrowed->state == State::kWaiting    ? "The preview waits for a free worker."
                       : borrowed->state == State::kStarting ? "The product is starting."
                                                             : "The worker has no free connection.",
                       "Retry-After: 1\r\nRefresh: 1\r\n");
  }
  const auto is_credential = std::bind_front(&Previews::is_credential, &previews_);
  const auto goes_on = [&](bool used) {
    return previews_.note_use(borrowed->run, used) && previews_.find_pass(pass.source->name, secret);
  };
  const HostNames names{request.head.headers.find("host").value_or(""), pass.secure, borrowed->own_host};
  const PassageEnd end =
      carry_passage({request, *borrowed->tunnel, head_for_product(request.head, names, is_credential), names,
                     goes_on, stop_});
  if (!end.answered) answer_here(request, 502, "The product gave no proper answer: " + end.why);
  if (end.keep_alive) request.give_back(std::move(request.wire));
  if (!request.head.has_body) request.wire = http::Wire();
  if (borrowed->tunnel->finish(gateway_limits(kTunnelFinish, stop_)).ok())
    previews_.offer(borrowed->run, std::move(*borrowed->tunnel), borrowed->own_host);
}

}  // namespace ez::previews
