#include "worker/merge/rules/merge_additions.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <vector>

#include "base/ascii.h"
#include "base/re2_text.h"

namespace ez::agents::rules {
namespace {

constexpr std::size_t kMaxAddedLines = 5'000;

struct Addition {
  LineSpan imports;  // the lines that it begins with; also patterns and requirements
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
    if (end_ - begin_ > kMaxAddedLines || (begin_ > 0 && side_[begin_ - 1].decorates)) return std::nullopt;
    for (std::size_t at = begin_; at < end_;) {
      if (side_[at].indent < 0) {
        ++at;
      } else if (!read_entry(at)) {
        return std::nullopt;
      }
    }
    if (out_.indent < 0) return std::nullopt;
    out_.rest = text_of(side_.first(end_).subspan(begin_ + out_.imports.size()));
    return std::move(out_);
  }

 private:
  // Moves `at` past the entry.
  bool read_entry(std::size_t& at) {
    const int depth = side_[at].depth;
    while (at < end_ && side_[at].statement().empty()) ++at;
    if (at == end_) return false;
    const std::size_t first = at;
    const SourceLine& head = side_[first];
    if (out_.indent < 0) {
      out_.indent = head.indent;
      out_.section = head.section;
    }
    at = file_.syntax == FileSyntax::kProgram ? head.entry_end : entry_end(first);
    if (at <= first || at > end_ || side_[at - 1].depth_after != depth || head.continues ||
        head.indent != out_.indent || head.section != out_.section)
      return false;
    const bool is_member = is_set_member(head);
    if (is_member && at == first + 1 && first == begin_ + out_.imports.size()) {
      out_.imports = side_.subspan(begin_, at - begin_);
      return true;
    }
    const std::string name = is_member ? std::string(head.statement()) : name_of(first);
    out_.names.insert(name);
    return !name.empty();
  }

  [[nodiscard]] std::string_view parent_of(std::size_t head) const {
    for (std::size_t at = head; at-- > 0 && side_[head].indent > 0;) {
      const SourceLine& line = side_[at];
      if (line.indent < side_[head].indent && !line.continues && line.statement().size() > 1)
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
      if (!nested && !line.continues && line.depth <= head.depth) break;
      end = at + 1;
    }
    return end;
  }

  // Whether it means the same in any order, and twice no more than once.
  [[nodiscard]] bool is_set_member(const SourceLine& head) const {
    if (file_.syntax == FileSyntax::kIgnoreList) return !head.statement().starts_with('!');
    if (file_.syntax == FileSyntax::kRequirements) return !head.statement().starts_with('-');
    return file_.syntax == FileSyntax::kProgram && head.entry_name.empty();
  }

  // Empty: it is not known to be independent of its neighbours.
  [[nodiscard]] std::string name_of(std::size_t line) const {
    // Keys that are patterns or paths are usually tried in their order.
    static const RE2 kPlainKey(R"(\[?[\w@$][^*^|<{]*)");
    static const RE2 kResource(R"re(^<([\w-]+ name="[^"]+"))re");
    // An unmarked title, such as that of a release, would take in the other side's lines.
    static const RE2 kPlainTitle(R"(:$|^\W*(?:\S+ ){0,2}v?\d+[-.]\d[^ ]*(?:$|[:,] | [^a-z])|^\S+$|^=)");
    const SourceLine& head = side_[line];
    const std::string_view code = head.statement();
    std::string name;
    switch (file_.syntax) {
      case FileSyntax::kProgram:
        return head.entry_name;
      case FileSyntax::kProse:
        if (file_.is_changelog &&
            (head.indent > 0 ? !code.ends_with(':') : !RE2::PartialMatch(re2_text(code), kPlainTitle)))
          return std::string(code);
        return head.section > 0 || code.starts_with("- ") || code.starts_with("* ") ? std::string(code) : "";
      case FileSyntax::kXml:
        return parent_of(line).starts_with("<resources") &&
                       RE2::PartialMatch(re2_text(code), kResource, &name)
                   ? name
                   : "";
      case FileSyntax::kSettings:
        if (head.indent > 0) return "";  // part of a value
        [[fallthrough]];
      case FileSyntax::kJson:
      case FileSyntax::kYaml:
        name = key_of(file_, code);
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
  Addition out_;
};

bool shares_a_name(const Addition& one, const Addition& other) {
  const auto is_taken = [&](std::string_view name) { return other.names.contains(std::string(strip(name))); };
  return std::ranges::any_of(one.names, is_taken) ||
         std::ranges::any_of(one.imports, is_taken, &SourceLine::text);
}

// Each side's order is kept. The result is sorted if both are, as linters ask.
std::string joined_imports(LineSpan ours, LineSpan theirs) {
  std::set<std::string_view> known;
  for (const SourceLine& line : ours) known.insert(line.text);
  std::string out;
  auto next = ours.begin();
  for (const SourceLine& line : theirs) {
    if (known.contains(line.text)) continue;
    for (; next != ours.end() && std::tie(next->rank, next->text) < std::tie(line.rank, line.text); ++next)
      out += next->text;
    out += line.text;
  }
  out += text_of({next, ours.end()});
  return out;
}

// How many lines at the start of both are the same headings, with their underlines and blank lines.
std::size_t common_heading_lines(LineSpan ours, LineSpan theirs) {
  std::size_t count = 0;
  bool has_heading = false;
  for (; count < std::min(ours.size(), theirs.size()) && ours[count].text == theirs[count].text; ++count) {
    if (ours[count].section == 0 && ours[count].text.find_first_not_of("=-~^ \n") != std::string_view::npos)
      break;
    has_heading = has_heading || ours[count].section > 0;
  }
  return has_heading ? count : 0;
}

LineSpan inserted_lines(const Insertion& one) {
  return one.side.first(one.edit.side_end).subspan(one.edit.side_begin);
}

}  // namespace

bool is_block_end(const MergedFile& file, const SourceLine& line) {
  const std::string_view code = line.statement();
  return !line.continues && file.syntax != FileSyntax::kProse &&
         (code.find_first_of(")]}") == 0 || code == "end" || code.starts_with("</"));
}

std::optional<std::string> merge_additions(const MergedFile& file, const Insertion& ours,
                                           const Insertion& theirs) {
  if (const std::size_t common =
          file.is_changelog ? common_heading_lines(inserted_lines(ours), inserted_lines(theirs)) : 0) {
    Insertion upper = ours, lower = theirs;
    upper.edit.side_begin += common;
    lower.edit.side_begin += common;
    while (!upper.edit.deletes() && inserted_lines(upper).back().indent < 0) --upper.edit.side_end;
    std::optional<std::string> below = merge_additions(file, upper, lower);
    if (below) below->insert(0, text_of(inserted_lines(ours).first(common)));
    return below;
  }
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
