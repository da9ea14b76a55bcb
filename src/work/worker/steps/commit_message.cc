#include "worker/steps/commit_message.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "base/ascii.h"
#include "base/closing_keywords.h"
#include "base/field_rules.h"
#include "base/untrusted.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxSubject = 72;
constexpr std::size_t kMaxBody = 4'000;
constexpr std::size_t kLeastSubjectWords = 2;

bool is_conventional(const std::string& subject) {
  static const RE2 form(R"(^(feat|fix|docs|style|refactor|perf|test|build|ci|chore|revert)(\([^)]*\))?!?: )");
  return RE2::PartialMatch(subject, form);
}

// Some projects mark only their chores, and tools do so for updates of dependencies.
bool prefixes_changes(const std::vector<std::string>& subjects) {
  static const RE2 chore(R"(^(build|ci|chore|docs)\b)");
  const auto is_chore = [](const std::string& one) {
    return is_conventional(one) && RE2::PartialMatch(one, chore);
  };
  const auto prefixed = std::ranges::count_if(subjects, is_conventional);
  const auto others = std::ssize(subjects) - prefixed;
  return prefixed > others && prefixed - std::ranges::count_if(subjects, is_chore) >= others;
}

// Without the marks of a Markdown heading or of emphasis, a label before it, and the full stop.
std::string plain_line(std::string_view text) {
  static const RE2 marks(R"(^(?:[#>\s]|[-*] )+|[.\s]*(?:\*\*)?[.\s]*$|\*\*)");
  static const RE2 label(R"((?i)^(commit )?(subject|summary|message): *)");
  text = strip(text);
  std::string line(text.substr(0, text.find('\n')));
  RE2::GlobalReplace(&line, marks, "");
  RE2::Replace(&line, label, "");
  return line;
}

// "Done", "Here is what I did:" and the like say nothing of the change.
bool can_be_subject(const std::string& line) {
  static const RE2 talk(R"((?i)^(I|we|here|done|all|ok|perfect|great)\b|:$)");
  return line.size() <= kMaxSubject && !RE2::PartialMatch(line, talk) &&
         static_cast<std::size_t>(std::ranges::count(line, ' ')) + 1 >= kLeastSubjectWords;
}

std::string cut_at_a_word(const std::string& line) {
  constexpr std::string_view kMore = "...";
  if (line.size() <= kMaxSubject) return line;
  const std::string_view start = utf8_prefix(line, kMaxSubject - kMore.size());
  const std::size_t blank = start.rfind(' ');
  return std::string(blank == start.npos || blank < kMaxSubject / 2 ? start : start.substr(0, blank)) +
         std::string(kMore);
}

std::string as_conventional(std::string subject, const std::string& asked) {
  static const RE2 fix(R"((?i)\b(fix(e[sd])?|bug|wrong|crash(es)?|broken|fails?|incorrect)\b)");
  static const RE2 docs(R"((?i)\b(readme|docs?|document(ation)?|typos?)\b)");
  static const RE2 test(R"((?i)^(add|write)\b.{0,20}\btests?\b)");
  static const RE2 refactor(R"((?i)^(refactor|rename|simplify|extract|move|clean)\b)");
  const char* type = RE2::PartialMatch(subject, docs)                ? "docs"
                     : RE2::PartialMatch(subject, test)              ? "test"
                     : RE2::PartialMatch(subject, refactor)          ? "refactor"
                     : RE2::PartialMatch(subject + " " + asked, fix) ? "fix"
                                                                     : "feat";
  const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
  if (subject.size() > 1 && is_capital(subject[0]) && !is_capital(subject[1])) subject[0] += 'a' - 'A';
  return std::string(type) + ": " + subject;
}

std::string as_plain_text(std::string text) {
  static const RE2 controls(R"([\x00-\x08\x0b-\x1f\x7f])");
  static const RE2 skips_ci(R"((?i)\[((?:skip|no)[ -](?:ci|actions)|(?:ci|actions)[ -]skip)\])");
  static const RE2 trailer(R"((?im)^(ez-[a-z-]+|signed-off-by|co-authored-by|skip-checks):)");
  RE2::GlobalReplace(&text, controls, "");
  RE2::GlobalReplace(&text, skips_ci, R"((\1))");
  RE2::GlobalReplace(&text, trailer, R"(> \1:)");
  return text;
}

}  // namespace

std::string commit_message(const WorkDescription& work) {
  const std::string asked = holds_untrusted(work.prompt) ? "" : plain_line(work.prompt);
  const std::string summary = without_closing_keywords(as_plain_text(std::string(work.summary)));
  std::string_view body = strip(summary);
  std::string subject = without_closing_keywords(plain_line(body));
  if (!work.title.empty()) {
    const std::string first = std::exchange(subject, without_closing_keywords(plain_line(work.title)));
    if (first == subject) body = strip(body.substr(std::min(body.find('\n'), body.size())));
  } else if (can_be_subject(subject)) {
    body = strip(body.substr(std::min(body.find('\n'), body.size())));
  } else if (!asked.empty()) {
    subject = asked;
  }
  if (subject.empty()) return "";
  if (prefixes_changes(work.history) && !is_conventional(subject)) subject = as_conventional(subject, asked);
  return as_plain_text(
      cut_at_a_word(subject) + (body.empty() ? "" : "\n\n" + std::string(utf8_prefix(body, kMaxBody))) +
      (work.ending.empty() ? "" : "\n\n" + without_closing_keywords(std::string(work.ending))));
}

}  // namespace ez::agents
