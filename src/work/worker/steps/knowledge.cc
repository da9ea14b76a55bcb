#include "worker/steps/knowledge.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "base/value_members.h"
#include "worker/steps/outline.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxKnowledgeSearches = 30;
constexpr std::size_t kMaxLessonsOfAttempt = 3;
constexpr std::size_t kMaxNotedBytes = 1'000;
constexpr std::size_t kMaxGivenItems = 40;
constexpr std::size_t kReportedFindingsBytes = 400;

// The end of what the check printed, which follows the first empty line of the findings.
std::string_view printed_by_check(std::string_view findings) {
  findings.remove_prefix(std::min(findings.find("\n\n"), findings.size()));
  if (findings.size() <= kReportedFindingsBytes) return strip(findings);
  // Whole lines, or else words: the server knows a credential by its beginning and by what stands before it.
  findings = strip(findings.substr(findings.size() - kReportedFindingsBytes));
  const std::size_t line = findings.find('\n');
  return strip(
      findings.substr(std::min(line != std::string_view::npos ? line : findings.find(' '), findings.size())));
}

// Of several who worked, the one whose work was taken.
std::string author_of_result(const protocol::WorkItem& item, const protocol::TaskResult& result) {
  std::string type(result.evidence.string_or("author", item.agent_type));
  for (const char* contest : {"ballots", "race", "candidates"}) {
    for (const Value& each : list_at(result.evidence, contest)) {
      if (!each.bool_or("taken", false)) continue;
      if (each.find("agent") != nullptr) return std::string(each.string_or("agent", ""));
      type = each.string_or("agent_type", item.agent_type);
    }
  }
  return type == item.agent_type && !item.agent_model.empty() ? type + "/" + item.agent_model : type;
}

}  // namespace

AttemptKnowledge::AttemptKnowledge(const Job& job, KnowledgePort* graph)
    : job_(job), graph_(job.uses_knowledge() ? graph : nullptr) {
  if (graph_ == nullptr) return;
  const Result<std::string> told = ask("", "");
  if (told.ok()) {
    briefing_ = *told;
    job_.briefing = briefing_;
  } else {
    job.log.note("it works without knowledge: " + told.error().message());
  }
}

Status AttemptKnowledge::add_tools(ToolBox& box) {
  if (graph_ == nullptr) return {};
  const Value query = object_schema({{"query", "string", "Words, paths or names in the code."}});
  const auto searching = [this](const char* what) {
    return [this, what](const Value& input) { return search(what, input.string_or("query", "")); };
  };
  // Also while there is nothing to find: adding them later would void the provider's cache of the
  // conversation. Recordings were made without them.
  if (!is_blank_ || !job_.item.conversation.bool_or("recorded", false)) {
    EZ_TRY(box.add("search_solutions",
                   "Finds earlier tasks of this repository: what solved them, why attempts were refused.",
                   query, searching("solutions")));
    EZ_TRY(box.add("search_lessons", "Finds what agents and people have noted about this repository.", query,
                   searching("lessons")));
  }
  return box.add(
      "note_lesson",
      "Notes a lasting fact about this repository that would have saved you time, for later agents.",
      object_schema({{"text", "string", "One or two sentences that are clear without this task."}}),
      [this](const Value& input) { return note(input.string_or("text", "")); });
}

Result<std::string> AttemptKnowledge::ask(const std::string& what, std::string_view text) {
  const Value question =
      Value::Map{{"key", job_.item.model_gateway.key}, {"search", what}, {"text", job_.secrets.masked(text)}};
  EZ_ASSIGN(const Value answer, graph_->ask(question, job_.cancel));
  const Value* given = answer.find("given");
  if (given == nullptr || !given->is_list())
    return Error(Code::ServerUnreachable, "the answer names nothing");
  if (what.empty()) is_blank_ = answer.bool_or("blank", false);
  std::string names;
  for (const Value& name : given->as_list()) {
    if (!name.is_string() || std::count(given_.begin(), given_.end(), name) > 0) continue;
    names += (names.empty() ? "" : ", ") + name.as_string();
    if (given_.size() < kMaxGivenItems) given_.push_back(name);
  }
  if (!names.empty()) job_.log.note("given: " + names);
  return job_.secrets.masked(answer.string_or("text", ""));
}

ToolAnswer AttemptKnowledge::search(const std::string& what, std::string_view text) {
  const std::lock_guard lock(mutex_);
  if (++searches_ > kMaxKnowledgeSearches) return tool_error("This attempt has used up its searches.");
  const Result<std::string> found = ask(what, text);
  if (!found.ok()) return tool_error(found.error().message());
  return {found->empty() ? "Nothing was found." : *found, false, std::nullopt};
}

ToolAnswer AttemptKnowledge::note(std::string_view text) {
  const Value lesson = job_.secrets.masked(strip(text));
  if (lesson.as_string().empty() || to_json(lesson).size() > kMaxNotedBytes)
    return tool_error("A lesson has 1 to 1000 bytes.");
  const std::lock_guard lock(mutex_);
  if (lessons_.size() == kMaxLessonsOfAttempt) return tool_error("An attempt notes at most 3 lessons.");
  lessons_.push_back(lesson);
  return {"Noted. It is kept with the result of this attempt.", false, std::nullopt};
}

protocol::TaskResult AttemptKnowledge::reported(protocol::TaskResult result) {
  if (job_.item.knowledge.empty()) return result;
  const std::lock_guard lock(mutex_);
  const std::string agent = author_of_result(job_.item, result);
  const bool has_work =
      result.outcome == protocol::Outcome::kSucceeded || result.outcome == protocol::Outcome::kConflict;
  Value::List files;
  if (has_work && !result.commit.empty() && !result.base.empty()) {
    const auto outline = outline_work(job_.item.workspace.repository, result.base, result.commit,
                                      [this](std::string_view text) { return job_.secrets.masked(text); });
    if (outline.ok()) files = *outline;
    if (!outline.ok()) job_.log.note("the graph does not learn its files: " + outline.error().message());
  }
  const std::string findings = job_.secrets.masked(result.findings);
  while (true) {
    result.knowledge = Value::Map{{"agent", agent},
                                  {"given", given_},
                                  {"lessons", lessons_},
                                  {"files", files},
                                  {"findings", printed_by_check(findings)}};
    Value::List& spare = files.empty() ? given_ : files;
    if (to_json(result.knowledge).size() <= protocol::kMaxKnowledgeBytes || spare.empty()) return result;
    spare.pop_back();
  }
}

}  // namespace ez::agents
