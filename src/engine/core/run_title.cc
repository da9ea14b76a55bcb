#include "core/run_title.h"

#include <algorithm>

#include "base/display_text.h"
#include "base/headline.h"
#include "base/json.h"
#include "base/untrusted.h"
#include "base/value_members.h"
#include "core/follow_up_seed.h"
#include "core/goal_view.h"
#include "core/variables.h"
#include "orchestration/issue_labels.h"

namespace ez::core {
namespace {

constexpr std::size_t kTitleCharacters = 120;
constexpr std::size_t kTitleSearchBytes = 4'096;
constexpr std::string_view kSealedMark = "ez-sealed:";  // security/sealed_input.h
constexpr std::string_view kTitleInputs[] = {"title",  "issue", "task",    "wish",
                                             "prompt", "goal",  "request", "description"};

std::string title_line(std::string_view text) {
  std::string start(text.substr(0, kTitleSearchBytes));
  if (holds_untrusted(start)) start = unmark_untrusted(std::string(text)).substr(0, kTitleSearchBytes);
  const std::string line = headline_of(start);
  if (line.find(kSealedMark) != line.npos || holds_untrusted(line)) return "";
  return clipped(printable(line), kTitleCharacters);
}

std::string title_from_labels(const Run& run) {
  for (const std::string_view name : {std::string_view("title"), orchestration::kIssueTitleLabel}) {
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
  if (!run.definition().job.is_own_change()) return "";
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Seed* seed = follow_up_seed(run, run.tasks[i]);
    if (seed != nullptr && !parsed_or_null(seed->output).bool_or("goes_on", false))
      return title_line(seed->comment);
  }
  for (const orchestration::Task& task : run.definition().tasks) {
    if (task.prompt && !task.prompt->pieces().empty()) return title_line(task.prompt->pieces().front());
  }
  return "";
}

std::string title_from_review(const Run& run) {
  if (!run.definition().job.is_review()) return "";
  return title_line("Changes since " + std::string(run.inputs.string_or("base", "").substr(0, 7)));
}

// The one text that a workflow with an agent asks for, whatever its name.
std::string title_from_only_text(const Run& run) {
  std::string_view only;
  for (const orchestration::Input& input : run.definition().inputs) {
    if (input.type != orchestration::InputType::kString || input.fallback) continue;
    const std::string_view text = run.inputs.string_or(input.name, "");
    if (text.empty() || text == run.repository) continue;
    if (!only.empty()) return "";
    only = text;
  }
  const auto has_prompt = [](const orchestration::Task& task) { return task.prompt.has_value(); };
  return !only.empty() && std::ranges::any_of(run.definition().tasks, has_prompt) ? title_line(only) : "";
}

}  // namespace

std::string run_title(const Run& run) {
  for (const auto source : {title_from_labels, title_from_publish, title_from_goal, title_from_inputs,
                            title_from_sentence, title_from_review, title_from_only_text}) {
    if (std::string title = source(run); !title.empty()) return title;
  }
  return "";
}

}  // namespace ez::core
