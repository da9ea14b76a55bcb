// The transcript of one attempt: one JSON object a line, in order. docs/formats/transcript.md describes the
// lines. It never holds the gateway's key, which no part of the conversation knows.
//
// Bounds: kMaxTranscriptBytes, after which one line {"type":"cut"} stands at its end. A disk that refuses
// stops it quietly: the work goes on. Thread-safe.
#pragma once

#include <functional>
#include <mutex>
#include <string>

#include "base/result.h"
#include "base/value.h"
#include "sandbox/process.h"

namespace ez::agents {

inline constexpr std::string_view kTranscriptName = "transcript.jsonl";
inline constexpr std::size_t kMaxTranscriptBytes = 64 * 1024 * 1024;

class Transcript {
 public:
  // Creates the file, or goes on at its end. Without one (open() failed) add() does nothing.
  explicit Transcript(const std::string& path);
  void add(std::string_view type, Value line);
  // Syncs it, and from now on after each line without which something would be paid or done twice. IO_FAILED,
  // DISK_FULL.
  [[nodiscard]] Status make_durable();
  [[nodiscard]] bool written() const { return bytes_ > 0; }

 private:
  void write(std::string_view text);

  std::mutex mutex_;
  UniqueFd file_;
  std::size_t bytes_ = 0;
  std::string unwritten_;  // what a full disk has refused; it is written before the next line
  bool cut_ = false;
  bool durable_ = false;
};

// Each line that is whole, in order.
void read_transcript(const std::string& path,
                     const std::function<void(std::string_view type, const Value& line)>& take);

}  // namespace ez::agents
