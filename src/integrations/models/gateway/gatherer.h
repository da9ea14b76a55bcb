// Gatherer: the whole answer out of a stream that its client did not ask for. Providers give signs of life
// only in streams, so a model that thinks for minutes is always asked for one; a client that wants the answer
// in one piece gets what the provider would have given it, members that we do not know included. Internal to
// gateway/.
//
// One answer, one thread. Memory: the answer, and one event of at most StreamLimits::max_event_bytes.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/sse.h"
#include "models/dialect/stream.h"

namespace ez::models {

// A JSON value that grows by the pieces of a stream: texts are joined, lists get longer, maps are merged.
class Growing {
 public:
  // `joins`: a text goes behind what is there; otherwise it replaces it. By the member's name inside of maps.
  void add(const Value& piece, bool joins = true);
  [[nodiscard]] Growing& at(const std::string& key);
  void push(const Value& item);
  [[nodiscard]] Value value() const;

 private:
  void turn(Value::Kind kind);
  Value::Kind kind_ = Value::Kind::kNull;
  Value scalar_;
  std::string text_;
  std::vector<Growing> list_;
  std::map<std::string, Growing> map_;
};

class Gatherer {
 public:
  explicit Gatherer(Dialect upstream);

  // Errors: PROVIDER_ANSWER_INVALID; nothing more can be fed then.
  [[nodiscard]] Status feed(std::string_view bytes);
  void end();  // the connection has ended
  [[nodiscard]] const StreamSummary& summary() const { return reader_->summary(); }
  // What the stream carried in place of an answer, or after a part of it.
  [[nodiscard]] const std::optional<ProviderError>& error() const { return error_; }
  // Once summary().finished: the answer as the provider gives it to those who ask for no stream.
  [[nodiscard]] std::string body() const;

 private:
  void take(std::vector<ChatEvent>& events);
  void on_message(const Value& event);   // Anthropic
  void on_response(const Value& event);  // Responses
  void on_chunk(const Value& chunk);     // Chat

  const Dialect dialect_;
  std::unique_ptr<StreamReader> reader_;  // what it means
  SseReader sse_;                         // how it is written
  std::optional<ProviderError> error_;
  Growing answer_;
  std::map<std::int64_t, Growing> blocks_;      // content, output items, choices
  std::map<std::int64_t, std::string> inputs_;  // of Anthropic's calls: pieces of JSON
  AnswerBuilder calls_{Dialect::kOpenAiChat};   // Chat's calls of tools, as the reader understands them
  Value response_;                              // the whole object at the end of a Responses stream
};

}  // namespace ez::models
