#include "worker/merge/rules/merge_additions.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <vector>

#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/definitions.h"

namespace ez::agents::rules {
namespace {

using checks::DefinitionKind;
using checks::Language;
using checks::LineSpan;
using checks::SourceLine;

constexpr std::size_t kMaxAddedLines = 5'000;

struct Addition {
  std::vector<std::string_view> imports;  // the lines that it begins with; also patterns and requirements
  std::string_view rest;
  std::set<std::string> names;  // of the entries in `rest`
  int indent = -1;              // of all entries, like the next
  int section = 0;
};

class AdditionReader {
 public:
  AdditionReader(const MergedFile& file, const Insertion& insertion)
      : file_(file),
        side_(insertion.side),
        begin_(insertion.edit.side_begin),
        end_(insertion.edit.side_end) {}

  std::optional<Addition> read() {
    if (end_ - begin_ > kMaxAddedLines || follows_decorator()) return std::nullopt;
    for (std::size_t at = begin_; at < end_;) {
      if (side_[at].indent < 0) {
        ++at;
      } else if (!read_entry(at)) {
        return std::nullopt;
      }
    }
    if (out_.indent < 0) return std::nullopt;
    out_.rest = checks::text_of(side_.first(end_).subspan(begin_ + out_.imports.size()));
    return std::move(out_);
  }

 private:
  [[nodiscard]] bool follows_decorator() const {
    return begin_ > 0 && is_preamble(file_, side_[begin_ - 1]) && !side_[begin_ - 1].statement().empty();
  }

  // Outside of tests, a decorator may register its function in an order that matters, as for routes.
  [[nodiscard]] bool may_register(const SourceLine& line) const {
    const std::string_view code = line.statement();
    return !file_.is_test && !code.starts_with("#[derive(") && code.find_first_of(".(") != code.npos;
  }

  // Moves `at` past the entry.
  bool read_entry(std::size_t& at) {
    const int depth = side_[at].depth;
    for (; at < end_ && (side_[at].indent < 0 || is_preamble(file_, side_[at]) || side_[at].depth > depth);
         ++at) {
      if (may_register(side_[at])) return false;
    }
    if (at == end_) return false;
    const std::size_t first = at;
    const SourceLine& head = side_[first];
    if (out_.indent < 0) {
      out_.indent = head.indent;
      out_.section = head.section;
      parent_ = parent_of(first);
    }
    at = entry_end(first);
    if (at > end_ || side_[at - 1].depth_after != depth || head.in_string || head.continued ||
        head.indent != out_.indent || head.section != out_.section)
      return false;
    const bool is_member = is_set_member(head.statement());
    if (is_member && at == first + 1 && first == begin_ + out_.imports.size()) {
      out_.imports.push_back(head.text);
      return true;
    }
    const std::string name = is_member ? std::string(head.statement()) : name_of(head);
    out_.names.insert(name);
    return !name.empty();
  }

  [[nodiscard]] std::string_view parent_of(std::size_t head) const {
    for (std::size_t at = head; at-- > 0 && side_[head].indent > 0;) {
      const SourceLine& line = side_[at];
      if (line.indent < side_[head].indent && !line.in_string && line.statement().size() > 1)
        return line.statement();
    }
    return {};
  }

  // Beyond the addition, if the entry takes in lines that were there before.
  [[nodiscard]] std::size_t entry_end(std::size_t first) const {
    const SourceLine& head = side_[first];
    std::size_t end = first + 1;
    for (std::size_t at = end; at < side_.size() && end <= end_; ++at) {
      const SourceLine& line = side_[at];
      if (line.indent < 0 || (line.statement().empty() && line.indent <= head.indent)) continue;
      const bool is_item = file_.syntax == FileSyntax::kYaml && line.statement().starts_with('-');
      const bool nested = head.section > 0
                              ? line.section == 0 || line.section > head.section
                              : line.indent > head.indent ||
                                    (line.indent == head.indent && (is_item || is_block_end(file_, line)));
      if (!nested && !line.in_string && !line.continued && line.depth <= head.depth) break;
      end = at + 1;
    }
    return end;
  }

  [[nodiscard]] DefinitionKind kind_of(std::string_view statement) const {
    return checks::definition_in(file_.path, file_.format, statement).kind;
  }

  // Whether it means the same in any order, and twice no more than once.
  [[nodiscard]] bool is_set_member(std::string_view head) const {
    if (file_.syntax == FileSyntax::kIgnoreList) return !head.starts_with('!');
    if (file_.syntax == FileSyntax::kRequirements) return !head.starts_with('-');
    if (file_.syntax != FileSyntax::kProgram) return false;
    if (kind_of(parent_) == DefinitionKind::kImport)
      return file_.format == Language::kGo || head.ends_with(',');
    const bool only_for_effect = file_.format == Language::kJavaScript &&
                                 (head.starts_with("import '") || head.starts_with("import \""));
    return kind_of(head) == DefinitionKind::kImport && !only_for_effect && !head.ends_with("import *");
  }

