#include "app/serve.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <mutex>
#include <optional>
#include <thread>

#include "api/api.h"
#include "api/console.h"
#include "api/knowledge.h"
#include "api/repositories.h"
#include "api/secrets.h"
#include "app/agent_command.h"
#include "app/ask_state.h"
#include "app/idle_watch.h"
#include "app/kept_settings.h"
#include "app/listen.h"
#include "app/outage_watch.h"
#include "app/revived_runs.h"
#include "app/served_types.h"
#include "app/shell_workers.h"
#include "backup/command.h"
#include "backup/restore/restoration.h"
#include "backup/service.h"
#include "base/json.h"
#include "base/random.h"
#include "base/stop_signals.h"
#include "cli/agent_types_file.h"
#include "cli/server_file.h"
#include "datadir/format/data_formats.h"
#include "datadir/retention_rules.h"
#include "datadir/run_upkeep.h"
#include "datadir/stores.h"
#include "engine/engine.h"
#include "healing/child_agent.h"
#include "http/problem.h"
#include "http/server.h"
#include "identity/after_restore.h"
#include "identity/authenticator.h"
#include "identity/forge_logins.h"
#include "identity/identity.h"
#include "messaging/dispatch.h"
#include "messaging/stored_triggers.h"
#include "observability/observer.h"
#include "previews/gateway.h"
#include "sandbox/private_paths.h"
#include "secrets/master_key.h"
#include "security/audit/audit_log.h"
#include "security/crypto/private_file.h"
#include "security/token_file.h"
#include "security/token_file_authenticator.h"
#include "serving/abuse_limits.h"
#include "serving/access_control.h"
#include "serving/cluster/leadership.h"
#include "serving/cluster/node.h"
#include "serving/forge_services.h"
#include "serving/healing.h"
#include "serving/mirror_options.h"
#include "serving/model_gateway.h"
#include "serving/private_files.h"
#include "serving/queues.h"
#include "serving/server_tls.h"
#include "serving/service_manager.h"
#include "telemetry/log.h"
#include "telemetry/metrics.h"

