#include "cli/latest_run.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "base/value_members.h"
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
