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
#include "orchestration/review_job.h"
#include "prompts/prompts.h"
#include "sandbox/files.h"
#include "verdict/review.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxHandedInProbes = 8;  // of one answer; also the findings of a review
constexpr std::size_t kMaxReviewNotes = 5;
constexpr std::size_t kMaxClaimLength = 300;
constexpr std::size_t kMaxDisputeBytes = 1'000;
constexpr std::size_t kMaxFindingsText = 8 * 1024;
constexpr std::size_t kMaxTriedOutput = 8 * 1024;
constexpr std::int64_t kFirstEarlierProbe = 101;  // above the numbers that a reviewer's trials get
constexpr std::string_view kProbeHeader = "#!/bin/bash\nset -eo pipefail\n";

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
    "notes": {"type": "array", "items": {
      "type": "object", "required": ["text"],
      "properties": {"file": {"type": "string"}, "line": {"type": "integer"},
                     "text": {"type": "string"}}}}}})";
constexpr std::string_view kDisputeSchema = R"({
  "type": "object", "properties": {"withdrawn": {"type": "array", "items": {"type": "integer"}}}})";
// As reviewers without probes answer.
constexpr std::string_view kApprovalSchema =
    R"({"type": "boolean", "description": "Ignored if you give `flags`. True: all were asked for."})";

// It has a place only in a file that the work has.
Finding placed_finding(const char* kind, std::string_view text, const Value& said, const Git& git,
                       const std::string& commit) {
  Finding finding = flag_at(kind, clipped(printable(text), kMaxClaimLength));
  std::string file = printable(said.string_or("file", ""));
  for (const std::string_view root : {"/workspace/", "./"}) {
    if (file.starts_with(root)) file.erase(0, root.size());
  }
  if (!protocol::is_safe_path(file) || !git.text({"cat-file", "-e", commit + ":" + file}).ok())
    return finding;
  const auto line = std::clamp<std::int64_t>(said.int_or("line", 0), 0, INT32_MAX);
  finding.locations = {{file, line, line}};
  return finding;
}

std::string runnable_probe(const ReproducedProbe& finding) {
  return std::string(kProbeHeader) + finding.trial.script;
}

// Of a probe in evidence, which may have cut it. One that is lost fails, so that a person decides.
std::string whole_probe_script(const Job& job, const verdict::Probe& probe) {
  const TemporaryFolder folder("probes");
  const auto stored = [&]() -> Result<std::string> {
    if (folder.path().empty() || probe.sha256.empty()) return std::string();
    EZ_TRY(job.artifacts.fetch(probe.sha256, folder.path() + "/script"));
    EZ_ASSIGN(const auto file, open_beneath(folder.path(), "script"));
    return read_all(file.get(), 2 * kMaxProbeBytes);
  }();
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

std::string result_of_checks(const JudgedWork& judged) {
  if (judged.failure) return printable(judged.failure->message());
  if (!judged.steps.failure.empty()) return printable(judged.steps.failure);
  return judged.flags.empty() ? "they pass" : "they pass, but " + printable(judged.flags.front().text);
}

Finding as_unconfirmed(Finding claim) {
  claim.kind = "probe_unconfirmed";
  claim.severity = verdict::Severity::kWarning;
  return claim;
}

Result<std::int64_t> changed_line_count(const Git& git, const WorkChanges& changes) {
  EZ_ASSIGN(const Changes all, read_changes(git, changes.base(), changes.work()));
  return all.added + all.removed;
}

ReviewSize review_size_of(const protocol::WorkItem& item) {
  const auto* review = std::get_if<protocol::ReviewTask>(&item.task_kind);
  if (review != nullptr && !review->list_command.empty()) return ReviewSize::kSample;
  return item.goal ? ReviewSize::kLarge : ReviewSize::kUsual;
}

}  // namespace

ProbeReview::ProbeReview(Workplace& place, Reviewer reviewer, const orchestration::ReviewRules& rules,
                         const ProtectedPaths& paths, protocol::TaskResult& shares)
    : place_(place),
      reviewer_(std::move(reviewer)),
      rules_(rules),
      paths_(paths),
      shares_(shares),
      agent_(rules.agents.empty() ? reviewer_.own_type : rules.agents.front()) {
  for (const Value& finding : list_at(place.item().conversation, "open_probes"))
    earlier_.findings.push_back(verdict::read_finding(finding));
  const std::string_view fixed = place.item().inputs.string_or(orchestration::kFixedFinding, "");
  if (!earlier_.findings.empty() || !place.item().is<protocol::ChangeTask>()) return;
  if (auto review = review_with_finding(*place.workspace().git(), fixed))
    earlier_.findings = std::move(review->findings);
}

