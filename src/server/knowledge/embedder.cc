#include "knowledge/embedder.h"

#include <poll.h>

#include <cmath>

#include "base/json.h"
#include "base/sha256.h"
#include "knowledge/cypher/values.h"
#include "knowledge/similarity/vectors.h"
#include "knowledge/text.h"
#include "models/gateway/gateway.h"

namespace ez::knowledge {
namespace {

constexpr std::size_t kEmbeddedBytes = 1'500;  // about what the smallest models take
constexpr std::size_t kCachedVectors = 4'096;

struct EmbeddingAnswer final : models::CallClient {
  void answer(int given, http::HeaderList, std::string text) override {
    status = given;
    body = std::move(text);
    done.cancel();
  }
  void begin_stream(http::HeaderList) override {}
  bool send(std::string_view) override { return true; }
  void end_stream() override { done.cancel(); }

  int status = 0;
  std::string body;
  Cancellation done;
};

Result<std::vector<std::string>> vectors_in(const std::string& body, std::size_t count) {
  const Error wrong(Code::ModelReplyInvalid,
                    "the answer has not one vector of up to 4096 numbers for each text");
  const Result<Value> answer = parse_json(body);
  if (!answer.ok() || list_at(*answer, "data").size() != count) return wrong;
  std::vector<std::string> vectors(count);
  std::int64_t position = 0;
  for (const Value& entry : list_at(*answer, "data")) {
    std::vector<float> values;
    for (const Value& part : list_at(entry, "embedding")) {
      if (!cypher::is_number(part) || std::abs(cypher::as_real(part)) > 1e30) return wrong;
      values.push_back(static_cast<float>(cypher::as_real(part)));
    }
    const auto index = static_cast<std::size_t>(entry.int_or("index", position++));
    if (values.empty() || values.size() > kMaxDimensions || index >= count || !vectors[index].empty())
      return wrong;
    vectors[index] = quantized(values);
  }
  return vectors;
}

}  // namespace

Result<std::string> Embedder::ask(const std::string& name_space, std::string body,
                                  std::chrono::milliseconds timeout) {
  models::CallRequest call;
  call.endpoint = models::Endpoint::kEmbeddings;
  call.id = "knowledge";
  call.body = std::move(body);
  call.account = gateway_.ledger().open_free("knowledge", name_space);
  const auto answer = std::make_shared<EmbeddingAnswer>();
  const auto handle = gateway_.start(std::move(call), answer);
  pollfd watched[] = {{answer->done.fd(), POLLIN, 0}, {cancel_.fd(), POLLIN, 0}};
  ::poll(watched, 2, static_cast<int>(timeout.count()));
  if (!answer->done.cancelled()) {
    if (handle) handle->cancel();
    return Error(Code::ModelUnavailable, model_ + " did not answer in time");
  }
  if (answer->status != 200)
    return Error(Code::ModelUnavailable, model_ + ": " + single_line(answer->body, 400));
  return answer->body;
}

Result<std::vector<std::string>> Embedder::embed(const std::string& name_space,
                                                 const std::vector<std::string>& texts,
                                                 std::chrono::milliseconds timeout) {
  std::vector<std::string> vectors(texts.size());
  std::map<std::string, std::vector<std::size_t>> missing;  // places by text
  const auto key_of = [&name_space](const std::string& text) { return sha256_hex(name_space + "\n" + text); };
  std::unique_lock lock(mutex_);
  for (std::size_t i = 0; i < texts.size(); ++i) {
    const std::string text = texts[i].empty() ? "." : clean_text(texts[i], kEmbeddedBytes);
    if (const auto cached = cache_.find(key_of(text)); cached != cache_.end()) {
      vectors[i] = cached->second;
    } else {
      missing[text].push_back(i);
    }
  }
  lock.unlock();
  if (missing.empty()) return vectors;
  Value input;
  for (const auto& [text, places] : missing) input.push(text);
  EZ_ASSIGN(const std::string body,
            ask(name_space, to_json(Value::Map{{"model", model_}, {"input", input}}), timeout));
  EZ_ASSIGN(const auto made, vectors_in(body, missing.size()));
  lock.lock();
  auto next = made.begin();
  for (const auto& [text, places] : missing) {
    for (const std::size_t place : places) vectors[place] = *next;
    if (cache_.emplace(key_of(text), *next++).second) cached_.push_back(key_of(text));
  }
  for (; cached_.size() > kCachedVectors; cached_.pop_front()) cache_.erase(cached_.front());
  return vectors;
}

}  // namespace ez::knowledge
