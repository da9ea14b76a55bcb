// What is known of the health of everything, since when, and what has changed.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace ez::fleet {

// The highest check that is passed.
enum class Level : std::uint8_t { kDown, kAlive, kReady, kUseful };
enum class Remedy : std::uint8_t { kNone, kSetAside, kDrain, kRestart, kFailOver, kAskPerson };
[[nodiscard]] const char* level_name(Level level);
[[nodiscard]] const char* remedy_name(Remedy remedy);

// A problem that has not healed after this long is one for a person.
inline constexpr std::int64_t kAskAfterMs = 1'800'000;

struct Finding {
  std::string kind;
  std::string name;
  Level level = Level::kUseful;
  std::string problem{};  // empty: none
  Remedy remedy = Remedy::kNone;
  bool current = true;        // false: as of its last use; it may have healed unseen, so nobody is asked
  std::int64_t since_ms = 0;  // that it has a problem, or has none; set by the board
};

class HealthBoard {
 public:
  // Replaces all findings. Returns the news: a problem or its remedy is new, or it is over.
  std::vector<Finding> update(std::vector<Finding> findings, std::int64_t now_ms);
  [[nodiscard]] const std::map<std::string, Finding>& findings() const { return findings_; }

 private:
  std::map<std::string, Finding> findings_;
};

}  // namespace ez::fleet
