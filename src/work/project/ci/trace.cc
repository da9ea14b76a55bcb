#include "project/ci/trace.h"
#include <algorithm>
#include "base/ascii.h"
#include "base/json.h"
#include "base/re2_text.h"
#include "base/split.h"
#include "languages/text.h"
#include "project/ci/jobs.h"

namespace ez::project {
namespace {

using languages::command_words;
using languages::contains;
using languages::Ecosystem;
using languages::Expansion;
using languages::is_listed;
using languages::ToolRole;
using ShellCommand = languages::shell::Command;

constexpr std::size_t kMaxTracedDepth = 12;
constexpr std::size_t kMaxTracedCommands = 20'000;
constexpr std::size_t kMaxTracedBytes = 2 << 20;
constexpr std::size_t kMaxTracedLine = 4096;
constexpr std::size_t kCommandsOfTask = 4;  // what reading a task runner's file counts as

std::string filled_line(const ShellCommand& command, const Value& variables) {
  std::vector<std::string> words;
  for (const auto* list : {&command.assignments, &command.words}) {
    for (const languages::shell::Word& word : *list) {
      const std::string filled =
          languages::fill_variables(is_listed(R"("$@" "${@}")", word.source) ? "$@" : word.source, variables);
      std::ranges::move(command_words(filled), std::back_inserter(words));
    }
  }
  return join_texts(words, " ");
}

bool is_building(ToolRole role) {
  return role == ToolRole::kBuild || role == ToolRole::kCompile || role == ToolRole::kGenerate;
}

// Gives a task the role of its calls. False: they take its place.
bool stands_for(TracedCall& task, const TracedCalls& calls, const Expansion& expansion) {
  const auto any = [&](auto test) { return std::ranges::any_of(calls, test); };
  const auto has = [&](ToolRole role) {
    return any([&](const TracedCall& one) { return one.role == role; });
  };
  if (expansion.replaces || calls.empty() || has(ToolRole::kLeftOut) || has(ToolRole::kPublish) || task.bound)
    return false;
  const TracedCall& main = *std::ranges::min_element(calls, {}, &TracedCall::role);
  const auto cannot_run = [](const TracedCall& one) {
    return !is_check(one.role) && one.role < ToolRole::kGenerate;
  };
  if (is_check(main.role) && any(cannot_run)) return false;
  const bool is_opaque =
      has(ToolRole::kUnknown) || any([](const TracedCall& one) { return one.bound && is_check(one.role); });
  task.role = main.role;
  task.rewrites = has(ToolRole::kRewrite) || any([](const TracedCall& one) { return one.rewrites; });
  if (expansion.is_test && has(ToolRole::kUnknown) && !has(ToolRole::kTest) && !any(cannot_run)) {
    task.role = ToolRole::kTest;
    task.identities = {task.folder + " test"};
    return true;
  }
  if (main.ecosystem != any_ecosystem()) task.ecosystem = main.ecosystem;
  if (!is_check(main.role)) {
    task.in_background = any([](const TracedCall& one) { return one.in_background; });
    if (!cannot_run(main) && is_opaque && main.ecosystem == any_ecosystem()) task.role = ToolRole::kUnknown;
    return !expansion.is_rare || task.role != ToolRole::kGenerate;
  }
  bool ends_unknown = false;
  for (const TracedCall& one : calls) {
    if (one.role == ToolRole::kUnknown || is_check(one.role)) ends_unknown = !is_check(one.role);
    if (!is_check(one.role)) continue;
    const bool is_other_kind = one.role != main.role &&
                               (main.role != ToolRole::kTest || !is_building(one.role)) &&
                               one.role != ToolRole::kCompile;
    const bool is_elsewhere =
        one.ecosystem != main.ecosystem || (one.folder != task.folder && !expansion.workspace);
    if (!main.bound && !one.bound &&
        (is_elsewhere || (!is_opaque && (one.changed || (is_other_kind && !expansion.workspace)))))
      return false;
    task.identities.insert(one.identities.begin(), one.identities.end());
    task.tools.insert(one.tools.begin(), one.tools.end());
  }
  if (main.role != ToolRole::kTest && has(ToolRole::kBuild)) task.role = ToolRole::kBuild;
  if (task.role > ToolRole::kTypes && calls[0].role == ToolRole::kCompile && is_opaque &&
      !has(ToolRole::kBuild))
    task.role = ToolRole::kCompile;
  if (is_building(task.role) && !expansion.is_rare) return true;
  // An unknown command before a check may prepare it; one after the last check may do anything.
  if (ends_unknown && !expansion.is_test && !expansion.workspace) return false;
  return is_opaque || (!expansion.is_rare && !has(ToolRole::kRewrite));
}

}  // namespace

TracedCalls CommandTracer::trace(const std::string& script, const std::string& folder,
                                 const Value& variables) {
  Shell shell{folder, variables};
  for (const char* name : {"GITHUB_WORKSPACE", "CI_PROJECT_DIR"})
    shell.variables.set(name, languages::kTopInSandbox);
  const auto [known, is_new] = traced_.try_emplace(folder + "\n" + to_json(variables) + script);
  auto& [calls, seen] = known->second;
  lines_ = seen;
  script_ = script;
  origin_ = 0;
  if (is_new) read_script(script, shell, calls);
  seen = lines_;
  return calls;
}

bool CommandTracer::is_exhausted() const {
  return commands_ > kMaxTracedCommands || bytes_ > kMaxTracedBytes;
}

void CommandTracer::read_script(const std::string& script, Shell shell, TracedCalls& out) {
  bytes_ += script.size();
  const bool is_cut = is_exhausted() || open_.size() > kMaxTracedDepth;
  if (const auto block = is_cut ? std::nullopt : languages::shell::parse_script(script))
    return read_block(*block, shell, out);
  out.push_back({ToolRole::kUnknown, any_ecosystem(), shell.folder, ""});
}

void CommandTracer::read_block(const languages::shell::Block& block, Shell& shell, TracedCalls& out) {
  for (const languages::shell::List& list : block) {
    const std::size_t first = out.size();
    for (const languages::shell::Pipeline& pipeline : list.pipelines) read_pipeline(pipeline, shell, out);
    const bool is_ignored = !list.pipelines.empty() && list.pipelines.back().after_failure &&
                            is_listed("true : echo", list.pipelines.back().commands[0].program());
    for (std::size_t i = first; i < out.size(); ++i) {
      if (is_ignored && out[i].role != ToolRole::kPublish &&
          (out[i].role != ToolRole::kLeftOut || !open_.empty()))
        out[i].role = ToolRole::kHarmless;
      out[i].in_background = out[i].in_background || list.in_background;
    }
  }
}

void CommandTracer::read_pipeline(const languages::shell::Pipeline& pipeline, Shell& shell,
                                  TracedCalls& out) {
  std::string input;
  for (const ShellCommand& command : pipeline.commands) {
    if (command.kind != ShellCommand::Kind::kSimple) {
      read_compound(command, shell, out);
      continue;
    }
    if (open_.empty() && !command.source.empty())
      origin_ = static_cast<std::size_t>(command.source.data() - script_.data());
    const std::string text = filled_line(command, shell.variables);
    if (++commands_ > kMaxTracedCommands || text.size() > kMaxTracedLine) {
      out.push_back({ToolRole::kUnknown, any_ecosystem(), shell.folder, ""});
      out.back().origin = origin_;
      return;
    }
    const bool is_builtin = changes_shell(text, shell);
    TracedCalls calls;
    if (!is_builtin || contains(text, "$(")) read_line(text, input, shell, calls);
    for (TracedCall& call : calls) {
      call.origin = origin_;
      if (call.role == ToolRole::kUnknown && shell.functions.contains(std::string(command.program())))
        call.command.clear();  // it is no program that could be named
      if (!is_builtin || call.role == ToolRole::kFormat) out.push_back(std::move(call));
    }
    input += text + " | ";
  }
}

void CommandTracer::read_compound(const ShellCommand& command, Shell& shell, TracedCalls& out) {
  using enum ShellCommand::Kind;
  if (command.kind == kFunction && !command.words.empty()) shell.functions.emplace(command.words[0].text);
  Shell inner = shell;
  inner.bound = shell.bound || command.kind == kFunction;
  for (const languages::shell::Block& block : command.blocks) {
    if (command.kind == kIf || command.kind == kCase) inner = shell;
    read_block(block, command.kind == kGroup ? shell : inner, out);
  }
}

void CommandTracer::assign(const std::string& word, bool exports, Shell& shell) {
  const std::string name = word.substr(0, word.find('='));
  if (name == word || name == "PATH") return;
  const bool is_known = !has_unknown_value(word) && word.find_first_of("(`") == std::string::npos;
  shell.variables.set(name, is_known ? languages::without_quotes(word.substr(name.size() + 1))
                                     : std::string(contains(word, kCiSecret) ? kCiSecret : kCiUnknown));
  if (exports && (is_known || contains(word, kCiSecret))) shell.exported[name] = word;
}

bool CommandTracer::changes_shell(const std::string& text, Shell& shell) const {
  static const RE2 kAssignment(R"(^\w+\+?=)");
  const languages::Invocation call{tree_, shell.folder, command_words(text)};
  const std::string program = call.word(0), target = call.word(1);
  if (program == "popd" || (program == "cd" && target == "-")) {
    std::swap(shell.folder, shell.previous_folder);
  } else if (is_listed("cd pushd", program)) {
    shell.previous_folder = shell.folder;
    if (contains(target, "$")) shell.bound = true;
    if (!contains(target, "$")) shell.folder = languages::folder_after(shell.folder, target);
  } else if (is_listed("export local readonly declare", program) ||
             std::ranges::all_of(
                 call.words, [](const std::string& word) { return RE2::PartialMatch(word, kAssignment); })) {
    for (const std::string& word : call.words) assign(word, program == "export", shell);
  } else {
    return false;
  }
  return true;
}

std::optional<Expansion> CommandTracer::script_file(const ToolLine& line, Shell& shell) const {
  static const RE2 kShebang(R"(^#!.*\b(?:ba|da|z)?sh\b)"), kTop(R"(\$\(git rev-parse --show-toplevel\))");
  static const RE2 kOwnFolder(
      R"re(\$\( ?dirname (?:-- )?"?\$\{?(?:0|BASH_SOURCE(?:\[0\])?)\}?"? ?\)|\$\{0%/\*\})re");
  static const RE2 kEntered(R"re(\$\( ?cd (?:-- )?"?([\w./-]+)"?([\w./-]*)[^()]*pwd[^()]*\))re");
  languages::Invocation call{tree_, shell.folder, command_words(line.tool)};
  const bool by_shell = is_listed("sh bash", call.word(0));
  if (by_shell && call.take_flag("-c -ec -lc")) return Expansion{{{call.word(1), shell.folder}}, true};
  if (by_shell) call.take_flag("-e -x -ex -eu -eux");
  const std::string path(
      strip(languages::folder_after(shell.folder, by_shell ? call.word(1) : line.path), "/"));
  if (!by_shell && !contains(line.path, "/")) return std::nullopt;
  std::string text = tree_.text(path);
  if (text.empty() || !(by_shell || path.ends_with(".sh") || RE2::PartialMatch(text, kShebang)))
    return std::nullopt;
  const std::string top(languages::kTopInSandbox);
  if (!contains(path, "\\"))
    RE2::GlobalReplace(&text, kOwnFolder, top + "/" + languages::folder_after(path + "/", "..") + ".");
  RE2::GlobalReplace(&text, kTop, top);
  RE2::GlobalReplace(&text, kEntered, R"(\1\2)");
  const std::size_t first = by_shell ? 2 : 1;
  for (const char* all : {"@", "*"}) shell.variables.set(all, call.rest(first));
  for (std::size_t i = 0; i < 3; ++i) shell.variables.set(std::to_string(i + 1), call.word(first + i));
  return Expansion{{{text, shell.folder}}};
}

std::string CommandTracer::runnable(const TracedCall& call, const ToolLine& line, const Shell& shell) const {
  std::string variables, command = line.launchers + line.tool;
  if (command.starts_with('!')) return command;
  for (const auto& one : shell.exported) variables += one.second + " ";
  const auto with_packages = call.ecosystem->commands.with_packages;
  const bool finds_them = call.folder.empty() && is_listed("make just task sh bash", line.path);
  if (with_packages != nullptr && !finds_them) command = with_packages(tree_, call.folder, command);
  return variables + command;
}

void CommandTracer::read_line(const std::string& text, const std::string& input, const Shell& shell,
                              TracedCalls& out) {
  static const RE2 kOtherFolder(
      R"(^(uv|poetry|go)((?: run)?(?: --[\w-]+)*?) (?:--directory|-C)[ =](\S+)( .*))");
  lines_.push_back({text, shell.folder, "", open_.size(), origin_});
  for (const auto& one : shell.exported) {
    if (lines_.back().exported.size() < kMaxTracedLine) lines_.back().exported += one.second + " ";
  }
  Shell inner = shell;
  std::string program, before, place, after;
  const bool moves = RE2::FullMatch(text, kOtherFolder, &program, &before, &place, &after);
  if (moves) inner.folder = languages::folder_after(shell.folder, languages::without_quotes(place));
  ToolLine line = split_tool_line(moves ? program + before + after : text);
  const languages::Invocation invocation{tree_, inner.folder, command_words(line.tool)};
  const std::string key = inner.folder + " " + line.path + " " + line.tool;
  if (invocation.words.empty() || std::ranges::count(open_, key) > 0) return;
  for (const std::string& word : command_words(line.variables)) assign(word, true, inner);

  TracedCall call{ToolRole::kUnknown, any_ecosystem(), inner.folder, ""};
  call.has_secret = contains(text, kCiSecret);
  std::optional<Expansion> expansion;
  for (const Ecosystem& ecosystem : languages::all_ecosystems()) {
    for (const languages::TaskRunner& runner : ecosystem.commands.runners) {
      if (expansion || !is_listed(runner.programs, invocation.word(0))) continue;
      expansion = runner.expand(invocation);
      call.ecosystem = &ecosystem;
    }
  }
  if (!expansion) {
    const KnownTool tool = identify_tool(line);
    call.role = uses_system_browser(tool, line, tree_, inner.folder) ? ToolRole::kTest : tool.role;
    call.ecosystem = tool.ecosystem;
    if (call.role == ToolRole::kUnknown) expansion = script_file(line, inner);
  }
  call.bound = inner.bound || has_unknown_value(input + line.launchers + line.tool);
  call.changed = line.changed;
  call.is_own = expansion || line.changed || line.launchers.starts_with("npx") ||
                tree_.has(strip(languages::folder_after(inner.folder, line.path), "/")) ||
                tree_.has(inner.folder + invocation.word(1));
  if (expansion) {
    TracedCalls calls;
    commands_ += kCommandsOfTask;
    open_.push_back(key);
    for (const languages::TaskScript& script : expansion->scripts) {
      inner.folder = script.folder;
      read_script(script.text, inner, calls);
    }
    open_.pop_back();
    if (!stands_for(call, calls, *expansion)) {
      for (TracedCall& one : calls) {
        one.has_secret = one.has_secret || call.has_secret;
        one.changed = one.changed || expansion->replaces || line.changed;
        out.push_back(std::move(one));
      }
      return;
    }
  } else if (is_check(call.role)) {
    call.tools = {call.folder + " " + line.tool};
    call.identities = {
        std::to_string(static_cast<int>(call.role)) +
        tool_identity(tree_, call.folder, call.role == ToolRole::kBuild ? invocation.word(0) : line.tool)};
  }
  call.command = (line.tool.starts_with('!') ? "" : input) + runnable(call, line, inner);
  call.has_secret = call.has_secret || contains(call.command, kCiSecret);
  out.push_back(std::move(call));
}

}  // namespace ez::project
