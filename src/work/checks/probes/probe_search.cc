// The search of a ProbeReview: what the reviewer is asked, what is taken of its answers, and what is kept for
// a stop.
#include <algorithm>

#include "base/display_text.h"
#include "base/json.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/value_members.h"
#include "checks/plan/request.h"
#include "checks/probes/probe_prompts.h"
#include "checks/probes/probe_review.h"
#include "checks/reading/check_text.h"
#include "checks/trials/tree_runs.h"
#include "git/workspace/changes.h"
#include "git/workspace/three_way.h"
#include "verdict/review.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxEarlierOutput = 300;
constexpr std::string_view kUnclaimed = "a probe fails; the reviewer was stopped before it said why";

// Without bounds: an answer that is too long is cut, which costs no further turn.
constexpr std::string_view kSearchSchema = R"({
  "type": "object", "required": ["summary"],
  "properties": {
    "summary": {"type": "string"},
    "probes": {"type": "array", "items": {
      "type": "object", "required": ["file", "line", "claim"],
      "properties": {"file": {"type": "string"}, "line": {"type": "integer"}, "claim": {"type": "string"},
                     "number": {"type": "integer"}, "script": {"type": "string"},
                     "quote": {"type": "string"}}}},
    "withdrawn": {"type": "array", "items": {"type": "integer"}},
    "open_points": {"type": "array", "items": {
      "type": "object", "required": ["question", "chosen"],
      "properties": {"question": {"type": "string"}, "chosen": {"type": "string"}}}},
    "notes": {"type": "array", "items": {
      "type": "object", "required": ["text"],
      "properties": {"file": {"type": "string"}, "line": {"type": "integer"},
                     "text": {"type": "string"}}}}}})";

std::string result_of_checks(const JudgedWork& judged) {
  if (judged.failure) return printable(judged.failure->message());
  if (!judged.steps.failure.empty()) return printable(judged.steps.failure);
  const bool is_green = judged.work.failures().empty() && !judged.work.failed_before &&
                        std::ranges::none_of(judged.work.suites, &CheckRun::left_out);
  const std::string passes = is_green ? "they pass" : "nothing fails newly";
  return judged.flags.empty() ? passes : passes + ", but " + printable(judged.flags.front().text);
}

Result<std::int64_t> changed_line_count(const Git& git, const WorkChanges& changes) {
  EZ_ASSIGN(const Changes all, read_changes(git, changes.base(), changes.work()));
  return all.added + all.removed;
}

// What was read, on another base. What conflicts there counts as not read.
Result<std::string> read_work_on(const Git& git, const RememberedReview& earlier, const std::string& commit,
                                 const std::string& base) {
  if (earlier.base == base) return commit;
  EZ_ASSIGN(const MergeProblem merged, merge_three_way(git, {earlier.base, base, commit}));
  EZ_ASSIGN(const std::string tree, tree_with_conflicts(git, merged.tree, merged.files, ConflictsAre::kOurs));
  return write_scratch_commit(git, tree, {base}, "the reviewed work");
}

bool is_unjudged(const ProbeTrial& trial, const SearchProgress& progress) {
  return trial.number > progress.answered_probes &&
         (trial.outcome == ProbeOutcome::kRegression || trial.outcome == ProbeOutcome::kUnmet);
}

ReviewSize review_size_of(const protocol::WorkItem& item) {
  const auto* review = std::get_if<protocol::ReviewTask>(&item.task_kind);
  if (review != nullptr && !review->list_command.empty()) return ReviewSize::kSample;
  return item.goal ? ReviewSize::kLarge : ReviewSize::kUsual;
}

}  // namespace

// A person's change is known by its code. An author's is known by its job, since it may be stopped in a fix.
void ProbeReview::load_progress(const WorkChanges& changes) {
  const protocol::WorkItem& item = place_.item();
  const auto trees =
      place_.workspace().git()->text({"rev-parse", changes.base() + "^{tree}", changes.work() + "^{tree}"});
  const std::string subject = sha256_hex(
      to_json(Value(Value::List{trees.ok() ? *trees : changes.work(), reviewer_name(), request_of(item),
                                last_flags_, earlier_.read.commit, is_of_stranger(item)})));
  const std::string key(item.is<protocol::ReviewTask>() ? std::string_view(subject)
                                                        : item.conversation.string_or("job", ""));
  if (progress_.subject.empty() && reviewer_.store && !key.empty() && !agent_.empty()) {
    progress_ = read_progress(reviewer_.store->open(key));
    if (progress_.subject != subject) {
      std::ranges::copy(progress_.findings, std::back_inserter(earlier_.findings));
      if (!progress_.examples.empty()) earlier_.examples = progress_.examples;
    }
  }
  if (progress_.subject != subject) progress_ = {subject};
  trials_->restore(progress_.probes);
  trials_->add_examples(earlier_.examples, place_.cancel());
}

