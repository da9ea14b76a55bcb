#include "cli/command_line.h"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <iostream>
#include <map>
#include <optional>

#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/help.h"
#include "cli/latest_run.h"
#include "cli/repository.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "config/text.h"

namespace ez::cli {
namespace {

const std::vector<OptionSpec>& remote_options() {
  static const std::vector<OptionSpec> options{
      {"--server", "URL", "the server (EZ_SERVER; else the one that runs on the data directory)"},
      {"--token-file", "FILE", "file with its token (EZ_TOKEN holds a token itself; else <data>/token)"},
      {"--ca-file", "FILE",
       "authority of an https:// server (EZ_CA_FILE; else <data>/tls/ca.pem, the system's)"},
      {"--data", "DIR", "data directory (EZ_DATA; else ~/.local/state/ez)"},
      {"--namespace", "NAME", "whose runs and workflows (EZ_NAMESPACE; else default); * in lists: of all"}};
  return options;
}

std::string long_name(std::string_view names) {
  const std::size_t at = names.rfind("--");
  return std::string(at == std::string_view::npos ? names : names.substr(at + 2));
}

// A command with the places that CLI11 writes its values to.
struct Bound {
  const Command* command = nullptr;
  CLI::App* app = nullptr;
  std::vector<std::pair<std::string, CLI::Option*>> options;
};

void bind_option(Bound& bound, const OptionSpec& spec, const std::string& group) {
  CLI::Option* option = nullptr;
  const std::string help(spec.help);
  if (spec.value.empty()) {
    option = bound.app->add_flag(std::string(spec.names), help);
  } else {
    option = bound.app->add_option(std::string(spec.names), help);
    option->type_name(std::string(spec.value));
    if (spec.many) {
      option->expected(1)->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
    } else {
      option->expected(1)->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
    }
  }
  option->group(group);
  bound.options.emplace_back(long_name(spec.names), option);
}

// `ez goal TEXT` is `ez goal start TEXT`, and likewise `ez preview RUN` and `ez backup`.
bool starts_by_default(std::string_view group) {
  return group == "goal" || group == "preview" || group == "backup";
}

// The help of a group has an example of each of its commands, and all that its default command takes.
void describe_in_group(CLI::App& group, const Command& command) {
  std::string_view examples = command.examples;
  if (starts_by_default(group.get_name()) && command.path.ends_with(" start")) {
    Bound shown{&command, &group, {}};
    for (const OptionSpec& spec : command.options) bind_option(shown, spec, "Options");
  } else {
    std::size_t end = examples.find('\n');
    while (end != std::string_view::npos && examples.substr(0, end).ends_with('\\'))
      end = examples.find('\n', end + 1);
    examples = examples.substr(0, end + 1);
  }
  if (!examples.empty())
    group.footer((group.get_footer().empty() ? "Examples:\n" : group.get_footer()) + std::string(examples));
}

Bound bind_command(CLI::App& root, std::map<std::string, CLI::App*>& groups, const Command& command) {
  Bound bound;
  bound.command = &command;
  CLI::App* parent = &root;
  std::string name(command.path);
  if (const std::size_t blank = name.find(' '); blank != std::string::npos) {
    const std::string group = name.substr(0, blank);
    name = name.substr(blank + 1);
    CLI::App*& app = groups[group];
    if (app == nullptr) {
      app = root.add_subcommand(group, group_summary(group));
      app->require_subcommand(1);
    }
    describe_in_group(*app, command);
    parent = app;
  }
  bound.app = parent->add_subcommand(name, std::string(command.summary));
  if (command.run == nullptr) bound.app->allow_extras()->set_help_flag();
  bound.app->footer(command.examples.empty() ? "" : "Examples:\n" + std::string(command.examples));
  for (const OptionSpec& spec : command.options) bind_option(bound, spec, "Options");
  for (const OperandSpec& spec : command.operands) {
    const std::string help(spec.help);
    CLI::Option* option = bound.app->add_option(std::string(spec.name), help);
    option->type_name("")->expected(1)->multi_option_policy(CLI::MultiOptionPolicy::Throw);
    // Not as a list of CLI11, which would take "[a, b]" apart.
    if (spec.many) bound.app->allow_extras();
    if (spec.required) option->required();
    bound.options.emplace_back(spec.name, option);
  }
  if (command.remote) {
    for (const OptionSpec& spec : remote_options()) bind_option(bound, spec, "Server");
  }
  return bound;
}

Result<Arguments> collect(const Bound& bound) {
  Arguments arguments;
  for (const auto& [name, option] : bound.options) {
    if (option->count() == 0) continue;
    const auto values = option->results();
    for (const std::string& value : values) arguments.add(name, value);
  }
  const std::vector<OperandSpec>& operands = bound.command->operands;
  if (operands.empty() || !operands.back().many) return arguments;
  for (const std::string& value : bound.app->remaining()) {
    if (value == "--") continue;
    if (value.starts_with('-') && value != "-") {
      return Error(Code::InvalidArgument, "there is no option " + value,
                   "`ez " + std::string(bound.command->path) + " --help` lists what it takes.");
    }
    arguments.add(operands.back().name, value);
  }
  return arguments;
}

// A hint may list its ways out on indented lines, which cannot pass for lines of their own.
std::string printable_hint(std::string_view hint) {
  constexpr std::string_view kItem = "\n    ";
  std::string out;
  for (std::size_t end = hint.find(kItem); end != std::string_view::npos; end = hint.find(kItem)) {
    out += printable(hint.substr(0, end)) + std::string(kItem);
    hint.remove_prefix(end + kItem.size());
  }
  return out + printable(hint);
}

int print_error(Session& session, const Error& error, bool json) {
  if (json) {
    session.out << to_json(problem_of(error)) << "\n";
  } else {
    session.err << "ez: " << error.name() << ": " << printable(error.message()) << "\n";
    if (!error.hint().empty()) session.err << "hint: " << printable_hint(error.hint()) << "\n";
  }
  session.out.flush();
  session.err.flush();
  return info(error.code()).exit_status;
}

std::vector<const CLI::App*> commands_in(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App*) { return true; });
}

