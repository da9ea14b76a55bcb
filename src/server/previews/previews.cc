#include "previews/previews.h"

#include <algorithm>

#include "base/sha256.h"
#include "http/url.h"
#include "security/crypto/primitives.h"
#include "security/tls/authority.h"

namespace ez::previews {
namespace {

constexpr std::size_t kMaxKnownPreviews = 1'000;
constexpr std::size_t kMaxTicketsOfPreview = 64;
constexpr std::size_t kMaxPassesOfPreview = 256;
constexpr std::size_t kMaxSpareTunnels = 128;
constexpr std::int64_t kTicketLifetimeMs = 10 * 60'000;
constexpr std::string_view kStateNames[] = {"stopped", "waiting", "starting", "running", "failed"};

std::string fresh_secret() { return sha256_hex(security::random_bytes(32)).substr(0, 32); }

}  // namespace

Previews::Previews(Ports ports, Settings settings)
    : ports_(ports), settings_(std::move(settings)), keeper_([this] { keep(); }) {}

void Previews::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    previews_.clear();
  }
  changed_.notify_all();
  to_do_.notify_all();
  if (keeper_.joinable()) keeper_.join();
}

Value Previews::view_of(const Preview& preview) {
  const Source& source = *preview.source;
  Value error;
  if (preview.failure)
    error = Value::Map{{"code", preview.failure->name()}, {"message", preview.failure->message()}};
  return Value::Map{{"name", source.name},
                    {"namespace", source.name_space},
                    {"run", to_text(source.run)},
                    {"task", source.task.empty() ? Value() : Value(source.task)},
                    {"commit", source.commit},
                    {"state", kStateNames[static_cast<std::size_t>(preview.state)]},
                    {"url", preview.url + "/"},
                    {"preview_run", preview.run.valid() ? Value(to_text(preview.run)) : Value()},
                    {"used_at", format_time(preview.used_ms)},
                    {"expires_at", format_time(preview.expires_ms)},
                    {"error", std::move(error)}};
}

Result<Value> Previews::open(Source source, std::string url, http::Admission by, bool start_now) {
  if (settings_.running == 0)
    return Error(Code::WrongState, "previews are off", "Raise `previews.running` in security.yaml.");
  const std::lock_guard lock(mutex_);
  if (previews_.size() >= kMaxKnownPreviews && !previews_.contains(source.name)) {
    previews_.erase(std::ranges::min_element(previews_, {}, [](const auto& each) {
      return std::pair(each.second.active(), each.second.used_ms);
    }));
  }
  Preview& preview = previews_[source.name];
  preview.url = url.replace(url.find('*'), 1, source.name);
  preview.source = std::make_shared<const Source>(std::move(source));
  preview.opened_by = by.principal->id;
  preview.used_ms = ports_.clock.now_ms();
  preview.expires_ms = preview.used_ms + settings_.lifetime_ms;
  if (preview.state == State::kFailed) halt(preview);
  wanted_ = true;
  to_do_.notify_all();
  if (start_now) EZ_TRY(start(preview));
  const std::string ticket = fresh_secret();
  if (preview.tickets.size() == kMaxTicketsOfPreview) preview.tickets.pop_front();
  preview.tickets.push_back(
      {sha256_hex(ticket), preview.used_ms,
       std::make_shared<const Pass>(Pass{preview.source, std::move(by), url.starts_with("https:")})});
  Value view = view_of(preview);
  view.set("ticket_url", preview.url + std::string(kEntrance) + "?ticket=" + ticket);
  return view;
}

Value::List Previews::list(const std::function<bool(const Source&)>& wanted) const {
  const std::lock_guard lock(mutex_);
  Value::List views;
  for (const auto& [name, preview] : previews_) {
    if (wanted(*preview.source)) views.push_back(view_of(preview));
  }
  return views;
}

Value::List Previews::close(const std::function<bool(const Source&)>& wanted) {
  const std::lock_guard lock(mutex_);
  Value::List views;
  for (auto at = previews_.begin(); at != previews_.end();) {
    if (!wanted(*at->second.source)) {
      ++at;
      continue;
    }
    halt(at->second);
    views.push_back(view_of(at->second));
    at = previews_.erase(at);
  }
  return views;
}

Previews::Preview* Previews::of_run(RunId run) {
  const auto found = std::ranges::find_if(
      previews_, [run](const auto& each) { return each.second.run == run && each.second.active(); });
  return found == previews_.end() ? nullptr : &found->second;
}

Status Previews::start(Preview& preview) {
  if (preview.state != State::kStopped) return {};
  const auto active = std::ranges::count_if(previews_, [](const auto& each) { return each.second.active(); });
  if (active >= settings_.running) {
    return Error(Code::ConcurrencyFull, "the limit of running previews is reached: " + std::to_string(active),
                 "Stop one with `ez preview stop RUN`, or raise `previews.running` in security.yaml.");
  }
  preview.state = State::kWaiting;
  preview.run = {};
  preview.launched_ms = ports_.clock.now_ms();
  wanted_ = true;
  to_do_.notify_all();
  return {};
}

