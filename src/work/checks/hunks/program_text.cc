#include "checks/hunks/program_text.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/definitions.h"
#include "checks/reading/test_outline.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxStatementLines = 500;
constexpr std::size_t kMaxBlockDepth = 8;

Language program_language(std::string_view path) {
  const Language language = language_of(path);
  return is_program(language) ? language : Language::kOther;
}

// The line after the statement that begins at `first`.
std::size_t after_statement(LineSpan source, std::size_t first) {
  for (std::size_t at = first + 1; at < first + kMaxStatementLines; ++at) {
    if (at == source.size()) return at;
    if (source[at].depth <= source[first].depth && !source[at].in_string && !source[at].continued) return at;
  }
  return first + 1;
}

}  // namespace

ProgramText::ProgramText(std::string_view path, std::string text)
    : text_(std::move(text)), code_(program_language(path), text_) {
  if (text_.starts_with("\xEF\xBB\xBF")) code_.erase({0, 3});
  const SourceLines source(path, text_);
  for (const SourceLine& line : source.lines())
    lines_.push_back({static_cast<std::size_t>(line.text.data() - text_.data())});
  leave_out_tests(path);
  read_statements(program_language(path), source.lines());
  find_blocks(path, program_language(path), source.lines());
}

TextSpan ProgramText::span_of(LineRange range) const {
  const auto offset = [&](std::size_t line) { return line < size() ? lines_[line].offset : text_.size(); };
  return {offset(range.begin), offset(range.end)};
}

std::string_view ProgramText::text(LineRange range) const {
  const TextSpan span = span_of(range);
  return std::string_view(text_).substr(span.begin, span.end - span.begin);
}

void ProgramText::leave_out(LineRange range, Kind as) {
  code_.erase(span_of(range));
  for (std::size_t at = range.begin; at < range.end; ++at) lines_[at].kind = as;
}

void ProgramText::leave_out_tests(std::string_view path) {
  const auto lines_up_to = [&](std::size_t offset) {
    return static_cast<std::size_t>(std::ranges::upper_bound(lines_, offset, {}, &Line::offset) -
                                    lines_.begin());
  };
  const TestOutline outline = outline_of(path, text_, TestHost::kSource, false);
  for (const TestRegion& region : outline.regions) {
    if (region.span.end > region.span.begin)
      leave_out({lines_up_to(region.span.begin) - 1, lines_up_to(region.span.end - 1)}, Kind::kTest);
  }
}

// Of a `def` of Python.
void ProgramText::leave_out_annotations(TextSpan signature) {
  const std::string_view code = code_.code().substr(0, signature.end);
  const auto next_of = [&](std::size_t at, std::string_view ends) {
    while (at < code.size() && !contains(ends, code.substr(at, 1)))
      at = contains("([{", code.substr(at, 1)) ? code_.bracket_end(at) : at + 1;
    return std::min(at, code.size());
  };
  std::size_t at = code.find('(', signature.begin);
  while (at < code.size() && code[at] != ')') {
    at = next_of(at + 1, ":=,)");
    code_.erase({at, next_of(at, "=,)")});
    at = next_of(at, ",)");
  }
  if (at < code.size()) code_.erase({at + 1, next_of(at + 1, ":")});
}

void ProgramText::read_statements(Language language, LineSpan source) {
  static const RE2 kImport(
      R"(^(?:import (?:[\w"{*]|\($)|from [\w.]+ import\b|(?:pub(?:\(\w+\))? )?(?:use \w|mod \w+;)|package \w)"
      R"(|using [\w. ]+;|extern crate |#\s*(?:include|pragma once)|require(?:_relative)? "|export (?:\*|\{))"
      R"(|(?:const|let|var|local) [^=]+= *require\("+\)[\w.]*;?$|__all__\b|<\?php$|if TYPE_CHECKING:$))");
  static const RE2 kDocstring(R"([ru]?"+;?|__version__ *= *"+)");
  static const RE2 kTypeOnly(R"(^(?:export )?(?:interface \w|type \w+[ <]|declare \w))");
  static const RE2 kOtherComment(R"(^(?:(?:--|%+|;+)(?:\s|$)|//|[(/]\*.*\*[)/]$))");
  const bool python = language == Language::kPython, script = language == Language::kJavaScript;
  std::vector<int> indents;
  for (std::size_t at = 0; at < size(); ++at) {
    const SourceLine& line = source[at];
    if (kind(at) != Kind::kCode || line.in_string || line.continued) continue;
    const auto code_of = [&](LineRange range) {
      const TextSpan span = span_of(range);
      return re2_text(without_blanks(code_.code().substr(span.begin, span.end - span.begin)));
    };
    const re2::StringPiece code = code_of({at, at + 1});
    const LineRange statement{at, after_statement(source, at)};
    if (code.empty() || (language == Language::kOther && RE2::PartialMatch(code, kOtherComment))) {
      leave_out({at, at + 1}, Kind::kInert);
    } else if (RE2::PartialMatch(code, kImport) && !(python && contains(line.code, ";"))) {
      leave_out(statement, Kind::kImport);
    } else if ((script && RE2::PartialMatch(code, kTypeOnly)) ||
               (((python && line.depth == 0) || (script && contains(line.text, "use strict"))) &&
                RE2::FullMatch(code_of(statement), kDocstring))) {
      leave_out(statement, Kind::kInert);
    } else if (python && line.depth == 0) {
      while (!indents.empty() && indents.back() >= line.indent) indents.pop_back();
      indents.push_back(line.indent);
      lines_[at].level = indents.size();
      if (line.trimmed().starts_with("def ") || line.trimmed().starts_with("async def "))
        leave_out_annotations(span_of(statement));
    }
  }
}

