// agents::ControlPlane over HTTP: the worker API of a server elsewhere.
//
// Threads: every method from any thread. At most kExtraConnections besides two a slot are open.
#pragma once

#include <memory>

#include "http/client.h"
#include "worker/loop/worker.h"

namespace ez::agents {

[[nodiscard]] Result<std::unique_ptr<agents::ControlPlane>> control_plane_over_http(
    http::ClientOptions options, std::int64_t capacity);

}  // namespace ez::agents
