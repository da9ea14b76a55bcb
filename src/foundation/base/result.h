// Result<T>: a std::expected<T, Error> that converts from an Error, so that `return Error(...)` works.
// Status is Result<void>. Ignoring one is a compile error; reading the wrong side is a broken invariant.
#pragma once

#include <expected>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/error.h"

namespace ez {

template <typename T>
class [[nodiscard]] Result : public std::expected<T, Error> {
  using Expected = std::expected<T, Error>;

 public:
  Result(T value) : Expected(std::in_place, std::move(value)) {}      // NOLINT: implicit on purpose
  Result(Error error) : Expected(std::unexpect, std::move(error)) {}  // NOLINT: implicit on purpose

  [[nodiscard]] bool ok() const { return this->has_value(); }

  // These hide the standard's, which throw or are undefined on the wrong side.
  [[nodiscard]] const T& value() const& {
    EZ_CHECK(ok(), "value() of a failed Result");
    return *Expected::operator->();
  }
  [[nodiscard]] T& value() & {
    EZ_CHECK(ok(), "value() of a failed Result");
    return *Expected::operator->();
  }
  [[nodiscard]] T&& value() && { return std::move(value()); }
  [[nodiscard]] const T& operator*() const& { return value(); }
  [[nodiscard]] T& operator*() & { return value(); }
  [[nodiscard]] T&& operator*() && { return std::move(value()); }
  [[nodiscard]] const T* operator->() const { return &value(); }
  [[nodiscard]] T* operator->() { return &value(); }
  [[nodiscard]] const Error& error() const {
    EZ_CHECK(!ok(), "error() of a successful Result");
    return Expected::error();
  }
};

template <>
class [[nodiscard]] Result<void> : public std::expected<void, Error> {
 public:
  Result() = default;
  Result(Error error) : expected(std::unexpect, std::move(error)) {}  // NOLINT: implicit on purpose

  [[nodiscard]] bool ok() const { return has_value(); }
  [[nodiscard]] const Error& error() const {
    EZ_CHECK(!ok(), "error() of a successful Status");
    return expected::error();
  }
};

using Status = Result<void>;

}  // namespace ez

// EZ_TRY(expression): leaves the function with the error of a failed Status or Result.
#define EZ_TRY(expression)                                                        \
  do {                                                                            \
    if (auto ez_status = (expression); !ez_status.ok()) return ez_status.error(); \
  } while (false)

#define EZ_CONCAT_INNER(a, b) a##b
#define EZ_CONCAT(a, b) EZ_CONCAT_INNER(a, b)
// EZ_ASSIGN(auto x, expression): x is the value, or leaves the function with the error.
#define EZ_ASSIGN(target, expression) EZ_ASSIGN_INNER(EZ_CONCAT(ez_result_, __LINE__), target, expression)
#define EZ_ASSIGN_INNER(name, target, expression) \
  auto name = (expression);                       \
  if (!name.ok()) return name.error();            \
  target = std::move(name).value()
