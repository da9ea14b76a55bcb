// The check of a requirement is taken when it was seen to fail: before the work, or, for a requirement that
// may hold already, without the project's files. It is refused when it leaves the verdict to the implementer.
#include <re2/re2.h>

#include "base/ascii.h"
#include "base/json.h"
#include "base/name_list.h"
#include "base/split.h"
#include "base/value_members.h"
#include "checks/compare/named_tests.h"
#include "expression/expression.h"
#include "languages/shell/ignored_failure.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/briefs.h"
#include "sandbox/sandbox_image.h"
#include "worker/goal/check_reading.h"
#include "worker/goal/roles.h"
#include "workplace/product/product_use.h"

namespace ez::agents {
namespace {

namespace goals = orchestration::goals;

constexpr std::size_t kMaxProbeText = 600;
constexpr std::size_t kMaxListedPathBytes = 128 * 1024 * 1024;
// An image may have no git.
constexpr std::string_view kRemoveFiles =
    "{ git ls-files -z 2> /dev/null || find . -type f -print0; } | xargs -0 rm -rf -- || true\n";
// Takes the place of the product, which is not started for a script that sets its address. It answers every
// request with 501. Without Python and Node.js, nothing listens at the address.
constexpr std::string_view kBlankServer = R"sh(ez_port=$({ (
  python3 -Ic 'import http.server as h
server = h.ThreadingHTTPServer(("127.0.0.1", 0), h.BaseHTTPRequestHandler)
print(server.server_port, flush=True)
server.serve_forever()' ||
  node -e 'const server = require("http").createServer((_, answer) => answer.writeHead(501).end("501"));
server.listen(0, "127.0.0.1", () => console.log(String(server.address().port)))'
) 2> /dev/null & } | head -n 1)
export EZ_PRODUCT_URL=http://127.0.0.1:${ez_port:-0}
)sh";
constexpr std::chrono::seconds kBlankServerTime{30};  // a check may wait for a good answer

Error refused_check(const std::string& why) { return Error(Code::CheckRefused, "the check " + why); }

Status check_script_form(Workplace& place, const std::string& script) {
  if (strip(script).empty()) return refused_check("is empty");
  if (script.size() > goals::kMaxCheckBytes || to_json(Value(script)).size() > goals::kMaxCheckBytes + 2'048)
    return refused_check("has more than 12 KiB");
  if (script.find('\0') != std::string::npos || parse_json(to_json(Value(script)))->as_string() != script)
    return refused_check("is not UTF-8 text");
  if (const std::string line = foreign_interpreter(script); !line.empty())
    return refused_check("is run by the shell, but begins with " + shortened(line, 100) +
                         "; give that interpreter its code in a here-document");
  std::string printed;
  const auto keep = [&](std::string_view bytes) {
    if (printed.size() < kMaxProbeText) printed.append(bytes);
  };
  SandboxSpec spec = place.sandbox_spec();
  spec.argv = {shell_of(spec.image), "-n", "-c", script};
  EZ_ASSIGN(const SandboxOutcome parsed, place.run_command(std::move(spec), std::chrono::minutes(1), keep));
  return parsed.process.succeeded()
             ? Status()
             : refused_check("is no valid script: " + shortened(printed, kMaxProbeText));
}

// Not those of the workspace: what the check's writer has left there is thrown away.
Result<std::vector<std::string>> files_of_goal_commit(const Workplace& place) {
  const Git* git = place.workspace().git();
  if (git == nullptr) return std::vector<std::string>();
  GitCall call;
  call.arguments = {"ls-tree", "-r", "-z", "--name-only", goal_commit(place)};
  call.max_output_bytes = kMaxListedPathBytes;
  EZ_ASSIGN(const std::string listed, git->text(call));
  return split_ended(listed, '\0');
}

// A path that the prepared environment has stays as it is.
Result<bool> passes_with_stubs(const Workplace& place, const std::string& whole,
                               const std::vector<std::string>& paths, std::string_view content) {
  std::string script = "for ez_stub in";
  for (const std::string& path : paths) append_shell_word(script += " ", "./" + path);
  script.append("; do [ ! -e \"$ez_stub\" ] || continue; mkdir -p \"${ez_stub%/*}\"; echo '").append(content);
  script += "' > \"$ez_stub\"; chmod +x \"$ez_stub\"; done\n";
  EZ_ASSIGN(const checks::CheckRun ran, run_on_goal_commit(place, script + whole, true));
  return ran.passed();
}

// The requirements file will have the check's own words.
Result<bool> passes_with_own_text(const Workplace& place, const std::string& script,
                                  const std::string& whole) {
  static const RE2 kSearchesTree(R"(\bgrep\b[^|\n]* (?:-\w*[rR]|--recursive)|\bfind \.)");
  if (!RE2::PartialMatch(script, kSearchesTree)) return false;
  std::string planted = "mkdir -p .ez; printf %s ";
  append_shell_word(planted, script);
  planted.append(" > ").append(goals::kRequirementsPath) += " || true\n";
  EZ_ASSIGN(const checks::CheckRun ran, run_on_goal_commit(place, planted + whole, true));
  return ran.passed();
}

bool asks_product(std::string_view script) {
  const ProductUse use = product_use_of(script);
  return use.address && !use.live;
}

Result<checks::CheckRun> run_without_product(const Workplace& place, const std::string& script) {
  if (!asks_product(script)) return run_on_goal_commit(place, script, true);
  return run_on_commit(place.job(), goal_commit(place), std::string(kBlankServer) + script, kBlankServerTime);
}

// For a check that fails before the work.
Status check_why_it_fails(const Workplace& place, const std::string& script, const std::string& whole,
                          const checks::CheckRun& failed) {
  // The steps of given scenarios are recorded with their task.
  if (place.item().prompt.empty() && !orchestration::scenarios_of_check(script).empty()) return {};
  if (looks_at_nothing(script)) return refused_check("cannot pass: it does not look at the product");
  if (asks_product(script) && failed.process.duration.count() == 0) {  // it never ran: no product started
    EZ_ASSIGN(const checks::CheckRun blank, run_without_product(place, whole));
    if (blank.passed())
      return refused_check(
          "passes with a server that answers every request with an error; look at the status and the "
          "content");
  }
  EZ_ASSIGN(const bool finds_itself, passes_with_own_text(place, script, whole));
  if (finds_itself)
    return refused_check("passes as soon as " + std::string(goals::kRequirementsPath) +
                         " quotes it; leave .ez out of its search");
  EZ_ASSIGN(const std::vector<std::string> files, files_of_goal_commit(place));
  if (const std::string tests = missing_tests(script, failed.text, files); !tests.empty())
    return refused_check("runs " + tests +
                         ", which the repository does not have; put the test into the script");
  const std::vector<std::string> programs = missing_programs(script, files);
  if (programs.empty()) return {};
  EZ_ASSIGN(const bool with_empty, passes_with_stubs(place, whole, programs, ""));
  if (!with_empty) return {};
  // One that only asks for a file passes with this too.
  EZ_ASSIGN(const bool with_failing, passes_with_stubs(place, whole, programs, "exit 1"));
  if (with_failing) return {};
  return refused_check("passes with an empty file as " + name_list(programs) +
                       "; look at what the product does, and put all test code into the script");
}

class CheckWriterRole final : public AgentRole {
 public:
  using AgentRole::AgentRole;

 private:
  [[nodiscard]] std::vector<std::string_view> result_files() const override {
    return {goals::kCheckFile, goals::kUncheckableFile};
  }

  [[nodiscard]] std::string how_to_fix(const Workplace&) const override {
    return "Write /ez/out/" + std::string(goals::kCheckFile) +
           " again. If no script can tell, write why into /ez/out/" + std::string(goals::kUncheckableFile) +
           ".";
  }

  Status take(Workplace& place, RunnerResponse& response) override {
    EZ_ASSIGN(const auto script, handed_in(place, goals::kCheckFile));
    EZ_ASSIGN(const auto reason, handed_in(place, goals::kUncheckableFile));
    if (reason && !strip(*reason).empty()) {
      response.output = Value::Map{{"cannot_be_checked", shortened(strip(*reason), kMaxProbeText)}};
      return {};
    }
    if (!script)
      return refused_check("is missing: there is no file /ez/out/" + std::string(goals::kCheckFile));
    EZ_ASSIGN(response.output, try_requirement_check(place, *script));
    return {};
  }
};

class GivenCheckRole final : public Runner {
 public:
  Status work(const RunnerRequest& request, RunnerResponse& response) override {
    auto output = try_requirement_check(request.place, request.place.item().goal->script);
    response.final = !output.ok() && output.error().code() == Code::CheckRefused;
    if (!output.ok()) return output.error();
    response.output = std::move(*output);
    return {};
  }
};

}  // namespace

