#include "checks/probes/probe_review.h"

#include <unistd.h>

#include <algorithm>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/json.h"
#include "base/sha256.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/plan/colleagues.h"
#include "checks/plan/request.h"
#include "checks/probes/probe_prompts.h"
#include "checks/reading/check_text.h"
#include "checks/trials/asked_changes.h"
#include "git/workspace/changes.h"
#include "orchestration/job_stops.h"
#include "orchestration/review_job.h"
#include "prompts/prompts.h"
#include "sandbox/files.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxDisputeBytes = 1'000;
constexpr std::size_t kMaxFindingsText = 8 * 1024;
constexpr std::string_view kProbeHeader = "#!/bin/bash\nset -eo pipefail\n";
constexpr std::string_view kDisputeSchema = R"({
  "type": "object", "properties": {"withdrawn": {"type": "array", "items": {"type": "integer"}}}})";
// As reviewers without probes answer.
constexpr std::string_view kApprovalSchema =
    R"({"type": "boolean", "description": "Ignored if you give `flags`. True: all were asked for."})";

std::string runnable_probe(const ReproducedProbe& finding) {
  return std::string(kProbeHeader) + finding.trial.script;
}

Result<std::string> review_artifact(const Job& job, const std::string& sha256, std::size_t max_bytes) {
  if (sha256.empty()) return std::string();
  const TemporaryFolder folder("probes");
  if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  EZ_TRY(job.artifacts.fetch(sha256, folder.path() + "/text"));
  return read_file(folder.path() + "/text", max_bytes);
}

// Of a probe in evidence, which may have cut it. One that is lost fails, so that a person decides.
std::string whole_probe_script(const Job& job, const verdict::Probe& probe) {
  const Result<std::string> stored = review_artifact(job, probe.sha256, 2 * kMaxProbeBytes);
  if (stored.ok() && stored->starts_with(kProbeHeader))
    return std::string(strip(std::string_view(*stored).substr(kProbeHeader.size())));
  const std::string_view shown = probe.script;
  const bool is_lost = shown.empty() || contains(shown, " bytes left out ");
  return std::string(is_lost ? "echo 'the script of this probe is lost'; exit 1" : shown);
}

std::string dispute_name(const ReproducedProbe& finding) { return finding.name() + ".dispute"; }

std::string dispute_in(const Workplace& place, const ReproducedProbe& finding) {
  const auto file = open_beneath(place.ez_dir() + "/out", dispute_name(finding));
  if (!file.ok()) return "";
  const auto text = read_all(file->get(), kMaxProbeBytes);
  return text.ok() ? shortened(place.job().secrets.masked(strip(*text)), kMaxDisputeBytes) : "";
}

}  // namespace

ProbeReview::ProbeReview(Workplace& place, Reviewer reviewer, const orchestration::ReviewRules& rules,
                         const ProtectedPaths& paths, protocol::TaskResult& shares, int transcripts)
    : place_(place),
      reviewer_(std::move(reviewer)),
      rules_(rules),
      paths_(paths),
      shares_(shares),
      agent_(rules.agents.empty() ? reviewer_.own_type : rules.agents.front()),
      transcripts_(transcripts) {
  const Result<std::string> kept =
      review_artifact(place.job(), std::string(place.item().conversation.string_or("review_record", "")),
                      kMaxRememberedBytes);
  has_lost_examples_ = !kept.ok();
  if (kept.ok()) earlier_ = remembered_in(parsed_or_null(*kept));
  for (const Value& finding : list_at(place.item().conversation, "open_probes"))
    earlier_.findings.push_back(verdict::read_finding(finding));
  const std::string_view fixed = place.item().inputs.string_or(orchestration::kFixedFinding, "");
  if (!list_at(place.item().conversation, "open_probes").empty() || !place.item().is<protocol::ChangeTask>())
    return;
  if (auto review = review_with_finding(*place.workspace().git(), fixed))
    std::ranges::move(review->findings, std::back_inserter(earlier_.findings));
}

