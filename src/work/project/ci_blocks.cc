#include "project/ci_blocks.h"
#include <algorithm>
#include <array>
#include "base/ascii.h"
#include "base/re2_text.h"
#include "languages/python/sessions.h"
#include "languages/text.h"
#include "project/needs/migrations.h"

namespace ez::project {
namespace {

using languages::contains;
using languages::ToolRole;

constexpr std::string_view kFindsNothing =
    R"(\A(?:\w+=|(?:export|local|cd|pushd) )| (?:--if-present|--notest|--?version|-v$))";

// Without these tokens, a check only lacks a cache, a report or a higher rate limit.
bool is_needed_secret(const std::string& variable) {
  static const RE2 kOfTools(
      "(?:GITHUB|GH|TURBO|NX|CODECOV|COVERALLS|CC_TEST|SONAR|DEVELOCITY|GRADLE|NPM|NODE_AUTH|COMPOSER|"
      "KNAPSACK|BUILDKITE|DD)_.*");
  return !RE2::FullMatch(variable, kOfTools);
}

bool goes_online(const TracedCall& call) {
  static const RE2 kOnline(languages::pattern_of_all(&languages::Ecosystem::needs_network) +
                           R"(|\b(?:sudo|apt-get|curl|wget|codecov|[cg]overalls|git clone)\b)");
  return call.role == ToolRole::kLeftOut && RE2::PartialMatch(call.command, kOnline);
}

CiBlock::Use use_of_call(const TracedCall& call) {
  using enum CiBlock::Use;
  if (call.in_background) return kPrepares;
  if (call.role == ToolRole::kTest) return kTests;
  if (call.role <= ToolRole::kFormat) return kInspects;
  if (is_check(call.role)) return kBuilds;
  if (call.role == ToolRole::kUnknown) return kUnknown;
  return call.role == ToolRole::kHarmless ? kNothing : kPrepares;
}

class BlockReader {
 public:
  BlockReader(const languages::FileTree& tree, CommandTracer& tracer, const CiJob& job,
              const CiCommand& command)
      : tree_(tree),
        tracer_(tracer),
        job_(job),
        script_(strip(command.script)),
        out_{&command, languages::folder_after("", command.folder)} {
    take_first_cd();
    Value::Map variables(job.env.begin(), job.env.end());
    variables.insert(variables.end(), command.env.begin(), command.env.end());
    for (const std::string& name : command.secrets) variables.emplace_back(name, kCiSecret);
    calls_ = tracer.trace(script_, out_.folder, variables);
    lines_ = tracer.lines();
    tox_variable_ = Value(variables).string_or("TOXENV", "");
  }

  CiBlock read() {
    const auto kept = languages::shell::without_pipelines(
        script_, [this](std::string_view pipeline) { return is_left_out(pipeline); });
    out_.text = kept.value_or(script_);
    if (!kept) out_.calls = calls_;
    find_use();
    const bool tests = out_.use == CiBlock::Use::kTests;
    if (contains(out_.text, kCiSecret) || ((tests || out_.use == CiBlock::Use::kUnknown) && has_secret())) {
      omit_all("needs a secret", tests);
    } else if (contains(out_.text + out_.source->directory, kCiUnknown)) {
      omit_all("needs values that only the CI has", out_.use > CiBlock::Use::kPrepares);
    } else if (tests && replaces_sources()) {
      omit_all("tests a package that another job builds", true);
    } else if (downloads_ && out_.use < CiBlock::Use::kInspects) {
      if (out_.use == CiBlock::Use::kPrepares) out_.use = CiBlock::Use::kNothing;  // it unpacks a tool
      omit_all("needs the network", true);
    }
    return std::move(out_);
  }

 private:
  // It says which part of the project the block belongs to.
  void take_first_cd() {
    static const RE2 kEnters(R"((?s)cd ([\w./-]+) *(?:&&|\n)\s*(.+))");
    std::string path, rest;
    if (!RE2::FullMatch(script_, kEnters, &path, &rest) || contains(rest, "cd -") ||
        !tree_.has(languages::folder_after(out_.folder, path)))
      return;
    out_.folder = languages::folder_after(out_.folder, path);
    script_ = rest;
  }

  [[nodiscard]] bool has_secret() const {
    return std::ranges::any_of(out_.source->secrets, is_needed_secret);
  }

  // Up to this step, the job removes a folder of the tree and installs a downloaded package in its place.
  [[nodiscard]] bool replaces_sources() const {
    if (std::ranges::count(job_.actions, "actions/download-artifact", &CiAction::name) == 0) return false;
    bool removes = false, installs = false;
    for (const CiCommand& one : job_.commands) {
      const std::string removed = languages::captured(one.script, R"(\brm -\w*r\w* ([\w./-]+))");
      removes = removes || (!removed.empty() && tree_.has(languages::folder_after(
                                                    languages::folder_after("", one.folder), removed)));
      installs = installs || languages::has_match(one.script, R"(\binstall .*\.(?:whl|tar\.gz|tgz|gem)\b)");
      if (&one == out_.source) break;
    }
    return removes && installs;
  }

