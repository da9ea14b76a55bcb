#include "protocol/task_result.h"

#include "base/json.h"
#include "protocol/artifact_name.h"
#include "protocol/json_reader.h"
#include "protocol/json_writer.h"
#include "protocol/limits.h"
#include "protocol/outage_report.h"

namespace ez::protocol {
namespace {

constexpr std::size_t kMaxRefBytes = 256;
constexpr std::size_t kMaxCodeBytes = 64;
constexpr std::size_t kMaxTypeBytes = 63;
constexpr std::int64_t kMaxMicrousd = 1'000'000'000'000'000;
constexpr std::int64_t kMaxCheckMs = 1LL << 40;
constexpr std::int64_t kMaxFiles = 10'000'000;
constexpr std::int64_t kMaxArtifactSize = 1LL << 40;

template <typename Io, typename Message>
void describe_output(Io& io, Message& result) {
  io.value("output", result.output);
  if constexpr (Io::kReads) {
    const std::size_t size = result.output.is_null() ? 0 : to_json(result.output).size();
    if (size > kMaxInlineOutputBytes) {
      io.fail(Error(Code::PayloadTooLarge,
                    io.name_of("output") + ": it has " + std::to_string(size) + " bytes; at most " +
                        std::to_string(kMaxInlineOutputBytes) + " are allowed",
                    "PUT it to /v1/artifacts/{sha256} and name it as output_blob."));
    }
  }
  io.sha256("output_blob", result.output_blob);
  if constexpr (Io::kReads) {
    if (!result.output.is_null() && !result.output_blob.empty())
      io.fail("output_blob", "give either output or output_blob");
  }
}

template <typename Io, typename Artifacts>
void describe_result_artifacts(Io& io, Artifacts& artifacts) {
  io.list("artifacts", artifacts, kMaxArtifacts, [](auto& each, auto& artifact) {
    each.text("name", artifact.name, Unset::kWritten);
    if constexpr (Io::kReads) {
      if (const std::string problem = artifact_name_problem(artifact.name); !problem.empty())
        each.fail("name", problem);
    }
    each.need_sha256("sha256", artifact.sha256);
    each.number("size", artifact.size, 0, kMaxArtifactSize);
  });
}

// It stands deep inside of runs and proofs.
bool is_evidence(const Value& value) {
  return value.is_map() && parse_json(to_json(value), {kMaxEvidenceBytes, 8, kMaxEvidenceBytes}).ok();
}

template <typename Io, typename Evidence>
void describe_evidence(Io& io, Evidence& evidence) {
  io.value("evidence", evidence);
  if constexpr (Io::kReads) {
    if (!evidence.is_null() && !is_evidence(evidence))
      io.fail("evidence", "must be an object of at most 16 KiB and 8 levels");
  }
}

template <typename Io, typename Remarks>
void describe_remarks(Io& io, Remarks& remarks) {
  const auto describe_remark = [](auto& each, auto& remark) {
    each.need_line("kind", remark.kind, kMaxCodeBytes);
    each.prose("text", remark.text, kMaxRemarkBytes, Unset::kWritten);
    each.prose_list("files", remark.files, kMaxArtifacts, kMaxRemarkFiles, kMaxArtifactNameBytes);
  };
  io.list("remarks", remarks, kMaxRemarks, describe_remark, Unset::kLeftOut);
}

template <typename Io, typename Asked>
void describe_question(Io& io, Asked& question) {
  constexpr std::size_t kChoices = 20;  // that are kept
  io.object("question", !question.text.empty(), [&](auto& inner) {
    inner.prose("text", question.text, kMaxErrorBytes);
    inner.prose_list("choices", question.choices, kMaxArtifacts, kChoices, kMaxRemarkBytes);
    inner.prose("default", question.default_answer, kMaxRemarkBytes);
  });
}

template <typename Io, typename Message>
void describe_resolver_result(Io& io, Message& result) {
  io.object("resolver", !result.resolver_type.empty(), [&](auto& resolver) {
    resolver.need_line("agent_type", result.resolver_type, kMaxTypeBytes);
    resolver.list("tries", result.resolver_tries, kMaxResolverTries, [](auto& each, auto& one) {
      each.object("error", !one.error_code.empty(), [&](auto& error) {
        error.need_line("code", one.error_code, kMaxCodeBytes);
        error.prose("message", one.error_message, kMaxErrorBytes, Unset::kWritten);
      });
    });
  });
}

template <typename Io, typename Message>
void describe_candidate(Io& io, Message& result) {
  const auto describe_change = [](auto& each, auto& change) {
    each.need_line("run", change.run, kMaxRunBytes);
    each.need_line("task", change.task, kMaxTaskKeyBytes);
    each.need_number("attempt", change.attempt, 1, kMaxAttempt);
    each.object_name("head", change.head);
    describe_evidence(each, change.evidence);
    describe_remarks(each, change.remarks);
  };
  io.flag("candidate", result.candidate, Unset::kLeftOut);
  io.list("changes", result.changes, kMaxCandidateChanges, describe_change, Unset::kLeftOut);
}

}  // namespace

template <typename Io, Is<TaskResult> Message>
void describe(Io& io, Message& result) {
  io.need_number("fence", result.fence.value, 1, kMaxFence);
  io.need_line("run", result.run, kMaxRunBytes);
  if constexpr (Io::kReads) {
    if (!parse_run_id(result.run)) io.fail("run", "must be the id of a run, such as r12");
  }
  io.need_line("task", result.task, kMaxTaskKeyBytes);
  io.need_number("attempt", result.attempt, 1, kMaxAttempt);
  io.choice("kind", result.kind, kWorkKinds);
  io.need_choice("outcome", result.outcome, kOutcomes);
  describe_output(io, result);
  io.object("error", !result.error_code.empty(), [&](auto& error) {
    error.line("code", result.error_code, kMaxCodeBytes);
    error.prose("message", result.error_message, kMaxErrorBytes, Unset::kWritten);
  });
  io.flag("final", result.final, Unset::kLeftOut);
  io.number("exit_code", result.exit_code, INT32_MIN, INT32_MAX);
  describe_result_artifacts(io, result.artifacts);
  describe_remarks(io, result.remarks);
  io.value("knowledge", result.knowledge);
  if constexpr (Io::kReads) {
    if (!result.knowledge.is_null() &&
        (!result.knowledge.is_map() || to_json(result.knowledge).size() > kMaxKnowledgeBytes))
      io.fail("knowledge", "must be an object of at most 8 KiB");
  }
  describe_evidence(io, result.evidence);
  io.number("check_ms", result.check_ms, 0, kMaxCheckMs, Unset::kLeftOut);
  if (result.kind == WorkKind::kMerge) {
    describe_resolver_result(io, result);
    describe_candidate(io, result);
  }
  io.line("branch", result.branch, kMaxRefBytes);
  io.object_name("commit", result.commit);
  io.object_name("base", result.base);
  io.line("into", result.into, kMaxRefBytes);
  io.object_name("head", result.head);
  io.number("changed_files", result.changed_files, 0, kMaxFiles);
  io.time("not_before", result.not_before_ms);
  io.flag("agent_rests", result.agent_rests, Unset::kLeftOut);
  describe_outage(io, result.outage);
  io.prose("findings", result.findings, kMaxFindings);
  describe_question(io, result.question);
  io.number("heard", result.heard, 0, INT32_MAX, Unset::kLeftOut);
  io.number("cost_microusd", result.cost_microusd, 0, kMaxMicrousd);
  io.object("used", result.used_memory_mb > 0, [&](auto& used) {
    used.number("memory_mb", result.used_memory_mb, 0, INT32_MAX);
    used.number("millicores", result.used_millicores, 0, INT32_MAX);
  });
  io.prose("conflict", result.conflict, kMaxConflictBytes);
  io.value("spans", result.spans);
}

template void describe(JsonReader& io, TaskResult& result);
template void describe(JsonWriter& io, const TaskResult& result);

std::string_view to_text(Outcome outcome) {
  for (const auto& [each, name] : kOutcomes) {
    if (each == outcome) return name;
  }
  return "failed";
}

Result<TaskResult> parse_task_result(std::string_view json) {
  EZ_ASSIGN(const JsonDocument document, JsonDocument::read(json));
  return read_message<TaskResult>(document.root());
}

void append_json(std::string& out, const TaskResult& result) { append_message(out, result); }

std::string to_json(const TaskResult& result) {
  std::string out;
  append_json(out, result);
  return out;
}

TaskResult failure_of(const WorkItem& item, Outcome outcome, const Error& error) {
  TaskResult result;
  result.run = item.run;
  result.task = item.task;
  result.attempt = item.attempt;
  result.fence = item.fence;
  result.kind = item.kind;
  result.candidate = !item.merge.changes.empty();
  result.outcome = outcome;
  result.error_code = error.name();
  result.error_message = error.message().substr(0, 2000);
  return result;
}

}  // namespace ez::protocol
