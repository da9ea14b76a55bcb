#include "teamwork/publishing/description.h"

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/closing_keywords.h"
#include "base/cost_text.h"
#include "base/headline.h"
#include "base/split.h"
#include "base/untrusted.h"
#include "core/budget.h"
#include "core/goal_run.h"
#include "core/goal_view.h"
#include "core/merge_line.h"
#include "core/run_title.h"
#include "core/selection.h"
#include "core/variables.h"
#include "core/verdict_view.h"
#include "core/view_queue.h"
#include "orchestration/issue_labels.h"
#include "orchestration/publishing.h"
#include "prompts/attached.h"
#include "storage/attempt_logs.h"
#include "teamwork/markdown.h"
#include "teamwork/publishing/preview_link.h"
#include "teamwork/publishing/requirements.h"
#include "verdict/findings.h"
#include "verdict/steps.h"

namespace ez::teamwork {
namespace {

using core::TaskState;

constexpr std::size_t kMaxLayers = 10;
constexpr std::size_t kMaxCheckResults = 50;
// With a goal's requirements, screenshots and a template, these stay within GitHub's 65,536 characters.
constexpr std::size_t kChecksBytes = 9'000;
constexpr std::size_t kEvidenceBytes = 23'000;  // the verdict gets what checks and requirements leave
constexpr std::size_t kSummariesBytes = 8'000;
constexpr std::size_t kSectionBytes = 4'500;
constexpr std::size_t kAskedBytes = 3'000;
constexpr std::size_t kTitleBytes = 128;
constexpr std::size_t kExcerptBytes = 1'500;
constexpr std::string_view kFrameStart = "<!-- ez:begin ";
constexpr std::string_view kFrameEnd = "<!-- ez:end -->";

bool is_added_task(const core::Run& run, std::uint32_t index) {
  return orchestration::is_publishing_task(run.definition(), run.definition_of(run.tasks[index]).id);
}

// A goal's planning, checking and recording, and work that its plan has replaced or dropped.
bool is_no_work_of_goal(const core::Run& run, std::uint32_t index) {
  const core::goals::Step* step = core::step_of(run, index);
  return step != nullptr &&
         (step->role != core::goals::Role::kWork || step->outcome == core::goals::Outcome::kDropped);
}

std::string description_of(const core::Run& run) {
  return run.goal ? unmark_untrusted(core::goal_description(run)) : run.definition().description;
}

// Every run of a check on the run's branch up to that commit, in order.
std::vector<CheckResult> check_runs(const core::Run& run, const std::string& last) {
  std::vector<std::uint32_t> order = merges_of(run);
  for (std::uint32_t i = 0; i < run.definition().tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    const bool ran =
        !task.seeded && (task.state == TaskState::kSucceeded || task.state == TaskState::kFailed);
    if (ran && is_added_task(run, i) && run.key_of(task).starts_with(orchestration::kCheckTaskPrefix))
      order.push_back(i);
  }
  std::ranges::sort(order, {}, [&](std::uint32_t i) { return core::merge_order(run.tasks[i]); });
  std::vector<CheckResult> out;
  std::string commit = repository_of(run).origin.base;
  std::string head = commit;
  for (const std::uint32_t i : order) {
    const core::TaskDetail& detail = run.tasks[i].get();
    if (detail.head.empty()) {
      out.push_back({i, i, commit, run.tasks[i].state == TaskState::kSucceeded});
      continue;
    }
    if (head == last) break;
    head = detail.head;
    commit = core::checked_commit(run.tasks[i]);
    const Value check = core::merge_check_view(run.tasks[i]);
    // A joint check ran on another tree.
    if (check.bool_or("passed", false) && member_at(check, "tests").find("joint") == nullptr)
      out.push_back({i, i, commit, true});
  }
  for (CheckResult& check : out) check.is_later = head == last && commit != last && check.commit == commit;
  return out;
}

// What one check printed, of the end of a log in which a merge has run several. Empty: it is not there.
std::string_view printed_by_check(std::string_view log, const std::string& task, std::string_view script,
                                  bool is_own_log) {
  constexpr std::string_view kStart = "[ez] verify on the merged tree";
  const std::string named = ", of " + task + ": ";
  const std::string_view first_line = script.substr(0, std::min<std::size_t>(script.find('\n'), 100));
  std::string_view best;
  int best_fit = 0;
  std::size_t at = log.find(kStart);
  if (at == log.npos) return is_own_log ? log : "";
  while (at != log.npos) {
    const std::size_t next = log.find(kStart, at + 1);
    const std::string_view part = log.substr(at, next - at).substr(kStart.size());
    const std::string_view title = part.substr(0, part.find('\n'));
    const std::string_view printed = part.substr(std::min(part.size(), title.size() + 1));
    const bool of_holder = is_own_log && title.starts_with(": ");
    const bool equal = !first_line.empty() && title.find(first_line) != title.npos;
    // Equal checks run once, under the name of one of their tasks.
    const int fit = title.starts_with(named) || (of_holder && equal) ? 3 : equal ? 2 : of_holder ? 1 : 0;
    if (fit > 0 && fit >= best_fit) {
      best = printed;
      best_fit = fit;
    }
    at = next;
  }
  // Where the merge ran no check, the output is that of the attempt's own.
  const std::size_t own = is_own_log ? log.rfind("[ez] verify: ") : log.npos;
  if (!best.starts_with("[ez] verdict reused") || own == log.npos) return best;
  const std::string_view printed = log.substr(log.find('\n', own) + 1);
  return printed.substr(0, printed.find("[ez] "));
}

std::string shown_template(const core::Run& run, const core::Task& task,
                           const std::optional<Template>& text) {
  if (!text) return "";
  const auto rendered = core::render(run, &task, *text, Template::Quoting::kPlain);
  return text_start(
      prompts::without_attachments(rendered.ok() ? unmark_untrusted(*rendered) : text->source()),
      kExcerptBytes);
}

Result<std::string> rendered_rule(const core::Run& run, const Value& rules, std::string_view key) {
  EZ_ASSIGN(const Template text, Template::parse(text_at(rules, key)));
  const auto rendered = core::render(run, nullptr, text, Template::Quoting::kPlain);
  return rendered.ok() ? Result<std::string>(unmark_untrusted(*rendered)) : rendered.error().in(key);
}

std::string task_row(const core::Run& run, std::uint32_t index) {
  const core::Task& task = run.tasks[index];
  std::int64_t cost = 0;
  std::set<std::string> models;
  if (run.costs) {
    for (const auto& [key, sum] : *run.costs) {
      if (key.task != index) continue;
      cost += sum.microusd;
      if (key.source == core::CostSource::kGateway) models.insert(key.model);
    }
  }
  std::string agent = run.definition_of(task).needs_agent() ? core::agent_need(run, task).type : "";
  for (const std::string& model : models) agent += ", " + code_span(model);
  const std::string figures = task.seeded
                                  ? "| in an earlier run"
                                  : std::to_string(task.get().changed_files) + " | " + core::dollars(cost);
  return "| " + code_span(run.key_of(task)) + " | " + std::string(core::to_text(task.state)) + " | " + agent +
         " | " + figures + " |\n";
}

// A lower layer of a stack is judged on its own tree.
std::string verdict_section(const core::Run& run, const Layer& layer, const LineLinks& links,
                            std::size_t bytes) {
  const Value view(Value::Map{{"verdict", layer.name.empty() || layer.commit == run.head
                                              ? core::Verdicts(run).of_run()
                                              : core::Verdicts(run, layer.commit).of_tasks(layer.tasks)}});
  const auto verdict = verdict::verdict_in(view);
  return verdict ? verdict_text(*verdict, links, bytes) : "";
}

std::string task_story(const core::Run& run, std::uint32_t index, bool is_public) {
  const core::Task& task = run.tasks[index];
  const orchestration::Task& definition = run.definition_of(task);
  std::string out;
  const auto add = [&](const std::string& label, const std::string& text) {
    if (!text.empty()) out += label + ":\n\n" + code_block(text_start(text, kExcerptBytes));
  };
  if (!is_added_task(run, index)) {
    if (!is_public) add("Asked", shown_template(run, task, definition.prompt));
    if (definition.run && (!task.get().head.empty() || task.state == TaskState::kFailed))
      add("Ran", definition.run->source());
  }
  if (task.state == TaskState::kFailed) add("Failed", task.get().error.message);
  for (const Remark& remark : task.get().remarks) {
    // What was not given is no matter for reviewers.
    if (remark.kind != "not_given" && !verdict::covers_remark(remark.kind)) add("Worth a look", remark.text);
  }
  return out.empty() ? ""
                     : "<details><summary>" + run.key_of(task) + "</summary>\n\n" + out + "</details>\n\n";
}

template <typename Items, typename Write>
std::string bounded_section(const Items& items, const Write& write, std::size_t bytes = kSectionBytes) {
  std::string out;
  for (const auto& item : items) {
    const std::string more = write(item);
    if (out.size() + more.size() > bytes) return out + "\nThe run has more.\n\n";
    out += more;
  }
  return out;
}

// Shortens the source, since cut Markdown could leave a block open.
std::string prose_within(const std::string& text, std::size_t bytes) {
  std::string out = inert_markdown(text, bytes * 9 / 10);
  for (std::size_t less = bytes / 2; out.size() > bytes && less > 0; less /= 2)
    out = inert_markdown(text, less);
  return out;
}

// What the agents say of the work that the layer holds, by task.
std::vector<std::pair<std::string, std::string>> summaries_of(const core::Run& run, const Layer& layer) {
  std::vector<std::pair<std::string, std::string>> out;
  for (const std::uint32_t i : layer.tasks) {
    const core::Task& task = run.tasks[i];
    if (task.state != TaskState::kSucceeded || (is_added_task(run, i) && task.get().head.empty())) continue;
    const std::string summary = unmark_untrusted(text_at(task_output(run, run.key_of(task)), "summary"));
    if (!strip(summary).empty()) out.emplace_back(run.key_of(task), summary);
  }
  return out;
}

std::string summaries_section(const core::Run& run, const Layer& layer) {
  const auto summaries = summaries_of(run, layer);
  const auto write = [&](const auto& summary) {
    const std::size_t share = std::max<std::size_t>(kSummariesBytes / summaries.size(), 1'000) - 100;
    return (summaries.size() == 1 ? "" : "**" + code_span(summary.first) + "**\n\n") +
           prose_within(summary.second, share);
  };
  return bounded_section(summaries, write, kSummariesBytes);
}

// The first line, cut at a word. "TITLE: BODY" of an issue ends after its title.
std::string title_line(std::string_view text, const std::string* issue) {
  text = strip(text);
  text = text.substr(0, text.find('\n'));
  if (text.starts_with("# ") || text.starts_with("##")) text = text.substr(text.find(' ') + 1);
  if (issue != nullptr) {
    if (const auto at = text.find(*issue + ":"); at != text.npos) text = text.substr(0, at + issue->size());
  }
  const auto blank = text.rfind(' ', kTitleBytes);
  const bool at_word = text.size() > kTitleBytes && blank != text.npos && blank > kTitleBytes / 2;
  return single_line(text, at_word ? blank : kTitleBytes);
}

// For a run with neither an issue nor a description: the first line of a summary, if it reads like a title.
std::string title_of_work(const core::Run& run, const Layer& layer, bool hides_title) {
  const auto summaries = summaries_of(run, layer);
  if (!layer.name.empty()) return run.definition().name;
  std::string listed = hides_title ? "" : title_line(core::run_title(run), nullptr);
  if (listed.empty()) listed = run.definition().name;
  if (summaries.empty()) return listed;
  const std::string line(strip(headline_of(summaries.front().second), "*. "));
  const bool fits = std::ranges::count(line, ' ') >= 2 && line.size() <= kTitleBytes && !line.ends_with(':');
  return fits ? single_line(line, kTitleBytes) : listed;
}

}  // namespace

std::vector<std::uint32_t> merges_of(const core::Run& run) {
  std::vector<std::uint32_t> out;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    if (!run.tasks[i].get().head.empty()) out.push_back(i);
  }
  std::ranges::sort(out, {}, [&](std::uint32_t i) { return core::merge_order(run.tasks[i]); });
  const auto repeated =
      std::ranges::unique(out, {}, [&](std::uint32_t i) { return run.tasks[i].get().head; });
  out.erase(repeated.begin(), repeated.end());
  return out;
}

std::vector<Layer> layers_of(const core::Run& run, bool stacked) {
  std::vector<Layer> out;
  if (stacked && !run.head.empty()) {
    for (const std::uint32_t i : merges_of(run)) {
      // Answers to reviews go on top of the stack.
      const bool is_work = !is_no_work_of_goal(run, i);
      if (out.empty() ||
          (out.size() < kMaxLayers && is_work && !is_added_task(run, i) && !out.back().tasks.empty()))
        out.emplace_back();
      if (out.back().tasks.empty()) out.back().name = run.key_of(run.tasks[i]);
      out.back().commit = run.tasks[i].get().head;
      if (is_work) out.back().tasks.push_back(i);
    }
    return out;
  }
  const std::string commit = run.head.empty() && run.resumed_from.valid() ? run.base : run.head;
  if (commit.empty()) return out;
  Layer& all = out.emplace_back();
  all.commit = commit;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const core::Task& task = run.tasks[i];
    const bool writes = run.definition_of(task).workspace == orchestration::WorkspaceMode::kWrite;
    if (core::is_terminal(task.state) && task.state != TaskState::kSkipped && task.child_count == 0 &&
        (writes || !is_added_task(run, i)) && !is_no_work_of_goal(run, i))
      all.tasks.push_back(i);
  }
  return out;
}

