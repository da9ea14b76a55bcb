#include "teamwork/publishing/target.h"

#include "base/ascii.h"
#include "orchestration/issue_labels.h"
#include "orchestration/publishing.h"

namespace ez::teamwork {
namespace {

struct PresentProject {
  std::unique_ptr<forge::Project> project;
  forge::RepositoryFacts facts;
  config::RepositorySource source;
  std::string given_url;
};

Result<std::string> forge_address(const agents::RepositoryPart& part, const Value& rules) {
  if (!part.source.host.empty()) return part.source.location;
  const std::string remote(rules.string_or("remote", "origin"));
  auto address = part.git.text({"config", "--get", "remote." + remote + ".url"});
  if (address.ok()) return address;
  return Error(Code::ForgeUnknown, part.source.location + " has no remote " + remote,
               "Add it with `git remote add`, or name another one.");
}

Result<PresentProject> present_project(const Ports& ports, const std::string& name_space,
                                       const std::string& address) {
  PresentProject out;
  EZ_ASSIGN(const auto given, ports.forges.project(name_space, address));
  out.given_url = given->url();
  EZ_ASSIGN(out.facts, given->facts());
  EZ_ASSIGN(out.project, ports.forges.project(name_space, out.facts.url));
  EZ_ASSIGN(out.source, config::parse_repository_source(out.project->url() + ".git"));
  return out;
}

// A fork with issues of its own is a project of its own, and a stack needs its branches beside its requests.
bool proposes_upstream(const Ports& ports, const core::Run& run, const Value& rules,
                       const PresentProject& own, const Value::List& recorded) {
  if (!recorded.empty()) return recorded.front().bool_or("from_fork", false);
  if (!orchestration::ticket_key(run.get_labels()).empty()) return false;  // its text is not for outsiders
  const std::string* issue = orchestration::find_label(run.get_labels(), orchestration::kIssueLabel);
  const auto has_issue = [&](const std::string& url) {
    return issue != nullptr && lower(*issue).starts_with(lower(url) + "#");
  };
  return !own.facts.parent_url.empty() && rules.bool_or("upstream", true) && !has_issue(own.given_url) &&
         !has_issue(own.facts.url) && !rules.bool_or("stacked", false) &&
         ports.forges.project(run.workflow->namespace_name, own.facts.parent_url).ok();
}

// The first of `names` that is a branch, under its present name.
Result<std::string> first_branch(forge::Project& project, const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    if (name.empty()) continue;
    const auto branch = project.branch(name);
    if (branch.ok()) return branch->name;
    if (branch.error().code() != Code::ForgeNotFound) return branch.error();
  }
  return Error(Code::ForgeNotFound, project.name() + " has no branch " + names.back());
}

}  // namespace

Result<Target> find_target(const Ports& ports, const core::Run& run, const Value& rules, const Value& record,
                           std::size_t index, const agents::RepositoryPart& part) {
  const std::string& name_space = run.workflow->namespace_name;
  EZ_ASSIGN(const std::string address, forge_address(part, rules));
  EZ_ASSIGN(PresentProject own, present_project(ports, name_space, address));
  Value::List recorded = list_at(record, "requests");
  std::erase_if(recorded, [&](const Value& known) {
    return known.find("part") != nullptr ? text_at(known, "part") != std::to_string(index)
                                         : text_at(known, "repository") != own.given_url;
  });
  const config::RepositorySource remote = own.source;
  const std::string usual = own.facts.default_branch;
  std::unique_ptr<forge::Project> fork;
  if (proposes_upstream(ports, run, rules, own, recorded)) {
    const std::string context = own.project->name() + " is a fork (`upstream: false` proposes inside it)";
    auto parent = present_project(
        ports, name_space, recorded.empty() ? own.facts.parent_url : text_at(recorded.front(), "repository"));
    if (!parent.ok()) return parent.error().in(context);
    fork = std::exchange(own, std::move(*parent)).project;
  }
  // A pull request that exists has followed its base, where that was renamed or deleted.
  std::vector<std::string> names{text_at(rules, "base")};
  if (names.front().empty() || !recorded.empty()) {
    const std::string begun = run.base.starts_with("origin/") ? run.base.substr(7) : run.base;
    names.insert(names.end(),
                 {run.definition().base ? begun : "", part.source.ref, own.facts.default_branch});
  }
  EZ_ASSIGN(const std::string name, first_branch(*own.project, names));
  EZ_ASSIGN(const agents::RemoteHead base, ports.mirrors.fetch(name_space, part.git, own.source, name));
  if (base.branch.empty()) return Error(Code::ForgeNotFound, own.project->name() + " has no branch " + name);
  forge::CommitSettings commits = own.project->settings().commits;
  for (const std::string& person : texts_at(rules, "co_authors")) commits.co_authors.push_back(person);
  const bool reports_to_fork = fork && !own.facts.may_push.value_or(false);
  return Target{index,
                part,
                std::move(recorded),
                std::move(own.project),
                std::move(fork),
                reports_to_fork,
                own.facts.is_public,
                own.source,
                remote,
                usual,
                base,
                {part.git, commits, base.commit}};
}

Result<std::unique_ptr<forge::Project>> first_project(const Ports& ports, const core::Run& run) {
  EZ_ASSIGN(const auto sources, config::parse_repository_sources(run.repository));
  std::string address = sources.front().location;
  if (!sources.front().is_address()) {
    EZ_ASSIGN(const agents::Git git, agents::Git::open(address));
    EZ_ASSIGN(address, forge_address({sources.front(), git, "", ""}, run.definition().publish));
  }
  return ports.forges.project(run.workflow->namespace_name, address);
}

}  // namespace ez::teamwork
