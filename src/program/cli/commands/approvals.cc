#include "cli/commands/commands.h"
#include "cli/conflict_text.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMostApprovals = 10'000;

Result<int> run_approvals(Session& session, const Arguments& arguments) {
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(Value::List waiting, list_all(*api, "/v1/approvals", kMostApprovals));
  if (arguments.has("owner")) {
    std::erase_if(waiting, [owner = arguments.text("owner")](const Value& item) {
      return item.string_or("owner", "") != owner;
    });
  }
  if (arguments.has("json")) return session.print_items(waiting);
  if (waiting.empty()) session.out << "Nothing waits for a person.\n";
  for (const Value& item : waiting) {
    const std::string run(item.string_or("run", ""));
    const std::string task = printable(item.string_or("task", ""));
    const std::string kind(item.string_or("kind", ""));
    session.out << run << " " << task << "  " << kind;
    if (const std::string role = printable(item.string_or("role", "")); !role.empty())
      session.out << " (role " << role << ")";
    if (const std::string owner = printable(item.string_or("owner", "")); !owner.empty())
      session.out << " (" << owner << " is asked)";
    session.out << ": " << printable(item.string_or("message", "")) << "\n" << conflict_text(item, "  ");
    if (kind == "failure") {
      session.out << "  ez retry " << run << " " << task;
    } else {
      session.out << "  ez approve " << run << " " << task;
      if (kind == "conflict") session.out << "   or   ez retry " << run << " " << task;
    }
    session.out << "   or   ez reject " << run << " " << task << "\n";
  }
  return kExitOk;
}

}  // namespace

Command approvals_command() {
  return {"approvals",
          "List what waits for a person: approvals, conflicts, failures",
          "  ez approvals\n  ez approvals --owner ada\n  ez approvals --json\n",
          {{"--owner", "NAME", "only of tasks with that `owner`"}, {"--json", "", "as JSON"}},
          {},
          true,
          run_approvals,
          WhenIdle::kRead};
}

}  // namespace ez::cli
