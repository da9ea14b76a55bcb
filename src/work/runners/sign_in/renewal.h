// Has the vendor's own program renew a sign-in, outside of any sandbox and in the person's own folder, as it
// would in their terminal. Nothing of a task reaches that program.
//
// A refresh token works once, so all ez processes take turns by a lock on that folder, and a renewal that has
// begun runs to its end even when its caller is cancelled or killed. Threads: any.
#pragma once

#include "base/cancellation.h"
#include "runners/sign_in/sign_in_file.h"

namespace ez::agents {

// Whether the access token ends so soon that the program would renew it.
[[nodiscard]] bool is_renewal_due(const SignInState& state);
[[nodiscard]] bool has_expired(const SignInState& state);

// The sign-in after `stale`, which somebody else may have renewed already; `stale` again when the vendor
// still accepts it. `search_path`: where the program is. SIGN_IN_MISSING, TASK_CANCELLED.
[[nodiscard]] Result<SignInState> renew_sign_in(const SignInFile& file, const SignInState& stale,
                                                const std::string& search_path, const Cancellation& cancel);

// The present sign-in, renewed if that is due. The same errors.
[[nodiscard]] Result<SignInState> fresh_sign_in(const SignInFile& file, const std::string& search_path,
                                                const Cancellation& cancel);

}  // namespace ez::agents
