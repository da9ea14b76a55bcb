#include "engine/work_result.h"

#include "base/json.h"
#include "core/held_work.h"
#include "core/run.h"
#include "orchestration/candidate_size.h"
#include "orchestration/file/definition.h"

namespace ez::engine {
namespace {

using core::pb::ReportResult;
using protocol::Outcome;
using protocol::TaskResult;

// What a result may hold is what the log keeps of it.
static_assert(protocol::kMaxInlineOutputBytes == core::kMaxInlineBytes);
static_assert(protocol::kMaxConflictBytes == core::kMaxInlineBytes);
static_assert(protocol::kMaxFindings == core::kMaxFindingsBytes);
static_assert(protocol::kMaxRemarks == core::kMaxRemarks);
static_assert(protocol::kMaxRemarkBytes == core::kMaxRemarkBytes);
static_assert(protocol::kMaxRemarkFiles == core::kMaxRemarkFiles);
static_assert(protocol::kMaxCandidateChanges == orchestration::kMaxQueueWindow);
static_assert(protocol::kMaxResolverTries == orchestration::kMaxResolverTries);

ReportResult::Outcome outcome_of(Outcome outcome) {
  switch (outcome) {
    case Outcome::kSucceeded:
      return ReportResult::SUCCEEDED;
    case Outcome::kFailed:
      return ReportResult::FAILED;
    case Outcome::kCancelled:
      return ReportResult::CANCELLED;
    case Outcome::kConflict:
      return ReportResult::CONFLICT;
  }
  return ReportResult::FAILED;
}

// By the catalogue. An error that it does not know is its agent's own, and may go away.
bool no_retry_helps(const TaskResult& result) {
  if (result.outcome != Outcome::kFailed) return false;
  const CodeInfo* known = find_code(result.error_code);
  return known != nullptr && !known->retry;
}

// An empty text is the same as none, and most are: a message keeps no storage for what was never set.
template <typename Set>
void set_text(std::string& text, Set set) {
  if (!text.empty()) set(std::move(text));
}

template <typename Message>
void add_remarks(Message& out, std::vector<Remark>& remarks) {
  for (Remark& remark : remarks) {
    core::pb::Remark& slot = *out.add_remarks();
    slot.set_kind(std::move(remark.kind));
    slot.set_text(std::move(remark.text));
    for (std::string& file : remark.files) slot.add_files(std::move(file));
  }
}

void add_lists(ReportResult& out, TaskResult& result) {
  for (protocol::ArtifactRef& artifact : result.artifacts) {
    core::pb::Artifact& slot = *out.add_artifacts();
    slot.set_name(std::move(artifact.name));
    slot.set_sha256(std::move(artifact.sha256));
    slot.set_size(static_cast<std::uint64_t>(artifact.size));
  }
  add_remarks(out, result.remarks);
  for (protocol::ChangeResult& change : result.changes) {
    ReportResult::Change& slot = *out.add_changes();
    slot.set_run(parse_run_id(change.run).value_or(RunId{}).value);
    slot.set_task(change.task);
    slot.set_head(std::move(change.head));
    if (!change.evidence.is_null()) slot.set_evidence(to_json(change.evidence));
    add_remarks(slot, change.remarks);
  }
  if (result.resolver_type.empty()) return;
  ReportResult::Resolution& resolution = *out.mutable_resolution();
  resolution.set_agent_type(std::move(result.resolver_type));
  for (protocol::ResolverTry& one : result.resolver_tries) {
    ReportResult::Resolution::Try& slot = *resolution.add_tries();
    slot.set_error_code(std::move(one.error_code));
    slot.set_error_message(std::move(one.error_message));
  }
}

// Some errors are outages whichever worker reports them.
Outage outage_of_result(const TaskResult& result) {
  if (result.outcome != Outcome::kFailed) return {};
  if (result.outage) return result.outage;
  if (result.error_code == "DISK_FULL") return {OutageCause::kDisk, result.error_message};
  if (result.not_before_ms <= 0) return {};
  if (result.error_code == "SIGN_IN_MISSING") return {OutageCause::kKey, result.error_message};
  if (result.error_code != "AGENT_LIMIT_REACHED") return {};
  return {OutageCause::kUsageLimit, result.error_message, result.not_before_ms};
}

void fill_report(ReportResult& out, RunId run, TaskResult& result) {
  out.set_fence(result.fence.value);
  out.set_run(run.value);
  out.set_outcome(outcome_of(result.outcome));
  out.set_final(result.final || no_retry_helps(result));
  out.set_exit_code(static_cast<std::int32_t>(result.exit_code.value_or(0)));
  out.set_changed_files(static_cast<std::uint32_t>(result.changed_files));
  out.set_cost_microusd(result.cost_microusd);
  out.set_check_ms(result.check_ms);
  out.set_keep_artifacts(result.outcome != Outcome::kSucceeded && !result.artifacts.empty());
  if (result.not_before_ms > 0) {
    out.set_not_before_ms(result.not_before_ms);
    out.set_agent_rests(result.agent_rests);
  }
  if (const Outage outage = outage_of_result(result)) *out.mutable_outage() = logged_outage(outage);
  if (!result.output.is_null()) out.set_output(to_json(result.output));
  if (!result.evidence.is_null()) out.set_evidence(to_json(result.evidence));
  if (!result.knowledge.is_null()) out.set_knowledge(to_json(result.knowledge));
  set_text(result.output_blob, [&](std::string text) { out.set_output_blob(std::move(text)); });
  set_text(result.error_code, [&](std::string text) { out.set_error_code(std::move(text)); });
  set_text(result.error_message, [&](std::string text) { out.set_error_message(std::move(text)); });
  set_text(result.branch, [&](std::string text) { out.set_branch(std::move(text)); });
  set_text(result.commit, [&](std::string text) { out.set_commit(std::move(text)); });
  set_text(result.base, [&](std::string text) { out.set_base(std::move(text)); });
  set_text(result.into, [&](std::string text) { out.set_into(std::move(text)); });
  set_text(result.head, [&](std::string text) { out.set_head(std::move(text)); });
  set_text(result.findings, [&](std::string text) { out.set_findings(std::move(text)); });
  set_text(result.conflict, [&](std::string text) { out.set_conflict(std::move(text)); });
  out.set_heard(static_cast<std::uint32_t>(result.heard));
  if (!result.question.text.empty()) {
    core::pb::Question& question = *out.mutable_question();
    question.set_text(result.question.text);
    for (const std::string& choice : result.question.choices) question.add_choices(choice);
    question.set_default_answer(result.question.default_answer);
  }
  add_lists(out, result);
}

Status check_stored(const storage::BlobStore& blobs, const std::string& where, const ReportResult& result) {
  const auto check = [&](const std::string& sha256, const std::string& field) -> Status {
    if (const auto found = blobs.stat(sha256); !found.ok()) {
      return Error(found.error().code(), where + field + ": " + found.error().message(),
                   "PUT the bytes to /v1/artifacts/{sha256} before the result.");
    }
    return {};
  };
  if (!result.output_blob().empty()) EZ_TRY(check(result.output_blob(), ".output_blob"));
  for (int i = 0; i < result.artifacts_size(); ++i) {
    EZ_TRY(check(result.artifacts(i).sha256(), ".artifacts[" + std::to_string(i) + "]"));
  }
  return {};
}

}  // namespace

core::pb::Outage logged_outage(const Outage& outage) {
  core::pb::Outage logged;
  logged.set_cause(std::string(outage_name(outage.cause)));
  logged.set_message(outage.message);
  logged.set_reset_ms(outage.reset_ms);
  logged.set_model(outage.model);
  return logged;
}

Status take_result(WorkResult& out, TaskResult&& result, const std::string& where,
                   const storage::BlobStore& blobs) {
  const auto run = parse_run_id(result.run);
  if (!run) return Error(Code::RequestInvalid, where + ".run: must be the id of a run, such as r12");
  out.attempt = {*run, std::move(result.task), static_cast<std::uint32_t>(result.attempt)};
  out.merge = result.kind == protocol::WorkKind::kMerge;
  const bool goes_on =
      (result.outcome == Outcome::kConflict && result.error_code != core::kTestReviewNeeded) ||
      (result.outcome == Outcome::kSucceeded && !out.merge && !result.commit.empty());
  out.ends = !goes_on && !result.candidate;
  for (const protocol::ChangeResult& change : result.changes) {
    if (const auto id = parse_run_id(change.run); id && !change.head.empty())
      out.landed.push_back({*id, change.task, static_cast<std::uint32_t>(change.attempt)});
  }
  fill_report(out.report, *run, result);
  EZ_TRY(check_stored(blobs, where, out.report));
  if (!out.report.output_blob().empty()) {
    // A larger one is no output of $EZ_OUTPUT; expressions do not see it.
    if (auto text = blobs.get(out.report.output_blob(), protocol::kMaxOutputBytes); text.ok())
      out.report.set_output_whole(std::move(text).value());
  }
  return {};
}

void fit_whole_output(const core::State& state, ReportResult& result) {
  const auto lease = state.leases.find(Fence{result.fence()});
  const core::Run* run = lease == state.leases.end() ? nullptr : state.find_run(lease->second.run);
  const bool used = run != nullptr && lease->second.task < run->tasks.size() &&
                    run->workflow->used_outputs[run->tasks[lease->second.task].definition];
  if (!used) return result.clear_output_whole();
  std::uint64_t bytes = result.output_whole().size();
  for (std::uint32_t i = 0; i < run->tasks.size(); ++i) {
    if (i != lease->second.task) bytes += run->tasks[i].get().whole_bytes;
  }
  if (bytes <= kMaxWholeBytes) return;
  result.clear_output_whole();
  result.clear_output_blob();
  result.set_outcome(ReportResult::FAILED);
  result.set_final(true);
  result.set_error_code("PAYLOAD_TOO_LARGE");
  result.set_error_message("with this output, those that expressions of the run ask for have " +
                           std::to_string(bytes) + " bytes; at most " + std::to_string(kMaxWholeBytes) +
                           " are allowed. Leave large data as an artifact");
}

core::pb::Command unmakeable_item(const core::Lease& lease, const Error& error) {
  core::pb::Command command;
  ReportResult& result = *command.mutable_report_result();
  result.set_fence(lease.fence.value);
  result.set_run(lease.run.value);
  result.set_outcome(ReportResult::FAILED);
  result.set_final(true);
  result.set_error_code(std::string(error.name()));
  result.set_error_message(error.message());
  return command;
}

core::pb::Command give_back(const core::Lease& lease) {
  core::pb::Command command;
  core::pb::ExpireLeases& expire = *command.mutable_expire_leases();
  expire.set_reason("there was no room for it in the answer");
  expire.set_undelivered(true);
  expire.add_fences(lease.fence.value);
  return command;
}

}  // namespace ez::engine
