// The batch API of Git LFS with its basic transfers, over calls that pass the outbound guard
// (ADR 161).
//
// Blocks, with a few threads of its own. Errors: those of guarded_http.h.
#pragma once

#include "base/value.h"
#include "git/mirror/guarded_http.h"
#include "git/workspace/git.h"

namespace ez::agents {

using LargeFiles = std::map<std::string, std::int64_t>;  // sizes by SHA-256

struct LfsTransfer {
  const Git& git;  // whose store of large files is filled or read
  GuardedHosts& hosts;
  const Cancellation& stopping;
  bool upload = false;
  // {"href", "header"} of the API. Asked for each batch, since a token in it may expire.
  std::function<Result<Value>()> endpoint;
};

// Files that were moved stay so when it fails.
[[nodiscard]] Status transfer_large_files(const LfsTransfer& transfer, LargeFiles files);

}  // namespace ez::agents