void ProbeReview::save_progress() {
  if (!reviewer_.store) return;
  progress_.probes = trials_->tried();
  progress_.examples = record->examples.empty() ? earlier_.examples : record->examples;
  progress_.findings.clear();
  for (const ReproducedProbe& found : record->findings) {
    if (found.is_left()) progress_.findings.emplace_back(found.claim).probe = found.probe(kMaxProbeBytes);
  }
  reviewer_.store->save(progress_value(progress_));
}

std::optional<WorkChanges> ProbeReview::news_since(const std::string& commit,
                                                   const WorkChanges& changes) const {
  const RememberedReview::Reading& read = earlier_.read;
  const std::string request = request_as_read();
  // The request of a job only grows, and its examples vouch for the work on a newer base.
  const bool is_review = place_.item().is<protocol::ReviewTask>();
  if (read.commit.empty() || read.reviewer != reviewer_name() ||
      (is_review && (earlier_.base != changes.base() || !contains(request, read.request))))
    return std::nullopt;
  const Git& git = *place_.workspace().git();
  const Result<std::string> known = read_work_on(git, earlier_, commit, changes.base());
  if (!known.ok()) return std::nullopt;
  Result<WorkChanges> news = WorkChanges::read(git, paths_, *known, changes.work());
  // Other words about the same code may ask for more.
  if (!news.ok() || (is_review && news->files().empty() && request != read.request && !read.request.empty()))
    return std::nullopt;
  const Result<std::int64_t> new_lines = changed_line_count(git, *news),
                             all_lines = changed_line_count(git, changes);
  if (!new_lines.ok() || !all_lines.ok() || (*new_lines >= *all_lines && changes_behaviour(git, *news)))
    return std::nullopt;
  return std::move(*news);
}

std::string ProbeReview::known_claims() const {
  std::string lines;
  const auto add = [&](const Finding& claim) { lines += claim.place().file + ": " + claim.text + "\n"; };
  for (const ReproducedProbe& finding : record->findings) {
    if (finding.is_left() && !finding.claim.text.starts_with(kUnclaimed) && !finding.is_bare_example())
      add(finding.claim);
  }
  std::ranges::for_each(record->notes, add);
  for (const Finding& finding : dismissed_) {
    if (verdict::quotes_reviewer(finding)) add(finding);
  }
  return lines;
}

Status ProbeReview::search(const WorkChanges& changes, const JudgedWork& judged) {
  if (agent_.empty()) return Error(Code::AgentTypeUnknown, "no reviewer is available");
  // What probes show depends on time, which a recording cannot repeat.
  if (place_.item().conversation.bool_or("recorded", false))
    return Error(Code::WrongState, "recorded runs have no reviewer");
  if (calls_++ >= rules_.rounds) return Error(Code::WrongState, "its code was changed too late");
  const ReviewSize size = review_size_of(place_.item());
  const Git& git = *place_.workspace().git();
  const std::optional<WorkChanges> news = news_since(earlier_.read.commit, changes);
  // Fixes alone are not worth a reviewer. They are read with the next new code.
  const bool has_fixes =
      !earlier_.read.with_fixes.empty() && earlier_.read.with_fixes != earlier_.read.commit;
  const std::optional<WorkChanges> since_fixes =
      has_fixes ? news_since(earlier_.read.with_fixes, changes) : news;
  const bool has_same_code = since_fixes && !changes_behaviour(git, *since_fixes);
  for (const Finding& finding : earlier_.findings) {
    if ((news || has_same_code) && finding.kind == "review_note") record->notes.push_back(finding);
  }
  // A follow-up may ask for a change of tests that was flagged before.
  const bool has_same_flags =
      sha256_hex(last_flags_) == earlier_.read.flags_sha256 &&
      (place_.item().is<protocol::ReviewTask>() || request_as_read() == earlier_.read.request);
  if (has_same_code && (last_flags_.empty() || has_same_flags)) {
    record->open_points = earlier_.read.open_points;
    if (has_fixes) record->read_commit = news ? news->base() : changes.base();
    place_.log().note(has_fixes ? "the code is as the last review left it"
                                : "the code is as the reviewer last read it");
    record->answered = true;
    record->agent_type = agent_;
    record->summary = earlier_.read.summary;
    flag_answers_[last_flags_] = earlier_.read.flag_answers;
    return {};
  }
  if (!judged.is_pending && has_check(place_.item()))
    place_.log().note("the checks are done: " + result_of_checks(judged));
  EZ_ASSIGN(const ReviewParts all, review_parts(git, paths_, news ? *news : changes, size));
  const std::string known = known_claims();
  record->rounds = calls_;
  record->unread = all.unread;
  if (!all.unread.empty() && size == ReviewSize::kSample) {
    record->reason = "it read a sample of " + std::to_string(all.wanted - all.unread.size()) + " of " +
                     std::to_string(all.wanted) + " files";
  } else if (!all.unread.empty()) {
    record->cut_short("the change is too large to be read whole");
  }
  Status status;
  for (std::size_t i = 0; i < all.parts.size(); ++i) {
    const ReviewPart& part = all.parts[i];
    const SearchBrief brief{all,
                            part,
                            rules_.focus,
                            trials_->run_limit(),
                            size == ReviewSize::kSample && !all.unread.empty(),
                            news.has_value(),
                            known};
    if (status.ok()) {
      status = search_part(changes, i,
                           search_prompt(place_, brief) + earlier_sections(i == 0) + unjudged_probes());
      continue;
    }
    for (const std::string& file : part.files) {
      if (std::ranges::count(record->unread, file) == 0) record->unread.push_back(file);
    }
  }
  record->tried = std::ssize(trials_->tried());
  if (is_request_cut(place_.item())) record->cut_short("the request is too long to be read whole");
  if (trials_->is_exhausted()) record->cut_short("some probes were not tried");
  if (status.ok()) return {};
  record->is_cut_short = true;
  record->stopped_by = status.error().code();
  return status;
}

