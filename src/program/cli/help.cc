#include "cli/help.h"

#include <algorithm>
#include <array>
#include <map>

#include "base/check.h"
#include "cli/text.h"
#include "config/text.h"

namespace ez::cli {
namespace {

constexpr std::string_view kAbout =
    "Ez Aigent runs workflows of AI coding agents and of plain commands over your repositories.\n"
    "Usage: ez COMMAND [OPTIONS]; ez --help; ez --version\n";

struct Group {
  std::string_view title;
  std::vector<std::string_view> names;  // the first words of commands
};

// The first group is for somebody who has used none of them yet.
const std::vector<Group>& groups() {
  static const std::vector<Group> all{
      {"Begin here", {"do", "goal", "review", "apply", "init", "run", "show", "logs", "up"}},
      {"Jobs", {"jobs", "diff", "discard", "undo"}},
      {"Look at runs",
       {"ps", "follow", "top", "open", "preview", "why", "trace", "graph", "artifacts", "cost", "query"}},
      {"Talk to agents", {"questions", "answer", "tell", "attach"}},
      {"Watch the server", {"status", "health", "alerts"}},
      {"Decide about runs",
       {"approvals", "approve", "reject", "retry", "cancel", "pause", "resume", "budget", "limit", "signal",
        "batch"}},
      {"Check and undo finished runs",
       {"test", "validate", "proof", "report", "flaky", "fetch", "rollback", "clean"}},
      {"Workflows", {"examples", "new", "workflow", "schedule", "trigger", "migrate", "export", "import"}},
      {"Forges", {"forge", "tracker", "pr", "import-actions"}},
      {"Models", {"models", "prices", "compare", "select", "knowledge"}},
      {"Teams and security",
       {"login", "logout", "account", "key", "secrets", "auth", "audit", "tls", "encryption"}},
      {"Servers, agents, messages",
       {"down",    "cluster",   "agent",   "agents", "operator",   "env",    "mcp",
        "hook",    "namespace", "queue",   "dlq",    "doctor",     "backup", "restore",
        "upgrade", "downgrade", "recover", "bench",  "completion", "version"}}};
  return all;
}

std::string_view first_word(std::string_view path) { return path.substr(0, path.find(' ')); }

// Words of other tools for what ez calls otherwise.
constexpr std::array<std::pair<std::string_view, std::string_view>, 22> kElsewhere{
    {{"log", "logs"},     {"tail", "logs"},     {"ls", "ps"},        {"list", "ps"},
     {"runs", "ps"},      {"describe", "show"}, {"inspect", "show"}, {"get", "show"},
     {"watch", "follow"}, {"attach", "follow"}, {"serve", "up"},     {"server", "up"},
     {"start", "run"},    {"exec", "run"},      {"submit", "run"},   {"merge", "apply"},
     {"stop", "down"},    {"kill", "cancel"},   {"abort", "cancel"}, {"create", "init"},
     {"worker", "agent"}, {"workers", "agents"}}};

}  // namespace

std::string_view short_help() {
  return R"(Ez Aigent runs AI coding agents on your repository and checks their work.
Usage: ez COMMAND [OPTIONS]; ez --help; ez --version

  do        Make a change, or ask a question: ez do 'Fix the rounding bug'
  jobs      What waits in this repository; in a terminal, just `ez`
  goal      Build a product or a large change: ez goal @SPEC.md
  review    Review a run, a branch or your own changes, findings first
  apply     Bring the work of a job into your branch; also: diff, discard, undo
  run       Run a workflow file
  init      Write a first workflow for this repository
  ps        List runs
  show      Show a run and its verdict
  logs      Print the output of agents and checks
  open      Open the web console
  preview   Start the application that a run built
  retry     Try a failed or paused run again
  cancel    Stop a run
  pr        Open a pull request for a run
  doctor    Check this machine and its agents

`ez COMMAND --help` has options and examples.
`ez help --all` lists every command: costs, teams, servers, schedules and more.
)";
}

