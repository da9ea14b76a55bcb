#include "knowledge/cypher/executor.h"

#include <algorithm>
#include <map>
#include <set>

#include "knowledge/cypher/values.h"

namespace ez::knowledge::cypher {
namespace {

class Accumulator {
 public:
  void add(const Expr& aggregate, const Value& item, Evaluator& evaluator) {
    const std::string& name = aggregate.name;
    if (item.is_null()) return;
    if (aggregate.value.as_bool()) {
      if (!seen_.insert(item).second) return;
      evaluator.hold(item);
    }
    ++count_;
    if (name == "collect") {
      evaluator.hold(item);
      value_.push(item);
    } else if (name == "sum" || name == "avg") {
      if (!is_number(item)) evaluator.fail(wrong_type(name, item));
      value_ = count_ == 1 ? item : evaluator.take(apply_operator("+", value_, item));
    } else if (name != "count" && (count_ == 1 || (order_of(item, value_) < 0) == (name == "min"))) {
      if (count_ > 1) evaluator.release(bytes_of(value_));
      evaluator.hold(item);
      value_ = item;
    }
  }

  Value result(const std::string& name) const {
    if (name == "count" || (name == "sum" && count_ == 0)) return count_;
    if (name == "collect" && count_ == 0) return Value::List{};
    return name == "avg" && is_number(value_) ? Value(as_real(value_) / static_cast<double>(count_)) : value_;
  }

 private:
  std::int64_t count_ = 0;
  Value value_;
  std::set<Value, ValueOrder> seen_;
};

class Execution {
 public:
  Execution(const Query& query, GraphView& graph, Evaluator& evaluator)
      : query_(query), graph_(graph), evaluator_(evaluator), stages_(query.clauses.size()) {}

  Result<Value::List> run(std::size_t max_rows) {
    Row row(query_.slots);
    for (std::size_t i = 0; i < stages_.size(); ++i) {
      stages_[i].skip = count_of(query_.clauses[i].skip, 0, row);
      stages_[i].left = count_of(query_.clauses[i].limit, INT64_MAX, row);
    }
    stages_.back().left = std::min(stages_.back().left, max_rows);
    push(0, row);
    for (std::size_t i = 0; i < stages_.size(); ++i) flush(i);
    EZ_TRY(evaluator_.status());
    return std::move(answer_);
  }

 private:
  struct Group {
    Row row;  // its first
    std::vector<Accumulator> accumulators;
  };
  struct Stage {
    std::size_t skip = 0;
    std::size_t left = 0;
    std::map<Value, Group, ValueOrder> groups;
    std::set<Value, ValueOrder> seen;
    std::vector<Value> sorted;  // rows, with the keys of their order behind the slots
  };

  std::size_t count_of(const std::optional<Expr>& expr, std::size_t fallback, Row& row) {
    if (!expr) return fallback;
    const Value count = evaluator_.value_of(*expr, row);
    if (count.is_int() && count.as_int() >= 0) return static_cast<std::size_t>(count.as_int());
    evaluator_.fail(Error(Code::CypherInvalid, "SKIP and LIMIT take a whole number that is not negative"));
    return 0;
  }

  // False, here and below: no more rows are wanted.
  bool push(std::size_t index, Row& row) {
    if (!evaluator_.alive()) return false;
    const Clause& clause = query_.clauses[index];
    if (!clause.patterns.empty()) return match(index, row);
    if (clause.kind == Clause::kUnwind) return unwind(index, row);
    if (clause.aggregates.empty()) return project(index, row);
    Group& group = group_of(index, row);
    for (std::size_t i = 0; i < clause.aggregates.size(); ++i) {
      const Expr& aggregate = clause.aggregates[i];
      group.accumulators[i].add(aggregate, evaluator_.value_of(aggregate.operands[0], row), evaluator_);
    }
    return true;
  }

  bool match(std::size_t index, Row& row) {
    const Clause& clause = query_.clauses[index];
    bool matched = false;
    const bool more = match_patterns(clause, graph_, evaluator_, row, [&] {
      if (!evaluator_.holds(clause.where, row)) return true;
      matched = true;
      return push(index + 1, row);
    });
    return matched || clause.kind == Clause::kMatch ? more : push(index + 1, row);
  }

  // Without the list, which may be larger than a value can be.
  bool unwind_range(std::size_t index, Row& row, std::int64_t first, std::int64_t last) {
    for (std::int64_t at = first; at <= last; ++at) {
      row[query_.clauses[index].columns[0].slot] = at;
      if (!push(index + 1, row)) return false;
      if (at == INT64_MAX) break;
    }
    return true;
  }

