#include "api/job_story.h"

#include <algorithm>

#include "api/job_list.h"
#include "base/ascii.h"
#include "base/json.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/value_members.h"
#include "core/conversation.h"
#include "core/follow_up_seed.h"
#include "core/run_job_facts.h"
#include "core/unread_messages.h"
#include "core/verdict_view.h"
#include "engine/follow_up.h"
#include "engine/found_run.h"
#include "orchestration/job_stops.h"
#include "prompts/prompts.h"
#include "verdict/brief.h"

namespace ez::api {
namespace {

constexpr std::size_t kMaxStoryRounds = 50;
constexpr std::size_t kMaxStoryTextBytes = 16 << 10;
constexpr std::size_t kMaxStoryFindings = 35;  // each has a key on the screen
constexpr std::chrono::seconds kStoryPatience{10};

struct Story {
  std::vector<std::string> requests, summaries;
  Value::List messages, caught;
  std::string last_seed;  // a retry has it again

  static void add_once(std::vector<std::string>& texts, std::string_view text) {
    if (!strip(text).empty() && std::ranges::count(texts, strip(text)) == 0) texts.emplace_back(strip(text));
  }

  void add_message(std::string_view from, std::string_view text) {
    const Value message = Value::Map{{"from", from}, {"text", shortened(text, kMaxStoryTextBytes)}};
    if (!text.empty() && (messages.empty() || messages.back() != message)) messages.push_back(message);
  }

  void add_task(const core::Run& run, const core::Task& task) {
    const std::optional<Template>& prompt = run.definition_of(task).prompt;
    if (!prompt || task.instance != core::kNoInstance) return;
    if (prompt->expressions().empty() && !prompt->pieces().empty())
      add_once(requests, prompt->pieces().front());
    const core::Seed* seed = core::follow_up_seed(run, task);
    const bool only_resolves = seed != nullptr && seed->comment == prompts::text("follow-up/only-resolve");
    if (seed != nullptr && !only_resolves && !parsed_or_null(seed->output).bool_or("goes_on", false) &&
        std::exchange(last_seed, seed->output) != seed->output)
      add_message("person", seed->comment);
    for (const Value& said : core::said_view(task, 0)) {
      const std::string_view kind = said.string_or("kind", "");
      if (kind == "question" || kind == "tell" || kind == "answer")
        add_message(kind == "question" ? "author" : "person", said.string_or("text", ""));
    }
    if (task.attempt == 0) return;
    const std::string& error = task.get().error.message;
    if (task.get().error.code == "AGENT_BLOCKED") {
      add_message("author", error);
    } else if (const std::size_t at = error.find(orchestration::kLastWordsLead); at != error.npos) {
      add_message("author", error.substr(at + orchestration::kLastWordsLead.size()));
    }
    const Value output = parsed_or_null(task.get().output);
    add_message("author", output.string_or("reply", ""));
    const std::string summary(output.string_or("summary", ""));
    if (std::ranges::count(summaries, summary) > 0)
      return;  // a round that only replies keeps the earlier one
    add_once(summaries, only_resolves && !summary.empty() ? "After a conflict: " + summary : summary);
  }