void ProbeReview::go_on_from(RememberedReview earlier, std::vector<Finding> dismissed) {
  earlier_ = std::move(earlier);
  dismissed_ = std::move(dismissed);
}

void ProbeReview::add_earlier_examples(std::vector<ProbeTrial> examples) {
  for (ProbeTrial& example : examples) example.after = {};
  std::ranges::move(examples, std::back_inserter(earlier_.examples));
}

RememberedReview::Reading ProbeReview::reading() const {
  if (!record || !record->answered || !record->reason.empty()) return {};
  const auto answers = flag_answers_.find(last_flags_);
  return {record->read_commit,     reviewer_name(),
          searched_request_,       record->summary,
          sha256_hex(last_flags_), answers == flag_answers_.end() ? Value() : answers->second,
          record->open_points,     record->commit};
}

std::string ProbeReview::request_as_read() const {
  const std::string request = request_of(place_.item());
  return place_.item().is<protocol::ReviewTask>() ? request : sha256_hex(request);
}

RememberedReview ProbeReview::memory() const {
  RememberedReview kept{"", base_, record->commit, false, record->notes, reading(), record->examples};
  if (kept.read.commit.empty() && !earlier_.read.commit.empty()) {
    kept.base = earlier_.base;
    kept.read = earlier_.read;
  }
  // The server hands on the open ones, unless a person has accepted them.
  for (const ReproducedProbe& one : record->findings) {
    if (one.is_left() && !one.is_open())
      kept.findings.emplace_back(one.claim).probe = one.probe(kMaxProbeBytes);
  }
  return kept;
}

std::string ProbeReview::reviewer_name() const { return agent_ + "/" + place_.item().agent_model; }

Status ProbeReview::judge(const WorkChanges& changes, JudgedWork& judged) {
  const std::string flags = last_flags_ = flags_section(judged);
  const bool has_probes =
      std::ranges::any_of(earlier_.findings, [](const Finding& one) { return one.probe.has_value(); });
  if (!record && flags.empty() && !has_probes && !changes_behaviour(*place_.workspace().git(), changes))
    return {};
  const bool outdated = is_outdated(changes);
  if (outdated) {
    earlier_ = memory();
    record->reason = "its code was changed after the review";
    if (is_early_) calls_ = 0;
    if (is_early_ && has_new_request_) earlier_.read.commit.clear();  // the message needs examples too
  }
  is_early_ = judged.is_pending;
  awaits_fix_ = false;
  if (!record || (outdated && calls_ < rules_.rounds)) {
    base_ = changes.base();
    begin_record(changes, judged.work);
    record->read_commit = record->commit = changes.work();
    has_news_ = true;
    trials_.emplace(place_, paths_, changes.base(), record->commit, judged.work.process.duration);
    load_progress(changes);
    for (const Finding& finding : earlier_.findings) {
      if (finding.probe) run_earlier(finding, changes.base());
    }
    if (const Status searched = search(changes, judged); !searched.ok())
      record->reason = searched.error().message();
    collect_examples();
    if (record->stopped_by != Code::TaskCancelled) take_failed_examples(*trials_);
    if (has_lost_examples_ && !record->is_cut_short)
      record->cut_short("the examples of the last review are lost, and did not run");
    save_progress();
    if (!record->answered) place_.log().note("not reviewed: " + record->reason);
  } else {
    run_again(changes, judged.work);
    if (record->answered) ask_again(changes, flag_answers_.contains(flags) ? "" : flags);
  }
  if (place_.cancel().cancelled()) return Error(Code::TaskCancelled, "cancelled during the review");
  if (record->answered) {
    const auto answers = flag_answers_.find(flags);
    record->asked =
        settle_flags(place_.item(), answers == flag_answers_.end() ? Value() : answers->second, judged);
  }
  std::string details;
  for (const ReproducedProbe& finding : record->findings) {
    if (!finding.is_left()) continue;
    if (finding.is_open()) judged.flags.push_back(finding.claim);
    details += details.size() < kMaxFindingsText
                   ? finding.text(kMaxFindingsText / std::min(record->findings.size(), kMaxHandedInProbes))
                   : quoted_section("Probe " + std::to_string(finding.trial.number), finding.claim.text);
  }
  if (!details.empty()) judged.details.insert(0, std::string(strip(details)) + "\n\n");
  return {};
}