  template <typename Traced>
  [[nodiscard]] std::vector<Traced> within(const std::vector<Traced>& all, std::string_view pipeline) const {
    const auto begin = static_cast<std::size_t>(pipeline.data() - script_.data());
    const auto first = std::ranges::lower_bound(all, begin, {}, &Traced::origin);
    return {first, std::ranges::lower_bound(first, all.end(), begin + pipeline.size(), {}, &Traced::origin)};
  }

  // A task that cannot be followed, or only to unknown programs, may still be known by its name.
  static ToolRole role_by_name(std::string_view command) {
    ToolLine line = split_tool_line(std::string(command));
    return identify_tool(line).role;
  }

  // kLeftOut: there is no sudo, or it only prepares the machine.
  ToolRole role_under_sudo(std::string_view pipeline) {
    if (!pipeline.starts_with("sudo ")) return ToolRole::kLeftOut;
    const std::string command = languages::captured(pipeline, R"(sudo(?: -\S+)* (.*))");
    const TracedCalls calls = tracer_.trace(command, out_.folder, {});
    if (role_by_name(command) == ToolRole::kTest || has_role(calls, ToolRole::kTest)) return ToolRole::kTest;
    const auto is_own = [](const TracedCall& one) { return one.is_own && one.role == ToolRole::kUnknown; };
    return std::ranges::any_of(calls, is_own) ? ToolRole::kUnknown : ToolRole::kLeftOut;
  }

  // coverage.py takes its limit from its settings too.
  [[nodiscard]] bool serves_coverage_limit(const TracedCall& call) const {
    const std::string action =
        languages::captured(call.command, R"(\bcoverage (combine|report|xml|html|json)\b)");
    if (action.empty()) return false;
    const auto names_limit = [](const CiCommand& one) { return contains(one.script, "--fail-under"); };
    return (action == "combine" && std::ranges::any_of(job_.commands, names_limit)) ||
           std::ranges::any_of(
               std::array{".coveragerc", "pyproject.toml", "setup.cfg", "tox.ini"},
               [&](const char* file) { return tree_.says(call.folder + file, R"(^\s*fail_under\b)"); });
  }

  [[nodiscard]] std::optional<languages::python::ToxRun> tox_run_of(const TracedLine& line) const {
    return languages::python::offline_tox_run(tree_.in(line.folder), line.exported + line.text,
                                              tox_variable_);
  }

  // A tox that names no environments runs those that the person has. The others are named.
  void select_tox_environments(const TracedLine& line, TracedCalls& calls) {
    const std::string need(need_of_line(line.text));
    const auto run = need.empty() ? std::nullopt : tox_run_of(line);
    if (!run || run->is_named) return;
    if (!run->missing.empty() || !tox_variable_.empty()) out_.tox_environments = run->made;
    if (!contains(line.text, " -- ")) calls = tracer_.trace("tox -e " + run->made, line.folder, {});
    const std::string others = "tox -e " + run->missing;
    if (!run->missing.empty()) omit(others, need, tracer_.trace(others, line.folder, {}));
  }

  [[nodiscard]] bool has_own_environment(const TracedLine& line) const {
    const auto run = tox_run_of(line);
    return run && (run->missing.empty() || run->made == out_.tox_environments);
  }

