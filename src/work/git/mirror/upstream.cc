#include "git/mirror/upstream.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "base/environment_text.h"
#include "base/sha256.h"
#include "environments/address.h"
#include "git/mirror/bare.h"
#include "git/mirror/borrowing.h"
#include "git/workspace/git_locks.h"
#include "git/workspace/packed_refs.h"
#include "git/workspace/spool.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::chrono::seconds kUpstreamSilence{60};
constexpr std::size_t kMaxGitWords = 600;

constexpr const char* kNetworkVariables[] = {"PATH",           "https_proxy",  "HTTPS_PROXY", "http_proxy",
                                             "all_proxy",      "ALL_PROXY",    "no_proxy",    "NO_PROXY",
                                             "GIT_SSL_CAINFO", "SSL_CERT_FILE"};
// What ssh and the usual credential helpers find a person's keys by.
constexpr const char* kKeyringVariables[] = {
    "SSH_AUTH_SOCK", "DBUS_SESSION_BUS_ADDRESS", "XDG_RUNTIME_DIR", "XDG_CACHE_HOME", "GNUPGHOME",
    "GIT_ASKPASS",   "GIT_SSH_COMMAND"};
// Git has no exit status that tells an answer from the lack of one.
constexpr std::string_view kWordsOfRefusal[] = {"Authentication failed",
                                                "could not read Username",
                                                "could not read Password",
                                                "not found",
                                                "returned error: 30",
                                                "returned error: 401",
                                                "returned error: 403",
                                                "Permission denied",
                                                "Host key verification failed",
                                                "a git repository",
                                                "[remote rejected]",
                                                "not our ref",
                                                "couldn't find remote ref",
                                                "[404]",
                                                "denied to"};

// The variables that the forges' own tools read, each for its host alone.
std::string token_of_environment(const std::string& origin) {
  if (origin == "https://gitlab.com:443") return environment_text("GITLAB_TOKEN");
  if (origin != "https://github.com:443") return "";
  const std::string first = environment_text("GH_TOKEN");
  return first.empty() ? environment_text("GITHUB_TOKEN") : first;
}

// Only on the same host, which has passed the guard and may have the token.
std::string renamed_location(const MirrorOptions& options, const std::string& name_space,
                             const config::RepositorySource& source) {
  const std::string address = options.moved_to ? options.moved_to(name_space, source) : "";
  if (address.empty()) return "";
  const auto renamed = config::parse_repository_source(address);
  const bool allowed = renamed.ok() && renamed->origin() == source.origin() &&
                       (!options.confine || options.confine(*renamed).ok());
  return allowed ? renamed->location : "";
}

}  // namespace

Result<Upstream> Upstream::open(const MirrorOptions& options, const Cancellation& stopping,
                                const std::string& name_space, const config::RepositorySource& source) {
  Upstream upstream(source, stopping, options.guard);
  const bool own_credentials = upstream.call_.as_owner = options.own_credentials();
  EZ_TRY(upstream.pass_guard(options));
  EZ_ASSIGN(RemoteAccess access, options.access(name_space, source));
  upstream.depth_ = access.depth;
  std::vector<std::string>& environment = upstream.call_.environment;
  environment = {source.host.empty() ? "GIT_ALLOW_PROTOCOL=file" : "GIT_ALLOW_PROTOCOL=https:http:ssh",
                 "GCM_INTERACTIVE=never"};
  const auto pass_on = [&environment](const char* name) {
    if (const char* value = std::getenv(name)) environment.push_back(std::string(name) + "=" + value);
  };
  std::for_each(std::begin(kNetworkVariables), std::end(kNetworkVariables), pass_on);
  if (own_credentials) std::for_each(std::begin(kKeyringVariables), std::end(kKeyringVariables), pass_on);
  upstream.set("core.fsync", "committed,reference");
  upstream.set("core.askPass", "");
  upstream.set("protocol.version", "2");
  upstream.set("fetch.unpackLimit", "1");  // a pack arrives whole or not at all
  if (source.scheme == "ssh") EZ_TRY(upstream.use_ssh(access, own_credentials));
  if (!source.scheme.starts_with("http")) return upstream;
  upstream.new_location_ = [&options, name_space, source] {
    return renamed_location(options, name_space, source);
  };
  if (access.login.token.empty() && options.login) {
    EZ_ASSIGN(access.login, options.login(name_space, source));
  }
  if (access.login.token.empty() && own_credentials)
    access.login.token = token_of_environment(source.origin());
  EZ_TRY(upstream.use_http(access.login, access.ca_file));
  return upstream;
}

void Upstream::set(const std::string& name, const std::string& value) {
  call_.arguments.insert(call_.arguments.end(), {"-c", name + "=" + value});
}

