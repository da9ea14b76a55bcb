#include "engine/follow_up.h"

#include <algorithm>

#include "base/json.h"
#include "base/untrusted.h"
#include "base/value_members.h"
#include "config/network_list.h"
#include "core/conversation.h"
#include "core/each_view.h"
#include "core/follow_up_seed.h"
#include "core/trace_ids.h"
#include "core/unread_messages.h"
#include "core/variables.h"
#include "orchestration/each_job.h"
#include "orchestration/file/agent_network.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/job_stops.h"
#include "orchestration/request_size.h"
#include "orchestration/review_job.h"
#include "prompts/prompts.h"
#include "protocol/session.h"

namespace ez::engine {
namespace {

// For an agent without its session, and for reviewers. The oldest leave first.
constexpr std::size_t kMaxEarlierRequestBytes = 2 * orchestration::kMaxRequestBytes;  // of all
constexpr std::size_t kMaxFollowUpFiles = 100;

// The findings by probes for which the task's last work was held, in this run or the one that it follows.
Value::List open_probes_of(const core::Run& run, const core::Task& task) {
  const bool is_review = orchestration::is_review_task(run.definition_of(task)) && core::is_each_job(run);
  if (!is_review && (!task.get().head.empty() || task.state == core::TaskState::kSucceeded)) return {};
  const core::Seed* seed = core::follow_up_seed(run, task);
  if (task.get().evidence.empty() && seed != nullptr)
    return list_at(parsed_or_null(seed->output), "open_probes");
  Value::List open = list_at(member_at(parsed_or_null(task.get().evidence), "review"), "findings");
  std::erase_if(open, [](const Value& finding) { return finding.string_or("severity", "") != "review"; });
  return open;
}

// The artifact with the examples of a job's last review, and what was read; empty: none.
std::string review_record_of(const core::Run& run, const core::Task& task) {
  const std::string own(member_at(parsed_or_null(task.get().evidence), "review").string_or("record", ""));
  const core::Seed* seed = core::follow_up_seed(run, task);
  return !own.empty() || seed == nullptr
             ? own
             : std::string(parsed_or_null(seed->output).string_or("review_record", ""));
}

// The task whose last review this one goes on from.
const core::Task& last_reviewed_task(const core::Run& run, const core::Task& task) {
  if (!core::is_each_job(run) || run.definition_of(task).id != orchestration::each::kSecondReview)
    return task;
  const auto first = run.definition().find_task(orchestration::each::kReview);
  return first ? run.tasks[*first] : task;
}

bool is_by_one_author(const Value& checks) {
  const orchestration::CheckRules rules = orchestration::check_rules_of(checks);
  return !rules.write && rules.race.empty() && rules.candidates.empty();
}

const core::Artifact* session_among(const std::vector<core::Artifact>& artifacts) {
  const auto found = std::ranges::find(artifacts, protocol::kSessionArtifact, &core::Artifact::name);
  return found == artifacts.end() ? nullptr : &*found;
}

const core::Artifact* session_to_continue(const core::Run& run, const core::Task& task) {
  if (task.get().error.code == "MODEL_CONTEXT_FULL") return nullptr;
  if (const core::Artifact* own = session_among(task.get().artifacts)) return own;
  const core::Seed* seed = core::follow_up_seed(run, task);
  return seed == nullptr ? nullptr : session_among(seed->artifacts);
}

bool is_go_on(const std::string& text) { return text == prompts::text("follow-up/go-on"); }

// The person has given up this sentence of a job. Its task runs again with the job, but only a message of
// theirs brings the sentence back.
bool stays_given_up(const core::Run& run, const core::Task& task, const std::string& text) {
  if (!is_job(run) || (!is_go_on(text) && text != prompts::text("follow-up/only-resolve"))) return false;
  const bool is_cancelled = task.state == core::TaskState::kCancelled && !is_go_on(text);
  return core::is_given_up(run, task) ||
         (!run.head.empty() && (task.get().error.code == "REJECTED" || is_cancelled));
}

bool was_interrupted(const core::Task& task) {
  return task.attempt > 0 && task.state != core::TaskState::kSucceeded &&
         (task.state == core::TaskState::kCancelled || orchestration::is_interruption(task.get().error.code));
}

std::string findings_to_tell(const core::TaskDetail& task) {
  const auto is_stop = [](const auto& remark) { return remark.kind == orchestration::kFixStoppedRemark; };
  return std::ranges::any_of(task.remarks, is_stop) ? task.conflict : task.findings;
}

bool has_cut_review(const std::string& evidence) {
  return member_at(parsed_or_null(evidence), "review").bool_or("cut_short", false);
}

// The review of a follow-up reads the work of the job's other tasks too.
void drop_cut_reviews(core::pb::StartRun& command) {
  for (core::pb::SeedTask& seed : *command.mutable_seeds()) {
    if (!has_cut_review(seed.evidence())) continue;
    Value::Map members = parsed_or_null(seed.evidence()).as_map();
    std::erase_if(members, [](const auto& member) { return member.first == "review"; });
    seed.set_evidence(members.empty() ? "" : to_json(Value(std::move(members))));
  }
}

// The trace of the job's first run, under which its reviews are kept.
std::string job_name_of(const core::Run& run, const core::Task& task) {
  const core::Seed* seed = core::follow_up_seed(run, task);
  const std::string own = traceparent_text(core::run_context(run));
  return seed == nullptr ? own : std::string(parsed_or_null(seed->output).string_or("job", own));
}

// The attempt whose result the server never took, so that only its worker has the session; null: none.
Value stopped_attempt(const core::Run& run, const core::Task& task) {
  if (task.attempt == 0) {
    const core::Seed* seed = core::follow_up_seed(run, task);
    return seed == nullptr ? Value() : Value(member_at(parsed_or_null(seed->output), "stopped"));
  }
  const std::string& code = task.get().error.code;
  // One that still runs is cancelled as soon as its follow-up exists.
  if (task.state != core::TaskState::kCancelled && task.state != core::TaskState::kRunning &&
      code != "TASK_TIMEOUT" && code != "LEASE_EXPIRED")
    return {};
  return Value::Map{{"run", to_text(run.id)},
                    {"traceparent", traceparent_text(core::run_context(run))},
                    {"attempt", std::int64_t{task.attempt}}};
}

// What was asked for and attached in all rounds so far, besides the task's own prompt.
struct EarlierRounds {
  Value::List requests;
  std::vector<core::Artifact> files;

