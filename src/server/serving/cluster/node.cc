#include "serving/cluster/node.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <shared_mutex>

#include "base/private_mode.h"
#include "cluster/audit/cluster_audit.h"
#include "cluster/relay/relay.h"
#include "cluster/store/address.h"
#include "healing/child_agent.h"
#include "http/listener.h"
#include "log/disk_posix.h"
#include "sandbox/private_paths.h"
#include "serving/abuse_limits.h"
#include "serving/access_control.h"
#include "serving/cluster/leadership.h"
#include "serving/cluster/loss_watch.h"
#include "serving/cluster/standby.h"
#include "serving/model_gateway.h"
#include "serving/private_files.h"
#include "serving/queues.h"
#include "serving/server_tls.h"
#include "storage/files.h"
#include "telemetry/log.h"

namespace ez::serving {
namespace {

using NodeTime = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kNodeTurn{500};
constexpr std::chrono::seconds kStoreAtStart{10};  // machines come up in any order
constexpr std::chrono::seconds kAfterFailedStandby{2};
constexpr std::chrono::seconds kNodeAgentPatience{20};
constexpr int kStandbyTriesAtStart = 3;  // the leader may just replace what is being read
constexpr std::chrono::milliseconds kAuditBeforeAct{500};
constexpr int kHeldLeases = 4;

// A server takes keys out of the environment when it has read them; the next term's has to find them again.
class FirstEnvironment {
 public:
  FirstEnvironment() {
    for (char** entry = environ; *entry != nullptr; ++entry) entries_.push_back(*entry);
  }
  // In place, where unsetenv() has only moved entries up: other threads may be reading.
  void restore() const {
    std::copy_backward(entries_.begin(), entries_.end(), array_ + entries_.size());
    environ = array_;
  }

 private:
  char** const array_ = environ;
  std::vector<char*> entries_;
};

class MemberNode {
 public:
  MemberNode(config::ServeOptions options, const NodeParts& parts, StopSignals& signals)
      : options_(std::move(options)), parts_(parts), signals_(signals) {}

  ~MemberNode() {
    if (agent_) agent_->stop(kNodeAgentPatience);
    if (ready_) parts_.withdraw(options_);
    if (term_) stop_leading();
    relay_.reset();
    if (losses_) losses_->save();
  }

  Status run() {
    EZ_TRY(read_configuration());
    EZ_TRY(listen());
    const auto give_up = NodeTime::now() + kStoreAtStart;
    for (Status joined = join(); !joined.ok(); joined = join()) {
      if (!joined.error().retry() || NodeTime::now() > give_up || signals_.wait_for(kNodeTurn) != 0)
        return as_failed_start(joined.error());
    }
    int signal = 0;
    do {
      if (const auto failure = member_->failure()) return *failure;
      check_disks();
      losses_->save();
      if (term_) EZ_TRY(go_on_leading());
      if (!term_) EZ_TRY(go_on_following());
      Role* const role = term_ ? leader_.get() : standby_.get();
      if (role == nullptr) continue;
      if (!ready_) EZ_TRY(announce());
      if (NodeTime::now() >= keep_house_at_)
        keep_house_at_ = NodeTime::now() + (role->keep_house() ? kFirstHousekeeping : kHousekeeping);
    } while ((signal = signals_.wait_for(kNodeTurn)) == 0);
    EZ_LOG(kInfo, "up", "stopping", {"signal", signal});
    return {};
  }

 private:
  // What only a leader uses is refused now, not in the moment when this one has to take over.
  Status read_configuration() {
    while (options_.data.size() > 1 && options_.data.ends_with('/')) options_.data.pop_back();
    EZ_TRY(load_security_file(options_));
    EZ_TRY(load_queues(options_));
    EZ_ASSIGN(const models::ModelsConfig models, take_models_config(options_));
    if (options_.agents != 0) {
      EZ_ASSIGN(options_.agent_types, parts_.served_types(options_, models));
    }
    cluster::unset_store_credentials();
    agent_environment_ = healing::present_environment();
    first_environment_.restore();
    return {};
  }