  void add_round(const core::Run& run, bool is_earlier) {
    for (std::uint32_t i = 0; i < run.tasks.size(); ++i) add_task(run, run.tasks[i]);
    if (!is_earlier) return;
    const Value verdict = core::Verdicts(run).of_run();
    std::ranges::copy_if(list_at(verdict, "findings"), std::back_inserter(caught),
                         [](const Value& one) { return one.string_or("kind", "") == "probe_fixed"; });
  }
};

void add_earlier_rounds(const Services& services, const Value& job, const core::Run& run, Value& review) {
  const std::vector<std::string> readable = texts_at(job, "runs");
  std::vector<Cow<core::Run>> earlier;
  for (RunId id = run.resumed_from;
       earlier.size() < kMaxStoryRounds && std::ranges::count(readable, to_text(id)) > 0;
       id = earlier.back()->resumed_from) {
    auto found = engine::wait_for_run(services.engine, id, kStoryPatience);
    if (!found.ok()) break;
    earlier.push_back(std::move(*found));
  }
  Story story;
  if (earlier.size() == kMaxStoryRounds && earlier.back()->resumed_from.valid())
    story.summaries.push_back("(The rounds before " + to_text(earlier.back()->id) + " are not shown.)");
  for (auto round = earlier.rbegin(); round != earlier.rend(); ++round) story.add_round(**round, true);
  story.add_round(run, false);
  review.set("request", shortened(join_texts(story.requests, "\n\n"), kMaxStoryTextBytes));
  review.set("messages", std::move(story.messages));
  if (earlier.empty() && !review.string_or("summary", "").empty()) return;
  review.set("summary", shortened(join_texts(story.summaries, "\n\n"), kMaxStoryTextBytes));
  Value::List findings = list_at(review, "findings");
  for (Value& caught : story.caught) {
    const auto is_same = [&](const Value& one) {
      return member_at(one, "text") == member_at(caught, "text");
    };
    if (std::ranges::none_of(findings, is_same)) findings.push_back(std::move(caught));
  }
  if (const std::size_t most = std::max(kMaxStoryFindings, list_at(review, "findings").size());
      findings.size() > most) {
    review.set("summary", std::string(review.string_or("summary", "")) + "\n\n(Not shown: " +
                              verdict::count_of(static_cast<std::int64_t>(findings.size() - most), "bug") +
                              " that earlier rounds fixed.)");
    findings.resize(most);
  }
  review.set("findings", std::move(findings));
}

std::int64_t new_tests_of(const core::Run& run) {
  std::set<std::string> tests;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Value evidence = parsed_or_null(run.tasks[i].get().evidence);
    if (list_at(evidence, "new_tests").size() >= kMaxListedNames) return 0;  // not all are listed
    for (std::string& test : texts_at(evidence, "new_tests")) tests.insert(std::move(test));
    for (const std::string& test : texts_at(evidence, "tests_not_run")) tests.erase(test);
  }
  return std::ssize(tests);
}

bool needed_no_review(const core::Run& run) {
  bool found = false;
  for (std::uint32_t i = 0; i < run.tasks.size(); ++i) {
    const Value evidence = parsed_or_null(run.tasks[i].get().evidence);
    if (evidence.find("review") != nullptr) return false;
    found = found || evidence.bool_or("needs_no_review", false);
  }
  return found && !run.head.empty();
}

// The verdict keeps them as they were.
void update_findings(const std::vector<std::string>& fixed, Value& review) {
  Value::List findings = list_at(review, "findings");
  // That a project's tests pass before a job is the usual thing.
  std::erase_if(findings, [](const Value& one) { return one.string_or("kind", "") == "check_green_before"; });
  for (Value& finding : findings) {
    const std::string_view key = finding.string_or("key", "");
    if (key.empty() || std::ranges::count(fixed, key) == 0) {
      if (!fixed.empty())
        finding.set("label", "before the fix: " + std::string(finding.string_or("label", "")));
      continue;
    }
    Value::Map members = finding.as_map();
    std::erase_if(members, [](const auto& member) { return member.first == "key"; });
    finding = std::move(members);
    finding.set("kind", "probe_fixed");
    finding.set("severity", "note");
    finding.set("label", "fixed");
  }
  review.set("findings", std::move(findings));
}

// Of the person's own change, it counts what is open now.
std::string heading_of(const Value& review, const Value& job, const verdict::Verdict& said) {
  verdict::FindingTally tally;
  const std::vector<std::string> dismissed = texts_at(review, "dismissed"), fixed = texts_at(job, "fixed");
  for (const verdict::Finding& finding : said.findings) {
    if (!verdict::wants_look(finding) || review.string_or("kind", "") != "review") continue;
    ++(std::ranges::count(dismissed, finding.key) > 0                       ? tally.dismissed
       : std::ranges::count(fixed, finding.key) > 0 && !finding.key.empty() ? tally.fixed
       : verdict::is_bug(finding)                                           ? tally.bugs
                                                                            : tally.others);
  }
  const std::string_view run = review.string_or("run", ""), status = job.string_or("status", "");
  const bool is_newest = job.string_or("run", "") == run;
  const std::string note(job.string_or("note", ""));
  if (!tally.text().empty())
    return is_newest || (status == "applied" && job.string_or("review", "") == run) ? note : tally.text();
  if (is_newest && job.find("question") != nullptr) return "needs your answer";
  if (is_newest && said.outcome == verdict::Outcome::kPending) return note;
  if (is_newest && member_at(job, "apply").string_or("phase", "") == "needs_consent")
    return lower(title_of(said.outcome)) + ", but it changes newer lines of your branch";
  const bool has_news =
      is_newest && (status == "discarded" || status == "working" || job.find("conflicts") != nullptr ||
                    (status == "needs_you" && job.string_or("work", "") == run));
  return verdict::join_present({lower(title_of(said.outcome)), review.bool_or("applied", false) ? "applied"
                                                               : has_news                       ? note
                                                                                                : ""},
                               ", ");
}

}  // namespace