void ProbeReview::renew_rounds() {
  calls_ = hand_overs_ = 0;
  has_new_request_ = true;
  flag_answers_.clear();
}

void ProbeReview::begin_record(const WorkChanges& changes, const CheckRun& check) {
  if (record) record->examples.clear();  // the next search runs them, and may find some outdated
  if (record && !record->findings.empty()) run_again(changes, check);
  ReviewRecord last = record.value_or(ReviewRecord());
  record.emplace().cost_microusd = last.cost_microusd;
  record->fix_is_tested = last.fix_is_tested;
  for (ReproducedProbe& finding : last.findings) {
    finding.trial.number = kFirstEarlierProbe + record->handed_in++;
    record->findings.push_back(std::move(finding));
  }
  record->refused = std::move(last.refused);
  record->handed_in += std::ssize(record->refused);
  withdrawn_.clear();
  searched_request_ = request_as_read();
  has_new_request_ = false;
}

void ProbeReview::run_earlier(const Finding& finding, const std::string& base) {
  ReproducedProbe again{flag_at(finding.kind, finding.text), {}};
  again.claim.locations = finding.locations;
  again.claim.key = finding.key;
  ProbeTrial& trial = again.trial;
  trial.script = whole_probe_script(place_.job(), *finding.probe);
  if (record->with_script(trial.script) != nullptr) return;
  trial.before = {static_cast<int>(finding.probe->before.status), finding.probe->before.output};
  trial.after = {static_cast<int>(finding.probe->after.status), finding.probe->after.output};
  const bool has_moved =
      place_.item().is<protocol::ReviewTask>() && !earlier_.base.empty() && earlier_.base != base;
  if (again.is_refused()) {
    again.claim.severity = finding.severity;
    again.dispute = finding.probe->dispute;
    if (finding.severity == verdict::Severity::kWarning) trial.outcome = ProbeOutcome::kNotAsked;
    again.is_told = finding.severity == verdict::Severity::kNote || !again.dispute.empty();
    trial.after = trials_->repeat(trial.script, record->commit);
    if (trial.after.status == 0 || has_moved) return;
  } else if (!again.is_confirmed()) {
    trial = trials_->attempt(trial.script, place_.cancel());
    again.is_asked = is_asked_for(trial, "");
    weigh(again, *trials_);
    if (trial.outcome == ProbeOutcome::kPasses) return;
  } else if (const ProbeRun ran = trials_->repeat(trial.script, record->commit); ran.status == 0) {
    place_.log().note("an earlier probe passes now: " + finding.text);
    if (!place_.item().is<protocol::ReviewTask>()) return;
    again.fixed = true;
  } else {
    trial.after = ran;
    // On another base, it is this change's fault only if it passes there.
    if (has_moved) trial.before = trials_->repeat(trial.script, base);
    if (has_moved && trial.before.status != 0) return;
    place_.log().note("an earlier probe still fails: " + finding.text);
  }
  trial.number = kFirstEarlierProbe + std::ssize(record->findings);
  ++record->handed_in;
  record->findings.push_back(std::move(again));
}

bool ProbeReview::is_outdated(const WorkChanges& changes) const {
  if (!record) return false;
  if (is_early_ && has_new_request_) return true;
  if (!has_new_request_ && (!record->answered || awaits_fix_ || has_told_notes_)) return false;
  const auto since = WorkChanges::read(*place_.workspace().git(), paths_, record->commit, changes.work());
  return since.ok() && changes_behaviour(*place_.workspace().git(), *since);
}

