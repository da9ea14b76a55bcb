#include "worker/merge/rules/source_lines.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "languages/syntax/structure.h"

namespace ez::agents::rules {
namespace {

using languages::Definition;

constexpr std::string_view kLayoutBytes = " \t\r\n";
constexpr std::size_t kMaxKeyLine = 400;

int indent_of_line(std::string_view line) {
  const std::size_t first = line.find_first_not_of(kLayoutBytes);
  if (first == std::string_view::npos) return -1;
  return static_cast<int>(first) + 7 * static_cast<int>(std::ranges::count(line.substr(0, first), '\t'));
}

int section_level(FileSyntax syntax, const SourceLine& line) {
  if (line.continues || line.depth > 0 || line.indent != 0 || syntax == FileSyntax::kProgram) return 0;
  const std::string_view text = line.statement();
  if (syntax != FileSyntax::kProse) return text.size() > 2 && text[0] == '[' && text.back() == ']' ? 1 : 0;
  const std::size_t level = text.find_first_not_of('#');
  return level <= 6 && text[level] == ' ' ? static_cast<int>(level) : 0;
}

// Of the title that this line underlines; 0: it is no underline.
int underlined_level(const SourceLine& title, const SourceLine& line) {
  const std::string_view text = strip(line.text);
  if (line.continues || line.indent != 0 || title.indent != 0 || title.section != 0 || text.size() < 3 ||
      text.find_first_not_of(text[0]) != std::string_view::npos)
    return 0;
  const std::size_t sign = std::string_view("=-~^").find(text[0]);
  return sign == std::string_view::npos ? 0 : static_cast<int>(sign) + 1;
}

// `around`: the innermost definition that it lies in; null: none.
bool is_independent(const MergedFile& file, const Definition& one, const Definition* around) {
  if (one.captures.contains("ordered") || (one.registers && !file.is_test)) return false;
  const bool at_top = one.node->parent != nullptr && one.node->parent->parent == nullptr;
  if (one.kind == Definition::Kind::kImport) return at_top || one.name.empty();
  if (!one.is_block()) return at_top && one.kind == Definition::Kind::kConstant;
  return !one.name.empty() && (at_top || (around != nullptr && around->kind == Definition::Kind::kGroup));
}

}  // namespace

std::string_view SourceLine::statement() const {
  return strip(text.substr(0, code.find_last_not_of(kLayoutBytes) + 1));
}

std::string_view text_of(LineSpan lines) {
  if (lines.empty()) return {};
  return {lines.front().text.data(), lines.back().text.data() + lines.back().text.size()};
}

SourceLines::SourceLines(const MergedFile& file, std::string_view text) : code_(text) {
  static const RE2 kCommentOrString(
      R"((?m)((?:^|[ \t])#.*|"""(?s:.*?)(?:"""|\z)|'''(?s:.*?)(?:'''|\z)|"(?:\\.|[^"\\\n])*"?|\B'[^'\n]*'?))",
      RE2::Latin1);
  const auto cover = [&](const auto& part, bool is_comment) {
    for (char& c : std::span(code_.data() + (part.data() - text.data()), part.size()))
      c = !is_comment ? '"' : c == '\n' ? c : ' ';
  };
  const languages::Structure structure(file.path, text);
  if (structure.tree().parsed() != nullptr) {
    for (const languages::Token& token : tokens_of(structure.tree().root())) {
      if (token.node->is_comment || token.node->is_string) cover(token.text, token.node->is_comment);
    }
  } else if (file.syntax != FileSyntax::kProse) {
    for (re2::StringPiece rest = re2_text(text), part; RE2::FindAndConsume(&rest, kCommentOrString, &part);)
      cover(part, part[0] != '"' && part[0] != '\'');
  }
  split(file.syntax, text);
  if (structure.problem().empty()) mark_entries(file, structure);
}

void SourceLines::split(FileSyntax syntax, std::string_view text) {
  const bool prose = syntax == FileSyntax::kProse;
  int depth = 0;
  bool goes_on = false;
  for (std::size_t at = 0; at < text.size(); at += lines_.back().text.size()) {
    const std::size_t size = std::min(text.find('\n', at), text.size() - 1) + 1 - at;
    SourceLine line{text.substr(at, size), std::string_view(code_).substr(at, size)};
    line.indent = indent_of_line(line.text);
    line.depth = depth;
    line.continues = goes_on;
    line.section = section_level(syntax, line);
    if (prose) {
      if (const int level = lines_.empty() ? 0 : underlined_level(lines_.back(), line))
        lines_.back().section = level;
      goes_on = goes_on != strip(line.text).starts_with("```");
    } else {
      goes_on = line.code.back() != '\n' || strip(line.text).ends_with('\\');
      for (const char c : line.code) {
        if (c == '(' || c == '[' || c == '{') ++depth;
        if ((c == ')' || c == ']' || c == '}') && depth > 0) --depth;
      }
    }
    line.depth_after = depth;
    lines_.push_back(std::move(line));
  }
}

void SourceLines::mark_entries(const MergedFile& file, const languages::Structure& structure) {
  const auto fills_lines = [&](const languages::Node& first, const languages::Node& last) {
    const languages::LineRange range = lines_between(first, last);
    if (range.end > lines_.size()) return false;
    const std::string_view tail = lines_[range.end - 1].statement();
    return lines_[range.begin].statement().data() == first.text.data() &&
           tail.data() + tail.find_last_not_of(";,") < last.text.data() + last.text.size();
  };
  for (const languages::Node& node : structure.tree().root().subtree()) {
    if (structure.is(node, "decorator") && fills_lines(node, node)) lines_[node.line].decorates = true;
  }
  std::vector<const Definition*> open;
  for (const Definition& one : structure.definitions()) {
    if (one.kind == Definition::Kind::kLabel) continue;
    while (!open.empty() && !open.back()->node->contains(*one.node)) open.pop_back();
    const Definition* around = open.empty() ? nullptr : open.back();
    open.push_back(&one);
    if (!fills_lines(*one.first, *one.last)) continue;
    const auto [begin, end] = one.lines();
    SourceLine& head = lines_[begin];
    const bool shares_statement = around != nullptr && around->node == one.node;
    head.entry_end = !shares_statement && is_independent(file, one, around) ? end : 0;
    head.entry_name = one.name + (one.captures.contains("clause") ? "" : one.signature);
    head.imports = one.kind == Definition::Kind::kImport && one.name.empty() && head.entry_end > 0;
    head.rank = int{one.captures.contains("last")} - int{one.captures.contains("first")};
    for (std::size_t at = begin + 1; head.imports && at + 1 < end; ++at) {
      if (lines_[at].statement().ends_with(',') && lines_[at].depth == lines_[at].depth_after)
        lines_[at].entry_end = at + 1;
    }
  }
}

std::string key_of(const MergedFile& file, std::string_view statement) {
  static const RE2 kKey(
      R"re(^(?:export )?(?:"([^"]+)"|'([^']+)'|([\w.@/$-]+))\s*(?:=|:(?:\s|$|["\[{\d])))re");
  static const RE2 kPackage(R"(^(?:require )?(\w[\w./-]*)(?:\[[\w,]+\])?(?:\s*[<>~!=]| v\d|$))");
  // Without a grammar, a guess that only serves to refuse a merge.
  static const RE2 kDefined(R"(^(?:\w+ )*(?:function|def|sub|class) ([\w.:]+))");
  const re2::StringPiece head = re2_text(statement.substr(0, kMaxKeyLine));
  std::string first, second, third;
  if (file.syntax == FileSyntax::kProgram || file.syntax == FileSyntax::kRequirements) {
    RE2::PartialMatch(head, file.syntax == FileSyntax::kProgram ? kDefined : kPackage, &first);
  } else if (!RE2::PartialMatch(head, kKey, &first, &second, &third) &&
             file.syntax == FileSyntax::kSettings && statement.rfind('[') == 0 && statement.ends_with(']')) {
    first = statement;
  }
  return first + second + third;
}

std::map<std::string, int> repeated_keys(const MergedFile& file, std::string_view text) {
  const SourceLines source(file, text);
  std::map<std::string, int> counts;
  // The keys under each enclosing line, with the lines that have them.
  std::vector<std::pair<int, std::map<std::string, std::string_view>>> open{{-2, {}}};
  for (const SourceLine& line : source.lines()) {
    const std::string_view statement = line.statement();
    if (statement.empty() || line.continues) continue;
    const int level = line.indent - line.section;
    while (open.back().first >= level) open.pop_back();
    if (const std::string key = key_of(file, statement); !key.empty()) {
      const auto [place, is_new] = open.back().second.try_emplace(key, statement);
      if (!is_new && (file.syntax != FileSyntax::kRequirements || place->second != statement)) ++counts[key];
    }
    open.emplace_back().first = level;
  }
  return counts;
}

}  // namespace ez::agents::rules
