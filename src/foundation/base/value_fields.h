// Structs that are kept or sent as JSON declare their fields once, for both directions:
//
//   static void fields(auto& io, auto& it) {
//     io("commit", it.commit);        // left out when it is empty, 0 or false
//     io("passed", it.passed, true);  // written even then
//   }
//
// Reading never fails, since another version may have written the document: a field that is absent or of
// another type keeps its default. An optional member is written whenever it is set.
#pragma once

#include <concepts>
#include <optional>
#include <string>
#include <vector>
#include "base/value.h"

namespace ez {

// For a type that has a JSON form of its own: `static T read(const Value&)` and `static Value write(const
// T&)`.
template <typename T>
struct ValueForm;

template <typename T>
[[nodiscard]] Value write_fields(const T& from);
// False: the value is of another type.
template <typename T>
bool read_fields(const Value& value, T& into);

struct FieldWriter {
  Value::Map members;

  template <typename T>
  void operator()(const char* key, const T& member, bool also_empty = false) {
    Value value = write_fields(member);
    if (also_empty || value != write_fields(T{})) members.emplace_back(key, std::move(value));
  }
  // An empty text is written as null.
  void or_null(const char* key, const std::string& text, bool also_empty = true) {
    (*this)(key, text.empty() ? Value() : Value(text), also_empty);
  }
};

struct FieldReader {
  const Value& map;

  void operator()(const char* key, auto& member, bool = false) const {
    if (const Value* value = map.find(key)) read_fields(*value, member);
  }
  void or_null(const char* key, std::string& text, bool = true) const { (*this)(key, text); }
};

template <typename T>
Value write_fields(const T& from) {
  if constexpr (std::convertible_to<T, Value>) {
    return from;
  } else if constexpr (std::constructible_from<T, std::nullopt_t>) {
    return from ? write_fields(*from) : Value();
  } else if constexpr (requires { from.begin(); }) {
    Value::List list;
    list.reserve(from.size());
    for (const auto& element : from) list.push_back(write_fields(element));
    return list;
  } else if constexpr (requires(FieldWriter writer) { T::fields(writer, from); }) {
    FieldWriter writer;
    T::fields(writer, from);
    return std::move(writer.members);
  } else {
    return ValueForm<T>::write(from);
  }
}

template <typename T>
bool read_fields(const Value& value, T& into) {
  if constexpr (std::same_as<T, Value>) {
    into = value;
  } else if constexpr (std::same_as<T, bool>) {
    if (!value.is_bool()) return false;
    into = value.as_bool();
  } else if constexpr (std::same_as<T, std::int64_t>) {
    if (!value.is_int()) return false;
    into = value.as_int();
  } else if constexpr (std::same_as<T, std::string>) {
    if (!value.is_string()) return false;
    into = value.as_string();
  } else if constexpr (std::constructible_from<T, std::nullopt_t>) {
    if (!read_fields(value, into.emplace())) into.reset();
  } else if constexpr (requires { into.begin(); }) {
    if (!value.is_list()) return false;
    for (const Value& element : value.as_list()) {
      if (!read_fields(element, into.emplace_back())) into.pop_back();
    }
  } else if constexpr (requires(FieldReader reader) { T::fields(reader, into); }) {
    if (!value.is_map()) return false;
    const FieldReader reader{value};
    T::fields(reader, into);
  } else {
    into = ValueForm<T>::read(value);
  }
  return true;
}

template <typename T>
[[nodiscard]] T read_fields(const Value& value) {
  T read;
  read_fields(value, read);
  return read;
}

}  // namespace ez
