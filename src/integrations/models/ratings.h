// What models solve by public results: where the choice of agents starts. The table is data
// (the model catalogue); a user's file of the same form goes over it. Format: docs/formats/selection.md.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace ez::models {

struct Rating {
  std::string model;
  std::int64_t solves_percent = 0;
  std::int64_t cost_microusd = -1;  // of an attempt; -1: by its price
};

class Ratings {
 public:
  [[nodiscard]] static const Ratings& builtin();
  // With ratings.json of that folder, if there is one. Errors: MODELS_CONFIG_INVALID.
  [[nodiscard]] static Result<Ratings> load(const std::filesystem::path& folder);

  // Its own entry, else the first of another version of it, else one that solves `unknown_percent`.
  [[nodiscard]] Rating of(std::string_view model, std::int64_t unknown_percent) const;

 private:
  [[nodiscard]] Status put_first(std::string_view json);

  std::vector<Rating> entries_;
};

}  // namespace ez::models
