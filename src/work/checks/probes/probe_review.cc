#include "checks/probes/probe_review.h"

#include <unistd.h>

#include <algorithm>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/json.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/plan/colleagues.h"
#include "checks/plan/request.h"
#include "checks/reading/check_text.h"
#include "checks/run/skeleton_check.h"
#include "checks/trials/asked_changes.h"
#include "orchestration/goal/briefs.h"
#include "orchestration/goal/check_sequence.h"
#include "prompts/prompts.h"
#include "sandbox/files.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxHandedInProbes = 8;  // of one answer; also the findings of a review
constexpr std::size_t kMaxReviewNotes = 5;
constexpr std::size_t kMaxClaimLength = 300;
constexpr std::size_t kMaxDisputeBytes = 1'000;
constexpr std::size_t kMaxRequestBytes = 16 * 1024;
constexpr std::size_t kMaxFindingsText = 8 * 1024;
constexpr std::size_t kMaxTriedOutput = 3 * 1024;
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
std::string whole_probe_script(const Job& job, const Value& probe) {
  const TemporaryFolder folder("probes");
  const auto stored = [&]() -> Result<std::string> {
    const std::string sha256(probe.string_or("sha256", ""));
    if (folder.path().empty() || sha256.empty()) return std::string();
    EZ_TRY(job.artifacts.fetch(sha256, folder.path() + "/script"));
    EZ_ASSIGN(const auto file, open_beneath(folder.path(), "script"));
    return read_all(file.get(), 2 * kMaxProbeBytes);
  }();
  if (stored.ok() && stored->starts_with(kProbeHeader))
    return std::string(strip(std::string_view(*stored).substr(kProbeHeader.size())));
  const std::string_view shown = probe.string_or("script", "");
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
  const auto quoted = [&](const char* title, const std::string& text) {
    return quoted_section(title, shortened(place.job().secrets.masked(text), 2 * kMaxRequestBytes));
  };
  return quoted("The goal; other tasks build what the request below leaves out", description) +
         "\n\n## Your task\n\nReview this part of it.\n" + quoted("The request", own);
}