  Status listen() {
    http::ServerOptions where;
    where.address = parts_.address;
    where.port = parts_.port;
    EZ_ASSIGN(listener_, http::Listener::bind(where));
    relay_.emplace(listener_->fd());
    const std::string port = ":" + std::to_string(listener_->port());
    options_.listen = "[" + parts_.address + "]" + port;
    url_ = parts_.own_url(listener_->port());
    if (options_.advertise.empty() && (parts_.address == "0.0.0.0" || parts_.address == "::")) {
      char machine[256] = {};
      (void)!::gethostname(machine, sizeof machine - 1);
      // The host of --public-url comes last, and is that of the whole cluster.
      const bool has_own_host = options_.hosts.size() > (options_.public_url.empty() ? 0U : 1U);
      options_.advertise = has_own_host ? options_.hosts.front() : machine;
    }
    const bool has_port =
        options_.advertise.find(':') != std::string::npos && !options_.advertise.ends_with(']');
    advertised_ = (options_.tls ? "https://" : "http://") + options_.advertise + (has_port ? "" : port);
    if (options_.advertise.empty()) advertised_ = url_;
    const auto address = http::parse_server_address(advertised_);
    if (!address.ok()) return Error(Code::InvalidArgument, "--advertise takes HOST or HOST:PORT");
    options_.hosts.push_back(address->host);
    if (options_.node_name.empty()) {
      options_.node_name = address->host + "-" + std::to_string(address->port);
      std::ranges::replace(options_.node_name, ':', '-');
    }
    if (!cluster::is_plain_name(options_.node_name, "-_.") || options_.node_name.size() > 100)
      return Error(Code::InvalidArgument, "--node takes up to 100 letters, digits, '-', '_' and '.'");
    EZ_TRY(storage::make_folders(options_.data));
    make_folder_private(options_.data);
    EZ_ASSIGN(lock_, log::posix_disk().lock(options_.data + "/cluster.lock"));
    return agents::mark_data_directory(options_.data, private_files_of(options_));
  }

  // The usual hint says that ez goes on by itself.
  static Error as_failed_start(const Error& error) {
    if (error.hint() != info(Code::ClusterUnreachable).hint) return error;
    return Error(error.code(), error.message(),
                 "Check that the store runs and can be reached, then start ez again.");
  }

  Status join() {
    EZ_ASSIGN(backing_, cluster::Backing::open({options_.cluster_url, options_.blobs_url,
                                                options_.cluster_key_file, options_.data, core::kSemantics}));
    EZ_ASSIGN(member_, cluster::Member::join(backing_, {options_.node_name, advertised_, options_.version,
                                                        [this] { signals_.wake(); }}));
    losses_ = std::make_unique<LossWatch>(backing_, options_.data, options_.node_name);
    audit_ = std::make_unique<cluster::ClusterAudit>(backing_, *member_, options_.node_name);
    // The record of a change to keys, accounts or secrets reaches the store before the change does.
    files_ = std::make_shared<cluster::SharedFiles>(*backing_.store, options_.data, backing_.secret,
                                                    [this] { audit_->flush(kAuditBeforeAct); });
    for (const std::string& warning : backing_.warnings) EZ_LOG(kWarning, "cluster", warning);
    EZ_LOG(kInfo, "cluster", "joined", {"cluster", backing_.cluster_id}, {"member", options_.node_name});
    return {};
  }

  Status announce() {
    EZ_TRY(parts_.announce(options_, url_));
    ready_ = true;
    if (options_.agents != 0) agent_.emplace(parts_.agent_command(options_, url_), agent_environment_);
    parts_.ready(url_);
    return {};
  }

  void check_disks() {
    const auto free = storage::free_bytes(options_.data);
    disk_trouble_.clear();
    if (free.ok() && *free < storage::BlobLimits{}.reserve_bytes) disk_trouble_ = "its disk is nearly full";
    const std::string& own = disk_trouble_.empty() ? trouble_ : disk_trouble_;
    const std::string worker = agent_ ? agent_->state().trouble : "";
    member_->set_trouble(own.empty() ? worker : own, !own.empty());
  }

