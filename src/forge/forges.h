// Forges: all that a server knows, and which of them an address or a webhook belongs to. Thread-safe.
#pragma once

#include "forge/project.h"

namespace ez::forge {

class Forges {
 public:
  Forges(std::vector<ForgeSettings> settings, const http::AddressGuard& outbound, const Cancellation& stop);

  // Makes no call. Errors: FORGE_UNKNOWN, also when the namespace may not use it.
  [[nodiscard]] Result<std::unique_ptr<Project>> project(const std::string& name_space,
                                                         std::string_view address) const;
  // The Project::url() that a webhook is about. `signature`: X-Hub-Signature-256, or GitLab's token.
  // Errors: UNAUTHENTICATED, also for a forge that is unknown; JSON_INVALID.
  [[nodiscard]] Result<std::string> read_webhook(std::string_view forge, std::string_view signature,
                                                 std::string_view body) const;

 private:
  std::vector<std::unique_ptr<Connection>> connections_;
};

// Whether the person is one of `allowed`; without any, whether the person may write to the repository.
[[nodiscard]] Result<bool> is_trusted(Project& project, const Person& person,
                                      const std::vector<std::string>& allowed);

}  // namespace ez::forge
