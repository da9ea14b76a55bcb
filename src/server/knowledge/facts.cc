#include "knowledge/facts.h"

#include "base/clock.h"
#include "base/value_members.h"
#include "config/repository_source.h"
#include "knowledge/text.h"

namespace ez::knowledge {
namespace {

// "src/date.py +3 -1 (parse, Date); README.md +1 -0".
std::string outline_of(const std::vector<FileFacts>& files) {
  std::string out;
  for (const FileFacts& file : files) {
    out += (out.empty() ? "" : "; ") + file.path + " +" + std::to_string(file.added) + " -" +
           std::to_string(file.removed);
    for (const std::string& symbol : file.symbols)
      out += (&symbol == &file.symbols[0] ? " (" : ", ") + symbol;
    if (!file.symbols.empty()) out += ")";
  }
  return out;
}

}  // namespace

std::string repository_name(std::string_view repository) {
  constexpr std::size_t kMaxNameBytes = 2'000;
  const auto sources = config::parse_repository_sources(repository);
  if (!sources.ok()) return clean_text(without_secrets(repository), kMaxNameBytes);
  std::string name;
  for (const config::RepositorySource& source : *sources) {
    if (!name.empty()) name += config::kRepositorySeparator;
    if (!source.name.empty()) name += source.name + "=";
    name += source.is_address() ? source.identity() : source.location;
    while (name.size() > 1 && name.ends_with('/')) name.pop_back();
    if (!source.folder.empty()) name += "#:" + source.folder;
  }
  return clean_text(name, kMaxNameBytes);
}

Node make_node(const std::string& name_space, NodeKey key, Value::Map properties) {
  properties.emplace_back("id", key.id);
  properties.emplace_back("namespace", name_space);
  return {std::move(key), std::move(properties)};
}

Node task_node(const TaskFacts& facts) {
  Value::List files, symbols, helped, missed;
  for (const FileFacts& file : facts.files) {
    files.emplace_back(file.path);
    symbols.insert(symbols.end(), file.symbols.begin(), file.symbols.end());
  }
  std::string refusal;
  for (const AttemptFacts& attempt : facts.attempts) {
    if (attempt.outcome == AttemptFacts::kRefused) {
      refusal = attempt.code + ": " + attempt.reason;
      missed.insert(missed.end(), attempt.given.begin(), attempt.given.end());
    } else if (attempt.outcome == AttemptFacts::kSolved && !facts.check.empty()) {
      helped.insert(helped.end(), attempt.given.begin(), attempt.given.end());
    }
  }
  return make_node(facts.name_space, {"Task", facts.id()},
                   {{"repository", facts.repository},
                    {"workflow", facts.workflow},
                    {"run", facts.run},
                    {"text", facts.text},
                    {"state", facts.state},
                    {"at", format_time(facts.at_ms)},
                    {"at_ms", facts.at_ms},
                    {"attempts", std::int64_t{std::ssize(facts.attempts)}},
                    {"files", files},
                    {"symbols", symbols},
                    {"refusal", refusal},
                    {"lessons_helped", helped},
                    {"lessons_missed", missed}});
}

Terms terms_of_task(const Node& task) {
  std::string names;
  for (const char* list : {"files", "symbols"}) {
    for (const std::string& name : texts_at(task.properties, list)) names += name + " ";
  }
  return terms_of(task.text("text"), names);
}

void add_to_repository(const std::string& name_space, const std::string& repository, const NodeKey& key,
                       Change& change) {
  if (repository.empty()) return;
  change.nodes.push_back(make_node(name_space, {"Repository", repository}, {{"repository", repository}}));
  change.relations.push_back({key, "IN", change.nodes.back().key});
}

void add_surroundings(const TaskFacts& facts, Change& change) {
  const NodeKey task{"Task", facts.id()};
  add_to_repository(facts.name_space, facts.repository, task, change);
  for (const AttemptFacts& attempt : facts.attempts) {
    if (attempt.outcome == AttemptFacts::kUndecided) continue;
    const bool solved = attempt.outcome == AttemptFacts::kSolved;
    Value::Map about{{"attempt", attempt.number}, {"at", format_time(attempt.at_ms)}};
    if (!solved) about.insert(about.end(), {{"code", attempt.code}, {"reason", attempt.reason}});
    change.nodes.push_back(make_node(facts.name_space, {"Agent", attempt.agent}, {}));
    change.relations.push_back(
        {change.nodes.back().key, solved ? "SOLVED" : "FAILED", task, std::move(about)});
    if (!solved) continue;
    change.nodes.push_back(make_node(facts.name_space, {"Solution", task.id},
                                     {{"repository", facts.repository},
                                      {"agent", attempt.agent},
                                      {"commit", facts.commit},
                                      {"cost_microusd", facts.cost_microusd},
                                      {"check", facts.check},
                                      {"protected", facts.check_protected},
                                      {"outline", outline_of(facts.files)}}));
    change.relations.push_back({change.nodes.back().key, "OF", task});
  }
  for (const FileFacts& file : facts.files) {
    const NodeKey key{"File", facts.repository + ":" + file.path};
    change.nodes.push_back(
        make_node(facts.name_space, key, {{"repository", facts.repository}, {"path", file.path}}));
    change.relations.push_back(
        {task, "TOUCHED", key, Value::Map{{"added", file.added}, {"removed", file.removed}}});
    change.relations.push_back({key, "IN", {"Repository", facts.repository}});
  }
}

}  // namespace ez::knowledge
