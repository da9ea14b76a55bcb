// The embedded store: one SQLite file (docs/formats/knowledge.md), which prepare() creates.
#pragma once

#include <memory>

#include "knowledge/store/store.h"

namespace ez::knowledge {

[[nodiscard]] std::unique_ptr<Store> sqlite_store(std::string path);

}  // namespace ez::knowledge
