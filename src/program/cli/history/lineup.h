// Which agents a comparison has, and what it will cost.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/api_port.h"

namespace ez::cli::history {

struct Entrant {
  std::string agent;
  std::optional<std::int64_t> usual_microusd;  // of a task; none: no price is known
  bool subscription = false;

  // What one task may reasonably take.
  [[nodiscard]] std::int64_t ample_microusd() const;
};

// `named`: empty for all that can work. `server`: one that runs; may be null. Errors: those of find_agent().
[[nodiscard]] Result<std::vector<Entrant>> find_entrants(std::vector<std::string> named,
                                                         const std::string& data, Api* server);

struct Quote {
  std::int64_t budget_microusd = 0;
  std::string text;
  Value view;
};
// `budget_microusd`: 0 for one that is ample.
[[nodiscard]] Quote quote_for(const std::vector<Entrant>& entrants, std::int64_t tasks,
                              std::int64_t budget_microusd);

}  // namespace ez::cli::history
