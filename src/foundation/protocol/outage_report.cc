#include "protocol/outage_report.h"

#include "protocol/json_reader.h"
#include "protocol/json_writer.h"
#include "protocol/limits.h"

namespace ez::protocol {

template <typename Io, Is<OutageReport> Message>
void describe(Io& io, Message& report) {
  constexpr std::int64_t kMaxWaitedMs = 366LL * 24 * 3'600'000;
  io.need_number("fence", report.fence.value, 1, kMaxFence);
  describe_outage(io, report.outage);
  io.number("waited_ms", report.waited_ms, 0, kMaxWaitedMs, Unset::kLeftOut);
  io.flag("can_leave", report.can_leave, Unset::kLeftOut);
}

Result<OutageReport> parse_outage_report(std::string_view json) {
  EZ_ASSIGN(const JsonDocument document, JsonDocument::read(json, {}));
  return read_message<OutageReport>(document.root());
}

std::string to_json(const OutageReport& report) {
  std::string out;
  append_message(out, report);
  return out;
}

}  // namespace ez::protocol
