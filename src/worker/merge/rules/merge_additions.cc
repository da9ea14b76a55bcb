#include "worker/merge/rules/merge_additions.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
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

constexpr int kMaxGroupNesting = 8;
constexpr std::size_t kMaxAddedBlocks = 5'000;

struct AddedBlock {
  LineSpan lines;
  std::size_t head = 0;              // its first line that is no preamble; lines.size(): it has none
  std::string_view gap_before = {};  // blank lines
  std::string_view gap_after = {};
  checks::Definition defines = {};
  bool is_open = false;  // it closes a bracket of the text above, or leaves one open for the text below

  [[nodiscard]] bool has_head() const { return head < lines.size(); }
  [[nodiscard]] const SourceLine& first() const { return lines[has_head() ? head : 0]; }
  [[nodiscard]] std::string_view text() const { return checks::text_of(lines); }
};
using AddedBlocks = std::vector<AddedBlock>;

bool continues_block(const MergedFile& file, const SourceLine& head, const SourceLine& line) {
  if (line.in_string || line.continued || line.depth > head.depth) return true;
  if (head.section > 0) return line.section == 0 || line.section > head.section;
  return line.indent > head.indent || (line.indent == head.indent && is_sequel(file, line));
}

// The block that begins with the first of the lines, which is not blank.
AddedBlock first_block(const MergedFile& file, LineSpan lines) {
  AddedBlock block;
  std::size_t at = 0;
  while (at < lines.size() &&
         (lines[at].indent < 0 || is_preamble(file, lines[at]) || lines[at].depth > lines[0].depth))
    ++at;
  block.head = at;
  if (at < lines.size()) {
    const SourceLine& head = lines[at];
    block.is_open = head.in_string || head.continued || head.depth_after < head.depth ||
                    std::string_view(")]}").find(head.trimmed()[0]) != std::string_view::npos;
    if (!block.is_open) block.defines = checks::definition_in(file.path, file.format, head.statement());
    for (++at; at < lines.size(); ++at) {
      if (!block.is_open && lines[at].indent >= 0 && !continues_block(file, head, lines[at])) break;
    }
    block.is_open = block.is_open || lines[at - 1].depth_after != head.depth;
  }
  while (lines[at - 1].indent < 0) --at;
  block.lines = lines.first(at);
  return block;
}

AddedBlocks blocks_of(const MergedFile& file, LineSpan lines) {
  AddedBlocks blocks;
  while (true) {
    std::size_t blank = 0;
    while (blank < lines.size() && lines[blank].indent < 0) ++blank;
    const std::string_view gap = checks::text_of(lines.first(blank));
    if (!blocks.empty()) blocks.back().gap_after = gap;
    if (blank == lines.size()) return blocks;
    blocks.push_back(first_block(file, lines.subspan(blank)));
    blocks.back().gap_before = gap;
    lines = lines.subspan(blank + blocks.back().lines.size());
  }
}

// Nothing that follows it in its scope is reached.
bool leaves_scope(const MergedFile& file, const SourceLine& line) {
  static const RE2 kLeaves(R"(^(?:return|raise|throw|break|continue|exit)\b)");
  return checks::is_program(file.format) && RE2::PartialMatch(re2_text(line.statement()), kLeaves);
}

// The last line of the lines that has code; null: none has.
const SourceLine* last_code_line(LineSpan lines) {
  for (auto line = lines.rbegin(); line != lines.rend(); ++line) {
    if (!line->statement().empty()) return &*line;
  }
  return nullptr;
}

class AdditionMerge {
 public:
  AdditionMerge(const MergedFile& file, LineSpan ours, LineSpan theirs, AdditionPlace place, int nesting)
      : file_(file),
        ours_(blocks_of(file, ours)),
        theirs_(blocks_of(file, theirs)),
        place_(place),
        nesting_(nesting) {}

  std::optional<std::string> merge() {
    if (ours_.size() + theirs_.size() > kMaxAddedBlocks || have_rival_branches()) return std::nullopt;
    for (const auto& [i, j] : find_twins()) {
      if (!add_up_to(i, j) || !add_twins(ours_[i], theirs_[j])) return std::nullopt;
      next_ours_ = i + 1;
      next_theirs_ = j + 1;
    }
    if (!add_up_to(ours_.size(), theirs_.size())) return std::nullopt;
    if (last_ != nullptr) out_ += last_->gap_after;
    return std::move(out_);
  }

 private:
  // Both handle the same condition in their own way, and only the first would run.
  [[nodiscard]] bool have_rival_branches() const {
    std::map<std::string_view, std::string_view> taken;
    for (const AddedBlock& block : ours_) {
      const std::string_view head = block.first().statement();
      const bool leaves =
          std::ranges::any_of(block.lines, [&](const SourceLine& line) { return leaves_scope(file_, line); });
      if (head.starts_with("elif ") || (head.starts_with("if ") && leaves)) taken.emplace(head, block.text());
    }
    return std::ranges::any_of(theirs_, [&](const AddedBlock& block) {
      const auto found = taken.find(block.first().statement());
      return found != taken.end() && found->second != block.text();
    });
  }

