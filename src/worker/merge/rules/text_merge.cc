#include "worker/merge/rules/text_merge.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/definitions.h"
#include "checks/reading/protected_paths.h"
#include "worker/merge/rules/merge_tokens.h"
#include "worker/merge/rules/sequence_diff.h"

namespace ez::agents::rules {
namespace {

using checks::LineSpan;
using checks::SourceLine;

constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";
constexpr std::size_t kMaxComparedLines = 100'000;  // pairs of lines, in one side of a file
constexpr std::size_t kMaxComparedBytes = 240;      // of one line
constexpr std::size_t kMaxSharedEdits = 500;        // places that both sides change
constexpr std::size_t kMaxTokenBytes = 128 * 1024;  // of all lines that both sides change

// A text with LF after each line, and how it was written.
struct PlainText {
  std::string text;
  bool has_mark = false;
  bool crlf = false;
  bool unended = false;
};

// `of_crlf`: it is a version of a text with CR LF, to which a tool may have added lines with LF.
PlainText plain_text(std::string_view text, bool of_crlf = false) {
  PlainText plain;
  plain.has_mark = text.starts_with(kUtf8Mark);
  if (plain.has_mark) text.remove_prefix(kUtf8Mark.size());
  std::size_t ends = 0, with_return = 0;
  for (std::size_t at = text.find('\n'); at != std::string_view::npos; at = text.find('\n', at + 1)) {
    ++ends;
    if (at > 0 && text[at - 1] == '\r') ++with_return;
  }
  plain.crlf = with_return > 0 && (with_return == ends || of_crlf);
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (!plain.crlf || !text.substr(at).starts_with("\r\n")) plain.text += text[at];
  }
  plain.unended = !text.empty() && text.back() != '\n';
  if (plain.unended) plain.text += '\n';
  return plain;
}

std::string written_like(const std::array<PlainText, 3>& sides, std::string_view text) {
  const auto merged = [&](bool PlainText::*trait) {
    const bool ours_decides =
        sides[0].text.empty() ? !sides[1].text.empty() : sides[1].*trait != sides[0].*trait;
    return sides[ours_decides ? 1 : 2].*trait;
  };
  if (merged(&PlainText::unended) && text.ends_with('\n')) text.remove_suffix(1);
  std::string out(merged(&PlainText::has_mark) ? kUtf8Mark : "");
  const bool crlf = merged(&PlainText::crlf);
  for (const char c : text) {
    if (c == '\n' && crlf && !out.ends_with('\r')) out += '\r';
    out += c;
  }
  return out;
}

LineSpan added_lines(LineSpan side, const Edit& edit) {
  return side.subspan(edit.side_begin, edit.side_end - edit.side_begin);
}

const SourceLine* first_filled(LineSpan lines) {
  const auto found = std::ranges::find_if(lines, [](const SourceLine& line) { return line.indent >= 0; });
  return found == lines.end() ? nullptr : &*found;
}

const SourceLine* last_filled(LineSpan lines) {
  while (!lines.empty() && lines.back().indent < 0) lines = lines.first(lines.size() - 1);
  return lines.empty() ? nullptr : &lines.back();
}

// Lowest where the inserted lines are whole blocks.
int insertion_cost(const MergedFile& file, LineSpan side, const Edit& edit) {
  const LineSpan added = added_lines(side, edit);
  const SourceLine* first = first_filled(added);
  if (first == nullptr) return 0;
  const bool apart = edit.side_begin == 0 || side[edit.side_begin - 1].indent < 0 || added[0].indent < 0;
  const bool splits = first->in_string || first->depth_after < first->depth || is_sequel(file, *first) ||
                      is_preamble(file, *last_filled(added));
  return (splits ? 1000 : 0) + 4 * first->indent + (first->section > 0 ? 0 : 2) + (apart ? 0 : 1);
}

std::vector<std::string_view> words_in_line(const SourceLine& line) {
  return checks::words_of(line.text.substr(0, kMaxComparedBytes), " \t\r\n,;:.=()[]{}\"'");
}

// In percent; 0: the second is no edited form of the first.
int likeness(const SourceLine& was, const SourceLine& now) {
  if (was.in_string && now.in_string && was.indent >= 0 && was.trimmed() == now.trimmed()) return 100;
  if (was.indent != now.indent || was.indent < 0 ||
      was.depth_after - was.depth != now.depth_after - now.depth)
    return 0;
  const std::vector<std::string_view> before = words_in_line(was), after = words_in_line(now);
  if (before.empty() || after.empty())
    return before == after && was.trimmed()[0] == now.trimmed()[0] ? 50 : 0;
  const auto shared = static_cast<std::size_t>(std::ranges::count_if(
      before, [&](std::string_view word) { return std::ranges::count(after, word) > 0; }));
  const auto percent = static_cast<int>(200 * shared / (before.size() + after.size()));
  return percent >= 60 || (before[0] == after[0] && 2 * shared >= before.size()) ? percent : 0;
}

// A replacement is split into the lines that were edited and those that are new or gone.
Edits line_edits(const MergedFile& file, LineSpan base, LineSpan side) {
  const auto texts = [](LineSpan lines) {
    std::vector<std::string_view> out;
    for (const SourceLine& line : lines) out.push_back(line.text);
    return out;
  };
  Edits edits;
  const auto add = [&](const Edit& edit) {
    if (!edit.inserts() || !edit.deletes()) edits.push_back(edit);
  };
  std::size_t compared = 0;
  for (const Edit& whole : diff_sequences(
           texts(base), texts(side), [&](const Edit& edit) { return insertion_cost(file, side, edit); })) {
    const std::size_t rows = whole.end - whole.begin, columns = whole.side_end - whole.side_begin;
    Edit rest = whole;
    if (rows * columns > 1 && compared + rows * columns <= kMaxComparedLines) {
      compared += rows * columns;
      const auto weight = [&](std::size_t i, std::size_t j) {
        return likeness(base[whole.begin + i], side[whole.side_begin + j]);
      };
      for (const auto& [row, column] : best_pairs(rows, columns, weight)) {
        const std::size_t i = whole.begin + row, j = whole.side_begin + column;
        add({rest.begin, i, rest.side_begin, j});
        add({i, i + 1, j, j + 1});
        rest.begin = i + 1;
        rest.side_begin = j + 1;
      }
    }
    add(rest);
  }
  return edits;
}

// Whether both give the next number of an enumeration to a name of their own.
bool take_one_number(const SourceLine* above, const SourceLine* ours, const SourceLine* theirs) {
  const auto number_of = [](const SourceLine* line) {
    static const RE2 kNumbered(R"(= *(\d{1,9})[,;]?$)");
    int number = 0;
    return line != nullptr && RE2::PartialMatch(re2_text(line->statement()), kNumbered, &number) ? number
                                                                                                 : -2;
  };
  const int next = number_of(above) + 1;
  return number_of(ours) == next && number_of(theirs) == next && ours->statement() != theirs->statement();
}

class LineMerge {
 public:
  LineMerge(const MergedFile& file, const std::array<LineSpan, 3>& sides, bool has_base)
      : file_(file), base_(sides[0]), ours_(sides[1]), theirs_(sides[2]), has_base_(has_base) {}

