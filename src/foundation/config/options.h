// What a server, a worker and a planner are started with. The command line fills these in.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "config/endpoint.h"
#include "config/subscriptions.h"

namespace ez::config {

// Among agent types: exec, and those whose program or key is there.
inline constexpr std::string_view kTypesThatWork = "auto";

// `ez up --backup`.
struct BackupSchedule {
  std::string location;  // an absolute folder or s3://…; empty: none
  std::string key_file;  // absolute; empty: backups are not encrypted and leave the keys out
  std::int64_t every_ms = 24 * 3'600'000;  // 0: only on request and before an upgrade
  std::int64_t keep = 14;
};
struct BackupCommand;

// `ez up`.
struct ServeOptions {
  std::string data;                       // absolute
  std::string listen = "127.0.0.1:7878";  // port 0: any free one
  std::vector<std::string> hosts;         // further names that clients may use for this server
  std::vector<std::string> origins;       // sites whose pages may call
  std::int64_t agents = -1;               // capacity of the embedded worker; -1: its default, 0: none
  std::vector<std::string> capabilities;  // of the embedded worker
  std::vector<std::string> agent_types{std::string(kTypesThatWork)};  // of the embedded worker
  std::vector<std::string> shown;  // what its sandboxes see besides; absolute
  bool tls = false;
  std::string tls_certificate;  // absolute, like the next; empty: one of the built-in authority
  std::string tls_key;
  std::string cluster_url;       // etcd://… or postgres://…; empty: a single server
  std::string blobs_url;         // s3://…; empty: in the tables of PostgreSQL
  std::string cluster_key_file;  // absolute; empty: keys lie in the cluster's store as they are
  std::string node_name;         // empty: made of the advertised address
  std::string advertise;         // HOST:PORT at which other members reach this one; empty: where it listens
  BackupSchedule backup;
  int io_threads = 1;
  std::int64_t retain_days = 0;  // of finished runs; 0: no limit
  std::int64_t retain_runs = 0;
  std::string security_file;   // absolute; empty: <data>/security.yaml when it is there
  std::string telemetry_file;  // absolute; empty: <data>/telemetry.yaml when it is there
  std::string forges_file;     // absolute; empty: <data>/forges.yaml when it is there
  std::string notices_file;    // absolute; empty: <data>/notices.yaml when it is there
  std::string queues_file;     // absolute; empty: <data>/queues.yaml when it is there
  std::string queue_url;       // the broker that is every topic's primary; not with queues_file
  std::string models_file;     // absolute; empty: <data>/models.yaml when it is there
  std::string cassette_file;   // absolute; empty: as the models file says
  std::string cassette_mode;   // record, replay or strict; empty: replay
  std::string gateway_url;     // what agents are told; empty: where they reached this server
  std::string public_url;      // with which links begin; may be empty
  std::string log_file;        // empty: standard error
  std::string log_level = "info";
  int report_fd = -1;   // see report() in app/serve.h
  std::string program;  // of this ez, to start the worker
  std::string version;
};

// `ez agent`.
struct AgentOptions {
  Endpoint endpoint;
  std::string join_token;     // of `ez tls invite`; empty: it has joined before, or has a token
  std::string security_file;  // empty: that of the data directory when it is there
  std::string name;
  std::vector<std::string> types{"exec"};  // not empty, each once
  std::string agents_file;                 // agent types over the built-in ones; empty: none
  std::vector<std::string> shown;          // more folders that sandboxes see, read-only; absolute
  std::int64_t capacity = 0;               // of each type; 0: by the type and the machine
  std::vector<std::string> capabilities;
  SubscriptionTerms subscription;
  std::vector<std::string> a2a;              // NAME=URL of each agent that it bids for
  std::string workspaces;                    // absolute folder
  std::string environments;                  // likewise, on the same file system
  std::string sign_ins;                      // absolute folder: who is signed in at MCP servers
  std::vector<std::string> payload_keys;     // files of private keys that open sealed inputs
  std::vector<std::string> trusted_signers;  // files of public keys
  std::string opened_payloads;               // absolute folder: which run has used which sealed input
  std::int64_t drain_ms = 0;                 // that attempts may go on after SIGTERM
  std::string probes;                        // ADDRESS:PORT of /healthz and /readyz; empty: none
  std::string personal_data;                 // the data directory, if it works for the person who runs it
  std::string log_level = "info";
  std::string version;
};

// `ez new`: the model that plans.
struct PlannerOptions {
  std::string data;                         // absolute; models.yaml is looked for there
  std::string models_file;                  // absolute; empty: that of the data directory
  std::string cassette_file;                // absolute; empty: as the models file says
  std::string cassette_mode;                // record, replay or strict; empty: replay
  std::int64_t limit_microusd = 2'000'000;  // what planning may cost
  std::string version;
};

}  // namespace ez::config
