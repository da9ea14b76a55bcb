// The keys and base URLs of a person's command-line agents, as providers of the gateway. Internal to config/.
#pragma once

#include "models/config/config.h"
#include "personal/setup.h"

namespace ez::models {

class PersonalAccounts {
 public:
  // Both outlive it.
  PersonalAccounts(const LoadOptions& options, const Environment& environment);

  // For a ready-made provider whose address models.yaml does not give. `has_own_keys`: it gives the keys.
  void apply_to(Provider& provider, bool has_own_keys) const;
  // Providers of other vendors' models, each named after its program.
  [[nodiscard]] std::vector<Provider> other_providers() const;

 private:
  void use_account_of(const personal::Setup& setup, Provider& provider, bool has_own_keys) const;
  [[nodiscard]] ProviderKey key_of(const personal::Setup& setup, const std::string& provider) const;

  personal::Variables variables_;
  std::vector<std::string> variable_names_;
  std::vector<personal::Setup> setups_;
};

}  // namespace ez::models
