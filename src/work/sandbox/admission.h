// admit() decides what a sandbox gets of a person's checkout, home folder and PATH (ADR 288). Every source of
// lent material offers it here, and lends only what comes back.
//
// Threads: any.
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "sandbox/known_secrets.h"

namespace ez::agents {

// Stands in place of a secret.
inline constexpr std::string_view kNotLent = "not-lent-by-ez";

// Whose code runs in the sandbox. Each gets all that the earlier ones get.
enum class Recipient {
  kStranger,     // a fork's commit, or code of unknown origin
  kOwnWork,      // the person's agent, or their project's scripts with a network
  kClosedCheck,  // a commit of the person or their agent, without an agent and without a network
  kOwnChange,    // likewise, of a change that the person has written
};

enum class LentKind {
  kTool,              // a program on PATH, or a file of its installation
  kInstructions,      // the person's skills and instructions for their agent
  kRegistrySettings,  // for package managers
  kInternalAddress,   // access to a registry inside the person's network
  kPackages,          // installed or downloaded
  kLogin,             // the use of a registry's login, which stays in the proxy
  kPlainSetting,      // of a .env file
  kPrivateSetting,    // likewise; its value is masked in output
  kBuildOutput,       // a compiler's cache, or the objects of the project
  kUnnamedTool,       // a program on PATH that no step names
  kExtra,             // any other ignored file or variable
};

struct Offer {
  LentKind kind = LentKind::kTool;
  std::string_view text = {};
  std::optional<bool> consent = {};  // nullopt: the person has not answered
  std::string_view variable = {};    // the name of a setting
};

enum class Admitted {
  kWhole,
  kWithoutSecrets,
  kNotForRecipient,
  kUnasked,
  kDenied,
};

struct Admission {
  Admitted outcome = Admitted::kWhole;
  std::string text = "";  // what the sandbox may read

  [[nodiscard]] bool is_lent() const { return outcome <= Admitted::kWithoutSecrets; }
};

[[nodiscard]] Admission admit(const Offer& offer, Recipient recipient, const KnownSecrets& secrets);

// What a sandbox sees in place of a file or folder: that text, or with nullopt nothing.
using Substitutes = std::map<std::filesystem::path, std::optional<std::string>>;

// Offers each of these files, and returns those that are not admitted whole. Links, compiled programs and
// archives are not searched for secrets.
[[nodiscard]] Substitutes substitutes_for(const std::vector<std::filesystem::path>& files, LentKind kind,
                                          Recipient recipient, const KnownSecrets& secrets);

}  // namespace ez::agents
