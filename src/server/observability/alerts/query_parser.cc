#include <algorithm>
#include <cctype>
#include <charconv>
#include "base/ascii.h"
#include "config/text.h"
#include "observability/alerts/query.h"

namespace ez::observability {
namespace {

constexpr std::size_t kMaxQueryBytes = 2'000;
constexpr int kMaxQueryDepth = 32;
constexpr std::int64_t kMaxRangeMs = 24 * 3'600'000;

struct QueryOperator {
  std::string_view text;
  int level;  // higher binds tighter
};
constexpr int kComparisonLevel = 2;
constexpr int kOperandLevel = 5;
constexpr QueryOperator kQueryOperators[] = {{"or", 0}, {"and", 1}, {"unless", 1}, {"==", 2}, {"!=", 2},
                                             {">=", 2}, {"<=", 2},  {">", 2},      {"<", 2},  {"+", 3},
                                             {"-", 3},  {"*", 4},   {"/", 4}};
constexpr std::string_view kAggregates[] = {"sum", "min", "max", "avg", "count"};

class QueryParser {
 public:
  explicit QueryParser(std::string_view text) : rest_(text) {}

  Result<Query> parse() {
    Query query = expression(0);
    if (!strip(rest_).empty()) fail("expected an operator");
    if (query.is_scalar()) fail("expected a metric");
    if (!mistake_.empty()) return Error(Code::ExpressionInvalid, mistake_);
    return query;
  }

 private:
  static bool is_name_part(unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == ':'; }

  // Nothing is left to read afterwards, so every loop ends.
  void fail(const std::string& why) {
    if (mistake_.empty())
      mistake_ = why + (rest_.empty() ? " at the end" : " before '" + std::string(rest_.substr(0, 20)) + "'");
    rest_ = "";
  }

  bool take(std::string_view token) {
    rest_ = strip(rest_);
    if (!rest_.starts_with(token)) return false;
    if (is_name_part(token[0]) && rest_.size() > token.size() && is_name_part(rest_[token.size()]))
      return false;
    rest_.remove_prefix(token.size());
    return true;
  }

  void need(std::string_view token) {
    if (!take(token)) fail("expected " + std::string(token));
  }

  std::string name() {
    rest_ = strip(rest_);
    std::string found(rest_.begin(), std::ranges::find_if_not(rest_, is_name_part));
    rest_.remove_prefix(found.size());
    if (found.empty()) fail("expected a name or a number");
    return found;
  }

  Query expression(int level) {
    if (level == kOperandLevel) return operand();
    Query left = expression(level + 1);
    while (true) {
      const auto* found = std::ranges::find_if(
          kQueryOperators, [&](const QueryOperator& each) { return each.level == level && take(each.text); });
      if (found == std::end(kQueryOperators)) return left;
      Query both;
      both.kind = Query::Kind::kOperator;
      both.name = found->text;
      both.operands.push_back(std::move(left));
      both.operands.push_back(expression(level + 1));
      const auto numbers = std::ranges::count_if(both.operands, &Query::is_scalar);
      if ((level < kComparisonLevel && numbers > 0) || (level == kComparisonLevel && numbers > 1))
        fail(both.name + " needs a metric");
      left = std::move(both);
    }
  }

  Query rest_of_brackets() {
    if (++depth_ > kMaxQueryDepth) fail("too many brackets");
    Query inner = expression(0);
    --depth_;
    need(")");
    return inner;
  }

  Query operand() {
    if (take("(")) return rest_of_brackets();
    Query query;
    if (!rest_.empty() && std::isalpha(static_cast<unsigned char>(rest_[0])) == 0) {
      const auto read = std::from_chars(rest_.data(), rest_.data() + rest_.size(), query.number);
      rest_.remove_prefix(static_cast<std::size_t>(read.ptr - rest_.data()));
      if (read.ec != std::errc()) fail("expected a name or a number");
      return query;
    }
    query.name = name();
    if (std::ranges::count(kAggregates, query.name) > 0) return aggregate(std::move(query));
    return take("(") ? function(std::move(query)) : metric(query.name);
  }

  Query aggregate(Query query) {
    const auto grouping = [&] {
      if (!query.by.empty() || !take("by")) return;
      need("(");
      do {
        query.by.push_back(name());
      } while (take(","));
      need(")");
    };
    query.kind = Query::Kind::kAggregate;
    grouping();
    need("(");
    query.operands.push_back(rest_of_brackets());
    grouping();
    return query;
  }

  Query function(Query query) {
    if (query.name != "rate" && query.name != "increase")
      fail("the server knows the functions rate and increase, not " + query.name + ",");
    query.kind = Query::Kind::kFunction;
    Query& of = query.operands.emplace_back(metric(name()));
    need("[");
    of.range_ms = config::parse_duration_ms(name()).value_or(0);
    if (of.range_ms <= 0 || of.range_ms > kMaxRangeMs) fail("expected a duration of at most 24h");
    need("]");
    need(")");
    return query;
  }

  Query metric(const std::string& called) {
    Query query;
    query.kind = Query::Kind::kMetric;
    query.name = called;
    if (!take("{")) return query;
    do {
      Query::Matcher& matcher = query.matchers.emplace_back();
      matcher.label = name();
      matcher.equal = !take("!=");
      if (matcher.equal) need("=");
      need("\"");
      matcher.value = rest_.substr(0, rest_.find_first_of("\"\\"));
      rest_.remove_prefix(matcher.value.size());
      need("\"");
    } while (take(","));
    need("}");
    return query;
  }

  std::string_view rest_;
  std::string mistake_;
  int depth_ = 0;
};

}  // namespace

bool Query::is_scalar() const {
  return kind == Kind::kNumber ||
         (kind == Kind::kOperator && operands[0].is_scalar() && operands[1].is_scalar());
}

Result<Query> parse_query(std::string_view text) {
  if (text.size() > kMaxQueryBytes) return Error(Code::ExpressionInvalid, "has more than 2000 bytes");
  return QueryParser(text).parse();
}

}  // namespace ez::observability
