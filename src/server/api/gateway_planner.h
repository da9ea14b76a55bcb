// A model that plans, asked through a gateway on one account. Blocks.
#pragma once

#include "models/gateway/gateway.h"
#include "planning/planner.h"

namespace ez::api {

class GatewayPlanner : public planning::PlannerModel {
 public:
  // The gateway outlives every call.
  GatewayPlanner(models::Gateway& gateway, models::AccountPtr account)
      : gateway_(gateway), account_(std::move(account)) {}

  [[nodiscard]] bool serves(const std::string& model) const override;
  [[nodiscard]] Status check_repository(const std::string& model, const std::string& place) const override {
    return gateway_.config().check_work(model, account_->info.agent_type, place);
  }
  [[nodiscard]] Result<Value> ask(const Value& request) override;
  [[nodiscard]] std::int64_t spent_microusd() const override;
  [[nodiscard]] const models::PriceTable& prices() const override { return *gateway_.config().prices; }

 private:
  models::Gateway& gateway_;
  const models::AccountPtr account_;
  int calls_ = 0;
};

}  // namespace ez::api
