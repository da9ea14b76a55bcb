#include "runners/conversation/equipment.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "base/value_members.h"
#include "checks/plan/step_plan.h"
#include "checks/run/skeleton_check.h"
#include "expression/expression.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/file/scenarios.h"
#include "runners/conversation/check_on_demand.h"
#include "runners/conversation/layout.h"
#include "runners/conversation/project_context.h"
#include "sandbox/files.h"
#include "sandbox/sandbox_image.h"
#include "workplace/agent_network.h"
#include "workplace/environment/described.h"
#include "workplace/environment/environment_plan.h"
#include "workplace/job/task_kinds.h"
#include "workplace/product/product_use.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxListedPathBytes = 32 * 1024 * 1024;
constexpr std::size_t kMaxBrowserProbeBytes = 1'000;

constexpr std::string_view kCheckCommandStart = R"sh(cd /workspace || exit
[ ! -e /ez/migrate.sh ] || bash /ez/migrate.sh
)sh";

// The list of tests that passed would fill the agent's context.
constexpr std::string_view kCheckInPlaceStart = R"sh(status=0 failures=
quietly() {
  log=$(mktemp /tmp/check.XXXXXX) || return
  "$@" > "$log" 2>&1 || { failed=$?; cat "$log"; rm "$log"; return $failed; }
  tail -n 10 "$log"
  if [ "$(wc -l < "$log")" -gt 10 ]; then echo "Passed. All output is in $log"; fi
}
)sh";

constexpr const char* kBrowserCommand = R"sh(case ${1-} in -h | --help)
  echo 'usage: /ez/browser PATH [STEPS]'
  echo 'Starts the product, opens PATH, and runs STEPS: Playwright code that can use `page` and `url`.'
  echo 'Prints the page and its errors, and saves a screenshot.'
  exit ;;
esac
exec ez-accept --look "$@"
)sh";

void describe_repository(Workplace& place, Equipment& out) {
  const Workspace& workspace = place.workspace();
  if (workspace.git() == nullptr) return;
  GitCall list = workspace.git_call({"ls-files", "-z"});
  list.max_output_bytes = kMaxListedPathBytes;
  const auto listed = workspace.git()->text(list);
  if (!listed.ok()) return;
  const auto paths = split_ended<std::string_view>(*listed, '\0');
  if (!out.design.empty()) out.layout = whole_file_list(paths);
  if (out.layout.empty()) out.layout = repository_layout(paths);
  out.layout += machine_context(place, paths);
  QuotedFiles files = files_context(place, out.design, paths);
  (out.design.empty() ? out.layout : out.design) += files.shared;
  out.files = std::move(files.own);
}

std::vector<AgentCheck> checks_for_agent(const Workplace& place) {
  const protocol::WorkItem& item = place.item();
  std::vector<AgentCheck> all;
  const auto add = [&](const char* title, const char* file, std::string_view script) {
    if (!script.empty() && script != orchestration::kNoOwnCheck &&
        std::ranges::count(all, script, &AgentCheck::script) == 0)
      all.push_back({title, std::string("/ez/checks/") + file, std::string(script)});
  };
  if (const std::string_view command = list_command_of(item); !command.empty()) {
    all.push_back({.title = "whether your items are still listed",
                   .path = "/ez/checks/items.sh",
                   .script = std::string(command),
                   .lists_items = true});
    if (is_batch_of_items(item)) return all;
  }
  add(kOwnCheckTitle, "task.sh", checks::without_skeleton_check(item.verify));
  if (!all.empty()) all.back().is_own = all.back().title == kOwnCheckTitle;
  if (item.checks.bool_or("gated", false) && item.workspace.mode == "write") {
    add(!item.goal ? "the check of every merge" : "the requirements that hold already", "merge.sh",
        item.conversation.string_or("gate", ""));
  }
  if (const auto& tests = item.goal->tests) {
    std::string command = tests->command;
    if (command.empty()) command = tests_of_tree(item, project::folder_tree(place.workspace().tree()));
    const bool in_gate = tests->in_gate;
    add(in_gate ? "among those, the project's tests" : "the project's tests, where only new failures count",
        "tests.sh", command);
    if (in_gate && !all.empty() && all.back().path.ends_with("tests.sh")) all.back().is_in_other = true;
  }
  return all;
}

Result<std::vector<checks::ProjectStep>> steps_for_agent(const Workplace& place) {
  if (place.item().workspace.mode != "write" || place.workspace().git() == nullptr ||
      is_batch_of_items(place.item()))
    return std::vector<checks::ProjectStep>();
  EZ_ASSIGN(checks::StepPlan plan, checks::plan_steps(place.item(), *place.workspace().git()));
  std::erase_if(plan.steps, [](const checks::ProjectStep& step) { return step.checks_lock; });
  return std::move(plan.steps);
}

// Several agents may work in one place, one after the other.
void show_ez_path(Workplace& place, const std::string& name) {
  if (std::ranges::count(place.sandbox_spec().mounts, "/ez/" + name, &SandboxMount::target) == 0)
    place.show({place.ez_dir() + "/" + name, "/ez/" + name, false});
}

Status add_ez_command(Workplace& place, const std::string& name, const std::string& script) {
  EZ_TRY(write_file(place.ez_dir() + "/" + name, "#!/bin/sh\n" + script, 0755));
  show_ez_path(place, name);
  return {};
}

