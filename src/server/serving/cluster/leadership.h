// Leadership: what makes the server of app/serve.cc the leader of a cluster, for one term. It outlives that
// server.
#pragma once

#include <thread>

#include "cluster/member/member.h"
#include "engine/engine.h"
#include "git/mirror/mirror_replica.h"
#include "http/server.h"
#include "serving/access_control.h"
#include "serving/cluster/history_archive.h"

namespace ez::serving {

class Leadership {
 public:
  Leadership(cluster::Backing& backing, cluster::Member& member, std::shared_ptr<cluster::Term> term,
             security::AuditReplica& audit, int socket)
      : backing_(backing), member_(member), term_(std::move(term)), audit_(audit), socket_(socket) {}

  // In this order, while the server starts.
  [[nodiscard]] Result<datadir::Stores> open_stores(const std::string& data,
                                                    const security::SecurityFile& file);
  [[nodiscard]] Result<AccessControl> open_access(const security::SecurityFile& file,
                                                  const config::ServeOptions& options);
  [[nodiscard]] const engine::KernelOptions& kernel_options() const { return kernel_; }
  [[nodiscard]] engine::ChangeListener* archive() { return archive_.get(); }
  [[nodiscard]] cluster::Member& member() { return member_; }
  [[nodiscard]] cluster::Backing& cluster_stores() { return backing_; }
  [[nodiscard]] bool still_leads() const { return term_->certain(); }
  [[nodiscard]] agents::MirrorReplica* mirror_replica() { return mirrors_.get(); }
  void configure(http::ServerOptions& settings) const;
  // Begins to remove the shared objects that retention has left without a use, and to compact mirrors.
  void start(engine::Engine& engine, storage::BlobStore& blobs);
  // Before the engine stops. Idempotent.
  void stop();

 private:
  [[nodiscard]] Status collect(engine::Engine& engine, storage::BlobStore& blobs);
  [[nodiscard]] Status collect_logs(engine::Engine& engine);
  void compact_mirrors();

  cluster::Backing& backing_;
  cluster::Member& member_;
  const std::shared_ptr<cluster::Term> term_;
  security::AuditReplica& audit_;
  std::string loss_;  // the summary of a loss that this term has dealt with
  const int socket_;
  engine::KernelOptions kernel_;
  cluster::ReplicatedLog* log_ = nullptr;
  std::unique_ptr<HistoryArchive> archive_;
  std::string logs_after_;
  Cancellation stop_;
  std::unique_ptr<agents::MirrorStore> mirror_store_;
  std::unique_ptr<agents::MirrorReplica> mirrors_;
  std::atomic<std::int64_t> oldest_run_ms_{0};
  std::jthread collector_, compactor_;
};

}  // namespace ez::serving
