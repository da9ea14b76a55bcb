// What a person has allowed or denied with `ez env allow`. It lies in the data directory, since an archive of
// a repository could bring a git directory along.
//
// Threads: any; writers take turns.
#pragma once

#include <optional>

#include "base/result.h"
#include "base/value.h"
#include "languages/checkout.h"

namespace ez::agents {

inline constexpr std::string_view kRegistriesConsent = "registries";
inline constexpr std::string_view kSettingsConsent = ".env";
inline constexpr std::string_view kExtrasConsent = "extras";
inline constexpr std::string_view kPackagesConsent = "packages";  // allowed unless it is denied

class Consents {
 public:
  // `repository`: its common git directory. A file that cannot be read allows nothing.
  Consents(std::string data, std::string repository);

  // Nullopt: the person has not said. `what` is one of the names above, or a host.
  [[nodiscard]] std::optional<bool> answer_to(std::string_view what) const;
  // For all repositories, but only with the login from that place.
  [[nodiscard]] std::optional<bool> answer_to(const languages::OwnRegistry& registry) const;
  [[nodiscard]] std::vector<std::string> hosts() const;

  // IO_FAILED, DISK_FULL, REPOSITORY_BUSY.
  [[nodiscard]] Status record(std::string_view what, bool is_allowed);
  [[nodiscard]] Status record(const languages::OwnRegistry& registry, bool is_allowed);

 private:
  [[nodiscard]] Status record_in(const std::string& group, std::string_view what, bool is_allowed);
  void read();

  std::string file_;
  std::string repository_;
  Value stored_;
};

}  // namespace ez::agents
