// ez doctor: can this machine run tasks, and is this data directory whole. Changes nothing.
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/json.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/commands/doctor_acceptance.h"
#include "cli/commands/doctor_agents.h"
#include "cli/commands/doctor_forges.h"
#include "cli/commands/doctor_models.h"
#include "cli/commands/forge.h"
#include "cli/do_agent.h"
#include "cli/server_file.h"
#include "cli/text.h"
#include "config/sandbox_choice.h"
#include "environments/cloning.h"
#include "environments/egress.h"
#include "environments/place.h"
#include "sandbox/machine.h"
#include "sandbox/sandbox.h"
#include "sandbox/sandbox_network.h"
#include "sandbox/system_program.h"

namespace ez::cli {
namespace {

using storage::DataVerdict;

namespace fs = std::filesystem;

constexpr std::uint64_t kLittleSpace = 1ULL << 30;
constexpr std::size_t kMaxWalked = 1'000'000;

// As every setup and every service does.
Status try_shared_network(const agents::Sandbox& sandbox) {
  const auto place = environments::Place::make({});
  if (!place.ok()) return agents::namespaces_refused(place.error().message());
  EZ_TRY(environments::sockets_in(place->door(), {AF_INET}));
  agents::SandboxSpec spec;
  spec.argv = {"/bin/sh", "-c", "exit 0"};
  spec.timeout = std::chrono::seconds(20);
  spec.place = place->door();
  spec.place_network = true;
  EZ_TRY(sandbox.run(spec, [](std::string_view) {}));
  return {};
}

class Doctor {
 public:
  // `named`: somebody gave the directory by name, and may have mistyped it.
  Doctor(const Session& session, std::string data, bool named)
      : session_(session), data_(std::move(data)), named_(named) {}

  std::vector<storage::DataFinding> examine(const std::string& security_file,
                                            const agents::Sandbox& sandbox) {
    look_at_sandbox(sandbox);
    look_at_environments();
    look_at_git();
    if (!named_) look_at_agents();
    if (!fs::is_directory(data_)) {
      // The first `ez up` or `ez run` makes it: nothing is wrong with a machine that has run nothing yet.
      say(named_ ? DataVerdict::kNotice : DataVerdict::kGood, "data directory",
          "none yet at " + data_ + "; the first `ez run` or `ez up` makes it");
      return std::move(findings_);
    }
    look_at_disk();
    look_at_server();
    for (storage::DataFinding& finding : session_.ports.examine_data(data_, security_file))
      findings_.push_back(std::move(finding));
    look_at_folder("logs", "attempt logs");
    look_at_folder("workspaces", "workspaces");
    look_at_models();
    return std::move(findings_);
  }

 private:
  void say(DataVerdict verdict, std::string subject, std::string text, std::string advice = "") {
    findings_.push_back({verdict, std::move(subject), std::move(text), std::move(advice)});
  }
  void say(DataVerdict verdict, const std::string& subject, const Error& error) {
    say(verdict, subject, std::string(error.name()) + ": " + error.message(), std::string(error.hint()));
  }

  void look_at_sandbox(const agents::Sandbox& sandbox) {
    Status probe = sandbox.probe();
    if (probe.ok()) probe = try_shared_network(sandbox);
    if (probe.ok()) {
      say(DataVerdict::kGood, "sandbox",
          config::uses_landlock() ? std::string(config::kLandlockNotice) : "bubblewrap works here");
    } else {
      // --data asks about a backup or a server, which need no sandbox.
      say(named_ ? DataVerdict::kNotice : DataVerdict::kBad, "sandbox", probe.error());
      return;
    }
    const std::string why_not = agents::SandboxNetwork::why_not();
    if (why_not.empty()) {
      say(DataVerdict::kGood, "network", "tasks with a network have ports of their own");
    } else {
      say(DataVerdict::kNotice, "network", "tasks with a network share this machine's ports: " + why_not,
          config::uses_landlock() ? "Give such tasks a list as their `sandbox.network`."
                                  : "Install slirp4netns, and let this user open /dev/net/tun.");
    }
    findings_.push_back(examine_acceptance(sandbox));
    for (storage::DataFinding& finding : examine_acp_agents(data_, sandbox))
      findings_.push_back(std::move(finding));
  }