Status Upstream::pass_guard(const MirrorOptions& options) {
  if (source_.host.empty()) return {};
  // The user's configuration of ssh may know the name, and so may a proxy.
  if (source_.scheme == "ssh" && call_.as_owner && environments::look_up(source_.host, source_.port).empty())
    return {};
  const bool may_be_unknown = source_.scheme == "https" && has_https_proxy();
  EZ_ASSIGN(const std::string pin,
            pin_allowed_host(options.guard, source_.host, source_.port, may_be_unknown));
  // Git is not to ask again, and get another answer.
  if (!pin.empty()) set("http.curloptResolve", pin);
  return {};
}

Status Upstream::use_http(const GitLogin& login, const std::string& ca_file) {
  set("http.followRedirects", "false");
  set("http.lowSpeedLimit", "1");
  set("http.lowSpeedTime", std::to_string(kUpstreamSilence.count()));
  if (!ca_file.empty()) call_.environment.push_back("GIT_SSL_CAINFO=" + ca_file);
  if (login.token.empty()) return {};
  if ((login.user + login.token).find_first_of("\r\n") != std::string::npos)
    return Error(Code::RemoteRefused, "the token for " + source_.location + " has several lines");
  token_ = login.token;
  call_.environment.push_back("EZ_GIT_USER=" + (login.user.empty() ? "x-access-token" : login.user));
  call_.environment.push_back("EZ_GIT_TOKEN=" + token_);
  set("credential.helper", "");  // the user's own would store it
  set("credential." + source_.origin() + ".helper",
      R"(!f() { printf 'username=%s\npassword=%s\n' "$EZ_GIT_USER" "$EZ_GIT_TOKEN"; }; f)");
  return {};
}

Status Upstream::use_ssh(const RemoteAccess& access, bool own_credentials) {
  if (own_credentials && access.ssh_key.empty() && access.known_hosts_file.empty()) return {};
  std::string command = "ssh -o BatchMode=yes -o ConnectTimeout=30 -o ServerAliveInterval=20";
  if (!own_credentials) command += " -F none -o IdentityAgent=none -o IdentityFile=none";
  if (!access.ssh_key.empty()) {
    std::string key = access.ssh_key + "\n";
    std::erase(key, '\r');
    EZ_ASSIGN(ssh_key_, memory_file("ssh-key", key));
    ::fchmod(ssh_key_.get(), 0600);
    command += " -o IdentitiesOnly=yes -i " + spool_path(ssh_key_);
  }
  if (!access.known_hosts_file.empty()) {
    call_.environment.push_back("EZ_KNOWN_HOSTS=\"" + access.known_hosts_file + "\"");
    command += R"( -o StrictHostKeyChecking=yes -o "UserKnownHostsFile=$EZ_KNOWN_HOSTS")";
  }
  call_.environment.push_back("GIT_SSH_COMMAND=" + command);
  return {};
}

Result<ProcessOutcome> Upstream::run(const Git& git, const std::vector<std::string>& arguments,
                                     std::chrono::milliseconds timeout) {
  GitCall call = call_;
  call.arguments.insert(call.arguments.end(),
                        {"-c", std::string("remote.") + kRemoteName + ".url=" + source_.location});
  call.arguments.insert(call.arguments.end(), arguments.begin(), arguments.end());
  call.timeout = timeout;
  auto outcome = git.run(call, stopping_);
  if (stopping_->cancelled()) return Error(Code::ShuttingDown, "the server stops");
  if (!outcome.ok()) {
    const std::string& said = outcome.error().message();
    return Error(Code::RemoteUnreachable,
                 source_.location + said.substr(std::min(said.rfind(": "), said.size())));
  }
  if (outcome->err.find("returned error: 301") == std::string::npos) return outcome;
  if (source_.location.ends_with(".git")) {
    const std::string renamed = new_location_ ? std::exchange(new_location_, nullptr)() : "";
    if (renamed.empty()) return outcome;
    source_.location = renamed;
    return run(git, arguments, timeout);
  }
  // GitLab sends those who leave out ".git" to the address with it.
  if (source_.location.ends_with('/')) source_.location.pop_back();
  source_.location += ".git";
  return run(git, arguments, timeout);
}

