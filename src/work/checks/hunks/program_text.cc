#include "checks/hunks/program_text.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/test_outline.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxBlockDepth = 8;

// Formatters change the kind of quotes and of line ends.
std::string without_quote_style(std::string_view text) {
  const bool may_interpolate = text.find("#{") != text.npos || text.find('$') != text.npos;
  std::string out;
  for (const char c : text) {
    const bool is_quote = c == '\'' || c == '"';
    if (is_quote && out.ends_with('\\')) out.pop_back();
    if (c != '\r') out += is_quote && !may_interpolate ? '"' : c;
  }
  return out;
}

std::vector<ProgramText::Kind> kinds_of_nodes(const languages::Structure& structure) {
  using Kind = ProgramText::Kind;
  const languages::Node& root = structure.tree().root();
  std::vector<Kind> kinds(root.size, Kind::kCode);
  const auto kind_of = [&](const languages::Node& node) -> Kind& {
    return kinds[static_cast<std::size_t>(&node - &root)];
  };
  for (const languages::Definition& one : structure.definitions()) {
    if (one.kind == languages::Definition::Kind::kImport) kind_of(*one.node) = Kind::kImport;
  }
  for (const languages::Node& node : root.subtree()) {
    if (node.parent != nullptr) kind_of(node) = std::min(kind_of(node), kind_of(*node.parent));
    if (node.is_comment || structure.is(node, "inert")) kind_of(node) = Kind::kInert;
  }
  // Code may share its statement with an import.
  for (const languages::Definition& one : structure.definitions()) {
    const auto variable = one.captures.find("variable");
    if (one.kind != languages::Definition::Kind::kImport && variable != one.captures.end() &&
        kind_of(*variable->second) == Kind::kImport && !structure.is(*one.node, "import"))
      std::fill_n(&kind_of(*variable->second), variable->second->size, Kind::kCode);
  }
  return kinds;
}

}  // namespace

ProgramText::ProgramText(std::string_view path, std::string text) : text_(std::move(text)) {
  for (std::size_t at = 0; at < text_.size(); at = std::min(text_.find('\n', at), text_.size()) + 1)
    lines_.push_back({at});
  const languages::Structure structure(path, text_);
  problem_ = structure.problem();
  if (structure.tree().parsed() == nullptr) {
    read_plain_lines();
    return;
  }
  read_tokens(structure);
  const TestOutline outline = outline_of(path, text_, TestHost::kSource, false);
  for (const TestRegion& region : outline.regions) {
    for (std::size_t at = line_at(region.span.begin); at < size() && lines_[at].offset < region.span.end;
         ++at)
      lines_[at] = {lines_[at].offset, Kind::kTest};
  }
  find_blocks(structure);
}

std::size_t ProgramText::line_at(std::size_t offset) const {
  return static_cast<std::size_t>(std::ranges::upper_bound(lines_, offset, {}, &Line::offset) -
                                  lines_.begin() - 1);
}

std::string_view ProgramText::text(LineRange range) const {
  const auto offset = [&](std::size_t line) { return line < size() ? lines_[line].offset : text_.size(); };
  return std::string_view(text_).substr(offset(range.begin), offset(range.end) - offset(range.begin));
}

void ProgramText::read_plain_lines() {
  static const RE2 kComment(R"(^(?:(?:--|#+|%+|;+|/\*+|\*/?)(?:\s|$)|//|$))");
  for (std::size_t at = 0; at < size(); ++at) {
    const std::string_view line = strip(text({at, at + 1}), "\r\n");
    if (!RE2::PartialMatch(re2_text(strip(line)), kComment))
      lines_[at] = {lines_[at].offset, Kind::kCode, std::string(line) + '\n'};
  }
}

