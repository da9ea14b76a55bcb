// What the parts of this module work with. All of it outlives them.
#pragma once

#include <functional>

#include "core/run.h"
#include "forge/forges.h"
#include "git/mirror/mirrors.h"
#include "security/authorizer.h"

namespace ez::core::pb {
class Command;
}
namespace ez::engine {
class Engine;
}
namespace ez::storage {
class AttemptLogs;
class BlobStore;
}  // namespace ez::storage

namespace ez::teamwork {

using forge::list_at;
using forge::member_at;
using forge::text_at;

class ForgeRegistry;

struct Ports {
  engine::Engine& engine;
  storage::AttemptLogs& logs;
  storage::BlobStore& blobs;
  const agents::Mirrors& mirrors;
  const forge::Forges& forges;
  security::Authorizer& authorizer;
  const Cancellation& stop;
  std::string data;
  std::string url{};          // at which people reach this server
  bool has_previews = false;  // for those people
  ForgeRegistry* registry = nullptr;
  // On the engine's loop, before a task of the new run is assigned. May be empty.
  std::function<void(RunId origin, RunId derived)> on_derived_run{};

  // These wait for the engine.
  [[nodiscard]] Result<Cow<core::Run>> find_run(RunId id) const;
  [[nodiscard]] Status propose(core::pb::Command command) const;

  [[nodiscard]] std::string link_to(const core::Run& run) const;
};

[[nodiscard]] std::vector<std::string> texts_at(const Value& value, std::string_view path);
// Null when the run has no such task, or the task no output.
[[nodiscard]] Value task_output(const core::Run& run, std::string_view task);
[[nodiscard]] agents::RunRepository repository_of(const core::Run& run);

}  // namespace ez::teamwork
