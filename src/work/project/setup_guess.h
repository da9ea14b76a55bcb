// What a repository's lock files and manifests ask for, when nobody has written a `setup`. Runs nothing.
#pragma once

#include <utility>
#include "languages/ecosystem.h"
#include "orchestration/file/environment.h"
#include "project/trees.h"

namespace ez::project {

// What an installer gets of a person's checkout.
enum class Lent { kNothing, kSome, kAll };

struct GuessSources {
  FileTree tree;
  // Whether the machine has a program of that name; what needs another one is left out and named.
  std::function<bool(std::string_view)> has_program{};
  std::string commands{};  // that will run there; they decide how far a Java build has to go
  // A setup that fails would stop the task, so only a lock file at the top may make it fail.
  bool failure_stops = false;
  std::vector<orchestration::ProjectPart> parts{};  // each is installed, with the tools of its steps
  // The next three may be empty. Whether the setup can install that program first.
  std::function<bool(const std::string&)> can_install{};
  // Whether the person's checkout has packages of that ecosystem for that folder.
  std::function<bool(const languages::Ecosystem&, const std::string&)> has_packages{};
  // With kSome the installer runs on them; with kAll only what is left of it.
  std::function<Lent(const languages::Ecosystem&, const std::string&, const languages::Installer&)> borrow{};
  // Takes out of the installer of that folder what the person has finished already. May be empty.
  std::function<void(const std::string&, languages::Installer&)> shorten{};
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
  std::vector<std::string> programs;                         // that have to be installed before `setup`
  std::string lack;  // the first of the notes that names a missing program
};

[[nodiscard]] Guess guess_setup(const GuessSources& sources);
// Those of the languages that are found at the top; without any, those of all languages.
[[nodiscard]] std::vector<std::string> usual_registries(const FileTree& tree);
// All names at the top on which a guess depends.
[[nodiscard]] std::vector<std::string> guess_names();

}  // namespace ez::project