std::size_t ProgramText::body_after(std::size_t head, Language language, LineSpan source) const {
  static const RE2 kOpensBody(R"((?:\)(?::[^{]*[\w>\]])?|=>) *\{$)");
  static const RE2 kDoesNothing(R"(pass|\.\.\.|return(?: None| undefined)?;?|raise NotImplementedError.*)");
  std::size_t at = head + 1;
  if (language == Language::kPython) {
    at = after_statement(source, head);
    if (!source[at - 1].statement().ends_with(':')) return 0;
  } else if (language != Language::kJavaScript ||
             !RE2::PartialMatch(re2_text(source[head].statement()), kOpensBody)) {
    return 0;
  }
  while (at < size() && kind(at) == Kind::kInert) ++at;
  const bool has_body = at < size() && source[at].indent > source[head].indent &&
                        !RE2::FullMatch(re2_text(source[at].statement()), kDoesNothing);
  return has_body ? at : 0;
}

void ProgramText::find_blocks(std::string_view path, Language language, LineSpan source) {
  static const RE2 kAssigned(R"(^(?:(?:export|const|let|var|local) )*([\w.$]+) *[=:] *(?:async )?)"
                             R"((?:function\b|(?:\([^()]*\)|\w+) *=>))");
  static const RE2 kShellFunction(R"(^([\w-]+) *\(\) *\{)");
  static const RE2 kGoesOn(R"(^(?:[)\]{}]|(?:end|where|rescue|ensure|public:|private:|protected:)(?:\s|$)))");
  std::vector<std::pair<std::size_t, int>> open;  // blocks, with their indentation
  for (std::size_t at = 0; at < size(); ++at) {
    if (kind(at) != Kind::kCode) continue;
    const SourceLine& line = source[at];
    const re2::StringPiece statement = re2_text(line.statement());
    if (!line.in_string && !line.continued && !statement.empty()) {
      const int indent = line.indent + (RE2::PartialMatch(statement, kGoesOn) ? 1 : 0);
      while (!open.empty() && open.back().second >= indent) open.pop_back();
      Definition found = definition_in(path, language, line.statement());
      if (RE2::PartialMatch(statement, language == Language::kShell ? kShellFunction : kAssigned,
                            &found.name))
        found.kind = DefinitionKind::kFunction;
      const bool is_function = found.kind == DefinitionKind::kFunction && !found.name.starts_with("case ");
      if ((is_function || found.kind == DefinitionKind::kGroup) && open.size() < kMaxBlockDepth) {
        std::size_t first = at;
        while (first > 0 && source[first - 1].indent == line.indent &&
               (source[first - 1].statement().empty() || source[first - 1].trimmed().starts_with('@') ||
                source[first - 1].trimmed().starts_with("#[")))
          --first;
        open.emplace_back(blocks_.size(), line.indent);
        blocks_.push_back(
            {std::move(found.name), {first, at}, is_function ? body_after(at, language, source) : 0});
      }
    }
    for (const auto& block : open) blocks_[block.first].lines.end = at + 1;
  }
}

std::string ProgramText::meaning(LineRange range) const {
  std::string out;
  for (std::size_t at = range.begin, end = 0; at < range.end; at = end) {
    for (end = at + 1; end < range.end && lines_[end].level == 0;) ++end;
    out.append(lines_[at].level, '\t').append(code_.without_layout(span_of({at, end})));
  }
  return out;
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

}  // namespace ez::agents::checks
