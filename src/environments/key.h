// The key of an environment: what decides its contents, and nothing else. Not in it: commits, branches, time,
// secrets, and the list of hosts that its setup may ask.
//
// Threads: any.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace ez::environments {

struct KeyParts {
  std::string base;  // what it stands on: machine_base(), or an image
  std::string setup;
  std::string services;                                        // as text, in any form that is always the same
  std::vector<std::pair<std::string, std::string>> variables;  // of the setup
  std::vector<std::pair<std::string, std::string>> files;      // {path, id of its content}
};

// 24 letters and digits, for store.h. The order of variables and files does not matter.
[[nodiscard]] std::string environment_key(KeyParts parts);

// Another text when the file has been written or replaced; empty: there is none. Nothing is read.
[[nodiscard]] std::string file_stamp(const std::string& path);

// Tells machines apart whose programs differ: by the list of installed packages and the folders that
// sandboxes are shown besides.
[[nodiscard]] std::string machine_base(const std::vector<std::string>& shown);

}  // namespace ez::environments
