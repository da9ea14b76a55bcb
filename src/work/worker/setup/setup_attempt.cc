#include "worker/setup/setup_attempt.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/display_text.h"
#include "base/json.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "config/network_list.h"
#include "orchestration/setup_job.h"
#include "prompts/prompts.h"
#include "sandbox/files.h"
#include "worker/goal/roles.h"
#include "worker/setup/description_trial.h"
#include "worker/setup/proposal.h"
#include "worker/team/voted_attempt.h"
#include "workplace/environment/described.h"

namespace ez::agents {
namespace {

constexpr std::string_view kProposalFile = "environment.yaml";
constexpr std::size_t kMaxTrialText = 12 * 1024;
// The output stays inline. JSON doubles the summary at worst; the others are measured as JSON.
constexpr std::size_t kMaxProposalBytes = 9 * 1024;
constexpr std::size_t kMaxSetupSummary = 1'000;
constexpr std::size_t kMaxSetupList = 2'400;
static_assert(kMaxProposalBytes + 2 * (kMaxSetupSummary + kMaxSetupList + 100) <
              protocol::kMaxInlineOutputBytes);
constexpr std::size_t kMaxSetupLineWidth = 300;

// The project before the agent.
struct SetupStart {
  std::string commit;
  orchestration::Environment description;
  DescriptionTrial trial;
};

std::string problems_text(const DescriptionTrial& trial) {
  std::string out;
  for (const auto& [what, output] : trial.problems) {
    out += "- " + what + "\n";
    if (!strip(output).empty())
      out += "```\n" + shortened(strip(output), kMaxTrialText / trial.problems.size()) + "\n```\n";
  }
  return std::string(strip(out));
}

Value setup_lines(const std::vector<std::string>& lines) {
  Value::List out;
  std::size_t bytes = 0;
  for (const std::string& line : lines) {
    Value shown(clipped(printable(line), kMaxSetupLineWidth));
    bytes += to_json(shown).size() + 1;
    if (bytes > kMaxSetupList) break;
    out.push_back(std::move(shown));
  }
  if (lines.size() > out.size())
    out.emplace_back("and " + std::to_string(lines.size() - out.size()) + " more");
  return out;
}

Value setup_output(const std::string& file, const orchestration::Environment& description,
                   DescriptionTrial trial) {
  for (const auto& [command, reason, decides] : description.not_run)
    trial.gaps.push_back("not run: `" + checks::check_name(command) + "` (" + reason + ")");
  return Value::Map{{"file", file}, {"shown", setup_lines(trial.shown)}, {"gaps", setup_lines(trial.gaps)}};
}

// On no branch.
Result<std::string> commit_with_proposal(const Git& git, const std::string& parent, const std::string& text) {
  const TemporaryFolder folder("proposal");
  if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  const auto run = [&](std::vector<std::string> arguments, const std::string& input) {
    GitCall call;
    call.arguments = std::move(arguments);
    call.index_file = folder.path() + "/index";
    call.input = input;
    return git.text(call);
  };
  EZ_ASSIGN(const std::string blob, run({"hash-object", "-w", "--stdin"}, text));
  EZ_TRY(run({"read-tree", parent}, ""));
  EZ_TRY(run({"update-index", "--index-info"},
             "100644 " + blob + "\t" + std::string(orchestration::kEnvironmentFile) + "\n"));
  EZ_ASSIGN(const std::string tree, run({"write-tree"}, ""));
  return git.text({"commit-tree", tree, "-p", parent, "-m", "a proposed description"});
}

// The person has to see all that they accept.
bool is_shown_as_it_is(std::string text) {
  std::erase(text, '\n');
  std::erase(text, '\t');
  return printable(text) == text && shortened(text, kMaxProposalBytes) == text;
}

class SetupRole final : public AgentRole {
 public:
  SetupRole(std::unique_ptr<Runner> agent, const SetupStart& start)
      : AgentRole(std::move(agent)), start_(start) {}

 private:
  [[nodiscard]] std::vector<std::string_view> result_files() const override { return {kProposalFile}; }

  [[nodiscard]] std::string how_to_fix(const Workplace&) const override {
    return prompts::text("setup/fix", {{"problems", problems_}});
  }

  static Result<std::string> proposal_in(const Workplace& place) {
    const auto text = handed_in(place, kProposalFile);
    if (text.ok() && !text->has_value())
      return Error(Code::CheckRefused, "there is no /ez/out/environment.yaml");
    if (!text.ok() || to_json(Value(**text)).size() > kMaxProposalBytes)
      return Error(Code::CheckRefused, "the file is larger than " + size_text(kMaxProposalBytes));
    if (!is_shown_as_it_is(**text))
      return Error(Code::CheckRefused, "the file has control characters, or is not UTF-8");
    return **text;
  }