void ProbeReview::take_flag_answers(const std::string& flags, const Value& answer) {
  flag_answers_[flags] = member_at(answer, answer.find("flags") != nullptr ? "flags" : "approved");
}

Result<ReviewerAnswer> ProbeReview::ask(const WorkChanges& changes, const std::string& prompt,
                                        std::string_view schema, const std::string& flags,
                                        const std::string& subject) {
  const auto try_probe = [this](const std::string& script, const Cancellation& cancel) {
    const Result<ExampleScript> split = split_examples(script);
    if (!split.ok()) return "Not tried: " + split.error().message();
    std::string report = split->examples.empty()
                             ? probe_report(trials_->attempt(script, cancel))
                             : examples_report(trials_->attempt(*split, cancel), trials_->tried());
    save_progress();
    return report;
  };
  ReviewerCall call{item_without_secrets(place_.job()), changes.base(), changes.work(), try_probe, subject};
  protocol::WorkItem& item = call.item;
  give_to(item, agent_);
  item.env.emplace_back("EZ_BASE", changes.base());
  item.conversation.set("reviews", true);
  item.conversation.set("shared_bytes", 0);  // of the author's prompt
  item.prompt = prompt + flags;
  item.output_schema = *parse_json(schema);
  if (!flags.empty()) {
    Value properties = member_at(item.output_schema, "properties");
    properties.set("flags", flags_schema());
    properties.set("approved", *parse_json(kApprovalSchema));
    item.output_schema.set("required", Value::List{});
    item.output_schema.set("properties", std::move(properties));
  }
  place_.log().note("review, round " + std::to_string(transcripts_ + 1));
  ReviewerAnswer answer = reviewer_.ask(call);
  add_share(shares_, answer.result, "review/" + std::to_string(++transcripts_) + "/" + item.agent_type + "/");
  record->agent_type = item.agent_type;
  record->cost_microusd += answer.cost_microusd;
  if (const Status ended = status_of(answer.result); !ended.ok())
    return Error(ended.error().code(), "the reviewer gave no answer: " + printable(ended.error().message()));
  return answer;
}

bool ProbeReview::hand_to_author() {
  const auto is_unanswered = [](const ReproducedProbe& one) {
    return one.is_left() && one.dispute.empty() &&
           (one.is_open() || !one.is_told || one.trial.outcome == ProbeOutcome::kNotAsked);
  };
  if (!record || !std::exchange(has_news_, false) || hand_overs_ >= rules_.rounds ||
      place_.item().prompt.empty() || std::ranges::none_of(record->findings, is_unanswered))
    return false;
  const std::string folder = place_.ez_dir() + "/review";
  if (!make_folders(folder).ok()) return false;
  for (const ReproducedProbe& finding : record->findings) {
    if (!write_file(folder + "/" + finding.name() + ".sh", runnable_probe(finding) + "\n").ok()) return false;
    ::unlink((place_.ez_dir() + "/out/" + dispute_name(finding)).c_str());  // of an earlier attempt
  }
  for (ReproducedProbe& finding : record->findings) finding.is_told = finding.is_told || finding.is_left();
  ++hand_overs_;
  awaits_fix_ = true;
  if (!std::exchange(shows_probes_, true)) place_.show({folder, "/ez/review", false});
  record->rounds = std::max<std::int64_t>(record->rounds, hand_overs_);
  return true;
}

std::string ProbeReview::failed_examples_text() const {
  if (!record) return "";
  std::vector<ReproducedProbe> failed;
  std::ranges::copy_if(record->findings, std::back_inserter(failed), &ReproducedProbe::is_left);
  for (const ProbeTrial& example : record->examples) {
    if (example.fails() && record->with_script(example.script) == nullptr)
      failed.push_back(finding_of_example(example));
  }
  if (failed.empty()) return "";
  const std::size_t shown = std::min(failed.size(), kMaxHandedInProbes);
  std::string text = "\n\n" + prompts::text("feedback/early-examples") + "\n";
  for (std::size_t i = 0; i < shown; ++i) text += failed[i].text(kMaxFindingsText / shown);
  return shown == failed.size() ? text : text + "\n" + std::to_string(failed.size() - shown) + " more fail.";
}