void Previews::halt(Preview& preview, std::optional<Error> failure) {
  if (preview.active() && preview.run.valid()) to_cancel_.push_back(preview.run);
  preview.state = failure ? State::kFailed : State::kStopped;
  preview.failure = std::move(failure);
  preview.launch = 0;
  preview.tunnels.clear();
  wanted_ = true;
  to_do_.notify_all();
  changed_.notify_all();
}

bool Previews::claim(RunId run) {
  const std::lock_guard lock(mutex_);
  Preview* preview = of_run(run);
  if (preview != nullptr && preview->state == State::kWaiting) preview->state = State::kStarting;
  return preview != nullptr;
}

std::string Previews::host_of(RunId run) {
  const std::lock_guard lock(mutex_);
  const Preview* preview = of_run(run);
  return preview == nullptr ? "" : preview->url.substr(preview->url.find("://") + 3);
}

void Previews::offer(RunId run, http::Tunnel tunnel, std::string own_host) {
  const std::lock_guard lock(mutex_);
  Preview* preview = of_run(run);
  if (preview == nullptr) return;
  if (preview->state != State::kRunning) preview->used_ms = ports_.clock.now_ms();
  preview->state = State::kRunning;
  preview->own_host = std::move(own_host);
  if (preview->tunnels.size() == kMaxSpareTunnels) preview->tunnels.erase(preview->tunnels.begin());
  preview->tunnels.push_back(std::move(tunnel));
  changed_.notify_all();
}

bool Previews::note_use(RunId run, bool used) {
  const std::lock_guard lock(mutex_);
  Preview* preview = of_run(run);
  if (preview != nullptr && used) preview->used_ms = ports_.clock.now_ms();
  return preview != nullptr;
}

std::string Previews::redeem(const std::string& name, std::string_view ticket) {
  const std::lock_guard lock(mutex_);
  const auto found = previews_.find(name);
  if (found == previews_.end()) return "";
  Preview& preview = found->second;
  const auto entry = std::ranges::find(preview.tickets, sha256_hex(ticket), &Entry::digest);
  const std::int64_t now_ms = ports_.clock.now_ms();
  if (entry == preview.tickets.end() || now_ms - entry->made_ms > kTicketLifetimeMs) return "";
  std::string secret = fresh_secret();
  if (preview.passes.size() == kMaxPassesOfPreview) preview.passes.pop_front();
  preview.passes.push_back({sha256_hex(secret), now_ms, entry->pass});
  preview.tickets.erase(entry);
  return secret;
}

std::shared_ptr<const Pass> Previews::find_pass(const std::string& name, std::string_view secret) const {
  const std::string digest = sha256_hex(secret);
  std::unique_lock lock(mutex_);
  const auto found = previews_.find(name);
  if (found == previews_.end()) return nullptr;
  const auto entry = std::ranges::find(found->second.passes, digest, &Entry::digest);
  if (entry == found->second.passes.end()) return nullptr;
  const std::shared_ptr<const Pass> pass = entry->pass;
  lock.unlock();
  return holds(*pass) ? pass : nullptr;
}

bool Previews::holds(const Pass& pass) const {
  const http::Admission& asked = pass.admission;
  const auto principal = http::authenticate_again(asked, ports_.authenticator, ports_.authority);
  if (!principal.ok()) return false;
  const std::string path = http::percent_decode(asked.path, false).value_or("");
  const security::Decision decision = ports_.authorizer.decide(
      {**principal, security::Permission::kRunRead, pass.source->name_space, http::method_name(asked.method),
       path, asked.address, asked.request_id, pass.source->object()});
  return decision.allowed || decision.needs_second_factor;  // that was fresh when the ticket was made
}

bool Previews::is_credential(std::string_view token) const {
  return ports_.authenticator.authenticate(token).ok();
}

Result<Previews::Borrowed> Previews::borrow(const Pass& pass, std::chrono::milliseconds patience) {
  const auto until = std::chrono::steady_clock::now() + patience;
  std::unique_lock lock(mutex_);
  for (bool in_time = true;; in_time = changed_.wait_until(lock, until) == std::cv_status::no_timeout) {
    const auto found = previews_.find(pass.source->name);
    if (found == previews_.end()) return Error(Code::WrongState, "this preview has ended", "Open it again.");
    Preview& preview = found->second;
    if (preview.failure) return *preview.failure;
    preview.used_ms = ports_.clock.now_ms();
    EZ_TRY(start(preview));
    while (!preview.tunnels.empty()) {
      http::Tunnel tunnel = std::move(preview.tunnels.back());
      preview.tunnels.pop_back();
      if (tunnel.wire().fresh())
        return Borrowed{preview.state, preview.run, std::move(tunnel), preview.own_host};
    }
    if (!in_time) return Borrowed{preview.state};
  }
}

}  // namespace ez::previews
