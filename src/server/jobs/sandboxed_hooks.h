// The person's commit hooks, run on a copy of their repository in a sandbox (ADR 226). A hook may start the
// tests, and so an agent's code, which nobody has read yet.
#pragma once

#include "jobs/checkout_update.h"

namespace ez::jobs {

// Whether the person has agreed that their hooks run as them, in their own checkout.
[[nodiscard]] bool are_hooks_trusted(const std::string& top);

// Commits the update in the copy, and gives it the trees and messages that the hooks have made of it.
// GIT_FAILED: a hook has refused, or cannot work there. SANDBOX_UNAVAILABLE, IO_FAILED.
[[nodiscard]] Status pass_sandboxed_hooks(const agents::Git& git, CheckoutUpdate& update);

}  // namespace ez::jobs
