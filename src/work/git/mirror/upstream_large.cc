// The part of Upstream that moves large files (LFS): where their API is, and what git knows of its hosts.
#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <cstdlib>

#include "base/base64.h"
#include "base/json.h"
#include "git/mirror/bare.h"
#include "git/mirror/upstream.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/linked_content.h"

namespace ez::agents {
namespace {

constexpr std::size_t kLargeFilesAtOnce = 500;
constexpr std::chrono::seconds kLargeQuestion{60};
constexpr std::size_t kMaxLargeListBytes = 256 * 1024 * 1024;

// Runs ssh as git would.
constexpr const char* kSshAlias =
    R"(alias.ez-ssh=!f() { c=${GIT_SSH_COMMAND:-$(git config core.sshCommand)};)"
    R"( eval "${c:-ssh}" '"$@"'; }; f)";

// Of `git lfs ls-files --debug`, which has a line "size: N" and then "oid: sha256 HASH" for each.
LargeFiles listed_large_files(const std::string& listing) {
  constexpr std::string_view kSize = "    size: ", kOid = "     oid: sha256 ";
  LargeFiles files;
  std::int64_t size = 0;
  for (const std::string& line : split_lines(listing)) {
    if (line.starts_with(kSize)) size = std::strtoll(line.c_str() + kSize.size(), nullptr, 10);
    if (!line.starts_with(kOid)) continue;
    const std::string id = line.substr(kOid.size());
    if (id.size() == 64 && is_object_id(id) && size > 0) files[id] = size;
  }
  return files;
}

std::vector<std::string> ssh_authenticate(const config::RepositorySource& source, bool upload) {
  std::string_view rest = source.location;
  const bool has_scheme = rest.starts_with("ssh://");
  if (has_scheme) rest.remove_prefix(6);
  const std::size_t end = std::min(rest.find(has_scheme ? '/' : ':'), rest.size());
  const std::string_view authority = rest.substr(0, end);
  std::string path(rest.substr(has_scheme ? end : end + 1));
  // The host's shell reads it, or a forge that only splits at spaces.
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("/._-~+@").find(static_cast<char>(c)) != std::string_view::npos;
  };
  if (!std::ranges::all_of(path, is_plain)) {
    for (std::size_t at = 0; (at = path.find('\'', at)) != std::string::npos; at += 4)
      path.replace(at, 1, R"('\'')");
    path = "'" + path + "'";
  }
  std::vector<std::string> arguments{"-c", kSshAlias, "ez-ssh"};
  if (source.port != 22) arguments.insert(arguments.end(), {"-p", std::to_string(source.port)});
  arguments.push_back(std::string(authority.substr(0, authority.find('@') + 1)) + source.host);
  arguments.push_back("git-lfs-authenticate " + path + (upload ? " upload" : " download"));
  return arguments;
}

}  // namespace

// The output; empty when git has nothing to say.
std::string Upstream::ask_git(const Git& git, const std::vector<std::string>& arguments,
                              std::string input) const {
  GitCall call = call_;
  call.arguments.insert(call.arguments.end(), arguments.begin(), arguments.end());
  call.input = std::move(input);
  call.timeout = kLargeQuestion;
  const auto said = git.text(call, stopping_);
  return said.ok() ? *said : "";
}

GuardedHosts::Settings Upstream::http_settings(const Git& git, const std::string& url) const {
  GuardedHosts::Settings settings;
  for (const std::string& entry :
       split_zero(ask_git(git, {"config", "--null", "--type=path", "--get-urlmatch", "http", url}, ""))) {
    if (const std::size_t end = entry.find('\n'); end != std::string::npos)
      settings[entry.substr(0, end)] = entry.substr(end + 1);
  }
  for (const std::string& variable : call_.environment) {
    const std::string value = variable.substr(variable.find('=') + 1);
    if (variable.starts_with("GIT_SSL_CAINFO=")) settings["http.sslcainfo"] = value;
    if (variable.starts_with("SSL_CERT_FILE=")) settings.emplace("http.sslcainfo", value);
  }
  return settings;
}

std::string Upstream::basic_authorization(const Git& git, std::string url) const {
  // Helpers keep what they know under the host without its usual port.
  const std::string usual = url.starts_with("https") ? ":443/" : ":80/";
  const std::size_t slash = url.find('/', url.find("//") + 2);
  if (slash != std::string::npos && url.substr(0, slash + 1).ends_with(usual))
    url.erase(slash + 1 - usual.size(), usual.size() - 1);
  std::string user, password;
  for (const std::string& line : split_lines(ask_git(git, {"credential", "fill"}, "url=" + url + "\n\n"))) {
    if (line.starts_with("username=")) user = line.substr(line.find('=') + 1);
    if (line.starts_with("password=")) password = line.substr(line.find('=') + 1);
  }
  return password.empty() ? "" : "Basic " + to_base64(user + ":" + password);
}

