#include "runners/sign_in/renewal.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <mutex>

#include "base/ascii.h"
#include "base/clock.h"
#include "base/shortened.h"
#include "personal/setup.h"
#include "sandbox/files.h"
#include "workplace/job/secret_mask.h"

namespace ez::agents {
namespace {

using RenewalClock = std::chrono::steady_clock;

constexpr std::int64_t kRenewalLeadMs = 240'000;  // the programs renew in the last five minutes
constexpr std::chrono::milliseconds kRenewalPoll{25};
constexpr std::chrono::milliseconds kHalfWrittenWait{500};
constexpr std::chrono::seconds kRivalRenewalWait{2};
constexpr std::chrono::seconds kRenewalLockWait{200};
constexpr std::chrono::seconds kFailedRenewalPause{20};

// `timeout` holds the lock (3) and has a process group of its own, so it stays when the shell is ended. The
// output goes to a file (4), since a write to the pipe of a dead worker would end the program.
constexpr const char* kRenewalScript =
    R"(timeout -k 5 90 /bin/sh -c 'exec "$@" 3>&- 4>&-' sh "$@" >&4 2>&4; exit $?)";

// So that tasks which waited for a renewal that failed do not each try again.
class LastFailedRenewal {
 public:
  void set(const std::string& key, const Error& error) {
    const std::lock_guard lock(mutex_);
    key_ = key;
    error_ = error;
    until_ = RenewalClock::now() + kFailedRenewalPause;
  }
  [[nodiscard]] Status check(const std::string& key) {
    const std::lock_guard lock(mutex_);
    return key == key_ && RenewalClock::now() < until_ ? error_ : Status();
  }

