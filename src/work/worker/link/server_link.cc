#include "worker/link/server_link.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "base/json.h"
#include "base/sha256.h"
#include "base/thread_name.h"
#include "http/endpoint.h"
#include "http/proxy.h"
#include "runners/programs/gateway_door.h"
#include "security/crypto/private_file.h"
#include "security/tls/authority.h"
#include "telemetry/log.h"

namespace ez::agents {
namespace {

// A sandbox passes bytes to an address and knows no more. A name may be one of several at a reverse proxy.
bool needs_relay(const http::ServerAddress& server) {
  const bool named = server.host.find_first_not_of("0123456789.") != std::string::npos &&
                     server.host.find(':') == std::string::npos;
  return server.secure || named || !server.path.empty() || !http::proxy_for(server.url()).url.empty();
}

}  // namespace

Result<std::unique_ptr<ServerLink>> ServerLink::open(const config::AgentOptions& options) {
  std::unique_ptr<ServerLink> link(new ServerLink);
  EZ_ASSIGN(const auto servers, http::parse_server_addresses(options.endpoint.url));
  const http::ServerAddress& server = servers.front();
  for (const http::ServerAddress& each : servers) link->origins_.push_back(each.url());
  link->name_ = options.name;
  link->file_ = options.endpoint.data + "/tls/workers/" + options.name + ".pem";
  link->client_.server = options.endpoint.url;
  if (!options.join_token.empty()) {
    if (!server.secure)
      return Error(Code::InvalidArgument, "--join needs a server whose address begins with https://");
    EZ_TRY(link->join(options.join_token));
  }
  http::ClientOptions tunnel;
  if (server.secure && !security::is_absent(link->file_)) {
    EZ_ASSIGN(tunnel.tls, link->use_certificate());
    EZ_TRY(link->take_certified_name());
  } else {
    EZ_ASSIGN(link->client_, http::client_options(options.endpoint));
    tunnel.tls = link->client_.tls;
  }
  if (std::ranges::none_of(servers, needs_relay)) return link;
  tunnel.server = options.endpoint.url;
  tunnel.connect_timeout = std::chrono::seconds(30);
  tunnel.max_connections =
      agents::kMaxDoorConnections * (static_cast<std::size_t>(options.capacity) * options.types.size() + 1);
  EZ_ASSIGN(link->tunnel_, http::LoopbackRelay::start(std::move(tunnel)));
  return link;
}

std::string ServerLink::gateway_url(const std::string& named) const {
  const auto gateway = http::parse_base_url(named);
  return tunnel_ && gateway.ok() && std::ranges::count(origins_, gateway->url()) > 0 ? tunnel_->url() : named;
}

Status ServerLink::join(const std::string& token) {
  http::TlsTrust trust;
  EZ_ASSIGN(trust.thumbprint, security::authority_of_join_token(token));
  heading_ = "Joined with the token whose SHA-256 is " + sha256_hex(token) + "\n";
  if (const auto stored = security::read_private_file(file_); stored.ok() && stored->starts_with(heading_))
    return {};
  // The token is not spent on a certificate that cannot be kept.
  EZ_TRY(security::replace_private_file(file_ + ".trial", heading_));
  std::remove((file_ + ".trial").c_str());
  client_.tls = http::TlsContext::for_client(trust);
  const auto joined = obtain("/v1/join", Value::Map{{"token", token}});
  if (joined.ok()) return {};
  if (joined.error().code() != Code::TlsFailed) return joined.error();
  return Error(
      Code::TlsFailed, joined.error().message(),
      "The token was not sent. Call the server that made it, by a name that it was given with --host.");
}

Result<std::shared_ptr<const http::TlsContext>> ServerLink::use_certificate() {
  EZ_ASSIGN(const std::string pem, security::read_private_file(file_));
  heading_ = pem.substr(0, pem.find("-----"));
  const auto key = security::CertifiedKey::from_pem(pem, pem, system_clock().now_ms());
  if (!key.ok()) {
    return Error(key.error().code(), file_ + ": " + key.error().message(),
                 "Join again: --join with a new token of `ez tls invite NAME`.");
  }
  const http::TlsTrust trust{false, {key->chain.back()}};
  const auto context = http::TlsContext::for_client(trust);
  context->present(*key);
  client_.tls = context;
  thread_ = std::jthread([this, context, first = key->chain.front()] { keep_fresh(first, *context); });
  return std::shared_ptr<const http::TlsContext>(http::TlsContext::for_client(trust));
}

// The server lets a certificate work only under the name of its invitation, which only the server knows. Its
// last answer is kept for a start while it is away.
Status ServerLink::take_certified_name() {
  constexpr std::string_view kWorker = "agent:";
  const std::string note = file_ + ".name";
  http::ClientRequest request;
  request.target = "/v1/me";
  request.timeout = std::chrono::seconds(5);
  EZ_ASSIGN(const auto client, http::Client::create(client_));
  const auto answer = client->send(request);
  const auto me = parse_json(answer.ok() ? answer->body : "");
  const auto noted = security::read_private_file(note);
  std::string certified = noted.ok() ? *noted : name_;
  if (me.ok() && me->string_or("principal", "").starts_with(kWorker))
    certified = me->string_or("principal", "").substr(kWorker.size());
  if (certified == name_) {
    std::remove(note.c_str());
    return {};
  }
  char host[256] = {};
  if (::gethostname(host, sizeof host - 1) != 0 || name_ != host) {  // it was chosen with --name
    return Error(Code::InvalidArgument,
                 "this worker's certificate is for the name " + certified + ", not " + name_,
                 "Rename " + file_ + " to " + certified + ".pem and start with `--name " + certified +
                     "`, or join with a token of `ez tls invite " + name_ + "`.");
  }
  name_ = certified;
  return noted.ok() && *noted == certified ? Status() : security::replace_private_file(note, certified);
}

Result<security::CertifiedKey> ServerLink::obtain(const std::string& target, Value body) {
  const auto key = security::Key::generate(security::KeyType::kP256);
  body.set("public_key", key.public_pem());
  http::ClientRequest request;
  request.method = http::Method::kPost;
  request.target = target;
  request.body = to_json(body);
  request.cancellation = &stop_;
  EZ_ASSIGN(const auto client, http::Client::create(client_));
  EZ_ASSIGN(const http::ClientAnswer answer, client->send(request));
  EZ_ASSIGN(const Value json, parse_json(answer.body));
  EZ_ASSIGN(auto certified, security::CertifiedKey::from_pem(json.string_or("certificate", ""),
                                                             key.private_pem(), system_clock().now_ms()));
  EZ_TRY(security::replace_private_file(file_, heading_ + certified.pem()));
  EZ_LOG(kInfo, "agent", "new certificate", {"until", format_time(certified.chain.front().not_after_ms())});
  return certified;
}

void ServerLink::keep_fresh(security::Certificate current, http::TlsContext& context) {
  name_thread("ez-tls");
  const auto pause = [&current] {
    return std::chrono::milliseconds(
        std::clamp<std::int64_t>((current.not_after_ms() - current.renew_at_ms()) / 20, 250, 60'000));
  };
  do {
    if (system_clock().now_ms() < current.renew_at_ms()) continue;
    auto next = obtain("/v1/tls/renew", {});
    if (next.ok()) {
      current = next->chain.front();
      context.present(std::move(*next));
    } else if (!stop_.cancelled()) {
      EZ_LOG(kWarning, "agent", "the certificate is not renewed",
             {"until", format_time(current.not_after_ms())}, {"error", next.error().to_string()});
    }
  } while (!stop_.wait_for(pause()));
}

}  // namespace ez::agents
