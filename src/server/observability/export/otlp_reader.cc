// Protobuf is first brought into the shape of the JSON encoding, so that one reader serves both.
#include "observability/export/otlp_reader.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <span>
#include "base/json.h"
#include "base/value_members.h"

namespace ez::observability {
namespace {

constexpr std::size_t kMaxWireFields = 2'000'000;

struct WireField {
  enum Type : std::uint8_t { kText, kId, kInteger, kFlag, kReal, kMessage, kMessages };
  std::uint64_t number;
  std::string_view name;
  Type type;
  const WireField* fields = nullptr;
  std::size_t count = 0;
};

constexpr WireField wire_message(std::uint64_t number, std::string_view name, WireField::Type type,
                                 std::span<const WireField> fields) {
  return {number, name, type, fields.data(), fields.size()};
}

constexpr WireField kAnyValue[] = {{1, "stringValue", WireField::kText},
                                   {2, "boolValue", WireField::kFlag},
                                   {3, "intValue", WireField::kInteger},
                                   {4, "doubleValue", WireField::kReal}};
constexpr WireField kKeyValue[] = {{1, "key", WireField::kText},
                                   wire_message(2, "value", WireField::kMessage, kAnyValue)};
constexpr WireField kSpanStatus[] = {{2, "message", WireField::kText}, {3, "code", WireField::kInteger}};
constexpr WireField kSpanFields[] = {{2, "spanId", WireField::kId},
                                     {4, "parentSpanId", WireField::kId},
                                     {5, "name", WireField::kText},
                                     {6, "kind", WireField::kInteger},
                                     {7, "startTimeUnixNano", WireField::kInteger},
                                     {8, "endTimeUnixNano", WireField::kInteger},
                                     wire_message(9, "attributes", WireField::kMessages, kKeyValue),
                                     wire_message(15, "status", WireField::kMessage, kSpanStatus)};
constexpr WireField kScopeSpans[] = {wire_message(2, "spans", WireField::kMessages, kSpanFields)};
constexpr WireField kResourceSpans[] = {wire_message(2, "scopeSpans", WireField::kMessages, kScopeSpans)};
constexpr WireField kTraceRequest[] = {
    wire_message(1, "resourceSpans", WireField::kMessages, kResourceSpans)};
constexpr WireField kPartialSuccess[] = {{1, "rejectedSpans", WireField::kInteger}};
constexpr WireField kExportAnswer[] = {
    wire_message(1, "partialSuccess", WireField::kMessage, kPartialSuccess)};

class WireReader {
 public:
  Value message(std::string_view bytes, std::span<const WireField> fields) {
    Value out(Value::Map{});
    Value::List items;  // no message here has two lists
    std::string_view list_name;
    while (!bytes.empty() && !failed_) {
      const std::uint64_t key = varint(bytes);
      const Payload content = payload(key & 7, bytes);
      failed_ = failed_ || key < 8 || ++fields_ > kMaxWireFields;
      const auto field = std::ranges::find(fields, key >> 3, &WireField::number);
      if (field == fields.end()) continue;
      if (field->type == WireField::kMessages) {
        list_name = field->name;
        items.push_back(value(*field, content));
      } else {
        out.set(field->name, value(*field, content));
      }
    }
    if (!items.empty()) out.set(list_name, std::move(items));
    return out;
  }
  [[nodiscard]] bool failed() const { return failed_; }

 private:
  struct Payload {
    std::uint64_t number = 0;  // of up to 8 bytes: those, the first one lowest
    std::string_view bytes;
  };

  std::uint64_t varint(std::string_view& bytes) {
    std::uint64_t number = 0;
    for (int shift = 0; shift < 64 && !bytes.empty(); shift += 7) {
      const auto byte = static_cast<unsigned char>(bytes[0]);
      bytes.remove_prefix(1);
      number |= std::uint64_t{byte & 0x7FU} << shift;
      if (byte < 0x80) return number;
    }
    failed_ = true;
    return 0;
  }

