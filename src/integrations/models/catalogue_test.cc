#include <gtest/gtest.h>

#include "config/model_catalogue.h"
#include "config/text.h"
#include "models/prices.h"
#include "models/ratings.h"

namespace ez::models {
namespace {

TEST(Catalogue, TiersArePricedAndBeginWithNoSupersededModel) {
  const PriceTable& prices = PriceTable::builtin();
  for (const config::ModelVendor& vendor : config::model_vendors()) {
    EXPECT_GT(Ratings::builtin().of(vendor.middle.at(0), 0).solves_percent, 0) << vendor.name;
    for (const auto& tier : {vendor.strong, vendor.middle}) {
      for (const std::string& model : tier) {
        ASSERT_TRUE(prices.find(vendor.name, model).ok()) << model;
        EXPECT_EQ(config::vendor_of_model(model), &vendor) << model;
      }
      const Price first = *prices.find(vendor.name, tier.at(0));
      for (const Price& other : prices.all()) {
        const bool is_successor = config::model_family(other.model) == config::model_family(first.model) &&
                                  other.model > first.model;
        EXPECT_FALSE(is_successor && other.rates.input <= first.rates.input) << other.model;
      }
    }
  }
}

}  // namespace
}  // namespace ez::models
