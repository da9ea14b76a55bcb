// Servers that a workspace has for itself: a database, a cache, any command (orchestration/environment.h).
// They run in sandboxes of one place, at their usual ports of its loopback, and the commands that need them
// run there as well (SandboxSpec::place_network).
//
// What a service keeps lies in the home folder, so an attempt begins with what the setup of its environment
// left there, and changes its own copy.
//
// Threads: one for each service; everything else from the thread that owns it.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "orchestration/file/environment.h"
#include "sandbox/process.h"
#include "sandbox/sandbox.h"
#include "workplace/environment/known_services.h"

namespace ez::agents {

class AttemptSecrets;

inline constexpr std::chrono::seconds kServicePatience{60};  // until each is ready

class Services {
 public:
  // Gives the sandbox of a command of the workspace, in the place whose loopback all share.
  using MakeSpec = std::function<SandboxSpec()>;
  // `patience`: to end by themselves, so that what they keep is whole; 0: nobody will need it.
  // `secrets` (null: none) outlive it, and are cut out of what services print before it is shortened.
  Services(const Sandbox& sandbox, MakeSpec make_spec, std::chrono::milliseconds patience,
           const AttemptSecrets* secrets = nullptr);
  ~Services();  // stops them
  Services(const Services&) = delete;
  Services& operator=(const Services&) = delete;

  // Returns when all are ready. ENVIRONMENT_FAILED, with the end of what the service said; TASK_CANCELLED.
  // An optional one that fails is added to `absent` instead.
  [[nodiscard]] Status start(const std::vector<orchestration::Service>& services, const Cancellation& cancel,
                             AbsentServices& absent);
  void stop();
  // One that lives in their network; 0: there is none.
  [[nodiscard]] int process() const;

 private:
  struct Running;
  [[nodiscard]] Result<SandboxOutcome> run(const SandboxSpec& spec, const Sandbox::Sink& sink,
                                           const Cancellation& cancel) const;
  [[nodiscard]] Status wait_for(const orchestration::Service& service, Running& running,
                                const Cancellation& cancel) const;

  const Sandbox& sandbox_;
  const MakeSpec make_spec_;
  const std::chrono::milliseconds patience_;
  const AttemptSecrets* const secrets_;
  std::vector<std::unique_ptr<Running>> running_;
};

}  // namespace ez::agents