// {"href", "header"}; null: the host has no API of HTTP to tell of.
Result<Value> Upstream::large_endpoint(const Git& git, const LargeFileSettings& large, bool upload) {
  if (source_.host.empty()) return Value();
  if (source_.scheme == "ssh") {
    EZ_ASSIGN(const ProcessOutcome outcome, run(git, ssh_authenticate(source_, upload), kLargeQuestion));
    if (outcome.exit_code == 255) return failure(outcome);  // of ssh itself
    const auto said = parse_json(outcome.out);
    if (outcome.exit_code != 0 || !said.ok() || !said->is_map()) return Value();
    Value endpoint = *said;
    if (endpoint.string_or("href", "").empty()) endpoint.set("href", guessed_large_url());
    return endpoint;
  }
  std::string url = large.url;
  if (url.empty()) {
    url = source_.location;
    if (url.ends_with('/')) url.pop_back();
    url += url.ends_with(".git") ? "/info/lfs" : ".git/info/lfs";
  }
  const std::string instead = ask_git(git, {"ls-remote", "--get-url", url}, "");
  return Value(Value::Map{{"href", instead.starts_with("http") ? instead : url}});
}

std::string Upstream::guessed_large_url() const {
  const bool six = source_.host.find(':') != std::string::npos;
  return "https://" + (six ? "[" + source_.host + "]" : source_.host) + "/" + source_.path + ".git/info/lfs";
}

// For folders, and hosts that move large files over ssh itself. git-lfs follows any link, so it gets no HTTP:
// it refuses to make a client for a version that it does not know.
Status Upstream::run_large(const Git& git, std::vector<std::string> arguments,
                           const LargeFileSettings& large) {
  const std::string url = large.url.empty() && !source_.host.empty() ? source_.location : large.url;
  arguments.insert(arguments.begin(),
                   {"-c", "lfs.storage=" + large_files_folder(git), "-c", "lfs.locksverify=false", "-c",
                    "lfs.transfer.maxretries=2", "-c", "http.version=none", "lfs"});
  if (!url.empty()) arguments.insert(arguments.begin(), {"-c", "lfs.url=" + url, "-c", "lfs.pushurl=" + url});
  EZ_ASSIGN(const ProcessOutcome outcome, run(git, arguments, kLongestTransfer));
  return outcome.exit_code == 0 ? Status() : Status(failure(outcome));
}

Status Upstream::move_large(const Git& git, LargeFiles files, const LargeFileSettings& large, bool upload,
                            const std::function<Status()>& by_git_lfs) {
  if (files.empty()) return {};
  EZ_ASSIGN(Value first, large_endpoint(git, large, upload));
  if (first.is_null()) {
    Status moved = by_git_lfs();
    if (moved.ok() || source_.host.empty() || moved.error().code() == Code::ShuttingDown) return moved;
  }
  const bool guessed = first.is_null();
  const auto endpoint = [&]() -> Result<Value> {
    if (guessed) return Value(Value::Map{{"href", guessed_large_url()}});
    if (!first.is_null()) return std::exchange(first, Value());
    return large_endpoint(git, large, upload);
  };
  GuardedHosts hosts({*guard_, [&](const std::string& url) { return http_settings(git, url); },
                      [&](const std::string& url) { return basic_authorization(git, url); }});
  const Status moved = transfer_large_files({git, hosts, *stopping_, upload, endpoint}, std::move(files));
  return moved.ok() ? moved : Status(moved.error().in("large files of " + source_.location));
}

Status Upstream::fetch_large(const Git& git, const std::string& commit, const LargeFileSettings& large) {
  const std::string exclude = "--exclude=" + large.excluded;
  GitCall list = call_;
  list.arguments = {
      "-c",  "lfs.storage=" + large_files_folder(git), "lfs", "ls-files", "--debug", "--include=", exclude,
      commit};
  list.max_output_bytes = kMaxLargeListBytes;
  EZ_ASSIGN(const ProcessOutcome listed, git.run(list, stopping_));
  if (listed.exit_code != 0) return failure(listed);
  LargeFiles files = listed_large_files(listed.out);
  std::erase_if(files, [&git](const auto& file) { return has_large_file(git, file.first); });
  return move_large(git, std::move(files), large, false, [&] {
    return run_large(git, {"fetch", "--include=", exclude, kRemoteName, commit}, large);
  });
}

Status Upstream::push_large(const Git& git, const std::set<std::string>& ids,
                            const LargeFileSettings& large) {
  LargeFiles files;
  for (const std::string& id : ids) {
    struct stat facts {};
    if (::stat(large_file_path(git, id).c_str(), &facts) != 0)
      return system_error(Code::IoFailed, Code::IoFailed, "look at the large file " + id, errno);
    files[id] = facts.st_size;
  }
  return move_large(git, std::move(files), large, true, [&]() -> Status {
    for (auto next = ids.begin(); next != ids.end();) {
      std::vector<std::string> arguments{"push", "--object-id", kRemoteName};
      while (next != ids.end() && arguments.size() < kLargeFilesAtOnce) arguments.push_back(*next++);
      EZ_TRY(run_large(git, std::move(arguments), large));
    }
    return {};
  });
}

}  // namespace ez::agents
