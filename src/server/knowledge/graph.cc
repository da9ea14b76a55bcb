#include "knowledge/graph.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/value_members.h"
#include "knowledge/text.h"

namespace ez::knowledge {
namespace {

constexpr std::size_t kNodesAtOnce = 256;
constexpr std::size_t kVectorsAtOnce = 32;
constexpr std::size_t kKeptRefusals = 200;
constexpr std::size_t kSimilarTasks = 5;
constexpr double kLeastLinkScore = 0.1;

bool is_solved(const Node& task) { return task.text("state") == "succeeded"; }

std::vector<std::string> lessons_counted_by(const Node& task) {
  std::vector<std::string> ids = texts_at(task.properties, "lessons_helped");
  for (std::string& id : texts_at(task.properties, "lessons_missed")) ids.push_back(std::move(id));
  return ids;
}

bool tells_nothing_new(const Node& task, const Node& old) {
  const Value::Map& properties = task.properties.as_map();
  return std::all_of(properties.begin(), properties.end(), [&old](const auto& member) {
    const Value* before = old.properties.find(member.first);
    return before != nullptr && *before == member.second;
  });
}

}  // namespace

Status Graph::check_loaded() const {
  if (cancelled_) return Error(Code::ShuttingDown, "the server stops");
  return loaded_ ? Status() : Error(Code::KnowledgeUnavailable, "the graph is being loaded");
}

Status Graph::written(Status status) {
  if (!status.ok()) loaded_ = false;
  return status;
}

void Graph::unload() {
  const std::lock_guard lock(changing_);
  loaded_ = false;
}

void Graph::cancel() {
  cancelled_ = true;
  store_->cancel();
}

Graph::Indexes& Graph::indexes_of(const Node& node) {
  return indexes_[{node.text("namespace"), node.text("repository")}];
}

Status Graph::scan(const std::string& label, const std::function<void(const Node&)>& visit) {
  EZ_ASSIGN(const auto names, store_->namespaces());
  for (const std::string& name_space : names) {
    for (Listing listing{label, kNodesAtOnce}; !cancelled_;) {
      EZ_ASSIGN(const auto nodes, store_->list(name_space, listing));
      for (const Node& node : nodes) visit(node);
      if (nodes.size() < listing.limit) break;
      listing.after = nodes.back().key.id;
    }
  }
  return cancelled_ ? check_loaded() : Status();
}

Status Graph::load() {
  const std::lock_guard lock(changing_);
  return reload();
}

Status Graph::reload() {
  {
    const std::unique_lock memory(memory_);
    loaded_ = false;  // from here on find() keeps out
  }
  indexes_.clear();
  EZ_TRY(store_->prepare());
  EZ_ASSIGN(marks_, store_->marks());
  EZ_TRY(scan("Task", [this](const Node& task) { index_task(task, terms_of_task(task)); }));
  std::map<std::string, Change> recounted;  // tasks that were given a lesson may be gone
  EZ_TRY(scan("Lesson", [&](const Node& lesson) {
    const Node& rated = indexes_of(lesson).lessons.put(lesson);
    if (rated.properties != lesson.properties) recounted[lesson.text("namespace")].nodes.push_back(rated);
  }));
  for (const auto& [name_space, change] : recounted) EZ_TRY(store_->write(name_space, change));
  loaded_ = true;
  return {};
}

void Graph::index_task(const Node& task, const Terms& terms) {
  Indexes& indexes = indexes_of(task);
  const Moment moment{task.number("at_ms"), task.key.id};
  indexes.tasks.insert(moment);
  indexes.lessons.count(task, 1);
  if (is_solved(task)) indexes.solved.add(task.key.id, moment.first, terms);
  if (!task.properties.bool_or("linked", false)) {
    indexes.unlinked.insert(moment);
    if (is_solved(task)) indexes.links_hold_until_ms = std::min(indexes.links_hold_until_ms, moment.first);
  }
  if (!task.text("refusal").empty()) indexes.refused[moment] = terms;
  if (indexes.refused.size() > kKeptRefusals) indexes.refused.erase(indexes.refused.begin());
  if (task.text("vector_model") != model_) {
    indexes.stale_vectors.insert(task.key.id);
  } else if (is_solved(task) && model_ != kTermsModel) {
    indexes.vectors.add(task.key.id, task.vector);
  }
}

void Graph::unindex_task(const Node& task) {
  Indexes& indexes = indexes_of(task);
  const Moment moment{task.number("at_ms"), task.key.id};
  indexes.tasks.erase(moment);
  indexes.lessons.count(task, -1);
  indexes.unlinked.erase(moment);
  indexes.refused.erase(moment);
  if (!is_solved(task)) return;
  indexes.solved.remove(task.key.id, terms_of_task(task));
  indexes.vectors.remove(task.key.id);
  indexes.links_hold_until_ms = std::min(indexes.links_hold_until_ms, moment.first);
}

Status Graph::learn(const std::vector<TaskFacts>& tasks) {
  if (tasks.empty()) return {};
  const std::lock_guard lock(changing_);
  EZ_TRY(check_loaded());
  std::vector<std::string> ids;
  for (const TaskFacts& facts : tasks) ids.push_back(facts.id());
  EZ_ASSIGN(const auto known, store_->get(tasks[0].name_space, "Task", ids));
  Change change;
  auto next = known.begin();
  for (const TaskFacts& facts : tasks) {
    const Node* old = next != known.end() && next->key.id == facts.id() ? &*next++ : nullptr;
    if (is_forgotten(facts, facts.repository) || is_forgotten(facts, facts.id())) continue;
    const std::unique_lock memory(memory_);
    learn_task(facts, old, change);
  }
  return change.nodes.empty() ? Status() : written(store_->write(tasks[0].name_space, change));
}

void Graph::learn_task(const TaskFacts& facts, const Node* old, Change& change) {
  Node task = task_node(facts);
  if (old != nullptr && tells_nothing_new(task, *old)) return;
  Indexes& indexes = indexes_of(task);
  std::vector<std::string> counted = lessons_counted_by(task);
  if (old != nullptr) {
    unindex_task(*old);
    if (old->number("attempts") > 0) change.cleared.push_back(task.key.id);
    for (std::string& id : lessons_counted_by(*old)) counted.push_back(std::move(id));
  }
  const Terms terms = terms_of_task(task);
  const bool keeps_vector = old != nullptr && model_ != kTermsModel && old->text("vector_model") == model_ &&
                            old->text("text") == facts.text;
  task.vector = keeps_vector ? old->vector : folded_vector(terms);
  task.properties.set("vector_model", keeps_vector ? std::string_view(model_) : kTermsModel);
  index_task(task, terms);
  change.nodes.push_back(std::move(task));
  add_surroundings(facts, change);
  for (const AttemptFacts& attempt : facts.attempts) {
    for (const std::string& text : attempt.noted) learn_lesson(facts, attempt, text, change);
  }
  for (const std::string& id : counted) {
    if (const Node* lesson = indexes.lessons.find(id)) change.nodes.push_back(*lesson);
  }
}

void Graph::learn_lesson(const TaskFacts& facts, const AttemptFacts& attempt, const std::string& text,
                         Change& change) {
  constexpr const char* kOutcomeNames[] = {"undecided", "solved", "refused"};
  Node lesson = lesson_node(facts.name_space, facts.repository, text, "agent", attempt.agent, attempt.at_ms);
  if (marks_.find(forgotten_mark(facts.name_space, lesson.key.id)) != nullptr) return;
  const Value::Map evidence{{"attempt", attempt.number}, {"outcome", kOutcomeNames[attempt.outcome]}};
  for (const auto& [name, value] : evidence) lesson.properties.set(name, value);
  lesson.properties.set("task", facts.id());
  const Relation origin{lesson.key, "FROM", {"Task", facts.id()}, evidence};
  // It is credited to who noted it first.
  const auto order = [](const Node& node) { return std::pair(node.text("at"), node.text("task")); };
  const Node* known = indexes_of(lesson).lessons.find(lesson.key.id);
  const bool stays = known != nullptr && (is_of_person(*known) || order(*known) <= order(lesson));
  if (stays || put_lesson(std::move(lesson), change)) change.relations.push_back(origin);
}

bool Graph::put_lesson(Node lesson, Change& change) {
  Lessons& lessons = indexes_of(lesson).lessons;
  if (lessons.size() >= kMaxLessons && lessons.find(lesson.key.id) == nullptr) {
    const std::string weakest = lessons.weakest();
    if (weakest.empty()) return false;
    lessons.remove(weakest);
    change.removed.push_back({"Lesson", weakest});
  }
  std::erase_if(change.removed, [&lesson](const NodeKey& key) { return key.id == lesson.key.id; });
  add_to_repository(lesson.text("namespace"), lesson.text("repository"), lesson.key, change);
  change.nodes.push_back(lessons.put(std::move(lesson)));
  return true;
}

Status Graph::link() {
  const std::lock_guard lock(changing_);
  for (auto& [place, indexes] : indexes_) {
    const Moment from{std::exchange(indexes.links_hold_until_ms, INT64_MAX), ""};
    indexes.unlinked.insert(indexes.tasks.lower_bound(from), indexes.tasks.end());
    while (!indexes.unlinked.empty()) EZ_TRY(written(link_some(place.first, indexes)));
  }
  return {};
}

// The oldest first: a task drops its links before a later one links to it.
Status Graph::link_some(const std::string& name_space, Indexes& indexes) {
  EZ_TRY(check_loaded());
  Change change;
  while (!indexes.unlinked.empty() && change.unlinked.size() < kNodesAtOnce)
    change.unlinked.push_back(indexes.unlinked.extract(indexes.unlinked.begin()).value().second);
  EZ_ASSIGN(change.nodes, store_->get(name_space, "Task", change.unlinked));
  for (Node& task : change.nodes) {
    task.properties.set("linked", true);
    for (const Hit& hit : indexes.solved.nearest(terms_of_task(task), kSimilarTasks, task.number("at_ms"))) {
      if (hit.score < kLeastLinkScore) break;
      const Value score = Value::Map{{"score", std::round(hit.score * 1000) / 1000}};
      change.relations.push_back({task.key, "SIMILAR_TO", {"Task", hit.id}, score});
      change.relations.push_back({{"Task", hit.id}, "SIMILAR_TO", task.key, score});
    }
  }
  return store_->write(name_space, change);
}

Status Graph::trim(std::size_t max_tasks) {
  const std::lock_guard lock(changing_);
  EZ_TRY(check_loaded());
  std::size_t tasks = 0;
  for (const auto& [place, indexes] : indexes_) tasks += indexes.tasks.size();
  if (tasks <= max_tasks) return {};
  std::set<std::pair<Moment, std::string>> all;
  for (const auto& [place, indexes] : indexes_) {
    for (const Moment& moment : indexes.tasks) all.emplace(moment, place.first);
  }
  const std::size_t kept = max_tasks - max_tasks / 10;
  while (all.size() > kept) {
    std::map<std::string, Change> changes;
    for (std::size_t i = 0; i < kNodesAtOnce && all.size() > kept; ++i, all.erase(all.begin())) {
      const auto& [moment, name_space] = *all.begin();
      changes[name_space].cleared.push_back(moment.second);
      changes[name_space].removed.push_back({"Task", moment.second});
    }
    for (const auto& [name_space, change] : changes) EZ_TRY(written(store_->write(name_space, change)));
  }
  return reload();
}

Result<bool> Graph::renew_vectors(const Embed& embed) {
  std::unique_lock lock(changing_);
  EZ_TRY(check_loaded());
  // In a circle, so that texts which the model refuses do not hold up the others.
  std::vector<std::string> ids;
  for (int lap = 0; lap < 2 && ids.empty(); ++lap) {
    const auto from = std::exchange(renewed_last_, {});
    for (auto at = indexes_.lower_bound(from.first); at != indexes_.end() && ids.empty(); ++at) {
      const std::set<std::string>& stale = at->second.stale_vectors;
      auto id = stale.upper_bound(at->first == from.first ? from.second : "");
      while (id != stale.end() && ids.size() < kVectorsAtOnce) ids.push_back(*id++);
      if (!ids.empty()) renewed_last_ = {at->first, ids.back()};
    }
  }
  if (ids.empty()) return false;
  const Place place = renewed_last_.first;
  lock.unlock();
  EZ_ASSIGN(const auto asked, store_->get(place.first, "Task", ids));
  EZ_ASSIGN(const auto vectors, embed(place.first, asked));
  lock.lock();
  EZ_TRY(check_loaded());
  Change change;
  EZ_ASSIGN(change.nodes, store_->get(place.first, "Task", ids));
  const auto same = [](const Node& a, const Node& b) { return a.properties == b.properties; };
  if (!std::equal(asked.begin(), asked.end(), change.nodes.begin(), change.nodes.end(), same)) return true;
  std::unique_lock memory(memory_);
  for (const std::string& id : ids) indexes_[place].stale_vectors.erase(id);
  for (std::size_t i = 0; i < vectors.size(); ++i) {
    Node& task = change.nodes[i];
    task.vector = vectors[i];
    task.properties.set("vector_model", model_);
    if (is_solved(task) && model_ != kTermsModel) indexes_[place].vectors.add(task.key.id, task.vector);
  }
  memory.unlock();
  EZ_TRY(written(store_->write(place.first, change)));
  return true;
}

}  // namespace ez::knowledge
