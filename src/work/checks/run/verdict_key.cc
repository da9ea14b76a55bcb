#include "checks/run/verdict_key.h"

#include <algorithm>

#include "base/json.h"
#include "base/sha256.h"
#include "checks/plan/step_plan.h"
#include "checks/reading/check_text.h"
#include "checks/run/workspace_state.h"
#include "environments/key.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/object_cache.h"
#include "orchestration/goal/check_sequence.h"
#include "sandbox/sandbox_image.h"
#include "sandbox/tool_chains.h"
#include "workplace/product/product_use.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxShownEntries = 20'000;
constexpr std::string_view kCandidateVariable = "EZ_CANDIDATE";
constexpr std::string_view kTaskWords =
    "EZ_RUN EZ_TASK EZ_ATTEMPT EZ_CANDIDATE EZ_INPUT EZ_OUTPUT EZ_ARTIFACTS EZ_DEPENDENCIES EZ_FILES "
    "EZ_KNOWLEDGE /ez/input.json /ez/out /ez/artifacts /ez/dependencies /ez/files /ez/knowledge.txt";

// A digest of texts and numbers in which no two lists run together.
class KeyDigest {
 public:
  template <typename... Parts>
  void add(const Parts&... parts) {
    (add_one(parts), ...);
  }
  [[nodiscard]] std::string finish() { return digest_.finish_hex(); }

 private:
  void add_one(std::string_view text) {
    digest_.update(std::to_string(text.size()) + ":");
    digest_.update(text);
  }
  template <std::integral Number>
  void add_one(Number number) {
    add_one(std::to_string(number));
  }
  Sha256 digest_;
};

// The script and the values of its variables.
std::string words_of_check(const protocol::WorkItem& item, std::string_view script) {
  std::string text(script);
  for (const auto& variable : item.env) text.append("\n").append(variable.second);
  return text;
}

// The product's address is the same for every task.
bool may_name_task(std::string_view words) {
  for (std::size_t at = words.find("EZ_"); at != std::string_view::npos; at = words.find("EZ_", at + 1)) {
    if (!words.substr(at).starts_with(kProductVariable)) return true;
  }
  return contains(words, "/ez/");
}

// The paths in folders of --show that the text names, without those that it only redirects output to.
std::vector<std::string> shown_paths_in(const Sandbox& sandbox, std::string_view text) {
  std::vector<std::string> paths;
  for (const std::string_view word : words_of(text, " \t\r\n;&|()<>\"'`=:,")) {
    const auto holds = [&](const std::string& shown) { return is_in_folder(word, shown); };
    if (std::ranges::none_of(sandbox.read_only(), holds)) continue;
    const std::string_view before = text.substr(0, static_cast<std::size_t>(word.data() - text.data()));
    const std::size_t last = before.find_last_not_of(" \t\"'");
    if (last != std::string_view::npos && before[last] == '>') continue;
    const std::size_t open = word.find_first_of("$*?[{");  // the shell completes the name
    paths.emplace_back(word.substr(0, open == std::string_view::npos ? open : word.rfind('/', open)));
  }
  return paths;
}

std::shared_ptr<const ToolView> tools_of_tree(const Job& job, const CheckedTree& tree,
                                              const std::string& top) {
  if (tree.tools) return tree.tools;
  if (tree.plan != nullptr) return tree.plan->tools;
  return job.host.sandbox.tools().view([&](const std::string& name) -> std::optional<std::string> {
    if (!contains(top, "\t" + name + '\0')) return std::nullopt;
    auto text = tree.git.text({"cat-file", "blob", tree.commit + ":" + name});
    return text.ok() ? std::optional(std::move(*text)) : std::nullopt;
  });
}

void add_machine(KeyDigest& key, const Job& job, const CheckedTree& tree, const ToolView& tools) {
  key.add(environments::machine_base(job.host.sandbox.read_only()), tools.stamp, tools.path,
          tree.setup_failed);
  for (const auto& [name, file] : tools.programs) key.add("program", name, file);
  for (const auto& [name, value] : tools.variables) key.add("tool variable", name, value);
  if (tree.ground == nullptr || tree.plan == nullptr) return;
  // An environment that was made again has its old key.
  key.add(tree.ground->key(), environments::file_stamp(tree.ground->folder() + "/commit"), tree.plan->start);
  key.add(tree.plan->preparation);
  for (const auto& [path, text] : tree.plan->settings.for_checks) key.add("settings", path, text);
  for (const auto& [name, value] : tree.plan->wish.env) key.add("environment variable", name, value);
  for (const orchestration::Service& service : tree.plan->wish.services) key.add("service", service.ready);
}