  TextMerge merge() {
    const std::vector<EditGroup> groups =
        group_edits(line_edits(file_, base_, ours_), line_edits(file_, base_, theirs_));
    std::size_t kept = 0;
    for (std::size_t k = 0; k < groups.size(); ++k) {
      const EditGroup& group = groups[k];
      if (k > 0 && kept == group.ours.begin && !may_touch(groups[k - 1], group)) note_problem(group);
      out_.text += checks::text_of(base_.subspan(kept, group.ours.begin - kept));
      apply(group);
      kept = group.ours.end;
    }
    out_.text += checks::text_of(base_.subspan(kept));
    return std::move(out_);
  }

 private:
  [[nodiscard]] LineSpan removed(const EditGroup& group) const {
    return base_.subspan(group.ours.begin, group.ours.end - group.ours.begin);
  }
  [[nodiscard]] LineSpan added(const EditGroup& group) const {
    return group.by_ours ? added_lines(ours_, group.ours) : added_lines(theirs_, group.theirs);
  }

  // Not where one side's lines belong to something that the other side removed or moved to another level.
  [[nodiscard]] bool may_touch(const EditGroup& upper, const EditGroup& lower) const {
    if ((upper.by_ours && lower.by_ours) || (upper.by_theirs && lower.by_theirs)) return true;
    const SourceLine* above = last_filled(added(upper));
    const SourceLine* below = first_filled(added(lower));
    if (below == nullptr) return above == nullptr || !is_preamble(file_, *above);
    const SourceLine* gone = last_filled(removed(upper));
    if (gone == nullptr) return true;
    if (gone->in_string && below->in_string) return above != nullptr;  // indentation means little there
    if (above != nullptr && above->indent == gone->indent) return true;
    return !is_sequel(file_, *below) && std::ranges::all_of(removed(upper), [&](const SourceLine& line) {
      return line.indent < 0 || line.indent >= below->indent;
    });
  }