  // It puts a version manager's toolchain on the path. The environment has chosen one already.
  [[nodiscard]] bool selects_toolchain(std::string_view pipeline) const {
    static const RE2 kSelects(
        R"(^(?:dirname|echo) "?\$\((?:nvm|nodenv|pyenv|rbenv|asdf) (?:which|where|prefix)\b)"
        R"([^;&|>\n]*>> *"?\$\{?GITHUB_PATH\b)");
    const auto begin = static_cast<std::size_t>(pipeline.data() - script_.data());
    return RE2::PartialMatch(re2_text(std::string_view(script_).substr(begin)), kSelects);
  }

  bool is_left_out(std::string_view pipeline) {
    if (selects_toolchain(pipeline)) return is_shortened_ = true;
    TracedCalls calls = within(calls_, pipeline);
    const std::vector<TracedLine> lines = within(lines_, pipeline);
    const ToolRole named = lines.empty() ? ToolRole::kHarmless : role_by_name(lines[0].text);
    // A task in which nothing was found may still do anything.
    if (calls.empty() && !lines.empty() && !languages::has_match(pipeline, kFindsNothing))
      calls.push_back({ToolRole::kUnknown, any_ecosystem(), lines[0].folder, lines[0].text});
    if (!lines.empty()) select_tox_environments(lines[0], calls);
    const bool migrates = std::ranges::any_of(lines, is_migration);
    for (TracedCall& call : calls) {
      if (call.role == ToolRole::kSubset || (call.role == ToolRole::kUnknown && named == ToolRole::kTest))
        call.role = ToolRole::kTest;
      if (call.role == ToolRole::kLeftOut && serves_coverage_limit(call)) call.role = ToolRole::kUnknown;
      if (migrates && call.role >= ToolRole::kLeftOut && !goes_online(call))  // a service runs its own
        call.role = job_.services.empty() && !contains(call.command, "psql") ? ToolRole::kGenerate
                                                                             : ToolRole::kLeftOut;
    }
    out_.publishes = out_.publishes || has_role(calls, ToolRole::kPublish);
    static const RE2 kPackages(
        R"((?:^|-m |run |uvx )(?:(?:uv |poetry |pdm )?build|twine check|dotnet pack)(?: |$))");
    if (const ToolRole of_root = role_under_sudo(pipeline); of_root != ToolRole::kLeftOut) {
      out_.omissions.push_back({std::string(pipeline), "needs root", of_root == ToolRole::kTest});
    } else if (named == ToolRole::kLeftOut && RE2::PartialMatch(re2_text(pipeline), kPackages) &&
               is_provided(pipeline, named, calls)) {
      out_.omissions.push_back({std::string(pipeline), "packaging needs the network"});
    } else if (is_provided(pipeline, named, calls)) {
      static const RE2 kDownloads(R"(^(?:curl|wget|git clone) [^|]*$)");
      downloads_ = downloads_ || RE2::PartialMatch(re2_text(pipeline), kDownloads);
    } else if (const std::string reason = obstacle_to(pipeline, calls, lines); !reason.empty()) {
      omit(pipeline, reason, calls);
    } else {
      static const RE2 kPassesOn(R"(GITHUB_(?:ENV|PATH))");
      for (const TracedLine& line : lines) {
        const std::string file =
            languages::folder_after(line.folder, line.text.substr(0, line.text.find(' ')));
        out_.passes_on = out_.passes_on || RE2::PartialMatch(tree_.text(strip(file, "/")), kPassesOn);
      }
      std::ranges::move(calls, std::back_inserter(out_.calls));
      return false;
    }
    return is_shortened_ = true;
  }

  // Whether it only installs, publishes or reports, or starts a server that is a service here.
  static bool is_provided(std::string_view pipeline, ToolRole named, const TracedCalls& calls) {
    static const RE2 kServer(R"((?:^|run |bin/)(?:Xvfb|redis-server|mysqld\w*|mariadbd|postgres|mailpit)"
                             R"(|localstripe(?:==\S+)?)(?: |$)|^docker run.* (?:-d|--detach) )");
    static const RE2 kPrintsOfCi(
        R"(^[\w./ -]+ (?:--version|--notest.*)$|^(?:echo|printf) .*\$EZ_CI_UNKNOWN)");
    if (std::ranges::any_of(calls, [](const TracedCall& one) { return one.role <= ToolRole::kFormat; }))
      return false;
    if (RE2::PartialMatch(re2_text(pipeline), kServer) || RE2::PartialMatch(re2_text(pipeline), kPrintsOfCi))
      return true;
    if (std::ranges::any_of(calls, [](const auto& one) { return one.in_background && !goes_online(one); }))
      return false;
    const bool has_any = has_role(calls, ToolRole::kLeftOut) || has_role(calls, ToolRole::kPublish);
    if (named == ToolRole::kLeftOut &&
        (pipeline.starts_with("make ") || (has_any && contains(pipeline, "|"))))
      return true;
    return has_any && std::ranges::all_of(calls, [](const TracedCall& one) {
             return one.role >= ToolRole::kGenerate && one.role != ToolRole::kUnknown;
           });
  }

  [[nodiscard]] std::string obstacle_to(std::string_view pipeline, const TracedCalls& calls,
                                        const std::vector<TracedLine>& lines) const {
    for (const TracedCall& call : calls) {
      if (call.has_secret) return "needs a secret";
      if (const std::string_view need = need_of(call.role); !need.empty()) return std::string(need);
    }
    for (const TracedLine& line : lines) {
      if (const std::string_view need = need_of_line(line.text); !need.empty() && !has_own_environment(line))
        return std::string(need);
    }
    if (has_role(calls, ToolRole::kPublish)) return "also publishes";
    if (std::ranges::any_of(calls, goes_online)) return "needs the network";
    const bool checks = std::ranges::any_of(calls, is_check, &TracedCall::role);
    return checks && contains(pipeline, kCiUnknown) ? "needs values that only the CI has" : "";
  }

  void omit(std::string_view pipeline, const std::string& reason, const TracedCalls& calls) {
    const bool tests = has_role(calls, ToolRole::kTest) || has_role(calls, ToolRole::kNeedsBrowser);
    out_.omissions.push_back({std::string(pipeline), reason, tests, tests || reason != "needs a secret"});
    std::ranges::copy_if(calls, std::back_inserter(out_.guesses), [this](const TracedCall& one) {
      return one.role <= ToolRole::kFormat && !one.bound && !one.has_secret && !has_secret() &&
             (one.folder.empty() || tree_.has(one.folder));
    });
  }

  void omit_all(const std::string& reason, bool decides) {
    if (out_.use != CiBlock::Use::kNothing)
      out_.omissions.push_back({out_.text, reason, out_.use == CiBlock::Use::kTests, decides});
    out_.use = CiBlock::Use::kNothing;
    out_.calls.clear();
    out_.passes_on = false;
  }

  [[nodiscard]] bool is_output_used() const {
    const std::string use = output_variable(out_.source->id, "");
    return std::ranges::any_of(job_.commands, [&](const CiCommand& one) {
      return contains(one.script + one.directory, use) ||
             std::ranges::any_of(one.env, [&](const auto& pair) { return contains(pair.second, use); });
    });
  }

  void find_use() {
    using enum CiBlock::Use;
    static const RE2 kPassesOn(R"(GITHUB_(?:ENV|PATH))"),
        kWrites(R"(> *["']?(?:[\w.~]|/tmp|\$\{?(?:HOME|RUNNER_TEMP|GITHUB_WORKSPACE)))"
                R"(|\b(?:touch|mkdir|cp|mv|rm|ln|chmod|tee|tar|unzip|sed -i|git config)\b)"),
        kAsserts(R"((?m)(?:^|&& |\| )\s*(?:! )?(?:diff|grep|test|\[\[?) [^|&\n]*$|\bexit [1-9]|-exec )"
                 R"(|git diff.*--(?:exit-code|quiet|check))"),
        kEdits(R"(\b(?:sed -i|rm|git)\b)");
    for (const TracedCall& call : out_.calls) out_.use = std::max(out_.use, use_of_call(call));
    out_.serves = std::ranges::any_of(out_.calls, &TracedCall::in_background);
    out_.passes_on = out_.passes_on || RE2::PartialMatch(out_.text, kPassesOn) || is_output_used();
    if (out_.passes_on || RE2::PartialMatch(out_.text, kWrites)) out_.use = std::max(out_.use, kPrepares);
    if (out_.use <= kPrepares && !out_.passes_on && !out_.publishes &&
        RE2::PartialMatch(out_.text, kAsserts)) {
      const bool compares = languages::has_match(out_.text, R"(\b(?:diff|git status)\b)");
      const bool writes =
          has_role(out_.calls, ToolRole::kRewrite) || has_role(out_.calls, ToolRole::kGenerate);
      if (!is_shortened_ || (compares && writes)) {
        out_.use = kUnknown;
      } else if (compares && out_.omissions.empty()) {
        out_.omissions.push_back({script_, "compares what an installation writes"});
      }
    }
    out_.only_writes = out_.use == kPrepares && !out_.serves && !RE2::PartialMatch(out_.text, kEdits) &&
                       std::ranges::all_of(out_.calls, [](const TracedCall& one) {
                         return one.role == ToolRole::kHarmless || one.command.starts_with("mkdir ") ||
                                one.command.starts_with("touch ");
                       });
  }

  const languages::FileTree& tree_;
  CommandTracer& tracer_;
  const CiJob& job_;
  std::string script_;
  std::string tox_variable_;
  CiBlock out_;
  TracedCalls calls_;
  std::vector<TracedLine> lines_;
  bool is_shortened_ = false;
  bool downloads_ = false;
};

}  // namespace

std::vector<CiBlock> blocks_of(const languages::FileTree& tree, CommandTracer& tracer, const CiJob& job) {
  std::vector<CiBlock> blocks;
  for (const CiCommand& command : job.commands) {
    if (command.may_fail || tracer.is_exhausted()) continue;
    const CiBlock block = BlockReader(tree, tracer, job, command).read();
    if (block.tox_environments.empty() || block.use != CiBlock::Use::kTests ||
        block.text.find_first_of("\n;&") != std::string::npos) {
      blocks.push_back(block);
      continue;
    }
    // As suites of their own, environments that fail on the base too hide no others.
    for (const std::string_view name : languages::words_of(block.tox_environments, ","))
      blocks.emplace_back(block).tox_environments = name;
  }
  return blocks;
}

}  // namespace ez::project
