// MirrorStore: where the leader of a cluster keeps its mirrors, for one term.
//
// Each mirror has a small manifest, which only the present leader can change, and objects that never change.
// Threads: any; calls block. Errors: those of the cluster's stores, NOT_LEADER, DECRYPTION_FAILED.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"

namespace ez::agents {

class MirrorStore {
 public:
  virtual ~MirrorStore() = default;

  [[nodiscard]] virtual Result<std::vector<std::string>> mirrors() = 0;
  // Empty: the mirror was never stored.
  [[nodiscard]] virtual Result<std::string> manifest(const std::string& mirror) = 0;
  // After an error it is unchanged, or the term has ended.
  [[nodiscard]] virtual Status replace_manifest(const std::string& mirror, const std::string& from,
                                                const std::string& to) = 0;

  // For an object. It sorts after all names that any term has given before.
  [[nodiscard]] virtual std::string new_name() = 0;
  // Stores the whole file, and gives its size.
  [[nodiscard]] virtual Result<std::uint64_t> put(const std::string& mirror, const std::string& object,
                                                  int fd) = 0;
  // Appends the first `bytes` of the object to the file.
  [[nodiscard]] virtual Status get(const std::string& mirror, const std::string& object, std::uint64_t bytes,
                                   int fd) = 0;
  // Removes the objects that sort before `before` and are not `used`.
  [[nodiscard]] virtual Status remove_unused(const std::string& mirror, const std::set<std::string>& used,
                                             const std::string& before) = 0;
};

}  // namespace ez::agents
