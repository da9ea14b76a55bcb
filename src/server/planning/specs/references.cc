#include "planning/specs/references.h"

#include "base/ascii.h"
#include "planning/specs/spec_text.h"

namespace ez::planning {
namespace {

constexpr std::size_t kMaxClauseBytes = 400;

// Numbers such as 2 and 1.3, with what people put between them.
constexpr std::string_view kNumberList =
    R"((\d+(?:\.\d+)*(?:(?:[\s,、，&/+~–—-]|\.\.|and|to|through|req\w*|tasks?)+\d+(?:\.\d+)*)*))";

// `label` has one group.
void add_ranges(std::vector<LabelRange>& ranges, std::string_view text, const RE2& label,
                const std::string& prefix = "") {
  static const RE2 kThrough(R"((?i)\s*(?:[-–—~]|\.\.\.?|to|through)\s*)");
  re2::StringPiece rest = re2_text(text);
  const char* end_of_last = nullptr;
  for (re2::StringPiece found; RE2::FindAndConsume(&rest, label, &found);) {
    const std::string name = prefix + std::string(found.data(), found.size());
    if (end_of_last != nullptr && RE2::FullMatch(re2_text({end_of_last, found.data()}), kThrough)) {
      ranges.back().last = name;
    } else {
      ranges.push_back({name, name});
    }
    end_of_last = found.data() + found.size();
  }
}

void add_number_lists(std::vector<LabelRange>& ranges, std::string_view text, const RE2& list,
                      const std::string& prefix) {
  static const RE2 kNumber(R"((\d+(?:\.\d+)*))");
  re2::StringPiece rest = re2_text(text);
  for (std::string numbers; RE2::FindAndConsume(&rest, list, &numbers);)
    add_ranges(ranges, numbers, kNumber, prefix);
}

std::vector<std::string> keys_in(std::string_view text, const RE2& number, const std::string& prefix) {
  std::vector<std::string> keys;
  re2::StringPiece rest = re2_text(text);
  for (std::string found; RE2::FindAndConsume(&rest, number, &found);)
    keys.push_back(label_key(prefix + found));
  return keys;
}

// Up to where the sentence turns to something else.
std::string_view first_clause(std::string_view text) {
  static const RE2 kTurn(
      R"((?i)([;\n—]|\.\s|\s-\s|\b(?:can|may|but|not?|independent\w*|parallel|blocks|before)\b))");
  text = text.substr(0, kMaxClauseBytes);
  if (re2::StringPiece turn; has_match(text, kTurn, &turn)) text = {text.data(), turn.data()};
  int depth = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '(') ++depth;
    if (text[i] == ')' && --depth < 0) return text.substr(0, i);
  }
  return text;
}

}  // namespace

std::string label_key(std::string_view label) {
  static const RE2 kDecoration(R"(^(?:task|t)[- ]?|-)");
  static const RE2 kZeros(R"((^|\D)0+(\d))");
  std::string key = lower(label);
  RE2::GlobalReplace(&key, kDecoration, "");
  RE2::GlobalReplace(&key, kZeros, "\\1\\2");
  for (char& c : key) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return key;
}

Awaited awaited_in(std::string_view text) {
  static const RE2 kPhrase(
      R"((?i)(?:\b|_)(?:depends|dependencies[*_]*:|deps:|blocked by|requires|needs|after|builds on|)"
      R"(extends)|依赖|依存)");
  static const RE2 kTask(R"(\b((?:TASK-|T-?)\d+(?:\.\d+)*[A-Za-z]?)(?:\b|_))");
  static const RE2 kPhase(R"((?i)\bphase\s+(\d+(?:\.\d+)?))");
  // A bare number is a task only where nothing else can be meant.
  static const RE2 kNumbered(
      R"((?i)(?:\b|_)(?:(?:depends(?: on)?|dependencies|blocked by)[*_ ]*(?::[*_ ]*(?:tasks? )?|)"
      R"( tasks? )|(?:after|requires) tasks? ))" +
      std::string(kNumberList));
  static const RE2 kDotted(R"((?i)\b(?:depends on|blocked by) )" + std::string(kNumberList) +
                           R"(\s*(?:$|[\n);_]|\.(?:\s|$)))");
  Awaited awaited;
  re2::StringPiece rest = re2_text(text);
  while (RE2::FindAndConsume(&rest, kPhrase)) {
    const std::string_view clause = first_clause({rest.data(), rest.size()});
    add_ranges(awaited.tasks, clause, kTask);
    for (std::string& story : stories_in(clause)) awaited.stories.push_back(std::move(story));
    for (std::string& phase : keys_in(clause, kPhase, "")) awaited.phases.push_back(std::move(phase));
  }
  add_number_lists(awaited.tasks, text, kNumbered, "");
  add_number_lists(awaited.tasks, text, kDotted, "");
  return awaited;
}

std::vector<LabelRange> criteria_in(std::string_view text) {
  static const RE2 kFunctional(R"(\b(N?FR-?\d+[a-z]?)(?:\b|_))");
  static const RE2 kNumbered(R"((?i)(?:(?:\b|_)(?:requirements?|reqs?\.?)|要件|需求)[*_:： ]*)" +
                             std::string(kNumberList));
  std::vector<LabelRange> ranges;
  add_ranges(ranges, text, kFunctional);
  add_number_lists(ranges, text, kNumbered, "R");
  return ranges;
}

std::vector<std::string> stories_in(std::string_view text) {
  static const RE2 kStory(R"((?:\bUS-?|\b(?i:(?:user )?stor(?:y|ies)) |用户故事 ?)(\d+))");
  return keys_in(text, kStory, "US");
}

}  // namespace ez::planning
