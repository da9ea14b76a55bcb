#include "jobs/own_git.h"

#include <unistd.h>

#include <csignal>
#include <cstdlib>

#include "base/ascii.h"
#include "base/shortened.h"
#include "jobs/held_signals.h"
#include "sandbox/process.h"
#include "sandbox/system_program.h"

namespace ez::jobs {
namespace {

constexpr std::size_t kMaxOwnGitBytes = 256 << 20;  // the names of all files
constexpr std::size_t kMaxOwnGitErrorBytes = 2'000;

}  // namespace

Result<std::string> own_git(const std::string& repository, const OwnGitCall& call) {
  const char* path = std::getenv("PATH");
  agents::ProcessSpec spec;
  spec.argv = {agents::find_program("git", path == nullptr ? "/usr/bin" : path)};
  if (spec.argv[0].empty()) {
    EZ_ASSIGN(spec.argv[0], agents::usable_git());
  }
  if (!call.runs_hooks) spec.argv.insert(spec.argv.end(), {"-c", "core.hooksPath=/dev/null"});
  for (const std::string& setting : call.settings) spec.argv.insert(spec.argv.end(), {"-c", setting});
  spec.argv.insert(spec.argv.end(), call.arguments.begin(), call.arguments.end());
  for (char** variable = environ; *variable != nullptr; ++variable) {
    if (call.index.empty() || !std::string_view(*variable).starts_with("GIT_INDEX_FILE="))
      spec.environment.emplace_back(*variable);
  }
  if (!call.index.empty()) spec.environment.push_back("GIT_INDEX_FILE=" + call.index);
  spec.directory = repository;
  spec.input = call.input;
  spec.keeps_terminal = true;
  spec.timeout = kHookPatience;
  spec.max_capture_bytes = kMaxOwnGitBytes;
  const Cancellation* interruption = call.is_interruptible ? &HeldSignals::interruption() : nullptr;
  EZ_ASSIGN(agents::ProcessOutcome ended, agents::run_process(spec, nullptr, interruption));
  // Ctrl-C reaches git too, while ez has postponed its own end until the files are in order.
  if (ended.signal == SIGINT && !call.is_interruptible && !call.runs_hooks) {
    EZ_ASSIGN(ended, agents::run_process(spec));
  }
  if (ended.succeeded() && !ended.cut) return std::move(ended.out);
  const std::string said = shortened(strip(ended.err + ended.out), kMaxOwnGitErrorBytes);
  return Error(Code::GitFailed, "git " + call.arguments[0] + ": " +
                                    (said.empty() ? "exit status " + std::to_string(ended.exit_code) : said));
}

Result<std::string> own_git_line(const std::string& repository, const std::vector<std::string>& arguments) {
  EZ_ASSIGN(const std::string out, own_git(repository, {.arguments = arguments, .runs_hooks = true}));
  return std::string(strip(out));
}

}  // namespace ez::jobs
