#include "sandbox/lent_tools.h"

#include <algorithm>
#include <mutex>

#include "languages/ecosystem.h"
#include "languages/installed/package_contents.h"
#include "languages/text.h"

namespace ez::agents {
namespace {

// Nobody activates or edits the environments of pipx and the like, and each cover costs a mount.
bool is_kept_by_installer(const std::string& folder) {
  static const auto stores = languages::list_of_all(&languages::Ecosystem::packaged_programs);
  return std::ranges::any_of(stores, [&](std::string_view one) { return languages::contains(folder, one); });
}

Substitutes search_tool(const std::filesystem::path& shown, const KnownSecrets& secrets) {
  const std::filesystem::path real = languages::real_path_of(shown);
  if (real.empty() || is_kept_by_installer(real)) return {};
  languages::PackageContents contents = languages::contents_of_packages(real);
  if (contents.loose.empty() && contents.foreign.empty())
    contents = languages::contents_of_packages(real.parent_path());
  contents.loose.push_back(real);
  const auto is_elsewhere = [&](const auto& path) { return !languages::lies_within(path, real); };
  std::erase_if(contents.loose, is_elsewhere);
  std::erase_if(contents.foreign, is_elsewhere);
  Substitutes found = substitutes_for(contents.loose, LentKind::kTool, Recipient::kStranger, secrets), out;
  for (const std::filesystem::path& path : contents.foreign) found[path] = std::nullopt;
  for (auto& [path, text] : found)
    out[shown.string() + path.string().substr(real.string().size())] = std::move(text);
  return out;
}

}  // namespace

Substitutes substitutes_in_tool(const std::filesystem::path& shown) {
  static std::mutex mutex;
  static std::shared_ptr<const KnownSecrets> searched_for;
  static std::map<std::string, Substitutes> kept;
  const std::lock_guard lock(mutex);
  if (auto secrets = secrets_of_process(); secrets != searched_for) {
    searched_for = std::move(secrets);
    kept.clear();
  }
  const auto [entry, is_new] = kept.try_emplace(shown);
  if (is_new) entry->second = search_tool(shown, *searched_for);
  return entry->second;
}

}  // namespace ez::agents
