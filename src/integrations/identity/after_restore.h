// A backup cannot know which of its credentials were revoked after it was taken, so none outlasts a restore.
#pragma once

#include "identity/realm.h"

namespace ez::identity {

// Lets all API keys and invitations expire, and ends all sessions.
// Schedules that were set with such a key go on. Repeating it changes nothing.
[[nodiscard]] Status end_restored_credentials(Realm& realm);

}  // namespace ez::identity
