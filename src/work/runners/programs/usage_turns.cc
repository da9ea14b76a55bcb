#include "runners/programs/usage_turns.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxUsageFiles = 2'000;
constexpr std::size_t kMaxUsageCalls = 100'000;
constexpr std::size_t kMaxModelBytes = 4096;
constexpr std::size_t kMaxCalledModels = 8;
constexpr std::int64_t kMaxUsageFileBytes = 1 << 30;
constexpr std::int64_t kMaxTokensOfTurn = 10'000'000'000;
constexpr std::array<std::string_view, 5> kTokenMembers{
    "input_tokens", "cache_read_tokens", "cache_write_tokens", "cache_write_1h_tokens", "output_tokens"};

std::string_view vendor_of_events(std::string_view events) {
  if (events == "claude-code") return "anthropic";
  if (events == "codex") return "openai";
  return events == "gemini-cli" ? "gemini" : "";
}

// Codex goes on with bought credits when a window of the plan is full.
bool spends_credits(const Value& limits) {
  const Value* credits = map_of(&limits, "credits");
  if (credits == nullptr || !credits->bool_or("has_credits", false) || credits->bool_or("unlimited", false))
    return false;
  return std::ranges::any_of(std::array{"primary", "secondary"}, [&](std::string_view name) {
    const Value* window = map_of(&limits, name);
    const Value* used = window == nullptr ? nullptr : window->find("used_percent");
    return used != nullptr &&
           (used->is_double() ? used->as_double() >= 100 : used->is_int() && used->as_int() >= 100);
  });
}

}  // namespace

UsageTurns::UsageTurns(std::string events, std::string model, std::vector<std::string> folders)
    : events_(std::move(events)), model_(std::move(model)), folders_(std::move(folders)) {
  read_files();
  models_ = {model_};
  resumed_ = !calls_.empty();
  turns_.clear();
  seen_ = {};
  extra_usage_ = false;
  knows_billing_ = events_ != "claude-code";
}

std::string_view UsageTurns::provider() const { return vendor_of_events(events_); }

void UsageTurns::line(std::string_view text) {
  if (events_ != "claude-code") return;
  const auto event = parse_event(text, false);
  if (!event.ok()) return;
  if (const Value* info = map_of(&*event, "rate_limit_info")) {
    extra_usage_ = info->bool_or("isUsingOverage", false);
    knows_billing_ = true;
  }
  if (event->string_or("type", "") == "user" || turns_.size() > 1) knows_billing_ = true;
  record(*event, model_);
}

Value::List UsageTurns::take() {
  read_files();
  if (!knows_billing_) return {};
  for (Value& turn : turns_) turn.set("extra_usage", extra_usage_);
  return std::exchange(turns_, {});
}

Value::List UsageTurns::take_last(const std::optional<CliUsage>& sum) {
  read_files();
  knows_billing_ = true;
  // The sum of a resumed session may include lives that were stopped before they gave theirs.
  if (!sum || resumed_) return take();
  Tokens rest{sum->input_tokens, sum->cache_read_tokens, sum->cache_write_tokens, 0, sum->output_tokens};
  for (std::size_t i = 0; i < rest.size(); ++i)
    rest[i] = std::clamp<std::int64_t>(rest[i] - seen_[i], 0, kMaxTokensOfTurn);
  const std::int64_t claimed = seen_ == Tokens{} ? sum->cost_microusd.value_or(0) : 0;
  if (rest != Tokens{} || claimed > 0) {
    add_turn(model_, 0, rest);
    turns_.back().set("cost_microusd", claimed);
  }
  return take();
}

void UsageTurns::read_files() {
  for (const std::string& folder : folders_) {
    for (const std::string& name : list_files(folder, kMaxUsageFiles).files) {
      const std::string path = folder + "/" + name;
      if (!name.ends_with(".jsonl") || (files_.size() >= kMaxUsageFiles && !files_.contains(path))) continue;
      if (const auto file = open_beneath(folder, name); file.ok())
        read_file_from(file->get(), files_.try_emplace(path, SessionFile{0, model_}).first->second);
    }
  }
}

