// The explorer has its journeys run by a tool. What it says of them counts only as far as ez has seen it.
#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "base/picture.h"
#include "base/value_members.h"
#include "checks/plan/request.h"
#include "orchestration/goal/exploration.h"
#include "prompts/prompts.h"
#include "worker/explore/explore_step.h"
#include "worker/explore/journeys.h"
#include "worker/goal/roles.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

constexpr std::string_view kJourneysFile = "journeys.json";
constexpr std::size_t kMaxJourneysOfCall = 20;
constexpr int kMaxJourneyCalls = 400;
constexpr std::size_t kMaxJourneysAnswer = 40 * 1024;

constexpr std::string_view kJourneysSchema = R"({
  "type": "object", "required": ["journeys"],
  "properties": {
    "helpers": {"type": "string", "description": "Functions for all scripts. Left out: the last ones."},
    "journeys": {"type": "array", "items": {"type": "object", "required": ["name"], "properties": {
      "name": {"type": "string", "description": "What it tries, in one short line."},
      "script": {"type": "string", "description": "Left out: the last one of that name."}}}}}})";

constexpr std::string_view kExplorerSchema = R"({
  "type": "object", "required": ["failures", "gaps"],
  "properties": {
    "failures": {"type": "array", "maxItems": 8, "items": {
      "type": "object", "required": ["journey", "quote", "expected"], "properties": {
        "journey": {"type": "string", "description": "Its name."},
        "quote": {"type": "string", "description": "The words that it contradicts, exactly."},
        "expected": {"type": "string", "minLength": 1, "description": "As a requirement of one sentence."},
        "requirement": {"type": "string", "description": "The id of the nearest requirement."}}}},
    "gaps": {"type": "array", "maxItems": 8, "items": {
      "type": "object", "required": ["quote", "missing"], "properties": {
        "quote": {"type": "string", "description": "The person's words, exactly."},
        "missing": {"type": "string", "minLength": 1, "description": "What no requirement covers."}}}}}})";

Error refused_findings(std::string why) { return Error(Code::CheckRefused, std::move(why)); }

class ExplorerRole final : public AgentRole {
 public:
  ExplorerRole(const Job& job, std::unique_ptr<Runner> agent) : AgentRole(std::move(agent)), job_(job) {}

 private:
  Status begin(Workplace& place) override {
    place_ = &place;
    if (const Status read = read_kept(); !read.ok()) place.log().note(read.error().message());
    return {};
  }

  Status add_tools(ToolBox& box) override {
    const auto call = [this](const Value& input) {
      Result<ToolAnswer> answer = try_journeys(input);
      if (answer.ok()) return std::move(*answer);
      return answer.error().code() == Code::CheckRefused ? tool_error(answer.error().message())
                                                         : tool_failure(answer.error());
    };
    EZ_TRY(box.add("run_journeys", "Starts the product with a fresh database, and runs these in order.",
                   *parse_json(kJourneysSchema), call));
    box.allow_repeat("run_journeys");
    return {};
  }

  [[nodiscard]] std::string how_to_fix(const Workplace&) const override {
    return prompts::text("goal/fix-findings");
  }

  Journey* find(std::string_view name) {
    const auto found = std::ranges::find(journeys_, name, &Journey::name);
    return found == journeys_.end() ? nullptr : &*found;
  }

  // One that is unchanged keeps its result.
  Result<Journey> add(const Value& given) {
    const std::string name(given.string_or("name", ""));
    Journey* known = find(name);
    Journey journey{name, std::string(given.string_or("helpers", helpers_)),
                    std::string(given.string_or("script", ""))};
    if (journey.script.empty() && known != nullptr) journey.script = known->script;
    if (name.empty() || name.size() > goals::kMaxJourneyNameBytes || journey.script.empty())
      return refused_findings("a journey needs a script, and a name of at most 200 bytes");
    if (std::max(journey.script.size(), journey.helpers.size()) > goals::kMaxJourneyBytes)
      return refused_findings("a script, like the helpers, has at most 8,000 bytes: " + name);
    if (known == nullptr && journeys_.size() == goals::kMaxJourneys)
      return refused_findings("no more journeys are taken");
    if (known == nullptr) return journeys_.emplace_back(journey);
    if (known->script != journey.script || known->helpers != journey.helpers) *known = journey;
    return journey;
  }

