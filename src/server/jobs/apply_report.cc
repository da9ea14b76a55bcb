#include "jobs/apply_report.h"

#include <algorithm>
#include <cctype>

#include "base/clock.h"
#include "base/display_text.h"
#include "base/name_list.h"
#include "verdict/steps.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kMaxShownDroppedLines = 100;
constexpr std::size_t kMaxInlineNoteBytes = 60;
constexpr std::size_t kShortCommitDigits = 7;

std::vector<std::string> notes_of_apply(const ApplyProgress& progress, std::size_t job) {
  std::vector<std::string> notes = progress.jobs[job].notes;
  const std::vector<std::string>& more = progress.landing.answers[job].notes;
  notes.insert(notes.end(), more.begin(), more.end());
  return notes;
}

std::string apply_outcome(const ApplyProgress& progress, std::size_t index) {
  const Offer& offer = progress.landing.offers[index];
  const Applied& answer = progress.landing.answers[index];
  const JobToApply& job = progress.jobs[index];
  if (!answer.refusal.ok()) return "Not applied: " + answer.refusal.error().message() + ".";
  if (offer.is_draft)
    return "The draft of " + offer.name() + " is in your files. It is unchecked, and not committed.";
  if (answer.fate == Applied::Fate::kPresent)
    return "Your branch already has the work of " + offer.name() + ".";
  const std::string where = answer.commit.empty()
                                ? "Applied to your files, and not committed by ez"
                                : "Applied to " + branch_of_apply(progress.landing.applying);
  if (job.tests == 0) return where + ".";
  return where + "; " + std::to_string(job.tests) + (job.tests == 1 ? " test passes" : " tests pass") +
         " together" +
         (job.old_failures == 0 ? "." : "; " + std::to_string(job.old_failures) + " failed as before.");
}

std::string line_with_notes(const std::string& line, const std::vector<std::string>& notes) {
  std::string text = printable(line) + "\n";
  for (const std::string& note : notes) text += "    " + printable(note) + "\n";
  return text;
}

std::string landed_lines(const ApplyProgress& progress, std::size_t job) {
  const Applied& answer = progress.landing.answers[job];
  const Offer& offer = progress.landing.offers[job];
  std::vector<std::string> notes = notes_of_apply(progress, job);
  std::string line = "  " +
                     (answer.commit.empty() ? offer.name() : answer.commit.substr(0, kShortCommitDigits)) +
                     " " + answer.subject;
  if (notes.size() == 1 && notes[0].size() <= kMaxInlineNoteBytes && notes[0].ends_with('.')) {
    notes[0][0] = static_cast<char>(std::tolower(static_cast<unsigned char>(notes[0][0])));
    notes[0].back() = ')';
    line += " (" + notes[0];
    notes.clear();
  }
  return line_with_notes(line, notes);
}

std::pair<std::string_view, std::string> phase_of_apply(const ApplyProgress& progress, std::size_t index) {
  const JobToApply& job = progress.jobs[index];
  const Applied& answer = progress.landing.answers[index];
  const std::string branch = branch_of_apply(progress.landing.applying);
  if (job.stage == JobToApply::Stage::kDone)
    return {!answer.dropped.empty() ? "needs_consent"
            : answer.refusal.ok()   ? "applied"
                                    : "refused",
            apply_outcome(progress, index)};
  if (job.stage == JobToApply::Stage::kAwaited && !job.resolved.empty())
    return {"resolving", "It went back to its agent for a conflict with " + branch + " in " +
                             name_list(job.resolved) + ". The apply goes on once that has passed."};
  if (job.stage == JobToApply::Stage::kAwaited)
    return {"checking", "It will be applied to " + branch + " when its work has passed."};
  if (progress.next == ApplyProgress::Next::kAwaitCheck && job.check == progress.run)
    return {"checking", "It is being checked together with " + branch + "."};
  return {"checking", "It waits for other jobs to be applied to " + branch + "."};
}

}  // namespace

std::string branch_of_apply(const Applying& applying) {
  constexpr std::string_view kHeads = "refs/heads/";
  return applying.ref.substr(applying.ref.starts_with(kHeads) ? kHeads.size() : 0);
}

