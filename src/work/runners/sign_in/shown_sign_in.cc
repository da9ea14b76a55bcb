#include "runners/sign_in/shown_sign_in.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>

#include "runners/sign_in/renewal.h"
#include "sandbox/files.h"

namespace ez::agents {

bool names_refusal(const SignInVendor& vendor, std::string_view said) {
  return std::ranges::any_of(vendor.refusals,
                             [&](std::string_view words) { return said.find(words) != said.npos; });
}

ShownSignIn::~ShownSignIn() {
  if (folder_.valid()) ::unlinkat(folder_.get(), name().c_str(), 0);
}

Status ShownSignIn::show_in(SandboxSpec& spec, const AgentFolders& folders, const Cancellation& cancel) {
  const std::string folder = file_.entry.substr(0, file_.entry.rfind('/'));
  is_apart_ = !folders.own.empty();
  if (passes_link(folders.home, is_apart_ ? folder : file_.entry))
    return Error(Code::EnvironmentFailed, "there is a link on the way to the agent's ~/" + file_.entry);
  if (file_.vendor == nullptr) {
    spec.mounts.push_back({file_.path, "/home/ez/" + file_.entry, true});
    return follow();
  }
  EZ_ASSIGN(shown_, fresh_sign_in(file_, search_path_, cancel));
  EZ_TRY(guard_(sign_in_tokens(file_.vendor, shown_.for_tasks)));
  const auto& variables = file_.vendor->task_variables;
  spec.environment.insert(spec.environment.end(), variables.begin(), variables.end());
  if (is_apart_) EZ_TRY(hand_over(file_.vendor->program, shown_, folders, spec));
  home_ = is_apart_ ? folders.own : folders.home;
  const std::string path = home_ + "/" + folder;
  EZ_TRY(make_folders(path));
  folder_ = UniqueFd(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  return is_apart_ ? Status() : write_file(path + "/" + name(), shown_.for_tasks, 0600);
}

Status ShownSignIn::follow() {
  if (file_.vendor == nullptr) {
    auto present = file_.read();
    if (!present.ok() || present->for_tasks == shown_.for_tasks) return {};
    shown_ = std::move(*present);
    return guard_(sign_in_tokens(nullptr, shown_.for_tasks));
  }
  if (!file_.vendor->renewal.empty()) return {};
  const auto copy = open_beneath(home_, file_.entry);
  const auto text = read_all(copy.ok() ? copy->get() : -1, kMaxSignInFile);
  if (!text.ok()) return {};
  if (is_apart_) ::unlinkat(folder_.get(), name().c_str(), 0);  // it has the token in its memory
  return guard_(sign_in_tokens(file_.vendor, *text));
}

Result<bool> ShownSignIn::recover(std::string_view said, const Cancellation& cancel) {
  if (file_.vendor == nullptr || (!names_refusal(*file_.vendor, said) && !has_expired(shown_))) return false;
  EZ_ASSIGN(const SignInState renewed, renew_sign_in(file_, shown_, search_path_, cancel));
  return renewed.access_token != shown_.access_token;
}

}  // namespace ez::agents
