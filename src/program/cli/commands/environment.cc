// env list, show, rm, rebuild, try: the prepared environments of this machine (docs/…/environments.md).
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <thread>

#include "base/clock.h"
#include "base/input_file.h"
#include "base/json.h"
#include "base/stop_signals.h"
#include "cli/api_artifacts.h"
#include "cli/commands/commands.h"
#include "cli/own_secrets.h"
#include "cli/text.h"
#include "environments/store.h"
#include "jobs/repository.h"
#include "orchestration/file/parse.h"
#include "project/ci_needs.h"
#include "project/commit_tree.h"
#include "project/own_description.h"
#include "project/runnable.h"
#include "sandbox/files.h"
#include "sandbox/sandbox_image.h"
#include "workplace/environment/environments.h"
#include "workplace/job/no_ports.h"
#include "workplace/run_job.h"
#include "workplace/visit.h"

namespace ez::cli {
namespace {

namespace fs = std::filesystem;
using environments::EnvironmentEntry;
using environments::EnvironmentStore;

constexpr std::size_t kShortestPrefix = 4;
constexpr std::chrono::milliseconds kLookForSignals{200};

Result<EnvironmentStore> store_of(const Arguments& arguments) {
  EZ_ASSIGN(const std::string folder, environments_folder(arguments));
  return EnvironmentStore({folder, agents::kEnvironmentBudget, agents::remove_tree, {}});
}

Value to_value(const EnvironmentEntry& entry) {
  return Value(Value::Map{{"key", Value(entry.key)},
                          {"title", Value(entry.title)},
                          {"bytes", Value(static_cast<std::int64_t>(entry.bytes))},
                          {"made", Value(format_time(entry.made_ms))},
                          {"used", Value(format_time(entry.used_ms))},
                          {"took_ms", Value(entry.took_ms)},
                          {"in_use", Value(entry.in_use)}});
}

Result<int> list(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const EnvironmentStore store, store_of(arguments));
  const std::vector<EnvironmentEntry> entries = store.list();
  if (arguments.has("json")) {
    Value::List items;
    for (const EnvironmentEntry& entry : entries) items.push_back(to_value(entry));
    session.out << to_json(Value(Value::Map{{"environments", Value(std::move(items))}})) << "\n";
    return kExitOk;
  }
  if (entries.empty()) {
    session.out << "No environment is prepared yet: the first task that needs one makes it.\n";
    return kExitOk;
  }
  std::vector<std::vector<std::string>> rows{{"KEY", "SIZE", "LAST USED", "FOR"}};
  for (const EnvironmentEntry& entry : entries) {
    rows.push_back({entry.key, size_text(entry.bytes), entry.in_use ? "in use" : format_time(entry.used_ms),
                    printable(entry.title)});
  }
  session.out << table_text(rows);
  return kExitOk;
}

// By its key or the beginning of it.
Result<EnvironmentEntry> entry_of(const EnvironmentStore& store, const std::string& key) {
  std::vector<EnvironmentEntry> found;
  for (EnvironmentEntry& entry : store.list()) {
    if (entry.key == key || (key.size() >= kShortestPrefix && entry.key.starts_with(key)))
      found.push_back(std::move(entry));
  }
  if (found.size() == 1) return std::move(found[0]);
  if (found.empty()) return Error(Code::EnvironmentNotFound, "there is no environment " + key);
  return Error(Code::InvalidArgument, std::to_string(found.size()) + " environments begin with " + key,
               "Give more of the key.");
}

void tell_unused_description(Session& session, const agents::Git& git) {
  const auto head = git.commit_of("HEAD");
  const auto committed = head.ok() ? project::environment_file_at(git, *head) : head;
  const std::string note = jobs::unused_description(git, committed.ok() ? *committed : "");
  if (!note.empty()) session.err << "note: " << note << "\n";
}

// Of the working tree, so that an edit can be tried before it is committed.
Result<int> show_description(Session& session, const Arguments& arguments) {
  std::error_code failed;
  EZ_ASSIGN(const agents::Git git, agents::Git::open(fs::current_path(failed)));
  EZ_ASSIGN(const project::FileTree saved, project::working_tree(git));
  const project::FileTree tree = project::OwnDescription::of(git).applied_to(saved);
  EZ_ASSIGN(const orchestration::Environment described, project::describe(tree));
  tell_unused_description(session, git);
  if (arguments.has("json")) {
    session.out << to_json(orchestration::environment_value(described)) << "\n";
    return kExitOk;
  }
  session.out << orchestration::environment_text(described);
  EZ_ASSIGN(const orchestration::Environment here, project::describe_here(tree));
  for (std::size_t i = described.not_run.size(); i < here.not_run.size(); ++i)
    session.err << "note: `" << printable(here.not_run[i].command)
                << "` is not run here: " << printable(here.not_run[i].reason) << "\n";
  if (const std::string tests = project::test_script(here);
      !tests.empty() && tests != project::test_script(described))
    session.err << "note: the tests here are `" << printable(tests) << "`\n";
  if (const std::string lines = project::ci_needs_of(tree, here).preparation; !lines.empty())
    session.err << "note: as in CI, this runs before the checks:\n" << indented_lines(lines, "  ");
  return kExitOk;
}

Result<int> show(Session& session, const Arguments& arguments) {
  if (!arguments.has("KEY")) return show_description(session, arguments);
  EZ_ASSIGN(const EnvironmentStore store, store_of(arguments));
  EZ_ASSIGN(const EnvironmentEntry entry, entry_of(store, arguments.text("KEY")));
  EZ_ASSIGN(const std::string folder, environments_folder(arguments));
  if (arguments.has("json")) {
    Value value = to_value(entry);
    value.set("folder", folder + "/" + entry.key);
    session.out << to_json(value) << "\n";
    return kExitOk;
  }
  session.out << "key      " << entry.key << "\nfor      " << printable(entry.title) << "\nsize     "
              << size_text(entry.bytes) << "\nmade     " << format_time(entry.made_ms) << ", in "
              << duration_text(entry.took_ms) << "\nused     "
              << (entry.in_use ? "now" : format_time(entry.used_ms)) << "\nfolder   "
              << printable(folder + "/" + entry.key) << "\n";
  return kExitOk;
}

Result<int> remove(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(EnvironmentStore store, store_of(arguments));
  if (arguments.has("all") == arguments.has("KEY"))
    return Error(Code::InvalidArgument, "name one environment, or say --all",
                 "`ez env list` shows the keys.");
  std::vector<EnvironmentEntry> entries;
  if (arguments.has("all")) {
    entries = store.list();
  } else {
    EZ_ASSIGN(EnvironmentEntry entry, entry_of(store, arguments.text("KEY")));
    entries.push_back(std::move(entry));
  }
  std::uint64_t bytes = 0;
  std::size_t kept = 0;
  for (const EnvironmentEntry& entry : entries) {
    const Status removed = store.remove(entry.key);
    if (!removed.ok() && !(arguments.has("all") && removed.error().code() == Code::EnvironmentInUse))
      return removed.error();
    kept += removed.ok() ? 0 : 1;
    bytes += removed.ok() ? entry.bytes : 0;
  }
  session.out << entries.size() - kept << " removed, " << size_text(bytes) << " free again"
              << (kept > 0 ? "; " + std::to_string(kept) + " in use stay" : "") << ".\n";
  return kExitOk;
}

// The log of the attempt, on the terminal as it comes.
class ScreenLog final : public agents::LogPort {
 public:
  explicit ScreenLog(std::ostream& out) : out_(out) {}
  Result<std::uint64_t> size() override { return size_; }
  Status append(std::uint64_t offset, std::string_view bytes) override {
    if (offset < size_) bytes.remove_prefix(std::min<std::size_t>(size_ - offset, bytes.size()));
    out_ << bytes << std::flush;
    size_ += bytes.size();
    return {};
  }