bool shows_requirements(const core::Run& run, const Layer& layer) {
  return run.goal && (run.head.empty() || layer.commit == run.head);
}

bool checks_nothing(const core::Run& run, const core::Task& task) {
  const auto can_fail = [](const std::optional<Template>& script) {
    return script && verdict::is_check(script->source());
  };
  const std::optional<Template>& verify = run.definition_of(task).verify;
  return verify && !can_fail(verify) && !can_fail(run.definition().gate);
}

std::vector<CheckResult> check_results(const core::Run& run, const Layer& layer) {
  if (shows_requirements(run, layer)) return {};
  const std::vector<CheckResult> runs = check_runs(run, layer.commit);
  std::vector<CheckResult> out;
  for (const std::uint32_t i : layer.tasks) {
    const orchestration::Task& definition = run.definition_of(run.tasks[i]);
    if (!definition.verify || is_added_task(run, i) || out.size() == kMaxCheckResults) continue;
    const auto last = std::find_if(runs.rbegin(), runs.rend(), [&](const CheckResult& each) {
      return each.ran_in == i ||
             orchestration::covers_check(run.definition_of(run.tasks[each.ran_in]), definition);
    });
    // The same check, passed by other work, says nothing for a task that failed.
    if (last != runs.rend() && (!last->passed || run.tasks[i].state == TaskState::kSucceeded))
      out.emplace_back(*last).task = i;
  }
  if (!runs.empty() && runs.back().commit == layer.commit &&
      std::ranges::count(out, layer.commit, &CheckResult::commit) == 0)
    out.push_back(runs.back());
  std::erase_if(out, [&](const CheckResult& check) { return checks_nothing(run, run.tasks[check.task]); });
  return out;
}

