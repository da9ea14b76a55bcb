#include "runners/programs/attempt_sign_in.h"

#include <algorithm>
#include <cstdlib>

#include "base/clock.h"
#include "git/workspace/secret_mark.h"
#include "orchestration/agent_types/agent_types_cli.h"
#include "runners/programs/separate_commands.h"
#include "sandbox/files.h"
#include "workplace/job/secret_forms.h"

namespace ez::agents {
namespace {

constexpr std::int64_t kSignInWaitStepMs = 30'000;  // longer with each try: ten hours in all
constexpr std::int64_t kLongestSignInWaitMs = 1'800'000;
constexpr int kMaxIdleRenewals = 3;  // in a row, with no work between them

}  // namespace

Result<AgentSignIn> AttemptSignIn::find() const {
  const char* variable = std::getenv("HOME");  // NOLINT(concurrency-mt-unsafe): nobody sets it
  const std::string home = variable == nullptr ? "" : variable;
  auto found = find_agent_sign_in(type_, home);
  const SignInVendor* vendor = sign_in_vendor_of(type_);
  if (found.ok() || vendor == nullptr) return found;
  // It may be half-written just now, which ShownSignIn waits for.
  return AgentSignIn{{SignInFile::at(std::string(vendor->entry), home)}, {}};
}

Status AttemptSignIn::show_in(SandboxSpec& spec) {
  if (type_.cli.sign_in.empty()) return {};
  const auto found = find();
  if (!found.ok()) return put_off(found.error());
  folders_ = {place_.workspace().home(), place_.workspace().tree(),
              orchestration::runs_apart(type_) ? program_folder(place_) : ""};
  for (const auto& [name, value] : found->variables) {
    EZ_TRY(guard({value}));
    if (!folders_.own.empty() && name == sign_in_vendor_of(type_)->token_variable) {
      EZ_TRY(hand_over(sign_in_vendor_of(type_)->program, {"", value}, folders_, spec));
    } else {
      spec.environment.emplace_back(name, value);
    }
  }
  const std::string path = renewal_search_path(type_, place_.job().host.sandbox.read_only());
  for (const SignInFile& file : found->files) {
    shown_.emplace_back(file, path, [this](const auto& tokens) { return guard(tokens); });
    const Status shown = shown_.back().show_in(spec, folders_, place_.cancel());
    if (!shown.ok()) return put_off(shown.error());
  }
  return {};
}

void AttemptSignIn::withdraw() {
  if (!folders_.own.empty()) withdraw_sign_in(std::exchange(folders_, {}));
}

Status AttemptSignIn::follow() {
  for (ShownSignIn& one : shown_) EZ_TRY(one.follow());
  return {};
}

Result<bool> AttemptSignIn::end_life(const Status& lived, bool has_worked) {
  withdraw();
  std::list<ShownSignIn> shown;
  shown.swap(shown_);
  if (has_worked) idle_renewals_ = 0;
  const SignInVendor* vendor = sign_in_vendor_of(type_);
  if (lived.ok() || vendor == nullptr) return false;
  const Error& error = lived.error();
  if (error.code() != Code::AgentFailed && error.code() != Code::CommandFailed) return false;
  if (shown.empty() && !vendor->token_variable.empty() && names_refusal(*vendor, error.message())) {
    response_.final = true;
    return Error(Code::SignInMissing, "the token in " + std::string(vendor->token_variable) +
                                          " was refused. Get a new one with `" +
                                          std::string(vendor->new_token) + "`, and restart the worker");
  }
  for (ShownSignIn& one : shown) {
    const Result<bool> renewed = one.recover(error.message(), place_.cancel());
    if (!renewed.ok()) return put_off(renewed.error());
    if (!*renewed) continue;
    if (++idle_renewals_ <= kMaxIdleRenewals) return true;
    return put_off(one.file().unusable("the vendor refuses each renewed token"));
  }
  return false;
}

Status AttemptSignIn::guard(const std::vector<std::string>& tokens) {
  EZ_TRY(place_.job().secrets.add_guarded(tokens, place_.log()));
  const std::size_t before = guarded_.size();
  for (const std::string& token : tokens) {
    if (token.size() >= kMinMaskedBytes && token.find('\n') == std::string::npos &&
        guarded_.find(token + "\n") == std::string::npos)
      guarded_ += token + "\n";
  }
  return guarded_.size() == before ? Status() : write_file(token_list(place_.workspace()), guarded_, 0600);
}

Error AttemptSignIn::put_off(const Error& error) {
  if (error.code() != Code::SignInMissing) return error;
  // A person can sign in meanwhile, but the worker's variables do not change.
  if (std::ranges::all_of(type_.cli.sign_in, [](const std::string& entry) { return entry[0] == '$'; })) {
    response_.final = true;
    return error;
  }
  response_.put_off_until_ms =
      system_clock().now_ms() +
      std::min(kLongestSignInWaitMs, kSignInWaitStepMs * static_cast<std::int64_t>(place_.item().attempt));
  return error;
}

}  // namespace ez::agents