Status ProbeReview::search_part(const WorkChanges& changes, std::size_t part, const std::string& prompt) {
  const std::string flags = part == 0 ? last_flags_ : "";
  const bool is_finished = part < progress_.answers.size();
  const Result<ReviewerAnswer> answer = is_finished ? Result<ReviewerAnswer>(ReviewerAnswer())
                                                    : ask(changes, prompt, kSearchSchema, flags,
                                                          progress_.subject + "/" + std::to_string(part));
  if (!answer.ok()) {
    take_unclaimed_probes();
    return answer.error();
  }
  const Value said = is_finished ? progress_.answers[part] : answer->result.output;
  if (record->agent_type.empty()) record->agent_type = agent_.substr(0, agent_.find('/'));
  take_flag_answers(flags, said);
  if (said.find("summary") == nullptr && said.find("probes") == nullptr) {
    take_unclaimed_probes();
    if (flag_answers_[flags].is_null()) return Error(Code::WrongState, "the reviewer's answer is empty");
    record->reason = "the reviewer judged only the changes to tests";
  } else {
    // It has now judged the probes that it had tried before a stop.
    const std::size_t judged = std::erase_if(record->findings, [this](const ReproducedProbe& one) {
      const auto tried = std::ranges::find(trials_->tried(), one.trial.script, &ProbeTrial::script);
      return (one.claim.text.starts_with(kUnclaimed) || one.is_bare_example()) && !one.fixed &&
             tried != trials_->tried().end() && !tried->is_known;
    });
    record->handed_in -= static_cast<std::int64_t>(judged);
  }
  take_answer(said, changes.work());
  if (answer->hurried_by) {
    if (list_at(said, "probes").empty()) take_unclaimed_probes();
    return Error(answer->hurried_by->code(),
                 "the reviewer had to stop early: " + answer->hurried_by->message());
  }
  if (is_finished) return {};
  progress_.answers.push_back(said);
  progress_.answered_probes = std::ssize(trials_->tried());
  save_progress();
  return {};
}

std::string ProbeReview::earlier_sections(bool with_open_points) const {
  std::string names, failed;
  for (const ProbeTrial& one : trials_->tried()) {
    if (one.is_replaced || withdrawn_.contains(one.number)) continue;
    if (one.outcome == ProbeOutcome::kPasses && !one.name.empty()) names += one.name + "\n";
    if (one.outcome != ProbeOutcome::kFails || one.is_known || one.number <= progress_.answered_probes)
      continue;
    failed += "Example " + std::to_string(one.number) + ": " + one.title() + "\n" +
              shortened(one.body(), kMaxEarlierOutput) +
              "\nIt prints: " + shortened(one.after.output, kMaxEarlierOutput) + "\n\n";
  }
  return quoted_section(
             "Earlier examples that hold; write new ones only for statements that these do not cover",
             shortened(names, kMaxProbeBytes)) +
         quoted_section(
             "Earlier examples that fail now; withdraw or replace those that the request has outdated",
             shortened(failed, kMaxExamplesBytes)) +
         quoted_section("Earlier open points; repeat those that are still open",
                        with_open_points ? join_texts(earlier_.read.open_points, "\n") : "");
}

std::string ProbeReview::unjudged_probes() const {
  std::string text;
  for (const ProbeTrial& trial : trials_->tried()) {
    if (is_unjudged(trial, progress_))
      text += quoted_section("An earlier reviewer's probe " + std::to_string(trial.number) +
                                 " fails; hand it in if that is a fault",
                             trial.script) +
              "\n" + trial.outputs(kMaxEarlierOutput);
  }
  return text;
}

void ProbeReview::take_unclaimed_probes() {
  for (const ProbeTrial& trial : trials_->tried()) {
    const bool is_regression = trial.outcome == ProbeOutcome::kRegression;
    if (!is_unjudged(trial, progress_) || record->findings.size() >= kMaxHandedInProbes ||
        record->with_script(trial.script) != nullptr)
      continue;
    // One that fails on both trees needs the words of the request.
    const Finding claim = flag_at("probe_regression", std::string(kUnclaimed));
    record->findings.push_back({is_regression ? claim : as_unconfirmed(claim), trial});
    ++record->handed_in;
  }
}

}  // namespace ez::agents::checks
