// What a repository's lock files and manifests ask for, when nobody has written a `setup`.
//
// Pure: names and texts in, a script out. Threads: any.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ez::environments {

inline constexpr int kGuessDepth = 2;               // of the folders in which projects are looked for
inline constexpr std::size_t kMaxGuessFolders = 8;  // projects below the top that are installed

struct GuessSources {
  std::vector<std::string> files;                       // paths, down to kGuessDepth
  std::function<std::string(const std::string&)> text;  // of one of them
  // Whether the machine has a program of that name; what needs another one is left out and named.
  std::function<bool(std::string_view)> has_program;
  std::string commands{};  // that will run there; they decide how far a Java build has to go
  // A setup that fails would stop the task, so only a lock file at the top may make it fail.
  bool failure_stops = false;
};

struct Guess {
  std::string setup;  // a shell script; empty: there is nothing to install
  std::string title;  // the same for people, in one line
  // A script for afterwards that fills the caches of build tools, which notice changed sources themselves.
  std::string build;
  bool build_leaves_programs = false;  // in the tree, where a check may run them without that tool
  std::vector<std::string> key;        // the files that decide what it installs
  std::vector<std::string> network;    // ecosystems whose hosts it asks
  std::vector<std::string> notes;      // for people: what is passed over, and why
  std::vector<std::pair<std::string, std::string>> offline;  // variables of later commands without a network
};

[[nodiscard]] Guess guess(const GuessSources& sources);
// Whether a project in that folder, which ends with a slash, is installed: not one of examples, for one.
[[nodiscard]] bool is_project_folder(std::string_view folder);
// All names at the top on which a guess depends.
[[nodiscard]] std::vector<std::string> guess_names();

}  // namespace ez::environments