  Status go_on_following() {
    if (const auto failure = standby_ ? standby_->failure() : std::nullopt) EZ_TRY(lose_standby(*failure));
    if (standby_ && losses_->alarmed(*member_)) replace_standby(nullptr);
    if (!standby_ && NodeTime::now() >= standby_at_) {
      if (const Status started = start_standby(); !started.ok()) EZ_TRY(lose_standby(started.error()));
    }
    if (!member_->leader().vacant) {
      // One that has trouble leads only when no other does.
      if (!disk_trouble_.empty() || !trouble_.empty()) campaign_at_ = NodeTime::now() + backing_.lease;
      if (standby_) (void)reception_->refresh();  // its answers say how old they are
      return {};
    }
    if (NodeTime::now() < campaign_at_) return {};
    auto won = member_->campaign();
    if (!won.ok()) member_->set_obstacle(won.error().message());
    if (!won.ok() || !*won) return {};
    term_ = std::move(*won);
    const Status started = start_leading();
    member_->set_obstacle(started.ok() ? "" : started.error().message());
    return started.ok() ? started : lose_lead(started.error());
  }

  Status start_standby() {
    EZ_TRY(losses_->admit());
    if (reception_ && reception_->outdated()) replace_reception(nullptr);
    EZ_TRY(reception_ ? reception_->refresh() : files_->restore());
    if (!files_->has("token")) return {};  // the first leader has yet to make the cluster's keys
    if (!relaying_) EZ_TRY(open_relay());
    if (!reception_) EZ_TRY(open_reception());
    EZ_ASSIGN(auto standby, Standby::start(options_, backing_, *member_, *files_, *reception_));
    replace_standby(std::move(standby));
    EZ_LOG(kInfo, "cluster", "follows");
    return {};
  }

  Status open_reception() {
    EZ_ASSIGN(auto reception, Reception::open(options_, backing_.secret, *files_, *audit_));
    replace_reception(std::move(reception));
    return {};
  }

  void replace_reception(std::unique_ptr<Reception> next) {
    const std::unique_lock lock(standby_mutex_);
    reception_.swap(next);
  }

  void replace_standby(std::unique_ptr<Standby> next) {
    const std::unique_lock lock(standby_mutex_);
    standby_.swap(next);
    trouble_.clear();
    keep_house_at_ = NodeTime::now() + kFirstHousekeeping;
  }

  // The relay goes on meanwhile.
  Status lose_standby(const Error& error) {
    if (error.code() == Code::VersionBarrier || error.code() == Code::ClusterMismatch) return error;
    if (!ready_ && !error.retry() && ++failed_starts_ == kStandbyTriesAtStart) return error;
    if (error.message() != trouble_)
      EZ_LOG(kWarning, "cluster", "does not follow the log", {"error", error.to_string()});
    if (!standby_) standby_at_ = NodeTime::now() + kAfterFailedStandby;
    replace_standby(nullptr);
    trouble_ = error.message();
    return {};
  }

  Status open_relay() {
    EZ_ASSIGN(const security::SecurityFile file, load_security_file(options_));
    EZ_ASSIGN(const AbuseLimits limits, read_abuse_limits(file, options_.tls));
    EZ_ASSIGN(tls_, ServerTls::start(options_, file, parts_.address));
    cluster::RelaySettings settings;
    http::TlsTrust trust{false};
    if (tls_) {
      settings.tls = tls_->context();
      trust.authorities.push_back(tls_->authority()->certificate());
    }
    settings.to_leader.tls = http::TlsContext::for_client(trust);
    settings.to_leader.proxy = "";
    settings.prefix = http::path_prefix_of(options_.public_url);
    settings.secret = backing_.secret;
    settings.hosts = options_.hosts;
    settings.hosts.push_back(parts_.address);
    settings.limiter = std::make_shared<http::Limiter>(limits.callers, system_clock());
    settings.hold = backing_.lease * kHeldLeases;
    settings.leader = [this] { return member_->leader(); };
    settings.answer_here = [this](const http::Head& head, const std::string& caller) -> cluster::OwnAnswer {
      // Once it has won nobody takes the lock, so that the standby can be stopped at once.
      if (member_->leader().self) return std::optional<http::ClientAnswer>();
      const std::shared_lock lock(standby_mutex_);
      return standby_ ? standby_->answer(head, caller) : std::optional<http::ClientAnswer>();
    };
    settings.answer_status = [this](const http::Head& head, const std::string& caller) -> cluster::OwnAnswer {
      if (!member_->leader().stuck) return std::optional<http::ClientAnswer>();
      const std::shared_lock lock(standby_mutex_);
      if (!reception_) return std::optional<http::ClientAnswer>();
      return reception_->answer_status(*member_, head, caller);
    };
    relay_->open(std::move(settings));
    relaying_ = true;
    return {};
  }

