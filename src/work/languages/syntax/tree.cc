#include "languages/syntax/tree.h"

#include <tree_sitter/api.h>

#include <algorithm>

#include "languages/syntax/grammars.h"
#include "languages/syntax/line_edits.h"

namespace ez::languages {
namespace {

// The parser gets the text in pieces, which shows when it scans the same text again and again.
struct ParserWork {
  static constexpr std::size_t kPieceBytes = 256;
  static constexpr std::size_t kStepsPerReport = 100;  // tree-sitter's

  std::string_view text;
  std::size_t steps = 0;
  std::size_t scanned = 0;

  [[nodiscard]] bool is_over_limit() const { return steps > kMaxParserSteps || scanned > kMaxBytesScanned; }

  static const char* read(void* self, std::uint32_t at, TSPoint, std::uint32_t* size) {
    auto& work = *static_cast<ParserWork*>(self);
    const std::string_view piece = at < work.text.size() ? work.text.substr(at, kPieceBytes) : "";
    work.scanned += piece.size();
    *size = static_cast<std::uint32_t>(piece.size());
    return piece.data();
  }

  static bool must_stop(TSParseState* state) {
    auto& work = *static_cast<ParserWork*>(state->payload);
    work.steps += kStepsPerReport;
    return work.is_over_limit();
  }
};

using OwnedTree = std::unique_ptr<TSTree, void (*)(TSTree*)>;

// Null if it takes too much work. `edited` may be null.
OwnedTree run_parser(const TSLanguage* grammar, std::string_view text, const TSTree* edited) {
  const std::unique_ptr<TSParser, void (*)(TSParser*)> parser(ts_parser_new(), ts_parser_delete);
  ts_parser_set_language(parser.get(), grammar);
  ParserWork work{text};
  return {ts_parser_parse_with_options(parser.get(), edited,
                                       {&work, ParserWork::read, TSInputEncodingUTF8, nullptr},
                                       {&work, ParserWork::must_stop}),
          ts_tree_delete};
}

// Null after a syntax error, from which the parser would not recover as it does in a whole text.
OwnedTree parse_changes(const LastParse& last, std::string_view text) {
  constexpr std::size_t kMaxEdits = 1'000;
  const std::vector<LineEdit> edits = line_edits(last.text, text);
  if (edits.size() > kMaxEdits) return {nullptr, ts_tree_delete};
  const OwnedTree edited(ts_tree_copy(last.tree.get()), ts_tree_delete);
  for (const LineEdit& edit : edits) {
    const auto byte_after = [&](std::string_view part) {
      return static_cast<std::uint32_t>(edit.added.data() - text.data() + std::ssize(part));
    };
    const auto point_after = [&](std::string_view part) {
      return TSPoint{static_cast<std::uint32_t>(edit.line + std::ranges::count(part, '\n')),
                     static_cast<std::uint32_t>(part.size() - (part.rfind('\n') + 1))};
    };
    const TSInputEdit input{byte_after(""),  byte_after(edit.removed),  byte_after(edit.added),
                            point_after(""), point_after(edit.removed), point_after(edit.added)};
    ts_tree_edit(edited.get(), &input);
  }
  OwnedTree tree = run_parser(ts_tree_language(edited.get()), text, edited.get());
  if (tree && ts_node_has_error(ts_tree_root_node(tree.get()))) tree.reset();
  return tree;
}

// What all nodes of that kind have in common.
Node node_of_kind(const Syntax& syntax, TSNode source) {
  Node node;
  node.kind = ts_node_type(source);
  node.symbol = ts_node_symbol(source);
  node.is_named = ts_node_is_named(source);
  node.is_comment = node.is_named && node.kind.ends_with("comment");
  node.is_string = node.is_named && is_listed(syntax.strings, node.kind);
  node.is_error = ts_node_is_error(source);
  return node;
}

void add_token(std::string_view text, const Node& node, std::vector<Token>& tokens) {
  constexpr std::string_view kBlanks = " \t\r\n";
  const std::size_t first = text.find_first_not_of(kBlanks);
  if (first == std::string_view::npos) return;
  tokens.push_back({text.substr(first, text.find_last_not_of(kBlanks) + 1 - first), &node});
}

void add_tokens(const Node& node, std::vector<Token>& tokens) {
  if (node.is_string) return tokens.push_back({node.text, &node});
  std::size_t at = node.begin;
  for (const Node* child = &node + 1; !node.is_comment && child < &node + node.size; child += child->size) {
    if (child->begin > at) add_token(node.text.substr(at - node.begin, child->begin - at), node, tokens);
    add_tokens(*child, tokens);
    at = child->end;
  }
  if (at < node.end) add_token(node.text.substr(at - node.begin), node, tokens);
}

}  // namespace

std::vector<const Node*> Node::children() const {
  std::vector<const Node*> all;
  for (const Node* one = this + 1; one < this + size; one += one->size) all.push_back(one);
  return all;
}

std::vector<const Node*> Node::named_children() const {
  std::vector<const Node*> all = children();
  std::erase_if(all, [](const Node* one) { return !one->is_named || one->is_comment; });
  return all;
}

const Node* Node::child(std::string_view field_name) const {
  for (const Node* one = this + 1; one < this + size; one += one->size) {
    if (one->field == field_name) return one;
  }
  return nullptr;
}

std::vector<Token> tokens_of(const Node& node) {
  std::vector<Token> tokens;
  add_tokens(node, tokens);
  return tokens;
}

Tree::Tree(const Syntax* syntax, std::string_view text, LastParse* last) : syntax_(syntax), text_(text) {
  problem_ = parse(last);
  if (problem_.empty()) {
    if (ts_node_has_error(ts_tree_root_node(parsed()))) problem_ = "has a syntax error";
    if (last != nullptr && problem_.empty()) *last = {std::string(text), parsed_};
    return;
  }
  parsed_.reset();
  const auto end = static_cast<std::uint32_t>(text.size());
  nodes_ = {Node{.kind = "ERROR", .field = {}, .text = text, .end = end, .is_error = true}};
}

std::string_view Tree::parse(const LastParse* last) {
  const TSLanguage* grammar = syntax_ != nullptr ? grammar_named(syntax_->grammar) : nullptr;
  if (grammar == nullptr) return "is in a language that ez has no grammar for";
  if (text_.size() > kMaxSourceBytes) return "is larger than 1 MiB";
  if (last != nullptr && last->tree && ts_tree_language(last->tree.get()) == grammar)
    parsed_ = parse_changes(*last, text_);
  if (!parsed_) parsed_ = run_parser(grammar, text_, nullptr);
  if (!parsed_) return "takes too many steps to parse";
  return list_nodes() ? "" : "is nested more than 400 levels deep";
}

bool Tree::list_nodes() {
  const TSNode top = ts_tree_root_node(parsed());
  nodes_.reserve(ts_node_descendant_count(top));  // nodes point at each other, and must not move
  std::vector<Node> kinds(ts_language_symbol_count(ts_tree_language(parsed())) + 1);  // the last is ERROR
  std::vector<Node*> open;
  TSTreeCursor cursor = ts_tree_cursor_new(top);
  do {
    const TSNode source = ts_tree_cursor_current_node(&cursor);
    Node& kind = kinds[std::min<std::size_t>(ts_node_symbol(source), kinds.size() - 1)];
    if (kind.kind.empty()) kind = node_of_kind(*syntax_, source);
    Node& node = nodes_.emplace_back(kind);
    if (const char* field = ts_tree_cursor_current_field_name(&cursor)) node.field = field;
    node.parent = open.empty() ? nullptr : open.back();
    node.end = std::min(ts_node_end_byte(source), static_cast<std::uint32_t>(text_.size()));
    node.begin = std::min(ts_node_start_byte(source), node.end);
    node.text = text_.substr(node.begin, node.end - node.begin);
    node.line = ts_node_start_point(source).row;
    node.is_error = node.is_error || ts_node_is_missing(source);
    if (ts_tree_cursor_goto_first_child(&cursor)) {
      open.push_back(&node);
      continue;
    }
    while (!open.empty() && !ts_tree_cursor_goto_next_sibling(&cursor)) {
      ts_tree_cursor_goto_parent(&cursor);
      open.back()->size = static_cast<std::uint32_t>(&node - open.back()) + 1;
      open.pop_back();
    }
  } while (!open.empty() && open.size() <= kMaxTreeDepth && nodes_.size() < nodes_.capacity());
  ts_tree_cursor_delete(&cursor);
  return open.empty();
}

}  // namespace ez::languages
