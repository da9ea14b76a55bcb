// What a repository's lock files ask for, when nobody has written an `environment`.
//
// Pure: names in, a script out. Threads: any.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace ez::environments {

struct Guess {
  std::string setup;  // a shell script; empty: there is nothing to install
  // A script for afterwards that fills the caches of build tools, which notice changed sources themselves.
  std::string build;
  bool build_leaves_programs = false;  // in the tree, where a check may run them without that tool
  std::vector<std::string> key;        // the files that decide what it installs
  std::vector<std::string> network;    // ecosystems whose hosts it asks
  std::vector<std::string> notes;      // for people: what was found, and what cannot be done here
};

// `files`: what lies at the top of the tree. `has_program`: whether the machine has a program of that name;
// what needs another one is left out and named.
[[nodiscard]] Guess guess(const std::vector<std::string>& files,
                          const std::function<bool(std::string_view)>& has_program);
// All names on which a guess depends.
[[nodiscard]] std::vector<std::string> guess_names();

}  // namespace ez::environments
