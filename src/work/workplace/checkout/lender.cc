#include "workplace/checkout/lender.h"

#include <algorithm>

#include "base/as_text.h"
#include "base/authorities.h"
#include "base/re2_text.h"
#include "base/sha256.h"
#include "environments/registry_proxy.h"
#include "languages/installed/package_contents.h"
#include "languages/text.h"
#include "workplace/checkout/private_values.h"
#include "workplace/job/secret_forms.h"

namespace ez::agents {
namespace {

// Empty: it is used.
std::string why_login_is_withheld(const Admission& login, const std::string& url) {
  if (login.is_lent()) return "";
  if (login.outcome == Admitted::kNotForRecipient) return "a fork gets no login for " + url;
  return "your login for " + url + " is not used unasked; `ez env allow registries` allows it";
}

// No setting marks a token in a path, so its form has to: long, and mixed as no name is.
bool looks_like_token(const std::string& segment) {
  static const RE2 kLong(R"([\w.=-]{16,})");
  static const RE2 kMixed(R"(\d[A-Za-z]+\d.*\d|[a-z][A-Z]{2}|(?:[a-z\d][A-Z].*){4}|\d[a-z]+[A-Z\d])");
  return RE2::FullMatch(segment, kLong) && RE2::PartialMatch(segment, kMixed);
}

// A sandbox reads it there anyway, and installers compare the lock file with their settings.
bool is_in_lock_file(const OwnCheckout& own, const std::string& text) {
  static const auto names = languages::list_of_all(&languages::Ecosystem::lock_files);
  return std::ranges::any_of(own.folders, [&](const std::string& folder) {
    return std::ranges::any_of(names, [&](std::string_view name) {
      return languages::contains(languages::Checkout{own.top, folder}.text(name), text);
    });
  });
}

}  // namespace

Lender::Lender(OwnCheckout own)
    : own_(std::move(own)), registries_(own_.registries()), secrets_(*secrets_of_process()) {
  for (const languages::OwnRegistry& one : registries_.registries) secrets_.add_login(one.header);
  for (const languages::OwnRegistry& one : registries_.registries) {
    const std::string path = one.header.empty() ? languages::captured(one.url, "://[^/]*(.*)") : "";
    for (const std::string_view part : languages::words_of(path, "/")) {
      const std::string token(part);
      if (!looks_like_token(token) || is_in_lock_file(own_, token)) continue;
      std::string alias = std::string(kNotLent) + std::to_string(path_tokens_.size());
      alias.resize(token.size(), 'x');
      path_tokens_.emplace(token, std::move(alias));
      secrets_.add(token);
    }
  }
}

std::string Lender::with_aliases(std::string text) const {
  for (const auto& [token, alias] : path_tokens_) text = replace_all(text, token, alias);
  return text;
}

Recipient Lender::recipient(Recipient if_own) const {
  return own_.is_for_stranger ? Recipient::kStranger : if_own;
}

void Lender::note_secret_in(const std::string& place) {
  const std::string text = "the key or login in " + place;
  if (std::ranges::count(withheld_, text) == 0) withheld_.push_back(text);
}

std::string Lender::admitted_text(const Offer& offer, const std::string& place, Recipient if_own) {
  Admission admitted = admit(offer, recipient(if_own), secrets_);
  if (admitted.outcome == Admitted::kWithoutSecrets) note_secret_in(place);
  return admitted.is_lent() ? std::move(admitted.text) : std::string(kNotLent);
}

RegistryAccess Lender::registries() {
  RegistryAccess out;
  environments::RegistryRules rules{{}, std::string(languages::kFirstIndexHost)};
  if (admit({LentKind::kInternalAddress}, recipient(), secrets_).is_lent()) rules.path_tokens = path_tokens_;
  const auto address = [&](const std::string& url) {
    std::string text =
        admitted_text({LentKind::kRegistrySettings, with_aliases(url)}, "a registry's address");
    for (const auto& [token, alias] : rules.path_tokens) text = replace_all(text, alias, token);
    return text;
  };
  std::ranges::transform(registries_.indexes, std::back_inserter(rules.indexes), address);
  for (const languages::OwnRegistry& one : registries_.registries) {
    const Admission login = one.header.empty() ? Admission()
                                               : admit({LentKind::kLogin, {}, own_.consents.answer_to(one)},
                                                       recipient(), secrets_);
    const std::string url = address(one.url), withheld = why_login_is_withheld(login, url);
    out.has_unasked = out.has_unasked || login.outcome == Admitted::kUnasked;
    rules.registries.push_back({url, login.is_lent() ? one.header : "", withheld});
    out.stamp += url + " " + withheld + "\n";
  }
  for (const auto& [path, text] : registries_.files) {
    out.files[path] = admitted_text({LentKind::kRegistrySettings, with_aliases(text)}, "~/" + path);
    out.stamp += path + "\n" + out.files[path];
  }
  for (const auto& [name, value] : registries_.variables)
    out.variables.emplace_back(name, admitted_text({LentKind::kRegistrySettings, value}, "$" + name));
  if (rules.registries.empty()) return out;
  rules.may_be_inside = admit({LentKind::kInternalAddress}, recipient(), secrets_).is_lent();
  if (std::vector<std::string> files = registries_.authorities; !files.empty()) {
    files.push_back(trusted_authorities_file());
    rules.authorities = authorities_with(std::move(files));
  }
  out.proxy = std::make_shared<const environments::RegistryProxy>(std::move(rules));
  return out;
}

LentSettings Lender::settings(const Git& git, const std::string& base) {
  const std::optional<bool> consent = own_.consents.answer_to(kSettingsConsent);
  const Admission any = admit({LentKind::kPlainSetting, {}, consent}, recipient(), secrets_);
  LentSettings out;
  if (!any.is_lent() && any.outcome != Admitted::kUnasked) return out;
  for (const std::string& path : own_.settings_files(git)) {
    if (!any.is_lent()) {
      out.unasked = path;
      break;
    }
    const project::DotenvFile file = project::parse_dotenv(as_text(languages::Checkout{own_.top}.text(path)));
    for (const std::size_t line : file.other_lines)
      withheld_.push_back("line " + std::to_string(line) + " of " + path + " (not a setting)");
    std::string for_checks, for_agents;
    for (const ClassifiedSetting& one : classify_settings(file.entries, git, base)) {
      const project::DotenvEntry& entry = one.entry;
      const auto value_for = [&](Recipient reader) {
        const LentKind kind = one.is_private ? LentKind::kPrivateSetting : LentKind::kPlainSetting;
        return admitted_text({kind, entry.value, consent, entry.name}, entry.name + " of " + path, reader);
      };
      const std::string of_check = value_for(Recipient::kClosedCheck);
      for_checks += entry.start + entry.quoted(of_check) + "\n";
      for_agents += entry.start + entry.quoted(value_for(Recipient::kOwnWork)) + "\n";
      out.secrets.insert(out.secrets.end(), one.masked.begin(), one.masked.end());
      // What remains around a placeholder is as private as the whole value was.
      if (!one.masked.empty() && of_check != entry.value && of_check != kNotLent)
        out.secrets.push_back(of_check);
    }
    out.for_checks.emplace_back(path, std::move(for_checks));
    out.for_agents.emplace_back(path, std::move(for_agents));
  }
  return out;
}

bool Lender::lends(LentKind kind, Recipient if_own) const {
  return admit({kind, {}, own_.consents.answer_to(kPackagesConsent)}, recipient(if_own), secrets_).is_lent();
}

Substitutes Lender::substitutes(const languages::Paths& files) const {
  return substitutes_for(files, LentKind::kPackages, recipient(), secrets_);
}

Admission Lender::extra(std::string_view text, Recipient if_own) const {
  return admit({LentKind::kExtra, text, own_.consents.answer_to(kExtrasConsent)}, recipient(if_own),
               secrets_);
}

void Lender::admit_folder(languages::PackageFolder& folder, BorrowedPackages& out) {
  const languages::PackageContents contents = languages::contents_of_packages(folder.source);
  std::set<std::string>& hidden = out.hidden[folder.target];
  for (const std::filesystem::path& path : contents.foreign)
    hidden.insert(path.lexically_relative(folder.source));
  for (languages::MovedFile& file : folder.moved)
    file.text = admitted_text({LentKind::kPackages, file.text}, folder.target + "/" + file.path);
  for (const auto& [file, text] : substitutes(contents.loose)) {
    const std::string path = file.lexically_relative(folder.source);
    note_secret_in(folder.target + "/" + path);
    hidden.insert(path);
    out.stamp += sha256_hex(text.value_or(""));
    if (text && std::ranges::count(folder.moved, path, &languages::MovedFile::path) == 0)
      folder.moved.push_back({path, *text});
  }
  for (const std::string& path : hidden) out.stamp += "without " + folder.target + "/" + path + "\n";
}

BorrowedPackages Lender::packages(BorrowedPackages found) {
  for (languages::PackageFolder& folder : found.folders) admit_folder(folder, found);
  for (auto& [path, text] : found.generated) {
    text = admitted_text({LentKind::kPackages, text}, path);
    found.stamp += sha256_hex(text);
  }
  return found;
}

void Lender::copy_downloads(const std::string& home, const languages::FinishedWork& mounted) const {
  namespace fs = std::filesystem;
  std::error_code ignored;
  for (const auto& [from, path] : own_.downloads()) {
    const fs::path source = languages::real_path_of(from), to = home + "/" + path;
    const auto holds_it = [&](const auto& folder) { return languages::lies_within(source, folder.source); };
    if (!fs::is_regular_file(source, ignored) || std::ranges::any_of(mounted.folders, holds_it) ||
        !substitutes({source}).empty())
      continue;
    fs::create_directories(to.parent_path(), ignored);
    if (!fs::copy_file(source, to, fs::copy_options::overwrite_existing, ignored)) fs::remove(to, ignored);
  }
}

}  // namespace ez::agents
