// What an attempt's environment is to be: what its task says, or else the repository's own file, or else its
// lock files and manifests. Read from a commit; a person's checkout only lends what matches it.
//
// Threads: any.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "git/workspace/workspace.h"
#include "languages/installed/finished_work.h"
#include "orchestration/file/environment.h"
#include "protocol/work_item.h"
#include "sandbox/sandbox.h"
#include "workplace/checkout/borrowing.h"
#include "workplace/environment/image_cache.h"
#include "workplace/environment/setup_inputs.h"
#include "workplace/job/log_spool.h"
#include "workplace/job/setup_report.h"

namespace ez::agents {

struct EnvironmentPlan {
  orchestration::Environment wish;  // with all that was left out filled in; `env` has those of the image too
  std::optional<CachedImage> image;
  std::shared_ptr<const ToolView> tools;  // never null; empty with an image
  std::string folder;                     // one more path of the workspace; empty: none
  std::string start;                      // a script for the beginning of each attempt; empty: none
  std::string build;                      // as in environments::Guess, like the next
  bool build_leaves_programs = false;
  std::string title;                                         // of a setup that was guessed, for people
  std::vector<std::pair<std::string, std::string>> offline;  // as in environments::Guess
  std::string key;                                           // that all its variants share
  std::vector<std::string> files;                            // of the repository, that decide the key
  std::vector<std::string> cached;                           // the paths that `key` names with "!"
  std::string asked_by;                                      // for the log
  std::vector<std::string> notes;                            // likewise, when it is made
  // As in languages::Renewal. Environments with the same `packages_key` have the same packages; empty: the
  // setup always runs in full.
  std::string packages_key;
  std::string renewal;
  std::vector<std::string> package_folders;
  bool guessed = false;
  std::string group;        // as in environments::EnvironmentStore::Request
  std::string preparation;  // as in project::CiNeeds; it runs in each workspace
  std::optional<OwnCheckout>
      own;  // nullopt: the work has nothing of a person's checkout, and the next are empty
  BorrowedPackages borrowed;
  languages::FinishedWork finished;
  std::string base;  // the commit with which the run began
  LentSettings settings;
  // For the checks of the person's own change; either may be null.
  std::shared_ptr<const ToolView> all_tools;
  std::shared_ptr<const LentExtras> extras;
  std::string lent_stamp;     // of what is lent and not part of `key`, since no setup depends on it
  RegistryAccess registries;  // also for a stranger's work
  EnvironmentFit fit = EnvironmentFit::kHolds;  // of the variant that was chosen for the commit

  // Its variables and paths, for a command in that workspace. `shown`: Sandbox::read_only().
  void apply(const Workspace& workspace, const std::vector<std::string>& shown, SandboxSpec& spec) const;
};

struct PlanSources {
  const protocol::WorkItem& item;
  const Git& git;
  const std::string& commit;
  const std::vector<std::string>& shown;
  std::function<Result<CachedImage>(const std::string& name)> image;
  LogSpool& log;
  const ToolChains& tools;
  bool is_written_in = false;    // the workspace is for the work, not for a check
  std::string person_data = "";  // the data directory of the person for whom the worker runs; empty: none
  Borrowing borrowing = Borrowing::kMatching;
  SetupReport* report = nullptr;  // may be null
  bool has_layers = false;        // this machine can mount overlays
};

[[nodiscard]] std::string search_path_in(const languages::NamedTexts& variables);
[[nodiscard]] bool is_offline(const protocol::WorkItem& item);

// Nullopt: the item may have nothing of it.
[[nodiscard]] std::optional<OwnCheckout> checkout_for(const protocol::WorkItem& item, const Git& git,
                                                      const std::string& person_data,
                                                      const orchestration::Environment& wish);

// Nullopt: it needs none. REQUEST_INVALID, GIT_FAILED, and the errors of `image`.
[[nodiscard]] Result<std::optional<EnvironmentPlan>> plan_environment(const PlanSources& sources);

}  // namespace ez::agents
