#include "cli/commands/mcp_install.h"

#include <unistd.h>

#include <functional>

#include "cli/mcp_install/hook_setup.h"
#include "cli/prompt.h"
#include "cli/text.h"

namespace ez::cli {
namespace mcp_install {
namespace {

std::string_view action_of(const FileChange& file) {
  if (!file.changes()) return "keep";
  if (!file.before) return "create";
  return file.after ? "change" : "remove";
}

std::string setup_text(const Setup& setup) {
  std::string out;
  for (const FileChange* file : {&setup.settings, &setup.skill, &setup.receipt}) {
    if (!file->changes() && file->details.empty()) continue;
    out += padded(action_of(*file), 7) + printable(file->path) + "\n";
    for (const std::string& line : file->details) out += "  " + printable(line) + "\n";
  }
  return out;
}

Value setup_json(const Setup& setup, bool changed) {
  Value::List files;
  for (const FileChange* file : {&setup.settings, &setup.skill, &setup.receipt}) {
    if (file->path.empty()) continue;
    files.emplace_back(Value::Map{{"path", file->path},
                                  {"action", action_of(*file)},
                                  {"details", Value::List(file->details.begin(), file->details.end())}});
  }
  return Value::Map{{"changed", changed}, {"files", std::move(files)}};
}

Result<int> show_and_apply(Session& session, const Arguments& arguments,
                           const std::function<Result<Setup>()>& plan, const std::string& done,
                           const std::string& nothing_to_do) {
  EZ_ASSIGN(Setup setup, plan());
  if (!arguments.has("json")) session.out << setup_text(setup) << std::flush;
  if (!setup.changes()) return session.print_answer(arguments, setup_json(setup, false), nothing_to_do);
  if (arguments.has("dry-run"))
    return session.print_answer(arguments, setup_json(setup, false), "Nothing was changed (--dry-run).\n");
  if (::isatty(STDIN_FILENO) == 1 && !arguments.has("yes") && !arguments.has("json")) {
    if (!prompt_yes(session.err, "Make these changes?")) {
      session.out << "Nothing was changed.\n";
      return kExitNegative;
    }
    EZ_ASSIGN(setup, plan());  // a running host may have written its settings meanwhile
  }
  // The receipt is the first to come and the last to go, so that an interrupted command can be undone.
  std::vector<FileChange> files{setup.skill, setup.settings};
  files.insert(setup.receipt.after ? files.begin() : files.end(), setup.receipt);
  EZ_TRY(apply_changes(files));
  remove_empty_folders_above(setup.skill.path, setup.folders_to_remove);
  return session.print_answer(arguments, setup_json(setup, true), done);
}

Result<int> install_into_host(Session& session, const Arguments& arguments) {
  const std::string name = arguments.text("PROGRAM");
  EZ_ASSIGN(const Host host, find_host(name));
  EZ_ASSIGN(const Launch launch, launch_for(host, arguments));
  return show_and_apply(
      session, arguments, [&] { return plan_install(host, launch); },
      "Installed. Start " + host.title +
          " in a repository and say: \"Have ez fix the failing test.\"\n`ez mcp uninstall " + name +
          "` undoes this.\n",
      "ez is already installed in " + host.title + "; nothing was changed.\n");
}

Result<int> uninstall_from_host(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const Host host, find_host(arguments.text("PROGRAM")));
  return show_and_apply(
      session, arguments, [&] { return plan_uninstall(host); },
      "Uninstalled. Restart " + host.title + " if it is running.\n",
      "ez is not installed in " + host.title + "; nothing was changed.\n");
}

Result<int> install_hook(Session& session, const Arguments& arguments) {
  if (!hook_run_command().run) return needs_linux("the stop hook");
  EZ_ASSIGN(const Host host, find_hook_host(arguments.text("PROGRAM")));
  EZ_ASSIGN(const Launch launch, launch_for(host, arguments));
  return show_and_apply(
      session, arguments, [&] { return plan_hook_install(host, launch); },
      "Installed. In new sessions of " + host.title +
          ", ez reviews each turn that changes files.\n`ez hook uninstall claude` undoes this.\n",
      "The hook is already installed; nothing was changed.\n");
}

Result<int> uninstall_hook(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const Host host, find_hook_host(arguments.text("PROGRAM")));
  return show_and_apply(
      session, arguments, [&] { return plan_hook_uninstall(host); },
      "Uninstalled. Restart " + host.title + " if it is running.\n",
      "The hook is not installed; nothing was changed.\n");
}

}  // namespace
}  // namespace mcp_install

std::vector<Command> mcp_install_commands() {
  const std::vector<OptionSpec> options{{"--dry-run", "", "show the changes, make none"},
                                        {"-y,--yes", "", "do not ask at a terminal"},
                                        {"--json", "", "as JSON, without asking"}};
  std::vector<OptionSpec> install_options{
      {"--budget", "USD", "the most that one run may spend, as for `ez mcp serve`"},
      {"--agent", "TYPE", "the agent that does the work, as for `ez mcp serve`"}};
  install_options.insert(install_options.end(), options.begin(), options.end());
  std::vector<OptionSpec> hook_options{kHookBudgetOption, kHookAgentOption};
  hook_options.insert(hook_options.end(), options.begin(), options.end());
  const std::vector<OperandSpec> hook_operands{{"PROGRAM", "claude"}};
  const std::vector<OperandSpec> operands{{"PROGRAM", mcp_install::kHostNames}};
  return {{"mcp install", "Add ez to your agent or editor, as an MCP server and a skill",
           "  ez mcp install claude\n  ez mcp install codex --dry-run\n", install_options, operands, true,
           mcp_install::install_into_host},
          {"mcp uninstall", "Remove ez from your agent or editor", "  ez mcp uninstall claude\n", options,
           operands, false, mcp_install::uninstall_from_host},
          {"hook install", "Have ez review what your own agent changed, before it stops",
           "  ez hook install claude\n  ez hook install claude --agent none\n", hook_options, hook_operands,
           true, mcp_install::install_hook},
          {"hook uninstall", "Remove the stop hook from your agent", "  ez hook uninstall claude\n", options,
           hook_operands, false, mcp_install::uninstall_hook},
          hook_run_command()};
}

}  // namespace ez::cli
