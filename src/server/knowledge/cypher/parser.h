// The parser of syntax.h: clauses in parser.cc, expressions in parser_expressions.cc. After the first mistake
// it sees only the end of the text, so every loop ends and no function has to hand an error on.
#pragma once

#include <map>

#include "knowledge/cypher/lexer.h"
#include "knowledge/cypher/syntax.h"

namespace ez::knowledge::cypher {

class Parser {
 public:
  Parser(std::string_view source, std::vector<Token> tokens, Value parameters)
      : source_(source), tokens_(std::move(tokens)), parameters_(std::move(parameters)) {}
  [[nodiscard]] Result<Query> query();

 private:
  enum class Holds { kAnything, kNode, kRelation, kOther };
  using Scope = std::map<std::string, std::size_t>;

  [[nodiscard]] const Token& peek(std::size_t ahead = 0) const;
  const Token& advance();
  bool take(std::string_view wanted);
  void expect(std::string_view wanted);
  std::string name();
  void fail(std::string_view what, Code code = Code::CypherInvalid);
  void refuse(const std::string& what);
  void unexpected(const std::string& wanted);
  std::size_t new_slot(Holds holds = Holds::kAnything);

  Clause clause();
  void match(Clause& out);
  Element node(Clause& out);
  Element relation(Clause& out);
  void length(Element& element);
  void bind(Element& element, const std::string& variable, Holds holds);
  void properties(Element& element, Clause& out);
  void unwind(Clause& out);
  void projection(Clause& out);
  Column column(const Clause& of);
  std::optional<Expr> row_count(std::string_view keyword);
  void where(Clause& out);
  void add_condition(Clause& out, Expr condition);

  Expr make(Expr::Kind kind, std::string text, std::vector<Expr> operands);
  Expr expression(int least_power = 0);
  Expr prefixed(int least_power);
  Expr infix(Expr left, int power);
  Expr suffixed(Expr operand);
  Expr subscript(Expr list);
  Expr atom();
  Expr number(bool negative);
  Expr word();
  Expr call(const std::string& function);
  Expr aggregate(const std::string& function);
  Expr each(const std::string& quantifier);
  Expr map();
  Expr cases();
  std::vector<Expr> operands_until(std::string_view closer);
  [[nodiscard]] bool at_pattern() const;

  const std::string_view source_;
  const std::vector<Token> tokens_;
  const Value parameters_;
  std::size_t at_ = 0;
  std::optional<Error> error_;
  Scope scope_;
  std::vector<Holds> slots_;
  std::size_t first_slot_ = 0;               // of the present clause
  std::vector<Expr>* aggregates_ = nullptr;  // null: none may stand here
  std::size_t depth_ = 0;
};

}  // namespace ez::knowledge::cypher