  Result<std::vector<Journey>> add_all(const Value& input) {
    if (!input.string_or("helpers", "").empty()) helpers_ = input.string_or("helpers", "");
    std::vector<Journey> added;
    for (const Value& given : list_at(input, "journeys")) {
      EZ_ASSIGN(Journey journey, add(given));
      added.push_back(std::move(journey));
    }
    return added;
  }

  // Of the time before a restart, or of an agent without tools.
  Status read_kept() {
    const auto text = handed_in(*place_, kJourneysFile);
    const auto kept = text.ok() ? parse_json(text->value_or("{}")) : text.error();
    if (!kept.ok()) return refused_findings("/ez/out/journeys.json: " + kept.error().message());
    EZ_TRY(add_all(*kept));
    return {};
  }

  [[nodiscard]] Status keep() const {
    Value::List all;
    for (const Journey& one : journeys_)
      all.push_back(Value::Map{{"name", one.name}, {"helpers", one.helpers}, {"script", one.script}});
    return keep_in_session(*place_, kJourneysFile,
                           to_json(Value(Value::Map{{"helpers", helpers_}, {"journeys", std::move(all)}})));
  }

  Result<JourneyRun> run(std::vector<Journey> wanted) {
    EZ_ASSIGN(JourneyRun ran, run_journeys(job_, std::move(wanted), Patience::kTrial));
    for (const Journey& one : ran.journeys) {
      *find(one.name) = one;
      job_.log.note(one.result + ": " + one.name);
      pictured_.insert(pictured_.end(), one.pictures, one.name);
    }
    pictures_.insert(pictures_.end(), ran.pictures.begin(), ran.pictures.end());
    for (std::vector<std::string>* all : {&pictures_, &pictured_}) {
      if (all->size() > kMaxPictures) all->erase(all->begin(), all->end() - kMaxPictures);
    }
    return ran;
  }

