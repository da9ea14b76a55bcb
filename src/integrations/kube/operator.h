// The operator (docs/operate/kubernetes.md): watches feed queues, and the holder of the lease works them off.
// It keeps nothing that it could not read again, so it may be killed between any two calls.
#pragma once

#include "kube/pods.h"
#include "kube/subject.h"

namespace ez::kube {

struct OperatorOptions {
  std::string kubeconfig;  // empty: the pod's service account
  std::string name_space;  // of its lease and its secret
  std::string listen;      // empty: no webhook
  std::int64_t lease_seconds = 15;
  WorkerDefaults workers;
  CallServer call_server;
};

// Works until `wait` returns. Only what is wrong with the options is an error: servers are waited for.
[[nodiscard]] Status run_operator(const OperatorOptions& options, const std::function<void()>& wait);

}  // namespace ez::kube
