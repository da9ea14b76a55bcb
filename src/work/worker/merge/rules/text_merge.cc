#include "worker/merge/rules/text_merge.h"

#include <algorithm>
#include <set>

#include "checks/reading/check_text.h"
#include "worker/merge/rules/defined_names.h"
#include "worker/merge/rules/merge_tokens.h"
#include "worker/merge/rules/verify_merge.h"

namespace ez::agents::rules {
namespace {

constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";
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
  const bool splits = first->continues || first->depth_after < first->depth || is_block_end(file, *first) ||
                      last_filled(added)->is_preamble();
  return (splits ? 1000 : 0) + 4 * first->indent + (first->section > 0 ? 0 : 2) + (apart ? 0 : 1);
}

// In JSON the commas at line ends follow from the lines. Without them, a new last member is a plain
// insertion.
std::string without_json_commas(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (!text.substr(at).starts_with(",\n")) out += text[at];
  }
  return out;
}

std::string with_json_commas(std::string_view text) {
  std::string out;
  char last = '[';
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\n' && std::string_view("[{:,").find(last) == std::string_view::npos) {
      const std::size_t next = text.find_first_not_of(" \t\r\n", at);
      if (next != std::string_view::npos && !checks::contains("]}:,", text.substr(next, 1))) out += ',';
      last = ',';
    }
    if (!checks::contains(" \t\r\n", text.substr(at, 1))) last = text[at];
    out += text[at];
  }
  return out;
}

Edits line_edits(const MergedFile& file, LineSpan base, LineSpan side) {
  const auto texts = [](LineSpan lines) {
    std::vector<std::string_view> out;
    for (const SourceLine& line : lines) out.push_back(line.text);
    return out;
  };
  return diff_sequences(texts(base), texts(side),
                        [&](const Edit& edit) { return insertion_cost(file, side, edit); });
}

bool only_imports_more(LineSpan was, LineSpan now) {
  if (was.size() != 1 || now.size() != 1 || !was[0].imports || !now[0].imports) return false;
  const auto words = [](const SourceLine& line) {
    const std::vector<std::string_view> all = checks::words_of(line.text, " ,{}()\n");
    return std::set(all.begin(), all.end());
  };
  return std::ranges::includes(words(now[0]), words(was[0]));
}

class LineMerge {
 public:
  LineMerge(const MergedFile& file, const std::array<LineSpan, 3>& sides, bool is_design)
      : file_(file), base_(sides[0]), ours_(sides[1]), theirs_(sides[2]), is_design_(is_design) {}

  TextMerge merge() {
    const std::vector<EditGroup> groups =
        group_edits(line_edits(file_, base_, ours_), line_edits(file_, base_, theirs_));
    std::size_t kept = 0;
    for (std::size_t k = 0; k < groups.size(); ++k) {
      const EditGroup& group = groups[k];
      const LineSpan between = base_.subspan(kept, group.ours.begin - kept);
      if (k > 0 && !is_design_ && !are_apart(groups[k - 1], between, group) &&
          !are_independent(groups[k - 1], group))
        note_problem(group);
      out_.text += text_of(between);
      apply(group);
      kept = group.ours.end;
    }
    out_.text += text_of(base_.subspan(kept));
    if (shared_ == 0 && !is_design_ && out_.problem.empty()) out_.problem = "no rule applies";
    return std::move(out_);
  }

 private:
  [[nodiscard]] LineSpan removed(const EditGroup& group) const {
    return base_.subspan(group.ours.begin, group.ours.end - group.ours.begin);
  }

  // Edits can be shifted across lines that they repeat, so only another line keeps the two sides apart.
  [[nodiscard]] bool are_apart(const EditGroup& upper, LineSpan between, const EditGroup& lower) const {
    if ((!upper.by_ours && !lower.by_ours) || (!upper.by_theirs && !lower.by_theirs)) return true;
    std::set<std::string_view> edited;
    for (const EditGroup* group : {&upper, &lower}) {
      for (const LineSpan lines :
           {removed(*group), added_lines(ours_, group->ours), added_lines(theirs_, group->theirs)}) {
        for (const SourceLine& line : lines) edited.insert(line.text);
      }
    }
    return std::ranges::any_of(between, [&](const SourceLine& line) { return !edited.contains(line.text); });
  }