  // Where workspaces are; without a data directory yet, in the folder for temporary files.
  void look_at_environments() {
    const std::string folder = fs::is_directory(data_) && ::access(data_.c_str(), W_OK) == 0 ? data_ : "/tmp";
    std::error_code failed;
    const auto modified = fs::last_write_time(folder, failed);
    const environments::CloningTrial trial = environments::find_cloning(folder);
    if (!failed && folder == data_)
      fs::last_write_time(folder, modified, failed);  // the trial leaves no trace
    const std::string how = (is_mounted(trial.best) ? "attempts share prepared files ("
                                                    : "prepared files are copied for each attempt (") +
                            std::string(to_text(trial.best)) + ")";
    if (trial.why.empty() || config::uses_landlock()) {
      say(DataVerdict::kGood, "environments", how);
    } else {
      say(DataVerdict::kNotice, "environments", how + ": " + trial.why,
          "Let this user make user namespaces, and keep the data directory on a local disk.");
    }
    if (const Status site = environments::check_site(environments::site_of_process()); !site.ok()) {
      say(DataVerdict::kNotice, "environments",
          "no host of a network list is reached: " + site.error().message(),
          "Correct EZ_INTERNAL_HOSTS or HTTPS_PROXY.");
    }
  }

  void look_at_agents() {
    const Result<FoundAgent> agent = find_agent("", data_, nullptr);
    if (agent.ok()) return say(DataVerdict::kGood, "agents", "`ez do` would use " + printable(agent->text));
    const auto server = find_server(data_);
    say(DataVerdict::kNotice, "agents",
        server.ok() && *server ? "this shell has none; `ez agents` lists those of the running server"
                               : "`ez do` would find no agent; reviews without one, and scripts, run",
        agent.error().code() == Code::AgentProgramMissing
            ? "Sign in to Claude Code or Codex, or set an API key such as ANTHROPIC_API_KEY."
            : agent.error().message());
  }

  void look_at_git() {
    if (const auto git = agents::usable_git(); git.ok()) {
      say(DataVerdict::kGood, "git", agents::find_git().version + " at " + printable(*git));
    } else {
      say(DataVerdict::kNotice, "git", git.error().message(), std::string(git.error().hint()));
    }
  }

  void look_at_disk() {
    struct statvfs disk {};
    if (::statvfs(data_.c_str(), &disk) != 0) return;
    const std::uint64_t free = static_cast<std::uint64_t>(disk.f_bavail) * disk.f_frsize;
    const bool little = free < kLittleSpace;
    say(little ? DataVerdict::kNotice : DataVerdict::kGood, "disk", size_text(free) + " free for " + data_,
        little ? "Free some space; below 256 MiB no new work is accepted." : "");
    if (::access(data_.c_str(), W_OK | X_OK) != 0) {
      // A backup may lie on a disk that is mounted for reading.
      say((disk.f_flag & ST_RDONLY) != 0 ? DataVerdict::kNotice : DataVerdict::kBad, "disk",
          data_ + " cannot be written by this user", "Run as the user that owns it.");
    }
  }

  void look_at_server() {
    const auto found = find_server(data_);
    if (!found.ok()) {
      say(DataVerdict::kNotice, "server", found.error());
    } else if (*found) {
      say(DataVerdict::kGood, "server",
          "runs at " + (*found)->url + ", process " + std::to_string((*found)->pid));
    } else {
      say(DataVerdict::kGood, "server",
          fs::exists(server_file_path(data_)) ? "none; server.json is of a server that is gone"
                                              : "none runs on this directory");
    }
  }

  void look_at_models() {
    const auto notes = examine_models(session_, data_);
    if (!notes.ok()) return say(DataVerdict::kBad, "models", notes.error());
    for (const models::ModelNote& note : *notes) say(DataVerdict::kNotice, "models", note.text, note.advice);
  }

