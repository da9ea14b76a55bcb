#include "base/trace_context.h"

#include <array>
#include <charconv>
#include <cstring>

#include "base/random.h"

namespace ez {

namespace {

// Sixteen digits from `at` on.
void put_hex_id(char* at, std::uint64_t id) {
  static constexpr auto kPairs = [] {
    constexpr std::string_view kDigits = "0123456789abcdef";
    std::array<std::array<char, 2>, 256> pairs{};
    for (std::size_t byte = 0; byte < pairs.size(); ++byte)
      pairs[byte] = {kDigits[byte >> 4], kDigits[byte & 15]};
    return pairs;
  }();
  for (std::size_t byte = 8; byte-- > 0; id >>= 8) std::memcpy(at + 2 * byte, kPairs[id & 255].data(), 2);
}

}  // namespace

std::string span_id_text(std::uint64_t id) {
  std::string out(16, '0');
  put_hex_id(out.data(), id);
  return out;
}

std::string trace_id_text(TraceId id) { return span_id_text(id.high) + span_id_text(id.low); }

std::uint64_t parse_span_id(std::string_view text) {
  std::uint64_t id = 0;
  const char* end = text.data() + text.size();
  return text.size() == 16 && std::from_chars(text.data(), end, id, 16).ptr == end ? id : 0;
}

TraceId parse_trace_id(std::string_view text) {
  if (text.size() != 32 || text.find_first_not_of("0123456789abcdefABCDEF") != text.npos) return {};
  return {parse_span_id(text.substr(0, 16)), parse_span_id(text.substr(16))};
}

std::string traceparent_text(const TraceContext& context) {
  std::string out = "00-00000000000000000000000000000000-0000000000000000-00";
  put_hex_id(&out[3], context.trace.high);
  put_hex_id(&out[19], context.trace.low);
  put_hex_id(&out[36], context.span);
  if (context.sampled) out.back() = '1';
  return out;
}

std::optional<TraceContext> parse_traceparent(std::string_view text) {
  constexpr std::size_t kLength = 55;
  constexpr std::string_view kDigits = "0123456789abcdef";
  if (text.size() < kLength || text.starts_with("ff")) return std::nullopt;
  // Later versions may add fields.
  if (text.size() > kLength && (text.starts_with("00") || text[kLength] != '-')) return std::nullopt;
  for (std::size_t i = 0; i < kLength; ++i) {
    const bool dash = i == 2 || i == 35 || i == 52;
    if (dash ? text[i] != '-' : kDigits.find(text[i]) == kDigits.npos) return std::nullopt;
  }
  const TraceContext context{parse_trace_id(text.substr(3, 32)), parse_span_id(text.substr(36, 16)),
                             kDigits.find(text[54]) % 2 == 1};
  if (!context.trace.valid() || context.span == 0) return std::nullopt;
  return context;
}

std::uint64_t derive_id(std::uint64_t parent, std::string_view name, std::uint64_t number) {
  std::uint64_t hash = SeededRandom(parent).next();
  for (const char c : name) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;  // FNV-1a
  const std::uint64_t id = SeededRandom(SeededRandom(hash).next() ^ number).next();
  return id == 0 ? 1 : id;
}

}  // namespace ez
