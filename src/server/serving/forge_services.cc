#include "serving/forge_services.h"

#include "cluster/member/member.h"
#include "security/crypto/private_file.h"
#include "telemetry/log.h"

namespace ez::serving {

Status ForgeServices::load(const config::ServeOptions& options, const http::AddressGuard& outbound,
                           secrets::SealedRecords& records, const cluster::Member* member,
                           const std::function<bool()>& is_private) {
  data_ = options.data;
  const auto file = [&](const std::string& named, const std::string& usual) {
    return named.empty() && !security::is_absent(data_ + usual) ? data_ + usual : named;
  };
  // The token of whoever starts a shared server is not for all its users.
  EZ_ASSIGN(auto settings, forge::load_forges(file(options.forges_file, "/forges.yaml"), !options.tls));
  EZ_ASSIGN(notices_, teamwork::load_notices(file(options.notices_file, "/notices.yaml")));
  const forge::StoredTokens tokens(records, [member]() -> Result<bool> {
    if (member == nullptr) return true;
    EZ_ASSIGN(const auto older, member->older_members("seals_forge_tokens"));
    return older.empty();
  });
  for (forge::ForgeSettings& one : settings) {
    tokens.attach(one);
    if (one.may_use_own_token) one.may_use_own_token = is_private;
  }
  forges_.emplace(std::move(settings), outbound, stop_);
  registry_.emplace(*forges_, tokens,
                    options.forges_file.empty() ? data_ + "/forges.yaml" : options.forges_file, data_,
                    outbound, stop_);
  if (!options.cluster_url.empty()) EZ_TRY(registry_->use_shared_file());
  seal_tokens();
  return {};
}

void ForgeServices::seal_tokens() {
  if (const Status sealed = registry_->seal_tokens(); !sealed.ok())
    EZ_LOG(kWarning, "forge", "a token is not encrypted yet", {"error", sealed.error().to_string()});
}

void ForgeServices::give_logins(agents::MirrorOptions& mirrors) const {
  mirrors.login = [this](const std::string& name_space,
                         const config::RepositorySource& source) -> Result<agents::GitLogin> {
    const auto project = forges_->project(name_space, source.location);
    if (!project.ok() || !(*project)->url().starts_with(source.scheme + "://")) return agents::GitLogin();
    EZ_ASSIGN(const std::string token, (*project)->connection().token((*project)->name()));
    return agents::GitLogin{"", token};
  };
  mirrors.moved_to = [this](const std::string& name_space,
                            const config::RepositorySource& source) -> std::string {
    const auto project = forges_->project(name_space, source.location);
    if (!project.ok()) return "";
    const auto facts = (*project)->facts();
    return facts.ok() && forges_->project(name_space, facts->url).ok() ? facts->url + ".git" : "";
  };
  mirrors.has_ended = [this](const std::string& name_space, const std::string& address,
                             std::int64_t number) -> Result<bool> {
    const auto project = forges_->project(name_space, address);
    if (!project.ok()) return false;
    const auto request = (*project)->request(number);
    if (request.ok()) return request->state != "open";
    if (request.error().code() == Code::ForgeNotFound) return false;
    return Error(request.error().retry() ? Code::RemoteUnreachable : Code::RemoteRefused,
                 "the last pull request of the run's branch cannot be read: " + request.error().message());
  };
}

Status ForgeServices::open(engine::Engine& engine, storage::AttemptLogs& logs, storage::BlobStore& blobs,
                           const agents::Mirrors& mirrors, security::Authorizer& authorizer,
                           queue::EmbeddedBus& bus) {
  teamwork::Ports ports{engine, logs, blobs, mirrors, *forges_, authorizer, stop_, data_};
  ports.registry = &*registry_;
  return teamwork_.emplace(ports, bus, std::move(notices_)).open();
}

void ForgeServices::watch(const std::vector<messaging::TriggerSpec>& triggers) {
  for (const messaging::TriggerSpec& spec : triggers)
    teamwork_->intake().watch({spec.name_space, spec.name, spec.topic, spec.forge});
}

void ForgeServices::stop() {
  if (teamwork_) teamwork_->stop();
}

}  // namespace ez::serving
