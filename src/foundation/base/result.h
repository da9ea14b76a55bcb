// Result<T>: a value or an Error, shaped like std::expected (C++23), which this compiler lacks in C++20.
// Status is Result<void>. Ignoring one is a compile error; reading the wrong side is a broken invariant.
#pragma once

#include <new>
#include <optional>
#include <type_traits>
#include <utility>

#include "base/check.h"
#include "base/error.h"

namespace ez {

template <typename T>
class [[nodiscard]] Result {
 public:
  Result(T value) : value_(std::move(value)), ok_(true) {}       // NOLINT: implicit on purpose
  Result(Error error) : error_(std::move(error)), ok_(false) {}  // NOLINT: implicit on purpose

  Result(const Result& other) requires std::is_copy_constructible_v<T> { construct(other); }
  Result(Result&& other) noexcept { construct(std::move(other)); }
  Result& operator=(Result other) noexcept {
    destroy();
    construct(std::move(other));
    return *this;
  }
  ~Result() { destroy(); }

  [[nodiscard]] bool ok() const { return ok_; }
  explicit operator bool() const { return ok(); }

  [[nodiscard]] const T& value() const& {
    EZ_CHECK(ok(), "value() of a failed Result");
    return value_;
  }
  [[nodiscard]] T& value() & {
    EZ_CHECK(ok(), "value() of a failed Result");
    return value_;
  }
  [[nodiscard]] T&& value() && {
    EZ_CHECK(ok(), "value() of a failed Result");
    return std::move(value_);
  }
  [[nodiscard]] const T& operator*() const& { return value(); }
  [[nodiscard]] T& operator*() & { return value(); }
  [[nodiscard]] T&& operator*() && { return std::move(*this).value(); }
  [[nodiscard]] const T* operator->() const { return &value(); }
  [[nodiscard]] T* operator->() { return &value(); }

  [[nodiscard]] const Error& error() const {
    EZ_CHECK(!ok(), "error() of a successful Result");
    return error_;
  }

 private:
  template <typename Other>
  void construct(Other&& other) {
    ok_ = other.ok_;
    if (ok_) {
      new (&value_) T(std::forward<Other>(other).value_);
    } else {
      new (&error_) Error(std::forward<Other>(other).error_);
    }
  }
  void destroy() {
    if (ok_) {
      value_.~T();
    } else {
      error_.~Error();
    }
  }

  // Not a std::variant, which takes long to compile, and would for each T in each source.
  union {
    T value_;
    Error error_;
  };
  bool ok_;
};

template <>
class [[nodiscard]] Result<void> {
 public:
  Result() = default;
  Result(Error error) : error_(std::move(error)) {}  // NOLINT: implicit on purpose

  [[nodiscard]] bool ok() const { return !error_.has_value(); }
  explicit operator bool() const { return ok(); }
  [[nodiscard]] const Error& error() const {
    EZ_CHECK(!ok(), "error() of a successful Status");
    return *error_;
  }

 private:
  std::optional<Error> error_;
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
