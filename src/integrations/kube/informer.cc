#include "kube/informer.h"

#include <algorithm>

#include "http/url.h"
#include "telemetry/log.h"

namespace ez::kube {
namespace {

std::string version_of(const Value& object) { return text_at(object, "metadata.resourceVersion"); }

// Versions of one kind are decimal numbers that grow.
bool is_later_version(const std::string& a, const std::string& b) {
  return a.size() != b.size() ? a.size() > b.size() : a > b;
}

Value without_managers(Value object) {
  set_at(object, "metadata.managedFields", {});
  return object;
}

}  // namespace

Informer::Informer(Client& client, const Kind& kind, const std::string& label,
                   std::function<void(const Value&)> changed)
    : client_(client),
      kind_(kind),
      path_(kind.path() + "?labelSelector=" + http::percent_encode(label)),
      changed_(std::move(changed)) {}

void Informer::run(const Cancellation& stop) {
  constexpr std::chrono::milliseconds kFirstPause{100};
  constexpr std::chrono::milliseconds kLongestPause{10'000};
  std::chrono::milliseconds pause = kFirstPause;
  bool listed = false;
  do {
    const auto began = std::chrono::steady_clock::now();
    Status status = listed ? Status() : list();
    if (status.ok() && installed_) {
      status = client_.watch(path_ + "&resourceVersion=" + version_, [&](const Value& event) {
        take(event);
        pause = kFirstPause;
      });
      listed = status.ok() || status.error().code() == Code::ServerUnreachable;
    }
    if (!status.ok() && !stop.cancelled())
      EZ_LOG(kWarning, "operator", "a watch is interrupted", {"kind", kind_.name},
             {"error", status.error().message()});
    pause = std::chrono::steady_clock::now() - began > pause * 4 ? kFirstPause
                                                                 : std::min(pause * 2, kLongestPause);
  } while (!stop.wait_for(pause));
}

Status Informer::list() {
  std::map<std::string, Value> found;
  Value page;
  do {
    auto answer = client_.get(
        path_ + "&limit=250&continue=" + http::percent_encode(text_at(page, "metadata.continue")));
    if (!answer.ok() && !is_not_found(answer)) return answer.error();
    page = answer.ok() ? *answer : Value();
    for (const Value& object : items_at(page, "items")) found[key_of(object)] = without_managers(object);
  } while (!text_at(page, "metadata.continue").empty());
  if (page.is_null() && !synced_) EZ_LOG(kInfo, "operator", "a kind is not installed", {"kind", kind_.name});
  std::unique_lock lock(mutex_);
  std::map<std::string, Value> before = std::exchange(objects_, found);
  version_ = version_of(page);
  lock.unlock();
  installed_ = !page.is_null();
  synced_ = true;
  found.merge(before);
  for (const auto& [key, object] : found) changed_(object);
  return {};
}

void Informer::take(const Value& event) {
  const std::string_view type = event.string_or("type", "");
  const Value& object = at(event, "object");
  std::unique_lock lock(mutex_);
  version_ = version_of(object);
  if (type == "BOOKMARK") return;
  if (type == "DELETED") {
    objects_.erase(key_of(object));
  } else {
    keep_newer(object);
  }
  lock.unlock();
  changed_(object);
}

void Informer::keep_newer(Value object) {
  Value& kept = objects_[key_of(object)];
  if (is_later_version(version_of(object), version_of(kept))) kept = without_managers(std::move(object));
}

void Informer::wrote(Value object) {
  const std::lock_guard lock(mutex_);
  if (is_later_version(version_of(object), version_)) keep_newer(std::move(object));
}

Value Informer::find(const std::string& key) const {
  const std::lock_guard lock(mutex_);
  const auto found = objects_.find(key);
  return found == objects_.end() ? Value() : found->second;
}

std::vector<Value> Informer::starting_with(const std::string& prefix) const {
  const std::lock_guard lock(mutex_);
  std::vector<Value> found;
  for (auto one = objects_.lower_bound(prefix); one != objects_.end() && one->first.starts_with(prefix);
       ++one)
    found.push_back(one->second);
  return found;
}

}  // namespace ez::kube