std::string ProbeReview::untold_notes() const {
  std::string text;
  if (!record || !place_.item().goal || has_told_notes_) return text;
  for (const Finding& note : record->notes) {
    const auto [file, line] = std::pair(note.place().file, note.place().line);
    text += "\n- " + (file.empty() ? "" : file + ":" + std::to_string(line) + ": ") + note.text;
  }
  return text;
}

std::string ProbeReview::notes_for_author() {
  const std::string notes = reviewer_.author_resumes ? untold_notes() : "";
  if (notes.empty()) return "";
  has_told_notes_ = true;
  return prompts::text("feedback/notes") + "\n" + notes + "\n\n";
}

void ProbeReview::run_again(const WorkChanges& changes, const CheckRun& check) {
  const auto since =
      diff_trees(*place_.workspace().git(), std::exchange(record->commit, changes.work()), changes.work());
  if (since.ok() && since->empty()) return;
  has_news_ = true;
  constexpr std::string_view kAnswered = " (Its author has read this, and changed the code since.)";
  for (Finding& note : record->notes) {
    if (has_told_notes_ && !note.text.ends_with(kAnswered)) note.text += kAnswered;
  }
  ProbeTrials later(place_, paths_, changes.base(), record->commit, check.process.duration);
  later.run_examples(record->examples, place_.cancel());
  bool has_fixed_claim = false;
  for (ReproducedProbe& finding : record->findings) {
    if (finding.withdrawn) continue;
    const auto example = std::ranges::find(record->examples, finding.trial.script, &ProbeTrial::script);
    const bool is_example = example != record->examples.end();
    const bool is_flaky = finding.trial.outcome == ProbeOutcome::kUnstable;
    if (is_example && example->fails() && finding.is_refused() && (finding.fixed || is_flaky) &&
        reopen(finding, *example, later))
      continue;
    if (is_flaky) continue;  // that it passes says nothing
    const ProbeRun ran = is_example && example->after.status == 0 && !finding.is_open()
                             ? example->after
                             : later.repeat(finding.trial.script, record->commit);
    if (is_example) example->after = ran;
    if (!is_example && ran.status == 0) record->examples.emplace_back(finding.trial).after = ran;
    has_fixed_claim = has_fixed_claim || (ran.status == 0 && !finding.fixed && !finding.is_bare_example());
    finding.fixed = ran.status == 0;
    if (!finding.fixed) finding.trial.after = ran;
    const std::int64_t number = finding.trial.number;
    place_.log().note("probe " +
                      (number < kFirstEarlierProbe ? std::to_string(number) : "of an earlier round") +
                      (finding.fixed ? " passes now" : " still fails"));
  }
  for (ReproducedProbe& finding : std::exchange(record->findings, {})) {
    if (finding.fixed && !finding.trial.fails()) {
      finding.fixed = false;
      record->refuse(std::move(finding), "ez never saw it fail, and it passes now");
    } else {
      finding.is_folded =
          finding.fixed && finding.is_bare_example() && (has_fixed_claim || finding.is_folded);
      if (finding.is_left() && finding.trial.outcome == ProbeOutcome::kFails && !record->stopped_by)
        weigh(finding, later);
      record->findings.push_back(std::move(finding));
    }
  }
  take_failed_examples(later);
  if (std::ranges::none_of(record->findings, &ReproducedProbe::fixed)) return;
  const Result<std::optional<bool>> noticed = tests_notice_fix(changes, check);
  record->fix_is_tested = noticed.ok() ? *noticed : std::nullopt;
}

