// Forges: all that a server knows, and which of them an address or a webhook belongs to. Thread-safe.
#pragma once

#include "forge/project.h"
#include "forge/tracker.h"
#include "forge/webhook.h"

namespace ez::forge {

class Forges {
 public:
  Forges(std::vector<ForgeSettings> settings, http::AddressGuard outbound, const Cancellation& stop);

  // Adds a forge at the end, or replaces the one of that name. Projects in use keep their settings.
  void put(ForgeSettings settings);
  // False when there is none of that name.
  bool remove(std::string_view name);
  [[nodiscard]] std::vector<std::shared_ptr<Connection>> connections() const;

  // Makes no call. Errors: FORGE_UNKNOWN, also when the namespace may not use it.
  [[nodiscard]] Result<std::unique_ptr<Project>> project(const std::string& name_space,
                                                         std::string_view address) const;
  // The same for the project of a tracker, and for either.
  [[nodiscard]] Result<std::unique_ptr<Tracker>> tracker(const std::string& name_space,
                                                         std::string_view address) const;
  [[nodiscard]] Result<std::unique_ptr<IssueSource>> issues(const std::string& name_space,
                                                            std::string_view address) const;
  // Errors: UNAUTHENTICATED, also for a forge that is unknown; JSON_INVALID.
  [[nodiscard]] Result<WebhookSubject> read_webhook(std::string_view forge, const HeaderLookup& header,
                                                    std::string_view body) const;

 private:
  const http::AddressGuard outbound_;
  const Cancellation& stop_;
  mutable std::mutex mutex_;
  std::vector<std::shared_ptr<Connection>> connections_;  // shared with their Projects
};

[[nodiscard]] std::unique_ptr<Project> project_on(const std::shared_ptr<Connection>& connection,
                                                  const std::string& name);

// Whether the person is one of `allowed`; without any, whether the person may write to the repository.
[[nodiscard]] Result<bool> is_trusted(IssueSource& project, const Person& person,
                                      const std::vector<std::string>& allowed);

}  // namespace ez::forge
