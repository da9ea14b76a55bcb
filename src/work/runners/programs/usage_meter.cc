#include "runners/programs/usage_meter.h"

#include <poll.h>

#include <algorithm>
#include <charconv>

#include "base/json.h"
#include "base/random.h"
#include "http/problem.h"
#include "runners/programs/cli_runner.h"
#include "workplace/job/disk_watch.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxReportedModel = 128;
constexpr std::ptrdiff_t kTurnsOfReport = 100;
constexpr std::chrono::milliseconds kReportRetry{500};
constexpr std::chrono::seconds kReportTimeout{5};
constexpr std::chrono::seconds kReportPatience{120};  // a restart of the server
constexpr std::chrono::seconds kLastTurnGrace{1};
constexpr std::chrono::seconds kLastToolGrace{10};
constexpr std::chrono::seconds kReservationRetry{1};
constexpr const char* kClaudeOutputLimit = "CLAUDE_CODE_MAX_OUTPUT_TOKENS";
constexpr std::int64_t kLeastOutputLimit = 8'000;
constexpr std::int64_t kUsualOutputLimit = 64'000;
constexpr std::int64_t kAnswersOfBudget = 4;

std::int64_t report_number() { return static_cast<std::int64_t>(system_random().below(1ULL << 52) + 1); }

std::vector<std::string> session_folders(const orchestration::CliAgent& cli, const SandboxSpec& spec) {
  std::vector<std::string> folders;
  for (const std::string& path : cli.session) {
    const auto mount = std::ranges::find(spec.mounts, "/home/ez/" + path, &SandboxMount::target);
    if (mount != spec.mounts.end()) folders.push_back(mount->source);
  }
  return folders;
}

}  // namespace

std::counting_semaphore<>& Subscriptions::seats(const std::string& type) {
  const std::lock_guard lock(mutex_);
  return seats_.try_emplace(type, terms.agents).first->second;
}

UsageMeter::~UsageMeter() {
  if (seat_ != nullptr) seat_->release();
}

Status UsageMeter::open(const orchestration::AgentType& type, const std::string& model, SandboxSpec& spec) {
  if (type.cli.sign_in.empty() || ports_.subscriptions == nullptr) return {};
  if (place_.item().model_gateway.url.empty())
    return Error(Code::GatewayMissing, "this work may not use models, so it gets no subscription");
  std::counting_semaphore<>& seats = ports_.subscriptions->seats(type.name);
  for (bool told = false; !seats.try_acquire_for(kReportRetry); told = true) {
    if (place_.cancel().cancelled()) return Error(Code::TaskCancelled, "cancelled before the agent started");
    if (!told) place_.log().note("waiting for one of the agents on this subscription to end");
  }
  seat_ = &seats;
  holder_ = report_number();
  if (!asks_gateway(type.cli)) turns_.emplace(type.cli.events, model, session_folders(type.cli, spec));
  queue({});
  EZ_TRY(send_all(kReportPatience));
  if (!stop_.empty()) return stopped();
  if (turns_ && turns_->latest_tokens() > 0) input_.note_call(0, turns_->latest_tokens());
  if (turns_ && turns_->provider() == "anthropic") limit_answers(spec);
  return {};
}

// Each call reserves the longest answer, so under a small budget that has to be shorter.
void UsageMeter::limit_answers(SandboxSpec& spec) {
  std::int64_t wanted = kUsualOutputLimit;
  for (const auto& [name, value] : spec.environment) {
    if (name == kClaudeOutputLimit) std::from_chars(value.data(), value.data() + value.size(), wanted);
  }
  const std::int64_t affordable =
      std::max(output_left_.value_or(INT64_MAX) / kAnswersOfBudget, kLeastOutputLimit);
  output_limit_ = std::clamp<std::int64_t>(wanted, 1, affordable);
  spec.environment.emplace_back(kClaudeOutputLimit, std::to_string(output_limit_));
}

void UsageMeter::line(std::string_view text) {
  if (turns_) turns_->line(text);
}

Status UsageMeter::watch(const CliReport& report, CallGate& gate, bool is_short) {
  if (!turns_) return {};
  const Moment now = std::chrono::steady_clock::now();
  const std::optional<Moment> held = gate.held_since();
  // Others may have spent the budget, or raised it, since the server last answered.
  const Moment grace_end = within_at_ + kLastToolGrace;
  const bool asks = ((is_short || !stop_.empty()) && held && reported_at_ < *held) ||
                    (!stop_.empty() && reported_at_ < grace_end && grace_end <= now);
  gate_ = &gate;
  if (unsent_.empty()) {
    const Value::List turns = turns_->take();
    if (!turns.empty()) input_.note_call(static_cast<std::int64_t>(reserved_.bytes), turns_->latest_tokens());
    const CallGate::Waiting next = gate.unreserved().value_or(CallGate::Waiting());
    const CallGate::Running running = gate.running(now);
    const bool reserves = next.id != 0 && (next.id != refused_ || running.calls < held_calls_ ||
                                           now >= reported_at_ + kReservationRetry);
    if (asks || reserves || !turns.empty() || (running.calls == 0 && held_calls_ > 0))
      queue(turns, running, next);
  }
  if (now >= retry_at_ && !send_all({}).ok()) retry_at_ = std::chrono::steady_clock::now() + kReportRetry;
  if (stop_.empty() || report.ended) gate.note_counted(now);
  if (stop_.empty()) {
    within_at_ = now;
    calls_within_ = report.results;
    return {};
  }
  if (gate.is_used()) return is_over_at_gate(report, held, now) ? stopped() : Status();
  // A turn without a tool call is probably its last, and that work is paid for.
  const bool may_end = report.calls <= calls_within_ && now - within_at_ < kLastTurnGrace;
  return report.ended || may_end ? Status() : stopped();
}

