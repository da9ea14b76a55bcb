#include "workplace/environment/project_limits.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <fstream>

#include "config/source_tree.h"

namespace ez::agents {
namespace {

struct ProjectLimit {
  std::string key;
  Code code;
  std::int64_t protocol::SandboxLimits::*in_force;
  std::int64_t orchestration::ProjectLimits::*asked;
  std::int64_t usual;    // with `from: repository`
  const char* variable;  // of the worker: the most that a repository gets
  std::int64_t most;     // without that variable

  // A variable that is no number raises nothing.
  [[nodiscard]] std::int64_t allowed() const {
    const char* text = std::getenv(variable);
    if (text == nullptr) return most;
    const Value number = config::plain_scalar_value(text);
    return number.is_int() && number.as_int() > 0 ? number.as_int() : protocol::SandboxLimits().*in_force;
  }
};

const std::array<ProjectLimit, 3>& all_project_limits() {
  using Asked = orchestration::ProjectLimits;
  using InForce = protocol::SandboxLimits;
  static const std::int64_t memory = usable_memory_mb();
  static const std::array<ProjectLimit, 3> all{
      {{"memory_mb", Code::MemoryLimit, &InForce::memory_mb, &Asked::memory_mb,
        std::clamp<std::int64_t>(memory / 2, 2'048, 8'192), "EZ_MAX_MEMORY_MB", memory},
       {"disk_mb", Code::DiskLimit, &InForce::disk_mb, &Asked::disk_mb, 16'384, "EZ_MAX_DISK_MB", 65'536},
       {"processes", Code::ProcessLimit, &InForce::processes, &Asked::processes, 512, "EZ_MAX_PROCESSES",
        4'096}}};
  return all;
}

}  // namespace

std::int64_t usable_memory_mb() {
  std::int64_t bytes = ::sysconf(_SC_PHYS_PAGES) * ::sysconf(_SC_PAGESIZE);
  for (const char* path : {"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"}) {
    if (std::int64_t limit = 0; std::ifstream(path) >> limit) bytes = std::min(bytes, limit);
  }
  return std::max(bytes >> 20, protocol::SandboxLimits().memory_mb);
}

std::vector<std::string> apply_project_limits(const orchestration::Environment& described,
                                              protocol::SandboxLimits& limits) {
  const protocol::SandboxLimits defaults;
  std::vector<std::string> notes;
  for (const ProjectLimit& limit : all_project_limits()) {
    const std::int64_t asked = described.limits.*limit.asked;
    std::int64_t& in_force = limits.*limit.in_force;
    if (in_force != defaults.*limit.in_force || (asked == 0 && !described.from_repository)) continue;
    in_force = std::min(asked == 0 ? limit.usual : asked, limit.allowed());
    if (asked > in_force) {
      notes.push_back("limits." + limit.key + " asks for " + std::to_string(asked) +
                      ", but this worker allows " + std::to_string(in_force) + " (" + limit.variable + ")");
    }
  }
  return notes;
}

std::int64_t setup_disk_mb(const protocol::SandboxLimits& limits) {
  const ProjectLimit& disk = *std::ranges::find(all_project_limits(), Code::DiskLimit, &ProjectLimit::code);
  return std::max(limits.disk_mb, std::min(disk.usual, disk.allowed()));
}

std::string limit_advice(Code code, const protocol::SandboxLimits& limits) {
  const auto limit = std::ranges::find(all_project_limits(), code, &ProjectLimit::code);
  if (limit == all_project_limits().end()) return "";
  const std::int64_t in_force = limits.*limit->in_force;
  if (in_force >= limit->allowed())
    return ". This worker allows no more (" + std::string(limit->variable) +
           "), whatever .ez/environment.yaml says";
  return ". For more, commit `limits: {" + limit->key + ": " +
         std::to_string(std::min(std::max(2 * in_force, limit->usual), limit->allowed())) +
         "}` in .ez/environment.yaml";
}

}  // namespace ez::agents
