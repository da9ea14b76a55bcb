// The link to a preview in a pull request. It leads to the console, which signs the reader in and opens the
// preview then, so it outlasts a restart of the server.
#pragma once

#include "git/workspace/git.h"
#include "teamwork/ports.h"

namespace ez::teamwork {

// The workflow or that commit declares one, or one is recognised in it.
[[nodiscard]] Result<bool> has_product(const agents::Git& git, const core::Run& run,
                                       const std::string& commit);

// A paragraph; empty when that commit of the run has no product. Reads the repository.
[[nodiscard]] std::string preview_link(const Ports& ports, const core::Run& run, const std::string& commit);

}  // namespace ez::teamwork
