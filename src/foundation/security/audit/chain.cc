#include "security/audit/chain.h"

#include <charconv>

#include "base/base64.h"
#include "base/clock.h"
#include "base/json.h"
#include "base/json_text.h"
#include "base/rfc3339.h"
#include "base/sha256.h"

namespace ez::security {
namespace {

constexpr std::string_view kRecordStart = "{\"seq\":";
constexpr std::string_view kHashStart = ",\"hash\":\"";
constexpr std::string_view kSignatureStart = ",\"signature\":\"";
constexpr std::string_view kLineClose = "\"}";
constexpr std::size_t kHashDigits = 64;
constexpr std::size_t kMaxFieldBytes = 512;

// Removes the number that `text` starts with.
std::optional<std::uint64_t> take_seq(std::string_view& text) {
  std::uint64_t seq = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), seq);
  if (error != std::errc() || text.front() == '0') return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return seq;
}

std::string seal_name(SealKind kind) { return kind == SealKind::kHead ? "head" : "checkpoint"; }

}  // namespace

std::string link_text(const ChainLink& link) { return std::to_string(link.seq) + ":" + link.hash; }

std::optional<ChainLink> parse_link(std::string_view text) {
  const auto seq = take_seq(text);
  if (!seq || !text.starts_with(':') || !is_sha256_hex(text.substr(1))) return std::nullopt;
  return ChainLink{*seq, std::string(text.substr(1))};
}

std::string record_fields(const AuditEvent& event, std::int64_t at_ms, std::string_view member) {
  std::string out;
  out.reserve(512);
  const auto cut = [](std::string_view text) { return text.substr(0, kMaxFieldBytes); };
  JsonText json(out);
  json.begin('{').key("at").text(format_time(at_ms));
  json.key("principal").text(cut(event.principal)).key("action").text(cut(event.action));
  json.key("resource").text(cut(event.resource)).key("namespace").text(cut(event.name_space));
  json.key("decision").text(event.allowed ? "allow" : "deny").key("reason").text(cut(event.reason));
  json.key("address").text(cut(event.address)).key("request_id").text(cut(event.request_id));
  if (!member.empty()) json.key("member").text(member);
  json.end('}');
  out.front() = ',';  // they stand inside of the record's object
  out.pop_back();
  if (!event.details.is_map()) return out;
  out += ",\"details\":";
  const std::size_t begin = out.size();
  JsonText(out).value(event.details);
  if (out.size() > kMaxAuditLineBytes / 2)
    out = out.substr(0, begin) + "{\"sha256\":\"" + sha256_hex(std::string_view(out).substr(begin)) + "\"}";
  return out;
}

ChainLink next_link(const ChainLink& last, std::string_view fields) {
  std::string hashed;
  hashed.reserve(fields.size() + 128);
  hashed.append(last.hash).append(kRecordStart).append(std::to_string(last.seq + 1)).append(fields);
  return {last.seq + 1, sha256_hex(hashed)};
}

std::string record_line(const ChainLink& link, std::string_view fields) {
  std::string line;
  line.reserve(fields.size() + 128);
  line.append(kRecordStart).append(std::to_string(link.seq)).append(fields);
  line.append(kHashStart).append(link.hash).append(kLineClose).push_back('\n');
  return line;
}

std::optional<RecordLine> parse_record_line(std::string_view line) {
  constexpr std::size_t kEndBytes = kHashStart.size() + kHashDigits + kLineClose.size();
  if (!line.starts_with(kRecordStart) || !line.ends_with(kLineClose)) return std::nullopt;
  line.remove_prefix(kRecordStart.size());
  const auto seq = take_seq(line);
  if (!seq || line.size() < kEndBytes) return std::nullopt;
  const std::string_view end = line.substr(line.size() - kEndBytes);
  const std::string_view hash = end.substr(kHashStart.size(), kHashDigits);
  if (!end.starts_with(kHashStart) || !is_sha256_hex(hash)) return std::nullopt;
  return RecordLine{*seq, line.substr(0, line.size() - kEndBytes), hash};
}

std::int64_t RecordLine::at_ms() const {
  constexpr std::string_view kBeforeTime = ",\"at\":\"";
  if (!fields.starts_with(kBeforeTime)) return 0;
  const std::string_view time = fields.substr(kBeforeTime.size());
  return parse_rfc3339(time.substr(0, time.find('"'))).value_or(0);
}

std::string seal_line(const Seal& seal, const Key& key) {
  std::string line = "{\"" + seal_name(seal.kind) + "\":" + std::to_string(seal.link.seq) +
                     ",\"first\":" + std::to_string(seal.first) + ",\"at\":\"" + format_time(seal.at_ms) +
                     "\",\"hash\":";
  append_json_string(line, seal.link.hash);
  const std::string signature = to_base64(key.sign(SignatureAlgorithm::kEdDsa, line).value());
  line.append(kSignatureStart).append(signature).append(kLineClose).push_back('\n');
  return line;
}

std::optional<Seal> parse_seal_line(std::string_view line) {
  const Result<Value> read = parse_json(line);
  if (!read.ok()) return std::nullopt;
  const SealKind kind = read->find("head") == nullptr ? SealKind::kCheckpoint : SealKind::kHead;
  const std::int64_t seq = read->int_or(seal_name(kind), -1);
  const std::int64_t first = read->int_or("first", 0);
  const auto at_ms = parse_rfc3339(read->string_or("at", ""));
  const std::string hash(read->string_or("hash", ""));
  if (seq < 0 || first < 1 || !at_ms || !is_sha256_hex(hash)) return std::nullopt;
  return Seal{kind, {static_cast<std::uint64_t>(seq), hash}, static_cast<std::uint64_t>(first), *at_ms};
}

bool is_signed_by(std::string_view line, const Key& key) {
  if (!line.ends_with(kLineClose)) return false;
  line.remove_suffix(kLineClose.size());
  const std::size_t at = line.rfind(kSignatureStart);
  if (at == std::string_view::npos) return false;
  const auto signature = from_base64(line.substr(at + kSignatureStart.size()));
  return signature && key.verify(SignatureAlgorithm::kEdDsa, line.substr(0, at), *signature);
}

std::optional<Seal> signed_seal(std::string_view line, SealKind kind, const Key& key) {
  const auto seal = parse_seal_line(line);
  return seal && seal->kind == kind && is_signed_by(line, key) ? seal : std::nullopt;
}

}  // namespace ez::security
