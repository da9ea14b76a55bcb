#include "workplace/environment/setup_scripts.h"

#include <algorithm>

#include "base/plain_output.h"
#include "languages/text.h"
#include "sandbox/files.h"
#include "sandbox/sandbox_image.h"
#include "workplace/environment/example_files.h"
#include "workplace/environment/project_limits.h"
#include "workplace/environment/services.h"
#include "workplace/environment/shared_network.h"
#include "workplace/job/secret_forms.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kServiceEnd{60'000};
constexpr std::size_t kMaxSetupText = 1'300;  // of what a failed setup printed, its end

// Install scripts set up hooks: they call `git config` and write into the hooks folder. They get a scratch
// folder for both, in which the read-only parts of the repository are mounted.
Status give_scratch_git(const std::string& scratch, SandboxSpec& spec) {
  const auto config =
      std::ranges::find_if(spec.files, [](const auto& file) { return file.first == "/git/config"; });
  if (config == spec.files.end()) return {};
  if (scratch.empty()) return Error(Code::IoFailed, "no temporary folder for the setup");
  EZ_TRY(write_file(scratch + "/config", replace_all(config->second, "\thooksPath = /dev/null\n", "")));
  EZ_TRY(make_folders(scratch + "/hooks"));
  spec.files.erase(config);
  spec.mounts.insert(spec.mounts.begin(), {scratch, "/git", true});
  spec.measured.push_back(scratch);
  return {};
}

Status run_setup(const SetupScripts& setup, SandboxSpec spec, const std::string& script,
                 const AttemptSecrets* secrets = nullptr) {
  const Sandbox& sandbox = setup.sandbox;
  const Cancellation& cancel = setup.cancel;
  const TemporaryFolder scratch("setup-git");
  EZ_TRY(give_scratch_git(scratch.path(), spec));
  if (secrets != nullptr) secrets->show_in(spec);
  spec.argv = {shell_of(spec.image), "-e", "/ez/setup.sh"};
  spec.files.emplace_back("/ez/setup.sh", script + "\n");
  spec.core_wait = CoreWait::kFirst;
  std::string tail;
  const auto sink = [&](std::string_view bytes) {
    setup.log.append(bytes);
    setup.trouble.note_output(bytes);
    tail.append(bytes);
    if (tail.size() > 2 * kMaxSetupText) tail.erase(0, tail.size() - kMaxSetupText);
  };
  EZ_ASSIGN(const SandboxOutcome ran, secrets != nullptr ? secrets->run(sandbox, spec, sink, cancel)
                                                         : sandbox.run(spec, sink, &cancel));
  const std::optional<Error>& stopped = ran.process.stopped;
  if (stopped && stopped->code() == Code::TaskCancelled) return *stopped;
  if (ran.process.succeeded()) return {};
  tail = plain_output(tail);
  if (secrets != nullptr) tail = secrets->masked(tail);
  if (tail.size() > kMaxSetupText) tail.erase(0, tail.size() - kMaxSetupText);
  const std::string how = stopped ? stopped->message() + limit_advice(stopped->code(), spec.limits)
                                  : "it ended with status " + std::to_string(ran.process.exit_code);
  return Error(Code::EnvironmentFailed, "the setup failed: " + how + "\n" + tail);
}

// Those that run during the setup, since an install script may need them. A failure does not count yet: the
// setup may install the server. None where a secret could get into their files, or the setup handles a
// server.
std::vector<orchestration::Service> services_of_setup(const orchestration::Environment& wish) {
  if (wish.services.empty() || wish.setup.empty() || !wish.secrets.empty() ||
      languages::has_match(wish.setup, R"(initdb|pg_ctl|redis-server|(~|HOME\W*)/(postgres|redis))"))
    return {};
  std::vector<orchestration::Service> early = wish.services;
  std::erase_if(early, [](const auto& service) { return !service.run.empty() || !service.ready.empty(); });
  for (orchestration::Service& service : early) service.is_optional = true;
  return early;
}

}  // namespace

std::string first_lines(std::string_view text) {
  std::string out;
  while (!text.empty() && out.size() < 200) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    if (end > 0) out += (out.empty() ? "" : "; ") + std::string(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out.substr(0, 200);
}

Status SetupScripts::run(SetupWatch& watch, const SetupSecrets& secrets,
                         const std::vector<std::string>& written, Workspace& place) {
  const auto network_to = [&](const std::vector<std::string>& hosts) {
    environments::EgressRules rules{hosts, "environment.network", {}};
    rules.on_connect = on_connect;
    rules.registries = plan.registries.proxy;
    rules.reads_ecosystems_only = secrets.get() == nullptr;  // a secret may be the login for one
    return SharedNetwork::open(make_spec().place, std::move(rules), log,
                               [this](const std::string& line) { trouble.note_network(line); });
  };
  for (const orchestration::Service& service : plan.wish.services) {
    const std::string script = install_script_of(service);
    if (script.empty()) continue;
    EZ_ASSIGN(const SharedNetwork registry, network_to({"pypi"}));  // which the project's setup may lack
    SandboxSpec spec = make_spec();
    spec.directory = "/tmp";  // Python would load modules of the project
    registry.join(spec);
    EZ_TRY(run_setup(*this, std::move(spec), script));
  }
  std::optional<SharedNetwork> network;
  if (!plan.wish.network.empty() || !plan.wish.services.empty()) {
    EZ_ASSIGN(network, network_to(plan.wish.network));
  }
  AbsentServices absent;
  const auto in_place = [&] {
    SandboxSpec spec = make_spec();
    if (network) network->join(spec);
    show_services(plan.wish, absent, spec);
    return spec;
  };
  const auto run_one = [&](const std::string& script) {
    if (script.empty()) return Status();
    SandboxSpec spec = in_place();
    spec.as_root = plan.wish.setup_as_root;
    return run_setup(*this, std::move(spec), script, secrets.get());
  };
  Services services(sandbox, in_place, kServiceEnd);
  AbsentServices failed;
  EZ_TRY(services.start(services_of_setup(plan.wish), cancel, failed));
  for (const AbsentService& one : failed) {
    log.note("before the setup, " + one.reason);
    if (std::ranges::find(plan.wish.services, one.service.name, &orchestration::Service::name)->is_optional)
      absent.push_back(one);
  }
  EZ_ASSIGN(const ExampleFiles files, reserve_examples(item, place, plan.wish.files, log));
  const std::string remove_files = remove_examples_script(files, absent);  // each workspace copies its own
  EZ_TRY(run_one(copy_examples_script(files, absent)));
  EZ_TRY(run_one(renews ? plan.renewal : plan.wish.setup));
  services.stop();
  watch.set_paused(true);
  EZ_TRY(run_one(plan.build));
  EZ_TRY(run_one(plan.wish.warm));
  EZ_TRY(secrets.cut_from(written, log));
  watch.set_paused(false);
  absent.clear();
  EZ_TRY(services.start(plan.wish.services, cancel, absent));
  lacks_service = !absent.empty();
  for (const orchestration::Service& service : plan.wish.services) {
    if (service.setup.empty()) continue;
    log.note("setup of the service " + service.name + ": " + first_lines(service.setup));
    Status filled = run_setup(*this, in_place(), service.setup);
    if (filled.ok()) continue;
    if (!service.is_optional || filled.error().code() != Code::EnvironmentFailed) return filled;
    log.note("the setup of the optional service " + service.name + " failed");
  }
  services.stop();
  return remove_files.empty() ? Status() : run_setup(*this, in_place(), remove_files);
}

}  // namespace ez::agents
