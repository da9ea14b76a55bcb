#include "workplace/checkout/own_checkout.h"

#include <algorithm>
#include <set>

#include "base/as_text.h"
#include "base/authorities.h"
#include "base/re2_text.h"
#include "base/split.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "project/needs/settings.h"
#include "sandbox/files.h"
#include "workplace/job/secret_forms.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxCheckoutFolders = 12;
constexpr std::size_t kMaxSettingsBytes = 32 * 1024;
constexpr std::string_view kSettingsNames = ".env .env.local .env.test .env.test.local";
constexpr std::string_view kNotLent = "not-lent-by-ez";

// Those that the commit has somewhere.
std::set<std::string> public_values(const Git& git, const std::string& commit,
                                    const std::vector<std::string>& values) {
  if (values.empty()) return {};
  GitCall call;
  call.arguments = {"grep", "-IFoh", "-f", "-", commit, "--"};
  call.input = join_texts(values, "\n") + "\n";
  const Result<ProcessOutcome> found = git.run(call);
  const std::vector<std::string> lines = split_ended(found.ok() ? found->out : "", '\n');
  return {lines.begin(), lines.end()};
}

// With the password of an address by itself. A value that is masked cannot be committed, so none that any
// program might name.
std::vector<std::string> secrets_among(const Value& variables) {
  std::vector<std::string> values;
  for (const auto& variable : variables.as_map()) {
    const std::string& value = variable.second.as_string();
    values.insert(values.end(), {value, languages::captured(value, R"(://[^/:@]*:([^/@]+)@)")});
  }
  std::erase_if(values, [](const std::string& value) {
    static const RE2 kCommon(
        R"((?:https?://)?(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::\d+)?/?|development|production)");
    return value.size() < kMinMaskedBytes || RE2::FullMatch(value, kCommon);
  });
  return values;
}

void add_settings_file(const std::string& path, const std::string& text, LentSettings& out) {
  static const RE2 kOfProvider(
      R"((?m)^(\s*(?:export\s+)?(?:ANTHROPIC|CLAUDE|OPENAI|GEMINI)\w*_(?:KEY|TOKEN)\s*=).+)");
  static const RE2 kSecretName("(?i)PASS|PWD|SECRET|KEY|TOKEN");
  std::string for_checks = text, for_agents;
  RE2::GlobalReplace(&for_checks, kOfProvider, R"(\1)" + std::string(kNotLent));
  const Value variables = project::dotenv_variables(text);
  for (const auto& [name, given] : variables.as_map()) {
    const std::string& value = given.as_string();
    const auto is_in_it = [&](const std::string& secret) { return languages::contains(value, secret); };
    const bool is_secret = std::ranges::any_of(out.secrets, is_in_it) ||
                           RE2::PartialMatch(name, kSecretName) || languages::contains(value, "@");
    for_agents += name + "=" + (is_secret ? std::string(kNotLent) : value) + "\n";
  }
  out.for_checks.emplace_back(path, std::move(for_checks));
  out.for_agents.emplace_back(path, std::move(for_agents));
}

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

RegistryAccess OwnCheckout::registry_access() const {
  const languages::OwnRegistries own = registries();
  RegistryAccess out{nullptr, own.files, own.variables, ""};
  environments::RegistryRules rules{{}, std::string(languages::kFirstIndexHost), own.indexes};
  for (const languages::OwnRegistry& one : own.registries) {
    const std::optional<bool> answer = consents.answer_to(one);
    std::string withheld;
    if (!one.header.empty() && is_for_stranger) withheld = "a fork gets no login for " + one.url;
    if (!one.header.empty() && !is_for_stranger && !answer.value_or(false)) {
      withheld = "your login for " + one.url + " is not used unasked; `ez env allow registries` allows it";
      out.has_unasked = out.has_unasked || !answer;
    }
    rules.registries.push_back({one.url, withheld.empty() ? one.header : "", withheld});
    out.stamp += one.url + " " + withheld + "\n";
  }
  for (const auto& [path, text] : own.files) out.stamp += path + "\n" + text;
  if (rules.registries.empty()) return out;
  rules.may_be_inside = !is_for_stranger;
  if (std::vector<std::string> files = own.authorities; !files.empty()) {
    files.push_back(trusted_authorities_file());
    rules.authorities = authorities_with(std::move(files));
  }
  out.proxy = std::make_shared<const environments::RegistryProxy>(std::move(rules));
  return out;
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

LentSettings OwnCheckout::settings(const Git& git, const std::string& base) const {
  const std::optional<bool> answer = consents.answer_to(kSettingsConsent);
  if (is_for_stranger || answer == false) return {};
  const std::vector<std::string> paths = settings_files(git);
  LentSettings out;
  if (!answer) {
    if (!paths.empty()) out.unasked = paths.front();
    return out;
  }
  languages::NamedTexts texts;
  for (const std::string& path : paths) {
    texts.emplace_back(path, as_text(languages::Checkout{top}.text(path)));
    std::ranges::move(secrets_among(project::dotenv_variables(texts.back().second)),
                      std::back_inserter(out.secrets));
  }
  const std::set<std::string> committed = public_values(git, base, out.secrets);
  std::erase_if(out.secrets, [&](const std::string& value) { return committed.contains(value); });
  for (const auto& [path, text] : texts) add_settings_file(path, text, out);
  return out;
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
