// Finds the edits of merged batches with which a check fails (ADR 330). Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::agents::checks {

struct BatchFile {
  std::string path;
  std::string text;  // before and after the edit
  bool is_item = false;
};
using EditGroup = std::vector<std::string>;  // paths whose edits are kept or left out together

// Files of one batch stay together if one names the other. If that leaves a group without an item, any item
// may need it, so all are one group.
[[nodiscard]] std::vector<EditGroup> group_edits(const std::vector<BatchFile>& files);

struct Culprit {
  EditGroup paths;
  std::string failure;
};
// How the check fails with only the edits of these paths; nullopt: it passes.
using FailureWith = std::function<Result<std::optional<std::string>>(const EditGroup&)>;

// A checker's message is about the file that it names. A traceback also names innocent ones.
enum class Failing { kTests, kDiagnostics };

// The check passes without any group, and prints `failure` with all. It passes without those that are
// returned. Groups that the failure names are suspected first. Empty: halving finds more than `most`.
[[nodiscard]] Result<std::vector<Culprit>> find_culprits(std::vector<EditGroup> groups, std::string failure,
                                                         const FailureWith& failure_with, std::size_t most,
                                                         Failing kind = Failing::kTests);

}  // namespace ez::agents::checks
