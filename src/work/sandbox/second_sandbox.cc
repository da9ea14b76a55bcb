#include "sandbox/second_sandbox.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <map>

#include "base/formatted.h"
#include "sandbox/exec_relay/places.h"
#include "sandbox/files.h"

namespace ez::sandbox {
std::string_view exec_relay_program();
}

namespace ez::agents {
namespace {

constexpr std::chrono::seconds kServerEndWait{5};  // a command may have stopped it

Result<UniqueFd> listen_for_commands(const std::string& folder) {
  EZ_TRY(make_folders(folder));
  const UniqueFd opened(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  // The folder's own path may be too long for an address.
  const std::string path = formatted("/proc/self/fd/{}/{}", opened.get(),
                                     std::filesystem::path(exec_relay::kSocket).filename().string());
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  ::unlink(path.c_str());
  UniqueFd listener(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (::bind(listener.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      ::listen(listener.get(), SOMAXCONN) != 0)
    return system_error(Code::IoFailed, Code::DiskFull, "the socket for an agent's commands", errno);
  return listener;
}

std::map<std::string, std::string> final_variables(const SandboxSpec& spec) {
  std::map<std::string, std::string> variables;
  for (const auto& [name, value] : spec.environment) variables[name] = value;
  return variables;
}

}  // namespace

std::vector<std::string> second_sandbox_command(const SandboxSpec& commands, const SandboxSpec& program) {
  std::vector<std::string> words{std::string(exec_relay::kProgram), "serve"};
  const auto theirs = final_variables(commands);
  for (const auto& [name, value] : final_variables(program)) {
    if (const auto found = theirs.find(name); found == theirs.end() || found->second != value)
      words.push_back(name);
  }
  return words;
}

Result<std::unique_ptr<SecondSandbox>> SecondSandbox::start(const Sandbox& sandbox, SandboxSpec commands,
                                                            SandboxSpec& program, const std::string& folder,
                                                            const std::string& mark) {
  std::unique_ptr<SecondSandbox> self(new SecondSandbox());
  EZ_ASSIGN(self->listener_, listen_for_commands(folder));
  for (SandboxSpec* spec : {&commands, &program})
    spec->files.emplace_back(exec_relay::kProgram, sandbox::exec_relay_program());

  program.argv.insert(program.argv.begin(), {std::string(exec_relay::kProgram), "launch", mark});
  program.mounts.push_back({folder, std::string(exec_relay::kOwnFolder), true});
  program.may_trace = true;
  program.place_network = false;
  program.place.network = -1;

  commands.links.emplace_back("/home/ez", exec_relay::kOwnFolder);  // a program may keep links to there
  commands.input = self->listener_.get();
  commands.grace = {};
  self->outcome_ = std::async(std::launch::async, [&sandbox, spec = std::move(commands), raw = self.get()] {
    return sandbox.run(spec, [](std::string_view) {}, &raw->cancel_);
  });
  return self;
}

Status SecondSandbox::check() const {
  if (outcome_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return {};
  const Result<SandboxOutcome>& outcome = outcome_.get();
  if (!outcome.ok()) return outcome.error();
  return outcome->process.stopped.value_or(
      Error(Code::CommandFailed, "a command of the agent has ended the sandbox of its commands"));
}

Status SecondSandbox::end() {
  if (!outcome_.valid()) return {};
  ::shutdown(listener_.get(), SHUT_RDWR);
  if (outcome_.wait_for(kServerEndWait) != std::future_status::ready) cancel_.cancel();
  const Result<SandboxOutcome>& outcome = outcome_.get();
  if (!outcome.ok()) return outcome.error();
  return outcome->process.stopped && !cancel_.cancelled() ? *outcome->process.stopped : Status();
}

}  // namespace ez::agents
