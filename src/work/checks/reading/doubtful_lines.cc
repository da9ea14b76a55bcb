#include "checks/reading/doubtful_lines.h"

#include <algorithm>
#include <set>
#include <unordered_map>
#include <utility>

#include "base/ascii.h"
#include "checks/reading/test_code.h"
#include "checks/reading/word_set.h"

namespace ez::agents::checks {
namespace {

// The lines of a file, of which those near a syntax error are in doubt.
class LinesInDoubt {
 public:
  struct Line {
    TextSpan span;
    std::size_t indent = 0;
    std::string code{};  // without comments and layout
    bool is_doubtful = false;
    const TestCase* test = nullptr;
  };

  explicit LinesInDoubt(const TestFile& file) {
    const TestCode code(languages::syntax_of(file.path, file.text), file.text);
    if (code.root().size == 1) return;  // nothing was parsed, and its outline has all lines as text
    const std::string_view text = file.text;
    for (std::size_t at = 0, end = 0; at < text.size(); at = end + 1) {
      end = std::min(text.find('\n', at), text.size());
      Line line{{at, end}, text.find_first_not_of(" \t", at) - at, code.without_layout({at, end})};
      if (!line.code.empty()) lines_.push_back(std::move(line));
    }
    std::vector<std::size_t> errors;
    for (std::size_t at = 0, covered = 0; at < code.root().size; ++at) {
      const languages::Node& node = code.root().subtree()[at];
      if (!is_unparsed(node)) continue;
      errors.push_back(node.begin);
      if (node.end <= covered) continue;
      const languages::Node& whole = statement_around(node, code);
      covered = whole.end;
      doubt(with_its_block(lines_in({whole.begin, whole.end})), file);
    }
    for (const TestCase& test : file.outline.cases) {
      const auto error = std::ranges::lower_bound(errors, test.span.begin);
      const bool is_sound = error == errors.end() || *error >= test.span.end;
      for (Line& line : lines_in(test.span)) {
        line.test = &test;
        // An error may share its last line.
        line.is_doubtful =
            line.is_doubtful && (!is_sound || (error != errors.end() && *error < line.span.end));
      }
    }
  }

  [[nodiscard]] const std::vector<Line>& lines() const { return lines_; }

 private:
  // The outermost function or test; without one, the statement.
  static const languages::Node& statement_around(const languages::Node& error, const TestCode& code) {
    const languages::Node* found = nullptr;
    for (const languages::Node* at = &error; at->parent != nullptr; at = at->parent) {
      const bool is_statement = at->parent->parent == nullptr || code.has(*at->parent, TestCode::kBlock);
      if ((found == nullptr && is_statement) ||
          code.has(*at, TestCode::kItem & ~(TestCode::kScope | TestCode::kLink)))
        found = at;
    }
    return found != nullptr ? *found : error;
  }

  std::span<Line> lines_in(TextSpan span) {
    if (span.begin == span.end) return {};
    const auto first =
        std::ranges::partition_point(lines_, [&](auto& one) { return one.span.end <= span.begin; });
    return {first,
            std::partition_point(first, lines_.end(), [&](auto& one) { return one.span.begin < span.end; })};
  }

  // The parser's brackets are wrong, so indentation tells where the block ends, and where a stray bracket's
  // block has begun.
  std::span<Line> with_its_block(std::span<Line> part) {
    if (part.empty()) return part;
    const auto closes = [](const Line& line) { return std::string_view(")]}").contains(line.code[0]); };
    Line* first = part.data();
    Line* end = first + part.size();
    const std::size_t indent = std::ranges::min(part, {}, &Line::indent).indent;
    if (closes(*first) && first != lines_.data()) --first;
    while (first != lines_.data() && first->indent > indent) --first;
    while (end != lines_.data() + lines_.size() &&
           (end->indent > indent || (end->indent == indent && closes(*end))))
      ++end;
    return {first, end};
  }

  // In a source, only from where test code begins.
  static void doubt(std::span<Line> part, const TestFile& file) {
    if (part.empty()) return;
    std::size_t begin = 0;
    if (file.host == TestHost::kSource) {
      const auto region = std::ranges::partition_point(file.outline.regions, [&](const TestRegion& one) {
        return one.span.end <= part.front().span.begin;
      });
      if (region == file.outline.regions.end()) return;
      begin = region->span.begin;
    }
    for (Line& line : part) line.is_doubtful = line.is_doubtful || line.span.end > begin;
  }

  std::vector<Line> lines_;
};

bool has_words(const LinesInDoubt::Line& line) { return std::ranges::any_of(line.code, is_word_byte); }

}  // namespace

std::vector<DoubtfulPlace> compare_doubtful_lines(const TestFiles& before, const TestFiles& after) {
  struct Versions {
    const TestFile& earlier;
    LinesInDoubt was, now;
  };
  std::vector<Versions> files;
  std::unordered_map<std::string, int> fewer;  // lines may move between the files
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (before[i].outline.problem.empty() && after[i].outline.problem.empty()) continue;
    const Versions& file = files.emplace_back(before[i], LinesInDoubt(before[i]), LinesInDoubt(after[i]));
    for (const auto& line : file.was.lines()) ++fewer[line.code];
    for (const auto& line : file.now.lines()) --fewer[line.code];
  }
  std::vector<DoubtfulPlace> out;
  for (const auto& [earlier, was, now] : files) {
    const auto add = [&](const TestCase* test) {
      std::string title = test == nullptr ? earlier.path : PlacedTest{&earlier, test}.title();
      if (out.empty() || out.back().title != title) out.emplace_back(earlier.path, std::move(title));
    };
    for (const auto& line : was.lines()) {
      if (line.is_doubtful && fewer[line.code] > 0 && has_words(line)) add(line.test);
    }
    std::set<std::string_view> names;
    for (const TestCase& test : earlier.outline.cases) names.insert(test.name);
    bool follows_new_line = false;
    for (const auto& line : now.lines()) {
      if (!line.is_doubtful || (line.test != nullptr && !names.contains(line.test->name))) {
        follows_new_line = false;
      } else if (fewer[line.code] < 0) {
        follows_new_line = follows_new_line || has_words(line);
      } else if (has_words(line) && std::exchange(follows_new_line, false) && !names.empty()) {
        add(line.test);
      }
    }
  }
  return out;
}

}  // namespace ez::agents::checks
