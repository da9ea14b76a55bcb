// The program fuse-overlayfs behind one mount of a place, where the kernel's own overlay is refused. It runs
// outside of the place and holds nothing of it, so it ends by itself when a killed worker's mount goes away.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>

#include "base/result.h"
#include "base/unique_fd.h"

namespace ez::environments {

class FuseOverlay {
 public:
  // `device`: /dev/fuse, mounted already. `layers`: lowerdir, upperdir and workdir. SANDBOX_UNAVAILABLE.
  [[nodiscard]] static Result<std::shared_ptr<FuseOverlay>> serve(UniqueFd device, const std::string& layers);

  explicit FuseOverlay(pid_t process) : process_(process) {}
  ~FuseOverlay();  // ends it
  FuseOverlay(const FuseOverlay&) = delete;
  FuseOverlay& operator=(const FuseOverlay&) = delete;

 private:
  const pid_t process_;
};

}  // namespace ez::environments
