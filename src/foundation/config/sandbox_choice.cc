#include "config/sandbox_choice.h"

#include <cstdlib>

namespace ez::config {
namespace {

std::string_view chosen_sandbox() {
  const char* value = std::getenv("EZ_SANDBOX");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return value == nullptr ? "" : value;
}

}  // namespace

bool uses_landlock() { return chosen_sandbox() == kLandlock; }

Status check_sandbox_choice() {
  if (chosen_sandbox().empty() || chosen_sandbox() == "bubblewrap" || uses_landlock()) return {};
  return Error(Code::InvalidArgument, "EZ_SANDBOX is neither `bubblewrap` nor `landlock`",
               "Unset it, or use `landlock` in a container without user namespaces. Tasks never run without "
               "a sandbox.");
}

}  // namespace ez::config
