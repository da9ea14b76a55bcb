// AttemptSecrets: the secrets and sealed inputs of one attempt. They go into its sandboxes, and are cut out
// of what comes back: output of commands, the log, artifacts, the result (and the commit: tree_secrets.h).
//
// The tokens of an agent's sign-in are cut out too, but are not the task's: any() does not count them. Only
// they are added while the work runs, which may use this from any thread.
#pragma once

#include <functional>
#include <memory>
#include <mutex>

#include "protocol/task_result.h"
#include "sandbox/sandbox.h"
#include "workplace/job/log_spool.h"
#include "workplace/job/secret_mask.h"

namespace ez::agents {

struct Job;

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

struct SecretSources {
  SecretPort* server = nullptr;          // null: there is no lease to get secrets with
  const SealedInputs* sealed = nullptr;  // null: they stay sealed
};

// Until it is loaded it holds none, and changes nothing that passes through it.
class AttemptSecrets {
 public:
  using Work = std::function<protocol::TaskResult(const Job&)>;
  // Does the work with the secrets of the job's item, if it has any. Without them the work is not begun.
  // Once.
  [[nodiscard]] protocol::TaskResult around(const SecretSources& sources, const Job& job, const Work& work);

  // In place of around(), for commands that have these secrets and not those of the task.
  [[nodiscard]] Status load_only(SecretPort& source, const protocol::WorkItem& item,
                                 const std::vector<protocol::SecretNeed>& needs, LogSpool& log,
                                 const Cancellation& cancel);

  [[nodiscard]] SecretPort* source() const { return source_; }  // of around(); may be null
  [[nodiscard]] bool any() const { return mask_ != nullptr; }
  [[nodiscard]] const SecretMask& mask() const { return *mask_; }  // only with any()
  // Cuts these out from now on. PAYLOAD_TOO_LARGE.
  [[nodiscard]] Status add_guarded(const std::vector<std::string>& tokens, LogSpool& log) const;
  // Of the secrets and those tokens; null: there are none.
  [[nodiscard]] std::shared_ptr<const SecretMask> guarded() const;
  [[nodiscard]] std::string masked(std::string_view text) const;
  void show_in(SandboxSpec& spec) const;
  // As Sandbox::run(), with secrets cut out before anybody shortens what the command printed.
  [[nodiscard]] Result<SandboxOutcome> run(const Sandbox& sandbox, SandboxSpec spec,
                                           const Sandbox::Sink& sink, const Cancellation& cancel) const;

 private:
  [[nodiscard]] Status load(const SecretSources& sources, protocol::WorkItem& item, LogSpool& log,
                            const Cancellation& cancel);
  [[nodiscard]] Status take(const Value& fetched, const std::vector<protocol::SecretNeed>& needs,
                            std::vector<std::string>& values);
  [[nodiscard]] Status make_mask(const std::vector<std::string>& values, LogSpool& log);
  void add(const protocol::SecretNeed& need, const std::string& field, const std::string& value);
  void cut_from(protocol::TaskResult& result) const;

  SecretPort* source_ = nullptr;
  std::vector<std::pair<std::string, std::string>> variables_;
  std::vector<std::pair<std::string, std::string>> files_;
  std::shared_ptr<const SecretMask> mask_;
  mutable std::mutex mutex_;  // for the two below
  mutable std::vector<std::string> guarded_values_;
  mutable std::shared_ptr<const SecretMask> guarded_;
};

}  // namespace ez::agents
