// What ez knows of models: their prices, their ratings and each vendor's tiers (model_catalogue.json,
// docs/formats/prices.md). Immutable.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ez::config {

struct ModelVendor {
  std::string name;
  std::string agent;                            // the built-in agent's type for its models
  std::string program;                          // its command-line agent; may be empty
  std::vector<std::string> strong, middle;      // the preferred one, then those for accounts that lack it
  std::vector<std::string> newer_than_program;  // unknown to older versions of the program
};

[[nodiscard]] const std::vector<ModelVendor>& model_vendors();
// By the model's family, so also of a later version or of "PROVIDER/MODEL". Null: none is known.
[[nodiscard]] const ModelVendor* vendor_of_model(std::string_view model);

// The models of a tier such as "anthropic:middle"; empty for any other text. If `program` is the vendor's,
// those that it knows come first.
[[nodiscard]] std::vector<std::string> models_of_tier(std::string_view tier, std::string_view program = "");
// The models that follow this one in its tier.
[[nodiscard]] std::vector<std::string> substitutes_of_model(std::string_view model);

// "prices" or "ratings" as JSON, in the form of a person's own file.
[[nodiscard]] std::string catalogue_table(std::string_view name);

}  // namespace ez::config
