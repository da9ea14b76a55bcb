// The new leader's first act after the store has lost commits: a snapshot of what is left, at a later index
// and with larger numbers. So no run, lease or event gets the number of a lost one, and every follower reads
// the state anew.
#pragma once

#include "cluster/log/term.h"
#include "cluster/member/backing.h"
#include "security/security_file.h"

namespace ez::serving {

// Before the term's stores are opened. Gives the summary of the loss; empty: there was nothing to do.
[[nodiscard]] Result<std::string> leap_after_loss(const std::string& data, const security::SecurityFile& file,
                                                  cluster::Backing& backing,
                                                  const std::shared_ptr<cluster::Term>& term,
                                                  std::uint32_t semantics);

}  // namespace ez::serving
