// Where the API server is, and who the operator is there.
#pragma once

#include <string>

#include "http/client.h"

namespace ez::kube {

struct Connection {
  http::ClientOptions client;
};

// The current context of that file; without one, the pod's service account. No file is looked for: an
// operator should not meet a cluster by accident. INVALID_ARGUMENT, IO_FAILED, CERTIFICATE_INVALID.
[[nodiscard]] Result<Connection> find_connection(const std::string& kubeconfig);

}  // namespace ez::kube
