// A resource while it is reconciled: its finalizer, its status and its events.
#pragma once

#include "kube/informer.h"

namespace ez::kube {

// When it should be looked at again, unless something changes before.
using Again = std::chrono::milliseconds;
inline constexpr Again kSoon{2'000};
inline constexpr Again kResync{300'000};
inline constexpr Again kNever = Again::max();

// A call of ez's API; GET when the body is null.
using CallServer = std::function<Result<Value>(const std::string& target, const Value& body)>;

class Subject {
 public:
  Subject(Client& client, Informer& informer, Value object)
      : client_(client), informer_(informer), object_(std::move(object)) {}

  [[nodiscard]] const Value& object() const { return object_; }
  [[nodiscard]] bool has_finalizer() const;
  // These two write only what differs.
  [[nodiscard]] Status set_finalizer(bool wanted);
  [[nodiscard]] Status set_status(Value status);
  // Keeps the status but for its conditions: Ready is false. Says it in an event once.
  [[nodiscard]] Status set_not_ready(std::string_view reason, const Error& why);
  // An event that cannot be written is lost.
  void event(std::string_view reason, const std::string& message, bool warning = false);

 private:
  Client& client_;
  Informer& informer_;
  Value object_;
};

[[nodiscard]] std::string random_suffix();

}  // namespace ez::kube
