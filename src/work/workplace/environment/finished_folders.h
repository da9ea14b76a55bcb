// Shows a person's build folders and caches in one workspace, under layers that are thrown away with it
// (ADR 314).
//
// Threads: of the workspace; show_in() from any.
#pragma once

#include "environments/added_mount.h"
#include "workplace/checkout/lender.h"
#include "workplace/environment/environment_plan.h"

namespace ez::agents {

class FinishedFolders {
 public:
  // Both outlive it. The plan has a checkout.
  FinishedFolders(const EnvironmentPlan& plan, const Workspace& workspace, environments::Cloning cloning);

  // Only the downloads. What the setup adds to them stays in the folder of its environment. `door` may be
  // closed. ENVIRONMENT_FAILED, IO_FAILED, DISK_FULL.
  [[nodiscard]] Status mount_for_setup(const PlaceDoor& door, const std::string& environment);
  // A build folder or compiler's cache that cannot be mounted costs only time, and is named in the log.
  [[nodiscard]] Status mount(Recipient recipient, const Sandbox& sandbox, LogSpool& log);

  void show_in(SandboxSpec& spec) const;
  [[nodiscard]] bool wants_own_path() const { return wants_own_path_; }

 private:
  [[nodiscard]] Status open(const PlaceDoor& door);
  void compare_with_checkout();
  [[nodiscard]] bool can_have_own_path(const Sandbox& sandbox) const;
  // `kept`: the layer with what the setup adds; empty: none.
  [[nodiscard]] Status add(const languages::FinishedFolder& folder, const std::string& kept, bool is_setup);
  [[nodiscard]] languages::FolderContents admitted_contents(const languages::FinishedFolder& folder);
  [[nodiscard]] bool copy_output(const std::string& source, const std::string& path, const std::string& to);
  [[nodiscard]] Status write_wrappers();

  const EnvironmentPlan& plan_;
  const Workspace& workspace_;
  const environments::Cloning cloning_;
  Lender lender_;
  languages::FolderUse use_;
  std::string root_;
  timespec began_{};  // by the clock of files
  std::size_t count_ = 0, copied_bytes_ = 0;
  bool wants_own_path_ = false;
  std::optional<environments::Place> own_place_;  // where the workspace has none
  std::vector<environments::AddedMount> held_;
  SandboxSpec shown_;  // its place, mounts, variables and measured folders
};

}  // namespace ez::agents
