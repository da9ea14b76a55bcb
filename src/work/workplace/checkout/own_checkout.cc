#include "workplace/checkout/own_checkout.h"

#include <algorithm>
#include <set>

#include "base/split.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxCheckoutFolders = 12;
constexpr std::size_t kMaxSettingsBytes = 32 * 1024;
constexpr std::string_view kSettingsNames = ".env .env.local .env.test .env.test.local";

}  // namespace

Status RegistryAccess::write_into(const std::string& home) const {
  for (const auto& [path, text] : files) {
    if (passes_link(home, path)) continue;
    EZ_TRY(make_folders(std::filesystem::path(home + "/" + path).parent_path()));
    EZ_TRY(write_file(home + "/" + path, text));
  }
  return {};
}

languages::OwnRegistries OwnCheckout::registries() const {
  languages::OwnRegistries all;
  for (auto folder = folders.rbegin(); folder != folders.rend(); ++folder) {  // the files of the top win
    for (const languages::Ecosystem& ecosystem : languages::all_ecosystems()) {
      if (ecosystem.checkout.registries != nullptr) ecosystem.checkout.registries({top, *folder}, all);
    }
    std::set<std::string> seen;
    std::erase_if(all.registries,
                  [&](const auto& one) { return !seen.insert(one.url + " " + one.header).second; });
  }
  return all;
}

std::vector<std::string> OwnCheckout::settings_files(const Git& git) const {
  GitCall call;
  for (const std::string& folder : folders) {
    for (const std::string_view name : languages::words_of(kSettingsNames, " ")) {
      const std::string path = folder + std::string(name);
      const std::size_t size = languages::Checkout{top}.text(path).size();
      if (size > 0 && size <= kMaxSettingsBytes) call.input += path + '\0';
    }
  }
  if (call.input.empty()) return {};
  call.arguments = {"check-ignore", "-z", "--stdin"};
  call.git_dir = git.own_dir();
  call.work_tree = top;
  call.as_owner = true;
  const Result<ProcessOutcome> ignored = git.run(call);
  return split_ended(ignored.ok() ? ignored->out : "", '\0');
}

languages::NamedTexts OwnCheckout::downloads() const {
  languages::NamedTexts files;
  for (const languages::Ecosystem& ecosystem : languages::all_ecosystems()) {
    if (ecosystem.checkout.downloads == nullptr) continue;
    for (const std::string& folder : folders)
      std::ranges::move(ecosystem.checkout.downloads({top, folder}), std::back_inserter(files));
  }
  return files;
}

OwnCheckout own_checkout_of(const std::string& data, const Git& git,
                            const std::vector<std::string>& part_folders) {
  OwnCheckout out{languages::real_path_of(git.top()), Consents(data, git.common_dir())};
  for (const std::string& folder : part_folders) {
    if (!folder.empty() && out.folders.size() < kMaxCheckoutFolders &&
        std::ranges::count(out.folders, folder + "/") == 0)
      out.folders.push_back(folder + "/");
  }
  return out;
}

}  // namespace ez::agents
