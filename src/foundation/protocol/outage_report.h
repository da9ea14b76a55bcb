// POST /v1/work/outage: a running attempt waits for trouble outside its work, or has stopped waiting.
// GET /v1/usage/outage answers in the same form.
#pragma once

#include "base/ids.h"
#include "base/outage.h"
#include "base/result.h"

namespace ez::protocol {

struct OutageReport {
  Fence fence;
  Outage outage;               // none: it is over
  std::int64_t waited_ms = 0;  // in a row
  bool can_leave = false;      // another attempt would go on with its session and files
};

// The member `outage` of a message.
template <typename Io, typename Message>
void describe_outage(Io& io, Message& outage) {
  io.object("outage", static_cast<bool>(outage), [&](auto& inner) {
    inner.need_choice("cause", outage.cause, kOutageCauses);
    inner.prose("message", outage.message, kMaxOutageMessageBytes);
    inner.time("reset_at", outage.reset_ms);
    inner.prose("model", outage.model, kMaxOutageMessageBytes);
    inner.flag("costly", outage.costly);
  });
}

// Errors: JSON_INVALID, REQUEST_INVALID with the field.
[[nodiscard]] Result<OutageReport> parse_outage_report(std::string_view json);
[[nodiscard]] std::string to_json(const OutageReport& report);

}  // namespace ez::protocol
