// What an ecosystem finds in a person's own checkout and home folder: installed packages, and registries. It
// only reads files and variables.
//
// Threads: any.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>

#include "languages/file_tree.h"

namespace ez::languages {

using NamedTexts = std::vector<std::pair<std::string, std::string>>;

// The folder of one project.
struct Checkout {
  std::filesystem::path top;  // without links
  std::string folder = "";    // empty, or with a slash at its end

  [[nodiscard]] std::filesystem::path path(std::string_view name = "") const { return top / folder / name; }
  // Empty: it is no readable file of the checkout.
  [[nodiscard]] std::string text(std::string_view name) const;
};

// Takes the place of a file that names the checkout by its path.
struct MovedFile {
  std::string path;
  std::string text;  // of a link: where it leads
  bool is_link = false;
};

struct PackageFolder {
  std::filesystem::path source;
  std::string target;  // in the tree
  std::vector<MovedFile> moved = {};
};

struct InstalledPackages {
  std::vector<PackageFolder> folders;
  std::string stamp;          // changes when packages are installed or removed
  bool is_of_project = true;  // false: they may have been installed for another one
  NamedTexts generated = {};  // ignored files that the installation wrote into the project
  std::string edited = "";    // a file among them that has changed since the installation
};

// The best first.
enum class PackageFit {
  kMatches,
  kIncomplete,  // the installer can add the rest
  kDiffers,
  kMisleading,  // tests would not run the code of the tree
};

struct PackageMatch {
  PackageFit fit = PackageFit::kMatches;
  std::string why = "";
};

// The folder of the project in the tree that is checked, and in the one with which the run began.
struct ComparedTrees {
  FileTree tree;
  FileTree base;
  // What a POSIX pattern matches in the files that fit `glob`, in one of the two.
  std::function<std::string(bool in_base, const std::string& pattern, const std::string& glob)> search;
  std::vector<std::string> ignored = {};  // in that folder of the checkout; folders end with a slash
};

// A registry that the person's package managers use.
struct OwnRegistry {
  std::string url;          // without a login; all paths below it belong to it
  std::string header = "";  // "Authorization: Bearer …"; empty: it needs none
  std::string origin = "";  // where that stands, for people
};

struct OwnRegistries {
  std::vector<OwnRegistry> registries;
  std::map<std::string, std::string> files;  // settings for a sandbox's home folder, without secrets
  NamedTexts variables;
  std::vector<std::string> indexes;  // behind kFirstIndex, in the order in which they are asked
  std::vector<std::string> authorities;

  // Takes a login out of the address, or else looks it up in ~/.netrc. Gives the address without it. `origin`
  // is empty where only the repository names it.
  std::string add(const std::string& url, const std::string& origin, std::string header = "");
};

// A Python index that leads to the first of `indexes` with a package, so that the later ones never see its
// name.
inline constexpr std::string_view kFirstIndexHost = "first-index.invalid";
// What a package manager gets in place of a token.
inline constexpr std::string_view kTokenOfProxy = "added-by-ez";

struct CheckoutRules {
  // `target`: where the installer would put them; empty: it has no such folder.
  std::optional<InstalledPackages> (*find)(const Checkout& checkout, const ComparedTrees& trees,
                                           const std::string& target) = nullptr;
  // Also completes `moved` and `generated`.
  PackageMatch (*compare)(const Checkout& checkout, const ComparedTrees& trees,
                          InstalledPackages& packages) = nullptr;
  // The interpreter that the packages were installed for; empty: there are none.
  std::filesystem::path (*interpreter)(const Checkout& checkout) = nullptr;
  // Downloads that the checkout's lock file names and verifies: where each is, and its path below a home
  // folder.
  NamedTexts (*downloads)(const Checkout& checkout) = nullptr;
  void (*registries)(const Checkout& checkout, OwnRegistries& out) = nullptr;
};

// Of a regular file anywhere; empty if it is absent or has more than 64 MiB.
[[nodiscard]] std::string text_of_file(const std::filesystem::path& path);
// Changes when an entry is added to one of these folders, or a file among them is written.
[[nodiscard]] std::string stamp_of_paths(const std::vector<std::filesystem::path>& paths);
[[nodiscard]] bool lies_within(const std::filesystem::path& path, const std::filesystem::path& folder);
// "~/.npmrc"
[[nodiscard]] std::string short_path(const std::filesystem::path& path);
// Replaces each %XX.
[[nodiscard]] std::string without_escapes(std::string_view text);
[[nodiscard]] std::string basic_header(const std::string& user, const std::string& password);
// Replaces each ${NAME} and ${env.NAME} by that variable of this process.
[[nodiscard]] std::string with_own_variables(std::string_view text);
// "host:port" as it is written; empty: that is no address of HTTP.
[[nodiscard]] std::string authority_of(std::string_view url);

}  // namespace ez::languages
