// A file with a package manager's settings. The person's own files may use their variables anywhere. A
// repository's file gets them only inside a login, which stays in the proxy, and whose consent names each of
// them (ADR 288).
//
// Threads: any.
#pragma once

#include "languages/checkout.h"

namespace ez::languages {

// A login, and the settings that it was made of, before their variables were filled in.
struct WrittenLogin {
  std::string header;
  std::string written;
};

struct SettingsSource {
  std::string name;  // for people
  bool is_of_project = false;

  // The address with the variables filled in that this file may use there.
  [[nodiscard]] std::string address(std::string_view written) const;
  // As OwnRegistries::add(), for an address as this file has it.
  std::string add_registry(std::string_view written, const WrittenLogin& login, OwnRegistries& out) const;
};

// "$USER, $TOKEN in .npmrc"
[[nodiscard]] std::string with_variable_names(std::string_view written, const std::string& file);

}  // namespace ez::languages
