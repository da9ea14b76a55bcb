#include "git/mirror/linked_transfer.h"

#include <algorithm>

#include "git/mirror/bare.h"
#include "git/workspace/git_diff.h"

namespace ez::agents {
namespace {

// A file of a commit in the form of git's configuration; empty when it is absent.
std::map<std::string, std::string> committed_settings(const Git& git, const std::string& blob) {
  std::map<std::string, std::string> settings;
  const auto text = git.text({"config", "--blob", blob, "--no-includes", "--null", "--list"});
  if (!text.ok()) return settings;
  for (const std::string& entry : split_zero(*text)) {
    const std::size_t end = entry.find('\n');
    if (end != std::string::npos) settings[entry.substr(0, end)] = entry.substr(end + 1);
  }
  return settings;
}

}  // namespace

Result<config::RepositorySource> linked_address(const config::RepositorySource& parent,
                                                std::string_view url) {
  std::string front = url.starts_with('/') ? "file://" : "";
  if (url.starts_with("./") || url.starts_with("../"))
    front = parent.location + (parent.location.ends_with('/') ? "" : "/");
  for (; url.starts_with("./") || url.starts_with("../"); url.remove_prefix(url.find('/') + 1)) {
    if (url.starts_with("../") && front.size() > 1)
      front.erase(front.find_last_of("/:", front.size() - 2) + 1);
  }
  EZ_ASSIGN(auto source, config::parse_repository_source(front + std::string(url)));
  if (source.host.empty() && !parent.host.empty()) {
    return Error(Code::RepositoryInvalid, "it names a folder of the server's machine",
                 "Give it an address in the repository, or `update = none` in .gitmodules.");
  }
  // Who reaches a host by a token has no key for it.
  if (source.scheme == "ssh" && source.host == parent.host && parent.scheme.starts_with("http")) {
    const std::string host = parent.location.substr(0, parent.location.find('/', parent.scheme.size() + 3));
    return config::parse_repository_source(host + "/" + source.path + ".git");
  }
  return source;
}

Result<Upstream> LinkedTransfer::open_large(const Source& source, const std::string& commit, bool to_push,
                                            LargeFileSettings& large) const {
  auto settings = committed_settings(git_, commit + ":.lfsconfig");
  large = {settings[to_push && settings.contains("lfs.pushurl") ? "lfs.pushurl" : "lfs.url"],
           settings["lfs.fetchexclude"]};
  if (large.url.empty()) return Upstream::open(options_, stopping_, name_space_, source);
  const auto host = linked_address(source, large.url);
  if (!host.ok()) return host.error().in(".lfsconfig");
  EZ_TRY(options_.confine(*host));
  large.url = host->location;
  return Upstream::open(options_, stopping_, name_space_, *host);
}

Status LinkedTransfer::fetch_large(const Source& source, const std::string& start, const std::string& commit,
                                   const LinkedContent& linked) const {
  const auto is_here = [this](const std::string& id) { return has_large_file(git_, id); };
  if (std::ranges::all_of(linked.large, is_here)) return {};
  LargeFileSettings large;
  EZ_ASSIGN(Upstream host, open_large(source, start, false, large));
  EZ_ASSIGN(const FileLock turn, lock_transfers(git_));
  return host.fetch_large(git_, commit, large);
}

Status LinkedTransfer::fetch(const Source& source, const std::string& start, const std::string& commit) {
  const std::string complete = read_git_file(git_, "ez-complete");
  if (complete == commit) return {};
  EZ_ASSIGN(const LinkedContent linked, find_linked(git_, is_object_id(complete) ? complete : "", commit));
  EZ_TRY(fetch_large(source, start, commit, linked));
  EZ_TRY(fetch_modules(source, commit, linked, 0));
  EZ_ASSIGN(const FileLock lock, lock_branches(git_));
  return write_git_file(git_, "ez-complete", commit);
}

Status LinkedTransfer::fetch_modules(const Source& parent, const std::string& commit,
                                     const LinkedContent& linked, int depth) {
  if (linked.modules.empty() || depth > kMaxModuleDepth) return {};
  const auto settings = committed_settings(git_, commit + ":.gitmodules");
  for (const auto& [key, path] : settings) {
    if (!key.ends_with(".path") || !linked.modules.contains(path)) continue;
    const std::string section = key.substr(0, key.rfind('.'));
    const auto url = settings.find(section + ".url"), update = settings.find(section + ".update");
    if (url == settings.end() || (update != settings.end() && update->second == "none")) continue;
    const Status fetched = fetch_module(parent, url->second, linked.modules.at(path), depth);
    if (!fetched.ok()) return fetched.error().in("the submodule " + path.substr(0, 200));
  }
  return {};
}

Status LinkedTransfer::fetch_module(const Source& parent, const std::string& url, const std::string& commit,
                                    int depth) {
  if (++modules_ > kMaxModules)
    return Error(Code::RepositoryInvalid, "it is one of more than " + std::to_string(kMaxModules));
  EZ_ASSIGN(const Source source, linked_address(parent, url));
  EZ_TRY(options_.confine(source));
  EZ_ASSIGN(Upstream upstream, Upstream::open(options_, stopping_, name_space_, source));
  EZ_TRY(upstream.fetch(git_, commit, commit, false));
  EZ_ASSIGN(const LinkedContent linked, find_linked(git_, "", commit));
  EZ_TRY(fetch_large(source, commit, commit, linked));
  return fetch_modules(source, commit, linked, depth + 1);
}

Status LinkedTransfer::push(const Source& source, const std::string& start, const std::string& head) const {
  EZ_ASSIGN(const auto ids, find_new_large(git_, {head, "^" + start}));
  if (ids.empty()) return {};
  LargeFileSettings large;
  // Of the start: a task does not say where files are sent.
  EZ_ASSIGN(Upstream host, open_large(source, start, true, large));
  return host.push_large(git_, ids, large);
}

}  // namespace ez::agents
