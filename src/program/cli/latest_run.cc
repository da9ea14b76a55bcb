#include "cli/latest_run.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>

#include "base/ids.h"
#include "base/value_members.h"
#include "cli/job_rows.h"
#include "cli/repository.h"
#include "cli/text.h"
#include "config/repository_source.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxRunsSearchedForLatest = 200;

// The same for every protocol, branch and symbolic link.
std::set<std::string> repository_identities(std::string_view repositories) {
  std::set<std::string> identities;
  const auto sources = config::parse_repository_sources(repositories);
  if (repositories.empty() || !sources.ok()) return identities;
  for (const config::RepositorySource& source : *sources) {
    std::error_code failed;
    identities.insert(source.host.empty()
                          ? (std::filesystem::weakly_canonical(source.path, failed) / "").string()
                          : source.host + "/" + source.path);
  }
  return identities;
}

std::set<std::string> identities_of_clone(const std::string& top) {
  std::set<std::string> identities;
  for (const std::string& address : remote_addresses(top)) identities.merge(repository_identities(address));
  // A folder that it was cloned from has runs of its own.
  std::erase_if(identities, [](const std::string& identity) { return identity.starts_with('/'); });
  identities.merge(repository_identities(top));
  return identities;
}

}  // namespace

Result<Value> latest_run(Api& api, const RunTest& wanted) {
  const std::string top = repository_of(".");
  const std::set<std::string> here = top.empty() ? std::set<std::string>() : identities_of_clone(top);
  const auto is_here = [&](const std::string& identity) { return here.contains(identity); };
  EZ_ASSIGN(const Value::List rows, list_all(api, "/v1/runs", kMaxRunsSearchedForLatest));
  for (const Value& row : rows) {
    // The list does not tell the repository of a finished run.
    auto run = api.get(run_target(row.string_or("id", ""), "?tasks=false"));
    if (!run.ok()) {
      const Code code = run.error().code();
      if (code == Code::RunNotFound || code == Code::PermissionDenied) continue;
      return run;
    }
    if (!member_at(*run, "parent").is_null() || (wanted && !wanted(*run))) continue;
    if (top.empty() || std::ranges::any_of(repository_identities(run->string_or("repository", "")), is_here))
      return run;
  }
  return Error(Code::RunNotFound,
               std::string("there is no recent run") + (wanted ? " of that kind" : "") +
                   (top.empty() ? "" : " on " + top),
               "Name one; `ez ps --all` lists them.");
}

void heed_job_name(const Session& session, std::string_view command, Arguments& arguments) {
  constexpr std::string_view kActing[] = {"follow", "cancel", "pr", "answer", "tell", "approve", "reject"};
  constexpr std::string_view kOfOneRun[] = {"logs", "cost", "retry", "preview", "proof", "test", "show"};
  const std::string name = arguments.text("RUN", arguments.text("run", arguments.text("CHANGE")));
  const std::string top = parse_run_id(name) && !arguments.has("server") ? repository_of(".") : "";
  if (top.empty()) return;
  std::ostringstream unprinted;  // the command says what is wrong with its server
  Session reader(session.ports, unprinted, unprinted, WhenIdle::kRead);
  const auto api = reader.connect(arguments);
  const Result<Value> run = api.ok() ? (*api)->get(run_target(name, "?tasks=false")) : api.error();
  if (!run.ok() || (run->find("job") == nullptr && !member_at(*run, "goal").is_map())) return;
  if (const std::string_view repository = run->string_or("repository", top); repository != top) {
    const std::set<std::string> here = identities_of_clone(top);
    if (std::ranges::none_of(repository_identities(repository),
                             [&](const auto& one) { return here.contains(one); }))
      session.err << "note: " << name << " is a job of " << printable(repository)
                  << ", not of this repository\n";
  }
  const bool acts = std::ranges::count(kActing, command) > 0;
  if (arguments.has("json") || (!acts && std::ranges::count(kOfOneRun, command) == 0)) return;
  const JobRow job = job_row_of(**api, name);
  const bool is_fixing = job.kind == "review" && job.offers("cancel");
  if ((job.kind != "change" && !is_fixing) || job.id != name || job.run == name) return;
  const bool retries_job = command == "retry" && !arguments.has("TASK") && !arguments.has("from") &&
                           (job.status == "failed" || job.status == "needs_you");
  if (acts || retries_job) arguments.add("RUN", job.run);
  if (command != "follow")
    session.err << "note: the newest run of this job is " << printable(job.run) << "\n";
}

Result<Arguments> with_latest_run(Session& session, Arguments arguments, std::string_view operand,
                                  const RunTest& wanted) {
  if (arguments.has(operand)) return arguments;
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value run, latest_run(*api, wanted));
  arguments.add(operand, std::string(run.string_or("id", "")));
  session.err << "Latest run: " << printable(arguments.text(operand)) << "\n";
  return arguments;
}

}  // namespace ez::cli