Result<Value> try_requirement_check(Workplace& place, const std::string& given) {
  const protocol::GoalWork& asked = *place.item().goal;
  const bool optional = asked.is_optional;
  const std::string script = plain_script(given);
  // An earlier run has seen it fail and then pass, which says more than any probe.
  const bool proven = asked.has_held && !looks_at_nothing(script);
  std::string word;
  append_shell_word(word, script);
  if (!optional) EZ_TRY(check_script_form(place, script));
  const std::string whole = goals::check_script("the check", word);
  EZ_ASSIGN(checks::CheckRun ran, run_on_goal_commit(place, whole, !optional));
  if (ran.process.stopped) return refused_check("does not end: " + ran.process.stopped->message());
  checks::demand_named_tests(ran, asked.test);
  const bool passes = ran.passed();
  place.log().append(ran.text);
  place.log().note(std::string("the check of ") + asked.requirement + (passes ? " passes" : " fails") +
                   " before the work");
  if (passes && !asked.may_hold)
    return refused_check("passes before any work, so it cannot fail or the requirement holds already");
  if (!optional && !proven) {
    if (const std::string line = languages::shell::ignored_failure(script); !line.empty())
      return refused_check(
          "goes on when `" + shortened(line, 200) +
          "` fails, as `set -e` ignores `!` and `&&`; add `|| exit 1`, or write a condition with `if`");
    if (passes) {
      EZ_ASSIGN(ran, run_without_product(place, std::string(kRemoveFiles) + whole));
      if (ran.passed()) return refused_check("cannot fail: it passes even without the project's files");
    } else {
      EZ_TRY(check_why_it_fails(place, script, whole, ran));
    }
  }
  Value output = Value::Map{{"script", script},
                            {"passes", passes},
                            {"seen_to_fail", proven || !ran.passed()},
                            {"printed", shortened(ran.text, kMaxProbeText)}};
  if (proven) output.set("earlier_run", true);
  return output;
}

std::unique_ptr<Runner> check_writer_role(std::unique_ptr<Runner> agent) {
  return std::make_unique<CheckWriterRole>(std::move(agent));
}

std::unique_ptr<Runner> given_check_role() { return std::make_unique<GivenCheckRole>(); }

}  // namespace ez::agents