  bool unwind(std::size_t index, Row& row) {
    const Column& column = query_.clauses[index].columns[0];
    if (column.expr.kind == Expr::kFunction && column.expr.name == "range" &&
        column.expr.operands.size() == 2) {
      const Value first = evaluator_.value_of(column.expr.operands[0], row);
      const Value last = evaluator_.value_of(column.expr.operands[1], row);
      if (first.is_int() && last.is_int()) return unwind_range(index, row, first.as_int(), last.as_int());
    }
    Value list = evaluator_.value_of(column.expr, row);
    if (!list.is_list()) list = Value::List(list.is_null() ? 0 : 1, list);
    const std::size_t bytes = evaluator_.hold(list);
    for (const Value& item : list.as_list()) {
      row[column.slot] = item;
      if (!push(index + 1, row)) return false;
    }
    evaluator_.release(bytes);
    return true;
  }

  // Those that do not aggregate, or all. They stand in the row afterwards.
  Value columns_of(const Clause& clause, Row& row, bool all) {
    Value::List values;
    std::size_t bytes = 0;
    for (const Column& column : clause.columns) {
      if (column.aggregates && !all) continue;
      values.push_back(evaluator_.value_of(column.expr, row));
      row[column.slot] = values.back();
      bytes += evaluator_.hold(values.back());
    }
    evaluator_.release(bytes);
    return values;
  }

  Group& group_of(std::size_t index, Row& row) {
    const Clause& clause = query_.clauses[index];
    Group& group = stages_[index].groups[columns_of(clause, row, false)];
    if (group.accumulators.empty()) {
      evaluator_.hold(row);
      group = {row, std::vector<Accumulator>(clause.aggregates.size())};
    }
    return group;
  }

  bool project(std::size_t index, Row& row) {
    const Clause& clause = query_.clauses[index];
    Stage& stage = stages_[index];
    const Value values = columns_of(clause, row, true);
    if (clause.distinct && !stage.seen.insert(values).second) return true;
    const std::size_t bytes = evaluator_.hold(values);
    const bool more = clause.order.empty() ? emit(index, row) : keep_for_order(index, row);
    if (!clause.distinct) evaluator_.release(bytes);
    return more;
  }

  bool keep_for_order(std::size_t index, Row& row) {
    Stage& stage = stages_[index];
    Value kept = row;
    evaluator_.hold(kept);
    for (const SortKey& key : query_.clauses[index].order) {
      kept.push(evaluator_.value_of(key.expr, row));
      evaluator_.hold(kept.as_list().back());
    }
    stage.sorted.push_back(std::move(kept));
    if (stage.sorted.size() / 2 > stage.skip + stage.left) sort(index);
    return true;
  }

  // And drops what lies behind the limit.
  void sort(std::size_t index) {
    Stage& stage = stages_[index];
    const std::vector<SortKey>& keys = query_.clauses[index].order;
    std::stable_sort(stage.sorted.begin(), stage.sorted.end(), [&](const Value& a, const Value& b) {
      for (std::size_t i = 0; i < keys.size(); ++i) {
        const int order = order_of(a.as_list()[query_.slots + i], b.as_list()[query_.slots + i]);
        if (order != 0) return (order > 0) == keys[i].descending;
      }
      return false;
    });
    for (; stage.sorted.size() > stage.skip + stage.left; stage.sorted.pop_back())
      evaluator_.release(bytes_of(stage.sorted.back()));
  }

  bool emit(std::size_t index, Row& row) {
    const Clause& clause = query_.clauses[index];
    Stage& stage = stages_[index];
    if (stage.left == 0 || !evaluator_.alive()) return false;
    if (stage.skip > 0) {
      --stage.skip;
      return true;
    }
    --stage.left;
    if (clause.kind == Clause::kWith)
      return (!evaluator_.holds(clause.where, row) || push(index + 1, row)) && stage.left > 0;
    Value values;
    for (const Column& column : clause.columns) values.push(shown_value(row[column.slot]));
    evaluator_.hold(values);
    answer_.push_back(std::move(values));
    return stage.left > 0;
  }

  void flush(std::size_t index) {
    const Clause& clause = query_.clauses[index];
    Row row(query_.slots);
    const auto aggregates = [](const Column& column) { return column.aggregates; };
    if (!clause.aggregates.empty() && std::all_of(clause.columns.begin(), clause.columns.end(), aggregates))
      group_of(index, row);  // count(*) of nothing is a row too
    for (auto& [key, group] : stages_[index].groups) {
      for (std::size_t i = 0; i < clause.aggregates.size(); ++i)
        group.row[clause.aggregates[i].slot] = group.accumulators[i].result(clause.aggregates[i].name);
      row = std::move(group.row);
      if (!evaluator_.alive() || !project(index, row)) break;
    }
    if (!evaluator_.alive()) return;
    sort(index);
    for (const Value& kept : stages_[index].sorted) {
      std::copy_n(kept.as_list().begin(), query_.slots, row.begin());
      if (!emit(index, row)) break;
    }
  }

  const Query& query_;
  GraphView& graph_;
  Evaluator& evaluator_;
  std::vector<Stage> stages_;  // by clause
  Value::List answer_;
};

}  // namespace

Result<Value::List> execute(const Query& query, GraphView& graph, Evaluator& evaluator,
                            std::size_t max_rows) {
  return Execution(query, graph, evaluator).run(max_rows);
}

}  // namespace ez::knowledge::cypher
