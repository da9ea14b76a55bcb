#include "workplace/checkout/borrowing.h"

#include <algorithm>
#include <mutex>

#include "base/split.h"
#include "project/commit_tree.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxComparedBytes = 64 << 20;
constexpr std::size_t kMaxKeptComparisons = 32;
constexpr std::size_t kMaxBorrowedFolders = 96;  // a place has a mount for each

// With whole lock files.
Result<languages::FileTree> exact_tree(const Git& git, const std::string& commit) {
  EZ_ASSIGN(const languages::FileTree tree, project::commit_tree(git, commit));
  return tree.read_by([&git, commit](const std::string& path) {
    GitCall call;
    call.arguments = {"cat-file", "blob", commit + ":" + path};
    call.max_output_bytes = kMaxComparedBytes;
    Result<ProcessOutcome> read = git.run(call);
    return read.ok() ? std::move(read->out) : "";
  });
}

}  // namespace

std::vector<std::string> Borrower::untracked_in(const std::string& folder) const {
  GitCall call;
  call.arguments = {"ls-files", "-z", "--others", "--directory"};
  call.git_dir = git_.own_dir();
  call.work_tree = own_.top;
  call.as_owner = true;
  const Result<std::string> listing = git_.text(call);
  std::vector<std::string> paths;
  for (const std::string& path : split_ended(listing.ok() ? *listing : "", '\0')) {
    if (path.starts_with(folder)) paths.push_back(path.substr(folder.size()));
  }
  return paths;
}

// Null: the checkout has none.
std::shared_ptr<const Borrower::Comparison> Borrower::compare(const languages::Ecosystem& ecosystem,
                                                              const std::string& folder,
                                                              const std::string& target,
                                                              const std::string& commit) const {
  static std::mutex mutex;
  static std::map<std::string, std::shared_ptr<const Comparison>> kept;
  const auto tree = project::commit_tree(git_, commit);
  if (!tree.ok()) return nullptr;
  const languages::Checkout checkout{own_.top, folder};
  std::optional<languages::InstalledPackages> found =
      ecosystem.checkout.find(checkout, {tree->in(folder), tree->in(folder), {}}, target);
  if (!found) return nullptr;
  const std::string key = join_texts({own_.top, folder, target, commit, base_, found->stamp}, "\n");
  const std::lock_guard lock(mutex);
  if (const auto known = kept.find(key); known != kept.end()) return known->second;
  const auto now = exact_tree(git_, commit), then = commit == base_ ? now : exact_tree(git_, base_);
  if (!now.ok() || !then.ok()) return nullptr;
  const auto search = [&](bool in_base, const std::string& pattern, const std::string& glob) {
    GitCall call;
    call.arguments = {"grep", "-IEoh", "-f", "-", in_base ? base_ : commit, "--", folder + glob};
    call.input = pattern + "\n";
    const Result<ProcessOutcome> lines = git_.run(call);
    return lines.ok() ? lines->out : "";
  };
  const languages::PackageMatch match = ecosystem.checkout.compare(
      checkout, {now->in(folder), then->in(folder), search, untracked_in(folder)}, *found);
  if (kept.size() >= kMaxKeptComparisons) kept.clear();
  return kept[key] = std::make_shared<const Comparison>(Comparison{std::move(*found), match});
}

project::Lent Borrower::borrow(const languages::Ecosystem& ecosystem, const std::string& folder,
                               const languages::Installer& installer) {
  using enum languages::PackageFit;
  if (ecosystem.checkout.find == nullptr) return project::Lent::kNothing;
  const std::string& place = installer.package_folder;
  const std::string target = place.starts_with('/') ? place.substr(1) : place.empty() ? "" : folder + place;
  const std::shared_ptr<const Comparison> compared = compare(ecosystem, folder, target, commit_);
  if (!compared) return project::Lent::kNothing;
  const auto& [packages, match] = *compared;
  if (match.fit != kMatches && !packages.is_of_project) return project::Lent::kNothing;
  if (match.fit == kMisleading || borrowed.folders.size() + packages.folders.size() > kMaxBorrowedFolders) {
    notes.push_back("your installed packages are not used: " + (match.why.empty() ? "too many" : match.why));
    return project::Lent::kNothing;
  }
  if (match.fit != kMatches && mode_ != Borrowing::kUnmatched) {
    const auto of_base = compare(ecosystem, folder, target, base_);
    borrowed.others_fit_base =
        (borrowed.others.empty() || borrowed.others_fit_base) && of_base && of_base->match.fit == kMatches;
    borrowed.others.push_back(folder + installer.file);
    notes.push_back("your installed packages do not match " + folder + installer.file + ": " + match.why);
  }
  if (mode_ == Borrowing::kNone || (mode_ == Borrowing::kMatching && match.fit == kDiffers))
    return project::Lent::kNothing;
  for (const languages::PackageFolder& one : packages.folders) {
    const auto taken = std::ranges::find(borrowed.folders, one.target, &languages::PackageFolder::target);
    if (taken == borrowed.folders.end()) {
      borrowed.folders.push_back(one);
    } else if (taken->source != one.source) {
      borrowed.lacks_some = true;
      return project::Lent::kSome;  // parts share one folder here, and had one each there
    }
  }
  std::ranges::copy(packages.generated, std::back_inserter(borrowed.generated));
  borrowed.stamp += packages.stamp;
  if (match.fit == kMatches) return project::Lent::kAll;
  if (mode_ == Borrowing::kMatching) {
    borrowed.lacks_some = true;
    return project::Lent::kSome;
  }
  if (borrowed.unmatched.empty()) borrowed.unmatched = folder + installer.file + ": " + match.why;
  return project::Lent::kAll;
}

}  // namespace ez::agents
