#include "core/outage_view.h"

#include <algorithm>

#include "base/clock.h"
#include "core/command.pb.h"

namespace ez::core {
namespace {

struct OutageWords {
  std::string_view cause;
  std::string_view awaited;
  std::string_view advice;  // empty: nobody has to act
};
constexpr OutageWords kOutageWords[] = {
    {"provider", "the model provider", ""},
    {"network", "the network", ""},
    {"credit", "credit at the model provider", "Add credit there; the run goes on by itself."},
    {"usage_limit", "a usage limit to reset", ""},
    {"key", "a working key or sign-in", "Sign in again, or restart the server with a valid key."},
    {"disk", "disk space", "Free some space; the run goes on by itself."},
    {"program", "a program", "Install it; the run goes on by itself."},
    {"sleep", "the machine", ""}};

OutageWords outage_words(std::string_view cause) {
  const auto* found = std::ranges::find(kOutageWords, cause, &OutageWords::cause);
  return found == std::end(kOutageWords) ? OutageWords{cause, cause, ""} : *found;
}

std::string outage_reason(const pb::Outage& outage) {
  const std::string message = outage.message().substr(0, outage.message().find_last_not_of(". \n") + 1);
  return std::string(awaited_text(outage.cause())) + (message.empty() ? "" : ": " + message) + ".";
}

std::int64_t latest_try_ms(const pb::OutageHistory::Entry& entry) {
  std::int64_t latest = 0;
  for (const auto& waiter : entry.waiters()) latest = std::max(latest, waiter.until_ms());
  return latest;
}

Value outage_view(const Run& run, const pb::OutageHistory::Entry& entry, std::int64_t until_ms) {
  const pb::Outage& outage = entry.outage();
  const OutageWords words = outage_words(outage.cause());
  const bool open = entry.waiters_size() > 0;
  const bool reset_known = outage.reset_ms() > 0;
  const bool too_late = open && reset_known && run.deadline_ms != 0 && until_ms >= run.deadline_ms;
  std::string text = (open ? "It waits for " : "It waited for ") + outage_reason(outage);
  if (open && !words.advice.empty()) text.append(" ").append(words.advice);
  if (until_ms != 0)
    text += (reset_known ? " It goes on at " : " It tries again at ") + format_time(until_ms) + ".";
  if (too_late) {
    text += " That is after the deadline; `ez budget " + to_text(run.id) + " --extend " +
            std::to_string((until_ms - run.deadline_ms) / 3'600'000 + 2) + "h` gives it more time.";
  }
  return Value::Map{{"cause", outage.cause()},
                    {"what", words.awaited},
                    {"message", outage.message()},
                    {"since", format_time(entry.since_ms())},
                    {"ended_at", open ? Value() : Value(format_time(entry.seen_ms()))},
                    {"waited_ms", entry.waited_ms()},
                    {"until", until_ms == 0 ? Value() : Value(format_time(until_ms))},
                    {"reset_known", reset_known},
                    {"after_deadline", too_late},
                    {"needs_person", !words.advice.empty()},
                    {"tasks", Value::List(entry.tasks().begin(), entry.tasks().end())},
                    {"text", std::move(text)}};
}

}  // namespace

std::optional<OutageWaiter> find_outage_waiter(const Run& run, const std::string& task) {
  for (int i = 0; run.outages && i < run.outages->entries_size(); ++i) {
    const auto& waiters = run.outages->entries(i).waiters();
    for (int k = 0; k < waiters.size(); ++k) {
      if (waiters[k].task() == task) return OutageWaiter{i, k};
    }
  }
  return std::nullopt;
}

std::string_view awaited_text(std::string_view cause) { return outage_words(cause).awaited; }

Value::List outages_view(const Run& run, bool only_open) {
  Value::List out;
  if (!run.outages) return out;
  for (const auto& entry : run.outages->entries()) {
    if (!only_open || entry.waiters_size() > 0) out.push_back(outage_view(run, entry, latest_try_ms(entry)));
  }
  return out;
}

Value task_outage_view(const Run& run, std::uint32_t index) {
  const auto found = run.outages ? find_outage_waiter(run, run.key_of(run.tasks[index])) : std::nullopt;
  if (!found) return {};
  const auto& entry = run.outages->entries(found->entry);
  return outage_view(run, entry, entry.waiters(found->waiter).until_ms());
}

std::int64_t outage_until_ms(const Run& run) {
  std::int64_t latest = 0;
  if (!run.outages) return latest;
  for (const auto& entry : run.outages->entries()) latest = std::max(latest, latest_try_ms(entry));
  return latest;
}

std::string outage_at_end_text(const Run& run) {
  std::string text;
  if (!run.outages) return text;
  for (const auto& entry : run.outages->entries()) {
    if (entry.seen_ms() == run.finished_ms) text += "\nIt was waiting for " + outage_reason(entry.outage());
  }
  return text;
}

}  // namespace ez::core
