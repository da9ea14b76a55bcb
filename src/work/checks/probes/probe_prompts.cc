#include "checks/probes/probe_prompts.h"

#include <algorithm>

#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/plan/request.h"
#include "checks/reading/check_text.h"
#include "checks/run/skeleton_check.h"
#include "checks/trials/tree_runs.h"
#include "orchestration/goal/briefs.h"
#include "orchestration/goal/check_sequence.h"
#include "orchestration/request_size.h"
#include "prompts/prompts.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxTriedOutput = 8 * 1024;
constexpr std::size_t kMaxShownExampleOutput = 1'200;

// What all reviews of a goal share comes first, where providers cache it.
std::string goal_sections(const Workplace& place) {
  namespace goals = orchestration::goals;
  const std::string description(place.item().goal->description);
  const std::string shared = goals::shared_brief(goals::Role::kWork, description);
  std::string own = request_of(place.item());
  if (const std::size_t at = own.rfind(shared); at != std::string::npos) own.erase(at, shared.size());
  for (const Value& file : list_at(place.item().goal->test_files, "lay")) {
    const std::string name = "==> " + std::string(file.string_or("path", "")) + " <==\n";
    const std::string whole = name + std::string(file.string_or("text", ""));
    if (const std::size_t at = own.find(whole); at != std::string::npos)
      own.replace(at, whole.size(), name + "(not shown; its tests have run)\n");
  }
  const auto quoted = [&](const char* title, const std::string& text, std::size_t max_bytes) {
    return quoted_section(title, shortened(place.job().secrets.masked(text), max_bytes));
  };
  return quoted("The goal; other tasks build what the request below leaves out", description,
                orchestration::kMaxRequestBytes) +
         "\n\n## Your task\n\nReview this part of it. What its tests already show needs no example.\n" +
         quoted("The request", own, orchestration::kMaxRequestHistoryBytes);
}

// Without the shell text that a goal puts around its checks.
std::string bare_checks(const std::string& verify) {
  std::string out;
  for (const auto& check : orchestration::goals::checks_in_sequence(verify))
    out += "bash -ec " + check.word + "\n";
  return out.empty() ? verify : out;
}

const char* title_of_part(const SearchBrief& brief) {
  if (brief.is_sample)
    return "A sample of the change; other files were changed in the same way, and need not be read";
  if (brief.is_news) return "What is new in the change; the rest has been reviewed";
  return brief.all.parts.size() == 1 ? "The change" : "Your part of the change; others review the rest";
}

}  // namespace

std::string request_section(const Workplace& place) {
  return quoted_section("The request", shortened(place.job().secrets.masked(request_of(place.item())),
                                                 orchestration::kMaxRequestHistoryBytes));
}

std::string probe_report(const ProbeTrial& trial) {
  const bool differs = trial.outcome == ProbeOutcome::kPasses && trial.before.status >= 0 &&
                       trial.before.output != trial.after.output;
  return "Probe " + std::to_string(trial.number) + ", " + explanation_of(trial.outcome) +
         (differs ? ", but its two outputs differ\n" : "\n") + trial.outputs(kMaxTriedOutput);
}

std::string examples_report(const std::vector<ProbeTrial>& examples,
                            const std::vector<ProbeTrial>& all_tried) {
  const auto held =
      static_cast<std::size_t>(std::ranges::count(examples, ProbeOutcome::kPasses, &ProbeTrial::outcome));
  std::string out =
      "Examples that hold: " + std::to_string(held) + " of " + std::to_string(examples.size()) + "\n";
  const ProbeTrial* last = nullptr;
  for (const ProbeTrial& one : examples) {
    if (one.outcome == ProbeOutcome::kPasses) continue;
    out += "Example " + std::to_string(one.number) +
           (!one.fails()             ? " did not run"
            : one.before.status == 0 ? " fails, and passed before the change"
                                     : " fails") +
           ": " + one.title() + "\n";
    const std::string printed =
        one.after.output.empty() ? "status " + std::to_string(one.after.status)
        : last != nullptr && last->after.output == one.after.output
            ? "(the same output)"
            : shortened(one.after.output, std::clamp(kMaxTriedOutput / (examples.size() - held),
                                                     kMaxShownExampleOutput / 4, kMaxShownExampleOutput));
    for (const std::string_view line : lines_of(printed)) out.append("> ").append(line) += '\n';
    last = &one;
  }
  std::string replaced, kept;
  for (const ProbeTrial& old : all_tried) {
    if (old.fails() && std::ranges::count(examples, old.name, &ProbeTrial::name) > 0 &&
        std::ranges::count(examples, old.number, &ProbeTrial::number) == 0)
      (old.is_replaced ? replaced : kept) += " " + std::to_string(old.number);
  }
  if (!replaced.empty())
    out += "Earlier failures that are replaced, unless you hand them in:" + replaced + "\n";
  if (!kept.empty()) out += "Earlier failures that still count, unless you withdraw them:" + kept + "\n";
  return out;
}

std::string search_prompt(const Workplace& place, const SearchBrief& brief) {
  const protocol::WorkItem& item = place.item();
  std::string out = prompts::text("team/prober") + "\n";
  out +=
      item.goal ? goal_sections(place) : "\n## Your task\n\nReview this change.\n" + request_section(place);
  if (!brief.focus.empty()) out += "\nLook above all at: " + name_list(brief.focus) + ".\n";
  out += "\nA probe may take " + std::to_string(brief.probe_limit.count() / 1'000) + " seconds.\n";
  out += quoted_section(title_of_part(brief), brief.part.diff);
  if (!brief.all.others.empty()) out += quoted_section("Also changed", name_list(brief.all.others));
  out +=
      quoted_section("The changed functions and some of their callers, without comments", brief.part.callers);
  out += quoted_section("Known already; do not hand these in", brief.known);
  const std::string own(without_skeleton_check(item.verify));
  if (is_skeleton_check(item.verify)) {
    out +=
        "\nThis is a product's skeleton. On a clean checkout, ez has seen the lint and test commands of "
        ".ez/environment.yaml pass, and its migrations run and its server start, if it has them. It has "
        "found the same commands in the CI. There is no need to run these again.\n";
    if (own.empty()) return out;
  }
  if (!has_check(item)) return out + "\nez has found no tests to run.\n";
  return out + quoted_section("The check that ez ran",
                              shortened(place.job().secrets.masked(bare_checks(own)), 600));
}

}  // namespace ez::agents::checks