  Status take(Workplace& place, RunnerResponse& response) override {
    problems_.clear();
    const Git& git = *place.workspace().git();
    EZ_ASSIGN(const std::string text, proposal_in(place));
    EZ_ASSIGN(const std::string commit, commit_with_proposal(git, start_.commit, text));
    const protocol::WorkItem item = trial_item(place.item(), commit);
    const auto proposed = described_for(item, git);
    if (!proposed.ok()) return Error(Code::CheckRefused, proposed.error().message());
    // Before anything runs: the trial trusts its commit as it would the person's.
    const std::string gain = gain_of_proposal(start_.description, *proposed, place.item().sandbox.hosts);
    if (!gain.empty()) return Error(Code::CheckRefused, gain);

    place.log().note("checking the proposal on a clean checkout");
    place.log().append(text + "\n");
    EZ_ASSIGN(DescriptionTrial trial, try_description(place.job().of(item), git, *proposed));
    const DroppedChecks dropped = dropped_checks(start_.description, *proposed);
    for (const std::string& command : dropped.lost)
      trial.problems.push_back({"`" + command + "` is dropped, and `not_run` does not say why"});
    if (!trial.problems.empty()) {
      problems_ = problems_text(trial);
      return Error(Code::CheckRefused, trial.problems.front().what);
    }
    for (const auto& [old, next] : dropped.replaced)
      trial.shown.insert(trial.shown.begin(),
                         "`" + checks::check_name(next) + "` in place of `" + checks::check_name(old) + "`");
    for (const std::string& command : dropped.unmatched)
      trial.gaps.insert(trial.gaps.begin(), "replaced or dropped: `" + checks::check_name(command) + "`");
    Value output = setup_output(text, *proposed, std::move(trial));
    output.set("summary",
               shortened(response.output ? response.output->string_or("summary", "") : "", kMaxSetupSummary));
    response.output = std::move(output);
    return {};
  }

  const SetupStart& start_;
  std::string problems_;  // of the last proposal
};

Result<SetupStart> try_present_description(const Job& job) {
  SetupStart start;
  EZ_ASSIGN(const Git git, Git::open(job.item.workspace.repository));
  EZ_ASSIGN(start.commit, WorkspaceManager::start_of(git, workspace_of(job.item)));
  const protocol::WorkItem item = trial_item(job.item, start.commit);
  auto described = described_for(item, git);
  if (!described.ok()) {
    start.trial.problems.push_back({"the repository's file is not valid", described.error().message()});
    // What the rules say without it, so that a proposal cannot drop that unnoticed.
    EZ_ASSIGN(const std::string without, commit_with_proposal(git, start.commit, "{}\n"));
    EZ_ASSIGN(start.description, described_for(trial_item(job.item, without), git));
    return start;
  }
  start.description = std::move(*described);
  job.log.note("checking what ez knows of the project, before an agent is paid");
  EZ_ASSIGN(start.trial, try_description(job.of(item), git, start.description));
  for (const auto& problem : start.trial.problems) job.log.note(problem.what);
  return start;
}

std::string setup_brief(const SetupStart& start) {
  std::vector<std::string> ecosystems;
  for (const config::Ecosystem& one : config::ecosystems()) ecosystems.emplace_back(one.name);
  std::string trial =
      start.trial.problems.empty() ? prompts::text("setup/passed") : problems_text(start.trial);
  if (!start.trial.builds) trial += "\n\n" + prompts::text("setup/bare");
  if (!start.trial.guessed_setup.empty())
    trial += "\n\n" + prompts::text("setup/guessed", {{"setup", start.trial.guessed_setup}});
  const std::string description =
      shortened(strip(orchestration::environment_text(start.description)), kMaxProposalBytes);
  return prompts::text(
      "setup/brief", {{"ecosystems", name_list(ecosystems)}, {"description", description}, {"trial", trial}});
}

}  // namespace

protocol::TaskResult run_setup_task(const AttemptRequest& request, std::unique_ptr<Runner> agent) {
  const Job& job = request.job;
  const Result<SetupStart> start = try_present_description(job);
  const bool has_wish = std::ranges::any_of(
      job.item.env, [](const auto& variable) { return variable.first == orchestration::kSetupHasWish; });
  if (!start.ok() || (start->trial.problems.empty() && !has_wish)) {
    protocol::TaskResult result = unfinished_result(job);
    if (start.ok()) result.output = setup_output("", start->description, start->trial);
    conclude(job, start.ok() ? Status() : start.error(), result);
    return result;
  }
  protocol::WorkItem item = job.item;
  item.prompt = std::string(item.prompt) + "\n\n" + setup_brief(*start);
  if (!start->trial.builds) item.environment = "none";
  SetupRole role(std::move(agent), *start);
  return execute_voted(request.of(job.of(item)), role);
}

}  // namespace ez::agents
