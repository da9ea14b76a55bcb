#include "knowledge/bolt/packstream.h"

#include <array>
#include <bit>

#include "base/base64.h"

namespace ez::knowledge::bolt {
namespace {

constexpr int kMaxPackedDepth = 56;

void put_marked(std::string& out, std::uint64_t marker, std::uint64_t number = 0, int bytes = 0) {
  out += static_cast<char>(marker);
  while (bytes-- > 0) out += static_cast<char>(number >> (8 * bytes));
}

void put_size(std::string& out, unsigned tiny, unsigned sized, std::size_t size) {
  if (size < 16) return put_marked(out, tiny + size);
  const unsigned step = (size > 0xFF ? 1 : 0) + (size > 0xFFFF ? 1 : 0);
  put_marked(out, sized + step, size, 1 << step);
}

void put_integer(std::string& out, std::int64_t number) {
  const auto bits = static_cast<std::uint64_t>(number);
  if (number >= -16 && number <= 127) return put_marked(out, bits);
  const std::uint64_t size = number < 0 ? ~bits : bits;
  const unsigned step = (size > INT8_MAX ? 1 : 0) + (size > INT16_MAX ? 1 : 0) + (size > INT32_MAX ? 1 : 0);
  put_marked(out, 0xC8 + step, bits, 1 << step);
}

void put_value(std::string& out, const Value& value) {
  switch (value.kind()) {
    case Value::Kind::kNull:
      return put_marked(out, 0xC0);
    case Value::Kind::kBool:
      return put_marked(out, value.as_bool() ? 0xC3 : 0xC2);
    case Value::Kind::kInt:
      return put_integer(out, value.as_int());
    case Value::Kind::kDouble:
      return put_marked(out, 0xC1, std::bit_cast<std::uint64_t>(value.as_double()), 8);
    case Value::Kind::kString:
      put_size(out, 0x80, 0xD0, value.as_string().size());
      out += value.as_string();
      return;
    case Value::Kind::kList:
      put_size(out, 0x90, 0xD4, value.as_list().size());
      for (const Value& item : value.as_list()) put_value(out, item);
      return;
    case Value::Kind::kMap:
      put_size(out, 0xA0, 0xD8, value.as_map().size());
      for (const auto& [key, item] : value.as_map()) {
        put_value(out, key);
        put_value(out, item);
      }
  }
}

struct StructureShape {
  char tag;
  std::array<std::string_view, 5> fields;  // those without a name are left out
};
constexpr StructureShape kStructureShapes[] = {{'N', {"", "labels", "properties"}},
                                               {'R', {"", "", "", "type", "properties"}},
                                               {'r', {"", "type", "properties"}},
                                               {'P', {"nodes", "rels", "indices"}},
                                               {'D', {"days"}},
                                               {'T', {"nanoseconds", "tz_offset_seconds"}},
                                               {'t', {"nanoseconds"}},
                                               {'I', {"seconds", "nanoseconds", "tz_offset_seconds"}},
                                               {'i', {"seconds", "nanoseconds", "tz_id"}},
                                               {'d', {"seconds", "nanoseconds"}},
                                               {'E', {"months", "days", "seconds", "nanoseconds"}},
                                               {'X', {"srid", "x", "y"}},
                                               {'Y', {"srid", "x", "y", "z"}}};

class Unpacker {
 public:
  explicit Unpacker(std::string_view bytes) : rest_(bytes) {}

  Result<Message> message() {
    const std::uint64_t marker = number(1);
    Message out{static_cast<Message::Tag>(number(1)), list(marker & 0xF, 0)};
    if (broken_ || marker >> 4 != 0xB || !rest_.empty())
      return Error(Code::ServerUnreachable, "its answer is not PackStream");
    return out;
  }

 private:
  std::string_view bytes(std::size_t count) {
    broken_ = broken_ || count > rest_.size();
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::uint64_t number(std::size_t size) {
    std::uint64_t out = 0;
    for (const char byte : bytes(size)) out = out << 8 | static_cast<unsigned char>(byte);
    return out;
  }

  Value::List list(std::size_t count, int depth) {
    broken_ = broken_ || depth > kMaxPackedDepth;
    Value::List items;
    while (!broken_ && items.size() < count) items.push_back(value(depth + 1));
    return items;
  }

  Value map(std::size_t count, int depth) {
    const Value::List items = list(2 * count, depth);
    Value::Map members;
    for (std::size_t i = 0; i < items.size() && !broken_; i += 2) {
      broken_ = !items[i].is_string();
      if (!broken_) members.emplace_back(items[i].as_string(), items[i + 1]);
    }
    return members;
  }

  Value structure(std::size_t count, int depth) {
    const auto tag = static_cast<char>(number(1));
    Value::List fields = list(count, depth);
    if (tag == 'N' && fields.size() > 2 && fields[2].is_map()) {
      Value::Map properties = fields[2].as_map();
      std::erase_if(properties, [](const auto& member) { return member.first == "vector"; });
      fields[2] = std::move(properties);
    }
    Value out;
    for (const StructureShape& shape : kStructureShapes) {
      for (std::size_t i = 0; shape.tag == tag && i < fields.size() && i < shape.fields.size(); ++i) {
        if (!shape.fields[i].empty()) out.set(shape.fields[i], fields[i]);
      }
    }
    broken_ = broken_ || out.is_null();
    return out;
  }

  Value value(int depth) {
    const std::uint64_t marker = number(1);
    if (marker < 0x80 || marker >= 0xF0) return int{static_cast<std::int8_t>(marker)};
    if (marker < 0x90) return bytes(marker & 0xF);
    if (marker < 0xA0) return list(marker & 0xF, depth);
    if (marker < 0xB0) return map(marker & 0xF, depth);
    if (marker < 0xC0) return structure(marker & 0xF, depth);
    if (marker == 0xC0) return {};
    if (marker == 0xC1) return std::bit_cast<double>(number(8));
    if (marker <= 0xC3) return marker == 0xC3;
    const std::size_t width = std::size_t{1} << (marker & 3);
    const std::uint64_t family = marker & 0xFC;
    const std::uint64_t read = number(width);
    if (family == 0xC8) return static_cast<std::int64_t>(read << (64 - 8 * width)) >> (64 - 8 * width);
    broken_ = broken_ || width == 8 || family < 0xCC || family > 0xD8;
    if (family == 0xCC) return to_base64(bytes(read));
    if (family == 0xD0) return bytes(read);
    return family == 0xD4 ? Value(list(read, depth)) : map(read, depth);
  }

  std::string_view rest_;
  bool broken_ = false;
};

}  // namespace

std::string pack(const Message& message) {
  std::string out;
  put_marked(out, 0xB0 + message.fields.size(), message.tag, 1);
  for (const Value& field : message.fields) put_value(out, field);
  return out;
}

Result<Message> unpack(std::string_view bytes) { return Unpacker(bytes).message(); }

}  // namespace ez::knowledge::bolt
