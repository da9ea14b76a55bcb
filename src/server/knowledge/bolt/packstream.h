// Messages of Bolt in PackStream, version 1.
#pragma once

#include "base/result.h"
#include "base/value.h"

namespace ez::knowledge::bolt {

struct Message {
  enum Tag : std::uint8_t {
    kHello = 0x01,
    kRun = 0x10,
    kBegin = 0x11,
    kCommit = 0x12,
    kDiscard = 0x2F,
    kPull = 0x3F,
    kRoute = 0x66,
    kLogon = 0x6A,
    kSuccess = 0x70,
    kRecord = 0x71,
    kFailure = 0x7F,
  };
  Tag tag = kSuccess;
  Value::List fields{};
};

[[nodiscard]] std::string pack(const Message& message);
// Structures become maps: a node {labels, properties} without its vector, a relation {type, properties},
// others with the names that Bolt gives their fields. Bytes become base64. Errors: SERVER_UNREACHABLE.
[[nodiscard]] Result<Message> unpack(std::string_view bytes);

}  // namespace ez::knowledge::bolt
