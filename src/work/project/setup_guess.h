// What a repository's lock files and manifests ask for, when nobody has written a `setup`. Runs nothing.
#pragma once

#include <utility>
#include "languages/projects.h"
#include "orchestration/file/environment.h"
#include "project/trees.h"

namespace ez::project {

struct GuessSources {
  FileTree tree;
  // Whether the machine has a program of that name; what needs another one is left out and named.
  std::function<bool(std::string_view)> has_program{};
  std::string commands{};  // that will run there; they decide how far a Java build has to go
  // A setup that fails would stop the task, so only a lock file at the top may make it fail.
  bool failure_stops = false;
  std::vector<orchestration::ProjectPart> parts{};  // each is installed, with the tools of its steps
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
  languages::Renewal renewal;                                // in place of `setup`
};

[[nodiscard]] Guess guess_setup(const GuessSources& sources);
// Those of the languages that are found at the top; without any, those of all languages.
[[nodiscard]] std::vector<std::string> usual_registries(const FileTree& tree);
// All names at the top on which a guess depends.
[[nodiscard]] std::vector<std::string> guess_names();

}  // namespace ez::project
