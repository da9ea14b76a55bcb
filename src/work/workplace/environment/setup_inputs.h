// What a setup took from the repository, and whether its result therefore holds for another tree.
//
// Files that it opened and folders that it listed are observed (environments/read_watch.h). A lookup that
// failed is not, so a path that appears or vanishes counts as looked up when the setup could know each part
// of it: from a listing, from its own script, or from a file that it read.
//
// Threads: any; nothing here is shared.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "git/workspace/git.h"
#include "git/workspace/git_diff.h"

namespace ez::environments {
struct Reads;
}

namespace ez::agents {

// How well an environment fits a tree; the best comes first.
enum class EnvironmentFit {
  kHolds,
  kUncertain,  // nothing that the setup is known to have read differs, but something that it may have read
  kStale,
};

struct FitVerdict {
  EnvironmentFit fit = EnvironmentFit::kHolds;
  std::string path;  // the change that decided it
};

class SetupInputs {
 public:
  // `tree`: where the setup ran. `scripts`: all text that it was given. `complete`: it read nothing else.
  [[nodiscard]] static SetupInputs observed(const environments::Reads& reads, const std::string& tree,
                                            const std::string& scripts, bool complete);
  // In and from the folder of an environment. Nullopt: it has no whole record.
  [[nodiscard]] Status save(const std::string& folder) const;
  [[nodiscard]] static std::optional<SetupInputs> load(const std::string& folder);

  // For the commit `after`, of a setup that ran on `before`; stale when git cannot compare them. `cached`:
  // paths of which it only fills a cache, so that a change in them leaves it uncertain.
  [[nodiscard]] FitVerdict fit(const Git& git, const std::string& before, const std::string& after,
                               const std::vector<std::string>& cached) const;
  // A look without git at a working tree that began as `prepared`. False: nothing that was written into it
  // since the file `stamp` was made leaves the environment stale.
  [[nodiscard]] bool may_be_stale(const std::string& tree, const std::string& prepared,
                                  const std::string& stamp) const;

  [[nodiscard]] const std::set<std::string>& files() const { return files_; }
  [[nodiscard]] bool listed_folder_of(const std::string& path) const;
  // The paths of a setup on whose result this one was built.
  void add(const SetupInputs& earlier);
  // Keeps little more than the scripts, for a record that stays in memory.
  void shrink();

 private:
  [[nodiscard]] EnvironmentFit fit_of(const Change& change) const;
  [[nodiscard]] EnvironmentFit fit_of_entry(const std::string& path) const;
  [[nodiscard]] bool mentions(std::string_view name) const;

  bool complete_ = false;
  std::set<std::string> files_;
  std::set<std::string> links_;
  std::set<std::string> listed_;
  std::set<std::string> entered_;    // folders of files_
  std::set<std::string> reachable_;  // folders whose path the setup could know
  std::string folder_;               // from which text_ is read when it is first needed; empty: it is here
  mutable std::optional<std::string> text_;  // the scripts, and the names and contents of what was read
};

}  // namespace ez::agents
