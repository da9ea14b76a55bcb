#include "project/product_guess.h"
#include <algorithm>
#include <set>
#include "base/shell_word.h"
#include "languages/ecosystem.h"
#include "languages/text.h"

namespace ez::project {
namespace {

using languages::Ecosystem;
using languages::ProductKind;

constexpr std::size_t kMaxProductFolders = 20;

std::optional<ProductGuess> product_of(const FileTree& folder, ProductKind last) {
  std::vector<languages::ProductRule> rules = languages::list_of_all(&Ecosystem::products);
  std::ranges::stable_sort(rules, {}, &languages::ProductRule::kind);
  std::optional<ProductGuess> found;
  for (const languages::ProductRule& rule : rules) {
    if (!found && rule.kind <= last) found = rule.find(folder);
    if (!found || !found->seed.empty() || rule.kind != ProductKind::kMigrations) continue;
    // Nothing says that this product needs them to start.
    if (const auto migrations = rule.find(folder); migrations && !migrations->seed.empty())
      found->seed = migrations->seed + " || echo the migrations failed";
  }
  return found;
}

// Those at the top, and the members of a workspace.
std::set<std::string> product_folders(const FileTree& tree) {
  std::set<std::string> folders;
  for (const std::string& path : tree.files()) {
    const std::size_t first = path.find('/') + 1;
    const std::size_t second = path.find('/', first) + 1;
    const bool is_member = second != 0 && languages::is_listed("apps/ packages/", path.substr(0, first));
    const std::string folder = path.substr(0, is_member ? second : first);
    if (folders.size() < kMaxProductFolders && languages::is_plain_path(folder) &&
        languages::is_project_folder(folder))
      folders.insert(folder);
  }
  return folders;
}

ProductGuess joined_product(const ProductGuess& frontend, ProductGuess backend) {
  backend.run = "ez-join" + frontend.join_options + " --frontend " + pasteable_word(frontend.run) +
                " --backend " + pasteable_word(backend.run);
  return backend;
}

}  // namespace

std::optional<ProductGuess> guess_product(const FileTree& tree) {
  if (auto found = product_of(tree, ProductKind::kScript)) return found;
  const bool is_package = std::ranges::any_of(languages::all_ecosystems(), [&](const Ecosystem& one) {
    return one.is_package == nullptr ? tree.has_any(one.manifests) : one.is_package(tree);
  });
  std::vector<ProductGuess> frontends, backends;
  bool may_be_alone = !is_package;
  for (const std::string& folder : product_folders(tree)) {
    const bool is_source = is_package && folder == "src/";
    auto found = product_of(tree.in(folder), is_source ? ProductKind::kFramework : ProductKind::kScript);
    if (!found) continue;
    // A single server elsewhere in a package is its documentation or a test project.
    may_be_alone = may_be_alone || is_source || folder.starts_with("apps/") || folder == "backend/";
    const std::string enter = "cd " + folder + " && ";
    found->run.insert(0, enter);
    found->by.insert(0, folder);
    if (!found->seed.empty()) found->seed.insert(0, enter);
    (found->is_frontend ? frontends : backends).push_back(std::move(*found));
  }
  const auto is_other = [](const ProductGuess& one) { return !one.by.starts_with("apps/web/"); };
  if (!std::ranges::all_of(frontends, is_other)) std::erase_if(frontends, is_other);
  if (frontends.size() == 1 && backends.size() == 1) return joined_product(frontends[0], backends[0]);
  if (frontends.size() + backends.size() != 1 || !may_be_alone) return std::nullopt;
  return frontends.empty() ? backends[0] : frontends[0];
}

}  // namespace ez::project
