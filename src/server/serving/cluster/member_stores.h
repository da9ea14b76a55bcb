// The stores of a member: its data directory holds only copies of what the cluster's stores have.
#pragma once

#include "cluster/log/replicated_log.h"
#include "cluster/member/backing.h"
#include "datadir/stores.h"

namespace ez::serving {

// Fills `stores`, whose keys are set, and catches history up. Only a leader, which has a term, gets the
// queue. Gives the provider below stores.log.
[[nodiscard]] Result<cluster::ReplicatedLog*> open_member_stores(const std::string& data,
                                                                 cluster::Backing& backing,
                                                                 const std::shared_ptr<cluster::Term>& term,
                                                                 datadir::Stores& stores);

}  // namespace ez::serving
