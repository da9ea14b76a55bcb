#include "cli/pull_request_target.h"

#include <re2/re2.h>

#include "base/ascii.h"
#include "base/split.h"
#include "base/untrusted.h"
#include "cli/repository.h"
#include "cli/text.h"
#include "config/repository_source.h"
#include "forge/forges.h"
#include "forge/stored_tokens.h"
#include "jobs/own_git.h"

namespace ez::cli {
namespace {

struct PullName {
  std::string repository;   // empty: that of the clone
  std::int64_t number = 0;  // 0: the text names none
};

PullName pull_name(std::string_view given) {
  static const RE2 pattern(
      R"((?:[#!]|(https?://[^?#\s]+?)/(?:pulls?|(?:-/)?merge_requests)/)?([1-9]\d{0,8})([/?#.].*)?)");
  PullName name;
  std::string rest;
  const bool fits = RE2::FullMatch(std::string(given), pattern, &name.repository, &name.number, &rest);
  return fits && (rest.empty() || !name.repository.empty()) ? name : PullName();
}

struct PullRemote {
  std::string name;
  std::string address;  // without a password
};

// A number is one of `upstream` if the clone has such a remote, since `origin` is then a fork.
Result<PullRemote> pull_remote(const std::string& top, const std::string& repository) {
  const auto wanted = config::parse_repository_source(repository);
  EZ_ASSIGN(const std::string listed, jobs::own_git_line(top, {"remote"}));
  for (const std::string& name : split_ended("upstream\norigin\n" + listed, '\n')) {
    const std::string address = remote_address(top, name);
    if (address.empty()) continue;
    if (repository.empty()) return PullRemote{name, address};
    const auto source = config::parse_repository_source(address);
    // The host may be an alias of ssh.
    if (wanted.ok() && source.ok() && (source->host == wanted->host || source->scheme == "ssh") &&
        lower("/" + wanted->path).ends_with(lower("/" + source->path)))
      return PullRemote{name, repository};
  }
  return Error(Code::InvalidArgument, "this clone has no remote for the repository of that pull request",
               "Run the command in a clone of it, or add it with `git remote add upstream ADDRESS`.");
}

// As forge::request_view().
Result<Value> look_up_pull(const std::string& address, std::int64_t number, Api* api,
                           const std::string& data) {
  if (api != nullptr)
    return api->post("/v1/forges/pull-request", Value::Map{{"repository", address}, {"number", number}});
  EZ_ASSIGN(auto settings, forge::forges_of_directory(data));
  const Cancellation never;
  const forge::Forges forges(std::move(settings), {}, never);
  EZ_ASSIGN(const auto project, forges.project("default", address));
  EZ_ASSIGN(const forge::PullRequest request, project->request(number));
  return forge::request_view(request);
}

// Gives the commit of the first of these refs that the remote has; empty: it has none.
Result<std::string> fetch_first_ref(const std::string& top, const std::string& remote,
                                    const std::vector<std::string>& refs) {
  std::vector<std::string> arguments{"ls-remote", "--", remote};
  arguments.insert(arguments.end(), refs.begin(), refs.end());
  EZ_ASSIGN(const std::string listed, jobs::own_git_line(top, arguments));
  for (const std::string& ref : refs) {
    for (const std::string& line : split_ended(listed, '\n')) {
      if (!line.ends_with("\t" + ref)) continue;
      EZ_TRY(jobs::own_git_line(
          top, {"fetch", "--quiet", "--no-tags", "--no-recurse-submodules", "--refmap=", "--", remote, ref}));
      return line.substr(0, line.find('\t'));
    }
  }
  return std::string();
}

// Where the head left the branch, also if the branch has merged it since.
Result<std::string> pull_base(const std::string& top, const std::string& branch, const std::string& head) {
  auto base = jobs::own_git_line(top, {"merge-base", branch, head});
  if (!base.ok()) {
    return Error(Code::GitFailed, "the pull request shares no commit with its base branch",
                 "In a shallow clone, run `git fetch --unshallow` first.");
  }
  if (*base != head) return base;
  EZ_ASSIGN(const std::string merges, jobs::own_git_line(top, {"rev-list", "--merges", "--parents",
                                                               "--reverse", head + ".." + branch}));
  for (const std::string& line : split_ended(merges, '\n')) {
    const std::vector<std::string> commits = split_ended(line, ' ');
    if (commits.size() != 3 || commits[2] != head) continue;
    return jobs::own_git_line(top, {"merge-base", commits[1], head});
  }
  return Error(Code::InvalidArgument, "the base branch has all commits of the pull request already",
               "Name them as a range: `ez review BASE.." + head.substr(0, 12) + "`.");
}

}  // namespace

bool names_pull_request(std::string_view text) { return pull_name(text).number != 0; }

Result<PullRequestTarget> fetch_pull_request(const std::string& top, std::string_view text, Api* api,
                                             const std::string& data) {
  const PullName name = pull_name(text);
  EZ_ASSIGN(const PullRemote remote, pull_remote(top, name.repository));
  PullRequestTarget target;
  target.number = name.number;
  std::string branch = "HEAD";
  if (const auto known = look_up_pull(remote.address, name.number, api, data); known.ok()) {
    branch = "refs/heads/" + forge::text_at(*known, "base");
    target.is_fork = known->bool_or("fork", true);
    target.asked =
        unmark_untrusted(forge::text_at(*known, "title") + "\n\n" + forge::text_at(*known, "body"));
  } else {
    target.note = (known.error().code() == Code::ForgeUnknown ? "no forge is set up for " + remote.name
                                                              : printable(known.error().message())) +
                  ", so the pull request counts as a fork's, without a description, into the default branch";
  }
  EZ_ASSIGN(target.head, fetch_first_ref(top, remote.name,
                                         {forge::head_ref(forge::ForgeType::kGitHub, name.number),
                                          forge::head_ref(forge::ForgeType::kGitLab, name.number)}));
  if (target.head.empty()) {
    return Error(Code::ForgeNotFound, remote.name + " has no pull request " + std::to_string(name.number),
                 "Name one of another remote by its address.");
  }
  EZ_ASSIGN(const std::string tip, fetch_first_ref(top, remote.name, {branch}));
  if (tip.empty()) return Error(Code::ForgeNotFound, remote.name + " has no " + printable(branch));
  EZ_ASSIGN(target.base, pull_base(top, tip, target.head));
  return target;
}

}  // namespace ez::cli
