#include "git/remote/git_wire.h"

#include <charconv>
#include <optional>

#include "git/mirror/bare.h"

namespace ez::agents {
namespace {

constexpr std::size_t kPacketHead = 4;
constexpr std::size_t kMaxPacket = 0xFFFF;
constexpr const char* kFlushPacket = "0000";
constexpr const char* kDelimiterPacket = "0001";
constexpr char kPackBand = 1, kErrorBand = 3;

std::string packet_line(const std::string& text) {
  const std::size_t size = kPacketHead + text.size() + 1;
  std::string out;
  for (const int shift : {12, 8, 4, 0}) out += "0123456789abcdef"[(size >> shift) & 15];
  return out + text + "\n";
}

// Empty for a flush or a delimiter; nothing when `bytes` do not begin with a whole packet.
std::optional<std::string_view> take_packet(std::string_view& bytes) {
  if (bytes.size() < kPacketHead) return std::nullopt;
  std::size_t size = 0;
  const char* end = bytes.data() + kPacketHead;
  if (std::from_chars(bytes.data(), end, size, 16).ptr != end || size > bytes.size()) return std::nullopt;
  if (size < kPacketHead) size = kPacketHead;
  const std::string_view data = bytes.substr(kPacketHead, size - kPacketHead);
  bytes.remove_prefix(size);
  return data;
}

}  // namespace

std::string fetch_request(const std::vector<std::string>& wants, const std::vector<std::string>& haves,
                          const std::vector<std::string>& shallow) {
  std::string out = packet_line("command=fetch") +
                    packet_line("object-format=" + object_format(wants.front())) + kDelimiterPacket;
  for (const char* option : {"thin-pack", "ofs-delta", "no-progress"}) out += packet_line(option);
  for (const std::string& id : shallow) out += packet_line("shallow " + id);
  for (const std::string& id : wants) out += packet_line("want " + id);
  for (const std::string& id : haves) out += packet_line("have " + id);
  return out + packet_line("done") + kFlushPacket;
}

Result<std::string> FetchAnswer::take(std::string_view piece) {
  pending_ += piece;
  std::string pack;
  std::string_view rest = pending_;
  while (const auto packet = take_packet(rest)) {
    const bool in_band = packet->starts_with(kErrorBand);
    if (in_band || packet->starts_with("ERR "))
      return Error(Code::GitFailed,
                   "the server's git says: " + std::string(packet->substr(in_band ? 1 : 4, 600)));
    if (in_pack_ && packet->starts_with(kPackBand)) pack += packet->substr(1);
    in_pack_ = in_pack_ || *packet == "packfile\n";
  }
  if (rest.size() > kMaxPacket) return Error(Code::GitFailed, "the server does not speak git's protocol");
  pending_.erase(0, pending_.size() - rest.size());
  return pack;
}

std::string push_commands(const std::vector<RefUpdate>& updates) {
  std::string out;
  for (const RefUpdate& update : updates) {
    std::string line = update.before.empty() ? std::string(update.after.size(), '0') : update.before;
    line += " " + update.after + " " + update.ref;
    if (out.empty()) line += '\0' + (" report-status atomic object-format=" + object_format(update.after));
    out += packet_line(line);
  }
  return out + kFlushPacket;
}

Result<std::vector<RefUpdate>> read_push_commands(std::string_view bytes, std::size_t* length) {
  const std::size_t all = bytes.size();
  const Error wrong(Code::RequestInvalid, "the body does not begin with commands of git that set references");
  const auto is_zero = [](const std::string& id) { return id.find_first_not_of('0') == std::string::npos; };
  std::vector<RefUpdate> updates;
  while (!bytes.starts_with(kFlushPacket)) {
    const auto packet = take_packet(bytes);
    if (!packet || updates.size() == kMaxRefUpdates) return wrong;
    std::string line(packet->substr(0, packet->find('\0')));
    if (line.ends_with('\n')) line.pop_back();
    const std::size_t digits = line.find(' ');
    if (digits == std::string::npos || line.find(' ', digits + 1) != 2 * digits + 1) return wrong;
    RefUpdate update{line.substr(2 * digits + 2), line.substr(0, digits), line.substr(digits + 1, digits)};
    if (!is_object_id(update.before) || !is_object_id(update.after) || is_zero(update.after)) return wrong;
    if (is_zero(update.before)) update.before.clear();
    updates.push_back(std::move(update));
  }
  if (updates.empty()) return wrong;
  if (length != nullptr) *length = all - bytes.size() + kPacketHead;
  return updates;
}

std::string push_report(const std::string& ref) {
  return packet_line("unpack ok") + packet_line("ok " + ref) + kFlushPacket;
}

Status read_push_report(std::string_view bytes) {
  bool taken = false;
  while (const auto packet = take_packet(bytes)) {
    if (packet->empty() && taken) return {};
    taken = packet->starts_with("ok ");
    if (!taken && *packet != "unpack ok\n")
      return Error(Code::GitFailed,
                   "the push was refused: " + std::string(packet->substr(0, packet->find('\n'))));
  }
  return Error(Code::GitFailed, "the report of the push is cut off");
}

}  // namespace ez::agents