Error Upstream::failure(const ProcessOutcome& outcome) const {
  std::string said;
  for (const std::string& line : split_lines(outcome.err + outcome.out)) said += " " + line;
  for (std::size_t at = 0; !token_.empty() && (at = said.find(token_, at)) != std::string::npos; at += 3)
    said.replace(at, token_.size(), "***");
  std::erase_if(said, [](unsigned char c) { return c < ' ' || c > '~'; });
  const auto says = [&said](std::string_view words) { return said.find(words) != std::string::npos; };
  const std::string message = source_.location + ":" + said.substr(0, kMaxGitWords);
  if (says("No space left")) return Error(Code::DiskFull, message);
  if (says("'lfs' is not a git command")) {
    return Error(Code::RepositoryInvalid, source_.location + " has large files (LFS), and git-lfs is missing",
                 "Install git-lfs on the server's machine.");
  }
  if (says("promisor remote")) {
    return Error(
        Code::RepositoryInvalid, source_.location + " is a partial clone and lacks parts of its history",
        "Name the repository that it was cloned from, or set `depth: 1` under `git` of security.yaml.");
  }
  if (says("returned error: 30"))
    return Error(Code::RemoteRefused, message,
                 "It has moved, and no redirect is followed: give its new address.");
  const bool refused = std::any_of(std::begin(kWordsOfRefusal), std::end(kWordsOfRefusal), says);
  return Error(refused ? Code::RemoteRefused : Code::RemoteUnreachable, message);
}

Result<RemoteRefs> Upstream::list(const Git& git, const std::vector<std::string>& names) {
  std::vector<std::string> arguments{"ls-remote", "--symref"};
  // So the host leaves out what it keeps for each pull request.
  if (std::find(names.begin(), names.end(), "HEAD") == names.end())
    arguments.insert(arguments.end(), {"--heads", "--tags"});
  arguments.emplace_back(kRemoteName);
  arguments.insert(arguments.end(), names.begin(), names.end());
  EZ_ASSIGN(const ProcessOutcome outcome, run(git, arguments, kUpstreamSilence));
  if (outcome.exit_code != 0) return failure(outcome);
  constexpr std::string_view kLeadsTo = "ref: refs/heads/";
  RemoteRefs refs;
  for (const std::string& line : split_lines(outcome.out)) {
    const std::size_t tab = line.find('\t');
    const std::string value = line.substr(0, tab), name = line.substr(tab + 1);
    if (is_object_id(value)) refs.ids[name] = value;
    if (name == "HEAD" && value.starts_with(kLeadsTo)) refs.default_branch = value.substr(kLeadsTo.size());
  }
  return refs;
}

Result<std::string> Upstream::fetch(const Git& git, const std::string& name, const std::string& id,
                                    bool with_tags) {
  // Not under its own name: a branch a/b may have taken the place of a branch a.
  const std::string kept = "refs/ez/fetched/" + sha256_hex(source_.identity() + " " + name).substr(0, 24);
  const auto is_here = [&] { return stored_ref(git, kept) == id; };
  if (is_here()) return git.commit_of(id);
  EZ_ASSIGN(const FileLock lock, lock_transfers(git));
  if (is_here()) return git.commit_of(id);  // brought by who had the turn
  ::unlink((git.common_dir() + "/" + kept + ".lock").c_str());
  std::vector<std::string> arguments{"fetch",
                                     "--quiet",
                                     "--update-shallow",
                                     "--no-prune",
                                     "--no-write-fetch-head",
                                     "--no-recurse-submodules"};
  if (!with_tags) arguments.emplace_back("--no-tags");
  if (depth_ > 0) {
    EZ_ASSIGN(const std::string any, git.text({"for-each-ref", "--count=1"}));
    if (any.empty()) arguments.push_back("--depth=" + std::to_string(depth_));
  }
  arguments.insert(arguments.end(), {kRemoteName, "+" + name + ":" + kept});
  const auto view = is_mirror_name(git.common_dir()) ? view_without_run_branches(git) : nullptr;
  if (view) call_.git_dir = view->path();
  auto fetched = run(git, arguments, kLongestTransfer);
  call_.git_dir.clear();
  // The lock of a git that was killed is recognized only by its path in the mirror.
  if (view && fetched.ok() && !lock_in_the_way(fetched->err).empty())
    fetched = run(git, arguments, kLongestTransfer);
  EZ_ASSIGN(const ProcessOutcome outcome, std::move(fetched));
  if (outcome.exit_code != 0) return failure(outcome);
  return git.commit_of(kept);
}

Result<bool> Upstream::push(const Git& git, const std::string& commit, const std::string& branch,
                            const std::string& expected) {
  const std::string ref = "refs/heads/" + branch;
  EZ_ASSIGN(const ProcessOutcome outcome,
            run(git,
                {"push", "--porcelain", "--no-follow-tags", "--no-signed", "--recurse-submodules=no",
                 "--force-with-lease=" + ref + ":" + expected, kRemoteName, commit + ":" + ref},
                kLongestTransfer));
  if (outcome.exit_code == 0) return true;
  if (outcome.out.find("(stale info)") != std::string::npos) return false;
  return failure(outcome);
}

}  // namespace ez::agents
