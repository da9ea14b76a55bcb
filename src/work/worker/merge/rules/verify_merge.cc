#include "worker/merge/rules/verify_merge.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/shortened.h"
#include "checks/reading/check_text.h"
#include "worker/merge/rules/defined_names.h"
#include "worker/merge/rules/source_lines.h"

namespace ez::agents::rules {
namespace {

constexpr std::size_t kMaxQuotedLine = 200;
constexpr std::size_t kMergedVersion = 3;  // after the three sides

std::string quoted_line(std::string_view line) {
  return "`" + shortened(std::string(strip(line)), kMaxQuotedLine) + "`";
}

std::string_view without_last_comma(std::string_view line) {
  return line.substr(0, line.find_last_not_of(", \t\r\n") + 1);
}

// Counts the lines of the four versions. Two lines are the same if their text and all that encloses them are.
class LineLedger {
 public:
  LineLedger(const MergedFile& file, const MergeTexts& sides, std::string_view merged) : file_(file) {
    for (std::size_t side = 0; side < sides.size(); ++side) read(side, sides[side]);
    read(kMergedVersion, merged);
  }

  [[nodiscard]] std::string damage() const {
    for (const Entry& entry : entries_) {
      const auto [base, ours, theirs, merged] = entry.counts;
      const int expected = ours + theirs - base;
      const bool shared = entry.in_set && merged >= std::max(ours, theirs) && merged < expected;
      if (merged != expected && !shared)
        return quoted_line(entry.text) + (merged < expected ? " would be lost" : " would be out of place");
    }
    const std::vector<std::size_t>& merged = order_[kMergedVersion];
    for (std::size_t side = 1; side < kMergedVersion; ++side) {
      auto next = merged.begin();
      for (const std::size_t id : order_[side]) {
        const Entry& entry = entries_[id];
        if (entry.in_set || entry.counts[kMergedVersion] < entry.counts[side]) continue;
        next = std::find(next, merged.end(), id);
        if (next == merged.end()) return quoted_line(entry.text) + " would be out of order";
        ++next;
      }
    }
    return "";
  }

 private:
  struct Entry {
    std::string_view text;
    bool in_set = false;  // an import or the like: where both sides add it, once is enough
    std::array<int, 4> counts = {};
  };

  std::size_t id_of(std::size_t parent, std::string_view text, bool in_set) {
    const auto [place, is_new] = ids_.try_emplace({parent, text}, entries_.size());
    if (is_new) entries_.push_back({text, in_set});
    return place->second;
  }

  std::size_t count(std::size_t version, std::size_t id) {
    ++entries_[id].counts[version];
    order_[version].push_back(id);
    return id;
  }

  std::size_t count_line(std::size_t version, std::size_t parent, const SourceLine& line) {
    if (line.imports && line.indent == 0) {  // word by word, since both sides may add names to it
      for (const std::string_view word : checks::words_of(line.text, " ,{}()\r\n"))
        count(version, id_of(kImportedWords, word, true));
      return id_of(parent, strip(line.text), true);
    }
    const bool in_set = entries_[parent].in_set || file_.syntax == FileSyntax::kIgnoreList ||
                        file_.syntax == FileSyntax::kRequirements || (file_.is_changelog && line.section > 0);
    const std::string_view text = file_.syntax == FileSyntax::kJson
                                      ? without_last_comma(line.text)
                                      : line.text.substr(0, line.text.find_last_not_of("\r\n") + 1);
    return count(version, id_of(parent, text, in_set));
  }

  void read(std::size_t version, std::string_view text) {
    if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
    const SourceLines source(file_, text);
    std::vector<std::pair<int, std::size_t>> open;  // by their level; those of sections are negative
    std::size_t decorator = kTop;
    for (const SourceLine& line : source.lines()) {
      if (line.indent < 0) continue;
      const std::string_view code = line.statement();
      const bool is_item = file_.syntax == FileSyntax::kYaml && code.starts_with('-');
      const int level = line.section > 0 ? line.section - 10 : line.indent + (is_item ? 1 : 0);
      while (!open.empty() && open.back().first >= level) open.pop_back();
      const std::size_t id =
          count_line(version, decorator != kTop || open.empty() ? decorator : open.back().second, line);
      open.emplace_back(level, id);
      decorator = line.decorates ? id : kTop;
    }
  }

