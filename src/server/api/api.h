// The API: every endpoint of docs/reference/api.md on top of the transport (http/server.h), one file per
// endpoint family.
//
// Use. Make the Api, add_routes() to a Router, give on_access() to ServerOptions, start the Server, tell
// observe(). Routes whose body is a file (PUT /v1/artifacts) need ServerOptions::upload_dir.
//
// Threads. Handlers run on the server's I/O threads and never block: what needs the state asks the engine's
// loop, what takes longer (large views, blobs, logs) runs on two small pools of the Api's own.
//
// Flow control. The pools and the timers are bounded (limits.h); what does not fit is answered with
// OVERLOADED.
//
// Ownership. Everything in Services outlives the Api. End in this order: Server::stop(), Engine::stop(), the
// Api, the rest.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "base/clock.h"
#include "engine/engine.h"
#include "http/router.h"
#include "http/server.h"
#include "messaging/triggers.h"
#include "queue/embedded/embedded_bus.h"
#include "storage/attempt_logs.h"
#include "storage/blob_store.h"
#include "storage/history.h"
#include "telemetry/metrics.h"

namespace ez::healing {
class Healer;
}
namespace ez::cluster {
class Member;
}
namespace ez::identity {
struct Identity;
}
namespace ez::models {
class Gateway;
}
namespace ez::observability {
class Observer;
class Store;
}  // namespace ez::observability
namespace ez::orchestration {
struct AgentTypes;
}
namespace ez::previews {
class Previews;
}
namespace ez::queue {
class Manager;
}
namespace ez::security {
class AuditLog;
class LeaseKeys;
class Authority;
class Keyring;
}  // namespace ez::security
namespace ez::storage {
class ReviewComments;
}
namespace ez::teamwork {
class Teamwork;
}

namespace ez::api {

class Shells;

// The words of the transport, which every endpoint speaks.
using http::Access;
using http::BodyMode;
using http::Handler;
using http::Headers;
using http::Method;
using http::Request;
using http::Responder;
using http::Route;
using http::Router;
using http::Server;
using http::Stream;

class AuthorReports;
class Backups;
struct RepositoryServices;
struct SecretServices;
struct KnowledgeServices;

struct Services {
  engine::Engine& engine;
  storage::History& history;
  storage::BlobStore& blobs;
  storage::AttemptLogs& logs;
  telemetry::Registry& metrics;
  Clock& clock;
  std::string version;             // of this ez
  std::filesystem::path data_dir;  // watched for free space by /readyz; shown by /v1/status
  // /readyz says LOG_DISK_FULL below this; the log's own reserve.
  std::uint64_t reserve_bytes = 256ULL << 20;
  std::shared_ptr<security::Authorizer> authorizer = security::default_authorizer();  // the gate's
  security::AuditLog* audit_log = nullptr;  // null: its endpoints say so
  std::string security_file = {};           // where the policy is read again
  identity::Identity* identity = nullptr;   // null: the endpoints of accounts say so
  healing::Healer* healer = nullptr;        // null: the endpoints of health and scale say so
  KnowledgeServices* knowledge = nullptr;   // null: it is off
  // Both null: telemetry is off. Without a server there is the store alone.
  observability::Observer* observer = nullptr;
  observability::Store* telemetry_store = nullptr;
  // Calls of models; null: those endpoints do not exist here.
  models::Gateway* gateway = nullptr;
  std::shared_ptr<const security::LeaseKeys> lease_keys = nullptr;  // with a gateway
  SecretServices* secrets = nullptr;                                // null: their endpoints say so
  // Those that a plan may use, read when one is made; empty: this server does not plan.
  std::function<Result<orchestration::AgentTypes>()> plan_types = {};
  std::string gateway_url = {};  // what agents are told; empty: the address at which they asked for work
  std::vector<std::string> repository_roots = {};  // below which runs may name repositories; empty: anywhere
  RepositoryServices* repositories = nullptr;      // null: nothing is fetched or served
  security::Authority* authority = nullptr;        // null: the server does not speak TLS
  cluster::Member* member = nullptr;               // null: a single server
  security::Keyring* data_keys = nullptr;          // null: nothing is encrypted at rest
  queue::EmbeddedBus* queue = nullptr;             // null: the endpoints of queues say so; else the manager's
  queue::Manager* queue_manager = nullptr;
  messaging::Triggers* triggers = nullptr;           // likewise
  teamwork::Teamwork* teamwork = nullptr;            // likewise
  Shells* shells = nullptr;                          // likewise
  previews::Previews* previews = nullptr;            // likewise
  storage::ReviewComments* comments = nullptr;       // likewise
  Backups* backups = nullptr;                        // likewise
  std::shared_ptr<AuthorReports> authors = nullptr;  // set by add_routes()
};

struct Context;

class Api {
 public:
  explicit Api(Services services);
  ~Api();  // the server and the engine have stopped
  Api(const Api&) = delete;
  Api& operator=(const Api&) = delete;

  // /mcp and its OAuth endpoints, which /openapi.json leaves to their standards. Before add_routes(); needs
  // Services::identity and teamwork.
  void add_mcp_routes(Router& router);
  // Every route, with its permission. Once.
  void add_routes(Router& router);
  // Begins to end what came from removed accounts and revoked keys (revocations.h). The engine has started.
  void start();
  // Goes on with the applies that an earlier server has left. After observe().
  void resume_applies();
  // Before the workers stop, so that no apply takes its broken-off check for a failure. Idempotent.
  void stop_applies();
  // Before the server, the gateway and the triggers stop. Idempotent.
  void stop();
  // Counts requests and their latencies by route; after add_routes(). Valid as long as the Api.
  [[nodiscard]] std::function<void(const Access&)> on_access();
  // Of all callers. Waits for the engine, the history and git.
  [[nodiscard]] Result<std::set<RunId>> runs_of_open_jobs() const;
  [[nodiscard]] bool has_followers() const;  // open event streams
  // The figures of that server enter the metrics; it must be told nullptr before the server goes.
  void observe(const Server* server);

 private:
  std::unique_ptr<Context> context_;
};

}  // namespace ez::api