// Nullopt: the tests failed before the fix, for this fault or another.
Result<std::optional<bool>> ProbeReview::tests_notice_fix(const WorkChanges& changes,
                                                          const CheckRun& check) const {
  EZ_ASSIGN(const WorkChanges fix,
            WorkChanges::read(*place_.workspace().git(), paths_, trials_->work(), changes.work()));
  EZ_ASSIGN(const std::string commit, fix.base_with_new_tests());
  EZ_ASSIGN(const std::string with_all_new_tests, changes.base_with_new_tests());
  const bool adds_none = commit == fix.base();
  if (adds_none && with_all_new_tests == changes.base()) return std::optional(false);
  CheckOptions options = limited_by(check.process.duration);
  options.excused = check.excused;
  EZ_ASSIGN(const CheckRun ran, run_clean_check(place_.job(), commit, options));
  const bool fails = fails_beyond(ran, check);
  return fails && adds_none ? std::nullopt : std::optional(fails);
}

void ProbeReview::ask_again(const WorkChanges& changes, const std::string& flags) {
  std::string disputes;
  for (ReproducedProbe& finding : record->findings) {
    if (hand_overs_ == 0 || !finding.is_left() || !finding.dispute.empty()) continue;
    finding.dispute = dispute_in(place_, finding);
    if (finding.is_open() && !finding.dispute.empty()) disputes += finding.text(kMaxFindingsText / 2);
  }
  if ((disputes.empty() && flags.empty()) || calls_ >= rules_.rounds) return;
  record->rounds = std::max<std::int64_t>(record->rounds, ++calls_);
  const Result<ReviewerAnswer> answer =
      ask(changes, prompts::text("team/prober-again") + "\n" + request_section(place_) + disputes,
          kDisputeSchema, flags, "");
  if (!answer.ok()) return place_.log().note(answer.error().message());
  take_flag_answers(flags, answer->result.output);
  for (ReproducedProbe& finding : record->findings) {
    if (!finding.dispute.empty() &&
        std::ranges::count(list_at(answer->result.output, "withdrawn"), Value(finding.trial.number)) > 0) {
      finding.withdrawn = true;
      record->drop_example(finding.trial.script);
      if (!finding.trial.name.empty()) ++record->withdrawn_examples;
    }
  }
}

std::optional<Remark> ProbeReview::finish() {
  if (const Status kept = record ? store_record() : Status(); !kept.ok())
    place_.log().note("the probes were not kept: " + kept.error().message());
  if (record && record->stopped_by && is_of_job(place_.item())) {
    const std::string more(record->stopped_by == Code::BudgetExceeded ? orchestration::kMoreBudgetOption
                                                                      : "");
    return Remark{std::string(orchestration::kReviewStoppedRemark),
                  "the review was stopped; `ez retry " + place_.item().run + more + "` goes on with it",
                  {}};
  }
  if (reviewer_.store && !place_.cancel().cancelled()) reviewer_.store->remove();
  return std::nullopt;
}

Status ProbeReview::store_record() {
  const TemporaryFolder folder("probes");
  if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  const auto store = [&](const std::string& name, const std::string& text) -> Result<std::string> {
    const std::string path = folder.path() + "/text";
    EZ_TRY(write_file(path, text + "\n"));
    EZ_ASSIGN(const auto stored, store_artifact("review/" + name, path, place_.job().artifacts));
    // Before the reviewer's own files, which may be too many.
    shares_.artifacts.insert(shares_.artifacts.begin(), stored);
    return stored.sha256;
  };
  for (ReproducedProbe& finding : record->findings) {
    if (finding.is_folded) continue;  // its script is in the record
    EZ_ASSIGN(finding.sha256, store(finding.name() + ".sh", runnable_probe(finding)));
    EZ_TRY(store(finding.name() + ".before.txt", finding.trial.before.output));
    EZ_TRY(store(finding.name() + ".after.txt", finding.trial.after.output));
  }
  if (!record->answered && record->findings.empty() && record->examples.empty()) return {};
  Value whole = remembered_value(memory());
  whole.set("claims", record->claims());
  EZ_ASSIGN(record->sha256, store("record.json", to_json(whole)));
  return {};
}

}  // namespace ez::agents::checks
