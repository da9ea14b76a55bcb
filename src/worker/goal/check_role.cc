// The check of a requirement is taken when it was seen to fail: before the work, or, for a requirement that
// may hold already, without the project's files.
#include <re2/re2.h>

#include "base/ascii.h"
#include "base/json.h"
#include "checks/reading/check_text.h"
#include "expression/expression.h"
#include "orchestration/goal/briefs.h"
#include "sandbox/files.h"
#include "worker/goal/roles.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

constexpr std::size_t kMaxProbeText = 600;
constexpr std::string_view kRemoveFiles = "git ls-files -z | xargs -0 rm -rf --\n";

Error refused_check(const std::string& why) { return Error(Code::CheckRefused, "the check " + why); }

// The agent that does the work would write it, and so its own check.
std::string missing_test_of(const Workplace& place, const std::string& script) {
  static const RE2 kTestFile(
      R"((?:\./)?(?:[\w.-]+/)*(?:test_[\w-]+\.py|[\w-]+[._](?:test|spec)\.\w+|(?:tests?|__tests__)/(?:[\w.-]+/)*[\w-]+\.(?:py|sh|[cm]?js|ts|rb|rs)))");
  for (const std::string_view word : checks::words_of(script, " \t\n;&|\"'():")) {
    const std::string path(word.starts_with("./") ? word.substr(2) : word);
    if (!RE2::FullMatch(path, kTestFile) || script.find(path) != script.rfind(path)) continue;
    // One that the script names twice, or writes to, is its own.
    const std::string_view before = strip(std::string_view(script).substr(0, script.find(path)));
    if (!before.ends_with('>') && !open_beneath(place.workspace().tree(), path).ok()) return path;
  }
  return "";
}

Status check_script_form(Workplace& place, const std::string& script, const std::string& word) {
  if (strip(script).empty()) return refused_check("is empty");
  if (script.size() > goals::kMaxCheckBytes || to_json(Value(script)).size() > goals::kMaxCheckBytes + 2'048)
    return refused_check("has more than 12 KiB");
  if (script.find('\0') != std::string::npos || parse_json(to_json(Value(script)))->as_string() != script)
    return refused_check("is not UTF-8 text");
  if (const std::string path = missing_test_of(place, script); !path.empty())
    return refused_check("runs " + path +
                         ", which the repository does not have; put the test into the script");
  std::string printed;
  const auto keep = [&](std::string_view bytes) { printed.append(bytes.substr(0, kMaxProbeText)); };
  EZ_ASSIGN(const SandboxOutcome parsed,
            place.run_shell("\"${BASH:-sh}\" -n -c " + word, std::chrono::minutes(1), keep));
  return parsed.process.succeeded()
             ? Status()
             : refused_check("is no valid script: " + shortened(printed, kMaxProbeText));
}

// The task's output. Errors: CHECK_REFUSED, and those of running a check.
Result<Value> try_requirement_check(Workplace& place, const std::string& script) {
  const Value& asked = place.item().goal;
  const bool optional = asked.bool_or("optional", false);
  std::string word;
  append_shell_word(word, script);
  if (!optional) EZ_TRY(check_script_form(place, script, word));
  const std::string whole = goals::check_script("the check", word);
  EZ_ASSIGN(checks::CheckRun ran, run_on_goal_commit(place, whole, !optional));
  if (ran.process.stopped) return refused_check("does not end: " + ran.process.stopped->message());
  const bool passes = ran.passed();
  place.log().append(ran.text);
  place.log().note(std::string("the check of ") + std::string(asked.string_or("requirement", "")) +
                   (passes ? " passes" : " fails") + " before the work");
  if (passes && !asked.bool_or("may_hold", false))
    return refused_check("passes before any work, so it cannot fail or the requirement holds already");
  if (passes && !optional) {
    EZ_ASSIGN(ran, run_on_goal_commit(place, std::string(kRemoveFiles) + whole, true));
    if (ran.passed()) return refused_check("cannot fail: it passes even without the project's files");
  }
  return Value(Value::Map{{"script", script},
                          {"passes", passes},
                          {"seen_to_fail", !ran.passed()},
                          {"printed", shortened(ran.text, kMaxProbeText)}});
}

class CheckWriterRole final : public AgentRole {
 public:
  using AgentRole::AgentRole;

 private:
  Status take(Workplace& place, RunnerResponse& response) override {
    EZ_ASSIGN(const auto script, handed_in(place, goals::kCheckFile));
    EZ_ASSIGN(const auto reason, handed_in(place, goals::kUncheckableFile));
    if (reason && !strip(*reason).empty()) {
      response.output = Value::Map{{"cannot_be_checked", shortened(strip(*reason), kMaxProbeText)}};
      return {};
    }
    if (!script) return refused_check("is missing: write /ez/out/" + std::string(goals::kCheckFile));
    EZ_ASSIGN(response.output, try_requirement_check(place, *script));
    return {};
  }
};

class GivenCheckRole final : public Runner {
 public:
  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    auto output =
        try_requirement_check(request.place, std::string(request.place.item().goal.string_or("script", "")));
    response.final = !output.ok() && output.error().code() == Code::CheckRefused;
    if (!output.ok()) return output.error();
    response.output = std::move(*output);
    return {};
  }
};

}  // namespace

std::unique_ptr<Runner> check_writer_role(std::unique_ptr<Runner> agent) {
  return std::make_unique<CheckWriterRole>(std::move(agent));
}

std::unique_ptr<Runner> given_check_role() { return std::make_unique<GivenCheckRole>(); }

}  // namespace ez::agents
