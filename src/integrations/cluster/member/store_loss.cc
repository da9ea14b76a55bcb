#include "cluster/member/store_loss.h"

#include <algorithm>

#include "base/clock.h"
#include "base/json.h"

namespace ez::cluster {
namespace {
constexpr std::uint64_t kSkippedRuns = 1'000, kSkippedNumbers = 100'000;
}

StoreLoss StoreLoss::parse(const std::string& json) {
  const auto read = parse_json(json);
  if (!read.ok()) return {};
  const auto number = [&read](const char* name) { return static_cast<std::uint64_t>(read->int_or(name, 0)); };
  return {.at_ms = read->int_or("at_ms", 0),
          .member = std::string(read->string_or("member", "")),
          .kept_index = number("kept_index"),
          .seen_index = number("seen_index"),
          .seen = {number("seen_run"), number("seen_agent"), number("seen_fence")},
          .late = read->bool_or("late", false),
          .kept_until_ms = read->int_or("kept_until_ms", 0),
          .kept_run = number("kept_run"),
          .live_runs = number("live_runs")};
}

Value StoreLoss::view() const {
  const auto number = [](std::uint64_t value) { return static_cast<std::int64_t>(value); };
  return Value::Map{{"at_ms", at_ms},
                    {"member", member},
                    {"kept_index", number(kept_index)},
                    {"seen_index", number(seen_index)},
                    {"seen_run", number(seen.run)},
                    {"seen_agent", number(seen.agent)},
                    {"seen_fence", number(seen.fence)},
                    {"late", late},
                    {"kept_until_ms", kept_until_ms},
                    {"kept_run", number(kept_run)},
                    {"live_runs", number(live_runs)}};
}

std::uint64_t StoreLoss::resume_index() const { return std::max(kept_index, seen_index) + kSkippedNumbers; }

NextNumbers StoreLoss::resume_numbers() const {
  return {std::max(seen.run, kept_run) + kSkippedRuns, seen.agent + kSkippedNumbers,
          seen.fence + kSkippedNumbers};
}

std::string StoreLoss::summary() const {
  using std::to_string;
  const std::string last_run = "r" + to_string(seen.run - 1);
  std::string text =
      "the store has lost what it had confirmed (" + member + " noticed it at " + format_time(at_ms) + "). ";
  if (late) {
    text += "Log records up to " + to_string(seen_index) + " were already replaced, and run numbers up to " +
            last_run + " may have been given twice. ";
  } else if (seen_index > kept_index) {
    text += "Log records " + to_string(kept_index + 1) + " to " + to_string(seen_index) + " are gone. ";
  }
  if (kept_run != 0) {
    if (!late && kept_run < seen.run)
      text += "Lost runs: " + (kept_run + 1 < seen.run ? "r" + to_string(kept_run) + " to " : "") + last_run +
              ". ";
    if (live_runs > 0) text += "Live runs that may repeat tasks: " + to_string(live_runs) + ". ";
    text += "Runs go on with r" + to_string(resume_numbers().run) + ". ";
  }
  const bool dated = !late && kept_until_ms > 0 && seen_index > kept_index;
  return text + "Repeat the last revocations and changes of accounts and secrets: `ez audit search" +
         (dated ? " --from " + format_time(kept_until_ms) : "") + "` lists them";
}

}  // namespace ez::cluster