std::string check_output(const Ports& ports, const core::Run& run, const CheckResult& check) {
  constexpr std::uint64_t kReadBytes = 64 * 1024;
  const core::Task& task = run.tasks[check.ran_in];
  const std::string key = run.key_of(task), own_run = to_text(run.id) + "/";
  const Value landed = core::merge_check_view(task);
  const std::string log(landed.string_or("log", own_run + key));
  // The log of another run is not for the readers of this pull request.
  const std::uint32_t holder = log.starts_with(own_run) ? run.find(log.substr(own_run.size())) : UINT32_MAX;
  if (holder == UINT32_MAX) return "";
  const storage::AttemptId id{run.id, run.key_of(run.tasks[holder]), run.tasks[holder].attempt};
  const auto state = ports.logs.state(id);
  const auto end =
      ports.logs.read(id, state.ok() ? state->size - std::min(state->size, kReadBytes) : 0, kReadBytes);
  if (!end.ok()) return "";
  const auto& verify = run.definition_of(task).verify;
  const std::string_view text =
      printed_by_check(end->bytes, key, verify ? verify->source() : "", holder == check.ran_in);
  return text_end(text.substr(0, std::min(text.rfind("[ez] merged "), text.rfind("[ez] it has passed"))),
                  kExcerptBytes);
}

