#include "security/tls/authority.h"

#include <algorithm>

#include "base/base64.h"
#include "base/fields.h"
#include "base/json.h"
#include "base/sha256.h"
#include "security/crypto/primitives.h"
#include "security/crypto/private_file.h"
#include "security/jose/jwk.h"
#include "security/token_file.h"

namespace ez::security {
namespace {

constexpr std::int64_t kAuthorityLifetimeMs = 20LL * 365 * 86'400'000;
constexpr std::string_view kJoinPrefix = "ezj_";  // then the secret, a dot, the thumbprint
constexpr std::size_t kJoinPartBytes = 43;
constexpr std::size_t kMaxWorkerName = 64;
constexpr std::size_t kMaxWorkersFileBytes = 64 * 1024 * 1024;

Result<CertifiedKey> load_or_create_authority(const std::string& path, std::int64_t now_ms) {
  if (is_absent(path)) {
    CertifiedKey made{Key::generate(KeyType::kP256), {}};
    const CertificateOrder order{CertificateOrder::Use::kAuthority, authority_name(jwk_thumbprint(made.key)),
                                 now_ms, kAuthorityLifetimeMs};
    EZ_ASSIGN(Certificate certificate, issue_certificate(order, made.key, made));
    made.chain.push_back(std::move(certificate));
    EZ_TRY(replace_private_file(path, made.pem()));
  }
  EZ_ASSIGN(const std::string pem, read_private_file(path));
  auto own = CertifiedKey::from_pem(pem, pem, now_ms);
  if (own.ok()) return own;
  return Error(own.error().code(), path + ": " + own.error().message(),
               "Restore it from a backup, or remove its folder: then every worker has to join again.");
}

Error must_join_again(const std::string& why) {
  return Error(Code::Unauthenticated, why, "Join with a new token of `ez tls invite NAME`.");
}

}  // namespace

Result<std::string> authority_of_join_token(std::string_view token) {
  const std::size_t dot = kJoinPrefix.size() + kJoinPartBytes;
  if (!token.starts_with(kJoinPrefix) || token.size() != dot + 1 + kJoinPartBytes || token[dot] != '.' ||
      !from_base64url(token.substr(dot + 1)))
    return Error(Code::InvalidArgument, "that is no join token",
                 "Give all of what `ez tls invite NAME` printed.");
  return std::string(token.substr(dot + 1));
}

Result<std::shared_ptr<Authority>> Authority::open(const std::string& folder, std::int64_t lifetime_ms,
                                                   Clock& clock) {
  EZ_ASSIGN(CertifiedKey own, load_or_create_authority(folder + "/authority.pem", clock.now_ms()));
  const std::string pem = own.chain.front().pem();
  if (const auto copy = read_private_file(folder + "/ca.pem"); !copy.ok() || *copy != pem)
    EZ_TRY(replace_private_file(folder + "/ca.pem", pem));
  std::shared_ptr<Authority> authority(
      new Authority(folder + "/workers.json", std::move(own), lifetime_ms, clock));
  EZ_TRY(authority->load());
  return authority;
}

Status Authority::load() {
  if (is_absent(file_)) return {};
  EZ_ASSIGN(const std::string text, read_private_file(file_, kMaxWorkersFileBytes));
  const auto json = parse_json(text);
  if (!json.ok() || !json->is_map()) {
    return Error(Code::IoFailed, file_ + " is damaged",
                 "Restore it from a backup, or remove it: then every worker has to join again.");
  }
  for (const auto& [id, entry] : json->as_map()) {
    workers_[id] = {std::string(entry.string_or("name", "")),
                    std::string(entry.string_or("token_sha256", "")), entry.int_or("expires_ms", 0),
                    Fields(entry).lines("sources", text.size(), text.size())};
  }
  return {};
}

Status Authority::store(Workers workers) {
  Value::Map json;
  for (const auto& [id, worker] : workers)
    json.emplace_back(id, Value::Map{{"name", worker.name},
                                     {"token_sha256", worker.token_sha256},
                                     {"expires_ms", worker.expires_ms},
                                     {"sources", Value::List(worker.sources.begin(), worker.sources.end())}});
  EZ_TRY(replace_private_file(file_, to_json(std::move(json))));
  const std::lock_guard lock(mutex_);
  workers_.swap(workers);
  return {};
}

Authority::Workers Authority::unexpired() const {
  const std::lock_guard lock(mutex_);
  Workers workers = workers_;
  std::erase_if(workers,
                [now_ms = clock_.now_ms()](const auto& each) { return each.second.expires_ms <= now_ms; });
  return workers;
}

Result<CertifiedKey> Authority::certify_server(std::vector<std::string> hosts) const {
  const Key key = Key::generate(KeyType::kP256);
  const CertificateOrder order{CertificateOrder::Use::kServer, "Ez Aigent server", clock_.now_ms(),
                               lifetime_ms_, std::move(hosts)};
  EZ_ASSIGN(const Certificate issued, issue_certificate(order, key, own_));
  return CertifiedKey{key, {issued, certificate()}};
}

Result<std::string> Authority::invite(const std::string& name, std::int64_t expires_ms,
                                      std::vector<std::string> sources) {
  constexpr std::string_view kOfNames = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
  if (name.empty() || name.size() > kMaxWorkerName || name[0] == '.' ||
      name.find_first_not_of(kOfNames) != std::string::npos)
    return Error(Code::InvalidArgument,
                 "the name of a worker has 1 to 64 letters, digits, '-', '_' and inner dots");
  const std::lock_guard lock(change_mutex_);
  Workers workers = unexpired();
  if (workers.size() >= kMaxWorkers)
    return Error(Code::Overloaded, std::to_string(kMaxWorkers) + " workers have joined or are invited",
                 "Remove some with `ez tls revoke`.");
  std::string token =
      std::string(kJoinPrefix) + to_base64url(random_bytes(32)) + "." + jwk_thumbprint(own_.key);
  workers["worker-" + to_base64url(random_bytes(15))] = {name, sha256_hex(token), expires_ms,
                                                         std::move(sources)};
  EZ_TRY(store(std::move(workers)));
  return token;
}

Result<Authority::Workers::value_type> Authority::invitation(std::string_view token) const {
  const std::string hash = sha256_hex(token);
  const std::lock_guard lock(mutex_);
  for (const auto& each : workers_) {
    if (each.second.token_sha256 == hash && clock_.now_ms() < each.second.expires_ms) return each;
  }
  return must_join_again("the join token has been used, has expired, or is not of this server");
}

Result<std::string> Authority::invited(std::string_view token) const {
  EZ_ASSIGN(const auto found, invitation(token));
  return found.second.name;
}

Result<std::string> Authority::certify_worker(Workers workers, const std::string& id, const Key& key) {
  if (key.type() == KeyType::kX25519) return Error(Code::KeyInvalid, "a key of X25519 cannot sign");
  EZ_ASSIGN(
      const Certificate issued,
      issue_certificate({CertificateOrder::Use::kClient, id, clock_.now_ms(), lifetime_ms_}, key, own_));
  workers[id].expires_ms = issued.not_after_ms();
  EZ_TRY(store(std::move(workers)));
  return issued.pem() + certificate().pem();
}

Result<std::string> Authority::join(std::string_view token, const Key& key) {
  const std::lock_guard lock(change_mutex_);
  EZ_ASSIGN(const auto found, invitation(token));
  Workers workers = unexpired();
  std::erase_if(workers, [&found](const auto& each) { return each.second.name == found.second.name; });
  workers[found.first] = {found.second.name, "", 0, found.second.sources};
  return certify_worker(std::move(workers), found.first, key);
}

Result<std::string> Authority::renew(const Principal& worker, const Key& key) {
  const std::lock_guard lock(change_mutex_);
  Workers workers = unexpired();
  if (!workers.contains(worker.credential))
    return must_join_again("the certificate has expired or was revoked");
  return certify_worker(std::move(workers), worker.credential, key);
}

Status Authority::revoke(const std::string& name) {
  const std::lock_guard lock(change_mutex_);
  Workers workers = unexpired();
  if (std::erase_if(workers, [&name](const auto& each) { return each.second.name == name; }) == 0)
    return Error(Code::AgentNotFound, "no worker of that name has joined or is invited",
                 "`ez tls status` lists them.");
  return store(std::move(workers));
}

Status Authority::revoke_token(const std::string& token_sha256) {
  const std::lock_guard lock(change_mutex_);
  Workers workers = unexpired();
  std::erase_if(workers, [&](const auto& each) { return each.second.token_sha256 == token_sha256; });
  return store(std::move(workers));
}

bool Authority::is_revoked(const Principal& worker) const {
  const std::lock_guard lock(mutex_);
  return !workers_.contains(worker.credential);
}

bool Authority::has_closer_worker(const std::string& agent, const std::string& worker) const {
  const std::lock_guard lock(mutex_);
  return std::any_of(workers_.begin(), workers_.end(), [&](const auto& each) {
    const std::string& name = each.second.name;
    return name.size() > worker.size() && agent.starts_with(name) &&
           (agent.size() == name.size() || agent[name.size()] == '-');
  });
}

std::shared_ptr<const Principal> Authority::principal_of(const Certificate& verified) const {
  if (clock_.now_ms() >= verified.not_after_ms()) return nullptr;
  auto principal = std::make_shared<Principal>();
  principal->kind = PrincipalKind::kAgent;
  principal->roles = {{Role::kAgent, "*"}};
  principal->credential = verified.common_name();
  const std::lock_guard lock(mutex_);
  const auto found = workers_.find(principal->credential);
  if (found == workers_.end()) return nullptr;
  principal->id = "agent:" + found->second.name;
  principal->name = found->second.name;
  return principal;
}

std::vector<Authority::Worker> Authority::workers() const {
  std::vector<Worker> all;
  for (auto& each : unexpired()) all.push_back(std::move(each.second));
  std::sort(all.begin(), all.end(), [](const Worker& a, const Worker& b) { return a.name < b.name; });
  return all;
}

}  // namespace ez::security