  void look_at_folder(const std::string& name, const std::string& subject) {
    std::uint64_t bytes = 0;
    std::size_t files = 0;
    std::error_code failed;
    fs::recursive_directory_iterator at(data_ + "/" + name, fs::directory_options::skip_permission_denied,
                                        failed),
        end;
    for (; !failed && at != end && files < kMaxWalked; at.increment(failed)) {
      std::error_code inner;
      if (!fs::is_regular_file(at->symlink_status(inner))) continue;
      ++files;
      const std::uint64_t size = at->file_size(inner);
      if (!inner) bytes += size;
    }
    if (files == 0) return;
    say(DataVerdict::kGood, subject,
        std::to_string(files) + (files == kMaxWalked ? " files or more, " : " files, ") + size_text(bytes));
  }

  const Session& session_;
  const std::string data_;
  const bool named_;
  std::vector<storage::DataFinding> findings_;
};

// AppArmor attaches a profile to the file that the kernel has executed: in a bundle, that is the loader.
Result<int> print_apparmor_profile(Session& session) {
  std::error_code failed;
  const std::string program = fs::read_symlink("/proc/self/exe", failed);
  if (failed) return Error(Code::IoFailed, "cannot read /proc/self/exe: " + failed.message());
  session.out << agents::apparmor_profile(program);
  return kExitOk;
}

Result<int> run_doctor(Session& session, const Arguments& arguments) {
  if (arguments.has("apparmor")) return print_apparmor_profile(session);
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  const agents::Sandbox sandbox(agents::Sandbox::Options{"", arguments.list("show"), data, {}, true});
  EZ_TRY(sandbox.check_shown());
  const std::vector<storage::DataFinding> findings =
      Doctor(session, data, arguments.has("data")).examine(arguments.text("security"), sandbox);
  bool bad = false;
  bool no_sandbox = false;
  bool lacking = false;  // what runs need of the machine
  Value::List items;
  for (const storage::DataFinding& finding : findings) {
    if (finding.verdict == DataVerdict::kBad) (finding.subject == "sandbox" ? no_sandbox : bad) = true;
    lacking =
        lacking || (finding.verdict != DataVerdict::kGood &&
                    (finding.subject == "git" || finding.subject == "sandbox" || finding.subject == "agent"));
    const char* word = finding.verdict == DataVerdict::kGood     ? "ok"
                       : finding.verdict == DataVerdict::kNotice ? "notice"
                                                                 : "bad";
    items.emplace_back(Value::Map{
        {"verdict", word}, {"subject", finding.subject}, {"text", finding.text}, {"advice", finding.advice}});
  }
  const Value chain = examine_forges(session, data);
  const bool broken = !chain.bool_or("healthy", true);
  for (const Value& finding : list_at(chain, "findings")) items.push_back(finding);
  if (arguments.has("json")) {
    session.out << to_json(Value(Value::Map{{"data", Value(data)},
                                            {"healthy", Value(!bad && !broken && !no_sandbox)},
                                            {"findings", Value(items)}}))
                << "\n";
  } else {
    for (const Value& finding : items) print_finding(session.out, finding);
    const auto server = find_server(data);
    session.out
        << (bad          ? "The data directory has to be looked after: see the lines that begin with bad.\n"
            : no_sandbox ? "No task can run here: see the lines that begin with bad.\n"
            : broken     ? "Issues cannot become pull requests: see the lines that begin with bad.\n"
            : lacking
                ? "This machine lacks something that tasks need: see the lines that begin with notice.\n"
            : server.ok() && *server ? "All fine.\n"
                                     : "All fine, no server runs. `ez review` and `ez do` need none; "
                                       "`ez up` starts one that stays.\n");
  }
  return bad ? info(Code::DataDirUnusable).exit_status : broken || no_sandbox ? kExitNegative : kExitOk;
}

}  // namespace

Command doctor_command() {
  return {"doctor",
          "Check this machine and its forges, and verify a data directory or its backup; changes nothing",
          "  ez doctor\n  ez doctor --data /var/lib/ez --json\n",
          {{"--data", "DIR", "data directory (EZ_DATA; else ~/.local/state/ez)"},
           {"--security", "FILE", "the one that the server is given (DIR/security.yaml when it is there)"},
           {"--show", "A,B", "more folders or programs that tasks see, as the worker is given them", true},
           {"--apparmor", "", "only print the AppArmor profile that this ez needs on Ubuntu 24.04"},
           {"--json", "", "as JSON"}},
          {},
          false,
          run_doctor};
}

}  // namespace ez::cli