std::string task_digest(const Job& job, const std::string& results) {
  const protocol::WorkItem& item = job.item;
  KeyDigest key;
  key.add(item.run, item.workspace.run_created_ms, item.task, item.attempt, to_json(item.inputs),
          to_json(item.item), to_json(item.index), results);
  for (const auto& [name, value] : item.env) {
    if (name == kCandidateVariable) key.add(name, value);
  }
  for (const auto& [name, dependency] : item.dependencies) {
    key.add("dependency", name, dependency.state, to_json(dependency.output), dependency.output_blob);
    for (const protocol::ArtifactRef& artifact : dependency.artifacts)
      key.add(artifact.name, artifact.sha256);
  }
  if (job.uses_knowledge() && item.prompt.empty()) key.add("briefing", job.briefing);
  return key.finish();
}

}  // namespace

std::optional<std::string> outside_stamp(const Job& job, std::string_view script) {
  const protocol::WorkItem& item = job.item;
  if (job.host.verdicts == nullptr || item.sandbox.network || !item.sandbox.hosts.empty() ||
      !item.secrets.empty() || job.secrets.any())
    return std::nullopt;
  return stamp_of_files(shown_paths_in(job.host.sandbox, words_of_check(item, script)), kMaxShownEntries);
}

std::optional<VerdictKey> verdict_key(const Job& job, const CheckedTree& tree, const CheckCommand& command) {
  const protocol::WorkItem& item = job.item;
  const std::optional<std::string> outside = outside_stamp(job, command.script);
  const std::optional<std::string> results = stamp_of_results(command.results);
  if (!outside || !results) return std::nullopt;
  // The entries at the top stand for the tree, and tell which version files it has.
  const Result<std::string> top = top_entries(tree.git, tree.commit);
  if (!top.ok()) return std::nullopt;

  KeyDigest key;
  const std::string_view script = command.script.substr(0, command.script.find_last_not_of('\n') + 1);
  key.add(item.namespace_name, item.workspace.repository, *top,
          orchestration::goals::without_check_label(script), *outside, command.repetition);
  for (const TestResult& test : command.only) key.add("only", test.step, test.id());
  for (const TestResult& test : command.excused) key.add("excused", test.step, test.id());
  if (command.suite) key.add("suite", *command.suite);
  if (plan_suites(item, tree.git, command.script).size() > 1) key.add("each suite by itself");
  const protocol::SandboxLimits& limits = item.sandbox;
  key.add(limits.memory_mb, limits.processes, limits.output_mb, limits.disk_mb, limits.cpu_s);
  for (const auto& [name, value] : item.env) {
    if (name != kCandidateVariable) key.add("variable", name, value);
  }
  if (const Value* product = item.environment.is_map() ? item.environment.find("product") : nullptr)
    key.add("product", to_json(*product));
  for (const protocol::WorkflowFile& file : item.files) key.add("file", file.path, file.sha256, file.mode);
  add_machine(key, job, tree, *tools_of_tree(job, tree, *top));
  const std::string task = task_digest(job, *results);
  // A script in a shown folder is not searched for these names.
  if (may_name_task(words_of_check(item, script)) || !outside->empty()) key.add(task);
  return VerdictKey{key.finish(), task};
}

bool tree_names_task(const CheckedTree& tree) {
  GitCall call;
  call.arguments = {"grep", "-qF"};
  for (const std::string_view word : words_of(kTaskWords, " "))
    call.arguments.insert(call.arguments.end(), {"-e", std::string(word)});
  call.arguments.insert(call.arguments.end(), {tree.commit, "--", ":(exclude)*.md", ":(exclude)*.rst"});
  const auto found = tree.git.run(call);
  return !found.ok() || found->exit_code != 1;
}

}  // namespace ez::agents::checks
