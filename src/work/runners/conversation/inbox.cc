#include "runners/conversation/inbox.h"

#include "base/shortened.h"
#include "base/value_members.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kInboxPause{1'000};
constexpr std::chrono::milliseconds kEagerInboxPause{250};  // while somebody waits
constexpr std::size_t kMaxInboxMessages = 200;
constexpr std::size_t kMaxSilenceBytes = 300;

}  // namespace

Inbox::Inbox(ConversationPort* port, std::string key, std::int64_t heard, Role role)
    : port_(key.empty() ? nullptr : port),
      key_(std::move(key)),
      guest_(role != Role::kOwner),
      takes_messages_(role != Role::kReviewer),
      fetched_(heard),
      heard_(heard) {
  if (port_ != nullptr) thread_ = std::thread([this] { poll(); });
}

Inbox::~Inbox() {
  {
    const std::lock_guard lock(mutex_);
    closed_.cancel();
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void Inbox::poll() {
  std::unique_lock lock(mutex_);
  while (!closed_.cancelled()) {
    changed_.wait_for(lock, holds() || !taken_by_.empty() ? kEagerInboxPause : kInboxPause);
    lock.unlock();
    if (!closed_.cancelled()) exchange();
    lock.lock();
  }
}

bool Inbox::holds() const {
  return hold_ == Hold::kAlways || (hold_ == Hold::kForMessages && !messages_.empty());
}

Value Inbox::report() const {
  const std::lock_guard lock(mutex_);
  return Value::Map{
      {"key", key_},
      {"guest", guest_},
      {"heard", heard_},
      {"steerable", hold_ != Hold::kNever},
      {"hold", holds()},
      {"silence",
       std::chrono::steady_clock::now() >= silent_from_ ? shortened(silence_, kMaxSilenceBytes) : ""},
      {"taken_by", taken_by_}};
}

Inbox::Server Inbox::exchange() {
  if (port_ == nullptr) return {};
  const std::lock_guard one_at_a_time(exchange_mutex_);
  const Result<Value> answer = port_->exchange(report(), closed_);
  const Value news = answer.ok() ? *answer : Value();
  for (const Value& message : list_at(news, "said")) {
    if (!guest_ || (message.string_or("kind", "") == "tell" && message.string_or("by", "") != "ez"))
      put(message);
  }
  const std::lock_guard lock(mutex_);
  const std::int64_t id = news.int_or("server", server_id_);
  server_.away = !answer.ok() && answer.error().retry();
  if (!server_.away) server_.talks = answer.ok() && !guest_;
  if (std::exchange(server_id_, id) != id || server_.away) ++server_.outages;
  server_.calls = news.int_or("calls", server_.calls);
  server_.under_way = news.int_or("under_way", 0);
  server_.held = news.bool_or("held", false);
  const std::int64_t spare = news.int_or("spare_microusd", -1), time = news.int_or("until_deadline_ms", -1);
  server_.spare_microusd = spare < 0 ? std::nullopt : std::optional(spare);
  server_.until_deadline = time < 0 ? std::nullopt : std::optional(std::chrono::milliseconds(time));
  return server_;
}

Inbox::Server Inbox::server() const {
  const std::lock_guard lock(mutex_);
  return server_;
}

void Inbox::put(Value message) {
  const std::lock_guard lock(mutex_);
  const std::int64_t number = message.int_or("number", 0);
  if (number != 0 && !takes_messages_) return;
  if (!message.is_map() || (number == 0 ? messages_.size() >= kMaxInboxMessages : number <= fetched_)) return;
  fetched_ = std::max(fetched_, number);
  messages_.push_back(std::move(message));
  if (holds()) changed_.notify_all();
}

std::optional<Value> Inbox::take() {
  const std::lock_guard lock(mutex_);
  if (messages_.empty()) return std::nullopt;
  Value message = std::move(messages_.front());
  messages_.pop_front();
  heard_ = std::max(heard_, message.int_or("number", 0));
  return message;
}

bool Inbox::empty() const {
  const std::lock_guard lock(mutex_);
  return messages_.empty();
}

Inbox::Server Inbox::set_hold(Hold hold) {
  {
    const std::lock_guard lock(mutex_);
    hold_ = hold;
  }
  return exchange();
}

void Inbox::set_silence(std::string reason, std::chrono::milliseconds after) {
  const std::lock_guard lock(mutex_);
  silence_ = std::move(reason);
  silent_from_ = std::chrono::steady_clock::now() + after;
}

void Inbox::set_taken_by(std::string person) {
  const std::lock_guard lock(mutex_);
  taken_by_ = std::move(person);
}

}  // namespace ez::agents