  static constexpr std::size_t kTop = 0;
  static constexpr std::size_t kImportedWords = 1;
  const MergedFile& file_;
  std::vector<Entry> entries_ = std::vector<Entry>(2);
  std::map<std::pair<std::size_t, std::string_view>, std::size_t> ids_;
  std::array<std::vector<std::size_t>, 4> order_;
};

// The whole numbers in the lines that the base lacks. Digits after letters, as in `v3`, count with these
// letters, and only if the base lacks that word.
std::set<std::string> new_numbers(const MergedFile& file, std::string_view base, std::string_view side) {
  static const RE2 kNumber(R"((0x[[:xdigit:]]+|[A-Za-z]*\d+(?:\.\d+)*))");
  static const RE2 kAssigned(R"([\w .:#]+[= ] *\d+;?)");
  std::set<std::string_view> old_lines;
  for (const std::string_view line : checks::lines_of(base)) old_lines.insert(without_last_comma(line));
  std::set<std::string> old_words, numbers;
  std::string number;
  for (re2::StringPiece rest = re2_text(base); RE2::FindAndConsume(&rest, kNumber, &number);)
    old_words.insert(number);
  for (const std::string_view whole : checks::lines_of(side)) {
    const std::string_view line = without_last_comma(whole);
    if (old_lines.contains(line)) continue;
    for (re2::StringPiece rest = re2_text(line); RE2::FindAndConsume(&rest, kNumber, &number);) {
      // Nearly all code computes with these two.
      const bool is_operand =
          file.syntax == FileSyntax::kProgram && (number == "0" || number == "1") &&
          (checks::contains(line, "return ") || !RE2::FullMatch(re2_text(line), kAssigned));
      if (is_operand || checks::contains(number, ".") || (number[0] > '9' && old_words.contains(number)))
        continue;
      numbers.insert(number.substr(std::min(number.find_first_not_of('0'), number.size() - 1)));
    }
  }
  return numbers;
}

std::string number_taken_twice(const MergedFile& file, const MergeTexts& sides) {
  if (file.is_test || file.syntax == FileSyntax::kProse || file.syntax == FileSyntax::kRequirements)
    return "";
  const std::set<std::string> ours = new_numbers(file, sides[0], sides[1]);
  for (const std::string& number : new_numbers(file, sides[0], sides[2])) {
    if (ours.contains(number)) return "both sides take the number " + quoted_line(number);
  }
  return "";
}

}  // namespace

std::string merge_damage(const MergedFile& file, const MergeTexts& sides, std::string_view merged,
                         std::string* unread) {
  const DefinedNames now = read_defined_names(file, merged);
  if (unread != nullptr) *unread = now.error;
  if (now.error.empty() && now.repeated.empty()) return "";
  DefinedNames base = read_defined_names(file, sides[0]), ours = read_defined_names(file, sides[1]),
               theirs = read_defined_names(file, sides[2]);
  if (!now.error.empty() && !now.is_unread && ours.error.empty() && theirs.error.empty())
    return "it no longer parses: " + shortened(now.error, kMaxQuotedLine);
  // What a side repeats by itself, such as an overload, is meant.
  for (const auto& [name, count] : now.repeated) {
    const int own = ours.repeated[name], other = theirs.repeated[name];
    if (count > std::max({own, other, own + other - base.repeated[name]}))
      return shortened(name, kMaxQuotedLine) + " is defined twice";
  }
  return "";
}

std::string settlement_damage(const MergedFile& file, const MergeTexts& sides, std::string_view merged) {
  std::string unread;
  std::string damage = merge_damage(file, sides, merged, &unread);
  if (damage.empty()) damage = unread;
  if (damage.empty()) damage = LineLedger(file, sides, merged).damage();
  return damage.empty() ? number_taken_twice(file, sides) : damage;
}

std::string lock_damage(const MergedFile& file, const MergeTexts& sides, std::string_view merged) {
  std::map<std::string_view, std::array<int, 4>> counts;
  for (std::size_t version = 0; version <= kMergedVersion; ++version) {
    for (const std::string_view line : checks::lines_of(version < kMergedVersion ? sides[version] : merged))
      ++counts[without_last_comma(line)][version];
  }
  for (const auto& [line, count] : counts) {
    const auto [base, ours, theirs, now] = count;
    const int most = std::max(ours, theirs);
    if (most > base && now < std::min(most, ours + theirs - base))
      return quoted_line(line) + " would be lost";
  }
  return merge_damage(file, sides, merged);
}

}  // namespace ez::agents::rules