// The login shell of an agent may have another search path than the checks.
std::string path_assignment(const SandboxSpec& spec) {
  std::string line = "export PATH=";
  append_shell_word(line, search_path_of(spec));
  return line + "\n";
}

// A check without protection runs in the agent's place in the end too, and may need its ignored files. A
// recording holds what the check printed there. Only the worker can read a list of items.
bool is_checked_cleanly(const Workplace& place) {
  const protocol::WorkItem& item = place.item();
  if (!list_command_of(item).empty()) return true;
  return item.workspace.mode == "write" && place.workspace().git() != nullptr && !item.checks.is_null() &&
         !item.conversation.bool_or("recorded", false);
}

std::string check_in_place_script(const Workplace& place, const std::vector<AgentCheck>& checks,
                                  bool has_product) {
  std::string shell = shell_of(place.sandbox_spec().image);
  shell += shell == "/bin/bash" ? " -eo pipefail " : " -e ";
  std::string script(kCheckInPlaceStart);
  for (const AgentCheck& check : checks) {
    if (check.is_in_other) continue;
    const ProductUse use = product_use_of(check.script);
    // A product's whole suite is slow, and would repeat the failures of the task's own tests.
    if (&check != checks.data() && place.item().conversation.find("design") != nullptr)
      script += "case $failures in *\"" + checks[0].title + "\"*) echo \"Not run yet: " + check.title +
                "\" ;; *) false ;; esac || ";
    script += "quietly ";
    if (has_product && use.address && !use.live) script += "/ez/acceptance/with-product ";
    script += shell + check.path + " < /dev/null || { status=$?; failures=\"${failures:+$failures, }" +
              check.title + "\"; }\n";
  }
  script += "[ -z \"$failures\" ] || printf 'FAILED: %s\\n' \"$failures\"\n";
  return script + "exit $status\n";
}

Status add_check_command(Workplace& place, const Equipment& equipment, bool has_product) {
  EZ_TRY(make_folders(place.ez_dir() + "/checks"));
  show_ez_path(place, "checks");
  for (const AgentCheck& check : equipment.checks)
    EZ_TRY(write_file(place.workspace().root() + check.path, check.script + "\n"));
  const std::string script = equipment.checks_cleanly
                                 ? std::string(kAskForCheckScript)
                                 : check_in_place_script(place, equipment.checks, has_product);
  return add_ez_command(place, "check",
                        path_assignment(place.sandbox_spec()).append(kCheckCommandStart) + script);
}

// A task may be the one that writes the product.
bool involves_product(const Workplace& place, const std::vector<AgentCheck>& checks) {
  const protocol::WorkItem& item = place.item();
  if (item.sandbox.network || item.workspace.mode != "write") return false;
  const auto uses_it = [](const AgentCheck& check) {
    const ProductUse use = product_use_of(check.script);
    return use.address || use.acceptance;
  };
  if (std::ranges::any_of(checks, uses_it) || !orchestration::check_rules_of(item.checks).scenarios.empty())
    return true;
  const auto found = find_product(item, place.workspace().tree());
  return found.ok() && found->has_value();
}

bool can_start_browser(Workplace& place) {
  SandboxSpec spec = place.sandbox_spec();
  spec.argv = {"/ez/acceptance/ez-accept", "--probe", "browser"};
  std::string said;
  const auto ran = place.run_command(std::move(spec), std::chrono::minutes(1), [&](std::string_view bytes) {
    said += bytes.substr(0, kMaxBrowserProbeBytes - said.size());
  });
  if (ran.ok() && ran->process.succeeded()) return true;
  place.log().note("the agent gets no browser; it " + std::string(strip(said)));
  return false;
}

}  // namespace

Result<Equipment> equip_agent(Workplace& place) {
  // A recording cannot repeat what depends on the machine, or on the order of merges.
  const bool is_recorded = place.item().conversation.bool_or("recorded", false);
  Equipment out;
  const EnvironmentPlan* plan = place.plan();
  const bool has_packages =
      plan != nullptr && (plan->image || !plan->wish.setup.empty() || !plan->borrowed.folders.empty() ||
                          !plan->finished.folders.empty());
  out.is_prepared = has_packages && place.workspace().ground() != nullptr && !place.item().goal->skeleton;
  out.design = design_context(place);
  if (!is_recorded) describe_repository(place, out);
  if (place.agent_network() != nullptr) out.hosts = place.agent_network()->hosts();
  if (!is_recorded && place.plan() != nullptr && place.absent_services().empty())
    out.services = usage_of_services(place.plan()->wish.services);
  out.checks = checks_for_agent(place);
  bool has_product = involves_product(place, out.checks);
  if (const Status offered = has_product ? place.offer_product() : Status(); !offered.ok()) {
    place.log().note("the agent cannot start the product: " + offered.error().message());
    has_product = false;
  }
  EZ_ASSIGN(const std::vector<checks::ProjectStep> steps, steps_for_agent(place));
  std::ranges::transform(steps, std::back_inserter(out.steps), &checks::ProjectStep::name);
  out.checks_cleanly = !steps.empty() || (!out.checks.empty() && is_checked_cleanly(place));
  if (!out.checks.empty() || !steps.empty()) EZ_TRY(add_check_command(place, out, has_product));
  out.has_browser = has_product && !is_recorded && can_start_browser(place);
  if (out.has_browser)
    EZ_TRY(add_ez_command(place, "browser", path_assignment(place.sandbox_spec()) + kBrowserCommand));
  return out;
}

}  // namespace ez::agents