// Without the shell text that a goal puts around its checks.
std::string bare_checks(const std::string& verify) {
  std::string out;
  for (const auto& check : orchestration::goals::checks_in_sequence(verify))
    out += "bash -ec " + check.word + "\n";
  return out.empty() ? verify : out;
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
      agent_(rules.agents.empty() ? reviewer_.own_type : rules.agents.front()) {}

Status ProbeReview::judge(const WorkChanges& changes, JudgedWork& judged) {
  const std::string flags = flags_section(judged);
  const Value::List& earlier = list_at(place_.item().conversation, "open_probes");
  if (!record && flags.empty() && earlier.empty() && changes.paths(affects_behaviour).empty()) return {};
  const bool outdated = is_outdated(changes);
  if (outdated) record->reason = "its code was changed after the review";
  if (!record || (outdated && calls_ < rules_.rounds)) {
    const std::int64_t spent = record ? record->cost_microusd : 0;
    record.emplace().cost_microusd = spent;
    probed_ = changes.work();
    has_news_ = true;
    trials_.emplace(place_, paths_, changes.base(), probed_, judged.work.process.duration);
    for (std::size_t i = 0; i < std::min(earlier.size(), kMaxHandedInProbes); ++i) run_earlier(earlier[i]);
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
    if (!finding.is_open()) continue;
    judged.flags.push_back(finding.claim);
    details += finding.text(kMaxFindingsText / record->findings.size());
  }
  if (!details.empty()) judged.details.insert(0, std::string(strip(details)) + "\n\n");
  return {};
}

void ProbeReview::run_earlier(const Value& finding) {
  const Value& probe = member_at(finding, "probe");
  const Value& before = member_at(probe, "before");
  const bool is_unmet = finding.string_or("kind", "") == "probe_unmet";
  Finding claim = placed_finding(is_unmet ? "probe_unmet" : "probe_regression", finding.string_or("text", ""),
                                 finding, *place_.workspace().git(), probed_);
  ProbeTrial trial;
  trial.number = kFirstEarlierProbe + std::ssize(record->findings);
  trial.script = whole_probe_script(place_.job(), probe);
  trial.before = {static_cast<int>(before.int_or("status", -1)), std::string(before.string_or("output", ""))};
  trial.after = trials_->repeat(trial.script, probed_);
  if (trial.after.status == 0) return place_.log().note("an earlier probe passes now: " + claim.text);
  place_.log().note("an earlier probe still fails: " + claim.text);
  ++record->handed_in;
  record->findings.push_back({std::move(claim), std::move(trial)});
}

bool ProbeReview::is_outdated(const WorkChanges& changes) const {
  if (!record || !record->answered || !record->findings.empty()) return false;
  const auto since = WorkChanges::read(*place_.workspace().git(), paths_, probed_, changes.work());
  return since.ok() && !since->paths(affects_behaviour).empty();
}

std::string ProbeReview::request_section() const {
  return quoted_section("The request",
                        shortened(place_.job().secrets.masked(request_of(place_.item())), kMaxRequestBytes));
}

std::string ProbeReview::search_prompt(const ReviewParts& all, const ReviewPart& part) const {
  std::string out =
      prompts::text("team/prober", {{"seconds", std::to_string(trials_->run_limit().count() / 1'000)}}) +
      "\n";
  if (!rules_.focus.empty()) out += "\nLook above all at: " + name_list(rules_.focus) + ".\n";
  out += !place_.item().goal ? request_section() : goal_sections(place_);
  const bool is_sample = review_size_of(place_.item()) == ReviewSize::kSample && !all.unread.empty();
  out += quoted_section(
      is_sample ? "A sample of the change; other files were changed in the same way, and need not be read"
      : all.parts.size() == 1 ? "The change"
                              : "Your part of the change; others review the rest",
      part.diff);
  if (!all.others.empty()) out += quoted_section("Also changed", name_list(all.others));
  out += quoted_section("Some uses of the changed names", part.callers);
  const std::string own(without_skeleton_check(place_.item().verify));
  if (is_skeleton_check(place_.item().verify)) {
    out +=
        "\nThis is a product's skeleton. On a clean checkout, ez has seen the lint and test commands of "
        ".ez/environment.yaml pass, and its migrations run and its server start, if it has them. It has "
        "found the same commands in the CI. There is no need to run these again.\n";
    if (own.empty()) return out;
  }
  return out + quoted_section("The check that ez ran",
                              shortened(place_.job().secrets.masked(bare_checks(own)), 600));
}

Status ProbeReview::search(const WorkChanges& changes, const JudgedWork& judged) {
  if (agent_.empty()) return Error(Code::AgentTypeUnknown, "no reviewer is available");
  // What probes show depends on time, which a recording cannot repeat.
  if (place_.item().conversation.bool_or("recorded", false))
    return Error(Code::WrongState, "recorded runs have no reviewer");
  if (calls_++ >= rules_.rounds) return Error(Code::WrongState, "its code was changed too late");
  const ReviewSize size = review_size_of(place_.item());
  EZ_ASSIGN(const ReviewParts all, review_parts(*place_.workspace().git(), paths_, changes, size));
  record->rounds = calls_;
  record->unread = all.unread;
  if (!all.unread.empty()) record->reason = "the change is too large to be read whole";
  if (!all.unread.empty() && size == ReviewSize::kSample) {
    record->reason = "it read a sample of " + std::to_string(all.wanted - all.unread.size()) + " of " +
                     std::to_string(all.wanted) + " files";
  }
  Status status;
  for (const ReviewPart& part : all.parts) {
    const Result<Value> answer = status.ok() ? ask(changes, search_prompt(all, part), kSearchSchema,
                                                   record->answered ? "" : flags_section(judged))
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
  ReviewerCall call{item_without_secrets(place_.job()), changes.work(), try_probe, record->cost_microusd};
  protocol::WorkItem& item = call.item;
  const std::size_t slash = agent_.find('/');
  give_to(item, agent_.substr(0, slash));
  if (slash != std::string::npos) item.agent_model = agent_.substr(slash + 1);
  item.env.emplace_back("EZ_BASE", changes.base());
  item.conversation.set("reviews", true);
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
    const ProbeTrial trial =
        has_room && !script.empty() ? trials_->attempt(script, place_.cancel()) : ProbeTrial();
    if (trial.outcome == ProbeOutcome::kUntried) record->reason = "some probes were not tried";
    const bool is_unmet = trial.outcome == ProbeOutcome::kUnmet;
    if (!is_unmet && trial.outcome != ProbeOutcome::kRegression) continue;
    if (std::ranges::any_of(record->findings,
                            [&](const auto& one) { return one.trial.script == trial.script; }))
      continue;
    Finding claim = placed_finding(is_unmet ? "probe_unmet" : "probe_regression",
                                   probe.string_or("claim", ""), probe, git, commit);
    if (claim.text.empty()) claim.text = "a probe fails";
    if (!is_unmet || request.has(probe.string_or("quote", ""))) {
      place_.log().note("finding: " + claim.text);
      record->findings.push_back({std::move(claim), trial});
    } else if (record->notes.size() < kMaxReviewNotes) {
      claim.kind = "review_note";
      record->notes.push_back(std::move(claim));
    }
  }
}

bool ProbeReview::hand_to_author() {
  const auto is_unanswered = [](const ReproducedProbe& one) { return one.is_open() && one.dispute.empty(); };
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

void ProbeReview::run_again(const WorkChanges& changes, const CheckRun& check) {
  const auto since =
      diff_trees(*place_.workspace().git(), std::exchange(probed_, changes.work()), changes.work());
  if (since.ok() && since->empty()) return;
  has_news_ = true;
  for (ReproducedProbe& finding : record->findings) {
    if (finding.withdrawn) continue;
    const ProbeRun ran = trials_->repeat(finding.trial.script, probed_);
    finding.fixed = ran.status == 0;
    if (!finding.fixed) finding.trial.after = ran;
    place_.log().note("probe " + std::to_string(finding.trial.number) +
                      (finding.fixed ? " passes now" : " still fails"));
  }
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
      ask(changes, prompts::text("team/prober-again") + "\n" + request_section() + disputes, kDisputeSchema,
          flags);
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