  [[nodiscard]] std::string name_in_program(const SourceLine& head) const {
    static const RE2 kConstant(R"((?:export )?(?:const )?[A-Z][A-Z\d_]* = (?:[\d.]+|"[^"]*"|'[^']*');?)"
                               R"(|(?:const|var) \w+ = require\([^()]+\);?)");
    const std::string_view code = head.statement();
    const checks::Definition found = checks::definition_in(file_.path, file_.format, code);
    if (found.kind == DefinitionKind::kValue)
      return head.indent == 0 && RE2::FullMatch(re2_text(code), kConstant) ? found.name : "";
    const bool among_statements =
        checks::contains(parent_, "(") && kind_of(parent_) != DefinitionKind::kGroup;
    return among_statements || code.starts_with("case ") ? "" : found.name;
  }

  // Empty: it is not known to be independent of its neighbours.
  [[nodiscard]] std::string name_of(const SourceLine& head) const {
    // Keys that are patterns or paths are usually tried in their order.
    static const RE2 kPlainKey(R"(\[?[\w@$][^*^|<{]*)");
    static const RE2 kResource(R"re(^<([\w-]+ name="[^"]+"))re");
    const std::string_view code = head.statement();
    std::string name;
    switch (file_.syntax) {
      case FileSyntax::kProgram:
        return name_in_program(head);
      case FileSyntax::kProse:
        return head.section > 0 || code.starts_with("- ") || code.starts_with("* ") ? std::string(code) : "";
      case FileSyntax::kXml:
        return parent_.starts_with("<resources") && RE2::PartialMatch(re2_text(code), kResource, &name) ? name
                                                                                                        : "";
      case FileSyntax::kSettings:
        if (head.indent > 0) return "";  // part of a value
        [[fallthrough]];
      case FileSyntax::kJson:
      case FileSyntax::kYaml:
        name = checks::definition_in(file_.path, file_.format, code).name;
        return RE2::FullMatch(name, kPlainKey) && !in_block_scalar() ? name : "";
      default:
        return "";
    }
  }

  // Lines of a script in YAML can look like keys.
  [[nodiscard]] bool in_block_scalar() const {
    static const RE2 kOpens(R"([:-] +[|>][-+\d]*$)");
    int indent = out_.indent;
    for (std::size_t at = begin_; file_.syntax == FileSyntax::kYaml && indent > 0 && at-- > 0;) {
      const SourceLine& line = side_[at];
      if (line.indent >= indent || line.statement().empty()) continue;
      if (RE2::PartialMatch(re2_text(line.statement()), kOpens)) return true;
      indent = line.indent;
    }
    return false;
  }

  const MergedFile& file_;
  const LineSpan side_;
  const std::size_t begin_;
  const std::size_t end_;
  std::string_view parent_;  // the line that the entries are nested in; empty: none
  Addition out_;
};

bool shares_a_name(const Addition& one, const Addition& other) {
  const auto is_taken = [&](std::string_view name) {
    return other.names.contains(std::string(checks::without_blanks(name)));
  };
  return std::ranges::any_of(one.names, is_taken) || std::ranges::any_of(one.imports, is_taken);
}

// Each side's order is kept. The result is sorted if both are, as linters ask.
std::string joined_imports(Sequence ours, Sequence theirs) {
  const auto order = [](std::string_view line) {
    return std::tuple(!line.starts_with("package ") && !line.starts_with("from __future__"),
                      line.starts_with("from "), line);
  };
  const std::set<std::string_view> known(ours.begin(), ours.end());
  std::string out;
  auto next = ours.begin();
  for (const std::string_view line : theirs) {
    if (known.contains(line)) continue;
    while (next != ours.end() && order(*next) < order(line)) out += *next++;
    out += line;
  }
  while (next != ours.end()) out += *next++;
  return out;
}

}  // namespace

bool is_preamble(const MergedFile& file, const SourceLine& line) {
  if (line.indent < 0 || line.in_string || file.format == Language::kProse) return false;
  const std::string_view code = line.statement();
  if (code.empty()) return true;
  if (file.format == Language::kRust) return code.starts_with("#[");
  if (file.format == Language::kJava && code[0] == '[' && code.back() == ']') return true;
  return code[0] == '@' && (file.format == Language::kPython || file.format == Language::kJava ||
                            file.format == Language::kJavaScript);
}

bool is_block_end(const MergedFile& file, const SourceLine& line) {
  const std::string_view code = line.statement();
  return !line.in_string && file.format != Language::kProse &&
         (code.find_first_of(")]}") == 0 || code == "end" || code.starts_with("</"));
}

std::optional<std::string> merge_additions(const MergedFile& file, const Insertion& ours,
                                           const Insertion& theirs) {
  const std::optional<Addition> first = AdditionReader(file, ours).read();
  const std::optional<Addition> second = AdditionReader(file, theirs).read();
  if (!first || !second || first->indent != second->indent || first->section != second->section ||
      shares_a_name(*first, *second) || shares_a_name(*second, *first))
    return std::nullopt;
  std::string out = joined_imports(first->imports, second->imports).append(first->rest);
  if (first->section > 0 && !out.ends_with("\n\n") && !second->rest.starts_with('\n')) out += '\n';
  if (first->rest != second->rest) out += second->rest;  // equal ones are only blank lines
  return out;
}

}  // namespace ez::agents::rules