  void apply(const EditGroup& group) {
    const LineSpan ours = added_lines(ours_, group.ours), theirs = added_lines(theirs_, group.theirs);
    if (!group.by_ours || !group.by_theirs || checks::text_of(ours) == checks::text_of(theirs)) {
      out_.text += checks::text_of(added(group));
      return;
    }
    std::optional<std::string> merged;
    if (!group.ours.inserts()) token_bytes_ += checks::text_of(ours).size() + checks::text_of(theirs).size();
    const SourceLine* above = last_filled(ours_.first(group.ours.side_begin));
    const bool clashes =
        group.ours.inserts() && take_one_number(above, first_filled(ours), first_filled(theirs));
    if (!clashes && ++shared_ <= kMaxSharedEdits && token_bytes_ <= kMaxTokenBytes) {
      const bool after_comma = follows_comma(ours_, group.ours) && follows_comma(theirs_, group.theirs);
      merged = group.ours.inserts() ? merge_additions(file_, ours, theirs, {after_comma, !has_base_})
                                    : merge_tokens(file_, removed(group), ours, theirs);
    }
    (group.ours.inserts() || !merged ? out_.joined_additions : out_.merged_tokens) = true;
    if (merged) {
      out_.text += *merged;
      return;
    }
    note_problem(group);
    out_.text.append(checks::text_of(ours)).append(checks::text_of(theirs));
  }

  static bool follows_comma(LineSpan side, const Edit& edit) {
    return edit.side_begin > 0 && side[edit.side_begin - 1].statement().ends_with(',');
  }

  void note_problem(const EditGroup& group) {
    if (out_.problems.size() < kMaxSharedEdits)
      out_.problems.push_back("both sides change line " + std::to_string(group.ours.begin + 1));
  }

  const MergedFile& file_;
  const LineSpan base_;
  const LineSpan ours_;
  const LineSpan theirs_;
  const bool has_base_;
  std::size_t shared_ = 0;
  std::size_t token_bytes_ = 0;
  TextMerge out_;
};

}  // namespace

TextMerge merge_text(std::string_view path, const std::array<std::string_view, 3>& texts, bool has_base) {
  const checks::FileRole role = checks::ProtectedPaths({}, "", "").role_of(path);
  const MergedFile file{path, checks::format_of(path), role == checks::FileRole::kLock,
                        role == checks::FileRole::kBuild};
  const PlainText before = plain_text(texts[0]);
  const std::array<PlainText, 3> plain{before, plain_text(texts[1], before.crlf),
                                       plain_text(texts[2], before.crlf)};
  const checks::SourceLines base(path, plain[0].text), ours(path, plain[1].text), theirs(path, plain[2].text);
  TextMerge merged = LineMerge(file, {base.lines(), ours.lines(), theirs.lines()}, has_base).merge();
  if (merged.problems.empty()) {
    for (const std::string& name : checks::defined_twice(path, plain[1].text, plain[2].text, merged.text))
      merged.problems.push_back(name + " is defined twice");
  }
  merged.text = written_like(plain, merged.text);
  return merged;
}

}  // namespace ez::agents::rules
