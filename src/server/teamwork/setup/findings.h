// What a check of the setup has found, in the form of `ez doctor`.
#pragma once

#include <algorithm>

#include "base/result.h"
#include "base/value.h"

namespace ez::teamwork {

class Findings {
 public:
  void ok(const std::string& subject, const std::string& text) { add("ok", subject, text, ""); }
  void notice(const std::string& subject, const std::string& text, const std::string& advice) {
    add("notice", subject, text, advice);
  }
  void bad(const std::string& subject, const std::string& text, const std::string& advice) {
    healthy_ = false;
    add("bad", subject, text, advice);
  }
  void bad(const std::string& subject, const Error& error) {
    bad(subject, error.message(), std::string(error.hint()));
  }

  [[nodiscard]] bool healthy() const { return healthy_; }
  [[nodiscard]] Value view() const { return Value::Map{{"healthy", healthy_}, {"findings", items_}}; }

 private:
  void add(const char* verdict, const std::string& subject, const std::string& text,
           const std::string& advice) {
    Value item(Value::Map{{"verdict", verdict}, {"subject", subject}, {"text", text}, {"advice", advice}});
    if (std::ranges::count(items_, item) == 0) items_.push_back(std::move(item));
  }

  Value::List items_;
  bool healthy_ = true;
};

}  // namespace ez::teamwork
