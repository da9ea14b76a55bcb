#include "environments/cloning.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "environments/place.h"

namespace ez::environments {
namespace {

constexpr std::array<std::string_view, 4> kCloningNames{"overlay", "fuse-overlayfs", "reflink", "copy"};

Status probe_reflink(const std::string& folder) {
  const UniqueFd from(::open(folder.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600));
  const UniqueFd to(::open(folder.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600));
  if (from.valid() && to.valid() && ::write(from.get(), "x", 1) == 1 &&
      ::ioctl(to.get(), FICLONE, from.get()) == 0)
    return {};
  return Error(Code::IoFailed, std::strerror(errno));
}

}  // namespace

std::string_view to_text(Cloning cloning) { return kCloningNames[static_cast<std::size_t>(cloning)]; }

CloningTrial find_cloning(const std::string& folder) {
  CloningTrial trial;
  const auto explain = [&trial](const std::string& text) {
    trial.why += (trial.why.empty() ? "" : "; ") + text;
  };
  Cloning first = Cloning::kOverlay;
  const char* wanted = std::getenv("EZ_CLONING");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  if (wanted != nullptr && *wanted != '\0') {
    const auto found = std::find(kCloningNames.begin(), kCloningNames.end(), wanted);
    if (found == kCloningNames.end()) {
      explain("EZ_CLONING is none of overlay, fuse-overlayfs, reflink, copy");
    } else if (found != kCloningNames.begin()) {
      first = static_cast<Cloning>(found - kCloningNames.begin());
      explain("EZ_CLONING says " + std::string(wanted));
    }
  }
  for (const Cloning way : {Cloning::kOverlay, Cloning::kFuse, Cloning::kReflink}) {
    if (way < first) continue;
    const Status works = is_mounted(way) ? Place::probe(folder, way) : probe_reflink(folder);
    if (works.ok()) {
      trial.best = way;
      break;
    }
    explain("no " + std::string(to_text(way)) + " (" + works.error().message() + ")");
  }
  return trial;
}

}  // namespace ez::environments
