// GET /v1/runs/{run}/proof: the record of a finished run as a signed statement. Nothing is stored: the same
// record and key give the same bytes.
#include "protocol/proof.h"

#include <map>

#include "api/context.h"
#include "base/json.h"
#include "base/value_members.h"
#include "core/acceptance_view.h"
#include "core/budget.h"
#include "core/goal_evidence.h"
#include "core/goal_run.h"
#include "core/goal_view.h"
#include "core/verdict_view.h"
#include "engine/goal_items.h"
#include "engine/work_item.h"
#include "git/workspace/file_lock.h"
#include "security/crypto/dsse.h"
#include "verdict/review.h"

namespace ez::api {
namespace {

struct TaskSpending {
  std::int64_t microusd = 0;
  std::set<std::string> models;
};

// Scenarios have their own place, without what the product printed. Of a review, it has the figures.
Value proven_evidence(const std::string& json) {
  Value evidence = parsed_or_null(json);
  if (const Value* review = evidence.find("review")) {
    Value figures;
    for (const char* key :
         {"state", "agent_type", "rounds", "probes", "examples", "claims", "unread_count"}) {
      if (const Value* member = review->find(key)) figures.set(key, *member);
    }
    evidence.set("review", std::move(figures));
  }
  if (evidence.find("acceptance") == nullptr) return evidence;
  Value rest;
  for (const auto& [key, member] : evidence.as_map()) {
    if (key != "acceptance") rest.set(key, member);
  }
  return rest;
}

Value::List proven_scenarios(const core::Run& run) {
  const auto or_null = [](const std::string& text) { return text.empty() ? Value() : Value(text); };
  Value::List scenarios;
  for (const core::ScenarioResult& result : core::scenario_results(run)) {
    scenarios.emplace_back(Value::Map{{"task", run.key_of(run.tasks[result.task])},
                                      {"scenario", result.scenario},
                                      {"verdict", result.verdict},
                                      {"script", or_null(result.script)},
                                      {"agent_type", or_null(result.agent_type)},
                                      {"held_before", result.held_before},
                                      {"before", or_null(result.before)},
                                      {"after", or_null(result.after)}});
  }
  return scenarios;
}

// What repeats the check elsewhere. A proof travels, so it holds no variables, inputs or files: null where
// the check needs these.
Result<Value> repeat_settings(protocol::WorkItem item) {
  item.merge = {};  // the gate of a goal is large
  const auto uses = [&](std::string_view name) { return item.verify.find(name) != std::string::npos; };
  if (!item.env.empty() || !item.secrets.empty() || uses("EZ_FILES") || uses("EZ_INPUT") ||
      uses("EZ_DEPENDENCIES") || uses("/ez/"))
    return Value();
  EZ_ASSIGN(const Value whole, parse_json(to_json(item)));
  Value out(Value::Map{});
  for (const std::string_view key : {"lease", "sandbox", "environment"}) {
    if (const Value* part = whole.find(key)) out.set(key, *part);
  }
  return out;
}

Result<Value> proven_change(const core::Run& run, std::uint32_t index, const TaskSpending& spent) {
  EZ_ASSIGN(const protocol::WorkItem item, engine::check_item(run, index));
  EZ_ASSIGN(Value repeat, repeat_settings(item));
  const core::TaskDetail& detail = run.tasks[index].get();
  const auto or_null = [](const std::string& text) { return text.empty() ? Value() : Value(text); };
  return Value(Value::Map{{"task", item.task},
                          {"attempt", static_cast<std::int64_t>(item.attempt)},
                          {"base", or_null(detail.base)},
                          {"commit", or_null(detail.commit)},
                          {"merge", detail.head},
                          {"verify", or_null(item.verify)},
                          {"evidence", proven_evidence(detail.evidence)},
                          {"merge_check", parsed_or_null(detail.merge_evidence)},
                          {"final_check", parsed_or_null(detail.final_evidence)},
                          {"agent_type", item.agent_type},
                          {"resolver", detail.resolution ? Value(detail.resolution->agent_type) : Value()},
                          {"models", Value::List(spent.models.begin(), spent.models.end())},
                          {"cost_microusd", spent.microusd},
                          {"taken_over", run.tasks[index].seeded},
                          {"decided_by", or_null(detail.decided_by)},
                          {"repeat", std::move(repeat)}});
}

Error proof_too_large() {
  return Error(Code::PayloadTooLarge, "the proof of this run would have more than 5 MiB",
               "Its tasks have the same facts as `evidence`: ez show --json.");
}

// What the task was for, in the plan of its goal.
Value proven_step(const core::goals::Goal& goal, const core::goals::Step& step) {
  Value::List requirements;
  for (const core::goals::Index index : step.requirements)
    requirements.emplace_back(goal.requirements[index].id);
  return Value::Map{{"role", to_text(step.role)},
                    {"requirements", std::move(requirements)},
                    {"verify", step.verify.empty() ? Value() : Value(step.verify)}};
}

// A proof holds no output, and that follows the first words of why a check or a task has failed.
Value proven_note(const core::goals::Requirement& requirement) {
  using enum core::goals::Standing;
  const bool is_reason = requirement.set_aside || requirement.state == kWaived ||
                         requirement.state == kDropped ||
                         (requirement.state == kUncheckable && !requirement.is_optional);
  const std::string note =
      is_reason ? requirement.note : requirement.note.substr(0, requirement.note.find(": "));
  return note.empty() ? Value() : Value(note);
}

Result<Value> proven_goal(const core::Run& run) {
  EZ_ASSIGN(protocol::WorkItem item, engine::requirement_item(run));
  Value::List requirements = core::requirement_evidence(run);
  for (std::size_t i = 0; i < requirements.size(); ++i) {
    const core::goals::Requirement& requirement = run.goal->requirements[i];
    item.verify = requirement.check;
    EZ_ASSIGN(Value repeat, repeat_settings(item));
    requirements[i].set("note", proven_note(requirement));
    requirements[i].set("repeat", std::move(repeat));
  }
  const Value summary = core::goal_summary(run);
  return Value(Value::Map{{"met", summary.bool_or("met", false)},
                          {"stop", *summary.find("stop")},
                          {"requirements", std::move(requirements)}});
}

Result<Value::List> proven_changes(const core::Run& run) {
  std::map<std::uint32_t, TaskSpending> spent;
  if (run.costs) {
    for (const auto& [key, sum] : *run.costs) {
      spent[key.task].microusd += sum.microusd;
      if (key.source == core::CostSource::kGateway) spent[key.task].models.insert(key.model);
    }
  }
  const core::Verdicts verdicts(run);
  Value::List changes;
  std::size_t bytes = 0;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (run.tasks[i].get().head.empty()) continue;
    EZ_ASSIGN(Value change, proven_change(run, i, spent[i]));
    change.set("outcome", member_at(verdicts.of_task(i), "outcome"));
    if (const core::goals::Step* step = core::step_of(run, i))
      change.set("plan", proven_step(*run.goal, *step));
    bytes += to_json(change).size();
    if (bytes > protocol::kMaxStatementBytes) return proof_too_large();
    changes.push_back(std::move(change));
  }
  return changes;
}

// The first proof makes it; two at once must not make one each.
Result<security::Key> proof_key(const Services& services) {
  const std::string path = services.data_dir / protocol::kProofKeyFile;
  EZ_ASSIGN(const agents::FileLock lock, agents::FileLock::acquire(path + ".lock", std::chrono::seconds(10)));
  return security::Key::load_or_create(path, security::KeyType::kEd25519);
}

Result<Value> signed_proof(const Services& services, const core::Run& run) {
  const std::string id = to_text(run.id);
  if (!core::is_terminal(run.state))
    return Error(Code::WrongState, id + " is not over", "`ez follow " + id + "` waits for its end.");
  EZ_ASSIGN(Value::List changes, proven_changes(run));
  const std::string head = run.goal ? core::goal_commit(run) : run.head;
  // A goal whose requirements held from the start has no work, and still something to prove.
  const bool has_claims =
      run.goal && !run.goal->requirements.empty() && run.tasks.size() != 0 && !head.empty();
  if (changes.empty() && !has_claims) return Error(Code::NothingToCheck, id + " merged no work");
  Value::Map files;
  for (const core::ShippedFile& file : run.workflow->files) files.emplace_back(file.path, file.sha256);
  Value predicate(Value::Map{{"run", id},
                             {"state", core::to_text(run.state)},
                             {"workflow", run.definition().name},
                             {"version", std::int64_t{run.workflow->version}},
                             {"files", std::move(files)},
                             {"branch", run.branch},
                             {"head", head},
                             {"created_at", format_time(run.created_ms)},
                             {"finished_at", format_time(run.finished_ms)},
                             {"cost_microusd", run.cost_microusd},
                             {"changes", std::move(changes)}});
  if (const std::int64_t unconfirmed = core::unconfirmed_cost(run); unconfirmed != 0)
    predicate.set("unconfirmed_microusd", unconfirmed);
  predicate.set("verdict", verdict::without_quotes(core::Verdicts(run).of_run()));
  if (has_claims) {
    EZ_ASSIGN(Value goal, proven_goal(run));
    predicate.set("goal", std::move(goal));
  }
  if (Value::List scenarios = proven_scenarios(run); !scenarios.empty())
    predicate.set("acceptance", std::move(scenarios));
  if (to_json(predicate).size() > protocol::kMaxStatementBytes) return proof_too_large();
  Value subjects;
  subjects.push(Value::Map{{"name", run.branch}, {"digest", Value::Map{{"gitCommit", head}}}});
  const Value statement(Value::Map{{"_type", protocol::kStatementType},
                                   {"subject", subjects},
                                   {"predicateType", protocol::kProofPredicateType},
                                   {"predicate", predicate}});
  EZ_ASSIGN(const security::Key key, proof_key(services));
  EZ_ASSIGN(Value envelope, security::sign_envelope(key, security::kInTotoPayloadType, to_json(statement)));
  return Value(Value::Map{{"envelope", std::move(envelope)}, {"public_key", key.public_pem()}});
}

Status show_proof(Context& context, Request& request, const DeferredPtr& answer) {
  EZ_TRY(request.query.only({"namespace"}));
  EZ_ASSIGN(const RunId run, run_of(request));
  with_run(
      context, answer, run, security::Permission::kRunRead, [&context, answer](const Cow<core::Run>& found) {
        transfer(context, answer,
                 [&context, answer, found] { answer->result(200, signed_proof(context.services, *found)); });
      });
  return {};
}

}  // namespace

void add_proof_routes(Router& router, Context& context) {
  add_route(router, context,
            {Method::kGet, "/v1/runs/{run}/proof", security::Permission::kRunRead,
             "The signed proof of a finished run", show_proof});
}

}  // namespace ez::api
