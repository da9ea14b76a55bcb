// The protocol does not say where an agent stores a session. Where its type does not either (`cli.session`),
// the session is taken to be the files in the home's dot folders whose path holds the session's id. That
// leaves out caches and credentials. No link is followed. Call these while no command runs.
#pragma once

#include <string>

#include "base/result.h"

namespace ez::agents {

// Copies them to `kept`. IO_FAILED, DISK_FULL, PAYLOAD_TOO_LARGE, INVALID_ARGUMENT.
[[nodiscard]] Status keep_acp_session(const std::string& home, const std::string& id,
                                      const std::string& kept);
// Copies them back. False: there are none. The same errors.
[[nodiscard]] Result<bool> restore_acp_session(const std::string& kept, const std::string& home);

}  // namespace ez::agents
