// The build folders and caches that a person's own runs have filled, and which parts of them a checked tree
// may use (ADR 314). It only reads files and variables.
//
// Threads: any.
#pragma once

#include <set>

#include "languages/checkout.h"
#include "languages/projects.h"
#include "languages/toolchain.h"

namespace ez::languages {

// What one workspace knows when it takes a folder.
struct FolderUse {
  bool has_times = false;            // its files have the checkout's times where they have its contents
  std::vector<std::string> changed;  // paths in which its tree differs from the checkout or from the base
  std::function<bool(const std::filesystem::path&)> has_secret;
};

// All paths are below the folder.
struct FolderContents {
  std::set<std::string> hidden;
  std::vector<std::string> copied;    // so that a build in the checkout cannot replace them during the run
  std::vector<std::string> searched;  // for secrets
  NamedTexts written;
};

enum class FolderKind {
  kDownloads,    // the setup sees it too, and adds what it lacks
  kSharedCache,  // has outputs of all the person's projects, and cannot be searched
  kBuild,        // of this project
  kStagedBuild,  // likewise; a sandbox gets only `copied` and `written`, and a wrapper puts them in place
};

struct FinishedFolder {
  FolderKind kind;
  std::filesystem::path source;
  std::string target;  // in a sandbox
  std::function<FolderContents(const std::filesystem::path& source, const FolderUse&)> contents;
  NamedTexts variables = {};
  // Links beside it, in a writable folder that replaces its parent: their names, and where they lead.
  NamedTexts neighbours = {};
  bool goes_by_times = false;
};

struct FinishedWork {
  std::vector<FinishedFolder> folders;
  bool needs_own_path = false;                  // outputs name the checkout by its path
  std::map<std::string, std::string> wrappers;  // by a program's name: shell commands to run before it
  Paths interpreters;                           // that the folders link to
  NamedTexts generated;                         // as in InstalledPackages
  std::string stamp;                            // changes when packages in the folders do
  // By a project's folder: each takes out of an installer what is finished already.
  std::multimap<std::string, std::function<void(Installer&)>> shortcuts;

  // False: its source does not exist, or there are too many.
  bool add(FinishedFolder folder);
};

struct WorkSearch {
  Checkout checkout;
  FileTree tree;                   // the same folder of the checked tree
  std::string commands;            // that will run
  bool is_closed;                  // they run without an agent and without a network
  std::function<FileTree()> base;  // reads that folder before the change
  FileTree top;                    // the whole checked tree, whose parts share a cache

  // A real folder of the checkout that the tree does not have.
  [[nodiscard]] bool has_own_folder(const std::string& name) const;
  [[nodiscard]] std::string in_sandbox(const std::string& name) const;
  // Whether a command removes that folder, which fails for a mount.
  [[nodiscard]] bool removes(const std::string& name) const;
};

void find_finished_work(const WorkSearch& search, FinishedWork& out);

// Unsorted, and bounded. Follows no link.
[[nodiscard]] std::vector<std::string> names_in_folder(const std::filesystem::path& folder);
// The regular files at or below `path`, as paths below `top`. Likewise.
[[nodiscard]] std::vector<std::string> files_below(const std::filesystem::path& top, const std::string& path);
// Hides each entry of `folder` whose whole name does not match the pattern.
[[nodiscard]] FolderContents only_entries(const std::filesystem::path& folder, const char* pattern);
// Hides the entries of `folder` that are not folders.
[[nodiscard]] FolderContents only_folders(const std::filesystem::path& folder);
// Runs the installer's setup only if `probe` fails.
void install_unless(const std::string& probe, bool keeps_build, Installer& installer);

void find_cmake_work(const WorkSearch& search, FinishedWork& out);
void find_go_work(const WorkSearch& search, FinishedWork& out);
void find_cargo_work(const WorkSearch& search, FinishedWork& out);
void find_maven_work(const WorkSearch& search, FinishedWork& out);
void find_python_work(const WorkSearch& search, FinishedWork& out);

}  // namespace ez::languages
