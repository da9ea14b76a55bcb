// Keeps an idle conversation in Anthropic's five-minute cache, by repeating its last request with
// `max_tokens: 0` (ADR 292).
#include <utility>

#include "models/gateway/call.h"

namespace ez::models {
namespace {

// The vendor refuses a limit of 0 beside any setting that needs output.
bool can_be_refreshed(const ChatRequest& request, const PlannedTarget& target) {
  const Provider& provider = *target.provider;
  if (provider.vendor != "anthropic" || provider.cloud != Cloud::kNone || !target.price) return false;
  if (request.dialect != Dialect::kAnthropicMessages || target.dialect != request.dialect) return false;
  const auto& thinking = request.thinking;
  if (thinking && thinking->enabled && !(thinking->adaptive && target.traits.adaptive_thinking)) return false;
  const ToolChoiceKind choice = request.tool_choice.value_or(ToolChoice{}).kind;
  return choice == ToolChoiceKind::kAuto && !request.format && request.extras.find("compaction") == nullptr;
}

void poll_warm_prompts(Gateway::Core& core) {
  if (core.warm_prompts.empty() || std::exchange(core.polls_prompts, true)) return;
  (void)core.http->post_after(core.refresh_poll, [&core] {
    if (core.stopped) return;
    core.polls_prompts = false;
    for (const WarmPrompt& prompt : core.warm_prompts.take_due(core.ledger, core.clock.now_ms()))
      Call::refresh(core, prompt);
    poll_warm_prompts(core);
  });
}

}  // namespace

std::string Call::agent_name() const {
  return plan_.model + std::string(plan_.outline->tools.begin(), plan_.outline->tools.end());
}

void Call::keep_warm(const Usage& usage) {
  if (!request_.account->info.run.valid() || plan_.request.tools.empty()) return;
  const std::int64_t sent_ms = now_ms() - (core_.clock.monotonic_us() - attempt_.begin_us) / 1'000;
  if (is_refresh_) {
    // One that missed the cache cost as much as it was to save, and so might the next.
    if (usage.cache_read_tokens > usage.cache_write_tokens)
      core_.warm_prompts.refreshed(*request_.account, sent_ms);
    return;
  }
  const PlannedTarget& to = target();
  const bool expires = can_be_refreshed(plan_.request, to) && !to.surcharges.cache_write_1h;
  WarmPrompt prompt{{},           to.provider->name, to.model,
                    attempt_.key, sent_ms,           expires ? refreshes_that_pay(*to.price, usage) : 0};
  prompt.request.account = request_.account;
  if (prompt.refreshes_left > 0) prompt.request = request_;
  core_.warm_prompts.keep(agent_name(), std::move(prompt));
  poll_warm_prompts(core_);
}

// It is reserved and metered like any call of the account, but never waits, is tried once and is not
// recorded.
void Call::refresh(Gateway::Core& core, const WarmPrompt& prompt) {
  const auto call = std::make_shared<Call>(core, prompt.request, std::make_shared<NoClient>());
  auto body = edit_object(prompt.request.body, {{"stream", ""}});
  if (!body.ok()) return;
  auto plan = make_plan(call->providers_->config, Endpoint::kMessages, prompt.request.account->info,
                        core.conversations, *body);
  if (!plan.ok()) return;
  std::erase_if(plan->targets, [&prompt](const PlannedTarget& other) {
    return other.provider->name != prompt.provider || other.model != prompt.model;
  });
  if (plan->targets.empty() || prompt.key >= plan->targets.front().provider->keys.size()) return;
  plan->targets.resize(1);
  plan->targets.front().stream = false;
  lower_output(*plan, 0);
  call->skip_.emplace_back(plan->targets.front().provider->keys.size(), true)[prompt.key] = false;
  call->request_.body = std::move(body).value();
  call->plan_ = std::move(plan).value();
  call->is_refresh_ = true;
  call->begin_us_ = core.clock.monotonic_us();
  call->reserve();
}

}  // namespace ez::models