void ProbeReview::go_on_from(RememberedReview earlier, std::vector<Finding> dismissed) {
  earlier_ = std::move(earlier);
  dismissed_ = std::move(dismissed);
}

RememberedReview::Reading ProbeReview::reading() const {
  if (!record || !record->answered || !record->reason.empty()) return {};
  const auto answers = flag_answers_.find(last_flags_);
  return {
      probed_,         reviewer_name(),         request_of(place_.item()),
      record->summary, sha256_hex(last_flags_), answers == flag_answers_.end() ? Value() : answers->second};
}

std::string ProbeReview::reviewer_name() const { return agent_ + "/" + place_.item().agent_model; }

Status ProbeReview::judge(const WorkChanges& changes, JudgedWork& judged) {
  const std::string flags = last_flags_ = flags_section(judged);
  const bool has_probes =
      std::ranges::any_of(earlier_.findings, [](const Finding& one) { return one.probe.has_value(); });
  if (!record && flags.empty() && !has_probes && !changes_behaviour(*place_.workspace().git(), changes))
    return {};
  const bool outdated = is_outdated(changes);
  if (outdated) record->reason = "its code was changed after the review";
  if (!record || (outdated && calls_ < rules_.rounds)) {
    const std::int64_t spent = record ? record->cost_microusd : 0;
    record.emplace().cost_microusd = spent;
    probed_ = changes.work();
    has_news_ = true;
    trials_.emplace(place_, paths_, changes.base(), probed_, judged.work.process.duration);
    for (const Finding& finding : earlier_.findings) {
      if (finding.probe && record->findings.size() < kMaxHandedInProbes) run_earlier(finding, changes.base());
    }
    if (const Status searched = search(changes, judged); !searched.ok())
      record->reason = searched.error().message();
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
    details += finding.text(kMaxFindingsText / record->findings.size());
  }
  if (!details.empty()) judged.details.insert(0, std::string(strip(details)) + "\n\n");
  return {};
}

