// Tells the calls of tools apart in the pieces of a Chat stream. By the book a call has an index, and its
// first piece an id and a name; servers give several calls the same index, leave out the second id, send "{}"
// before the real arguments, or all arguments once more at the end. Internal to models/dialect.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ez::models {

// Follows a JSON text as it comes and knows when it is whole.
class JsonFollower {
 public:
  void add(std::string_view text);
  [[nodiscard]] bool whole() const { return began_ && depth_ == 0 && !in_string_; }

 private:
  std::size_t depth_ = 0;
  bool began_ = false, in_string_ = false, escaped_ = false;
};

struct CallPiece {
  std::int64_t index = 0;
  std::string_view id, name, arguments;
  bool custom = false;
};

class CallSplitter {
 public:
  struct Call {
    std::int64_t index = 0;
    std::string id, name;
    std::string arguments;  // all that came
    std::size_t given = 0;  // how much of them has been handed out
    bool custom = false;
    JsonFollower follower;
    std::string next_name;  // came without arguments: perhaps of the call behind this one
  };

  // Which call the piece belongs to: its place in calls(). A new one when it is the last.
  std::size_t take(const CallPiece& piece);
  // What may be handed on of the call's arguments now; "{}" waits for what comes, unless it is the end.
  [[nodiscard]] std::string_view give(std::size_t place, bool at_end);

  [[nodiscard]] const std::vector<Call>& calls() const { return calls_; }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }  // of all arguments
  // Nothing more is expected of it.
  [[nodiscard]] bool whole(std::size_t place) const;

 private:
  std::size_t begin(const CallPiece& piece, std::string_view name);
  std::vector<Call> calls_;
  std::size_t bytes_ = 0;
};

}  // namespace ez::models
