#include "observability/export/otlp_writer.h"

#include <bit>
#include "base/json.h"

namespace ez::observability {
namespace {

void append_varint(std::string& out, std::uint64_t value) {
  for (; value >= 0x80; value >>= 7) out.push_back(static_cast<char>(value | 0x80));
  out.push_back(static_cast<char>(value));
}

void append_word(std::string& out, std::uint64_t value, std::endian order) {
  if (order != std::endian::native) value = __builtin_bswap64(value);
  out.append(reinterpret_cast<const char*>(&value), sizeof value);
}

}  // namespace

void OtlpWriter::key(Field field, Wire wire) {
  if (!json_) return out_.push_back(static_cast<char>(field.number << 3 | wire));
  if (out_.back() != '{' && out_.back() != '[') out_.push_back(',');
  if (!field.name.empty()) out_.append("\"").append(field.name).append("\":");
}

void OtlpWriter::begin(Field field) {
  key(field, kBytes);
  if (!json_) open_.push_back(out_.size());
  out_.push_back(json_ ? '{' : '\0');
}

void OtlpWriter::end() {
  if (json_) return out_.push_back('}');
  const std::size_t at = open_.back();
  open_.pop_back();
  const std::size_t size = out_.size() - at - 1;
  out_[at] = static_cast<char>(size);
  if (size < 0x80) return;
  std::string length;
  append_varint(length, size);
  out_.replace(at, 1, length);
}

void OtlpWriter::begin_list(std::string_view name) {
  if (!json_) return;
  key({0, name}, kBytes);
  out_.push_back('[');
}

void OtlpWriter::end_list() {
  if (json_) out_.push_back(']');
}

void OtlpWriter::text(Field field, std::string_view value) {
  key(field, kBytes);
  if (json_) return append_json_string(out_, value);
  append_varint(out_, value.size());
  out_.append(value);
}

void OtlpWriter::flag(Field field, bool value) {
  if (!json_) return integer(field, value ? 1 : 0);
  key(field, kVarint);
  out_.append(value ? "true" : "false");
}

void OtlpWriter::choice(Field field, int value) {
  if (!json_) return integer(field, value);
  key(field, kVarint);
  out_.append(std::to_string(value));
}

void OtlpWriter::integer(Field field, std::int64_t value) {
  if (json_) return text(field, std::to_string(value));
  key(field, kVarint);
  append_varint(out_, static_cast<std::uint64_t>(value));
}

void OtlpWriter::fixed(Field field, std::uint64_t value) {
  if (json_) return text(field, std::to_string(value));
  key(field, kFixed64);
  append_word(out_, value, std::endian::little);
}

void OtlpWriter::real(Field field, double value) {
  if (!json_) return fixed(field, std::bit_cast<std::uint64_t>(value));
  key(field, kFixed64);
  append_json_double(out_, value);
}

void OtlpWriter::span_id(Field field, std::uint64_t id) {
  if (json_) return text(field, span_id_text(id));
  key(field, kBytes);
  out_.push_back(8);
  append_word(out_, id, std::endian::big);
}

void OtlpWriter::trace_id(Field field, TraceId id) {
  if (json_) return text(field, trace_id_text(id));
  key(field, kBytes);
  out_.push_back(16);
  append_word(out_, id.high, std::endian::big);
  append_word(out_, id.low, std::endian::big);
}

std::string OtlpWriter::take() {
  if (json_) out_.push_back('}');
  return std::move(out_);
}

}  // namespace ez::observability
