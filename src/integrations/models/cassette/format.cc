// The lines of a cassette file.
#include <algorithm>
#include <array>

#include "base/base64.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/utf8.h"
#include "models/cassette/codec.h"

namespace ez::models {

namespace {

constexpr std::int64_t kVersion = 1;
constexpr std::size_t kMaxHeaderValue = 200;

// Of an answer's headers only these are kept: none of them tells who called.
constexpr std::array<std::string_view, 3> kKeptHeaders{"content-type", "retry-after", "x-should-retry"};

Error damaged(std::string_view what) { return {Code::CassetteDamaged, std::string(what)}; }

// A chunk is a JSON string; one that is no UTF-8 (a character cut in two) is {"base64": …}.
Value chunk_value(const std::string& chunk) {
  return is_utf8(chunk) ? Value(chunk) : Value::Map{{"base64", to_base64(chunk)}};
}

std::optional<std::string> chunk_of(const Value& value) {
  if (value.is_string()) return value.as_string();
  const Value* encoded = value.find("base64");
  if (encoded == nullptr || !encoded->is_string() || value.as_map().size() != 1) return std::nullopt;
  return from_base64(encoded->as_string());
}

}  // namespace

std::string header_line(const MatchRules& rules) {
  Value out;
  out.set("ez_cassette", kVersion);
  if (!rules.text().is_null()) out.set("match", rules.text());
  return to_json(out) + "\n";
}

Result<MatchRules> parse_header(std::string_view line) {
  const Result<Value> parsed = parse_json(line);
  if (!parsed.ok()) return damaged("line 1: " + parsed.error().message());
  const std::int64_t version = parsed->int_or("ez_cassette", 0);
  if (version != kVersion) {
    return damaged(version > kVersion ? "line 1: a newer ez wrote this cassette"
                                      : "line 1: no header of a cassette");
  }
  for (const auto& [key, value] : parsed->as_map()) {
    if (key != "ez_cassette" && key != "match" && key != "note") {
      return damaged("line 1: the member \"" + key + "\" is not known");
    }
  }
  const Value* rules = parsed->find("match");
  return MatchRules::parse(rules == nullptr ? Value() : *rules);
}

std::string entry_line(const CassetteEntry& entry) {
  const Value request =
      Value::Map{{"method", entry.method}, {"path", entry.path}, {"hash", entry.hash}, {"body", entry.body}};
  Value headers = Value::Map{};
  for (const std::string_view kept : kKeptHeaders) {
    if (const auto value = http::find_header(entry.answer->headers, kept)) {
      headers.set(kept, value->substr(0, kMaxHeaderValue));
    }
  }
  Value::List chunks;
  for (const std::string& chunk : entry.answer->chunks) chunks.push_back(chunk_value(chunk));
  const Value answer = Value::Map{{"status", entry.answer->status},
                                  {"headers", headers},
                                  {"stream", entry.answer->stream},
                                  {"chunks", std::move(chunks)}};
  return to_json(Value::Map{{"request", request}, {"answer", answer}}) + "\n";
}

Result<CassetteEntry> parse_entry(std::string_view line, std::size_t max_bytes) {
  const Result<Value> parsed = parse_json(line, {max_bytes, 80, 4'000'000});
  if (!parsed.ok()) {
    if (parsed.error().code() == Code::PayloadTooLarge) return parsed.error();
    return damaged(parsed.error().message());
  }
  ReadContext context{Code::CassetteDamaged, std::nullopt};
  const FieldPath root;
  Fields fields(context, *parsed, root);
  const Value* request = fields.find_map("request");
  const Value* answer_value = fields.find_map("answer");
  if (request == nullptr || answer_value == nullptr) {
    context.fail(root, "a request and an answer are wanted");
    return *context.error;
  }
  const FieldPath request_path = root.at("request"), answer_path = root.at("answer");
  Fields asked(context, *request, request_path);
  CassetteEntry entry;
  entry.method = asked.need_string("method");
  entry.path = asked.need_string("path");
  entry.hash = asked.need_string("hash");
  if (const Value* body = asked.find("body")) entry.body = *body;
  Fields answer(context, *answer_value, answer_path);
  auto recorded = std::make_shared<RecordedAnswer>();
  recorded->status = static_cast<int>(answer.integer("status", 100, 599).value_or(200));
  recorded->stream = answer.boolean("stream").value_or(false);
  if (const Value* headers = answer.find_map("headers")) {
    for (const auto& [name, value] : headers->as_map()) {
      if (!value.is_string()) {
        context.fail(answer_path.at("headers"), "texts are wanted");
        break;
      }
      recorded->headers.emplace_back(name, value.as_string());
    }
  }
  if (const Value* chunks = answer.need_list("chunks")) {
    for (const Value& chunk : chunks->as_list()) {
      std::optional<std::string> bytes = chunk_of(chunk);
      if (!bytes.has_value()) {
        context.fail(answer_path.at("chunks"), "texts or base64 are wanted");
        break;
      }
      recorded->chunks.push_back(std::move(*bytes));
    }
  }
  if (context.error.has_value()) return *context.error;
  if (request_hash(entry.method, entry.path, entry.body) != entry.hash) {
    return damaged("the request does not match its hash");
  }
  // Older recordings have the images.
  if (Value body = without_image_data(entry.body); body != entry.body) {
    entry.body = std::move(body);
    entry.hash = request_hash(entry.method, entry.path, entry.body);
  }
  entry.answer = std::move(recorded);
  return entry;
}

}  // namespace ez::models
