#include "sandbox/admission.h"

#include "base/re2_text.h"
#include "languages/checkout.h"
#include "languages/toolchain.h"

namespace ez::agents {
namespace {

struct LendingRule {
  Recipient least;
  bool needs_consent;  // otherwise it is lent unless the person has denied it
};

LendingRule lending_rule(LentKind kind) {
  switch (kind) {
    case LentKind::kTool:
    case LentKind::kInstructions:
    case LentKind::kRegistrySettings:
      return {Recipient::kStranger, false};
    case LentKind::kInternalAddress:
    case LentKind::kPackages:
      return {Recipient::kOwnWork, false};
    case LentKind::kLogin:
    case LentKind::kPlainSetting:
      return {Recipient::kOwnWork, true};
    case LentKind::kBuildOutput:
      return {Recipient::kClosedCheck, false};
    case LentKind::kUnnamedTool:
      return {Recipient::kOwnChange, false};
    case LentKind::kExtra:
      return {Recipient::kOwnChange, true};
    case LentKind::kPrivateSetting:
      break;
  }
  return {Recipient::kClosedCheck, true};
}

bool has_zero_byte(std::string_view text) { return text.find('\0') != std::string_view::npos; }

// Python's bytecode repeats the strings of its source.
std::string searchable_text(const std::filesystem::path& file) {
  std::error_code failed;
  if (std::filesystem::is_symlink(file, failed)) return "";
  std::string head = languages::head_of_file(file);
  if (has_zero_byte(head) && file.extension() != ".pyc") return "";
  return head.size() == std::filesystem::file_size(file, failed) ? head : languages::text_of_file(file);
}

}  // namespace

Admission admit(const Offer& offer, Recipient recipient, const KnownSecrets& secrets) {
  static const RE2 kUserInAddress(R"(://[^\s/"<>]*@)", RE2::Latin1);
  const LendingRule rule = lending_rule(offer.kind);
  if (recipient < rule.least) return {Admitted::kNotForRecipient};
  if (offer.consent == false) return {Admitted::kDenied};
  if (rule.needs_consent && !offer.consent.has_value()) return {Admitted::kUnasked};
  if (secrets.has_variable(offer.variable) && !offer.text.empty())
    return {Admitted::kWithoutSecrets, std::string(kNotLent)};
  std::string text = secrets.replaced_in(offer.text, kNotLent);
  if (offer.kind == LentKind::kRegistrySettings) RE2::GlobalReplace(&text, kUserInAddress, "://");
  const bool is_whole = text == offer.text;
  return {is_whole ? Admitted::kWhole : Admitted::kWithoutSecrets, std::move(text)};
}

Substitutes substitutes_for(const std::vector<std::filesystem::path>& files, LentKind kind,
                            Recipient recipient, const KnownSecrets& secrets) {
  Substitutes out;
  for (const std::filesystem::path& file : files) {
    Admission admitted = admit({kind, searchable_text(file)}, recipient, secrets);
    if (admitted.outcome == Admitted::kWhole) continue;
    const bool is_usable = admitted.is_lent() && !has_zero_byte(admitted.text);
    out[file] = is_usable ? std::optional(std::move(admitted.text)) : std::nullopt;
  }
  return out;
}

}  // namespace ez::agents