Status add_job_story(Context& context, const Deferred& caller, const core::Run& run, Value& review) {
  Value job;
  if (core::belongs_to_job(run)) {
    EZ_ASSIGN(job, job_with_run(context, caller, run.id));
  }
  if (job.is_map()) {
    review.set("job", job);
    review.set("title", member_at(job, "title"));
    if (engine::is_job(run)) add_earlier_rounds(context.services, job, run, review);
  }
  verdict::Verdict said =
      verdict::verdict_in(review).value_or(verdict::Verdict{verdict::Outcome::kUnchanged});
  // Its verdict says nothing of the review's other findings.
  const bool is_fix = job.string_or("kind", "") == "review" && engine::is_job(run);
  if (is_fix) review.set("title", "fix of one finding");
  review.set("heading", heading_of(review, job, said));
  said.findings.clear();
  for (const Value& finding : list_at(review, "findings"))
    said.findings.push_back(verdict::read_finding(finding));
  if (said.outcome == verdict::Outcome::kFailed || said.outcome == verdict::Outcome::kBlocked) {
    const orchestration::JobFacts facts = core::job_facts(run);
    if (!(facts.reason + facts.question).empty()) said.summary = strip(facts.reason, " .");
  }
  if (job.is_map() && said.summary == "there is no check") said.summary = "no tests were found when it began";
  std::vector<std::string> brief = verdict::brief_of(said, new_tests_of(run));
  const std::vector<std::string> fixed =
      run.definition().job.is_review() ? texts_at(job, "fixed") : std::vector<std::string>();
  if (!fixed.empty() && !brief.empty()) brief[0].insert(0, "Before the fix: ");
  if (job.is_map() && needed_no_review(run))
    brief.emplace_back("No reviewer was asked, since it changes no code.");
  if (job.string_or("kind", "") == "change" && job.string_or("run", "") == to_text(run.id) &&
      run.state == core::RunState::kCancelled)
    brief.emplace_back(std::string(core::unread_messages(run) > 0
                                       ? "The author may not have read your last message. "
                                       : "") +
                       "A reply, or `ez retry " + to_text(run.id) + "`, continues the work and checks it.");
  if (is_fix)
    brief.push_back("`ez review " + std::string(job.string_or("review", "")) + "` shows all findings.");
  if (job.bool_or("tried", false))
    brief.emplace_back("You have tried a draft in your files. An undo takes out what is left of it.");
  if (job.is_map()) update_findings(fixed, review);
  review.set("brief", Value::List(brief.begin(), brief.end()));
  return {};
}

}  // namespace ez::api
