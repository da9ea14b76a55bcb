#include "cli/question_text.h"

#include <algorithm>

#include "base/value_members.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

std::string numbered_choices(const Value& question, const Value& marked) {
  std::string out = indented_lines(question.string_or("text", ""), "  ");
  int number = 0;
  for (const Value& choice : list_at(question, "choices")) {
    out += "    " + std::to_string(++number) + ") " +
           printable(choice.is_string() ? choice.as_string() : "") +
           (choice == marked ? " (default)\n" : "\n");
  }
  return out;
}

}  // namespace

std::string asked_text(const Value& question) {
  const std::string fallback(question.string_or("default", ""));
  const Value::List& choices = list_at(question, "choices");
  const bool is_said = fallback.empty() || std::count(choices.begin(), choices.end(), Value(fallback)) != 0;
  return numbered_choices(question, fallback) + (is_said ? "" : "  Default: " + printable(fallback) + "\n");
}

std::string question_text(const Value& question) {
  std::string out = numbered_choices(question, Value());
  const std::string due = printable(question.string_or("due_at", ""));
  const std::string fallback = printable(question.string_or("default", ""));
  if (due.empty()) return out;
  return out + "  Without an answer by " + due + (fallback.empty() ? " the task pauses." : ": " + fallback) +
         "\n";
}

Value answer_body(const Value& question, const std::string& typed) {
  Value body(Value::Map{{"text", typed}});
  if (const Value* number = question.find("number")) body.set("question", *number);
  const Value::List& choices = list_at(question, "choices");
  if (std::find(choices.begin(), choices.end(), Value(typed)) != choices.end()) return body;
  for (std::size_t i = 0; i < choices.size(); ++i) {
    if (typed == std::to_string(i + 1)) body.set("text", choices[i]);
  }
  return body;
}

}  // namespace ez::cli