  void add_request(const std::string& text) {
    if (is_go_on(text)) return;
    std::erase(requests, Value(text));
    requests.emplace_back(text);
    std::size_t bytes = 0;
    const auto dropped = std::find_if(requests.rbegin(), requests.rend(), [&](const Value& request) {
      return (bytes += request.as_string().size()) > kMaxEarlierRequestBytes;
    });
    if (dropped == requests.rend()) return;
    requests.erase(requests.begin(), dropped.base());
    requests.emplace(requests.begin(), prompts::text("follow-up/left-out"));
  }

  void add_file(const core::Artifact& file) {
    if (file.name == protocol::kSessionArtifact) return;
    std::erase_if(files, [&](const core::Artifact& known) { return known.name == file.name; });
    if (files.size() == kMaxFollowUpFiles) files.erase(files.begin());
    files.push_back(file);
  }
};

// The follow-up of a job answers for the work of all its tasks.
EarlierRounds earlier_rounds(const core::Run& run, const core::Task& task) {
  EarlierRounds rounds;
  for (std::uint32_t i = 0; i < run.tasks.size() && is_job(run) && !core::is_each_job(run); ++i) {
    const core::Task& other = run.tasks[i];
    if (&other == &task || other.state != core::TaskState::kSucceeded || !can_follow_up(run, other) ||
        core::is_given_up(run, other))
      continue;
    const auto prompt =
        core::render(run, &other, *run.definition_of(other).prompt, Template::Quoting::kPlain);
    if (prompt.ok()) rounds.add_request(*prompt);
  }
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Seed* seed = core::follow_up_seed(run, run.tasks[i]);
    if (seed == nullptr || (&run.tasks[i] != &task && !is_job(run))) continue;
    for (const std::string& text : texts_at(parsed_or_null(seed->output), "requests"))
      rounds.add_request(text);
    rounds.add_request(seed->comment);
    for (const core::Artifact& file : seed->artifacts) rounds.add_file(file);
  }
  if (!task.get().comment.empty()) rounds.add_request(task.get().comment);
  return rounds;
}

// Adds what people have typed during the work to the requests. Returns what the agent may not have heard.
std::string carry_messages(const core::Task& task, const std::string& newest, EarlierRounds& rounds) {
  std::string unheard, question;
  for (const Value& said : core::said_view(task, 0)) {
    const std::string kind(said.string_or("kind", "")), text(said.string_or("text", ""));
    if (kind == "question") question = mark_untrusted(text, "the author, as a question") + "\n\n";
    if ((kind != "tell" && kind != "answer") || said.string_or("by", "") == "ez" || text == newest) continue;
    rounds.add_request(kind == "answer" ? question + text : text);
    if (said.int_or("number", 0) > core::conversation_of(task).heard())
      unheard += "\n\n" + prompts::text("follow-up/message", {{"text", text}});
  }
  return unheard;
}

void add_network_entries(Value& conversation, const std::vector<std::string>& more) {
  Value::List entries = list_at(conversation, "network");
  for (const std::string& entry : more) {
    std::erase(entries, Value(entry));
    if (entries.size() >= config::kMaxNetworkEntries) entries.erase(entries.begin());
    entries.emplace_back(entry);
  }
  if (!entries.empty()) conversation.set("network", std::move(entries));
}

}  // namespace