void UsageTurns::read_file_from(int fd, SessionFile& file) {
  std::int64_t& offset = file.offset;
  struct stat info{};
  if (::fstat(fd, &info) != 0) return;
  if (info.st_size < offset) offset = 0;  // it was written anew
  while (offset < std::min<std::int64_t>(info.st_size, kMaxUsageFileBytes)) {
    std::string bytes(std::min(static_cast<std::size_t>(info.st_size - offset), kMaxEventBytes), '\0');
    if (::pread(fd, bytes.data(), bytes.size(), offset) != std::ssize(bytes)) return;
    std::size_t at = 0;
    for (std::size_t end = bytes.find('\n'); end != bytes.npos; at = end + 1, end = bytes.find('\n', at)) {
      if (const auto event = parse_event(std::string_view(bytes).substr(at, end - at), false); event.ok())
        record(*event, file.model);
    }
    if (at == 0 && bytes.size() < kMaxEventBytes) return;  // the line is not complete yet
    offset += static_cast<std::int64_t>(at == 0 ? bytes.size() : at);
  }
}

void UsageTurns::record(const Value& event, std::string& model) {
  const Value* message = map_of(&event, "message");
  if (const Value* usage = map_of(message, "usage"); usage != nullptr && events_ == "claude-code") {
    add_call(message->string_or("id", ""), message->string_or("model", model),
             {count_of(usage, "input_tokens"), count_of(usage, "cache_read_input_tokens"),
              count_of(usage, "cache_creation_input_tokens"),
              count_of(map_of(usage, "cache_creation"), "ephemeral_1h_input_tokens"),
              count_of(usage, "output_tokens")});
  } else if (const Value* tokens = map_of(&event, "tokens"); tokens != nullptr && events_ == "gemini-cli") {
    const std::int64_t input = count_of(tokens, "input");
    add_call(event.string_or("id", ""), event.string_or("model", model),
             {input - count_of(tokens, "cached"), count_of(tokens, "cached"), 0, 0,
              std::max(count_of(tokens, "output"), count_of(tokens, "total") - input)});
  } else if (const Value* payload = map_of(&event, "payload"); payload != nullptr && events_ == "codex") {
    codex_record(*payload, model);
  }
}

// Newer versions tell a call at once (token_usage_record), and all tell it after its tools (token_count).
// After a compaction, the totals of the two differ. A call is known by its thread and that thread's totals.
void UsageTurns::codex_record(const Value& payload, std::string& model) {
  if (const auto named = payload.string_or("model", ""); !named.empty())
    model_ = model = named.substr(0, kMaxModelBytes);
  if (const Value* limits = map_of(&payload, "rate_limits")) extra_usage_ = spends_credits(*limits);
  const Value* info = map_of(&payload, "info");
  const Value* last = info != nullptr ? map_of(info, "last_token_usage") : map_of(&payload, "usage");
  const Value* total =
      info != nullptr ? map_of(info, "total_token_usage") : map_of(&payload, "thread_token_usage");
  if (last == nullptr || total == nullptr || (info != nullptr && has_usage_records_)) return;
  has_usage_records_ = info == nullptr;
  const std::int64_t read = count_of(last, "cached_input_tokens");
  const std::int64_t written = count_of(last, "cache_write_input_tokens");
  add_call(
      std::string(payload.string_or("thread_id", "")) + " " +
          std::to_string(count_of(total, "input_tokens")) + " " +
          std::to_string(count_of(total, "output_tokens")),
      model,
      {count_of(last, "input_tokens") - read - written, read, written, 0, count_of(last, "output_tokens")});
}

void UsageTurns::add_call(std::string_view id, std::string_view model, const Tokens& tokens) {
  if (calls_.size() >= kMaxUsageCalls || turns_.size() >= kMaxUsageCalls) return;
  const auto [known, added] =
      calls_.try_emplace(id.empty() ? calls_.size() : std::hash<std::string_view>{}(id));
  Tokens more{};
  for (std::size_t i = 0; i < more.size(); ++i) {
    more[i] = std::max<std::int64_t>(std::min(tokens[i], kMaxTokensOfTurn) - known->second[i], 0);
    known->second[i] += more[i];
    seen_[i] += more[i];
  }
  if (more == Tokens{}) return;
  latest_tokens_ = known->second[0] + known->second[1] + known->second[2] + known->second[4];
  add_turn(model, added ? 1 : 0, more);
}

void UsageTurns::add_turn(std::string_view model, std::int64_t calls, const Tokens& tokens) {
  std::string name(model.substr(0, kMaxModelBytes));
  std::erase_if(name, [](char c) { return c <= ' ' || c > '~'; });
  if (models_.size() < kMaxCalledModels && !std::ranges::contains(models_, name)) models_.push_back(name);
  Value turn(Value::Map{
      {"provider", std::string(vendor_of_events(events_))}, {"model", std::move(name)}, {"calls", calls}});
  for (std::size_t i = 0; i < tokens.size(); ++i) turn.set(kTokenMembers[i], tokens[i]);
  turns_.push_back(std::move(turn));
}

}  // namespace ez::agents
