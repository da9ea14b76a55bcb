// The checkout of the person for whom a worker runs, and what work may have of it and of their home folder
// (docs/agents/checkout.md). It reaches a sandbox only through lender.h.
//
// Threads: any.
#pragma once

#include <memory>

#include "git/workspace/git.h"
#include "workplace/checkout/consents.h"

namespace ez::environments {
class RegistryProxy;
}

namespace ez::agents {

struct RegistryAccess {
  std::shared_ptr<const environments::RegistryProxy> proxy;  // null: the person has no registries
  std::map<std::string, std::string> files;                  // for the home folder
  languages::NamedTexts variables;
  std::string stamp;  // of all that, without secrets
  bool has_unasked = false;

  // IO_FAILED, DISK_FULL.
  [[nodiscard]] Status write_into(const std::string& home) const;
};

// The ignored .env files.
struct LentSettings {
  languages::NamedTexts for_checks;  // by their paths in the tree
  languages::NamedTexts for_agents;  // the same without their secrets
  std::vector<std::string> secrets;
  std::string unasked;  // the first that the person has neither allowed nor denied
};

struct OwnCheckout {
  std::string top;
  Consents consents;
  std::vector<std::string> folders = {""};  // of the project's parts; each is empty or ends with a slash
  bool is_for_stranger = false;             // who gets nothing of it, and no login

  // Each once, with the logins that the person's settings have.
  [[nodiscard]] languages::OwnRegistries registries() const;
  [[nodiscard]] std::vector<std::string> settings_files(const Git& git) const;
  // Where each is, and its path below a home folder.
  [[nodiscard]] languages::NamedTexts downloads() const;
};

[[nodiscard]] OwnCheckout own_checkout_of(const std::string& data, const Git& git,
                                          const std::vector<std::string>& part_folders);

}  // namespace ez::agents
