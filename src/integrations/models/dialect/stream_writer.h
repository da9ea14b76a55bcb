// What the writers of the dialects share: which event goes where, and that nothing follows the end. Internal
// to models/dialect.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "models/dialect/codec.h"
#include "models/dialect/stream.h"

namespace ez::models {

class WriterBase : public StreamWriter {
 public:
  WriterBase(Echo echo, std::string seed, std::int64_t now_s)
      : echo_(std::move(echo)), seed_(std::move(seed)), now_s_(now_s) {}

  void write(const ChatEvent& event, std::string& out) final;
  void keep_alive(std::string& out) final {
    if (!ended_) ping(out);
  }

 protected:
  // One for each EventKind.
  virtual void start(const ChatEvent& event, std::string& out) = 0;
  virtual void block(const Part& part, std::string& out) = 0;
  virtual void text(std::string_view piece, std::string& out) = 0;
  virtual void thinking(std::string_view piece, std::string& out) = 0;
  virtual void signature(std::string_view sealed, std::string& out) = 0;
  virtual void arguments(std::string_view piece, std::string& out) = 0;
  virtual void stop_block(std::string& out) = 0;
  virtual void ping(std::string& out) { out += ": keep-alive\n\n"; }
  virtual void finish(const ChatEvent& event, std::string& out) = 0;
  virtual void fail(const ProviderError& error, std::string& out) = 0;

  const Echo echo_;
  const std::string seed_;
  const std::int64_t now_s_;

 private:
  bool ended_ = false;
};

}  // namespace ez::models