 private:
  std::ostream& out_;
  std::uint64_t size_ = 0;
};

// Nothing is kept of it.
// Keys go to the program inside as they are typed.
class RawTerminal {
 public:
  RawTerminal() : is_one_(::tcgetattr(STDIN_FILENO, &before_) == 0) {
    termios raw = before_;
    ::cfmakeraw(&raw);
    if (is_one_) ::tcsetattr(STDIN_FILENO, TCSANOW, &raw);
  }
  ~RawTerminal() {
    if (is_one_) ::tcsetattr(STDIN_FILENO, TCSANOW, &before_);
  }
  RawTerminal(const RawTerminal&) = delete;
  RawTerminal& operator=(const RawTerminal&) = delete;

 private:
  termios before_{};
  const bool is_one_;
};

// A shell of a person in the place of an agent.
Status open_shell(agents::Workplace& place, std::ostream& out, int& status) {
  agents::SandboxSpec spec = place.sandbox_spec();
  spec.argv = {"/bin/sh"};
  spec.input = STDIN_FILENO;
  constexpr const char* kScript = "/usr/bin/script";  // gives the shell a terminal of its own
  const bool terminal =
      ::isatty(STDIN_FILENO) == 1 && !agents::find_program_in(spec.image, kScript, "").empty();
  if (terminal) {
    winsize size{};
    ::ioctl(STDIN_FILENO, TIOCGWINSZ, &size);
    const char* type = std::getenv("TERM");
    spec.environment.emplace_back("TERM", type == nullptr ? "dumb" : type);
    spec.argv = {kScript, "-qfec",
                 "stty rows " + std::to_string(size.ws_row) + " cols " + std::to_string(size.ws_col) +
                     "; exec ${SHELL:-/bin/bash} -i",
                 "/dev/null"};
    spec.environment.emplace_back("SHELL", agents::shell_of(spec.image));
  }
  std::optional<RawTerminal> raw;
  if (terminal) raw.emplace();
  EZ_ASSIGN(const agents::SandboxOutcome ended,
            place.run_command(std::move(spec), std::chrono::milliseconds(0),
                              [&out](std::string_view bytes) { out << bytes << std::flush; }));
  if (ended.process.stopped) return *ended.process.stopped;
  status = ended.process.exit_code;
  return {};
}

// The item's command, or without one a shell.
protocol::TaskResult look_around(const agents::Job& job, std::ostream& out, int& status) {
  protocol::TaskResult result = agents::unfinished_result(job);
  const auto look = [&](agents::Workplace& place) {
    if (job.item.run_command.empty()) return open_shell(place, out, status);
    std::vector<std::string> left;
    const auto end = place.run_script(job.item.run_command, Code::CommandFailed, "the command failed", &left);
    result.exit_code = end.exit_code;
    return end.status;
  };
  const Status looked =
      agents::visit_tree(job, {.tree = agents::workspace_of(job.item), .is_check = true}, look).status;
  agents::conclude(job, looked, result);
  return result;
}

// --setup, or the environment and the network of a task of a workflow file.
Status take_wish(const Arguments& arguments, protocol::WorkItem& item) {
  if (arguments.has("setup") && arguments.has("workflow"))
    return Error(Code::InvalidArgument, "give --setup or --workflow, not both");
  if (arguments.has("task") && !arguments.has("workflow"))
    return Error(Code::InvalidArgument, "--task needs --workflow");
  if (arguments.has("setup")) item.environment = Value::Map{{"setup", Value(arguments.text("setup"))}};
  if (!arguments.has("workflow")) {
    if (!arguments.has("setup")) item.environment = Value::Map{{"from", "repository"}};
    return {};
  }
  const std::string file = arguments.text("workflow");
  EZ_ASSIGN(const std::string source,
            read_input_file(file, orchestration::kMaxSourceBytes, Code::WorkflowTooLarge));
  const orchestration::ParsedWorkflow parsed = orchestration::parse_workflow(source);
  if (parsed.workflow == nullptr)
    return Error(Code::WorkflowInvalid, file + ":" + parsed.diagnostics.front().to_string());
  std::shared_ptr<const Value> wish = parsed.workflow->environment;
  if (arguments.has("task")) {
    const auto index = parsed.workflow->find_task(arguments.text("task"));
    if (!index) return Error(Code::InvalidArgument, file + " has no task " + arguments.text("task"));
    const orchestration::Task& task = parsed.workflow->tasks[*index];
    wish = task.environment;
    item.sandbox.network = task.sandbox.network;
    item.sandbox.shared_ports = task.sandbox.shared_ports;
    item.sandbox.hosts = task.sandbox.hosts;
    item.sandbox.memory_mb = task.sandbox.memory_mb;
  }
  if (wish != nullptr) item.environment = *wish;
  return {};
}

// An attempt of nobody's run on the present commit, with nothing kept of it. Its result, and the exit status
// of the shell.
Result<protocol::TaskResult> attempt(Session& session, const Arguments& arguments, const std::string& command,
                                     bool renew, int& status) {
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  EZ_ASSIGN(const std::string folder, environments_folder(arguments));
  agents::WorkspaceManager::Options places;
  places.root = arguments.text("workspaces", data + "/workspaces");
  EZ_TRY(agents::make_folders(places.root));
  places.cloning = environments::find_cloning(places.root).best;
  places.max_idle = 0;
  agents::WorkspaceManager workspaces(std::move(places));
  const agents::Sandbox sandbox(agents::Sandbox::Options{"", arguments.list("show"), data, {}, true});
  EZ_TRY(sandbox.check_shown());
  EZ_TRY(sandbox.probe());
  agents::Environments prepared(sandbox, workspaces, folder);
  prepared.set_renew(renew);
  prepared.set_person(data);
  guard_own_secrets(data);
  agents::NoArtifacts artifacts;
  protocol::WorkItem item;
  item.run = "r0";
  item.task = "try";
  item.attempt = 1;
  item.run_command = command;
  item.workspace.mode = "read";
  std::error_code failed;
  item.workspace.repository =
      fs::absolute(arguments.text("REPOSITORY", "."), failed).lexically_normal().string();
  item.workspace.run_branch = "ez/r0";
  EZ_TRY(take_wish(arguments, item));
  if (const auto git = agents::Git::open(item.workspace.repository); git.ok())
    tell_unused_description(session, *git);
  ScreenLog log(session.out);
  StopSignals signals;
  Cancellation cancel;
  protocol::TaskResult result;
  std::atomic<bool> done{false};
  std::thread worker([&] {
    result = agents::run_job({{sandbox, workspaces, &prepared}, artifacts, item, log, cancel},
                             [&](const agents::Job& job) { return look_around(job, session.out, status); });
    done.store(true);
    signals.wake();
  });
  while (!done.load()) {
    if (signals.wait_for(kLookForSignals) != 0) cancel.cancel();
  }
  worker.join();
  if (result.outcome == protocol::Outcome::kCancelled) status = kExitInterrupted;
  return result;
}

Error error_of(const protocol::TaskResult& result) {
  const CodeInfo* code = find_code(result.error_code);
  return Error(code == nullptr ? Code::Internal : code->code, result.error_message);
}

Result<int> try_it(Session& session, const Arguments& arguments) {
  int status = kExitOk;
  EZ_ASSIGN(const protocol::TaskResult result,
            attempt(session, arguments, arguments.text("run"), false, status));
  if (result.outcome == protocol::Outcome::kSucceeded || status != kExitOk) return status;
  if (result.error_code == "COMMAND_FAILED" && result.exit_code) return static_cast<int>(*result.exit_code);
  return error_of(result);
}

Result<int> rebuild(Session& session, const Arguments& arguments) {
  int status = kExitOk;
  EZ_ASSIGN(const protocol::TaskResult result, attempt(session, arguments, "true", true, status));
  if (result.outcome == protocol::Outcome::kSucceeded || status != kExitOk) return status;
  return error_of(result);
}

const OptionSpec kJson{"--json", "", "as JSON"};
const OptionSpec kWorkspaces{"--workspaces", "DIR", "of an agent that was started with that option"};
const OptionSpec kShow{"--show", "DIR,…", "more folders of this machine, as for `ez agent`", true};
const OptionSpec kOfWorkflow{"--workflow", "FILE", "the environment of that workflow"};
const OptionSpec kOfTask{"--task", "ID", "of that task of it, with its network"};
const OptionSpec kSetup{"--setup", "SCRIPT", "in place of what the repository says"};

}  // namespace