bool is_job(const core::Run& run) {
  return run.definition().job.is_change() && !run.goal && !run.repository.empty();
}

bool can_follow_up(const core::Run& run, const core::Task& task) {
  const orchestration::Task& definition = run.definition_of(task);
  return !run.repository.empty() && definition.prompt && task.child_count == 0 &&
         definition.workspace == orchestration::WorkspaceMode::kWrite && definition.quorum.is_null() &&
         is_by_one_author(definition.checks);
}

std::vector<std::string> unfinished_tasks(const core::Run& run) {
  std::vector<std::string> keys;
  for (std::uint32_t i = 0; i < run.tasks.size() && !core::is_each_job(run); ++i) {
    const core::Task& task = run.tasks[i];
    const bool began =
        task.attempt > 0 || core::follow_up_seed(run, task) != nullptr || core::unread_messages(task) > 0;
    if (began && task.state != core::TaskState::kSucceeded && can_follow_up(run, task))
      keys.push_back(run.key_of(task));
  }
  return keys;
}

std::vector<std::string> tasks_to_follow_up(const core::Run& run) {
  if (core::is_each_job(run)) return {std::string(orchestration::each::kFirst)};
  std::vector<std::string> keys = unfinished_tasks(run);
  for (const bool seeded : {false, true}) {
    for (std::uint32_t i = 0; i < run.tasks.size() && keys.empty(); ++i) {
      if (run.tasks[i].seeded == seeded && can_follow_up(run, run.tasks[i]))
        keys.push_back(run.key_of(run.tasks[i]));
    }
  }
  return keys;
}

std::vector<std::string> stopped_batches(const core::Run& run) {
  std::vector<std::string> keys;
  if (!core::is_each_job(run) || run.rollback) return keys;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    if (task.instance != core::kNoInstance && task.state != core::TaskState::kSucceeded &&
        task.state != core::TaskState::kFailed &&
        (task.attempt > 0 || core::follow_up_seed(run, task) != nullptr))
      keys.push_back(run.key_of(task));
  }
  return keys;
}

std::vector<std::string> stopped_tasks(const core::Run& run) {
  if (!is_job(run) || run.rollback || !core::is_terminal(run.state)) return {};
  const bool has_items = core::is_each_job(run);
  std::vector<std::string> keys = has_items ? tasks_to_follow_up(run) : unfinished_tasks(run);
  if (!keys.empty()) {
    std::erase_if(keys, [&](const std::string& key) {
      if (run.find(key) == UINT32_MAX) return true;
      const core::Task& task = run.tasks[run.find(key)];
      return !was_interrupted(task) && core::unread_messages(task) == 0;
    });
    return keys;
  }
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (run.tasks[i].attempt > 0 && core::unread_messages(run.tasks[i]) > 0)
      keys.push_back(run.key_of(run.tasks[i]));
  }
  if (!keys.empty()) return keys;
  keys = tasks_with_stopped_review(run);
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (run.tasks[i].seeded && has_cut_review(run.tasks[i].get().evidence))
      keys.push_back(run.key_of(run.tasks[i]));
  }
  keys.resize(std::min<std::size_t>(keys.size(), 1));  // its review covers the work of all
  return keys;
}

EarlierWork earlier_work_of(const core::Run& run, const core::Task& task) {
  const core::Seed* seed = core::follow_up_seed(run, task);
  const Value record = seed == nullptr ? Value() : parsed_or_null(seed->output);
  return {std::string(record.string_or("commit", "")),
          std::string(record.string_or("parent", "")),
          std::string(record.string_or("conflicting", "")),
          record.bool_or("new_commits", false),
          record.bool_or("taken", false),
          texts_at(record, "conflicts"),
          std::string(record.string_or("original", ""))};
}

