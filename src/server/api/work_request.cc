#include "api/work_request.h"

#include <algorithm>

#include "api/limits.h"
#include "core/command.pb.h"
#include "engine/work_result.h"
#include "protocol/worker_calls.h"

namespace ez::api {
namespace {

// Empty: no check gave a verdict.
std::string_view candidate_result(const core::pb::ReportResult& report) {
  if (report.error_code() == "MERGE_CONFLICT") return "conflict";
  if (report.check_ms() == 0) return "";
  if (report.outcome() == core::pb::ReportResult::SUCCEEDED) return "passed";
  return report.error_code() == "VERIFY_FAILED" ? "failed" : "";
}

}  // namespace

Result<WorkBody> read_work(std::string_view json, const storage::BlobStore& blobs) {
  EZ_ASSIGN(protocol::WorkRequest && request, protocol::parse_work_request(json));
  WorkBody out;
  out.request.agent = parse_agent_id(request.agent).value_or(AgentId{});
  out.request.want = static_cast<std::uint32_t>(request.want);
  out.request.leaving = request.leaving;
  out.wait_ms = request.wait_ms;
  out.request.results.reserve(request.results.size());
  for (std::size_t i = 0; i < request.results.size(); ++i) {
    // A candidate fails for any change in it, which says nothing about the worker or about its agents.
    if (const protocol::TaskResult& one = request.results[i];
        one.outcome != protocol::Outcome::kCancelled && !one.candidate) {
      const std::hash<std::string> hash;
      out.ends.push_back({out.request.agent.value,
                          hash(one.run) ^ hash(one.task),
                          one.error_code,
                          {one.used_memory_mb, one.used_millicores}});
    }
    const Value spans = request.results[i].spans;
    engine::WorkResult result;
    EZ_TRY(engine::take_result(result, std::move(request.results[i]), "results[" + std::to_string(i) + "]",
                               blobs));
    if (!spans.is_null()) out.steps.push_back({result.attempt, result.merge, spans});
    if (const std::string_view said = candidate_result(result.report); result.merge && !said.empty())
      out.candidates.push_back({Fence{result.report.fence()}, said});
    if (result.ends) out.endings.push_back({Fence{result.report.fence()}, std::move(result.attempt)});
    for (storage::AttemptId& landed : result.landed)
      out.endings.push_back({Fence{result.report.fence()}, std::move(landed)});
    out.request.results.push_back(std::move(result.report));
  }
  if (!out.request.results.empty()) out.wait_ms = std::min(out.wait_ms, kResultWaitMs);
  if (out.request.want > 0) out.wait_ms = std::max(out.wait_ms, kLeastWorkWaitMs);
  return out;
}

}  // namespace ez::api
