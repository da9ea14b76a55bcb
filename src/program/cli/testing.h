// For tests: a server in memory.
#pragma once

#include "cli/api_port.h"

namespace ez::cli {

// Answers every call as `get` does; files and streams are empty.
class FakeApi : public Api {
 public:
  Result<Value> post(const std::string& target, const Value&) override { return get(target); }
  Result<Value> remove(const std::string& target) override { return get(target); }
  Status put_file(const std::string&, const std::string&) override { return {}; }
  Status download(const std::string&, const Sink&) override { return {}; }
  Status stream(const std::string&, const std::string&,
                const std::function<bool(const ApiEvent&)>&) override {
    return {};
  }
  void cancel() override {}
};

}  // namespace ez::cli