  // New connections wait in the socket's backlog until the server takes them.
  Status start_leading() {
    const auto begun = NodeTime::now();
    relay_->close();
    relaying_ = false;
    tls_.reset();
    replace_standby(nullptr);
    replace_reception(nullptr);
    EZ_TRY(losses_->admit());
    EZ_TRY(cluster::SharedFiles::lead(files_, term_));
    first_environment_.restore();
    leadership_.emplace(backing_, *member_, term_, *audit_, listener_->fd());
    EZ_ASSIGN(leader_, parts_.lead(options_, *leadership_));
    member_->set_serving(true);
    EZ_LOG(kInfo, "cluster", "leads", {"epoch", term_->epoch().value},
           {"start_ms", (NodeTime::now() - begun) / std::chrono::milliseconds(1)});
    return {};
  }

  Status go_on_leading() {
    if (term_->ended()) return lose_lead(Error(Code::NotLeader, "its term has ended"));
    if (const auto failure = leader_->failure()) return lose_lead(*failure);
    if (losses_->alarmed(*member_)) return lose_lead(Error(Code::NotLeader, "the store has lost commits"));
    if (member_->should_resign()) return lose_lead(Error(Code::NotLeader, "it steps down"));
    return {};
  }

  Status lose_lead(const Error& why) {
    // A credential that is refused may be rotating.
    const bool passing = why.retry() || term_->ended() || (ready_ && why.code() == Code::ClusterRefused);
    EZ_LOG(kWarning, "cluster", "leads no longer", {"why", why.message()});
    stop_leading();
    if (!passing) return why;
    campaign_at_ = NodeTime::now() + backing_.lease;  // the others first
    first_environment_.restore();
    if (!ready_) return {};
    // With the files that are here, since the store may be away.
    (void)open_reception();
    (void)open_relay();
    return {};
  }

  void stop_leading() {
    member_->set_serving(false);
    leader_.reset();
    if (term_->certain()) audit_->flush(kAuditBeforeAct);
    leadership_.reset();
    files_->stop_leading();
    member_->resign();
    term_.reset();
  }

  config::ServeOptions options_;
  const NodeParts& parts_;
  StopSignals& signals_;
  const FirstEnvironment first_environment_;
  std::vector<std::string> agent_environment_;
  std::string url_, advertised_, trouble_, disk_trouble_;
  bool ready_ = false, relaying_ = false;
  int failed_starts_ = 0;
  NodeTime::time_point campaign_at_, standby_at_, keep_house_at_;

  std::unique_ptr<http::Listener> listener_;
  std::unique_ptr<log::DiskLock> lock_;
  cluster::Backing backing_;
  std::unique_ptr<cluster::Member> member_;
  std::unique_ptr<LossWatch> losses_;
  std::unique_ptr<cluster::ClusterAudit> audit_;
  std::shared_ptr<cluster::SharedFiles> files_;
  std::optional<healing::ChildAgent> agent_;
  // While it follows:
  std::unique_ptr<ServerTls> tls_;
  std::shared_mutex standby_mutex_;  // the relay's threads read the next two
  std::unique_ptr<Reception> reception_;
  std::unique_ptr<Standby> standby_;
  std::optional<cluster::Relay> relay_;
  // While it leads:
  std::shared_ptr<cluster::Term> term_;
  std::optional<Leadership> leadership_;
  std::unique_ptr<Role> leader_;
};

}  // namespace

Status serve_as_member(config::ServeOptions options, const NodeParts& parts, StopSignals& signals) {
  return MemberNode(std::move(options), parts, signals).run();
}

}  // namespace ez::serving