  Payload payload(std::uint64_t wire, std::string_view& bytes) {
    if (wire == 0) return {varint(bytes), {}};
    const std::uint64_t size = wire == 1 ? 8 : wire == 5 ? 4 : wire == 2 ? varint(bytes) : UINT64_MAX;
    failed_ = failed_ || size > bytes.size();
    if (failed_) return {};
    Payload out{0, bytes.substr(0, size)};
    for (std::size_t i = 0; size <= 8 && i < size; ++i)
      out.number |= std::uint64_t{static_cast<unsigned char>(bytes[i])} << (8 * i);
    bytes.remove_prefix(size);
    return out;
  }

  Value value(const WireField& field, const Payload& content) {
    switch (field.type) {
      case WireField::kText:
        return content.bytes;
      case WireField::kId:
        return span_id_text(__builtin_bswap64(content.number));
      case WireField::kInteger:
        return static_cast<std::int64_t>(content.number);
      case WireField::kFlag:
        return content.number != 0;
      case WireField::kReal:
        return std::bit_cast<double>(content.number);
      default:
        return message(content.bytes, {field.fields, field.count});
    }
  }

  bool failed_ = false;
  std::size_t fields_ = 0;
};

Result<Value> otlp_document(Encoding encoding, std::string_view body, std::span<const WireField> fields) {
  WireReader reader;
  Result<Value> read = encoding == Encoding::kJson && !body.empty()
                           ? parse_json(body)
                           : Result<Value>(reader.message(body, fields));
  if (reader.failed() || (read.ok() && !read->is_map()))
    return Error(Code::RequestInvalid, "the body is no message of OTLP");
  return read;
}

// JSON has them as texts or as numbers.
std::int64_t otlp_integer(const Value& message, std::string_view key) {
  std::int64_t number = message.int_or(key, 0);
  const std::string_view text = message.string_or(key, "");
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

Span otlp_span(const Value& given) {
  Span span;
  span.id = parse_span_id(given.string_or("spanId", ""));
  span.parent = parse_span_id(given.string_or("parentSpanId", ""));
  span.name = given.string_or("name", "");
  span.kind = static_cast<SpanKind>(std::clamp<std::int64_t>(given.int_or("kind", 1), 1, 5));
  span.start_us = otlp_integer(given, "startTimeUnixNano") / 1000;
  span.end_us = std::max(span.start_us, otlp_integer(given, "endTimeUnixNano") / 1000);
  if (const Value* status = given.find("status"); status != nullptr && status->int_or("code", 0) == 2) {
    const std::string_view message = status->string_or("message", "");
    span.error = message.empty() ? "error" : message;
  }
  for (const Value& attribute : list_at(given, "attributes")) {
    const std::string_view key = attribute.string_or("key", "");
    const Value* any = attribute.find("value");
    if (any == nullptr || !any->is_map() || any->as_map().size() != 1 || key == "error.type") continue;
    const auto& [type, value] = any->as_map()[0];
    if (value.is_map() || value.is_list() || type == "bytesValue") continue;
    span.add(key, type == "intValue" ? Value(otlp_integer(*any, type)) : value);
  }
  return span;
}

}  // namespace

Result<std::vector<Span>> read_otlp_spans(Encoding encoding, std::string_view body) {
  EZ_ASSIGN(const Value request, otlp_document(encoding, body, kTraceRequest));
  std::vector<Span> out;
  for (const Value& resource : list_at(request, "resourceSpans")) {
    for (const Value& scope : list_at(resource, "scopeSpans")) {
      for (const Value& span : list_at(scope, "spans")) {
        out.push_back(otlp_span(span));
        if (out.back().id == 0) return Error(Code::RequestInvalid, "spanId: must be 8 bytes, not all zero");
      }
    }
  }
  return out;
}

Result<std::uint64_t> read_otlp_answer(Encoding encoding, std::string_view body) {
  EZ_ASSIGN(const Value answer, otlp_document(encoding, body, kExportAnswer));
  std::int64_t rejected = 0;
  if (const Value* partial = answer.find("partialSuccess")) {
    for (const char* key : {"rejectedSpans", "rejectedLogRecords", "rejectedDataPoints"})
      rejected = std::max(rejected, otlp_integer(*partial, key));
  }
  return static_cast<std::uint64_t>(rejected);
}

}  // namespace ez::observability