std::string group_summary(std::string_view group) {
  static const std::map<std::string_view, std::string_view> kSummaries = {
      {"audit", "Who did what: tail, search, verify, export, report"},
      {"auth", "Who may do what: whoami, why, check and reload a policy"},
      {"bench", "Measure this ez"},
      {"env", "Prepared environments of this machine: look, try, rebuild, remove"},
      {"preview", "See the product of a run; `ez preview RUN` is `ez preview start RUN`"},
      {"goal", "Have agents work until requirements hold; `ez goal TEXT` is `ez goal start TEXT`"},
      {"cluster", "Servers that share one log: status, step-down, remove, recover"},
      {"backup", "Back up, list, verify; `ez backup LOCATION` is `ez backup start LOCATION`"},
      {"tls", "Workers with certificates: invite, list, revoke"},
      {"encryption", "The keys of the data on disk: look, rotate"},
      {"dlq", "Messages that could not be delivered: look, send again, discard"},
      {"account", "People and services: add, list, roles, passwords, second factors"},
      {"key", "API keys: create, list, rotate, revoke"},
      {"knowledge", "What agents have learned: lessons, solutions, queries"},
      {"hook", "Have ez review what your own agent changes"},
      {"mcp", "Use ez from your own agent, and sign in at MCP servers"},
      {"namespace", "Shares and limits of namespaces"},
      {"prices", "What calls to models cost: list, update, set"},
      {"queue", "Messages: publish, take, watch, and topics"},
      {"schedule", "Runs that start by the calendar"},
      {"secrets", "Secrets of tasks, and keys of the model gateway"},
      {"select", "The choice of agents on tables of outcomes: replay, export"},
      {"forge", "Connect GitHub, GitLab or Gitea, and work on issues"},
      {"tracker", "Connect Jira or Linear, and work on tickets"},
      {"trigger", "Runs that start when a message comes"},
      {"workflow", "Check, register and list workflows"}};
  const auto found = kSummaries.find(group);
  EZ_CHECK(found != kSummaries.end(), "a group of commands does not say what it is for");
  return std::string(found->second);
}

std::string help_text(const std::vector<Command>& commands) {
  const auto summary_of = [&](std::string_view name) {
    for (const Command& command : commands) {
      if (command.path == name) return std::string(command.summary);
      if (first_word(command.path) == name) return group_summary(name);
    }
    return std::string();
  };
  std::string out(kAbout);
  std::vector<std::string_view> shown;
  for (const Group& group : groups()) {
    out += "\n" + std::string(group.title) + "\n";
    for (const std::string_view name : group.names) {
      const std::string summary = summary_of(name);
      EZ_CHECK(!summary.empty(), "the help names a command that there is not");
      out += "  " + padded(name, 10) + "  " + summary + "\n";
      shown.push_back(name);
    }
  }
  std::string others;  // nobody has said where to look for them yet
  for (const Command& command : commands) {
    const std::string_view name = first_word(command.path);
    if (std::find(shown.begin(), shown.end(), name) != shown.end()) continue;
    others += "  " + padded(name, 10) + "  " + summary_of(name) + "\n";
    shown.push_back(name);
  }
  if (!others.empty()) out += "\nOthers\n" + others;
  out +=
      "\n`ez COMMAND --help` has options and examples. A first run, in a folder with a git repository:\n"
      "  ez do 'Fix the rounding bug'\n";
  return out;
}

std::string error_help(std::string_view code) {
  const std::string_view reference = error_reference_text();
  const std::size_t heading = reference.find("\n## " + std::string(code) + "\n");
  if (heading == std::string_view::npos) return {};
  const std::string_view rest = reference.substr(heading + std::string_view("\n## ").size());
  std::string text(rest.substr(0, rest.find("\n## ")));
  for (std::size_t at = text.find("**"); at != std::string::npos; at = text.find("**", at)) text.erase(at, 2);
  // A link becomes its words, followed by the path of its page unless it leads to another code.
  for (std::size_t at = text.find("]("); at != std::string::npos; at = text.find("](")) {
    const std::size_t begin = text.rfind('[', at);
    const std::size_t end = text.find(')', at);
    if (begin == std::string::npos || end == std::string::npos) break;
    const std::string target = text.substr(at + 2, end - at - 2);
    text.replace(at, end + 1 - at, target.starts_with("../") ? " (docs/" + target.substr(3) + ")" : "");
    text.erase(begin, 1);
  }
  return text;
}

std::string_view meant_command(std::string_view word, const std::vector<std::string_view>& known) {
  const auto is_known = [&](std::string_view name) {
    return std::find(known.begin(), known.end(), name) != known.end();
  };
  for (const auto& [theirs, ours] : kElsewhere) {
    if (theirs == word && is_known(ours)) return ours;
  }
  return config::nearest(word, known);
}

}  // namespace ez::cli
