#include "cli/do_consent.h"

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/tree_file.h"
#include "cli/prompt.h"
#include "cli/text.h"
#include "config/network_list.h"
#include "languages/text.h"
#include "project/commit_tree.h"
#include "project/description.h"
#include "project/own_description.h"
#include "sandbox/files.h"
#include "workplace/checkout/own_checkout.h"

namespace ez::cli {
namespace {

// One thing that a person can allow.
struct Consent {
  std::string what;   // for people, after "may"
  std::string terms;  // empty, or a sentence
  std::function<Status(bool is_allowed)> record;
};

class ConsentFinder {
 public:
  ConsentFinder(const std::string& data, agents::Git git) : git_(std::move(git)), own_(checkout(data)) {}

  Result<Consent> find(const std::string& what) {
    const auto record = [this, what](bool is_allowed) { return own_.consents.record(what, is_allowed); };
    if (what == agents::kRegistriesConsent) return of_registries();
    if (what == orchestration::kEnvironmentFile) return of_description();
    if (what == agents::kPackagesConsent)
      return Consent{"use the packages, caches and build folders that are here", "", record};
    if (what == agents::kExtrasConsent) {
      return Consent{"lend ignored files and exported variables to the checks of your own changes here",
                     "It does so only when tests fail on both trees, and the verdict is then partly checked. "
                     "Agents' work gets none.",
                     record};
    }
    if (what == agents::kSettingsConsent) {
      const std::vector<std::string> files = own_.settings_files(git_);
      return Consent{
          "lend " + (files.empty() ? "an ignored .env" : name_list(files)) + " to the checks here",
          "Checks have no network. Its values are masked in their output, and agents get no secret of it.",
          record};
    }
    if (!config::network_entry_problem(what).empty()) {
      return Error(Code::InvalidArgument, what + " is nothing that can be allowed",
                   "Name registries, .env, extras, packages, .ez/environment.yaml, or a host such as "
                   "files.example.org.");
    }
    return Consent{"let the setup of this repository ask " + what, "", record};
  }

 private:
  [[nodiscard]] agents::OwnCheckout checkout(const std::string& data) const {
    std::vector<std::string> folders;
    if (const auto tree = project::working_tree(git_); tree.ok()) {
      const auto described = project::describe(project::OwnDescription::of(git_).applied_to(*tree));
      for (std::size_t i = 0; described.ok() && i < described->parts->size(); ++i)
        folders.push_back((*described->parts)[i].folder);
    }
    return agents::own_checkout_of(data, git_, folders);
  }

  Result<Consent> of_registries() {
    std::vector<languages::OwnRegistry> all = own_.registries().registries;
    std::erase_if(all, [](const languages::OwnRegistry& one) { return one.header.empty(); });
    if (all.empty()) {
      return Error(Code::InvalidArgument, "your settings have no login for a registry",
                   "ez reads those of npm, pnpm, Yarn, pip, uv, Poetry, Go, Cargo and Maven, and ~/.netrc.");
    }
    std::string text = "read packages with these logins:";
    for (const languages::OwnRegistry& one : all) text += "\n  " + one.url + " (" + one.origin + ")";
    const auto record = [this, all](bool is_allowed) -> Status {
      for (const languages::OwnRegistry& one : all) EZ_TRY(own_.consents.record(one, is_allowed));
      return {};
    };
    return Consent{text, "Its proxy adds them, so no install script or agent holds one. Forks get none.",
                   record};
  }

  Result<Consent> of_description() {
    const std::string path(orchestration::kEnvironmentFile);
    const auto record = [this, path](bool is_allowed) -> Status {
      const std::string text = is_allowed ? read_in_tree(own_.top, path, project::kMaxProjectFileBytes) : "";
      if (is_allowed && text.empty())
        return Error(Code::InvalidArgument, "this working tree has no " + path, "`ez env setup` writes one.");
      EZ_TRY(orchestration::environment_document(text));
      project::OwnDescription own = project::OwnDescription::of(git_);
      own.accept(git_, text);
      return own.save(git_);
    };
    return Consent{"use the " + path + " of this working tree for commits with none, or an earlier one", "",
                   record};
  }

  const agents::Git git_;
  agents::OwnCheckout own_;
};

Result<agents::Git> open_checkout(const std::string& data, const std::string& top) {
  EZ_ASSIGN(agents::Git git, agents::Git::open(top));
  if (git.top().empty())
    return Error(Code::RepositoryInvalid, top + " has no working tree", "Run this in a checkout.");
  EZ_TRY(agents::make_folders(data));
  return git;
}

std::string sentence_of(const std::string& start, const Consent& consent, bool with_terms) {
  std::string text = start + consent.what + (languages::contains(consent.what, "\n") ? "" : ".");
  if (with_terms && !consent.terms.empty()) text += "\n" + consent.terms;
  return indented_lines(text, "");
}

}  // namespace

Status record_consent(std::ostream& out, const std::string& data, const std::string& top,
                      const std::string& what, bool is_allowed) {
  EZ_ASSIGN(agents::Git git, open_checkout(data, top));
  ConsentFinder finder(data, std::move(git));
  EZ_ASSIGN(const Consent consent, finder.find(what));
  EZ_TRY(consent.record(is_allowed));
  out << sentence_of(is_allowed ? "ez may " : "ez may not ", consent, is_allowed) << std::flush;
  return {};
}

std::string consent_named_in(std::string_view cause) {
  return languages::captured(strip(cause), R"(`ez env allow ([^\s`]+)`[^`\n]*\z)");
}

Result<bool> offer_consent(std::ostream& out, const std::string& data, const std::string& top,
                           const std::string& what) {
  EZ_ASSIGN(agents::Git git, open_checkout(data, top));
  ConsentFinder finder(data, std::move(git));
  const Result<Consent> consent = finder.find(what);
  if (!consent.ok()) return false;
  out << "\n" << sentence_of("To run the check, ez would have to ", *consent, true);
  const bool is_allowed = prompt_yes(out, "Allow that?");
  if (is_allowed || what != orchestration::kEnvironmentFile) EZ_TRY(consent->record(is_allowed));
  out << "`ez env " << (is_allowed ? "deny " : "allow ") << printable(what) << "` changes that.\n"
      << std::endl;
  return is_allowed;
}

}  // namespace ez::cli
