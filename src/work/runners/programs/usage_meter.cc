#include "runners/programs/usage_meter.h"

#include <poll.h>

#include <algorithm>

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

Status UsageMeter::open(const orchestration::AgentType& type, const std::string& model,
                        const SandboxSpec& spec) {
  if (type.cli.sign_in.empty() || ports_.subscriptions == nullptr) return {};
  if (place_.item().model_gateway.url.empty())
    return Error(Code::GatewayMissing, "this work may not use models, so it gets no subscription");
  std::counting_semaphore<>& seats = ports_.subscriptions->seats(type.name);
  for (bool told = false; !seats.try_acquire_for(kReportRetry); told = true) {
    if (place_.cancel().cancelled()) return Error(Code::TaskCancelled, "cancelled before the agent started");
    if (!told) place_.log().note("waiting for one of the agents on this subscription to end");
  }
  seat_ = &seats;
  queue({});
  EZ_TRY(send_all(kReportPatience));
  if (!stop_.empty()) return stopped();
  if (!asks_gateway(type.cli)) turns_.emplace(type.cli.events, model, session_folders(type.cli, spec));
  return {};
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
  if (unsent_.empty()) {
    if (const Value::List turns = turns_->take(); asks || !turns.empty()) queue(turns);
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
  if (const Value::List turns = turns_->take_last(sum); !turns.empty()) queue(turns);
  if (const Status sent = send_all(kReportPatience); !sent.ok())
    place_.log().note("the agent's last turns are not counted: " + sent.error().to_string());
}

void UsageMeter::queue(Value::List turns) {
  for (Value& turn : turns)
    turn.set("model", place_.job().secrets.masked(turn.string_or("model", "")).substr(0, kMaxReportedModel));
  reported_at_ = std::chrono::steady_clock::now();
  const std::vector<std::string>& shared = ports_.subscriptions->terms.shared_with;
  auto from = turns.begin();
  do {
    const auto to = from + std::min(kTurnsOfReport, turns.end() - from);
    unsent_.push_back(
        to_json(Value(Value::Map{{"report", static_cast<std::int64_t>(system_random().below(1ULL << 52) + 1)},
                                 {"shared_with", Value::List(shared.begin(), shared.end())},
                                 {"turns", Value::List(from, to)}})));
    from = to;
  } while (from != turns.end());
}

Status UsageMeter::send_next() {
  http::WebRequest request;
  request.url = place_.item().model_gateway.url + "/v1/usage";
  request.headers = {{"Authorization", "Bearer " + place_.item().model_gateway.key}};
  request.body = unsent_.front();
  request.timeout = request.idle_timeout = kReportTimeout;
  EZ_ASSIGN(const http::WebAnswer answer, ports_.web.send(request));
  if (answer.status >= 500)
    return Error(answer.status == 507 ? Code::LogDiskFull : Code::Overloaded,
                 "the server answered " + std::to_string(answer.status));
  if (answer.status != 200) {
    const Error error = http::error_of_answer(answer.status, http::kProblemType, answer.body);
    // An older server, or a cluster with older members, counts nothing.
    return answer.status == 405 || error.code() == Code::WrongState ? Status() : error;
  }
  EZ_ASSIGN(const Value said, parse_json(answer.body));
  if (const std::string refusal(said.string_or("not_shared", "")); !refusal.empty())
    return Error(Code::SignInMissing, refusal);
  stop_ = said.string_or("stop", "");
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