// The first word that names no command where one is due; what CLI11 says of it does not name it.
std::optional<Error> unknown_command(const CLI::App& root, const std::vector<std::string>& given) {
  const CLI::App* at = &root;
  std::string path = "ez";
  for (const std::string& word : given) {
    const std::vector<const CLI::App*> commands = commands_in(*at);
    if (commands.empty()) return std::nullopt;
    if (word.starts_with('-')) {
      const bool asks = word == "--help" || word == "-h" || word == "--version";
      if (asks || at != &root) return std::nullopt;
      return Error(Code::InvalidArgument, word + " stands before the command",
                   "Options come after it: `ez ps " + word + " …`.");
    }
    const auto next = std::find_if(commands.begin(), commands.end(),
                                   [&](const CLI::App* command) { return command->get_name() == word; });
    if (next == commands.end()) {
      std::vector<std::string> names;
      for (const CLI::App* command : commands) names.push_back(command->get_name());
      const std::string_view near = meant_command(word, {names.begin(), names.end()});
      return Error(Code::InvalidArgument, "there is no command `" + path + " " + word + "`",
                   near.empty() ? "`" + path + " --help` lists the subcommands."
                                : "Did you mean `" + path + " " + std::string(near) + "`?");
    }
    at = *next;
    path += " " + word;
  }
  return std::nullopt;
}

// "Did you mean `--follow`?", of an option that the command does not have.
std::string meant_option(const CLI::App& command, const std::vector<std::string>& given) {
  std::vector<std::string> names;
  for (const CLI::Option* option : command.get_options()) {
    for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  }
  const std::vector<std::string_view> known(names.begin(), names.end());
  for (const std::string& word : given) {
    const std::string name = word.substr(0, word.find('='));
    if (!name.starts_with("--") || std::find(names.begin(), names.end(), name) != names.end()) continue;
    const std::string_view near = config::nearest(name, known);
    return near.empty() ? "" : "Did you mean `" + std::string(near) + "`? ";
  }
  return {};
}

bool shows_jobs() {
  return is_live_terminal() && ::isatty(STDIN_FILENO) == 1 && jobs_command().run != nullptr &&
         !repository_of(".").empty();
}

// `ez`, `ez help`, `ez help run` and `ez run help` as everybody means them.
std::vector<std::string> with_help(std::vector<std::string> given) {
  if (!given.empty() && given.front() == "ez") given.erase(given.begin());  // pasted behind an `ez`
  if (given.empty()) return {shows_jobs() ? "jobs" : "--help"};
  if (given.front() != "help") return given;
  given.erase(given.begin());
  if (given.size() == 1 && (given[0] == "--all" || given[0] == "-a" || given[0] == "all"))
    return {"--help", "--all"};
  given.emplace_back("--help");
  return given;
}