std::string apply_sentence(std::string_view clause) {
  std::string text = std::string(clause) + (clause.ends_with('.') ? "" : ".");
  text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

Error conflict_error(const std::vector<std::string>& files, const std::string& hint) {
  return Error(Code::RepositoryInvalid, "the work conflicts with your new commits in " + name_list(files),
               hint);
}

std::string apply_wait_text(const ApplyProgress& progress) {
  const Landing& landing = progress.landing;
  if (progress.next == ApplyProgress::Next::kAwaitAgent) {
    const std::string& name = landing.offers[progress.job].name();
    if (!progress.jobs[progress.job].resolved.empty())
      return name + " conflicts with your code, so its agent gets it back.";
    if (progress.start.bool_or("without_agents", false))
      return name + " has stopped, so " + progress.run +
             " merges and checks what is done, without agents. `ez retry " + progress.run +
             "` goes on with the rest.";
    return (progress.run == name ? name : "The follow-up " + progress.run + " of " + name) +
           " is still at work, so the apply waits for it.";
  }
  if (!landing.plan) return "Another apply is under way here, so this one waits for it.";
  std::vector<std::string> names;
  for (const PlanStep& step : landing.plan->steps) names.push_back(landing.offers[step.offer].name());
  if (!verdict::is_check(progress.verify))
    return "Any checks that your branch has now run with " + name_list(names) + ".";
  if (names.size() == 1 && landing.offers[landing.plan->steps[0].offer].has_joint_check)
    return names[0] + " was checked together with other jobs, so it is now checked with your code alone.";
  return names.size() == 1 ? "Your code has changed, so " + names[0] + " is checked together with it."
                           : name_list(names) + " are checked together with your code.";
}

Value apply_state(const ApplyProgress& progress, std::size_t index, std::int64_t now_ms) {
  const JobToApply& job = progress.jobs[index];
  const Applied& answer = progress.landing.answers[index];
  const auto [phase, text] = phase_of_apply(progress, index);
  std::vector<std::string> notes = notes_of_apply(progress, index);
  if (phase == "refused") notes.emplace_back(answer.refusal.error().hint());
  Value::List dropped;
  for (std::size_t i = 0; i < std::min(answer.dropped.size(), kMaxShownDroppedLines); ++i) {
    std::string shown = shown_line(answer.dropped[i]);
    for (const std::string& line : answer.dropped[i].instead) shown += "\n    now: " + line;
    dropped.emplace_back(std::move(shown));
  }
  if (answer.dropped.size() > dropped.size())
    dropped.emplace_back("and " + std::to_string(answer.dropped.size() - dropped.size()) + " more");
  const auto or_null = [](const std::string& word) { return word.empty() ? Value() : Value(word); };
  return Value::Map{{"phase", phase},
                    {"text", printable(text)},
                    {"branch", branch_of_apply(progress.landing.applying)},
                    {"commit", or_null(answer.commit)},
                    {"notes", Value::List(notes.begin(), notes.end())},
                    {"dropped", std::move(dropped)},
                    {"check", or_null(job.check)},
                    {"tests", phase == "applied" && job.tests > 0 ? Value(job.tests) : Value()},
                    {"at", format_time(now_ms)}};
}

std::string apply_report(const ApplyProgress& progress) {
  const Landing& landing = progress.landing;
  std::string text = progress.jobs.empty() ? "No job is ready.\n" : "";
  for (const Applied::Fate fate : {Applied::Fate::kCommitted, Applied::Fate::kUncommitted}) {
    std::string headline, lines;
    for (const std::size_t job : landing.landed) {
      if (landing.answers[job].fate != fate || landing.offers[job].is_draft) continue;
      headline = printable(apply_outcome(progress, job)) + "\n";  // the last check has seen them all
      lines += landed_lines(progress, job);
    }
    text += headline + lines;
  }
  for (std::size_t job = 0; job < progress.jobs.size(); ++job) {
    const Applied& answer = landing.answers[job];
    if (!answer.refusal.ok()) {
      text += line_with_notes(landing.offers[job].name() + ": " + apply_outcome(progress, job),
                              {std::string(answer.refusal.error().hint())});
    } else if (answer.fate == Applied::Fate::kPresent || landing.offers[job].is_draft) {
      text += line_with_notes(apply_outcome(progress, job), notes_of_apply(progress, job));
    }
  }
  for (const std::string& note : progress.notes) text += printable(note) + "\n";
  return text;
}

}  // namespace ez::jobs
