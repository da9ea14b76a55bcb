// The key of an environment: what is known to decide its contents before its setup has run. Not in it:
// commits, branches, time, secrets, and the list of hosts that its setup may ask. Environments of one such
// key whose setups read different files are its variants.
//
// Threads: any.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace ez::environments {

struct KeyParts {
  std::string base;  // what it stands on: system_base(), or an image
  std::string setup;
  std::string services;                                        // as text, in any form that is always the same
  std::vector<std::pair<std::string, std::string>> variables;  // of the setup
  std::vector<std::pair<std::string, std::string>> files;      // {path, id of its content}
};

// 24 letters and digits, for store.h. The order of variables and files does not matter.
[[nodiscard]] std::string environment_key(KeyParts parts);

// The key in the store of the variant that is made from `source`. All variants end in variant_ending().
[[nodiscard]] std::string variant_key(const std::string& key, const std::string& source);
[[nodiscard]] std::string variant_ending(const std::string& key);

// Another text when the file has been written or replaced; empty: there is none. Nothing is read.
[[nodiscard]] std::string file_stamp(const std::string& path);

// Tells systems apart: by processor, release and the folders that sandboxes are shown besides.
[[nodiscard]] std::string system_base(const std::vector<std::string>& shown);
// The same with the list of installed packages, for what may depend on any program.
[[nodiscard]] std::string machine_base(const std::vector<std::string>& shown);

}  // namespace ez::environments
