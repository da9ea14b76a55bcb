// Decides which installed packages of a person's checkout a tree may use (docs/agents/checkout.md).
//
// Threads: one at a time. The last comparisons are cached.
#pragma once

#include <set>

#include "project/setup_guess.h"
#include "workplace/checkout/own_checkout.h"

namespace ez::agents {

// In the order in which they are tried.
enum class Borrowing {
  kMatching,
  kNone,
  kUnmatched,  // also those that differ, as they are
};

struct BorrowedPackages {
  std::vector<languages::PackageFolder> folders;
  std::map<std::string, std::set<std::string>> hidden;  // by a folder's target: its paths that are not lent
  languages::NamedTexts generated;
  std::string stamp;
  std::string unmatched;            // how they differ from what the tree asks for; empty: they do not
  std::vector<std::string> others;  // the files of installers for which kUnmatched would have packages
  bool others_fit_base = false;     // all of those match the tree with which the run began
  bool lacks_some = false;          // the setup installs the rest
};

class Borrower {
 public:
  Borrower(const OwnCheckout& own, const Git& git, std::string commit, std::string base, Borrowing mode)
      : own_(own), git_(git), commit_(std::move(commit)), base_(std::move(base)), mode_(mode) {}

  // As in project::GuessSources.
  [[nodiscard]] project::Lent borrow(const languages::Ecosystem& ecosystem, const std::string& folder,
                                     const languages::Installer& installer);

  BorrowedPackages borrowed;
  std::vector<std::string> notes;  // why packages are not used

 private:
  struct Comparison {
    languages::InstalledPackages packages;
    languages::PackageMatch match;
  };
  [[nodiscard]] std::shared_ptr<const Comparison> compare(const languages::Ecosystem& ecosystem,
                                                          const std::string& folder,
                                                          const std::string& target,
                                                          const std::string& commit) const;
  [[nodiscard]] std::vector<std::string> untracked_in(const std::string& folder) const;

  const OwnCheckout& own_;
  const Git& git_;
  const std::string commit_, base_;
  const Borrowing mode_;
};

}  // namespace ez::agents