std::string status_name(const core::Run& run, const CheckResult& check) {
  return "ez/" + run.key_of(run.tasks[check.task]);
}

Result<std::string> request_title(const core::Run& run, const Value& rules, const Layer& layer,
                                  bool is_public) {
  EZ_ASSIGN(std::string title, rendered_rule(run, rules, "title"));
  const std::string* issue = orchestration::find_label(run.get_labels(), orchestration::kIssueTitleLabel);
  title = title_line(title, issue);
  const std::string key = orchestration::ticket_key(run.get_labels());
  const bool hides_title = is_public && !key.empty();  // a tracker has its own readers
  if (title.empty() && issue != nullptr && !hides_title) title = *issue;
  if (title.empty() && !hides_title) title = title_line(headline_of(description_of(run)), nullptr);
  if (title.empty()) title = title_of_work(run, layer, hides_title);
  // By the key, a tracker's own integration finds the pull request.
  if (!key.empty() && !title.contains(key)) title.insert(0, key + ": ");
  // Anybody may have written a part of it, and it becomes the subject of the merge commit.
  title = single_line(without_mentions(without_closing_keywords(single_line(title, 160))), 200);
  return title + (layer.name.empty() ? "" : ": " + layer.name);
}

Result<std::string> request_text(const Ports& ports, const core::Run& run, const Value& rules,
                                 const Layer& layer, const LineLinks& links, bool is_public) {
  EZ_ASSIGN(const std::string asked, rendered_rule(run, rules, "body"));
  const auto check_text = [&](const CheckResult& check) {
    const orchestration::Task& definition = run.definition_of(run.tasks[check.task]);
    const std::string script = (definition.verify ? definition.verify : definition.run)->source();
    return code_span(status_name(run, check)) + " on " + code_span(check.commit.substr(0, 12)) + ":\n\n" +
           code_block("$ " + text_start(script, 300) + "\n" + check_output(ports, run, check));
  };
  const std::string checks = bounded_section(check_results(run, layer), check_text, kChecksBytes);
  const std::string requirements = shows_requirements(run, layer) ? requirements_section(run) : "";
  const std::size_t left = kEvidenceBytes - std::min(kEvidenceBytes, checks.size() + requirements.size());
  std::string out = summaries_section(run, layer) + verdict_section(run, layer, links, left) + requirements;
  const std::string wish =
      prose_within(asked.empty() && !(is_public && run.goal) ? description_of(run) : asked, kAskedBytes);
  out += (out.empty() || wish.empty() ? "" : "### Request\n\n") + wish;
  if (!checks.empty()) out += "### Output of the checks\n\n" + checks;
  out += "### Tasks\n\n| task | state | agent, models | files | cost |\n|---|---|---|---|---|\n";
  out += bounded_section(layer.tasks, [&](std::uint32_t i) { return task_row(run, i); }) + "\n";
  out += bounded_section(layer.tasks, [&](std::uint32_t i) { return task_story(run, i, is_public); });
  out += preview_link(ports, run, layer.commit);
  out += "[Run " + to_text(run.id) + "](" + ports.link_to(run) + ") of " + code_span(run.definition().name) +
         " cost " + core::dollars(run.cost_microusd - core::unconfirmed_cost(run)) +
         subscription_note(run.subscription_microusd, run.extra_usage_microusd, core::unconfirmed_cost(run));
  if (run.budget_microusd != 0) out += " of " + core::dollars(run.granted_microusd());
  if (run.resumed_from.valid()) out += " since it took over from " + to_text(run.resumed_from);
  if (!core::is_terminal(run.state) && run.find(orchestration::review_task(1)) != UINT32_MAX)
    out += ". To ask for a change, comment at a line or write `/ez fix …`";
  return out + ".\n\n";
}

std::string framed_text(const std::string& text, const std::string& run_mark) {
  return std::string(kFrameStart) + run_mark + " -->\n\n" + text + std::string(kFrameEnd);
}

bool has_frame(const std::string& body, const std::string& run_mark) {
  return body.find(std::string(kFrameStart) + run_mark) != body.npos;
}

std::string replace_frame(std::string body, const std::string& framed) {
  const auto start = body.find(kFrameStart);
  const auto end = body.find(kFrameEnd, start);
  if (end != body.npos) body.replace(start, end + kFrameEnd.size() - start, framed);
  return body;
}

}  // namespace ez::teamwork