void ProbeReview::run_earlier(const Finding& finding, const std::string& base) {
  ReproducedProbe again{flag_at(finding.kind, finding.text), {}};
  again.claim.locations = finding.locations;
  again.claim.key = finding.key;
  ProbeTrial& trial = again.trial;
  trial.script = whole_probe_script(place_.job(), *finding.probe);
  trial.before = {static_cast<int>(finding.probe->before.status), finding.probe->before.output};
  trial.after = {static_cast<int>(finding.probe->after.status), finding.probe->after.output};
  const bool has_moved = !earlier_.base.empty() && earlier_.base != base;
  if (!again.is_confirmed()) {
    trial = trials_->attempt(trial.script, place_.cancel());
    if (trial.outcome != ProbeOutcome::kRegression && trial.outcome != ProbeOutcome::kUntried) return;
    again.claim.kind = "probe_regression";
    if (trial.outcome == ProbeOutcome::kUntried) again.claim = as_unconfirmed(std::move(again.claim));
  } else if (const ProbeRun ran = trials_->repeat(trial.script, probed_); ran.status == 0) {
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

std::optional<WorkChanges> ProbeReview::news_since_last_review(const WorkChanges& changes) const {
  const RememberedReview::Reading& read = earlier_.read;
  const std::string request = request_of(place_.item());
  if (read.commit.empty() || earlier_.base != changes.base() || read.reviewer != reviewer_name() ||
      !contains(request, read.request))
    return std::nullopt;
  const Git& git = *place_.workspace().git();
  Result<WorkChanges> news = WorkChanges::read(git, paths_, read.commit, changes.work());
  // Other words about the same code may ask for more.
  if (!news.ok() || (news->files().empty() && request != read.request && !read.request.empty()))
    return std::nullopt;
  const Result<std::int64_t> new_lines = changed_line_count(git, *news),
                             all_lines = changed_line_count(git, changes);
  if (!new_lines.ok() || !all_lines.ok() || *new_lines >= *all_lines) return std::nullopt;
  return std::move(*news);
}

std::string ProbeReview::known_claims() const {
  std::string lines;
  const auto add = [&](const Finding& claim) { lines += claim.place().file + ": " + claim.text + "\n"; };
  for (const ReproducedProbe& finding : record->findings) {
    if (finding.is_left() && !finding.claim.key.empty()) add(finding.claim);
  }
  std::ranges::for_each(record->notes, add);
  for (const Finding& finding : dismissed_) {
    if (verdict::quotes_reviewer(finding)) add(finding);
  }
  return lines;
}

bool ProbeReview::is_outdated(const WorkChanges& changes) const {
  if (!record || !record->answered || !record->findings.empty() || has_told_notes_) return false;
  const auto since = WorkChanges::read(*place_.workspace().git(), paths_, probed_, changes.work());
  return since.ok() && changes_behaviour(*place_.workspace().git(), *since);
}

Status ProbeReview::search(const WorkChanges& changes, const JudgedWork& judged) {
  if (agent_.empty()) return Error(Code::AgentTypeUnknown, "no reviewer is available");
  // What probes show depends on time, which a recording cannot repeat.
  if (place_.item().conversation.bool_or("recorded", false))
    return Error(Code::WrongState, "recorded runs have no reviewer");
  if (calls_++ >= rules_.rounds) return Error(Code::WrongState, "its code was changed too late");
  const ReviewSize size = review_size_of(place_.item());
  const Git& git = *place_.workspace().git();
  const std::optional<WorkChanges> news = news_since_last_review(changes);
  for (const Finding& finding : earlier_.findings) {
    if (news && finding.kind == "review_note") record->notes.push_back(finding);
  }
  if (news && !changes_behaviour(git, *news) &&
      (last_flags_.empty() || sha256_hex(last_flags_) == earlier_.read.flags_sha256)) {
    place_.log().note("the code is as the reviewer last read it");
    record->answered = true;
    record->agent_type = agent_;
    record->summary = earlier_.read.summary;
    flag_answers_[last_flags_] = earlier_.read.flag_answers;
    return {};
  }
  place_.log().note("the checks are done: " + result_of_checks(judged));
  EZ_ASSIGN(const ReviewParts all, review_parts(git, paths_, news ? *news : changes, size));
  const std::string known = known_claims();
  record->rounds = calls_;
  record->unread = all.unread;
  if (!all.unread.empty()) record->reason = "the change is too large to be read whole";
  if (!all.unread.empty() && size == ReviewSize::kSample) {
    record->reason = "it read a sample of " + std::to_string(all.wanted - all.unread.size()) + " of " +
                     std::to_string(all.wanted) + " files";
  }
  Status status;
  for (const ReviewPart& part : all.parts) {
    const SearchBrief brief{all,
                            part,
                            rules_.focus,
                            trials_->run_limit(),
                            size == ReviewSize::kSample && !all.unread.empty(),
                            news.has_value(),
                            known};
    const Result<Value> answer = status.ok() ? ask(changes, search_prompt(place_, brief), kSearchSchema,
                                                   record->answered ? "" : last_flags_)
                                             : status.error();
    if (answer.ok()) {
      take_findings(*answer, changes.work());
      continue;
    }
    status = answer.error();
    for (const std::string& file : part.files) {
      if (std::ranges::count(record->unread, file) == 0) record->unread.push_back(file);
    }
  }
  record->tried = std::ssize(trials_->tried());
  return status;
}

Result<Value> ProbeReview::ask(const WorkChanges& changes, const std::string& prompt, std::string_view schema,
                               const std::string& flags) {
  const auto try_probe = [this](const std::string& script, const Cancellation& cancel) {
    const ProbeTrial trial = trials_->attempt(script, cancel);
    const bool differs = trial.outcome == ProbeOutcome::kPasses && trial.before.output != trial.after.output;
    return "Probe " + std::to_string(trial.number) + ", " + std::string(explanation_of(trial.outcome)) +
           (differs ? ", but its two outputs differ\n" : "\n") + trial.outputs(kMaxTriedOutput);
  };
  ReviewerCall call{item_without_secrets(place_.job()), changes.base(), changes.work(), try_probe,
                    record->cost_microusd};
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
  place_.log().note("review, round " + std::to_string(calls_) + " of " + std::to_string(rules_.rounds));
  const ReviewerAnswer answer = reviewer_.ask(call);
  add_share(shares_, answer.result, "review/" + std::to_string(++transcripts_) + "/" + item.agent_type + "/");
  record->agent_type = item.agent_type;
  record->cost_microusd += answer.cost_microusd;
  if (const Status ended = status_of(answer.result); !ended.ok())
    return Error(ended.error().code(), "the reviewer gave no answer: " + printable(ended.error().message()));
  const Value& said = answer.result.output;
  flag_answers_[flags] = member_at(said, said.find("flags") != nullptr ? "flags" : "approved");
  if (schema == kSearchSchema && said.find("summary") == nullptr && said.find("probes") == nullptr) {
    if (flag_answers_[flags].is_null()) return Error(Code::WrongState, "the reviewer's answer is empty");
    record->reason = "the reviewer judged only the changes to tests";
  }
  return said;
}

void ProbeReview::take_findings(const Value& answer, const std::string& commit) {
  const Git& git = *place_.workspace().git();
  const AskedWords request(place_.item(), AskedWords::Scope::kWithMaterial);
  record->answered = true;
  const std::string summary = clipped(printable(answer.string_or("summary", "")), 2 * kMaxClaimLength);
  if (!contains(record->summary, summary)) record->summary += (record->summary.empty() ? "" : " ") + summary;
  for (const Value& note : list_at(answer, "notes")) {
    if (record->notes.size() < kMaxReviewNotes)
      record->notes.push_back(placed_finding("review_note", note.string_or("text", ""), note, git, commit));
  }
  std::size_t taken = 0;
  record->handed_in += std::ssize(list_at(answer, "probes"));
  for (const Value& probe : list_at(answer, "probes")) {
    std::string script(probe.string_or("script", ""));
    const auto known = std::ranges::find(trials_->tried(), probe.int_or("number", 0), &ProbeTrial::number);
    if (script.empty() && known != trials_->tried().end()) script = known->script;
    const bool has_room = ++taken <= kMaxHandedInProbes && record->findings.size() < kMaxHandedInProbes;
    ProbeTrial trial = has_room && !script.empty() ? trials_->attempt(script, place_.cancel()) : ProbeTrial();
    const bool is_untried = trial.outcome == ProbeOutcome::kUntried,
               is_unmet = trial.outcome == ProbeOutcome::kUnmet;
    if (is_untried) record->reason = "some probes were not tried";
    if (is_untried ? trial.script.empty() || trial.script.size() > kMaxProbeBytes
                   : !is_unmet && trial.outcome != ProbeOutcome::kRegression)
      continue;
    if (std::ranges::any_of(record->findings,
                            [&](const auto& one) { return one.trial.script == trial.script; }))
      continue;
    Finding claim = placed_finding(is_unmet ? "probe_unmet" : "probe_regression",
                                   probe.string_or("claim", ""), probe, git, commit);
    if (claim.text.empty()) claim.text = "a probe fails";
    if (is_untried) {
      if (trial.number == 0) trial.number = kFirstEarlierProbe + std::ssize(record->findings);
      record->findings.push_back({as_unconfirmed(std::move(claim)), std::move(trial)});
    } else if (!is_unmet || request.has(probe.string_or("quote", ""))) {
      place_.log().note("finding: " + claim.text);
      record->findings.push_back({std::move(claim), trial});
    } else if (record->notes.size() < kMaxReviewNotes) {
      claim.kind = "review_note";
      record->notes.push_back(std::move(claim));
    }
  }
}

bool ProbeReview::hand_to_author() {
  const auto is_unanswered = [](const ReproducedProbe& one) { return one.is_left() && one.dispute.empty(); };
  if (!record || !std::exchange(has_news_, false) || hand_overs_ >= rules_.rounds ||
      place_.item().prompt.empty() || std::ranges::none_of(record->findings, is_unanswered))
    return false;
  const std::string folder = place_.ez_dir() + "/review";
  if (!make_folders(folder).ok()) return false;
  for (const ReproducedProbe& finding : record->findings) {
    if (!write_file(folder + "/" + finding.name() + ".sh", runnable_probe(finding) + "\n").ok()) return false;
    ::unlink((place_.ez_dir() + "/out/" + dispute_name(finding)).c_str());  // of an earlier attempt
  }
  if (++hand_overs_ == 1) place_.show({folder, "/ez/review", false});
  record->rounds = std::max<std::int64_t>(record->rounds, hand_overs_);
  return true;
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
      diff_trees(*place_.workspace().git(), std::exchange(probed_, changes.work()), changes.work());
  if (since.ok() && since->empty()) return;
  has_news_ = true;
  constexpr std::string_view kAnswered = " (Its author has read this, and changed the code since.)";
  for (Finding& note : record->notes) {
    if (has_told_notes_ && !note.text.ends_with(kAnswered)) note.text += kAnswered;
  }
  for (ReproducedProbe& finding : record->findings) {
    if (finding.withdrawn) continue;
    const ProbeRun ran = trials_->repeat(finding.trial.script, probed_);
    finding.fixed = ran.status == 0;
    if (!finding.fixed) finding.trial.after = ran;
    place_.log().note("probe " + std::to_string(finding.trial.number) +
                      (finding.fixed ? " passes now" : " still fails"));
  }
  std::erase_if(record->findings,
                [](const ReproducedProbe& one) { return one.fixed && !one.is_confirmed(); });
  if (std::ranges::none_of(record->findings, &ReproducedProbe::fixed)) return;
  const Result<bool> noticed = tests_notice_fix(changes, check);
  record->fix_is_tested = noticed.ok() ? std::optional(*noticed) : std::nullopt;
}

Result<bool> ProbeReview::tests_notice_fix(const WorkChanges& changes, const CheckRun& check) const {
  EZ_ASSIGN(const WorkChanges fix,
            WorkChanges::read(*place_.workspace().git(), paths_, trials_->work(), changes.work()));
  EZ_ASSIGN(const std::string commit, fix.base_with_new_tests());
  if (commit == fix.base()) return false;
  CheckOptions options = limited_by(check.process.duration);
  options.excused = check.excused;
  EZ_ASSIGN(const CheckRun ran, run_clean_check(place_.job(), commit, options));
  return fails_beyond(ran, check);
}

void ProbeReview::ask_again(const WorkChanges& changes, const std::string& flags) {
  std::string disputes;
  for (ReproducedProbe& finding : record->findings) {
    if (hand_overs_ == 0 || !finding.is_open() || !finding.dispute.empty()) continue;
    finding.dispute = dispute_in(place_, finding);
    if (!finding.dispute.empty()) disputes += finding.text(kMaxFindingsText / 2);
  }
  if ((disputes.empty() && flags.empty()) || calls_ >= rules_.rounds) return;
  record->rounds = std::max<std::int64_t>(record->rounds, ++calls_);
  const Result<Value> answer =
      ask(changes, prompts::text("team/prober-again") + "\n" + request_section(place_) + disputes,
          kDisputeSchema, flags);
  if (!answer.ok()) return;
  for (ReproducedProbe& finding : record->findings) {
    if (!finding.dispute.empty() &&
        std::ranges::count(list_at(*answer, "withdrawn"), Value(finding.trial.number)) > 0)
      finding.withdrawn = true;
  }
}

void ProbeReview::store_probes() {
  if (!record || record->findings.empty()) return;
  const TemporaryFolder folder("probes");
  if (folder.path().empty()) return;
  const std::string path = folder.path() + "/text";
  for (ReproducedProbe& finding : record->findings) {
    const ProbeTrial& trial = finding.trial;
    for (const auto& [suffix, text] : {std::pair(".sh", runnable_probe(finding)),
                                       {".before.txt", trial.before.output},
                                       {".after.txt", trial.after.output}}) {
      const Status written = write_file(path, text + "\n");
      const auto stored =
          written.ok() ? store_artifact("review/" + finding.name() + suffix, path, place_.job().artifacts)
                       : written.error();
      if (!stored.ok()) return place_.log().note("the probes were not kept: " + stored.error().message());
      if (stored->name.ends_with(".sh")) finding.sha256 = stored->sha256;
      // Before the reviewer's own files, which may be too many.
      shares_.artifacts.insert(shares_.artifacts.begin(), *stored);
    }
  }
}

}  // namespace ez::agents::checks
