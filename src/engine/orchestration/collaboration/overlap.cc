#include "orchestration/collaboration/overlap.h"

#include <algorithm>
#include <charconv>

namespace ez::orchestration::overlap {
namespace {

constexpr std::int64_t kResolverGuessMs = 120'000;
constexpr std::uint32_t kMaxWaits = 10;

// `range`: "12,3 +…" or "12 +…".
void add_hunk(std::vector<Stretch>& stretches, std::string_view range) {
  std::int32_t first = 0;
  std::int32_t lines = 1;
  const char* end = range.data() + range.size();
  const char* rest = std::from_chars(range.data(), end, first).ptr;
  if (rest != end && *rest == ',') std::from_chars(rest + 1, end, lines);
  const std::int64_t from = lines == 0 ? first : first - 1;
  if (stretches.size() < kMaxStretches) stretches.push_back({from, from});
  stretches.back().to = from + lines;
}

// Like git, which takes changes of neighbouring lines for a conflict.
bool stretches_touch(const std::vector<Stretch>& a, const std::vector<Stretch>& b) {
  return std::any_of(a.begin(), a.end(), [&](const Stretch& one) {
    return std::any_of(b.begin(), b.end(),
                       [&](const Stretch& other) { return one.from <= other.to && other.from <= one.to; });
  });
}

}  // namespace

Footprint footprint_of(std::string_view diff) {
  Footprint footprint;
  std::vector<Stretch>* stretches = nullptr;
  while (!diff.empty()) {
    const std::string_view line = diff.substr(0, diff.find('\n'));
    diff.remove_prefix(std::min(line.size() + 1, diff.size()));
    if (constexpr std::string_view kHeading = "diff --git "; line.starts_with(kHeading)) {
      if (footprint.size() == kMaxChangedFiles) break;
      const std::string_view twice = line.substr(kHeading.size());
      stretches = &footprint[std::string(twice.substr(0, twice.size() / 2))];
    }
    if (stretches == nullptr) continue;
    if (line.starts_with("@@ -")) add_hunk(*stretches, line.substr(4));
    if (line.starts_with("Binary files ")) stretches->assign(1, Stretch());
  }
  return footprint;
}

Meeting meeting_of(const Footprint& a, const Footprint& b) {
  Meeting meeting;
  for (const auto& [path, stretches] : a) {
    const auto other = b.find(path);
    if (other == b.end()) continue;
    meeting.files.push_back(path);
    if (stretches_touch(stretches, other->second)) meeting.same_lines.push_back(path);
  }
  return meeting;
}

bool waiting_pays(std::int64_t worked_ms, bool has_resolver, std::uint32_t waits_before) {
  return waits_before < kMaxWaits && (!has_resolver || worked_ms < kResolverGuessMs);
}

}  // namespace ez::orchestration::overlap
