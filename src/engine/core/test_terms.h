// What a task's accepted attempt has settled about its tests, for the later runs of its check: `tests.terms`
// of its evidence (docs/formats/proof.md).
#pragma once

#include "base/json.h"
#include "core/run.h"

namespace ez::core {

// Null: its check reported no tests.
[[nodiscard]] inline Value test_terms(const Task& task) {
  if (task.get().evidence.find("\"terms\"") == std::string::npos) return {};
  const Value evidence = parsed_or_null(task.get().evidence);
  const Value* tests = evidence.find("tests");
  const Value* terms = tests == nullptr ? nullptr : tests->find("terms");
  return terms == nullptr ? Value() : *terms;
}

}  // namespace ez::core
