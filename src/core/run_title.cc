#include "core/run_title.h"

#include "base/display_text.h"
#include "base/headline.h"
#include "base/untrusted.h"
#include "base/value_members.h"
#include "core/goal_view.h"
#include "core/variables.h"

namespace ez::core {
namespace {

constexpr std::size_t kTitleCharacters = 120;
constexpr std::size_t kTitleSearchBytes = 4'096;
constexpr std::string_view kSealedMark = "ez-sealed:";  // security/sealed_input.h
constexpr std::string_view kTitleInputs[] = {"title", "issue",   "task",       "prompt",
                                             "goal",  "request", "description"};

std::string title_line(std::string_view text) {
  std::string start(text.substr(0, kTitleSearchBytes));
  if (holds_untrusted(start)) start = unmark_untrusted(std::string(text)).substr(0, kTitleSearchBytes);
  const std::string line = headline_of(start);
  if (line.find(kSealedMark) != line.npos || holds_untrusted(line)) return "";
  return clipped(printable(line), kTitleCharacters);
}

std::string title_from_labels(const Run& run) {
  for (const std::string_view name : {"title", "ez/title"}) {
    if (const std::string* label = orchestration::find_label(run.get_labels(), name))
      return clipped(printable(*label), kTitleCharacters);
  }
  return "";
}

std::string title_from_publish(const Run& run) {
  const std::string_view source = run.definition().publish.string_or("title", "");
  if (source.empty()) return "";
  const auto text = Template::parse(source);
  if (!text.ok()) return "";
  const auto rendered = render(run, nullptr, *text, Template::Quoting::kPlain);
  return rendered.ok() ? title_line(*rendered) : "";
}

std::string title_from_goal(const Run& run) { return run.goal ? title_line(goal_description(run)) : ""; }

std::string title_from_inputs(const Run& run) {
  for (const std::string_view name : kTitleInputs) {
    const Value& input = member_at(run.inputs, name);
    const Value& text = input.is_map() ? member_at(input, "title") : input;
    if (!text.is_string()) continue;
    if (std::string title = title_line(text.as_string()); !title.empty()) return title;
  }
  return "";
}

// `ez do` writes its sentences into the workflow.
std::string title_from_sentence(const Run& run) {
  if (run.definition().name != "do") return "";
  for (const orchestration::Task& task : run.definition().tasks) {
    if (task.prompt && !task.prompt->pieces().empty()) return title_line(task.prompt->pieces().front());
  }
  return "";
}

}  // namespace

std::string run_title(const Run& run) {
  for (const auto source :
       {title_from_labels, title_from_publish, title_from_goal, title_from_inputs, title_from_sentence}) {
    if (std::string title = source(run); !title.empty()) return title;
  }
  return "";
}

}  // namespace ez::core
