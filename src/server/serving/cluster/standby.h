// Standby: what a member runs while another one leads. It applies the log, keeps history, and has the API
// behind a port of the loopback, where the relay asks for reads that may be a little old.
#pragma once

#include <memory>

#include "cluster/member/member.h"
#include "cluster/member/shared_files.h"
#include "cluster/relay/relay.h"
#include "config/options.h"
#include "http/parser.h"
#include "serving/cluster/reception.h"
#include "serving/cluster/role.h"

namespace ez::serving {

class Standby : public Role {
 public:
  // Returns when it has caught up. The references outlive it.
  [[nodiscard]] static Result<std::unique_ptr<Standby>> start(const config::ServeOptions& options,
                                                              cluster::Backing& backing,
                                                              cluster::Member& member,
                                                              cluster::SharedFiles& files,
                                                              Reception& reception);

  // As RelaySettings::answer_here. Any thread.
  [[nodiscard]] virtual cluster::OwnAnswer answer(const http::Head& head, const std::string& caller) = 0;
};

}  // namespace ez::serving
