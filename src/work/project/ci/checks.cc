#include "project/ci/checks.h"
#include <algorithm>
#include <filesystem>
#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/shell_word.h"
#include "languages/text.h"

namespace ez::project {
namespace {

using languages::ToolRole;

constexpr std::size_t kMaxChosenChecks = 200;
constexpr std::size_t kMaxSkippedChecks = 30;

// Without these tokens, a check only lacks a cache, a report or a higher rate limit.
bool is_needed_secret(const std::string& variable) {
  static const RE2 kOfTools(
      "(?:GITHUB|GH|TURBO|NX|CODECOV|COVERALLS|CC_TEST|SONAR|DEVELOCITY|GRADLE|NPM|NODE_AUTH|COMPOSER|"
      "KNAPSACK|BUILDKITE|DD)_.*");
  return !RE2::FullMatch(variable, kOfTools);
}

std::string obstacle_of(const TracedCall& call) {
  if (call.role == ToolRole::kNeedsBrowser) return "needs a browser";
  if (call.role == ToolRole::kNeedsDocker) return "needs Docker";
  if (call.role == ToolRole::kNeedsNetwork) return "needs the network";
  if (call.role == ToolRole::kSubset) return "selects some of the tests";
  if (!is_check(call.role)) return "";
  if (call.rewrites && call.role >= ToolRole::kBuild) return "changes the sources";
  return call.has_secret ? "needs a secret" : call.bound ? "needs values that only the CI has" : "";
}

bool prepares(const TracedCall& earlier, const TracedCall& check) {
  if (earlier.bound || earlier.has_secret || check.role == ToolRole::kFormat) return false;
  if (earlier.ecosystem == any_ecosystem())
    return earlier.role == ToolRole::kGenerate && check.role == ToolRole::kTest;
  if (earlier.ecosystem != check.ecosystem)  // a server's tests may read the bundle of its pages
    return earlier.role == ToolRole::kBuild && check.role == ToolRole::kTest;
  return earlier.role == ToolRole::kGenerate ||
         (earlier.role == ToolRole::kCompile && check.role <= ToolRole::kTypes);
}

// What the check lacks of the commands before it.
std::string obstacle_before(const TracedCalls& calls, TracedCalls::const_iterator check) {
  static const RE2 kProvided(R"((?:^| |bin/)(?:Xvfb|redis-server|mysqld\w*|mariadbd|postgres|mailpit)"
                             R"(|localstripe(?:==\S+)?)(?: |$))");
  for (auto earlier = calls.begin(); earlier != check; ++earlier) {
    if (earlier->rewrites && is_check(earlier->role) && prepares(*earlier, *check))
      return "needs a build that changes the sources";
    if (check->role == ToolRole::kTest && earlier->in_background && earlier->role >= ToolRole::kLeftOut &&
        !RE2::PartialMatch(earlier->command, kProvided))
      return "needs a server that the CI starts";
  }
  return "";
}

bool has_role(const TracedCalls& calls, ToolRole role) {
  return std::ranges::count(calls, role, &TracedCall::role) > 0;
}

// "A=b ": what tells a step from an earlier one with the same command.
std::string own_variables(const CiCommand& command) {
  static const RE2 kName(R"([A-Za-z_]\w*)");
  std::string text;
  for (const auto& [name, value] : command.env) {
    if (RE2::FullMatch(name, kName) && !has_unknown_value(value))
      text += name + "=" + pasteable_word(value) + " ";
  }
  return text;
}

TracedCalls calls_of_job(const languages::FileTree& tree, CommandTracer& tracer, const CiJob& job) {
  TracedCalls calls;
  const bool compares = std::ranges::any_of(job.commands, [](const CiCommand& one) {
    static const RE2 kComparison("git diff.*--(?:exit-code|quiet)|git status.*--porcelain");
    return RE2::PartialMatch(one.script, kComparison);
  });
  for (const CiCommand& command : job.commands) {
    if (command.may_fail) continue;
    Value::Map variables(job.env.begin(), job.env.end());
    variables.insert(variables.end(), command.env.begin(), command.env.end());
    for (const std::string& name : command.secrets) variables.emplace_back(name, kCiSecret);
    const bool has_secret = std::ranges::any_of(command.secrets, is_needed_secret);
    for (TracedCall& call :
         tracer.trace(command.script, languages::folder_after("", command.folder), variables)) {
      if (compares && call.role == ToolRole::kRewrite) {
        call.role = ToolRole::kFormat;
        call.identities = {command_from("", call)};
      }
      const bool only_reads = call.role == ToolRole::kLint || call.role == ToolRole::kFormat ||
                              call.role == ToolRole::kTypes || call.role == ToolRole::kGenerate;
      call.has_secret = call.has_secret || (has_secret && !only_reads);
      const auto is_same = [&](const TracedCall& one) {
        return one.folder == call.folder && one.command == call.command;
      };
      if (call.role == ToolRole::kTest && std::ranges::any_of(calls, is_same))
        call.command.insert(0, own_variables(command));
      if (call.folder.empty() || tree.has(call.folder)) {
        calls.push_back(std::move(call));
      } else if (call.role == ToolRole::kTest) {
        calls.push_back({.role = ToolRole::kLeftOut,
                         .ecosystem = call.ecosystem,
                         .folder = call.folder,
                         .command = "",
                         .not_run = call.command,
                         .why_not_run = "runs in a folder that the CI makes"});
      }
    }
  }
  // What else such a job does is a part of the release.
  if (has_role(calls, ToolRole::kPublish))
    std::erase_if(calls, [](const TracedCall& one) {
      return one.role > ToolRole::kFormat && one.role != ToolRole::kCompile &&
             one.role != ToolRole::kGenerate;
    });
  return calls;
}

// A job that starts a browser or containers before its tests.
std::optional<ToolRole> need_of_job(const CiJob& job, const TracedCalls& calls) {
  static const RE2 kBrowser(
      "playwright install|selenium|setup-chrome|setup-firefox|chromedriver|geckodriver");
  std::string text;
  for (const CiService& service : job.services) text += service.image + "\n";
  for (const CiAction& action : job.actions) text += action.name + "\n";
  for (auto call = calls.begin(); call != calls.end() && call->role != ToolRole::kTest; ++call)
    text += call->command + "\n";
  if (RE2::PartialMatch(text, kBrowser) && !has_role(calls, ToolRole::kNeedsBrowser))
    return ToolRole::kNeedsBrowser;
  if (languages::has_match(text, R"(^docker\b.*build\b|^docker/|kind-action)")) return ToolRole::kNeedsDocker;
  return std::nullopt;
}

}  // namespace

std::string command_from(const std::string& folder, const TracedCall& call) {
  if (folder == call.folder) return call.command;
  const std::string way = std::filesystem::path("/" + call.folder).lexically_relative("/" + folder).string();
  return "(cd " + pasteable_word(strip(way, "/")) + " && " + call.command + ")";
}

void ChosenChecks::skip(const TracedCall& call, std::string reason, bool decides) {
  static const RE2 kMark(R"(\$EZ_CI_(?:UNKNOWN|SECRET))"), kLong("^(.{160}).+");
  std::string command = command_from("", call);
  std::ranges::replace(command, '\n', ' ');
  RE2::GlobalReplace(&command, kMark, "…");
  RE2::Replace(&command, kLong, R"(\1…)");
  if (std::ranges::count(not_run, command, &orchestration::SkippedStep::command) > 0) return;
  if (not_run.size() == kMaxSkippedChecks) not_run.push_back({"more commands of the CI", "too many to list"});
  if (not_run.size() < kMaxSkippedChecks) not_run.push_back({command, std::move(reason)});
  not_run.back().decides = not_run.back().decides || decides;
}

void ChosenChecks::add(const TracedCalls& calls) {
  std::set<std::string> known, before_tests;  // the tests of a job run in one tree
  for (const TracedCall& one : taken) known.insert(one.identities.begin(), one.identities.end());
  const auto is_known = [&](const TracedCall& call) {
    return !call.identities.empty() && !call.has_secret && std::ranges::includes(known, call.identities);
  };
  // Of a job that is chosen for a test, all test commands count. Other jobs mostly repeat them on other
  // versions.
  bool is_chosen = false;
  for (auto call = calls.begin(); call != calls.end() && !is_chosen; ++call)
    is_chosen = call->role == ToolRole::kTest && !is_known(*call) && obstacle_of(*call).empty() &&
                obstacle_before(calls, call).empty();
  const auto is_taken = [&](const TracedCall& call) {
    return std::ranges::any_of(taken, [&](const TracedCall& one) {
      return one.folder == call.folder &&
             (one.command == call.command || one.command.ends_with(" && " + call.command));
    });
  };
  for (auto call = calls.begin(); call != calls.end(); ++call) {
    const bool counts = is_chosen && (call->role == ToolRole::kTest || call->role == ToolRole::kNeedsBrowser);
    used.insert(call->ecosystem);
    uses_containers = uses_containers || call->role == ToolRole::kNeedsDocker;
    if (!call->not_run.empty())
      skip({call->role, call->ecosystem, call->folder, call->not_run}, call->why_not_run);
    if (is_known(*call) && (!counts || is_taken(*call))) {
      variants.push_back(*call);
      continue;
    }
    if (const std::string obstacle = obstacle_of(*call); !obstacle.empty()) {
      skip(*call, obstacle, counts);
    } else if (const std::string lack = is_check(call->role) ? obstacle_before(calls, call) : "";
               !lack.empty()) {
      skip(*call, lack, counts);
    } else if (is_check(call->role) && taken.size() == kMaxChosenChecks) {
      skip(*call, "the project has too many steps", counts);
    } else if (is_check(call->role)) {
      std::string before;
      for (auto earlier = calls.begin(); earlier != call; ++earlier) {
        if (!prepares(*earlier, *call)) continue;
        const std::string line = command_from(call->folder, *earlier) + " && ";
        if (call->role == ToolRole::kTest ? before_tests.insert(call->folder + line).second
                                          : !languages::contains(before, line))
          before += line;
      }
      known.insert(call->identities.begin(), call->identities.end());
      taken.emplace_back(*call).command.insert(0, before);
    }
  }
}

ChosenChecks checks_of_ci(const languages::FileTree& tree, const std::vector<CiJob>& jobs) {
  CommandTracer tracer(tree);
  ChosenChecks out;
  std::vector<std::pair<TracedCalls, ToolRole>> demanding;
  TracedCalls unknown;
  for (const CiJob& job : jobs) {
    TracedCalls calls = calls_of_job(tree, tracer, job);
    // In a job with tests, what comes before the first check prepares them.
    const auto first = has_role(calls, ToolRole::kTest)
                           ? std::ranges::find_if(calls, is_check, &TracedCall::role)
                           : calls.begin();
    const bool checks = std::ranges::any_of(calls, is_check, &TracedCall::role);
    std::copy_if(first, calls.end(), std::back_inserter(unknown), [&](const TracedCall& one) {
      return one.role == ToolRole::kUnknown && !one.in_background && !one.command.empty() &&
             (checks || (!one.has_secret && !one.bound));
    });
    if (const auto need = need_of_job(job, calls)) {
      demanding.emplace_back(std::move(calls), *need);
    } else {
      out.add(calls);
    }
  }
  // Where other jobs run tests without these things, the tests of this one are those that need them.
  for (auto& [calls, need] : demanding) {
    for (TracedCall& call : calls) {
      const auto is_plain_test = [&](const TracedCall& one) {
        return one.role == ToolRole::kTest && one.ecosystem == call.ecosystem;
      };
      if (call.role == ToolRole::kTest && std::ranges::any_of(out.taken, is_plain_test)) call.role = need;
    }
    out.add(calls);
  }
  for (const TracedCall& call : unknown) out.skip(call, "runs no tool that ez knows");
  std::set<std::string> tools;
  for (const TracedCall& call : out.taken) tools.insert(call.tools.begin(), call.tools.end());
  for (const TracedCall& call : out.variants) {
    if (!std::ranges::includes(tools, call.tools)) out.skip(call, "a step runs its tool with other options");
  }
  if (tracer.is_exhausted()) out.not_run.push_back({"the rest of the CI", "it is too large to read"});
  return out;
}

}  // namespace ez::project
