// POST /v1/work: results in, tasks out. The one endpoint that every task of every run passes twice.
#include <algorithm>

#include "api/context.h"
#include "api/kept_answers.h"
#include "api/knowledge.h"
#include "api/live_agents.h"
#include "api/long_poll.h"
#include "api/mcp_trust.h"
#include "api/merge_queue.h"
#include "api/own_worker.h"
#include "api/traces.h"
#include "api/work_request.h"
#include "engine/merge_items.h"
#include "engine/work_item.h"
#include "engine/work_result.h"
#include "healing/healer.h"
#include "http/json_body.h"
#include "models/gateway/gateway.h"
#include "security/confinement.h"
#include "security/lease_keys.h"

namespace ez::api {
namespace {

using core::Reply;
using security::Permission;

constexpr std::size_t kUsualItemBytes = 1'500;

protocol::Acceptance acceptance_of(Reply::Result result) {
  if (result == Reply::Result::kAccepted) return protocol::Acceptance::kAccepted;
  return result == Reply::Result::kDuplicate ? protocol::Acceptance::kDuplicate
                                             : protocol::Acceptance::kStale;
}

// A cassette knows requests word by word, so agents get only what their workflow names.
void fit_to_cassette(protocol::WorkItem& item) {
  item.conversation.set("recorded", true);
  if (item.conversation.find("questions") == nullptr) item.conversation.set("questions", 0);
  if (item.conversation.find("resume") == nullptr) item.conversation.set("resume", false);
  if (item.instructions.is_null()) item.instructions.set("none", true);
}

// The JSON of the item, as long as the answer has room for it.
Result<std::string> item_json(Context& context, const engine::WorkTask& task,
                              const std::string& gateway_url) {
  engine::ModelAccess models;
  const bool gateway = context.services.gateway != nullptr;
  if (gateway) models = {gateway_url, context.services.lease_keys->make(task.lease.run, task.lease.fence)};
  protocol::WorkItem item;
  EZ_TRY(engine::fill_work_item(item, *task.run, task.lease, gateway ? &models : nullptr, task.ancestors));
  EZ_TRY(engine::add_merge_queue(item, {task.run, task.lease.task, task.ancestors}, task.candidate));
  if (gateway && context.services.gateway->config().cassette_mode != models::CassetteMode::kOff)
    fit_to_cassette(item);
  add_mcp_trust(context, item);
  if (security::is_account(task.run->principal)) {
    if (!item.prompt.empty()) item.conversation.set("of_account", true);
    // A schedule or a sub-workflow names its repository past the check of a start. Workers heed a list.
    // A preview has the repository and a commit of a run that the account may read.
    const bool is_preview = task.run->definition().job.is_preview() && !task.run->start_commit.empty();
    if (!task.run->repository.empty() && !is_preview && context.services.repository_roots.empty())
      EZ_TRY(
          security::confine_repository(task.run->repository, security::roots_for(task.run->principal, {})));
  }
  std::string out;
  out.reserve(kUsualItemBytes);
  item.takes_spans = takes_agent_spans(context);
  if (context.services.knowledge != nullptr && !item.model_gateway.key.empty())
    item.knowledge = context.services.knowledge->mode_of(task);
  append_json(out, item);
  if (out.size() <= kMaxWorkAnswerBytes) return out;
  return Error(Code::PayloadTooLarge,
               "the task would be given " + std::to_string(out.size()) + " bytes, at most " +
                   std::to_string(kMaxWorkAnswerBytes) +
                   " are allowed: its inputs and the outputs of what it depends on are too large");
}

std::string render_work(Context& context, const engine::WorkAnswer& work, const std::string& gateway_url) {
  protocol::WorkReply reply;
  for (const auto& [fence, result] : work.accepted) reply.accepted.emplace_back(fence, acceptance_of(result));
  std::size_t bytes = 0;
  for (const engine::WorkTask& task : work.tasks) {
    Result<std::string> item = item_json(context, task, gateway_url);
    if (!item.ok()) {
      context.services.engine.propose(engine::unmakeable_item(task.lease, item.error()),
                                      [](const Result<Reply>&) {});
      continue;
    }
    if (bytes + item->size() > kMaxWorkAnswerBytes) {
      context.services.engine.propose(engine::give_back(task.lease), [](const Result<Reply>&) {});
      continue;
    }
    bytes += item->size();
    reply.tasks.push_back(std::move(*item));
  }
  reply.cancel = cancels_of(work.cancel);
  return to_json(reply);
}

bool is_accepted(const engine::WorkAnswer& work, Fence fence) {
  return std::ranges::count(work.accepted, std::pair(fence, Reply::Result::kAccepted)) != 0;
}

void count_candidates(Context& context, const std::vector<WorkBody::Candidate>& candidates,
                      const engine::WorkAnswer& work) {
  for (const WorkBody::Candidate& candidate : candidates) {
    if (is_accepted(work, candidate.fence)) merge_candidates(context, candidate.result).increment();
  }
}

// The logs of attempts that are over: no more bytes will come.
void close_logs(Context& context, const std::vector<WorkBody::Ending>& endings,
                const engine::WorkAnswer& work) {
  for (const WorkBody::Ending& ending : endings) {
    if (!is_accepted(work, ending.fence) || !context.open_logs.take(ending.attempt)) continue;
    // When there is no room the log stays open, which its readers do not notice.
    (void)context.transfers.post(
        [&context, attempt = ending.attempt] { (void)context.services.logs.finish(attempt); });
  }
}

// The agent reaches the gateway where it reached us.
std::string gateway_url(const Context& context, const Request& request) {
  if (!context.services.gateway_url.empty()) return context.services.gateway_url;
  if (const auto called = request.headers.find(http::kCalledUrlHeader)) return std::string(*called);
  return (request.secure ? "https://" : "http://") +
         std::string(request.headers.find("host").value_or("127.0.0.1"));
}

void exchange_work(Context& context, const DeferredPtr& answer, WorkBody& read, std::string gateway) {
  if (context.services.gateway != nullptr) {
    // What the work cost is in the log before its result is.
    for (const auto& result : read.request.results) {
      context.services.gateway->ledger().close(Fence{result.fence()});
      context.live_agents->forget(Fence{result.fence()});
      context.kept_answers->forget(Fence{result.fence()});
    }
  }
  trace_steps(context, read.steps);
  if (auto* healer = context.services.healer)
    healer->heard(read.request.agent, read.wait_ms, false, read.ends);
  const auto poll = std::make_shared<LongPoll>(context);
  answer->responder().on_disconnect(poll->abandoner());
  auto waiting = context.services.engine.work(
      std::move(read.request),
      [&context, answer, poll, url = std::move(gateway), endings = std::move(read.endings),
       candidates = std::move(read.candidates)](Result<engine::WorkAnswer> result) {
        // What was accepted is so, whether the agent still listens or not.
        if (result.ok()) close_logs(context, endings, *result);
        if (result.ok()) count_candidates(context, candidates, *result);
        if (!poll->answered()) return false;
        if (!result.ok()) return answer->responder().problem(result.error());
        const auto held = std::make_shared<engine::WorkAnswer>(std::move(result).value());
        return answer->responder().json_later(
            200, [&context, held, url] { return render_work(context, *held, url); });
      });
  poll->begin(std::move(waiting), std::chrono::milliseconds(read.wait_ms));
}

Status work(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_ASSIGN(const std::string_view body, http::json_body(request));
  EZ_ASSIGN(WorkBody read, read_work(body, context.services.blobs));
  if (!has_certificate(*answer)) {
    exchange_work(context, answer, read, gateway_url(context, request));
    return {};
  }
  WorkerClaim claim{read.request.agent};
  for (const auto& result : read.request.results) claim.leases.push_back(Fence{result.fence()});
  as_own_worker(context, answer, std::move(claim),
                [&context, answer, held = std::make_shared<WorkBody>(std::move(read)),
                 url = gateway_url(context, request)] { exchange_work(context, answer, *held, url); });
  return {};
}

}  // namespace

void add_work_routes(Router& router, Context& context) {
  for (const std::string_view result : {"passed", "failed", "conflict"})
    (void)merge_candidates(context, result);
  add_route(router, context,
            {Method::kPost, "/v1/work", Permission::kAgentWork, "Report results and take work", work,
             kMaxWorkBodyBytes});
}

}  // namespace ez::api
