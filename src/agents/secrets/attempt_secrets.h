// AttemptSecrets: the secrets and sealed inputs of one attempt. They go into its sandboxes, and are cut out
// of what comes back: output of commands, the log, artifacts, the result (and the commit: tree_secrets.h).
//
// It does not change while the work runs, which may use it from any thread.
#pragma once

#include <memory>

#include "agents/attempt/attempt.h"
#include "agents/secrets/secret_mask.h"

namespace ez::agents {

inline constexpr std::size_t kMaxAttemptSecretBytes = 128 * 1024;  // of all values together

// Where a worker gets secrets. Thread-safe.
class SecretPort {
 public:
  virtual ~SecretPort() = default;
  // By name, each a map of fields.
  [[nodiscard]] virtual Result<Value> fetch(const protocol::WorkItem& item, const Cancellation& cancel) = 0;
};

// Inputs that their submitter has encrypted for a worker. Thread-safe.
class SealedInputs {
 public:
  virtual ~SealedInputs() = default;
  [[nodiscard]] virtual bool are_in(const protocol::WorkItem& item) const = 0;
  // Puts the values into the item, and gives them. What is for another worker stays sealed, unless the item's
  // texts use it. SEALED_INPUT_REFUSED, IO_FAILED, DISK_FULL.
  [[nodiscard]] virtual Result<std::vector<std::string>> open(protocol::WorkItem& item) const = 0;
};

class AttemptSecrets {
 public:
  using Work = std::function<protocol::TaskResult(const AttemptPorts&, const protocol::WorkItem&)>;
  // Does the work with the item's secrets in the ports, if it has any. Without them the work is not begun.
  // Once; this outlives the log.
  [[nodiscard]] protocol::TaskResult around(const AttemptPorts& ports, const protocol::WorkItem& item,
                                            LogSpool& log, const Cancellation& cancel, const Work& work);

  // In place of around(), for commands that have these secrets and not those of the task.
  [[nodiscard]] Status load_only(SecretPort& source, const protocol::WorkItem& item,
                                 const std::vector<protocol::SecretNeed>& needs, LogSpool& log,
                                 const Cancellation& cancel);

  [[nodiscard]] SecretPort* source() const { return source_; }  // of around(); may be null
  [[nodiscard]] const SecretMask& mask() const { return *mask_; }
  void show_in(SandboxSpec& spec) const;
  // As Sandbox::run(), with secrets cut out before anybody shortens what the command printed.
  [[nodiscard]] Result<SandboxOutcome> run(const Sandbox& sandbox, SandboxSpec spec,
                                           const Sandbox::Sink& sink, const Cancellation& cancel) const;

 private:
  [[nodiscard]] Status load(const AttemptPorts& ports, protocol::WorkItem& item, LogSpool& log,
                            const Cancellation& cancel);
  [[nodiscard]] Status take(const Value& fetched, const std::vector<protocol::SecretNeed>& needs,
                            std::vector<std::string>& values);
  [[nodiscard]] Status make_mask(const std::vector<std::string>& values, LogSpool& log);
  void add(const protocol::SecretNeed& need, const std::string& field, const std::string& value);
  void cut_from(protocol::TaskResult& result) const;

  SecretPort* source_ = nullptr;
  std::vector<std::pair<std::string, std::string>> variables_;
  std::vector<std::pair<std::string, std::string>> files_;
  std::unique_ptr<const SecretMask> mask_;
};

}  // namespace ez::agents
