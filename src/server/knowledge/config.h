// knowledge.yaml of a data directory (docs/formats/knowledge.md). It need not be there.
#pragma once

#include <optional>

#include "knowledge/bolt/options.h"

namespace ez::knowledge {

struct Config {
  std::optional<bool> enabled;
  std::size_t max_tokens = 1'500;
  std::size_t max_tasks = 200'000;
  std::string embedding_model;
  std::optional<bolt::Options> neo4j;
};

// Errors: INVALID_ARGUMENT, with file and line.
[[nodiscard]] Result<Config> load_config(const std::string& path);

}  // namespace ez::knowledge