std::vector<std::string> with_start(std::vector<std::string> given) {
  if (!starts_by_default(given.front())) return given;
  const std::string word = given.size() > 1 ? given[1] : "";
  const auto is_named = [&](const Command& command) { return command.path == given[0] + " " + word; };
  if (word != "--help" && word != "-h" && std::ranges::none_of(all_commands(), is_named))
    given.insert(given.begin() + 1, "start");
  return given;
}

}  // namespace

Value problem_of(const Error& error) {
  const CodeInfo& what = info(error.code());
  return Value(Value::Map{{"type", Value("/errors/" + std::string(what.name))},
                          {"title", Value(what.name)},
                          {"status", Value(what.http_status)},
                          {"code", Value(what.name)},
                          {"detail", Value(error.message())},
                          {"hint", Value(error.hint())},
                          {"retry", Value(what.retry)}});
}

int run_command_line(const std::vector<std::string>& typed, const Ports& ports, std::ostream& out,
                     std::ostream& err) {
  Session session(ports, out, err);
  const std::vector<std::string> given = with_start(with_help(typed));
  if (given.size() == 2 && given.back() == "--help" && find_code(given.front()) != nullptr) {
    out << error_help(given.front());
    return kExitOk;
  }
  if (given.front() == "--help" || given.front() == "-h") {
    out << (given.back() == "--all" ? help_text(all_commands()) : std::string(short_help()));
    return kExitOk;
  }
  CLI::App root{"", "ez"};
  root.require_subcommand(1);
  root.set_version_flag("--version", "ez " + ports.version);
  root.get_formatter()->column_width(34);
  std::map<std::string, CLI::App*> groups;
  std::vector<Bound> commands;
  // Binding every command would take a quarter of the start; only an unknown word needs them all.
  const auto is_meant = [&](const Command& command) {
    return command.path.substr(0, command.path.find(' ')) == given.front();
  };
  const bool known =
      given == std::vector<std::string>{"--version"} || std::ranges::any_of(all_commands(), is_meant);
  for (const Command& command : all_commands()) {
    if (!known || is_meant(command)) commands.push_back(bind_command(root, groups, command));
  }
  const bool json = std::find(given.begin(), given.end(), "--json") != given.end();
  if (const auto unknown = unknown_command(root, given)) return print_error(session, *unknown, json);
  try {
    std::vector<std::string> reversed(given.rbegin(), given.rend());
    root.parse(reversed);
  } catch (const CLI::Success& asked) {  // help and version
    root.exit(asked, out, err);
    return kExitOk;
  } catch (const CLI::ParseError& mistake) {
    // The innermost command that was named, for its help.
    const CLI::App* at = &root;
    while (!at->get_subcommands().empty()) at = at->get_subcommands().front();
    std::string help = at == &root ? "ez --help" : at->get_name() + " --help";
    for (const CLI::App* up = at->get_parent(); up != nullptr && at != &root; up = up->get_parent()) {
      help = up->get_name() + " " + help;
    }
    return print_error(session,
                       Error(Code::InvalidArgument, mistake.what(),
                             meant_option(*at, given) + "`" + help + "` lists what it takes."),
                       json);
  }
  for (const Bound& bound : commands) {
    if (!bound.app->parsed()) continue;
    if (bound.command->run == nullptr)
      return print_error(session, needs_linux("`ez " + std::string(bound.command->path) + "`"), json);
    const Result<Arguments> collected = collect(bound);
    if (!collected.ok()) return print_error(session, collected.error(), json);
    Arguments arguments = *collected;
    session.when_idle = bound.command->when_idle;
    heed_job_name(session, bound.command->path, arguments);
    const Result<int> status = bound.command->run(session, arguments);
    session.end_started(arguments);
    out.flush();
    return status.ok() ? *status : print_error(session, status.error(), arguments.has("json"));
  }
  return kExitOk;
}

int run_command_line(int argc, char** argv, const Ports& ports) {
  try {
    return run_command_line(std::vector<std::string>(argv + 1, argv + argc), ports, std::cout, std::cerr);
  } catch (const std::exception& error) {
    std::cerr << "ez: INTERNAL: " << error.what() << "\n";
    return info(Code::Internal).exit_status;
  }
}

}  // namespace ez::cli
