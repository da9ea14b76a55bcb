#include "workplace/job/secret_mask.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "base/file_io.h"
#include "base/json.h"
#include "workplace/job/secret_forms.h"

namespace ez::agents {
namespace {

constexpr std::size_t kShortestWrappedLine = 60;
constexpr std::size_t kScanPiece = 256 * 1024;

constexpr std::array<bool, 256> kIsBase64Digit = [] {
  std::array<bool, 256> table{};
  for (const char c : std::string_view("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/-_"))
    table[static_cast<unsigned char>(c)] = true;
  return table;
}();

Status write_masked(int file, std::string_view bytes) {
  return write_all(file, bytes, "a file without secrets");
}

}  // namespace

SecretMask::SecretMask(const std::vector<std::string>& values) : nodes_(1) {
  for (const std::string& each : values) {
    for (const std::string& form : secret_forms(each)) add(form);
  }
  link_suffixes();
}

void SecretMask::add(std::string_view form) {
  std::uint32_t node = 0;
  for (const char byte : form) {
    std::uint32_t next = child(node, byte);
    if (next == 0) {
      next = static_cast<std::uint32_t>(nodes_.size());
      nodes_.push_back({.sibling = nodes_[node].child, .depth = nodes_[node].depth + 1, .byte = byte});
      nodes_[node].child = next;
      if (node == 0) of_root_[static_cast<unsigned char>(byte)] = next;
    }
    node = next;
  }
  nodes_[node].match = nodes_[node].depth;
}

void SecretMask::link_suffixes() {
  for (std::deque<std::uint32_t> queue{0}; !queue.empty(); queue.pop_front()) {
    const std::uint32_t parent = queue.front();
    for (std::uint32_t at = nodes_[parent].child; at != 0; at = nodes_[at].sibling) {
      Node& node = nodes_[at];
      if (parent != 0) node.suffix = step(nodes_[parent].suffix, node.byte);
      node.match = std::max(node.match, nodes_[node.suffix].match);
      queue.push_back(at);
    }
  }
}

std::uint32_t SecretMask::child(std::uint32_t node, char byte) const {
  if (node == 0) return of_root_[static_cast<unsigned char>(byte)];
  std::uint32_t at = nodes_[node].child;
  while (at != 0 && nodes_[at].byte != byte) at = nodes_[at].sibling;
  return at;
}

std::uint32_t SecretMask::step(std::uint32_t node, char byte) const {
  while (true) {
    const std::uint32_t next = child(node, byte);
    if (next != 0 || node == 0) return next;
    node = nodes_[node].suffix;
  }
}

std::string SecretMask::text(std::string_view given) const {
  MaskedStream stream(*this);
  std::string out = stream.feed(given);
  out += stream.finish();
  return out;
}

Value SecretMask::value(const Value& given) const {
  if (given.is_string()) return text(given.as_string());
  if (given.is_list()) {
    Value::List list;
    for (const Value& item : given.as_list()) list.push_back(value(item));
    return list;
  }
  if (given.is_map()) {
    Value::Map map;
    for (const auto& [key, member] : given.as_map()) map.emplace_back(text(key), value(member));
    return map;
  }
  const std::string written = to_json(given);
  return text(written) == written ? given : Value(kMasked);
}

Result<bool> SecretMask::scan(int file, int copy) const {
  MaskedStream stream(*this);
  std::string piece(kScanPiece, '\0');
  for (off_t at = 0;;) {
    const ssize_t got = ::pread(file, piece.data(), piece.size(), at);
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return system_error(Code::IoFailed, Code::IoFailed, "search for secrets", errno);
    const std::string out =
        got == 0 ? stream.finish() : stream.feed({piece.data(), static_cast<std::size_t>(got)});
    if (copy >= 0) EZ_TRY(write_masked(copy, out));
    if (got == 0 || (copy < 0 && stream.found())) return stream.found();
    at += got;
  }
}

// A line end behind a full line of digits, in the middle of what may be a form that has none there.
bool MaskedStream::is_wrap(char byte) {
  if (kIsBase64Digit[static_cast<unsigned char>(byte)]) {
    ++digits_;
    return false;
  }
  const bool first = wraps_.empty() || wraps_.back().first != released_ + held_.size();
  const bool wrap = digits_ >= kShortestWrappedLine && (byte == '\n' || (byte == '\r' && first)) &&
                    state_ != 0 && mask_.child(state_, byte) == 0;
  if (!wrap || byte == '\n') digits_ = 0;
  return wrap;
}

std::string MaskedStream::feed(std::string_view bytes) {
  for (const char byte : bytes) {
    if (is_wrap(byte)) {
      wraps_.emplace_back(released_ + held_.size(), byte);
      continue;
    }
    held_.push_back(byte);
    state_ = mask_.step(state_, byte);
    const std::uint32_t length = mask_.nodes_[state_].match;
    if (length == 0) continue;
    const std::uint64_t end = released_ + held_.size();
    std::uint64_t begin = end - length;
    for (; !cuts_.empty() && cuts_.back().second > begin; cuts_.pop_back())
      begin = std::min(begin, cuts_.back().first);
    cuts_.emplace_back(begin, end);
    found_ = true;
  }
  return release(released_ + held_.size() - mask_.nodes_[state_].depth);
}

std::string MaskedStream::release(std::uint64_t end) {
  std::string out;
  for (std::uint64_t at = released_;;) {
    if (!cuts_.empty() && cuts_.front().second <= at) cuts_.pop_front();
    const std::uint64_t cut = cuts_.empty() ? UINT64_MAX : cuts_.front().first;
    for (; !wraps_.empty() && wraps_.front().first <= at; wraps_.pop_front()) {
      if (wraps_.front().first == at && cut >= at) out.push_back(wraps_.front().second);
    }
    if (at == end) break;
    if (cut <= at) {
      if (cut == at) out += kMasked;
      at = std::min(end, cuts_.front().second);
    } else {
      const std::uint64_t next = std::min({end, cut, wraps_.empty() ? end : wraps_.front().first});
      out.append(held_, at - released_, next - at);
      at = next;
    }
  }
  held_.erase(0, end - released_);
  released_ = end;
  return out;
}

}  // namespace ez::agents