void add_follow_up(core::pb::StartRun& command, const core::Run& run, const core::Task& task,
                   const FollowUp& follow_up, const EarlierWork& work) {
  EarlierRounds rounds = earlier_rounds(run, task);
  for (const core::Artifact& file : follow_up.files) rounds.add_file(file);
  const bool given_up = stays_given_up(run, task, follow_up.text);
  if (const core::Artifact* session = session_to_continue(run, task);
      session != nullptr && given_up == core::is_given_up(run, task))
    rounds.files.push_back(*session);
  const bool has_finding =
      !given_up && task.state != core::TaskState::kSucceeded && task.get().error.code != "AGENT_BLOCKED";
  Value allowed;
  set_agent_network(allowed, run, task);
  add_network_entries(allowed, follow_up.network);
  // Work that only goes on keeps its prompt, in which the last message stands whole.
  const core::Seed* last = is_go_on(follow_up.text) ? core::follow_up_seed(run, task) : nullptr;
  if (last != nullptr) std::erase(rounds.requests, Value(last->comment));
  std::string unheard = carry_messages(task, follow_up.text, rounds);
  // The run before ended before its agent began, so the session lacks that message too.
  if (const core::Seed* skipped = task.attempt == 0 ? core::follow_up_seed(run, task) : nullptr) {
    if (!is_go_on(skipped->comment))
      unheard.insert(0, "\n\n" + prompts::text("follow-up/message", {{"text", skipped->comment}}));
    unheard.insert(0, parsed_or_null(skipped->output).string_or("findings", ""));
  }
  if (is_job(run) && !work.is_taken) drop_cut_reviews(command);
  core::pb::SeedTask& seed = seed_of(command, run.key_of(task));
  seed.set_comment(last != nullptr ? last->comment : follow_up.text);
  seed.set_output(
      to_json(Value(Value::Map{{"commit", work.commit},
                               {"parent", work.parent},
                               {"conflicting", work.conflicting},
                               {"new_commits", work.has_new_commits},
                               {"taken", work.is_taken},
                               {"conflicts", Value::List(work.conflicts.begin(), work.conflicts.end())},
                               {"original", work.original},
                               {"goes_on", is_go_on(follow_up.text)},
                               {"given_up", given_up},
                               {"stopped", given_up ? Value() : stopped_attempt(run, task)},
                               {"job", job_name_of(run, task)},
                               {"findings", (has_finding ? findings_to_tell(task.get()) : "") + unheard},
                               {"open_probes", open_probes_of(run, task)},
                               {"review_record", review_record_of(run, task)},
                               {"network", list_at(allowed, "network")},
                               {"requests", std::move(rounds.requests)}})));
  seed.clear_artifacts();
  add_seed_artifacts(seed, rounds.files);
}

void set_agent_network(Value& conversation, const core::Run& run, const core::Task& task) {
  if (const Value& rules = run.definition_of(task).conversation; !rules.is_null())
    orchestration::copy_agent_network(rules, conversation, core::said_view(task, 0));
  if (const core::Seed* seed = core::follow_up_seed(run, task))
    add_network_entries(conversation, texts_at(parsed_or_null(seed->output), "network"));
}

void add_messages(protocol::WorkItem& item, const core::Run& run, const core::Task& task) {
  if (!item.prompt.given()) return;
  const auto add = [&](const std::string& text) {
    if (!text.empty() && !is_go_on(text)) item.prompt += "\n\nA person says about this task:\n\n" + text;
  };
  const core::Seed* seed = core::follow_up_seed(run, task);
  if (seed == nullptr) return add(task.get().comment);
  if (core::is_given_up(run, task)) item.prompt = prompts::text("follow-up/of-others");
  for (const std::string& text : texts_at(parsed_or_null(seed->output), "requests"))
    item.prompt += "\n\n" + prompts::text("follow-up/asked-earlier", {{"request", text}});
  add(seed->comment);
  if (task.get().comment != seed->comment) add(task.get().comment);
  for (const core::Artifact& file : seed->artifacts) {
    const bool is_shipped = std::ranges::count(run.workflow->files, file.name, &core::ShippedFile::path) > 0;
    if (file.name != protocol::kSessionArtifact && !is_shipped)
      item.files.push_back({file.name, file.sha256});
  }
}

void add_earlier_work(protocol::WorkItem& item, const core::Run& run, const core::Task& task) {
  if (item.checks.find("probes") != nullptr) {
    const core::Task& reviewed = last_reviewed_task(run, task);
    if (Value::List open = open_probes_of(run, reviewed); !open.empty())
      item.conversation.set("open_probes", std::move(open));
    if (const std::string record = is_job(run) ? review_record_of(run, reviewed) : ""; !record.empty())
      item.conversation.set("review_record", record);
    if (is_by_one_author(item.checks)) item.conversation.set("job", job_name_of(run, task));
  }
  const core::Seed* seed = core::follow_up_seed(run, task);
  if (seed == nullptr || !item.prompt.given() || !task.get().head.empty() || !is_by_one_author(item.checks))
    return;
  Value follow_up = parsed_or_null(seed->output);
  follow_up.set("requests", Value());  // the prompt has them
  follow_up.set("text", seed->comment);
  if (const core::Artifact* session = session_among(seed->artifacts))
    follow_up.set("session", session->sha256);
  item.conversation.set("follow_up", std::move(follow_up));
}

}  // namespace ez::engine
