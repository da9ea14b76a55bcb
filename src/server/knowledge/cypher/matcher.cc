#include "knowledge/cypher/matcher.h"

#include <algorithm>

#include "knowledge/cypher/values.h"

namespace ez::knowledge::cypher {
namespace {

constexpr std::size_t kMaxMatchedRelations = 32;

class Matcher {
 public:
  Matcher(GraphView& graph, Evaluator& evaluator, Row& row, const std::function<bool()>& found)
      : graph_(graph), evaluator_(evaluator), row_(row), found_(found) {}

  bool run(const Clause& clause) {
    std::vector<bool> reached(row_.size());
    for (const Pattern& pattern : clause.patterns) {
      for (std::size_t i = 0; i < pattern.size(); ++i) {
        if (!pattern[i].bound) continue;
        const Value& given = row_[pattern[i].slot];
        if (given.is_null()) return true;
        if (i % 2 == 0 ? identity_of(given) <= 0 : identity_of(given) >= 0)
          evaluator_.fail(wrong_type("match", given));
        reached[pattern[i].slot] = true;
      }
      plan(pattern, reached);
    }
    return evaluator_.alive() && take_step(0);
  }

 private:
  struct Step {
    const Element* node;
    const Element* relation = nullptr;  // null: the pattern is entered here
    const Element* from = nullptr;
  };

  std::string id_of(const Element& node) {
    return std::string(evaluator_.value_of(node.properties, row_).string_or("id", ""));
  }

  void plan(const Pattern& pattern, std::vector<bool>& reached) {
    const auto merit = [&](const Element& node) {
      if (reached[node.slot]) return 8;
      return (id_of(node).empty() ? 0 : 4) + (node.properties.operands.empty() ? 0 : 2) +
             (node.names.empty() ? 0 : 1);
    };
    std::size_t start = 0;
    for (std::size_t i = 2; i < pattern.size(); i += 2) {
      if (merit(pattern[i]) > merit(pattern[start])) start = i;
    }
    steps_.push_back({&pattern[start]});
    for (std::size_t i = start + 2; i < pattern.size(); i += 2)
      steps_.push_back({&pattern[i], &pattern[i - 1], &pattern[i - 2]});
    for (std::size_t i = start; i > 0; i -= 2)
      steps_.push_back({&pattern[i - 2], &pattern[i - 1], &pattern[i]});
    for (const Element& element : pattern) reached[element.slot] = true;
  }

  bool fits(const Element& element, const Value& entity) {
    const Value& known = row_[element.slot];
    if (entity.is_null() || (!known.is_null() && identity_of(known) != identity_of(entity))) return false;
    for (std::size_t i = 0; i < element.properties.operands.size(); ++i) {
      const Value* has = properties_of(entity).find(element.properties.value.as_list()[i].as_string());
      if (has == nullptr || equals(*has, evaluator_.value_of(element.properties.operands[i], row_)) != true)
        return false;
    }
    return true;
  }

  bool take_step(std::size_t index) {
    if (index == steps_.size()) return found_();
    const Step& step = steps_[index];
    Value::List path;
    if (step.relation != nullptr) return walk(index, identity_of(row_[step.from->slot]), path);
    if (!row_[step.node->slot].is_null()) return arrive(index, identity_of(row_[step.node->slot]));
    const std::string label = step.node->names.empty() ? "" : step.node->names[0];
    for (const std::int64_t number : evaluator_.take(graph_.nodes(label, id_of(*step.node)))) {
      if (!arrive(index, number)) return false;
    }
    return true;
  }

  bool arrive(std::size_t index, std::int64_t number) {
    const Element& element = *steps_[index].node;
    const Value before = row_[element.slot];
    const Value node = identity_of(before) == number ? before : evaluator_.take(graph_.node(number));
    if (!evaluator_.alive()) return false;
    const auto carried = [&node](const std::string& label) { return has_label(node, label); };
    if (!fits(element, node) || !std::all_of(element.names.begin(), element.names.end(), carried))
      return true;
    row_[element.slot] = node;
    const bool more = take_step(index + 1);
    row_[element.slot] = before;
    return more;
  }

  std::vector<GraphView::Edge> edges_of(const Step& step, std::int64_t node) {
    const Element& relation = *step.relation;
    const bool either = relation.direction == Element::kEither;
    const bool leaves = (relation.direction == Element::kRight) == (step.from < step.node);
    std::vector<GraphView::Edge> all;
    for (const bool outgoing : {true, false}) {
      if (!either && outgoing != leaves) continue;
      for (const std::string& type : relation.names.empty() ? std::vector<std::string>(1) : relation.names) {
        for (const GraphView::Edge& edge : evaluator_.take(graph_.edges(node, type, outgoing))) {
          if (!either || outgoing || edge.other != node) all.push_back(edge);  // a loop counts once
        }
      }
    }
    return all;
  }

  bool end_path(std::size_t index, std::int64_t node, Value::List path) {
    const Step& step = steps_[index];
    if (step.node < step.from) std::reverse(path.begin(), path.end());
    const Value before = row_[step.relation->slot];
    row_[step.relation->slot] = step.relation->repeated ? Value(path) : path[0];
    const bool more = arrive(index, node);
    row_[step.relation->slot] = before;
    return more;
  }

  bool walk(std::size_t index, std::int64_t node, Value::List& path) {
    const Element& element = *steps_[index].relation;
    if (std::ssize(path) >= element.least && !end_path(index, node, path)) return false;
    if (std::ssize(path) >= element.most) return true;
    for (const GraphView::Edge& edge : edges_of(steps_[index], node)) {
      if (std::count(used_.begin(), used_.end(), edge.relation) > 0) continue;
      if (used_.size() == kMaxMatchedRelations)
        evaluator_.fail(
            Error(Code::CypherLimit, "a match has more than 32 relations; bound its paths: *1..3"));
      const Value relation = evaluator_.take(graph_.relation(edge.relation));
      if (!evaluator_.alive()) return false;
      if (!fits(element, relation)) continue;
      used_.push_back(edge.relation);
      path.push_back(relation);
      if (!walk(index, edge.other, path)) return false;
      path.pop_back();
      used_.pop_back();
    }
    return true;
  }

  GraphView& graph_;
  Evaluator& evaluator_;
  Row& row_;
  const std::function<bool()>& found_;
  std::vector<Step> steps_;
  std::vector<std::int64_t> used_;  // a match has no relation twice
};

}  // namespace

bool match_patterns(const Clause& clause, GraphView& graph, Evaluator& evaluator, Row& row,
                    const std::function<bool()>& found) {
  return Matcher(graph, evaluator, row, found).run(clause);
}

}  // namespace ez::knowledge::cypher
