#include "cli/queue_text.h"

#include <map>
#include <utility>
#include <vector>

#include "base/name_list.h"
#include "base/value_members.h"
#include "cli/run_picture.h"
#include "cli/text.h"
#include "verdict/verdict.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxShownBatches = 20;
constexpr std::int64_t kQueuePatienceMs = 2'000;  // most merges are over by then
constexpr std::int64_t kQueueLineEveryMs = 10'000;

}  // namespace

std::string merge_queue_line(const Value& view) {
  const Value* queue = view.find("merge_queue");
  if (queue == nullptr || !queue->is_map()) return "";
  return "merge queue: " + printable(queue->string_or("summary", "")) +
         "; expected wait: " + printable(queue->string_or("expected_wait", ""));
}

std::string logs_command_for(std::string_view log) {
  std::string words = printable(log);
  if (const std::size_t slash = words.find('/'); slash != std::string::npos) words[slash] = ' ';
  return "ez logs " + words;
}

std::string batches_text(const Value& view) {
  struct Batch {
    const Value* check = nullptr;
    std::vector<std::string> tasks;
    bool is_checked = false;
  };
  std::vector<Batch> batches;
  std::map<std::string_view, std::size_t> places;  // by commit
  for (const Value& task : list_at(view, "tasks")) {
    const Value* check = task.find("merge_check");
    if (check == nullptr || check->int_or("batch", 1) < 2) continue;
    const auto [place, added] = places.try_emplace(check->string_or("commit", ""), batches.size());
    if (added) batches.push_back({check, {}});
    if (const auto verdict = verdict::verdict_in(task);
        !verdict || verdict->outcome != verdict::Outcome::kNotChecked)
      batches[place->second].is_checked = true;
    batches[place->second].tasks.push_back(label_in(task));
  }
  std::string out;
  for (std::size_t i = 0; i < batches.size() && i < kMaxShownBatches; ++i) {
    const Value& check = *batches[i].check;
    out += "batch  " + name_list(batches[i].tasks) +
           (check.bool_or("passed", false) && batches[i].is_checked ? ": passed" : ": merged") +
           " in a batch of " + std::to_string(check.int_or("batch", 0)) + " on " +
           printable(check.string_or("commit", "").substr(0, 12)) + "; " +
           logs_command_for(check.string_or("log", "")) + "\n";
  }
  if (batches.size() > kMaxShownBatches)
    out += "and " + std::to_string(batches.size() - kMaxShownBatches) + " more batches\n";
  return out;
}

bool QueueNews::is_due(bool queued, std::int64_t now_ms) {
  if (!queued) {
    due_ms_ = 0;
  } else if (due_ms_ == 0) {
    due_ms_ = now_ms + kQueuePatienceMs;
  }
  return queued && now_ms >= due_ms_;
}

std::string QueueNews::line(const Value& view, std::int64_t now_ms) {
  due_ms_ = now_ms + kQueuePatienceMs;
  const Value* queue = view.find("merge_queue");
  if (queue == nullptr || queue->int_or("depth", 0) < 2) return "";
  const std::string summary(queue->string_or("summary", ""));
  if (std::exchange(told_, summary) == summary) return "";
  due_ms_ = now_ms + kQueueLineEveryMs;
  return merge_queue_line(view);
}

}  // namespace ez::cli