void ProgramText::read_tokens(const languages::Structure& structure) {
  const languages::Node& root = structure.tree().root();
  const std::vector<Kind> kinds = kinds_of_nodes(structure);
  std::vector<std::size_t> indents;
  std::string* previous = nullptr;  // the code that has the last token
  int depth = 0;
  for (const auto& [token, node] : tokens_of(root)) {
    const Kind kind = kinds[static_cast<std::size_t>(node - &root)];
    if (kind == Kind::kInert || token.empty() || token == ";") continue;
    const auto begin = static_cast<std::size_t>(token.data() - text_.data()), end = begin + token.size();
    const std::size_t first = line_at(begin);
    if (node->is_named && (kind == Kind::kImport || !node->is_string))
      lines_[first].names.append(token) += ' ';
    if (structure.tree().syntax()->indentation_matters && kind == Kind::kCode && depth == 0 &&
        lines_[first].code.empty() && (first == 0 || !strip(text({first - 1, first})).ends_with('\\'))) {
      while (!indents.empty() && indents.back() >= begin - lines_[first].offset) indents.pop_back();
      indents.push_back(begin - lines_[first].offset);
      lines_[first].code.assign(indents.size(), '\t');
    }
    const bool closes = languages::is_listed(") ] }", token);
    depth += int{languages::is_listed("( [ {", token)} - int{closes};
    if (closes && previous != nullptr && previous->ends_with(", ")) previous->resize(previous->size() - 2);
    for (std::size_t at = first; at < size() && lines_[at].offset < end; ++at) {
      Line& line = lines_[at];
      line.kind = std::max(line.kind, kind);
      if (kind != Kind::kCode) continue;
      const std::string_view part = token.substr(std::max(begin, line.offset) - begin);
      previous = &line.code.append(without_quote_style(part.substr(0, part.find('\n')))).append(" ");
    }
  }
}

std::size_t ProgramText::first_statement(const languages::Structure& structure,
                                         const languages::Definition& function) const {
  const auto body = function.captures.find("body");
  if (body == function.captures.end() || structure.is(*body->second, "idle")) return 0;
  for (const languages::Node* statement : body->second->named_children()) {
    if (structure.is(*statement, "inert")) continue;
    const bool begins_line =
        strip(text({statement->line, statement->line + 1})).data() == statement->text.data();
    return begins_line && !structure.is(*statement, "idle") ? statement->line : 0;
  }
  return 0;
}

void ProgramText::find_blocks(const languages::Structure& structure) {
  std::vector<std::size_t> open;  // the ends of the blocks around it
  for (const languages::Definition& one : structure.definitions()) {
    LineRange lines = one.lines();
    if (!one.is_block() || one.name.empty() || lines.end > size() || trimmed(lines).empty()) continue;
    const std::size_t top = blocks_.empty() ? 0 : blocks_.back().lines.begin + 1;
    while (lines.begin > top && kind(lines.begin - 1) == Kind::kInert &&
           !strip(text({lines.begin - 1, lines.begin})).empty())
      --lines.begin;
    while (!open.empty() && open.back() <= lines.begin) open.pop_back();
    if (open.size() == kMaxBlockDepth || lines.begin < top) continue;
    lines.end = trimmed(lines).end;
    open.push_back(lines.end);
    blocks_.push_back({one.name + (one.signature.starts_with('(') ? one.signature : ""), lines,
                       first_statement(structure, one)});
  }
}

std::string ProgramText::meaning(LineRange range) const {
  std::string out;
  for (std::size_t at = range.begin; at < range.end; ++at) out += lines_[at].code;
  return out;
}

WordSet ProgramText::names(LineRange range) const {
  std::string all;
  for (std::size_t at = range.begin; at < range.end; ++at) all += lines_[at].names;
  return words_in(all);
}

LineRange ProgramText::trimmed(LineRange range) const {
  while (!range.empty() && kind(range.end - 1) != Kind::kCode) --range.end;
  while (!range.empty() && kind(range.begin) != Kind::kCode) ++range.begin;
  return range;
}

const ProgramText::Block* ProgramText::block_around(LineRange range) const {
  const Block* found = nullptr;
  for (const Block& block : blocks_) {
    if (block.lines.begin > range.begin) break;
    if (range.end <= block.lines.end && range.end > block.lines.begin) found = &block;
  }
  return found;
}

std::string early_return(std::string_view path, const ProgramText& program, std::size_t line) {
  const std::string_view text = program.text({line, line + 1});
  std::string out;
  for (const std::string_view part : languages::lines_of(languages::syntax_of(path)->stub))
    out.append(text.substr(0, text.find_first_not_of(" \t"))).append(part) += '\n';
  return out;
}

}  // namespace ez::agents::checks