 private:
  std::mutex mutex_;
  std::string key_;
  Status error_;
  RenewalClock::time_point until_;
};

Error renewal_cancelled() { return Error(Code::TaskCancelled, "cancelled while its sign-in was renewed"); }

// Reads until the file is whole and has another token than `stale` (may be null), or the time is over.
Result<SignInState> await_sign_in(const SignInFile& file, const SignInState* stale,
                                  std::chrono::milliseconds patience, const Cancellation& cancel) {
  const auto until = RenewalClock::now() + patience;
  while (true) {
    auto state = file.read();
    if (state.ok() && (stale == nullptr || state->access_token != stale->access_token)) return state;
    if (RenewalClock::now() >= until) return state;
    if (cancel.wait_for(kRenewalPoll)) return renewal_cancelled();
  }
}

Result<UniqueFd> lock_renewals(const SignInFile& file, const Cancellation& cancel) {
  UniqueFd folder(::open(file.folder().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  const auto until = RenewalClock::now() + kRenewalLockWait;
  while (::flock(folder.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK || RenewalClock::now() > until)
      return file.unusable(file.folder() + " cannot be locked for a renewal");
    if (cancel.wait_for(kRenewalPoll)) return renewal_cancelled();
  }
  return folder;
}

// That of this process, without what the program would prefer to its sign-in.
std::vector<std::string> renewal_environment(const SignInFile& file, const std::string& search_path) {
  std::vector<std::string> all{"PATH=" + search_path + ":/usr/bin:/bin", "DISABLE_AUTOUPDATER=1",
                               "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC=1", "CLAUDE_CODE_MAX_RETRIES=2"};
  // The program loads no settings, since a key in them would pay for the call and renew nothing.
  const personal::Setup setup = personal::read_setup(file.vendor->program);
  for (const auto& [name, value] : setup.sign_in.network) all.push_back(name + "=" + value);
  if (setup.program == personal::Program::kClaude && !setup.sign_in.base_url.empty())
    all.push_back("ANTHROPIC_BASE_URL=" + setup.sign_in.base_url);
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::string name(text.substr(0, text.find('=')));
    const auto sets_it = [&](const std::string& one) { return one.starts_with(name + "="); };
    // Such an address is that of a key, and must not get the sign-in's token.
    if (setup.excludes_sign_in && (name.starts_with("ANTHROPIC_") || name.starts_with("CLAUDE_CODE_USE_")))
      continue;
    if (name.ends_with("_API_KEY") || name.ends_with("_TOKEN") || name.starts_with("EZ_") ||
        name == "CLAUDECODE" || text == name + "=" || std::ranges::any_of(all, sets_it))
      continue;
    all.push_back(name == personal::folder_variable(setup.program) ? name + "=" + file.folder()
                                                                   : std::string(text));
  }
  return all;
}

// An error's message says why the program got no answer from its model.
Status run_renewal(const SignInFile& file, const std::string& search_path, int lock,
                   const Cancellation& cancel) {
  const std::string name = personal::name_of(file.vendor->program);
  const std::string program = find_program(name, search_path);
  if (program.empty()) return Error(Code::SignInMissing, name + " is not on the worker's PATH");
  // The program would use up the refresh token and lose the new one.
  if (::access(file.path.c_str(), W_OK) != 0 || ::access(file.folder().c_str(), W_OK) != 0)
    return Error(Code::SignInMissing, file.path + " cannot be written");
  EZ_ASSIGN(const SignInState whole, (SignInFile{file.entry, file.path, nullptr}.read()));
  EZ_ASSIGN(const UniqueFd output, memory_file("renewal", ""));
  ProcessSpec spec;
  spec.argv = {"/bin/sh", "-c", kRenewalScript, "sh", program};
  spec.argv.insert(spec.argv.end(), file.vendor->renewal.begin(), file.vendor->renewal.end());
  spec.environment = renewal_environment(file, search_path);
  spec.directory = file.folder();
  spec.descriptors = {{lock, 3}, {output.get(), 4}};
  spec.outlives_us = true;
  EZ_ASSIGN(const ProcessOutcome ran, run_process(spec, nullptr, &cancel));
  if (ran.succeeded()) return {};
  ::lseek(output.get(), 0, SEEK_SET);
  const auto printed = read_all(output.get(), kMaxSignInFile);
  const std::string said =
      printed.ok() ? SecretMask(sign_in_tokens(file.vendor, whole.for_tasks)).text(strip(*printed)) : "";
  return Error(Code::SignInMissing, said.empty()
                                        ? name + " ended with status " + std::to_string(ran.exit_code)
                                        : shortened(said.substr(said.rfind('\n') + 1), 300));
}

}  // namespace

bool is_renewal_due(const SignInState& state) {
  return state.expires_ms > 0 && state.expires_ms <= system_clock().now_ms() + kRenewalLeadMs;
}

bool has_expired(const SignInState& state) {
  return state.expires_ms > 0 && state.expires_ms <= system_clock().now_ms();
}

Result<SignInState> renew_sign_in(const SignInFile& file, const SignInState& stale,
                                  const std::string& search_path, const Cancellation& cancel) {
  static LastFailedRenewal last_failed;
  EZ_ASSIGN(const UniqueFd lock, lock_renewals(file, cancel));
  EZ_ASSIGN(SignInState present, await_sign_in(file, nullptr, kHalfWrittenWait, cancel));
  if (present.access_token != stale.access_token && !has_expired(present)) return present;
  if (file.vendor->renewal.empty()) return file.unusable("the sign-in has expired");
  const std::string key = file.path + "\n" + present.access_token;
  EZ_TRY(last_failed.check(key));
  const Status answered = run_renewal(file, search_path, lock.get(), cancel);
  if (cancel.cancelled()) return renewal_cancelled();
  if (answered.ok()) return await_sign_in(file, nullptr, kHalfWrittenWait, cancel);
  // Codex holds no lock while it renews: the one in the person's terminal may have been first.
  auto after = await_sign_in(file, &present, kRivalRenewalWait, cancel);
  if (cancel.cancelled()) return renewal_cancelled();
  if (after.ok() && after->access_token != present.access_token) return after;
  const Error failed =
      file.unusable("the sign-in has expired and could not be renewed (" + answered.error().message() + ")");
  last_failed.set(key, failed);
  return failed;
}

Result<SignInState> fresh_sign_in(const SignInFile& file, const std::string& search_path,
                                  const Cancellation& cancel) {
  EZ_ASSIGN(SignInState state, await_sign_in(file, nullptr, kHalfWrittenWait, cancel));
  if (!is_renewal_due(state)) return state;
  auto renewed = renew_sign_in(file, state, search_path, cancel);
  if (!renewed.ok() && !has_expired(state)) return state;
  return renewed;
}

}  // namespace ez::agents
