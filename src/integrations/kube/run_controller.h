// Workflows and Runs. Each acts in the namespace of ez that is named like its own, and in no other.
#pragma once

#include "kube/subject.h"

namespace ez::kube {

// Registers its source. Versions stay when the resource goes: runs refer to them.
[[nodiscard]] Result<Again> reconcile_workflow(Subject& workflow, const CallServer& call_server);
// Starts its run once, follows it, and cancels it when the resource is deleted.
[[nodiscard]] Result<Again> reconcile_run(Subject& run, Client& client, const CallServer& call_server);

}  // namespace ez::kube
