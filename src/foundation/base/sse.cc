#include "base/sse.h"

#include <algorithm>

#include "base/read_integer.h"

namespace ez {
namespace {

void append_clean(std::string& out, std::string_view text) {
  for (const char c : text) {
    if (static_cast<unsigned char>(c) >= 0x20) out.push_back(c);
  }
}

}  // namespace

void append_sse(std::string& out, const SseEvent& event) {
  if (!event.id.empty()) {
    out.append("id: ");
    append_clean(out, event.id);
    out.push_back('\n');
  }
  if (!event.event.empty()) {
    out.append("event: ");
    append_clean(out, event.event);
    out.push_back('\n');
  }
  out.append("data: ");
  std::string_view rest = event.data;
  while (true) {
    const std::size_t end = rest.find_first_of("\r\n");
    out.append(rest.substr(0, end));
    if (end == std::string_view::npos) break;
    out.append("\ndata: ");
    // Each of CR, LF and CRLF ends a line for the reader.
    rest.remove_prefix(end + (rest.substr(end, 2) == "\r\n" ? 2 : 1));
  }
  out.append("\n\n");
}

bool SseReader::take_line(std::string_view line) {
  if (line.empty()) {
    last_id_ = next_id_;
    // An event without data is none; its name is forgotten (the standard's "dispatch the event").
    if (!has_data_) event_.clear();
    return has_data_;
  }
  const std::size_t colon = line.find(':');
  if (colon == 0) return false;  // a comment
  const std::string_view field = line.substr(0, colon);
  std::string_view value = colon == std::string_view::npos ? std::string_view() : line.substr(colon + 1);
  if (value.starts_with(' ')) value.remove_prefix(1);
  if (field == "data") {
    if (has_data_) data_ += '\n';
    data_ += value;
    has_data_ = true;
  } else if (field == "event") {
    event_ = value;
  } else if (field == "id") {
    if (value.size() <= kMaxIdBytes && value.find('\0') == std::string_view::npos) next_id_ = value;
  } else if (field == "retry") {
    std::int64_t wait_ms = 0;
    if (read_integer(value, wait_ms) && wait_ms >= 0)
      retry_ = std::min(std::chrono::milliseconds(wait_ms), kLongestRetry);
  }
  return false;
}

Result<bool> SseReader::next(std::string_view& bytes, SseEvent& event) {
  if (delivered_) {
    data_.clear();
    event_.clear();
    has_data_ = delivered_ = false;
  }
  while (!bytes.empty()) {
    if (after_cr_) {  // CRLF is one end of line, even when the two come apart
      after_cr_ = false;
      if (bytes.front() == '\n') {
        bytes.remove_prefix(1);
        continue;
      }
    }
    const std::size_t newline = bytes.find('\n');
    const std::size_t end = std::min(newline, bytes.substr(0, newline).find('\r'));
    const std::size_t taken = std::min(end, bytes.size());
    if (line_.size() + data_.size() + event_.size() + taken > max_event_bytes_) {
      bytes = {};
      return Error(too_large_,
                   "an event of the stream is over " + std::to_string(max_event_bytes_) + " bytes");
    }
    if (end == std::string_view::npos) {
      line_ += bytes;
      bytes = {};
      return false;
    }
    std::string_view line = bytes.substr(0, end);
    if (!line_.empty()) {
      line_ += line;
      line = line_;
    }
    after_cr_ = bytes[end] == '\r';
    if (at_start_ && line.starts_with("\xEF\xBB\xBF")) line.remove_prefix(3);
    at_start_ = false;
    const bool complete = take_line(line);
    line_.clear();
    bytes.remove_prefix(end + 1);
    if (complete) {
      delivered_ = true;
      event = {last_id_, event_, data_};
      return true;
    }
  }
  return false;
}

void SseReader::restart() {
  line_.clear();
  data_.clear();
  event_.clear();
  next_id_ = last_id_;
  has_data_ = delivered_ = after_cr_ = false;
  at_start_ = true;
}

void SseReader::set_last_id(std::string id) {
  last_id_ = std::move(id);
  next_id_ = last_id_;
}

}  // namespace ez