namespace ez::app {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kAgentPatience{20'000};  // stopping, its work is reported as interrupted
constexpr milliseconds kUnusedShell{300'000};
constexpr milliseconds kLookForIdle{1'000};
constexpr milliseconds kServerGrace{5'000};

telemetry::LogOptions log_options(const config::ServeOptions& options) {
  telemetry::LogOptions log;
  log.file = options.log_file;
  const bool terminal = log.file.empty() && ::isatty(STDERR_FILENO) == 1;
  log.format = terminal ? telemetry::LogFormat::kColor : telemetry::LogFormat::kJson;
  (void)telemetry::parse_level(options.log_level, log.level);
  return log;
}

void report(int fd, const std::string& line) {
  if (fd < 0) return;
  const std::string text = line + "\n";
  (void)!::write(fd, text.data(), text.size());
  ::close(fd);
}

// Everything that runs, in the order in which it has to end.
class Running final : public serving::Role {
 public:
  explicit Running(serving::Leadership* leadership = nullptr) : leadership_(leadership) {}

  Status start(const config::ServeOptions& options, StopSignals& signals) {
    if (options.report_fd >= 0 && options.agents < 0 && !leadership_) {
      shells_ = std::make_unique<ShellWorkers>();
      idle_ = std::make_unique<IdleWatch>();
    }
    EZ_ASSIGN(const Listen listen, parse_listen(options.listen));
    EZ_ASSIGN(const security::SecurityFile security_file, serving::load_security_file(options));
    EZ_ASSIGN(const serving::AbuseLimits limits, serving::read_abuse_limits(security_file, options.tls));
    if (!leadership_) {
      EZ_TRY(backup::back_up_before_upgrade(options, [&signals] { return signals.wait_for({}) != 0; }));
      EZ_TRY(datadir::prepare_data_directory(options.data, options.version));
    }
    EZ_ASSIGN(stores_, leadership_ ? leadership_->open_stores(options.data, security_file)
                                   : datadir::open_stores(options.data, security_file, system_clock()));
    if (!leadership_) EZ_TRY(agents::mark_data_directory(options.data, serving::private_files_of(options)));
    EZ_ASSIGN(tls_, serving::ServerTls::start(options, security_file, listen.address));
    EZ_ASSIGN(Credential token, security::load_or_create_token(options.data + "/token"));
    if (!leadership_) {  // a cluster's token is the one in its store
      EZ_ASSIGN(token, Credential::open(options.data + "/token", security::read_token));
    }
    EZ_ASSIGN(access_, leadership_ ? leadership_->open_access(security_file, options)
                                   : serving::start_access_control(security_file, options, nullptr));
    authorizer_ = access_.authorizer;
    EZ_TRY(open_identity(security_file, options.data));
    metrics_ = std::make_unique<telemetry::Registry>();
    engine::KernelOptions kernel = leadership_ ? leadership_->kernel_options() : engine::KernelOptions{};
    if (shells_) kernel.placement = shells_.get();
    engine_ = std::make_unique<engine::Engine>(kernel, std::move(stores_.log), *stores_.history,
                                               stores_.blobs.get(), system_clock(), jitter_);
    if (leadership_) engine_->tell(leadership_->archive());
    engine_->on_failure([&signals](const Error&) { signals.wake(); });
    stores_.queue->on_failure([&signals](const Error&) { signals.wake(); });
    EZ_TRY(open_backups(options));
    EZ_ASSIGN(auto secret_store,
              secrets::Secrets::open(security_file, options.data, authorizer_->audit(), system_clock()));
    secrets_ = std::make_unique<api::SecretServices>(std::move(secret_store));
    // Behind a proxy a team's server has no TLS either.
    const auto is_private = [this, tls = options.tls] {
      const identity::Realm& realm = identity_->realm;
      return !tls && realm.settings.providers.empty() &&
             realm.store.read([](const identity::Records& records) { return records.accounts.empty(); });
    };
    EZ_ASSIGN(auto mirror_options, serving::read_mirror_options(security_file, options.data, is_private,
                                                                limits, *secrets_->store));
    EZ_TRY(forges_.load(options, limits.outbound, secrets_->store->records(),
                        leadership_ ? &leadership_->member() : nullptr, is_private));
    forges_.give_logins(mirror_options);
    if (leadership_) mirror_options.replica = leadership_->mirror_replica();
    repositories_ = std::make_unique<api::RepositoryServices>(std::move(mirror_options));
    secrets::GatewayKeys& gateway_keys = secrets_->store->gateway_keys();
    EZ_ASSIGN(models_,
              serving::ModelGateway::start(options, *engine_, gateway_keys, *metrics_, shells_.get()));
    EZ_ASSIGN(knowledge_, api::KnowledgeServices::open(options.data, stores_.keys != nullptr, *engine_,
                                                       models_->gateway()));
    EZ_ASSIGN(queue::ManagerConfig queues, serving::load_queues(options));
    if (leadership_) cluster::unset_store_credentials();  // only now: Bedrock may use the bucket's key
    queues.folder = options.data;
    EZ_ASSIGN(queue_manager_, serving::start_queue_manager(queues, *stores_.queue));
    events_ = serving::start_events(queues, *queue_manager_);
    engine_->tell(events_.get());
    EZ_TRY(forges_.open(*engine_, *stores_.logs, *stores_.blobs, repositories_->mirrors, *authorizer_,
                        *queue_manager_));
    forges_.team().set_address(
        {options.public_url, options.hosts.empty() ? "" : options.hosts.front(), options.tls});
    EZ_TRY(make_observer(options));
    EZ_TRY(engine_->start());
    if (events_) events_->live();
    secrets_->start(*engine_);
    if (knowledge_) knowledge_->start(observer_.get());
    triggers_ = std::make_unique<messaging::Triggers>(
        *engine_, *queue_manager_, std::bind_front(&Running::asker_of, this),
        [this](RunId run, const messaging::TriggerSpec& spec, const queue::Delivery& delivery) {
          if (observer_) observer_->message_started(run, spec.topic, delivery.published_ms);
        });
    EZ_TRY(triggers_->start());
    EZ_ASSIGN(const auto triggers, messaging::stored_triggers(*queue_manager_));
    forges_.watch(triggers);
    dispatch_ = std::make_unique<messaging::Dispatch>(
        queues.dispatch,
        messaging::Ports{*engine_, *queue_manager_, *stores_.blobs, *stores_.logs, *metrics_});
    EZ_TRY(dispatch_->start());
    identity_->realm.server_token = token;
    identity_->realm.outbound = limits.outbound;
    const auto accounts = std::make_shared<identity::AccountAuthenticator>(
        identity_->realm, std::make_shared<security::TokenFileAuthenticator>(token));
    authenticator_ = secrets::with_gateway_keys(
        gateway_keys, std::make_shared<security::LeaseAuthenticator>(models_->keys(), accounts));
    api::Services services{*engine_,  *stores_.history, *stores_.blobs,  *stores_.logs,
                           *metrics_, system_clock(),   options.version, options.data};
    services.authorizer = authorizer_;
    services.identity = identity_.get();
    services.audit_log = access_.audit_log.get();
    services.security_file = serving::security_file_path(options);
    services.gateway = &models_->gateway();
    services.lease_keys = models_->keys();
    services.secrets = secrets_.get();
    services.knowledge = knowledge_.get();
    services.plan_types = [data = options.data] { return cli::load_usual_agent_types(data); };
    services.gateway_url = options.gateway_url;
    services.authority = tls_ ? tls_->authority().get() : nullptr;
    services.member = leadership_ ? &leadership_->member() : nullptr;
    services.data_keys = stores_.keys.get();
    services.comments = &comments_.emplace(options.data, stores_.keys.get());
    upkeep_ = std::make_unique<datadir::RunUpkeep>(*engine_, *stores_.history, *services.comments);
    services.repository_roots = limits.repository_roots;
    services.repositories = repositories_.get();
    services.queue = queue_manager_.get();
    services.queue_manager = queue_manager_.get();
    services.triggers = triggers_.get();
    services.teamwork = &forges_.team();
    std::function<Value::List()> members;
    if (leadership_) members = [member = &leadership_->member()] { return member->seen_members(); };
    EZ_ASSIGN(healer_, serving::make_healer({*engine_, models_->gateway(), *queue_manager_, *metrics_,
                                             system_clock(), options.data, std::move(members)},
                                            events_.get()));
    services.backups = backups_.get();
    services.healer = healer_.get();
    services.observer = observer_.get();
    services.telemetry_store = telemetry_store_.get();
    EZ_TRY(start_previews(security_file));
    services.shells = shells_.get();
    if (shells_) forges_.team().on_derived_run(std::bind_front(&ShellWorkers::inherit, shells_.get()));
    services.previews = previews_.get();
    api_ = std::make_unique<api::Api>(std::move(services));
    http::Router router;
    api::add_console_routes(router);
    api_->add_mcp_routes(router);
    api_->add_routes(router);
    api_->start();
    if (observer_) observer_->start();
    http::ServerOptions settings;
    settings.address = listen.address;
    settings.port = listen.port;
    settings.prefix = http::path_prefix_of(options.public_url);
    settings.limiter = std::make_shared<http::Limiter>(limits.callers, system_clock());
    if (tls_) {
      settings.tls = tls_->context();
      settings.authority = tls_->authority();
    }
    settings.io_threads = options.io_threads;
    settings.upload_dir = options.data + "/uploads";
    settings.on_access = api_->on_access();
    if (idle_) {
      settings.on_access = [this, count = api_->on_access()](const http::Access& access) {
        count(access);
        idle_->note_request(access.route);
      };
    }
    preview_gateway_ = std::make_unique<previews::Gateway>(*previews_, settings.limiter);
    settings.on_preview = std::bind_front(&previews::Gateway::take, preview_gateway_.get());
    if (leadership_) leadership_->configure(settings);
    http::GateOptions gate{options.hosts, options.origins};
    gate.limiter = settings.limiter;
    gate.hosts.push_back(listen.address);
    gate.authorizer = authorizer_;
    EZ_ASSIGN(server_,
              http::Server::start(std::move(settings), std::move(router), http::Gate(authenticator_, gate)));
    api_->observe(server_.get());
    api_->resume_applies();
    url_ = url_of(listen.address, server_->port(), options.tls);
    data_ = options.data;
    retain_days_ = options.retain_days;
    retain_runs_ = options.retain_runs;
    forges_.team().start(url_, [this](std::string_view url) { return previews_->settings().serves(url); });
    if (options.agents != 0) EZ_TRY(start_agent(options));
    if (!leadership_) EZ_TRY(name_revived_runs(options));
    if (leadership_) {
      leadership_->start(*engine_, *stores_.blobs);
    } else {
      EZ_TRY(cli::write_server_file(data_, {url_, ::getpid(), cli::process_start(::getpid()), options.version,
                                            options.report_fd >= 0, shells_ ? shells_->key() : "", notice_}));
    }
    start_healer(options);
    housekeeping_ = std::make_unique<datadir::Housekeeping>(
        data_, *stores_.history, *stores_.blobs, *stores_.logs,
        std::bind_front(&api::Api::runs_of_open_jobs, api_.get()), system_clock());
    learn_rules();
    backups_->start();
    return {};
  }

  // Agents first: while the server still listens they can give back what they hold.
  void stop() {
    if (healer_) healer_->stop();
    if (backups_) backups_->stop();
    if (api_) api_->stop_applies();
    if (shells_) shells_->stop();
    if (agent_) agent_->stop(kAgentPatience);
    if (!url_.empty() && !leadership_) cli::remove_server_file(data_, ::getpid());
    if (leadership_) leadership_->stop();
    if (api_) api_->stop();
    if (identity_) identity_->federation.stop();
    if (server_) server_->stop(kServerGrace);
    if (previews_) previews_->stop();
    preview_gateway_.reset();
    forges_.cancel();
    if (repositories_) repositories_->stop();
    forges_.stop();
    if (secrets_) secrets_->stop();
    if (knowledge_) knowledge_->stop();
    if (models_) models_->stop();
    if (triggers_) triggers_->stop();
    if (dispatch_) dispatch_->stop();
    if (engine_) engine_->stop();
    if (queue_manager_) queue_manager_->on_switch({});
    if (events_) events_->stop();
    if (observer_) observer_->stop();
  }

  ~Running() override {
    stop();
    server_.reset();
    api_.reset();
    models_.reset();
    triggers_.reset();
    dispatch_.reset();
    engine_.reset();
    events_.reset();
    queue_manager_.reset();
  }

  [[nodiscard]] const std::string& url() const { return url_; }
  [[nodiscard]] bool has_live_runs() const { return engine_->counters().live_runs != 0; }
  [[nodiscard]] std::optional<Error> failure() const override {
    if (auto failed = engine_->failure()) return failed;
    return stores_.queue->failure();
  }
  void look_for_outages() {
    if (!outages_) {
      auto types = cli::load_usual_agent_types(data_);
      outages_.emplace(*engine_, models_->gateway(), forges_.team(), shells_.get(),
                       types.ok() ? std::move(*types) : orchestration::builtin_agent_types());
    }
    outages_->look();
  }
  // Whether it is a background server that nobody needs any more.
  bool is_abandoned() {
    if (!idle_) return false;
    shells_->sweep(kUnusedShell);
    const auto busy = ask_state<bool>(
        *engine_, [](const core::State& state) { return state.live_runs > 0 || !state.schedules.empty(); });
    const auto triggers = messaging::stored_triggers(*queue_manager_);
    return idle_->may_end(!busy.ok() || *busy || !triggers.ok() || !triggers->empty() ||
                          api_->has_followers() || forges_.team().publisher().checks_pushes() ||
                          !previews_->list([](const auto&) { return true; }).empty());
  }
  bool keep_house() override {
    forges_.seal_tokens();
    const auto removing = backups_->try_removing();
    if (!removing) return true;
    learn_rules();
    repositories_->keep_house(*engine_);
    // A blob whose reference waits for room on the disk must not be collected.
    const bool more = engine_->projector().pump().ok() && housekeeping_->step();
    return upkeep_->step() || more;
  }

 private:
  Status open_identity(const security::SecurityFile& file, const std::string& data) {
    EZ_ASSIGN(const auto master, secrets::open_master_key(file, data));
    EZ_ASSIGN(identity_, identity::Identity::open(data, file, *authorizer_, master, system_clock()));
    if (security::is_absent(data + backup::kRestoredFromFile)) return {};
    return identity::end_restored_credentials(identity_->realm);
  }

  Status open_backups(const config::ServeOptions& options) {
    backup::Service::Ports ports{
        {options.data, options.version, engine_.get()}, authorizer_->audit(), *metrics_};
    if (access_.audit_log) {
      ports.flush_audit = [this]() -> Status {
        EZ_TRY(access_.audit_log->view());  // waits until a cluster's chain has this member's records
        return access_.audit_log->checkpoint();
      };
    }
    if (leadership_) {
      ports.source.cluster = &leadership_->cluster_stores();
      ports.source.has_cluster_key = !options.cluster_key_file.empty();
      ports.source.still_leads = [this] { return leadership_->still_leads(); };
      ports.members = [this] { return leadership_->member().seen_members(); };
    }
    backups_ = std::make_unique<backup::Service>(options.backup, std::move(ports));
    return backups_->open();
  }

  std::string asker_of(const messaging::TriggerSpec& spec, const queue::Message& event) {
    const auto asker = forges_.team().intake().asker_of(spec.name_space, spec.name, event);
    return asker ? identity::principal_at_forge(identity_->realm, asker->forge, asker->login)
                 : spec.principal;
  }

  Status start_previews(const security::SecurityFile& file) {
    EZ_ASSIGN(previews::Settings settings, previews::read_settings(file));
    const previews::Ports ports{*engine_, *authenticator_, *authorizer_,
                                tls_ ? tls_->authority().get() : nullptr, system_clock()};
    previews_ = std::make_unique<previews::Previews>(ports, std::move(settings));
    return {};
  }

  Status make_observer(const config::ServeOptions& options) {
    std::error_code failed;
    const std::string usual = options.data + "/telemetry.yaml";
    const bool take_usual = options.telemetry_file.empty() && std::filesystem::exists(usual, failed);
    EZ_ASSIGN(observability::Config config,
              observability::load_config(take_usual ? usual : options.telemetry_file));
    if (!config.enabled) return {};
    telemetry_store_ =
        std::make_unique<observability::Store>(options.data, observability::Store::Mode::kReadWrite);
    observer_ = std::make_unique<observability::Observer>(
        std::move(config), options.version,
        observability::Observer::Ports{*engine_, *telemetry_store_, *stores_.logs, *metrics_,
                                       system_clock()});
    return {};
  }

  Status start_agent(config::ServeOptions options) {
    EZ_ASSIGN(options.agent_types, served_types(options, models_->gateway().config()));
    if (shells_)
      notice_ =
          shells_->start(options, *engine_, models_->gateway(), std::bind_front(named_agent_command, url_));
    agent_ = std::make_unique<healing::ChildAgent>(agent_command(options, url_));
    return {};
  }

  Status name_revived_runs(const config::ServeOptions& options) {
    EZ_ASSIGN(const std::string text, ask_state<std::string>(*engine_, &revived_runs_text));
    notice_ += text;
    if (options.report_fd < 0 && ::isatty(STDERR_FILENO) == 1) (void)std::fputs(text.c_str(), stderr);
    return {};
  }

  // Workers of pools start like the embedded one; each pool adds its own name, type and capacity.
  void start_healer(config::ServeOptions options) {
    options.agent_types.clear();
    options.capabilities.clear();
    if (agent_) healer_->watch_own_worker([agent = agent_.get()] { return agent->state(); });
    if (!options.backup.location.empty()) healer_->watch_backups([this] { return backups_->health(); });
    if (leadership_) healer_->watch_mirrors([this] { return leadership_->mirror_replica()->unrestored(); });
    healer_->start(agent_command(options, url_));
  }

  void learn_rules() { datadir::learn_retention_rules(*engine_, *housekeeping_, retain_days_, retain_runs_); }

  serving::Leadership* const leadership_;  // null: a single server
  std::int64_t retain_days_ = 0;
  std::int64_t retain_runs_ = 0;
  std::string data_, url_, notice_;
  std::unique_ptr<ShellWorkers> shells_;  // these two: of a background server only
  std::unique_ptr<IdleWatch> idle_;
  std::optional<OutageWatch> outages_;
  std::unique_ptr<serving::ServerTls> tls_;
  datadir::Stores stores_;
  std::optional<storage::ReviewComments> comments_;
  serving::AccessControl access_;
  std::shared_ptr<security::Authorizer> authorizer_;
  std::unique_ptr<identity::Identity> identity_;
  // Each command takes some for its jitter: that needs no call of the system, and need not be a secret.
  SeededRandom jitter_{system_random().next()};
  std::unique_ptr<telemetry::Registry> metrics_;
  std::unique_ptr<observability::Store> telemetry_store_;
  std::unique_ptr<observability::Observer> observer_;
  std::unique_ptr<engine::Engine> engine_;
  std::unique_ptr<backup::Service> backups_;
  std::unique_ptr<healing::Healer> healer_;
  std::unique_ptr<api::SecretServices> secrets_;
  serving::ForgeServices forges_;
  std::unique_ptr<api::RepositoryServices> repositories_;
  std::unique_ptr<serving::ModelGateway> models_;
  std::unique_ptr<api::KnowledgeServices> knowledge_;
  std::unique_ptr<queue::Manager> queue_manager_;
  std::unique_ptr<messaging::EventPublisher> events_;
  std::unique_ptr<messaging::Triggers> triggers_;
  std::unique_ptr<messaging::Dispatch> dispatch_;
  std::shared_ptr<const security::Authenticator> authenticator_;
  std::unique_ptr<previews::Previews> previews_;
  std::unique_ptr<previews::Gateway> preview_gateway_;
  std::unique_ptr<api::Api> api_;
  std::unique_ptr<http::Server> server_;
  std::unique_ptr<healing::ChildAgent> agent_;
  std::unique_ptr<datadir::Housekeeping> housekeeping_;
  std::unique_ptr<datadir::RunUpkeep> upkeep_;
};

void say_ready(const config::ServeOptions& options, const std::string& url) {
  EZ_LOG(kInfo, "up", "ready", {"url", url}, {"data", options.data}, {"version", options.version});
  serving::tell_service_manager_ready();
  if (options.report_fd >= 0) {
    report(options.report_fd, "ready " + url);
  } else {
    std::string line = "ez: ready at " + url + " (data " + options.data + ")\n";
    if (options.tls && options.tls_certificate.empty())
      line += "ez: other machines call it by a name of --host, with a copy of " + options.data +
              "/tls/ca.pem as --ca-file\n";
    (void)!::write(STDOUT_FILENO, line.data(), line.size());
  }
}

Status serve_in_cluster(const config::ServeOptions& options, StopSignals& signals) {
  EZ_ASSIGN(const Listen listen, parse_listen(options.listen));
  const auto own_url = [&](std::uint16_t port) { return url_of(listen.address, port, options.tls); };
  const auto lead = [&signals](config::ServeOptions of_term,
                               serving::Leadership& leadership) -> Result<std::unique_ptr<serving::Role>> {
    of_term.agents = 0;  // the member's worker outlives the term
    auto running = std::make_unique<Running>(&leadership);
    EZ_TRY(running->start(of_term, signals));
    return std::unique_ptr<serving::Role>(std::move(running));
  };
  const auto announce = [](const config::ServeOptions& member, const std::string& url) {
    return cli::write_server_file(member.data,
                                  {url, ::getpid(), cli::process_start(::getpid()), member.version, false});
  };
  const auto withdraw = [](const config::ServeOptions& member) {
    cli::remove_server_file(member.data, ::getpid());
  };
  bool was_ready = false;
  const auto ready = [&](const std::string& url) {
    was_ready = true;
    say_ready(options, url);
  };
  const serving::NodeParts parts{listen.address, listen.port, own_url,  lead, agent_command,
                                 served_types,   announce,    withdraw, ready};
  Status ended = serving::serve_as_member(options, parts, signals);
  if (!ended.ok() && !was_ready) report(options.report_fd, "failed " + http::problem_json(ended.error(), ""));
  return ended;
}

Status check_before_start(const config::ServeOptions& options) {
  EZ_TRY(datadir::check_restore_finished(options.data));
  EZ_TRY(backup::check_schedule(options));
  return check_own_worker(options);
}

Status serve_until_stopped(const config::ServeOptions& options, StopSignals& signals) {
  if (Status fit = check_before_start(options); !fit.ok()) {
    report(options.report_fd, "failed " + http::problem_json(fit.error(), ""));
    return fit;
  }
  if (!options.cluster_url.empty()) return serve_in_cluster(options, signals);
  Running running;
  if (Status started = running.start(options, signals); !started.ok()) {
    report(options.report_fd, "failed " + http::problem_json(started.error(), ""));
    return started;
  }
  keep_settings(options);
  say_ready(options, running.url());
  auto next = std::chrono::steady_clock::now() + serving::kFirstHousekeeping;
  while (true) {
    const auto left = std::chrono::duration_cast<milliseconds>(next - std::chrono::steady_clock::now());
    const int signal = signals.wait_for(std::clamp(left, milliseconds(0), kLookForIdle));
    if (auto failure = running.failure()) return *failure;
    if (signal != 0 || running.is_abandoned()) {
      EZ_LOG(kInfo, "up", "stopping", {"signal", signal});
      break;
    }
    running.look_for_outages();
    if (std::chrono::steady_clock::now() < next) continue;
    const bool more = running.keep_house();
    next = std::chrono::steady_clock::now() + (more ? serving::kFirstHousekeeping : serving::kHousekeeping);
  }
  if (!running.has_live_runs()) forget_settings(options.data);
  running.stop();
  if (auto failure = running.failure()) return *failure;
  return {};
}

}  // namespace

Status serve(const config::ServeOptions& options) {
  StopSignals signals;
  auto opened = telemetry::Logger::open(log_options(options), system_clock());
  if (!opened.ok()) {
    report(options.report_fd, "failed " + http::problem_json(opened.error(), ""));
    return opened.error();
  }
  const auto logger = std::move(opened).value();
  telemetry::set_process_logger(logger.get());
  Status status = serve_until_stopped(with_kept_settings(options), signals);
  if (status.ok()) {
    EZ_LOG(kInfo, "up", "stopped");
  } else {
    EZ_LOG(kError, "up", "ended by an error", {"error", status.error().to_string()});
  }
  logger->flush();
  telemetry::set_process_logger(nullptr);
  return status;
}

}  // namespace ez::app