  Result<ToolAnswer> try_journeys(const Value& input) {
    const std::size_t count = list_at(input, "journeys").size();
    if (count == 0 || count > kMaxJourneysOfCall) return refused_findings("one call runs 1 to 20 journeys");
    if (calls_ == kMaxJourneyCalls) return refused_findings("no calls are left; hand in what you have found");
    EZ_ASSIGN(std::vector<Journey> wanted, add_all(input));
    EZ_TRY(keep());
    ++calls_;
    EZ_ASSIGN(JourneyRun ran, run(std::move(wanted)));
    ToolAnswer answer{"", false, std::nullopt, std::move(ran.pictures)};
    for (const Journey& one : ran.journeys) {
      const std::size_t room = kMaxJourneysAnswer - std::min(answer.text.size(), kMaxJourneysAnswer - 1'000);
      answer.text += "## " + one.result + ": " + one.name + "\n" +
                     shortened(strip(one.why + "\n" + one.shown), room) + "\n";
    }
    return answer;
  }

  // Why a finding does not count; empty: it may.
  std::string objection_to(const Value& finding, bool is_failure) {
    const std::string_view quote = finding.string_or("quote", ""), name = finding.string_or("journey", "");
    const protocol::GoalWork& asked = *job_.item.goal;
    if (!is_quote_of(asked, quote, is_failure))
      return "these are not the person's words: " + shortened(quote, 200);
    if (!is_failure) return "";
    const Journey* journey = find(name);
    if (journey == nullptr) return "there is no journey " + shortened(name, 200);
    return journey->result == "broken" ? journey->name + " is broken: " + journey->why : "";
  }

  // The agent gets one chance to correct its findings. After that, the sound ones count.
  Result<Value> sound_findings(const Value& said) {
    Value sound = job_.item.goal->judge && said.is_map() ? said : Value();
    std::string objections;
    for (const std::string_view kind : {"failures", "gaps"}) {
      Value::List kept;
      for (const Value& finding : list_at(said, kind)) {
        const std::string objection = objection_to(finding, kind == "failures");
        if (objection.empty()) kept.push_back(finding);
        if (!objection.empty()) objections += (objections.empty() ? "" : "\n") + objection;
      }
      sound.set(kind, std::move(kept));
    }
    if (!objections.empty() && !std::exchange(has_objected_, true)) return refused_findings(objections);
    if (!objections.empty()) job_.log.note("left out: " + objections);
    return sound;
  }

  Result<Value::List> reproduce(const Value::List& claims) {
    Value::List failures;
    for (Value claim : claims) {
      Journey& journey = *find(claim.string_or("journey", ""));
      if (journey.result != "fails" && journey.result != "reproduced") continue;
      EZ_ASSIGN(const Journey again, replay_journey(job_, journey));
      const bool is_same = again.result == "fails" && again.place == journey.place;
      journey.result = is_same ? "reproduced" : "not_reproduced";
      if (!is_same) continue;
      claim.set("helpers", journey.helpers);
      claim.set("script", journey.script);
      claim.set("observed", again.why);
      claim.set("place", again.place);
      failures.push_back(std::move(claim));
    }
    return failures;
  }

  Status take(Workplace&, RunnerResponse& response) override {
    EZ_TRY(read_kept());
    std::vector<Journey> unseen = journeys_;
    std::erase_if(unseen, [](const Journey& one) { return !one.result.empty(); });
    if (!unseen.empty()) EZ_TRY(run(std::move(unseen)));
    const auto has_verdict = [](const Journey& one) {
      return one.result == "holds" || one.result == "fails";
    };
    if (!job_.item.goal->judge && std::ranges::none_of(journeys_, has_verdict))
      return refused_findings("no journey has asserted anything about the product");
    EZ_ASSIGN(const auto written, handed_in(*place_, "output.json"));
    EZ_ASSIGN(Value output, sound_findings(response.output.value_or(parsed_or_null(written.value_or("")))));
    EZ_ASSIGN(Value::List failures, reproduce(list_at(output, "failures")));
    output.set("failures", std::move(failures));
    Value::List tried;
    for (const Journey& one : journeys_)
      tried.push_back(Value::Map{{"name", one.name}, {"result", one.result}});
    output.set("journeys", std::move(tried));
    response.output = std::move(output);
    return {};
  }

  Status give_up(Workplace& place, RunnerResponse& response, const Error&) override {
    has_objected_ = true;
    return take(place, response);
  }

  // For the goal's ending.
  void finish(const RunnerRequest& request, RunnerResponse& response) override {
    AgentRole::finish(request, response);
    if (job_.item.goal->judge && !job_.item.goal->judge->looks) return;
    std::vector<Journey> pictured = journeys_;
    std::erase_if(pictured,
                  [this](const Journey& one) { return std::ranges::count(pictured_, one.name) == 0; });
    store_page_pictures(job_, pictures_, pictured, response.artifacts);
  }

  const Job job_;
  std::vector<std::string> pictures_;  // the newest
  std::vector<std::string> pictured_;  // the name of the journey that took each
  Workplace* place_ = nullptr;
  std::string helpers_;
  std::vector<Journey> journeys_;
  int calls_ = 0;
  bool has_objected_ = false;
};

}  // namespace

std::unique_ptr<Runner> explorer_role(const Job& job, std::unique_ptr<Runner> agent) {
  return std::make_unique<ExplorerRole>(job, std::move(agent));
}

bool is_quote_of(const protocol::GoalWork& asked, std::string_view quote, bool with_requirements) {
  const auto is_in = [&](const std::string& text) {
    protocol::WorkItem words;
    words.prompt = text;
    return checks::AskedWords(words, checks::AskedWords::Scope::kWithMaterial).has(quote);
  };
  return is_in(asked.description) || is_in(asked.changes) || (with_requirements && is_in(asked.requirements));
}

Value explorer_output_schema() { return *parse_json(kExplorerSchema); }

}  // namespace ez::agents
