#include "project/product_guess.h"
#include <algorithm>
#include <set>
#include "languages/ecosystem.h"

namespace ez::project {
namespace {

using languages::Ecosystem;
using languages::ProductKind;

constexpr std::size_t kMaxProductFolders = 20;

std::optional<ProductGuess> product_of(const FileTree& folder, ProductKind last) {
  std::vector<languages::ProductRule> rules = languages::list_of_all(&Ecosystem::products);
  std::ranges::stable_sort(rules, {}, &languages::ProductRule::kind);
  for (const languages::ProductRule& rule : rules) {
    if (rule.kind > last) break;
    if (auto found = rule.find(folder)) return found;
  }
  return std::nullopt;
}

}  // namespace

std::optional<ProductGuess> guess_product(const FileTree& tree) {
  if (auto found = product_of(tree, ProductKind::kScript)) return found;
  // Below a package, only the application of a framework in src/ counts.
  const bool is_package = std::ranges::any_of(languages::all_ecosystems(), [&](const Ecosystem& one) {
    return one.is_package == nullptr ? tree.has_any(one.manifests) : one.is_package(tree);
  });
  std::set<std::string> folders;
  for (const std::string& path : tree.files()) {
    const std::string folder = path.substr(0, path.find('/') + 1);
    if (languages::is_plain_path(folder) && languages::is_project_folder(folder) &&
        folders.size() < kMaxProductFolders && (!is_package || folder == "src/"))
      folders.insert(folder);
  }
  std::optional<ProductGuess> only;
  for (const std::string& folder : folders) {
    const auto found =
        product_of(tree.in(folder), is_package ? ProductKind::kFramework : ProductKind::kScript);
    if (!found) continue;
    if (only) return std::nullopt;  // a frontend and a backend: somebody has to say how they meet
    const std::string enter = "cd " + folder + " && ";
    only = {enter + found->run, folder + found->by, found->seed.empty() ? "" : enter + found->seed};
  }
  return only;
}

}  // namespace ez::project