Result<std::string> environments_folder(const Arguments& arguments) {
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  std::error_code failed;
  const std::string own = fs::absolute(arguments.text("workspaces", data), failed).string();
  return (own.starts_with(data + "/") ? data : own) + "/environments";
}

Command env_list_command() {
  return {"env list",
          "Show the environments that are prepared here",
          "  ez env list\n",
          {kWorkspaces, kJson},
          {},
          true,
          list};
}

Command env_show_command() {
  return {"env show",
          "Show how the project here is set up and checked, or one prepared environment",
          "  ez env show\n  ez env show 3f9a\n",
          {kWorkspaces, kJson},
          {{"KEY", "of a prepared one: its key or the beginning of it", false}},
          true,
          show};
}

Command env_rm_command() {
  return {"env rm",
          "Remove prepared environments; who needs them again makes them again",
          "  ez env rm 3f9a\n  ez env rm --all\n",
          {{"--all", "", "all that nobody uses"}, kWorkspaces},
          {{"KEY", "its key or the beginning of it", false}},
          true,
          remove};
}

Command env_rebuild_command() {
  return {"env rebuild",
          "Prepare the environment of a repository anew",
          "  ez env rebuild\n  ez env rebuild ~/src/shop\n",
          {kSetup, kOfWorkflow, kOfTask, kShow, kWorkspaces},
          {{"REPOSITORY", "a path in it; the current folder when left out", false}},
          true,
          rebuild};
}

Command env_try_command() {
  return {
      "env try",
      "A shell in exactly what an attempt sees, environment included; nothing of it is kept",
      "  ez env try\n  ez env try --run 'npm test'\n  ez env try --setup 'make deps'\n",
      {{"--run", "COMMAND", "runs it instead of a shell"}, kSetup, kOfWorkflow, kOfTask, kShow, kWorkspaces},
      {{"REPOSITORY", "a path in it; the current folder when left out", false}},
      true,
      try_it};
}

}  // namespace ez::cli
