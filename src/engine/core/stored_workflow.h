// A registered workflow version as the state holds it: a small index entry, whose text and definition are in
// memory only while they are used. Where they lie meanwhile changes nothing that a command or a snapshot
// sees.
//
// Threads: any.
#pragma once

#include <mutex>
#include <optional>

#include "core/state.h"

namespace ez::core {

namespace pb {
class RegisterWorkflow;
class WorkflowVersion;
}  // namespace pb

// Room outside of memory. Thread-safe.
class WorkflowArchive {
 public:
  virtual ~WorkflowArchive() = default;
  // Where the record lies; nothing when there is no room.
  [[nodiscard]] virtual std::optional<std::uint64_t> put(std::string_view record) = 0;
  // Aborts when it cannot be read: a command must not depend on that.
  [[nodiscard]] virtual std::string get(std::uint64_t place, std::size_t size) const = 0;
  // Holds the version for a while, since it is likely to be used again.
  virtual void cache(std::shared_ptr<const WorkflowVersion> version) = 0;
};

// Of a canonical form together with its shipped files.
using WorkflowDigest = std::array<char, 64>;
[[nodiscard]] WorkflowDigest workflow_digest(const pb::RegisterWorkflow& command);

class StoredWorkflow {
 public:
  // Without an archive, or without room in it, the version stays in memory.
  StoredWorkflow(std::shared_ptr<WorkflowVersion> whole, std::shared_ptr<WorkflowArchive> archive);

  // The same object for as long as anybody holds it.
  [[nodiscard]] std::shared_ptr<const WorkflowVersion> load() const;
  // These two do not parse the definition.
  void encode(pb::WorkflowVersion& out) const;
  [[nodiscard]] std::vector<std::string> file_hashes() const;

  const std::uint32_t version;
  const QueueId queue;
  const decltype(orchestration::Workflow::retention) retention;
  const bool feeds_knowledge;
  [[nodiscard]] const WorkflowDigest& digest() const { return digest_; }

 private:
  const bool has_files_;
  const NamespaceId name_space_;
  const std::vector<ClassId> classes_;
  const std::shared_ptr<WorkflowArchive> archive_;
  WorkflowDigest digest_{};
  std::uint64_t place_ = 0;
  std::size_t size_ = 0;
  std::shared_ptr<const WorkflowVersion> resident_;  // null: it is in the archive
  mutable std::mutex mutex_;
  mutable std::weak_ptr<const WorkflowVersion> loaded_;
};

// Errors: those of a canonical form that does not parse.
[[nodiscard]] Result<std::shared_ptr<WorkflowVersion>> decode_workflow(const pb::WorkflowVersion& in);

// Empty when there is no such workflow.
[[nodiscard]] const WorkflowVersions& versions_of(const State& state, const std::string& namespace_name,
                                                  const std::string& name);
// The first version with the command's canonical form and files; 0: none.
[[nodiscard]] std::uint32_t equal_version(const WorkflowVersions& versions,
                                          const pb::RegisterWorkflow& command);

}  // namespace ez::core
