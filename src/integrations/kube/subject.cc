#include "kube/subject.h"

#include <algorithm>

#include "base/random.h"
#include "base/sha256.h"
#include "telemetry/log.h"

namespace ez::kube {
namespace {

constexpr const char* kFinalizer = "ez-aigent.io/finalizer";

}  // namespace

bool Subject::has_finalizer() const {
  const auto all = items_at(object_, "metadata.finalizers");
  return std::find(all.begin(), all.end(), Value(kFinalizer)) != all.end();
}

Status Subject::set_finalizer(bool wanted) {
  if (wanted == has_finalizer()) return {};
  const auto present = items_at(object_, "metadata.finalizers");
  Value::List finalizers(present.begin(), present.end());
  std::erase(finalizers, Value(kFinalizer));
  if (wanted) finalizers.emplace_back(kFinalizer);
  Value patch;
  set_at(patch, "metadata.finalizers", std::move(finalizers));
  set_at(patch, "metadata.resourceVersion", at(object_, "metadata.resourceVersion"));
  EZ_ASSIGN(object_, client_.merge(informer_.kind().path_of(object_), patch));
  informer_.wrote(object_);
  return {};
}

Status Subject::set_status(Value status) {
  status.set("observedGeneration", at(object_, "metadata.generation"));
  if (status == at(object_, "status")) return {};
  Value wanted = informer_.kind().make(namespace_of(object_), name_of(object_));
  // So that it never lands on a later resource of the same name.
  set_at(wanted, "metadata.resourceVersion", at(object_, "metadata.resourceVersion"));
  wanted.set("status", std::move(status));
  EZ_ASSIGN(object_, client_.apply(informer_.kind(), wanted, "/status"));
  informer_.wrote(object_);
  return {};
}

Status Subject::set_not_ready(std::string_view reason, const Error& why) {
  const bool is_new = condition_of(object_, "Ready").string_or("reason", "") != reason;
  Value status = at(object_, "status");
  set_at(status, "conditions", Value::List{make_condition(object_, "Ready", false, reason, why.message())});
  EZ_TRY(set_status(std::move(status)));
  if (is_new) event(reason, why.message(), true);
  return {};
}

void Subject::event(std::string_view reason, const std::string& message, bool warning) {
  const Kind& kind = informer_.kind();
  EZ_LOG(kInfo, "operator", "event", {"kind", kind.name}, {"name", key_of(object_)}, {"reason", reason},
         {"what", message});
  Value event = kEvent.make(namespace_of(object_), uid_of(object_) + "." + random_suffix());
  event.set("involvedObject", Value::Map{{"apiVersion", kind.api},
                                         {"kind", kind.name},
                                         {"namespace", namespace_of(object_)},
                                         {"name", name_of(object_)},
                                         {"uid", uid_of(object_)}});
  event.set("type", warning ? "Warning" : "Normal");
  event.set("reason", reason);
  event.set("message", message.substr(0, 1'000));
  for (const char* key : {"firstTimestamp", "lastTimestamp"})
    event.set(key, format_time(system_clock().now_ms()));
  set_at(event, "source.component", kOperatorName);
  (void)client_.create(kEvent, event);
}

std::string random_suffix() { return sha256_hex(std::to_string(system_random().next())).substr(0, 8); }

}  // namespace ez::kube
