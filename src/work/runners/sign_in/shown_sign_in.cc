#include "runners/sign_in/shown_sign_in.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "runners/sign_in/renewal.h"
#include "sandbox/files.h"

namespace ez::agents {

bool names_refusal(const SignInVendor& vendor, std::string_view said) {
  return std::ranges::any_of(vendor.refusals,
                             [&](std::string_view words) { return said.find(words) != said.npos; });
}

ShownSignIn::~ShownSignIn() {
  ended_.cancel();
  if (folder_.valid()) ::unlinkat(folder_.get(), name().c_str(), 0);
}

Status ShownSignIn::show_in(SandboxSpec& spec, const std::string& home, const Cancellation& cancel) {
  if (passes_link(home, file_.entry))
    return Error(Code::EnvironmentFailed, "there is a link on the way to the agent's ~/" + file_.entry);
  if (file_.vendor == nullptr) {
    spec.mounts.push_back({file_.path, "/home/ez/" + file_.entry, true});
    return follow();
  }
  EZ_ASSIGN(first_, fresh_sign_in(file_, search_path_, cancel));
  take(first_);
  home_ = home;
  EZ_TRY(guard_(sign_in_tokens(file_.vendor, shown_.for_tasks)));
  const auto& variables = file_.vendor->task_variables;
  spec.environment.insert(spec.environment.end(), variables.begin(), variables.end());
  const std::string folder = home + "/" + file_.entry.substr(0, file_.entry.rfind('/'));
  EZ_TRY(make_folders(folder));
  folder_ = UniqueFd(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  return write_copy(shown_.for_tasks);
}

void ShownSignIn::take(SignInState state) {
  // Tokens that are due on arrival would be renewed without end; recover() replaces them.
  if (state.access_token != shown_.access_token && is_renewal_due(state)) tried_ = state.access_token;
  shown_ = std::move(state);
}

Status ShownSignIn::write_copy(const std::string& text) const {
  const std::string aside = name() + ".ez";
  ::unlinkat(folder_.get(), aside.c_str(), 0);
  const UniqueFd copy(::openat(folder_.get(), aside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (copy.valid() && ::write(copy.get(), text.data(), text.size()) == static_cast<ssize_t>(text.size()) &&
      ::renameat(folder_.get(), aside.c_str(), folder_.get(), name().c_str()) == 0)
    return {};
  return system_error(Code::IoFailed, Code::DiskFull, "write of the agent's ~/" + file_.entry, errno);
}

Status ShownSignIn::follow() {
  if (file_.vendor != nullptr && file_.vendor->renewal.empty()) {
    const auto copy = open_beneath(home_, file_.entry);
    const auto text = read_all(copy.ok() ? copy->get() : -1, kMaxSignInFile);
    if (text.ok()) EZ_TRY(guard_(sign_in_tokens(file_.vendor, *text)));
  }
  // While the file is half-written or gone, the task keeps what it has.
  if (auto present = file_.read(); present.ok() && present->for_tasks != shown_.for_tasks) {
    EZ_TRY(guard_(sign_in_tokens(file_.vendor, present->for_tasks)));
    if (file_.vendor == nullptr || write_copy(present->for_tasks).ok()) take(std::move(*present));
  }
  if (!is_renewal_due(shown_) || tried_ == shown_.access_token) return {};
  if (renewal_.valid() && renewal_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return {};
  tried_ = shown_.access_token;
  renewal_ = std::async(std::launch::async, [this, stale = shown_] {
    [[maybe_unused]] const auto renewed = renew_sign_in(file_, stale, search_path_, ended_);
  });
  return {};
}

Result<bool> ShownSignIn::recover(std::string_view said, const Cancellation& cancel) {
  if (file_.vendor == nullptr || (!names_refusal(*file_.vendor, said) && !has_expired(shown_))) return false;
  // The program may have missed a newer copy, so that is tried before another renewal.
  EZ_ASSIGN(const SignInState renewed, renew_sign_in(file_, first_, search_path_, cancel));
  return renewed.access_token != first_.access_token;
}

}  // namespace ez::agents