// It cannot begin another call. An answer that is broken off would be billed and not counted, and tools may
// run while the answer still arrives.
bool UsageMeter::is_over_at_gate(const CliReport& report, std::optional<Moment> held, Moment now) {
  if (report.results >= report.calls) within_at_ = now;
  return !report.ended && ((held && now - *held >= kSessionFlush) || now - within_at_ >= kLastToolGrace);
}

void UsageMeter::close(const std::optional<CliUsage>& sum) {
  if (!turns_) return;
  gate_ = nullptr;
  if (const Value::List turns = turns_->take_last(sum); !turns.empty() || held_calls_ > 0) queue(turns);
  if (const Status sent = send_all(kReportPatience); !sent.ok())
    place_.log().note("the agent's last turns are not counted: " + sent.error().to_string());
}

void UsageMeter::queue(Value::List turns, CallGate::Running running, CallGate::Waiting next) {
  const auto shown = [this](std::string_view model) {
    return place_.job().secrets.masked(model).substr(0, kMaxReportedModel);
  };
  for (Value& turn : turns) turn.set("model", shown(turn.string_or("model", "")));
  reported_at_ = std::chrono::steady_clock::now();
  const std::int64_t input = next.id == 0 ? 0 : input_.of(static_cast<std::int64_t>(next.bytes));
  Value calls;
  if (turns_) {
    Value::List models;
    for (const std::string& model : turns_->models())
      models.emplace_back(model.empty() ? "unknown" : shown(model));
    calls = Value::Map{{"holder", holder_},
                       {"provider", std::string(turns_->provider())},
                       {"models", std::move(models)},
                       {"running", running.calls},
                       {"running_input_tokens", running.input_tokens},
                       {"next_input_tokens", input},
                       {"output_tokens", output_limit_}};
  }
  held_calls_ = running.calls;
  const std::vector<std::string>& shared = ports_.subscriptions->terms.shared_with;
  auto from = turns.begin();
  do {
    const auto to = from + std::min(kTurnsOfReport, turns.end() - from);
    Value body(Value::Map{{"report", report_number()},
                          {"shared_with", Value::List(shared.begin(), shared.end())},
                          {"turns", Value::List(from, to)}});
    from = to;
    const bool is_last = from == turns.end();
    if (is_last && turns_) body.set("calls", calls);
    unsent_.push_back({to_json(body), is_last ? next : CallGate::Waiting(), input});
  } while (from != turns.end());
}

void UsageMeter::note_reservation(const Report& report, bool is_granted) {
  refused_ = is_granted ? 0 : report.next.id;
  if (report.next.id == 0 || !is_granted) return;
  ++held_calls_;
  reserved_ = report.next;
  if (gate_ != nullptr) gate_->note_reserved(report.next.id, report.input_tokens);
}

Status UsageMeter::send_next() {
  http::WebRequest request;
  request.url = place_.item().model_gateway.url + "/v1/usage";
  request.headers = {{"Authorization", "Bearer " + place_.item().model_gateway.key}};
  request.body = unsent_.front().body;
  request.timeout = request.idle_timeout = kReportTimeout;
  EZ_ASSIGN(const http::WebAnswer answer, ports_.web.send(request));
  if (answer.status >= 500)
    return Error(answer.status == 507 ? Code::LogDiskFull : Code::Overloaded,
                 "the server answered " + std::to_string(answer.status));
  if (answer.status != 200) {
    const Error error = http::error_of_answer(answer.status, http::kProblemType, answer.body);
    // An older server, or a cluster with older members, counts nothing.
    if (answer.status != 405 && error.code() != Code::WrongState) return error;
    note_reservation(unsent_.front(), true);
    return {};
  }
  EZ_ASSIGN(const Value said, parse_json(answer.body));
  if (const std::string refusal(said.string_or("not_shared", "")); !refusal.empty())
    return Error(Code::SignInMissing, refusal);
  stop_ = said.string_or("stop", "");
  note_reservation(unsent_.front(), said.bool_or("reserved", false));
  if (const std::int64_t left = said.int_or("output_tokens_left", -1); left >= 0) output_left_ = left;
  return {};
}

Status UsageMeter::send_all(std::chrono::seconds patience) {
  const Moment end = std::chrono::steady_clock::now() + patience;
  while (!unsent_.empty()) {
    const Status sent = patience.count() == 0
                            ? send_next()
                            : retry_on_full_disk(place_.job(), [this] { return send_next(); });
    if (sent.ok()) {
      unsent_.pop_front();
      continue;
    }
    pollfd cancelled{place_.cancel().fd(), POLLIN, 0};
    if (!sent.error().retry() || std::chrono::steady_clock::now() >= end ||
        ::poll(&cancelled, 1, static_cast<int>(kReportRetry.count())) > 0)
      return sent;
  }
  return {};
}

Error UsageMeter::stopped() {
  response_.final = true;
  return Error(Code::BudgetExceeded, stop_);
}

}  // namespace ez::agents
