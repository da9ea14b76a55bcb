// clean: removes branches of runs whose work has been taken over. The repository is on this machine.
#include <unistd.h>

#include <filesystem>

#include "base/json.h"
#include "cli/commands/commands.h"
#include "cli/mirror_folder.h"
#include "cli/prompt.h"
#include "cli/run_picture.h"
#include "cli/text.h"
#include "environments/store.h"
#include "git/mirror/packing.h"
#include "git/workspace/git_clean.h"
#include "jobs/applied.h"
#include "sandbox/files.h"

namespace ez::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxRuns = 100'000;

// Of a server that cannot be reached nothing is known; work that is in no other branch then stays.
Result<std::set<std::string>> live_runs(Session& session, const Arguments& arguments, bool needed) {
  std::set<std::string> out;
  auto api = session.connect(arguments);
  auto runs = api.ok() ? list_all(**api, "/v1/runs", kMaxRuns) : Result<Value::List>(api.error());
  if (!runs.ok()) {
    if (!needed) return out;
    return Error(runs.error().code(), "which runs are over is not known: " + runs.error().message(),
                 "Start the server with `ez up`, or leave out --unmerged.");
  }
  for (const Value& run : *runs) {
    if (!is_over(run.string_or("state", ""))) out.insert(std::string(run.string_or("id", "")));
  }
  return out;
}

Result<std::map<std::string, std::string>> applied_commits(const std::string& repository) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(repository));
  EZ_ASSIGN(const std::vector<jobs::ApplyRecord> records, jobs::list_applies(git));
  std::map<std::string, std::string> commits;
  for (const jobs::ApplyRecord& record : records) {
    if (!record.commit.empty()) commits[record.is_own() ? record.tip : record.found_by] = record.commit;
  }
  return commits;
}

std::uint64_t unused_bytes(const environments::EnvironmentStore& store) {
  std::uint64_t bytes = 0;
  for (const environments::EnvironmentEntry& entry : store.list()) bytes += entry.in_use ? 0 : entry.bytes;
  return bytes;
}

void offer_space(std::ostream& out, environments::EnvironmentStore& store, bool asks) {
  const std::uint64_t bytes = unused_bytes(store);
  if (bytes == 0) return;
  out << "Prepared environments take " << size_text(bytes) << ", and are made again when they are needed"
      << (asks ? ".\n" : "; `ez env rm --all` removes them.\n");
  if (!asks || !prompt_yes(out, "Remove them?")) return;
  for (const environments::EnvironmentEntry& entry : store.list()) [[maybe_unused]]
    const Status unless_in_use = store.remove(entry.key);
  out << size_text(bytes - std::min(bytes, unused_bytes(store))) << " are free again.\n";
}

Result<int> clean(Session& session, const Arguments& arguments) {
  agents::CleanRequest request;
  std::error_code failed;
  request.repository = fs::absolute(arguments.text("REPOSITORY", "."), failed).lexically_normal().string();
  Value named;
  if (const std::string given = arguments.text("REPOSITORY"); config::is_repository_address(given)) {
    const std::string name_space = Session::name_space(arguments);
    named = Value::Map{{"repository", given}, {"namespace", name_space.empty() ? "default" : name_space}};
    EZ_ASSIGN(request.repository, mirror_folder(session, arguments, named));
  }
  request.unmerged = arguments.has("unmerged");
  request.dry_run = arguments.has("dry-run");
  EZ_ASSIGN(const std::int64_t days, arguments.number("days", 0, 0, 100'000));
  request.older_than_s = days * 24 * 3600;
  EZ_ASSIGN(request.live_runs, live_runs(session, arguments, request.unmerged));
  EZ_ASSIGN(request.applied_as, applied_commits(request.repository));
  EZ_ASSIGN(const std::vector<agents::CleanBranch> branches, agents::clean_branches(request));
  if (!request.dry_run) {
    EZ_ASSIGN(const agents::Git git, agents::Git::open(request.repository));
    EZ_TRY(jobs::expire_applies(git));
  }
  if (!request.dry_run && config::is_repository_address(arguments.text("REPOSITORY"))) {
    if (const Status packed = agents::pack_objects(request.repository, agents::Packing::kNow); !packed.ok())
      session.err << "The mirror is not packed now: " << printable(packed.error().message()) << "\n";
  }
  if (!named.is_null()) EZ_TRY(mirror_folder(session, arguments, named));  // a cluster stores the change
  EZ_ASSIGN(const std::string folder, environments_folder(arguments));
  environments::EnvironmentStore store({folder, 0, agents::remove_tree, {}});
  const std::uint64_t freed = request.dry_run ? 0 : store.remove_superseded();
  if (arguments.has("json")) {
    Value::List list;
    for (const agents::CleanBranch& branch : branches) {
      list.push_back(Value(Value::Map{{"branch", Value(branch.name)},
                                      {"commit", Value(branch.commit)},
                                      {"commits", Value(branch.commits)},
                                      {"removed", Value(branch.removed)},
                                      {"why", branch.why.empty() ? Value() : Value(branch.why)}}));
    }
    session.out << to_json(
                       Value(Value::Map{{"repository", Value(request.repository)},
                                        {"dry_run", Value(request.dry_run)},
                                        {"environment_bytes", static_cast<std::int64_t>(unused_bytes(store))},
                                        {"branches", Value(std::move(list))}}))
                << "\n";
    return kExitOk;
  }
  std::size_t removed = 0;
  std::size_t unmerged = 0;
  for (const agents::CleanBranch& branch : branches) {
    removed += branch.removed ? 1 : 0;
    unmerged += !branch.removed && branch.commits > 0 ? 1 : 0;
    session.out << (branch.removed ? request.dry_run ? "would remove " : "removed " : "kept ")
                << printable(branch.name) << " (" << branch.commit.substr(0, 12) << ")"
                << (branch.why.empty() ? "" : ": " + printable(branch.why)) << "\n";
  }
  session.out << removed << " of " << branches.size() << " branches of runs "
              << (request.dry_run ? "can go" : "are gone") << ".\n";
  if (unmerged > 0 && !request.unmerged)
    session.out << "--unmerged removes those too whose work nobody has taken over.\n";
  if (freed > 0)
    session.out << "Environments that newer ones replace are gone: " << size_text(freed) << ".\n";
  offer_space(session.out, store,
              !request.dry_run && ::isatty(STDIN_FILENO) == 1 && ::isatty(STDOUT_FILENO) == 1);
  return kExitOk;
}

}  // namespace

Command clean_command() {
  return {"clean",
          "Remove branches of runs whose work is in another branch, and offer the space of environments back",
          "  ez clean --dry-run\n  ez clean ~/src/shop\n  ez clean --unmerged --days 30\n",
          {{"--unmerged", "", "also those whose work is in no other branch: it is lost"},
           {"--days", "N", "only those whose last commit is older"},
           {"--dry-run", "", "say what would be done, remove nothing"},
           {"--json", "", "as JSON"}},
          {{"REPOSITORY", "a path in it, or its address; the current folder when left out", false}},
          true,
          clean};
}

}  // namespace ez::cli
