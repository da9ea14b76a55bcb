#include "kube/object.h"

#include "base/clock.h"

namespace ez::kube {
namespace {

const Value kAbsent;

}  // namespace

std::string Kind::path(const std::string& name_space, const std::string& object) const {
  return (api == "v1" ? "/api/" : "/apis/") + std::string(api) +
         (name_space.empty() ? "" : "/namespaces/" + name_space) + "/" + std::string(plural) +
         (object.empty() ? "" : "/" + object);
}

std::string Kind::path_of(const Value& object) const { return path(namespace_of(object), name_of(object)); }

Value Kind::make(const std::string& name_space, const std::string& object) const {
  return Value::Map{{"apiVersion", api},
                    {"kind", name},
                    {"metadata", Value::Map{{"namespace", name_space}, {"name", object}}}};
}

const Value& at(const Value& object, std::string_view path) {
  const std::size_t dot = path.find('.');
  const Value* member = object.find(path.substr(0, dot));
  if (member == nullptr) return kAbsent;
  return dot == std::string_view::npos ? *member : at(*member, path.substr(dot + 1));
}

std::string text_at(const Value& object, std::string_view path) {
  const Value& found = at(object, path);
  return found.is_string() ? found.as_string() : "";
}

std::span<const Value> items_at(const Value& object, std::string_view path) {
  const Value& found = at(object, path);
  if (!found.is_list()) return {};
  return found.as_list();
}

void set_at(Value& object, std::string_view path, Value value) {
  if (!object.is_map()) object = Value();
  const std::size_t dot = path.find('.');
  if (dot == std::string_view::npos) return object.set(path, std::move(value));
  Value inner = at(object, path.substr(0, dot));
  set_at(inner, path.substr(dot + 1), std::move(value));
  object.set(path.substr(0, dot), std::move(inner));
}

std::string name_of(const Value& object) { return text_at(object, "metadata.name"); }
std::string namespace_of(const Value& object) { return text_at(object, "metadata.namespace"); }
std::string uid_of(const Value& object) { return text_at(object, "metadata.uid"); }
std::string key_of(const Value& object) { return namespace_of(object) + "/" + name_of(object); }
bool is_deleted(const Value& object) { return !at(object, "metadata.deletionTimestamp").is_null(); }

bool is_dns_label(std::string_view text) {
  return !text.empty() && text.size() <= 63 && text.front() != '-' && text.back() != '-' &&
         text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos;
}

const Value& condition_of(const Value& object, std::string_view type) {
  for (const Value& condition : items_at(object, "status.conditions")) {
    if (condition.string_or("type", "") == type) return condition;
  }
  return kAbsent;
}

bool holds(const Value& object, std::string_view type) {
  return condition_of(object, type).string_or("status", "") == "True";
}

Value make_condition(const Value& object, std::string_view type, bool is_true, std::string_view reason,
                     std::string_view message) {
  std::string since = text_at(condition_of(object, type), "lastTransitionTime");
  if (since.empty() || holds(object, type) != is_true) since = format_time(system_clock().now_ms());
  return Value::Map{{"type", type},
                    {"status", is_true ? "True" : "False"},
                    {"reason", reason},
                    {"message", message.substr(0, 1'000)},
                    {"observedGeneration", at(object, "metadata.generation")},
                    {"lastTransitionTime", since}};
}

}  // namespace ez::kube
