#include "api/planner_model.h"

#include <algorithm>
#include <cstdlib>
#include <mutex>

#include "api/gateway_planner.h"
#include "base/clock.h"
#include "base/random.h"
#include "models/config/models_source.h"
#include "models/gateway/gateway.h"
#include "telemetry/log.h"

namespace ez::api {
namespace {

constexpr Fence kPlannerLease{1};  // the only one of this bank

// The money of one plan, in memory: it ends with the process.
class PlannerBank final : public models::Bank {
 public:
  explicit PlannerBank(std::int64_t limit_microusd) : limit_(limit_microusd) {}

  void find(Fence fence, std::function<void(Result<models::LeaseInfo>)> found) override {
    models::LeaseInfo info;
    info.fence = fence;
    info.run = RunId{1};
    info.task = "plan";
    info.agent = info.agent_type = "planner";
    info.name_space = "default";
    info.limit_microusd = limit_;
    found(fence == kPlannerLease ? Result<models::LeaseInfo>(std::move(info))
                                 : Result<models::LeaseInfo>(Error(Code::LeaseStale, "no such lease")));
  }
  void room(Fence, std::function<void(Result<models::Room>)> told) override {
    std::unique_lock lock(mutex_);
    const models::Room room{limit_ - spent_ - open_, limit_ - spent_};
    lock.unlock();
    told(room);
  }
  void draw(Fence, std::int64_t need, std::int64_t want, bool,
            std::function<void(Result<std::int64_t>)> drawn) override {
    std::unique_lock lock(mutex_);
    const std::int64_t amount = std::min(std::max(need, want), limit_ - spent_ - open_);
    if (amount >= need) open_ += amount;
    lock.unlock();
    if (amount >= need) return drawn(amount);
    drawn(Error(Code::BudgetExceeded, "planning may not cost more than it was allowed",
                "Allow more with --max-cost USD, or let a cheaper model plan: --model."));
  }
  void record(models::UsageBatch batch, std::function<void(const Status&)> done) override {
    {
      std::lock_guard lock(mutex_);
      for (const models::UsageRow& row : batch.rows) {
        spent_ += row.sum.microusd;
        open_ -= row.sum.microusd;
      }
      for (const models::AllowanceReturn& given : batch.returns) open_ -= given.microusd;
    }
    done({});
  }

 private:
  const std::int64_t limit_;
  std::mutex mutex_;
  std::int64_t spent_ = 0;
  std::int64_t open_ = 0;
};

struct OwnGateway {
  explicit OwnGateway(std::int64_t limit_microusd) : bank(limit_microusd) {}
  ~OwnGateway() {
    if (gateway) gateway->stop();
  }
  PlannerBank bank;
  telemetry::Registry metrics;
  std::unique_ptr<models::Gateway> gateway;
};

class StandalonePlanner final : public api::GatewayPlanner {
 public:
  StandalonePlanner(std::unique_ptr<OwnGateway> own, models::AccountPtr account)
      : GatewayPlanner(*own->gateway, std::move(account)), own_(std::move(own)) {}

 private:
  std::unique_ptr<OwnGateway> own_;
};

}  // namespace

Result<std::unique_ptr<planning::PlannerModel>> planner_model(const config::PlannerOptions& options) {
  EZ_ASSIGN(const models::ModelsSource source, models::read_models_source(options.models_file, options.data));
  models::LoadOptions load;
  load.folder = source.folder;
  load.data = options.data;
  load.cassette_file = options.cassette_file;
  load.cassette_mode = options.cassette_mode;
  const auto environment = [](const std::string& name) -> std::optional<std::string> {
    const char* value = std::getenv(name.c_str());
    return value == nullptr ? std::nullopt : std::optional<std::string>(value);
  };
  models::GatewayOptions settings;
  EZ_ASSIGN(settings.config, models::load_models(source.text, load, environment));
  settings.http.user_agent = "ez/" + options.version;
  auto own = std::make_unique<OwnGateway>(options.limit_microusd);
  EZ_ASSIGN(own->gateway,
            models::Gateway::start(std::move(settings), own->bank, system_clock(), system_random(),
                                   own->metrics, &telemetry::process_logger().redactor()));
  Result<models::AccountPtr> account = models::AccountPtr();
  own->gateway->ledger().open(kPlannerLease,
                              [&](Result<models::AccountPtr> opened) {  // of this bank: at once
                                account = std::move(opened);
                              });
  if (!account.ok()) return account.error();
  return std::unique_ptr<planning::PlannerModel>(
      std::make_unique<StandalonePlanner>(std::move(own), *account));
}

}  // namespace ez::api
