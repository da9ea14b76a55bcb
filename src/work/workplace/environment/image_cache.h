// Images, unpacked once and kept beside the environments that are made of them (environments/store.h). A name
// is looked up when it is first used and on a renewal; a file again when it has changed.
//
// Threads: any number at once.
#pragma once

#include <string>

#include "base/cancellation.h"
#include "environments/egress.h"
#include "environments/store.h"
#include "workplace/job/log_spool.h"

namespace ez::agents {

struct CachedImage {
  environments::HeldEnvironment held;
  std::string digest;
  environments::Variables variables;
  [[nodiscard]] std::string files() const { return held.folder() + "/image"; }
};

// `name`: in a registry, or an absolute path. ENVIRONMENT_FAILED, ENVIRONMENT_IN_USE (`renew`),
// TASK_CANCELLED, IO_FAILED, DISK_FULL.
[[nodiscard]] Result<CachedImage> cached_image(environments::EnvironmentStore& store, const std::string& name,
                                               bool renew, LogSpool& log, const Cancellation& cancel);

}  // namespace ez::agents
