#include "forge/forges.h"

#include <algorithm>

#include "base/ascii.h"
#include "forge/github_style.h"

namespace ez::forge {
namespace {

// Its name; empty when the address is not of that forge, or the namespace may not use it.
std::string usable_project(const ForgeSettings& forge, const std::string& name_space,
                           std::string_view address) {
  if (forge.may_use_own_token && !forge.may_use_own_token()) return "";
  const std::string name = repository_on(forge, address);
  return matches_any(forge.namespaces, name_space) && matches_any(forge.repositories, name) ? name : "";
}

}  // namespace

Forges::Forges(std::vector<ForgeSettings> settings, http::AddressGuard outbound, const Cancellation& stop)
    : outbound_(std::move(outbound)), stop_(stop) {
  for (ForgeSettings& forge : settings)
    connections_.push_back(std::make_shared<Connection>(std::move(forge), outbound_, stop_));
}

void Forges::put(ForgeSettings settings) {
  auto made = std::make_shared<Connection>(std::move(settings), outbound_, stop_);
  const std::lock_guard lock(mutex_);
  for (auto& connection : connections_) {
    if (connection->settings().name == made->settings().name) return connection.swap(made);
  }
  connections_.push_back(std::move(made));
}

bool Forges::remove(std::string_view name) {
  const std::string copy(name);  // it may belong to the connection that goes
  const std::lock_guard lock(mutex_);
  return std::erase_if(connections_, [&](const auto& each) { return each->settings().name == copy; }) > 0;
}

std::vector<std::shared_ptr<Connection>> Forges::connections() const {
  const std::lock_guard lock(mutex_);
  return connections_;
}

std::unique_ptr<Project> project_on(const std::shared_ptr<Connection>& connection, const std::string& name) {
  if (connection->settings().type == ForgeType::kGitHub) return github_project(*connection, name);
  if (connection->settings().type == ForgeType::kGitLab) return gitlab_project(*connection, name);
  return gitea_project(*connection, name);
}

Result<std::unique_ptr<Project>> Forges::project(const std::string& name_space,
                                                 std::string_view address) const {
  for (const auto& connection : connections()) {
    const std::string name = usable_project(connection->settings(), name_space, address);
    if (!name.empty() && !is_tracker(connection->settings().type)) return project_on(connection, name);
  }
  // What stands before an @ may be a password.
  return Error(Code::ForgeUnknown, "the namespace " + name_space + " has no forge for " +
                                       std::string(address.substr(address.rfind('@') + 1, 200)) +
                                       ": connect it with `ez forge add URL`, or give a server without "
                                       "accounts GITHUB_TOKEN or GITLAB_TOKEN");
}

Result<std::unique_ptr<Tracker>> Forges::tracker(const std::string& name_space,
                                                 std::string_view address) const {
  for (const auto& connection : connections()) {
    const std::string key = usable_project(connection->settings(), name_space, address);
    if (!key.empty() && is_tracker(connection->settings().type)) return tracker_on(*connection, key);
  }
  return Error(Code::ForgeUnknown,
               "the namespace " + name_space + " has no tracker for " +
                   std::string(address.substr(address.rfind('@') + 1, 200)),
               "`ez tracker add URL` connects one. A project's address ends with /browse/KEY or /team/KEY.");
}

Result<std::unique_ptr<IssueSource>> Forges::issues(const std::string& name_space,
                                                    std::string_view address) const {
  if (auto found = tracker(name_space, address); found.ok())
    return std::unique_ptr<IssueSource>(std::move(*found));
  EZ_ASSIGN(auto repository, project(name_space, address));
  return std::unique_ptr<IssueSource>(std::move(repository));
}

Result<WebhookSubject> Forges::read_webhook(std::string_view forge, const HeaderLookup& header,
                                            std::string_view body) const {
  for (const auto& connection : connections()) {
    const ForgeSettings& known = connection->settings();
    if (known.name != forge) continue;
    const auto secret = known.webhook_secret.read();
    if (!secret.ok() || !is_authentic_webhook(known.type, *secret, header, body, system_clock().now_ms()))
      break;
    EZ_ASSIGN(WebhookSubject subject, webhook_subject(known, header, body));
    if (header("X-GitHub-Event") == "pull_request_review_thread" && !subject.requests.empty())
      connection->cache().erase(threads_cache_key(subject.repository, subject.requests.front()));
    return subject;
  }
  return Error(Code::Unauthenticated, "the webhook is not signed with the secret of that forge",
               "Give the forge the `webhook_secret` of forges.yaml.");
}

Result<bool> is_trusted(IssueSource& project, const Person& person, const std::vector<std::string>& allowed) {
  if (allowed.empty()) return project.may_write(person);
  return std::ranges::any_of(allowed,
                             [&](const std::string& login) { return lower(login) == lower(person.login); });
}

}  // namespace ez::forge