  // Whether two blocks with this head are one, with the members of both.
  [[nodiscard]] bool is_group(const AddedBlock& block) const {
    if (!block.has_head() || block.is_open) return false;
    const std::string_view head = block.first().statement();
    if (block.first().section > 0) return !head.starts_with("[[");
    if (checks::is_program(file_.format)) {
      return block.defines.kind == DefinitionKind::kGroup ||
             (block.defines.kind == DefinitionKind::kImport && head.ends_with('('));
    }
    if (file_.is_lock || block.lines.size() < 2) return false;
    if (head == "{") return place_.whole_file && nesting_ == 0;
    const bool is_yaml = file_.path.ends_with(".yaml") || file_.path.ends_with(".yml");
    return !block.defines.name.empty() && (head.ends_with('{') || (is_yaml && head.ends_with(':')));
  }

  // Whether it means no more twice than once. A statement may: each side's code relies on its own.
  [[nodiscard]] bool is_needed_once(const AddedBlock& block) const {
    if (block.is_open) return false;
    if (place_.whole_file) return true;
    const std::string_view head = block.first().statement();
    if (file_.format == Language::kProse)
      return &block == &theirs_.front() || head.starts_with("- ") || head.starts_with("* ");
    if (file_.format == Language::kData) return true;
    if (block.defines.kind == DefinitionKind::kValue && block.first().indent > 0 &&
        head.starts_with(block.defines.name)) {
      const std::string_view last = theirs_.back().text();
      return !checks::is_used_soon({block.text().data() + block.text().size(), last.data() + last.size()},
                                   block.defines.name);
    }
    static const RE2 kElement(R"(["'`]?[A-Za-z_][\w./ -]*["'`]?,|(?:\w+ )?"[\w./-]+"|\(.*\),)");
    return block.defines.kind != DefinitionKind::kNone || RE2::FullMatch(re2_text(head), kElement);
  }

  [[nodiscard]] std::string_view key_of(const AddedBlock& block) const {
    if (is_group(block)) return checks::text_of(block.lines.first(block.head + 1));
    if (block.lines.size() != block.head + 1) return without_comma(block.text());
    return without_comma(block.first().text);
  }

  static std::string_view without_comma(std::string_view text) {
    return text.substr(0, text.find_last_not_of(", \t\r\n") + 1);
  }

  // The blocks that both have, ascending. Those that theirs has in another order are dropped there.
  std::vector<std::pair<std::size_t, std::size_t>> find_twins() {
    std::map<std::string_view, std::size_t> in_ours;
    for (std::size_t i = 0; i < ours_.size(); ++i) in_ours.emplace(key_of(ours_[i]), i);
    std::vector<std::pair<std::size_t, std::size_t>> twins;
    dropped_.resize(theirs_.size());
    for (std::size_t j = 0; j < theirs_.size(); ++j) {
      const auto found = in_ours.find(key_of(theirs_[j]));
      if (found == in_ours.end() || (!is_group(theirs_[j]) && !is_needed_once(theirs_[j]))) continue;
      if (twins.empty() || found->second > twins.back().first) {
        twins.emplace_back(found->second, j);
      } else {
        dropped_[j] = ours_[found->second].text() == theirs_[j].text();
      }
      in_ours.erase(found);
    }
    return twins;
  }

  // The higher one comes first. `last`: the last block of its side.
  [[nodiscard]] std::tuple<int, int> rank_of(const AddedBlock& block, const AddedBlock& last) const {
    const SourceLine& first = block.first();
    if (!block.has_head()) return {-100, 0};
    if (first.section > 0) return {-first.section, 0};
    if (first.in_string || first.continued) return {0, 0};
    if (block.is_open) return {first.indent, first.depth_after < first.depth ? -2 : 0};
    if (is_sequel(file_, first)) return {first.indent, first.statement().starts_with("else:") ? 2 : 3};
    if (block.defines.kind == DefinitionKind::kImport) return {first.indent, 1};
    return {first.indent, leaves_scope(file_, last.first()) && last.first().indent == first.indent ? -1 : 0};
  }

  [[nodiscard]] bool theirs_first(const AddedBlock& ours, const AddedBlock& theirs) const {
    const auto own = rank_of(ours, ours_.back()), other = rank_of(theirs, theirs_.back());
    if (own != other) return other > own;
    const bool sorted = file_.is_lock || ours.defines.kind == DefinitionKind::kImport;
    const auto order = [](const AddedBlock& block) {
      return std::pair(block.first().statement().starts_with("from "), block.text());
    };
    return sorted && order(theirs) < order(ours);
  }

  bool add_up_to(std::size_t ours_end, std::size_t theirs_end) {
    while (next_ours_ < ours_end || next_theirs_ < theirs_end) {
      if (next_theirs_ < theirs_end && dropped_[next_theirs_]) {
        ++next_theirs_;
        continue;
      }
      const bool from_theirs =
          next_ours_ == ours_end ||
          (next_theirs_ < theirs_end && theirs_first(ours_[next_ours_], theirs_[next_theirs_]));
      const AddedBlock& block = from_theirs ? theirs_[next_theirs_++] : ours_[next_ours_++];
      const bool unreached = last_ != nullptr && last_ + 1 != &block && leaves_scope(file_, last_->first()) &&
                             block.has_head() && block.first().indent >= last_->first().indent;
      if (unreached || (place_.whole_file && !stands_alone(block))) return false;
      if (block.first().continued && !continue_last_line()) return false;
      add(block, block.text());
    }
    return true;
  }

  // Both sides continue one line, and the first has ended it.
  bool continue_last_line() {
    if (last_ == nullptr || out_.ends_with("\\\n")) return true;
    out_.insert(out_.size() - 1, " \\");
    return last_->gap_after.empty() && std::ranges::all_of(last_->lines, &SourceLine::continued);
  }

  // Two new files of one name are joined only where they are collections, not two versions of one text.
  [[nodiscard]] bool stands_alone(const AddedBlock& block) const {
    const std::string_view name = checks::file_name(file_.path);
    if (file_.format == Language::kProse) return nesting_ > 0;
    const bool is_list = name.ends_with("ignore") || name == ".gitattributes" || name == "go.sum" ||
                         name.starts_with("requirements");
    const std::string_view head = block.first().statement();
    return is_list || !block.has_head() || block.defines.kind != DefinitionKind::kNone ||
           (nesting_ > 0 && head.starts_with('"')) || head.starts_with(R"(""")");
  }

  bool add_twins(const AddedBlock& ours, const AddedBlock& theirs) {
    if (!is_group(ours) || !is_group(theirs) || ours.text() == theirs.text()) {
      add(ours, ours.text());
      return true;
    }
    const auto end_of = [&](const AddedBlock& block) {
      const bool closed = block.lines.size() > block.head + 1 && block.first().section == 0 &&
                          block.lines.back().indent == block.first().indent;
      return block.lines.last(closed ? 1 : 0);
    };
    const auto members_of = [&](const AddedBlock& block) {
      return block.lines.subspan(block.head + 1, block.lines.size() - block.head - 1 - end_of(block).size());
    };
    const std::string_view end = checks::text_of(end_of(ours));
    if (nesting_ >= kMaxGroupNesting || without_comma(end) != without_comma(checks::text_of(end_of(theirs))))
      return false;
    const auto members =
        AdditionMerge(file_, members_of(ours), members_of(theirs), {false, place_.whole_file}, nesting_ + 1)
            .merge();
    if (members) add(ours, std::string(key_of(ours)) + *members + std::string(end));
    return members.has_value();
  }

  void add(const AddedBlock& block, std::string_view text) {
    const bool in_list = place_.after_comma || file_.path.ends_with(".json");
    if (in_list && comma_at_ != 0 && block.has_head() && block.first().depth > 0 && !block.is_open)
      out_.insert(comma_at_, ",");
    const std::string_view gap = last_ == nullptr ? "" : last_->gap_after;
    out_.append(gap.size() > block.gap_before.size() ? gap : block.gap_before).append(text);
    last_ = &block;
    const SourceLine* line = last_code_line(block.lines);
    if (line == nullptr) return;
    const std::string_view code = line->statement();
    const std::string_view rest(code.data() + code.size(), block.text().data() + block.text().size());
    comma_at_ = code.ends_with(',') || block.is_open ? 0 : out_.size() - rest.size();
  }

  const MergedFile& file_;
  const AddedBlocks ours_;
  const AddedBlocks theirs_;
  const AdditionPlace place_;
  const int nesting_;
  std::vector<bool> dropped_;  // of theirs
  std::size_t next_ours_ = 0;
  std::size_t next_theirs_ = 0;
  std::string out_;
  const AddedBlock* last_ = nullptr;
  std::size_t comma_at_ = 0;  // where the last element lacks a comma; 0: it does not
};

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

bool is_sequel(const MergedFile& file, const SourceLine& line) {
  static const RE2 kSequel(
      R"(^(?:[)\]}]|\{$|(?:else|elif|elsif|except|catch|finally|rescue)(?:$|[:{(]| [^=]))"
      R"(|(?:end|fi|done|esac|then|do)$))");
  return !line.in_string && checks::is_program(file.format) &&
         RE2::PartialMatch(re2_text(line.statement()), kSequel);
}

std::optional<std::string> merge_additions(const MergedFile& file, LineSpan ours, LineSpan theirs,
                                           AdditionPlace place) {
  return AdditionMerge(file, ours, theirs, place, 0).merge();
}

}  // namespace ez::agents::rules
