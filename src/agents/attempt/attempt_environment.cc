// An attempt on its prepared environment: which one, its network and services, and a change of it by the
// work.
#include "agents/attempt/attempt.h"
#include "agents/attempt/environments.h"
#include "agents/attempt/services.h"
#include "agents/attempt/shared_network.h"
#include "agents/sandbox/sandbox_network.h"
#include "agents/secrets/attempt_secrets.h"
#include "agents/secrets/tree_secrets.h"
#include "environments/key.h"

namespace ez::agents {
namespace {

constexpr std::string_view kSetupFailed = "EZ_SETUP_FAILED";

}  // namespace

Result<std::optional<WorkspaceGround>> Attempt::ground_for(WorkspaceRequest& request) {
  EnvironmentNeed need;
  need.certain = final_tree_;
  auto ground = ground_for(request, need);
  tree_breaks_setup_ = need.tree_breaks_setup;
  if (ground.ok() || !tree_breaks_setup_ || item_.kind != protocol::WorkKind::kMerge) return ground;
  return Error(Code::VerifyFailed, "the check cannot run on this tree: " + ground.error().message());
}

bool Attempt::environment_is_certain() const { return !plan_ || plan_->fit == EnvironmentFit::kHolds; }

Result<std::optional<WorkspaceGround>> Attempt::ground_for(WorkspaceRequest& request, EnvironmentNeed& need) {
  plan_.reset();
  if (ports_.environments == nullptr) return std::optional<WorkspaceGround>();
  need.secrets = ports_.secrets != nullptr ? ports_.secrets->source() : ports_.secret_source;
  EZ_ASSIGN(std::optional<Environments::Prepared> prepared,
            ports_.environments->of(item_, request, log_, cancel_, &need));
  std::erase_if(variables_, [](const auto& variable) { return variable.first == kSetupFailed; });
  if (!need.failure.empty()) variables_.emplace_back(kSetupFailed, "1");
  if (!prepared) return std::optional<WorkspaceGround>();
  plan_ = std::make_shared<const EnvironmentPlan>(std::move(prepared->plan));
  return std::optional(std::move(prepared->ground));
}

Status Attempt::move_in() {
  EZ_TRY(write_inputs());
  choose_tools();
  if (!item_.sandbox.hosts.empty() || (plan_ && !plan_->wish.services.empty())) {
    EZ_ASSIGN(SharedNetwork network,
              SharedNetwork::open(sandbox_spec().place, item_.sandbox.hosts, "sandbox.network", log_));
    network_ = std::make_unique<SharedNetwork>(std::move(network));
  }
  if (!plan_) return {};
  if (workspace_->cloning() != environments::Cloning::kOverlay)
    log_.note("prepared files are here by " + std::string(to_text(workspace_->cloning())) +
              "; `ez doctor` says why");
  key_stamps_ = key_stamps();
  EZ_TRY(start_services());
  return plan_->start.empty() ? Status()
                              : run_script(plan_->start, Code::EnvironmentFailed, "postStartCommand failed");
}

Status Attempt::start_services() {
  using std::chrono::milliseconds;
  const std::vector<orchestration::Service>& wanted = plan_->wish.services;
  if (wanted.empty()) return {};
  if (item_.sandbox.network && (item_.sandbox.shared_ports || !SandboxNetwork::why_not().empty())) {
    log_.note(
        "no services are started: this task has the machine's own ports. With a list as its "
        "`sandbox.network` it reaches them");
    return {};
  }
  const auto began = std::chrono::steady_clock::now();
  const auto make_spec = [this] {
    SandboxSpec spec = sandbox_spec();
    spec.limits.network = false;
    return spec;
  };
  services_ = std::make_unique<Services>(ports_.sandbox, make_spec, milliseconds(0), ports_.secrets);
  EZ_TRY(services_->start(wanted, cancel_));
  std::string names;
  for (const orchestration::Service& service : wanted) names += (names.empty() ? "" : ", ") + service.name;
  const auto took = std::chrono::duration_cast<milliseconds>(std::chrono::steady_clock::now() - began);
  log_.note("ready after " + std::to_string(took.count()) + " ms: " + names);
  return {};
}

void Attempt::end_services() {
  services_.reset();
  network_.reset();
}

std::string Attempt::key_stamps() const {
  std::string stamps;
  for (const std::string& path : plan_->files)
    stamps += environments::file_stamp(workspace_->tree() + "/" + path) + "\n";
  return stamps;
}

bool Attempt::may_need_new_environment() const {
  if (plan_->fit == EnvironmentFit::kStale || key_stamps() != key_stamps_) return true;
  const std::string& folder = workspace_->ground()->folder();
  const std::optional<SetupInputs> inputs = SetupInputs::load(folder);
  return !inputs || inputs->may_be_stale(workspace_->tree(), folder + "/tree", ez_dir() + "/input.json");
}

Status Attempt::check_in_new_environment(const Status& first, std::string& text) {
  if ((!first.ok() && first.error().code() != Code::VerifyFailed) || !plan_ ||
      workspace_->request().mode != WorkspaceMode::kWrite || !may_need_new_environment())
    return first;
  const bool stops_services = ports_.secrets != nullptr && services_ != nullptr;
  if (stops_services) services_.reset();  // nobody may be alive in the tree while secrets are cut out
  EZ_TRY(keep_secrets_out(*this));
  EZ_ASSIGN(const Commit work, ports_.workspaces.snapshot(*workspace_));
  Attempt inner(ports_, item_, log_, cancel_, began_);
  for (const std::string name : {"/out", "/artifacts"}) inner.show({ez_dir() + name, "/ez" + name, true});
  EnvironmentNeed need;
  need.preferred = workspace_->ground()->key();
  const auto look = [&]() -> Status {
    if (!work.in_modules.empty()) return first;  // refused when it is committed
    WorkspaceRequest request = request_of(work.id.empty() ? workspace_->start() : work.id);
    EZ_ASSIGN(std::optional<WorkspaceGround> ground, inner.ground_for(request, need));
    if (ground ? ground->key() == need.preferred : !first.ok()) return first;
    log_.note("the work has changed what is to be installed; the check once more, with that");
    EZ_ASSIGN(inner.workspace_, ports_.workspaces.create(request, std::move(ground)));
    text.clear();
    Status ran = inner.move_in();
    if (ran.ok()) ran = inner.run_script(item_.verify, Code::VerifyFailed, "the check failed", &text);
    inner.end_services();
    if (inner.result_.exit_code) result_.exit_code = inner.result_.exit_code;
    EZ_TRY(ports_.workspaces.remove(std::move(*inner.workspace_)));
    return ran;
  };
  Status checked = look();
  if (checked.ok()) {
    if (!first.ok()) result_.exit_code = 0;
    return checked;
  }
  if (!need.failure.empty()) text += "\nThe check ran without an environment for this work: " + need.failure;
  const Code code = checked.error().code();
  if (code == Code::EnvironmentFailed || code == Code::RequestInvalid) {  // for the author to mend
    text = checked.error().message();
    checked = Error(Code::VerifyFailed, "the check failed, and what the work asks for cannot be installed");
  }
  if (stops_services && !item_.prompt.empty()) EZ_TRY(start_services());  // an agent may go on
  return checked;
}

}  // namespace ez::agents
