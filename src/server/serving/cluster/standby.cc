#include "serving/cluster/standby.h"

#include <algorithm>

#include "api/api.h"
#include "datadir/retention_rules.h"
#include "serving/cluster/member_stores.h"
#include "serving/cluster/number_witness.h"
#include "teamwork/setup/registry.h"

namespace ez::serving {
namespace {

constexpr char kMaxStalenessHeader[] = "Ez-Max-Staleness-Ms";

// The lists and views of runs and workflows: what log and history alone answer.
bool follows_from_log(std::string_view path) {
  return std::ranges::count(path, '/') <= 3 &&
         (path.starts_with("/v1/runs") || path.starts_with("/v1/workflows"));
}

class WarmStandby final : public Standby {
 public:
  WarmStandby(const config::ServeOptions& options, cluster::Member& member, Reception& reception)
      : options_(options), member_(member), reception_(reception) {}

  ~WarmStandby() override {
    member_.observe(nullptr);
    port_.close();
    if (!engine_) return;
    engine_->stop();
    // So that the next start needs nothing of the archive.
    if (!engine_->failure()) (void)engine_->projector().flush(log_->applied());
  }

  Status open(cluster::Backing& backing, cluster::SharedFiles& files) {
    if (files.has("data.keys")) {
      EZ_ASSIGN(stores_.keys, datadir::configured_data_keys(options_.data, reception_.security_file()));
    }
    EZ_ASSIGN(log_, open_member_stores(options_.data, backing, nullptr, stores_));
    engine::KernelOptions kernel;
    kernel.follows = true;
    engine_ = std::make_unique<engine::Engine>(kernel, std::move(stores_.log), *stores_.history,
                                               stores_.blobs.get(), system_clock(), system_random());
    engine_->tell(&numbers_.emplace(*backing.witness));
    EZ_TRY(engine_->start());
    member_.observe(log_);
    EZ_TRY(serve_reads());
    housekeeping_ = std::make_unique<datadir::Housekeeping>(
        options_.data, *stores_.history, *stores_.blobs, *stores_.logs,
        std::bind_front(&api::Api::runs_of_open_jobs, api_.get()), system_clock());
    datadir::learn_retention_rules(*engine_, *housekeeping_, options_.retain_days, options_.retain_runs);
    return reception_.refresh();
  }

  std::optional<Error> failure() const override {
    if (reception_.outdated()) return Error(Code::ShuttingDown, "security.yaml has changed");
    return engine_->failure();
  }

  bool keep_house() override {
    datadir::learn_retention_rules(*engine_, *housekeeping_, options_.retain_days, options_.retain_runs);
    return housekeeping_->step();
  }

  cluster::OwnAnswer answer(const http::Head& head, const std::string& caller) override {
    const std::optional<http::ClientAnswer> ask_leader;
    const std::string_view path = std::string_view(head.target).substr(0, head.target.find('?'));
    const bool only_here = path == "/metrics";
    const std::uint64_t allowed_ms =
        cluster::leading_number(head.headers.find(kMaxStalenessHeader).value_or(""));
    if (!only_here && (!follows_from_log(path) || age_ms() > allowed_ms)) return ask_leader;
    // A caller chooses how old the runs may be, but not how old the list of revoked keys.
    if (const Status fresh = reception_.refresh_for(head); !fresh.ok()) {
      if (!only_here) return ask_leader;
      return fresh.error();
    }
    const std::uint64_t staleness_ms = age_ms();
    if (!only_here && staleness_ms > allowed_ms) return ask_leader;
    auto given = port_.ask(head, caller);
    if (!given.ok()) return ask_leader;  // the leader has the last word on what is refused or not there
    given->headers.add("Ez-Staleness-Ms", std::to_string(staleness_ms));
    return std::optional(std::move(*given));
  }

 private:
  std::uint64_t age_ms() const {
    const std::int64_t known_us = log_->complete_at_us();
    return static_cast<std::uint64_t>((system_clock().monotonic_us() - known_us) / 1000 + 1);
  }

  Status serve_reads() {
    api::Services services{*engine_, *stores_.history, *stores_.blobs,   *stores_.logs,
                           metrics_, system_clock(),   options_.version, options_.data};
    services.authorizer = reception_.authorizer();
    services.member = &member_;
    api_ = std::make_unique<api::Api>(std::move(services));
    http::Router router;
    api_->add_routes(router);
    http::ServerOptions settings;
    settings.on_access = api_->on_access();
    EZ_ASSIGN(port_, reception_.serve(std::move(router), std::move(settings)));
    return {};
  }

  const config::ServeOptions& options_;
  cluster::Member& member_;
  Reception& reception_;
  telemetry::Registry metrics_;
  datadir::Stores stores_;
  cluster::ReplicatedLog* log_ = nullptr;  // the engine's
  std::unique_ptr<datadir::Housekeeping> housekeeping_;
  std::optional<NumberWitness> numbers_;
  std::unique_ptr<engine::Engine> engine_;
  std::unique_ptr<api::Api> api_;
  OwnPort port_;
};

}  // namespace

Result<std::unique_ptr<Standby>> Standby::start(const config::ServeOptions& options,
                                                cluster::Backing& backing, cluster::Member& member,
                                                cluster::SharedFiles& files, Reception& reception) {
  teamwork::ForgeRegistry::drop_unpacked(options.data);
  auto standby = std::make_unique<WarmStandby>(options, member, reception);
  EZ_TRY(standby->open(backing, files));
  return std::unique_ptr<Standby>(std::move(standby));
}

}  // namespace ez::serving
