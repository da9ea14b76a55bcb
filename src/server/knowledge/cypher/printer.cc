#include "knowledge/cypher/printer.h"

#include <algorithm>

#include "base/json.h"
#include "base/split.h"
#include "knowledge/cypher/lexer.h"

namespace ez::knowledge::cypher {
namespace {

std::string similarity_text(const std::string& a, const std::string& b) {
  return "CASE WHEN " + a + ".vector_model = " + b + ".vector_model THEN vector.similarity.cosine(" + a +
         ".vector, " + b + ".vector) END";
}

std::string slot_name(std::size_t slot) { return "v" + std::to_string(slot); }
std::string in_backticks(const std::string& name) { return "`" + name + "`"; }

class Printer {
 public:
  explicit Printer(Value& parameters) : parameters_(parameters) {}

  std::string clause(const Clause& given) {
    constexpr const char* kKeywords[] = {"MATCH ", "OPTIONAL MATCH ", "UNWIND ", "WITH ", "RETURN "};
    std::vector<std::string> parts;
    for (const Pattern& pattern : given.patterns) {
      parts.emplace_back();
      for (std::size_t i = 0; i < pattern.size(); ++i)
        parts.back() += i % 2 == 0 ? node(pattern[i]) : relation(pattern[i]);
    }
    for (const Column& column : given.columns)
      parts.push_back(text(column.expr) + " AS " + slot_name(column.slot));
    std::string out =
        std::string(kKeywords[given.kind]) + (given.distinct ? "DISTINCT " : "") + join_texts(parts, ", ");
    parts.clear();
    for (const SortKey& key : given.order) parts.push_back(text(key.expr) + (key.descending ? " DESC" : ""));
    if (!parts.empty()) out += " ORDER BY " + join_texts(parts, ", ");
    if (given.skip) out += " SKIP " + text(*given.skip);
    if (given.limit) out += " LIMIT " + text(*given.limit);
    if (given.where) out += " WHERE " + text(*given.where);
    return out;
  }

 private:
  std::string node(const Element& element) {
    std::string out = "(" + slot_name(element.slot);
    for (const std::string& label : element.names) out += ":" + in_backticks(label);
    if (!element.properties.operands.empty()) out += " " + bare(element.properties);
    return out + " WHERE " + slot_name(element.slot) + ".namespace = $namespace)";
  }

  std::string relation(const Element& element) {
    std::string out = (element.direction == Element::kLeft ? "<-[" : "-[") + slot_name(element.slot);
    for (const std::string& type : element.names)
      out += (&type == &element.names[0] ? ":" : "|") + in_backticks(type);
    if (element.repeated) out += "*" + std::to_string(element.least) + "..";
    if (element.repeated && element.most < kAnyLength) out += std::to_string(element.most);
    if (!element.properties.operands.empty()) out += " " + bare(element.properties);
    return out + (element.direction == Element::kRight ? "]->" : "]-");
  }

  // Equal ones get one name, so that ORDER BY can repeat a column.
  std::string constant(const Value& value) {
    const std::string json = to_json(value);
    if (value.is_null() || value.is_bool() || value.is_int()) return json;
    const auto place = std::find(constants_.begin(), constants_.end(), json) - constants_.begin();
    if (place == std::ssize(constants_)) constants_.push_back(json);
    const std::string name = "p" + std::to_string(place);
    parameters_.set(name, value);
    return "$" + name;
  }

  std::string text(const Expr& expr) {
    return expr.kind == Expr::kVariable ? bare(expr) : "(" + bare(expr) + ")";
  }

  std::string bare(const Expr& expr) {
    std::vector<std::string> in;
    for (const Expr& operand : expr.operands) in.push_back(text(operand));
    std::string out;
    switch (expr.kind) {
      case Expr::kConstant:
        return constant(expr.value);
      case Expr::kVariable:
        return slot_name(expr.slot);
      case Expr::kProperty:
        return in[0] + "." + in_backticks(expr.name);
      case Expr::kHasLabel:
        return in[0] + ":" + in_backticks(expr.name);
      case Expr::kList:
        return "[" + join_texts(in, ", ") + "]";
      case Expr::kMap:
        for (std::size_t i = 0; i < in.size(); ++i)
          in[i] = in_backticks(expr.value.as_list()[i].as_string()) + ": " + in[i];
        return "{" + join_texts(in, ", ") + "}";
      case Expr::kIndex:
        return in[0] + "[" + in[1] + "]";
      case Expr::kSlice:
        return in[0] + "[" + in[1] + ".." + in[2] + "]";
      case Expr::kUnary:
        return expr.name == "is null" ? in[0] + " IS NULL" : expr.name + " " + in[0];
      case Expr::kBinary:
        return in[0] + " " + expr.name + " " + in[1];
      case Expr::kCase:
        for (std::size_t i = 0; i + 1 < in.size(); i += 2) out += " WHEN " + in[i] + " THEN " + in[i + 1];
        return "CASE" + out + " ELSE " + in.back() + " END";
      case Expr::kEach:
        out = slot_name(expr.slot) + " IN " + in[0] + " WHERE " + in[1];
        return expr.name.empty() ? "[" + out + " | " + in[2] + "]" : expr.name + "(" + out + ")";
      default:
        if (expr.name == "similarity") return similarity_text(in[0], in[1]);
        return expr.name + (expr.value == true ? "(DISTINCT " : "(") + join_texts(in, ", ") + ")";
    }
  }

  Value& parameters_;
  std::vector<std::string> constants_;
};

}  // namespace

std::string confined_text(const Query& query, std::string_view name_space, Value& parameters) {
  parameters.set("namespace", name_space);
  Printer printer(parameters);
  std::string out;
  for (const Clause& clause : query.clauses) out += printer.clause(clause) + "\n";
  return out;
}

Result<std::string> native_text(std::string_view source) {
  EZ_ASSIGN(const std::vector<Token> tokens, tokenize(source));
  const auto written = [source](const Token& token) {
    return std::string(source.substr(token.begin, token.end - token.begin));
  };
  std::string out;
  std::size_t copied = 0;
  for (std::size_t i = 1; i + 5 < tokens.size(); ++i) {
    const Token* at = &tokens[i];
    if (at[-1].is(".") || !at[0].is("similarity") || !at[1].is("(") || !at[2].is_name() || !at[3].is(",") ||
        !at[4].is_name() || !at[5].is(")"))
      continue;
    out += source.substr(copied, at[0].begin - copied);
    out += "(" + similarity_text(written(at[2]), written(at[4])) + ")";
    copied = at[5].end;
  }
  return out + std::string(source.substr(copied));
}

}  // namespace ez::knowledge::cypher