  bool are_independent(const EditGroup& upper, const EditGroup& lower) {
    const auto insertion = [&](const EditGroup& group) {
      return group.by_ours ? Insertion{ours_, group.ours} : Insertion{theirs_, group.theirs};
    };
    return upper.ours.inserts() && lower.ours.inserts() && ++shared_ <= kMaxSharedEdits &&
           merge_additions(file_, insertion(upper), insertion(lower));
  }

  void apply(const EditGroup& group) {
    const LineSpan ours = added_lines(ours_, group.ours), theirs = added_lines(theirs_, group.theirs);
    if (!group.by_ours || !group.by_theirs || text_of(ours) == text_of(theirs)) {
      out_.text += text_of(group.by_ours ? ours : theirs);
      return;
    }
    const bool inserts = group.ours.inserts();
    std::optional<std::string> merged;
    if (!inserts) token_bytes_ += text_of(ours).size() + text_of(theirs).size();
    if (++shared_ <= kMaxSharedEdits && token_bytes_ <= kMaxTokenBytes) {
      merged = inserts ? merge_additions(file_, {ours_, group.ours}, {theirs_, group.theirs})
                       : merge_tokens(file_, removed(group), ours, theirs);
    }
    const bool only_adds =
        inserts || (only_imports_more(removed(group), ours) && only_imports_more(removed(group), theirs));
    // A heading would take in the other side's lines.
    const auto is_heading = [](const SourceLine& line) { return line.section > 0; };
    const bool joins = is_design_ && inserts && std::ranges::none_of(ours, is_heading);
    if (!joins && (!merged || !only_adds)) note_problem(group);
    if (inserts || !merged) out_.joined_additions = true;
    out_.text += merged ? *merged : std::string(text_of(ours)).append(text_of(theirs));
  }

  void note_problem(const EditGroup& group) {
    if (out_.problem.empty())
      out_.problem =
          "the changes at line " + std::to_string(group.ours.begin + 1) + " may depend on each other";
  }

  const MergedFile& file_;
  const LineSpan base_;
  const LineSpan ours_;
  const LineSpan theirs_;
  const bool is_design_;
  std::size_t shared_ = 0;
  std::size_t token_bytes_ = 0;
  TextMerge out_;
};

}  // namespace

TextMerge merge_text(std::string_view path, const std::array<std::string_view, 3>& texts, bool is_design) {
  const MergedFile file(path);
  const PlainText before = plain_text(texts[0]);
  std::array<PlainText, 3> plain{before, plain_text(texts[1], before.crlf),
                                 plain_text(texts[2], before.crlf)};
  std::string unread = read_defined_names(file, texts[1]).error;
  if (unread.empty()) unread = read_defined_names(file, texts[2]).error;
  const bool is_json = file.syntax == FileSyntax::kJson && unread.empty();
  if (is_json) {
    for (PlainText& side : plain) side.text = without_json_commas(side.text);
  }
  const SourceLines base(file, plain[0].text), ours(file, plain[1].text), theirs(file, plain[2].text);
  TextMerge merged = LineMerge(file, {base.lines(), ours.lines(), theirs.lines()}, is_design).merge();
  merged.text = written_like(plain, is_json ? with_json_commas(merged.text) : merged.text);
  if (!unread.empty()) merged.problem = "a side does not parse: " + unread;
  if (file.is_lock) merged.problem = "a lock file has to be regenerated by its tool";
  // For a refused text too, since it tells a person more.
  std::string damage = merged.problem.empty() ? settlement_damage(file, texts, merged.text)
                                              : merge_damage(file, texts, merged.text);
  if (!damage.empty()) merged.problem = std::move(damage);
  return merged;
}

}  // namespace ez::agents::rules
