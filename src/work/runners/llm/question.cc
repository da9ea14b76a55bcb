#include "runners/llm/question.h"

#include <algorithm>
#include <array>
#include <vector>

#include "base/shortened.h"
#include "prompts/prompts.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxChoices = 12;  // lines after the question

constexpr std::array<std::string_view, 8> kPersons{" i ",    " i'",  " me ", " you ",
                                                   " your ", " we ", " my ", " us "};
constexpr std::array<std::string_view, 5> kBeginnings{"which ", "what ", "where ", "should ", "how "};
constexpr std::array<std::string_view, 9> kWithoutMark{"please confirm",
                                                       "please clarify",
                                                       "please let me know which",
                                                       "let me know which",
                                                       "let me know how you",
                                                       "once you confirm",
                                                       "waiting for your answer",
                                                       "waiting for your approval",
                                                       "waiting for your confirmation"};
constexpr std::array<std::string_view, 10> kOffers{
    " also ",   "anything else", " as well", "next step",   "further",
    " commit ", "pull request",  " push ",   "if you like", "in addition"};
constexpr std::array<std::string_view, 3> kNoOffers{"proceed", "go ahead", "continue"};

template <std::size_t N>
bool has_any(std::string_view text, const std::array<std::string_view, N>& words) {
  return std::any_of(words.begin(), words.end(),
                     [&](std::string_view word) { return text.find(word) != std::string_view::npos; });
}

// Small letters, marks as blanks, a blank at each end: words are found between blanks.
std::string plain(std::string_view text) {
  std::string out = " ";
  for (const char c : text) {
    const bool mark = std::string_view("*_`()[]\",;:.?!").find(c) != std::string_view::npos;
    out += mark ? ' ' : c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return out + " ";
}

std::string_view trimmed(std::string_view line) {
  constexpr std::string_view kMarks = " \t\r*_`)\"'";
  while (!line.empty() && kMarks.find(line.back()) != std::string_view::npos) line.remove_suffix(1);
  while (!line.empty() && (line.front() == ' ' || line.front() == '\t')) line.remove_prefix(1);
  return line;
}

// "1. PostgreSQL", "- MySQL", "a) SQLite"
bool is_choice(std::string_view line) {
  if (line.starts_with("- ") || line.starts_with("* ") || line.starts_with("\xe2\x80\xa2")) return true;
  const std::size_t mark = line.find_first_of(".)");
  return mark != std::string_view::npos && mark >= 1 && mark <= 3 && line.substr(mark + 1).starts_with(" ");
}

// The last sentence of a line that ends with a question mark.
std::string_view last_sentence(std::string_view line) {
  const std::size_t end = line.find_last_of(".!", line.size() < 2 ? 0 : line.size() - 2);
  return end == std::string_view::npos || !line.substr(end + 1).starts_with(" ") ? line
                                                                                 : line.substr(end + 2);
}

}  // namespace

std::optional<OpenQuestion> find_question(std::string_view last_words) {
  std::string choices;
  std::string_view rest = last_words;
  for (std::size_t lines = 0; lines <= kMaxChoices && !rest.empty();) {
    const std::size_t newline = rest.find_last_of('\n');
    const std::string_view line =
        trimmed(newline == std::string_view::npos ? rest : rest.substr(newline + 1));
    rest = newline == std::string_view::npos ? std::string_view() : rest.substr(0, newline);
    if (line.empty()) continue;
    ++lines;
    const bool marked = line.ends_with('?') || line.ends_with("\xef\xbc\x9f");
    const std::string sentence = plain(marked ? last_sentence(line) : line);
    const bool asks = marked
                          ? has_any(sentence, kPersons) ||
                                std::any_of(kBeginnings.begin(), kBeginnings.end(),
                                            [&](std::string_view word) {
                                              return std::string_view(sentence).substr(1).starts_with(word);
                                            })
                          : has_any(sentence, kWithoutMark);
    if (asks) {
      return OpenQuestion{shortened(std::string(line) + choices, kMaxQuestion),
                          has_any(sentence, kOffers) && !has_any(sentence, kNoOffers)};
    }
    if (marked || !is_choice(line)) return std::nullopt;
    choices = "\n" + std::string(line) + choices;
  }
  return std::nullopt;
}

std::string answer_to_question(std::string_view question) {
  return prompts::text("endings/question", {{"question", question}});
}

}  // namespace ez::agents
