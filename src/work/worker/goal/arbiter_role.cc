// The arbiter of a disputed check works on the tree of the task that objects. It hands in a ruling and,
// unless it upholds the check, a correction (orchestration/goal/corrections.h).
#include "base/ascii.h"
#include "base/json.h"
#include "base/untrusted.h"
#include "base/value_members.h"
#include "checks/plan/request.h"
#include "checks/reading/tree_edits.h"
#include "orchestration/goal/arbiter_brief.h"
#include "orchestration/goal/briefs.h"
#include "orchestration/goal/disputes.h"
#include "sandbox/files.h"
#include "worker/goal/roles.h"
#include "worker/goal/test_correction.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

constexpr std::size_t kMaxShownFailure = 6 * 1024;
constexpr std::size_t kMaxShownTest = 24 * 1024;
constexpr std::string_view kRulingSchema = R"({
  "type": "object", "required": ["decision", "reason"], "properties": {
    "decision": {"enum": ["upheld", "corrected", "weakens", "unfounded"]},
    "reason": {"type": "string", "minLength": 1}}})";

bool is_of_persons_words(const protocol::GoalWork& goal, std::string_view quote) {
  protocol::WorkItem words;
  words.prompt = goal.description + "\n\n" + goal.changes;
  return checks::AskedWords(words).has(quote);
}

// Its `quote` is the person's, or empty. CHECK_REFUSED.
Result<Value> read_ruling(const Workplace& place) {
  static const JsonSchema kSchema = *JsonSchema::compile(*parse_json(kRulingSchema));
  const std::string name = "/ez/out/" + std::string(goals::kRulingFile);
  EZ_ASSIGN(const auto text, handed_in(place, goals::kRulingFile));
  if (!text) return Error(Code::CheckRefused, "there is no file " + name);
  const Result<Value> ruling = parse_json(*text);
  if (!ruling.ok()) return Error(Code::CheckRefused, name + ": " + ruling.error().message());
  if (const auto wrong = kSchema.check(*ruling); !wrong.empty())
    return Error(Code::CheckRefused, name + ": " + wrong.front());
  if (ruling->string_or("decision", "") == "unfounded" && !place.item().goal->of_explorer)
    return Error(Code::CheckRefused, name + ": only a requirement that an explorer made can be `unfounded`");
  const std::string_view quote = ruling->string_or("quote", "");
  return Value(Value::Map{{"decision", member_at(*ruling, "decision")},
                          {"reason", shortened(ruling->string_or("reason", ""), goals::kMaxObjectionBytes)},
                          {"quote", is_of_persons_words(*place.item().goal, quote) ? quote : ""}});
}

// Null: it has written none, or the same again.
Result<Value> take_script_correction(Workplace& place) {
  const protocol::GoalWork& goal = *place.item().goal;
  const std::string earlier(strip(goal.script));
  EZ_ASSIGN(const auto written, handed_in(place, goals::kCheckFile));
  if (!written || strip(*written) == earlier) return Value();
  EZ_ASSIGN(Value verdict, try_requirement_check(place, *written));
  verdict.set("commit", goal_commit(place));
  verdict.set("check", goal.check);
  const std::string script(verdict.string_or("script", ""));
  const Git& git = *place.workspace().git();
  EZ_ASSIGN(const std::string before, checks::stored_blob(git, earlier + "\n"));
  EZ_ASSIGN(const std::string after, checks::stored_blob(git, std::string(strip(script)) + "\n"));
  EZ_ASSIGN(std::string diff,
            git.text({"diff", "--text", "--no-color", "--no-ext-diff", "--no-textconv", before, after}));
  return Value(Value::Map{{"script", script},
                          {"diff", diff.erase(0, diff.find("@@"))},
                          {"verdicts", Value::Map{{goal.requirement, verdict}}}});
}

class ArbiterRole final : public AgentRole {
 public:
  using AgentRole::AgentRole;

 private:
  Status begin(Workplace& place) override {
    const protocol::GoalWork& goal = *place.item().goal;
    EZ_ASSIGN(trees_, lay_disputed_tests(place));
    goals::Requirement disputed;
    disputed.id = goal.requirement;
    disputed.check = goal.script;
    EZ_ASSIGN(const checks::CheckRun ran,
              run_on_commit(place.job(), trees_.with_work, check_script(disputed), kRequirementCheckTime));
    place.log().append(ran.text);
    seen_ = std::string(trees_.base == place.workspace().start()
                            ? "Your tree has only the merged work."
                            : "Your tree has the unfinished work of the task.") +
            " The check " + (ran.passed() ? "passes" : "fails") + " there, and prints:\n\n" +
            mark_untrusted(shortened(ran.text, kMaxShownFailure), "the check");
    const std::string path(goal.path);
    const auto file = open_beneath(place.workspace().tree(), path);
    if (path.empty() || !file.ok()) return {};
    if (const auto text = read_all(file->get(), kMaxShownTest); text.ok())
      seen_ += "\n\n" + path + " reads:\n\n" + *text;
    return {};
  }

  [[nodiscard]] std::string briefing() const override { return seen_; }

  [[nodiscard]] std::vector<std::string_view> result_files() const override { return {goals::kRulingFile}; }

  [[nodiscard]] std::string how_to_fix(const Workplace&) const override {
    return "Fix that, or uphold the check in /ez/out/" + std::string(goals::kRulingFile) + ".";
  }

  Status take(Workplace& place, RunnerResponse& response) override {
    unjustified_ = {};
    const Result<Value> ruling = read_ruling(place);
    Value output = ruling.ok() ? *ruling : Value();
    if (const auto decision = output.string_or("decision", "");
        decision != "upheld" && decision != "unfounded") {
      EZ_ASSIGN(const Value correction, take_correction(place));
      if (correction.is_null())
        return ruling.ok() ? Error(Code::CheckRefused, "the check is unchanged") : ruling.error();
      output.set("correction", correction);
      unjustified_ = output;
      if (!ruling.ok()) return ruling.error();
      if (output.string_or("decision", "") == "corrected" && output.string_or("quote", "").empty())
        return Error(Code::CheckRefused, "`quote` is no passage of the goal or of the person's changes");
    }
    response.output = std::move(output);
    return {};
  }

  Result<Value> take_correction(Workplace& place) const {
    const bool is_script = place.item().goal->path.empty();
    EZ_ASSIGN(Value correction,
              is_script ? take_script_correction(place) : take_test_correction(place, trees_));
    if (correction.string_or("diff", "").size() > goals::kMaxCorrectionBytes)
      return Error(Code::CheckRefused, "the correction has a diff of over 26 KiB; change only what is wrong");
    return correction;
  }

  // A correction without a sound ruling goes to the person.
  Status give_up(Workplace&, RunnerResponse& response, const Error& refusal) override {
    response.final = unjustified_.is_null();
    if (response.final) return refusal;
    response.output = unjustified_;
    return {};
  }

  DisputedTrees trees_;
  std::string seen_;
  Value unjustified_;
};

}  // namespace

std::unique_ptr<Runner> arbiter_role(std::unique_ptr<Runner> agent) {
  return std::make_unique<ArbiterRole>(std::move(agent));
}

}  // namespace ez::agents
