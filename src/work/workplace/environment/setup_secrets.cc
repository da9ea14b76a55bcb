#include "workplace/environment/setup_secrets.h"

#include "git/workspace/workspace_parts.h"
#include "sandbox/files.h"
#include "workplace/job/tree_secrets.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxSearchedSetupFiles = 2'000'000;
constexpr std::size_t kMaxNamedCutFiles = 5;

}  // namespace

Status SetupSecrets::load(SecretPort* source, const protocol::WorkItem& item, const EnvironmentPlan& plan,
                          LogSpool& log, const Cancellation& cancel) {
  if (plan.wish.secrets.empty()) return {};
  if (source == nullptr) {
    log.note("the setup runs without its secrets: only an attempt gets them");
    return {};
  }
  std::vector<protocol::SecretNeed> needs;
  for (const orchestration::SetupSecret& one : plan.wish.secrets)
    needs.push_back({one.name, one.variable, one.as_file});
  EZ_TRY(secrets_.load_only(*source, item, needs, log, cancel));
  loaded_ = true;
  return {};
}

Status SetupSecrets::cut_from(const std::vector<std::string>& folders, LogSpool& log) const {
  if (!loaded_) return {};
  std::size_t count = 0;
  for (const std::string& folder : folders) {
    FileList list = list_files(folder, kMaxSearchedSetupFiles);
    if (!list.complete)
      return Error(Code::EnvironmentFailed, "not all that the setup left can be searched for its secrets");
    list.files.insert(list.files.end(), list.refused.begin(), list.refused.end());
    for (const std::string& path : list.files) {
      const auto found = cut_secrets_from_path(folder, path, secrets_.mask());
      if (!found.ok()) return Error(Code::EnvironmentFailed, secrets_.mask().text(found.error().message()));
      if (*found && ++count <= kMaxNamedCutFiles)
        log.note("a secret of the setup was cut out of " + line_safe(secrets_.mask().text(path)));
    }
  }
  return {};
}

}  // namespace ez::agents
