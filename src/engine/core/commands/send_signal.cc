#include <algorithm>

#include "base/sha256.h"
#include "core/commands/command.h"
#include "core/waits.h"
#include "orchestration/publishing.h"

namespace ez::core {
namespace {

Status check_send_signal(const Run& run, const pb::SendSignal& command) {
  if (command.payload().size() > kMaxInlineBytes) {
    return Error(Code::PayloadTooLarge, "payload: it has " + std::to_string(command.payload().size()) +
                                            " bytes; at most " + std::to_string(kMaxInlineBytes) +
                                            " are allowed");
  }
  const bool has_payload = !command.payload().empty() && command.payload() != "null";
  if (has_payload && command.principal() != orchestration::kPublisher &&
      orchestration::is_publishing_task(run.definition(), command.name())) {
    return Error(Code::RequestInvalid, "payload: that of " + command.name() + " is the server's to give",
                 "Without a payload the signal ends the wait.");
  }
  if (run.definition().knows_signal(command.name())) return {};
  return Error(Code::SignalNotFound, "no task of " + run.definition().name + " version " +
                                         std::to_string(run.workflow->version) + " waits for a signal " +
                                         command.name());
}

Status check_room(const Mail& mail, const pb::SendSignal& command) {
  std::size_t bytes = command.payload().size();
  for (const Signal& signal : mail.kept) bytes += signal.payload.size();
  if (mail.kept.size() < kMaxKeptSignals && bytes <= kMaxKeptSignalBytes) return {};
  return Error(Code::SignalsFull, std::to_string(mail.kept.size()) +
                                      " signals are kept for the run already; at most " +
                                      std::to_string(kMaxKeptSignals) + " are, with " +
                                      std::to_string(kMaxKeptSignalBytes) + " bytes");
}

// As when its time is over.
Status fail_signal_wait(Context& context, Run& run, const pb::SendSignal& command) {
  const std::uint32_t index = run.find(command.name());
  if (index == UINT32_MAX || run.tasks[index].state != TaskState::kSignal || run.state != RunState::kRunning)
    return Error(Code::WrongState, "task " + command.name() + " does not wait");
  attempt_failed(context, run, index, {command.error_code(), command.error_message()}, 0, true, false);
  settle(context, run);
  return {};
}

std::string hash_of(const pb::SendSignal& command) {
  return sha256_hex(command.name() + "\n" + command.payload()).substr(0, 32);
}

}  // namespace

Status apply_send_signal(Context& context, const pb::SendSignal& command) {
  Reply& reply = context.effects.reply;
  EZ_ASSIGN(Run* const run, commanded_run(context, command.run()));
  EZ_TRY(check_send_signal(*run, command));
  if (!command.error_code().empty()) return fail_signal_wait(context, *run, command);
  if (!command.id().empty() && run->mail) {
    const auto& seen = run->mail->seen;
    const auto known =
        std::find_if(seen.begin(), seen.end(), [&](const SeenSignal& one) { return one.id == command.id(); });
    if (known != seen.end()) {
      if (known->hash == hash_of(command)) return {};
      return Error(Code::IdempotencyConflict,
                   "the id " + command.id() + " came with another signal for " + to_text(run->id));
    }
  }
  Signal signal{command.name(), command.payload(), command.id(), command.principal(), context.now_ms};
  const std::uint32_t taker = hand_over(context, *run, signal);
  if (taker != kNoInstance) {
    reply.task = run->key_of(run->tasks[taker]);
  } else if (run->mail) {
    EZ_TRY(check_room(*run->mail, command));
  }
  reply.created = true;
  if (taker == kNoInstance || !command.id().empty()) {
    if (!run->mail) run->mail = Cow<Mail>(Mail{});
    Mail& mail = run->mail.write();
    if (taker == kNoInstance) mail.kept.push_back(std::move(signal));
    if (!command.id().empty()) {
      if (mail.seen.size() >= kMaxSeenSignals) mail.seen.erase(mail.seen.begin());
      mail.seen.push_back({command.id(), hash_of(command)});
    }
  }
  settle(context, *run);
  return {};
}

}  // namespace ez::core
