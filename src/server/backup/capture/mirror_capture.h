// The mirrors of a single server. Branches are read while no merge can land, so that they match the log.
// Objects follow later: none is dropped while this lives.
#pragma once

#include "backup/repository/writer.h"
#include "base/unique_fd.h"

namespace ez::backup {

class MirrorCapture {
 public:
  MirrorCapture(std::string data, bool server_runs) : data_(std::move(data)), server_runs_(server_runs) {}

  // Waits until no mirror is being packed or removed, and keeps it so.
  [[nodiscard]] Status hold(const Pace& pace);
  // Calls `at_rest` while no branch moves. REPOSITORY_BUSY: try again.
  [[nodiscard]] Status read_branches(const std::function<Status()>& at_rest);
  [[nodiscard]] Status add_to(Writer& writer) const;

 private:
  [[nodiscard]] Result<std::vector<std::string>> list_mirrors() const;
  [[nodiscard]] Status read_references(const std::string& mirror);
  [[nodiscard]] Status add_packs(Writer& writer, const std::string& folder) const;

  const std::string data_;
  const bool server_runs_;
  UniqueFd packing_lock_;
  std::vector<std::string> mirrors_;  // "mirrors/NAME.git/"
  std::vector<std::pair<std::string, std::string>> references_;
};

}  // namespace ez::backup
