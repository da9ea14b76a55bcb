#include "checks/run/verdict_key.h"

#include <algorithm>

#include "base/json.h"
#include "base/sha256.h"
#include "checks/plan/step_plan.h"
#include "checks/reading/check_text.h"
#include "checks/run/check_memory.h"
#include "checks/run/workspace_state.h"
#include "environments/key.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/object_cache.h"
#include "orchestration/each_job.h"
#include "orchestration/goal/check_sequence.h"
#include "orchestration/review_job.h"
#include "project/ci_job_script.h"
#include "sandbox/sandbox_image.h"
#include "sandbox/tool_chains.h"
#include "workplace/environment/described.h"
#include "workplace/job/secret_forms.h"
#include "workplace/job/task_kinds.h"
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

// The product's address and the helper of CI jobs are the same for every task.
bool may_name_task(std::string_view words) {
  for (std::size_t at = words.find("EZ_"); at != std::string_view::npos; at = words.find("EZ_", at + 1)) {
    if (!words.substr(at).starts_with(kProductVariable)) return true;
  }
  return contains(replace_all(words, project::kCiJobFile, ""), "/ez/");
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

using KeyDigests = std::map<std::string, KeyDigest>;

void add_machine(KeyDigests& parts, const Job& job, const CheckedTree& tree, const ToolView& tools) {
  parts["the version of ez"].add(build_stamp());
  parts["the system"].add(environments::machine_base(job.host.sandbox.read_only()));
  parts["tools"].add(tools.stamp, tools.path);
  for (const auto& [name, file] : tools.programs) parts["tools"].add(name, file);
  for (const auto& [name, value] : tools.variables) parts["variable " + name].add(value);
  KeyDigest& key = parts["the environment"];
  key.add(tree.setup_failed);
  if (tree.ground == nullptr || tree.plan == nullptr) return;
  // An environment that was made again has its old key.
  key.add(tree.ground->key(), environments::file_stamp(tree.ground->folder() + "/commit"), tree.plan->start);
  key.add(tree.plan->preparation);
  key.add(tree.plan->folder, tree.plan->borrowed.stamp, tree.plan->lent_stamp);
  for (const auto& [path, text] : tree.plan->settings.for_checks) parts["file " + path].add(text);
  for (const auto& [name, value] : tree.plan->wish.env) parts["variable " + name].add(value);
  orchestration::Environment needs;
  needs.services = tree.plan->wish.services;
  needs.files = tree.plan->wish.files;
  parts["services and example files"].add(to_json(orchestration::environment_value(needs)));
}

void add_item(KeyDigests& parts, const protocol::WorkItem& item, const Git& git) {
  const protocol::SandboxLimits& limits = item.sandbox;
  parts["limits"].add(limits.memory_mb, limits.processes, limits.output_mb, limits.disk_mb, limits.cpu_s);
  parts["CI's variables"].add(learns_from_repository(item), item.environment.find("found_check") != nullptr);
  if (const auto described = described_for(item, git); described.ok())
    parts["limits"].add(described->limits.check_timeout_ms);
  for (const auto& [name, value] : item.env) {
    if (name != kCandidateVariable) parts["variable " + name].add(value);
  }
  if (const Value* product = item.environment.is_map() ? item.environment.find("product") : nullptr)
    parts["the product"].add(to_json(*product));
  for (const protocol::WorkflowFile& file : item.files)
    parts["file " + file.path].add(file.sha256, file.mode);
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
  if (job.host.memory == nullptr || item.sandbox.network || !item.sandbox.hosts.empty() ||
      !item.secrets.empty() || job.secrets.any())
    return std::nullopt;
  return stamp_of_files(shown_paths_in(job.host.sandbox, words_of_check(item, script)), kMaxShownEntries);
}

std::optional<VerdictKey> verdict_key(const Job& job, const CheckedTree& tree, const CheckCommand& command) {
  if (job.host.memory == nullptr) return std::nullopt;
  const protocol::WorkItem& item = job.item;
  const std::optional<std::string> outside = outside_stamp(job, command.script);
  const std::optional<std::string> results = stamp_of_results(command.results);
  // The entries at the top stand for the tree, and tell which version files it has.
  const Result<std::string> top = top_entries(tree.git, tree.commit);
  if (!top.ok()) return std::nullopt;

  KeyDigest key;
  const std::string_view script = command.script.substr(0, command.script.find_last_not_of('\n') + 1);
  key.add(item.namespace_name, item.workspace.repository, *top,
          orchestration::goals::without_check_label(script), command.repetition);
  // A fork's results serve that commit's reviews alone.
  if (const auto* review = std::get_if<protocol::ReviewTask>(&item.task_kind);
      review != nullptr && review->of_stranger)
    key.add("fork", review->commit);
  for (const TestResult& test : command.only) key.add("only", test.step, test.id());
  for (const TestResult& test : command.excused) key.add("excused", test.step, test.id());
  if (command.suite) key.add("suite", *command.suite);
  for (const ProjectStep& suite : plan_suites(item, tree.git, command.script))
    key.add("after", suite.part.name, suite.name, suite.script);
  VerdictKey out{key.finish(), {}, task_digest(job, results.value_or("")), outside && results};
  KeyDigests parts;
  add_machine(parts, job, tree, *tools_of_tree(job, tree, *top));
  add_item(parts, item, tree.git);
  parts["outside inputs"].add(out.is_complete ? *outside : run_key(job));
  // A script in a shown folder is not searched for these names.
  if (may_name_task(words_of_check(item, script)) || !outside.value_or("").empty())
    parts["the task"].add(out.task);
  for (auto& [name, digest] : parts) out.parts[name] = digest.finish();
  if (is_of_job(item) || item.job.is_change())
    out.shown = stamp_of_files(job.host.sandbox.read_only(), kMaxShownEntries);
  return out;
}

protocol::WorkItem without_job_variables(protocol::WorkItem item) {
  static constexpr std::string_view kNames[] = {orchestration::kReviewedCommit,
                                                orchestration::kWithoutReviewer,
                                                orchestration::kUnnamedReviewer,
                                                orchestration::each::kBase,
                                                "ASKED",
                                                "DESCRIBED"};
  if (!item.is<protocol::ReviewTask>()) return item;
  std::erase_if(item.env, [](const auto& one) {
    return std::ranges::count(kNames, one.first) > 0 ||
           (one.first == orchestration::kUntrustedCommit && one.second.empty());
  });
  return item;
}

bool tree_names_task(const CheckedTree& tree) {
  if (tree.names_task) return *tree.names_task;
  GitCall call;
  call.arguments = {"grep", "-qF"};
  for (const std::string_view word : words_of(kTaskWords, " "))
    call.arguments.insert(call.arguments.end(), {"-e", std::string(word)});
  call.arguments.insert(call.arguments.end(), {tree.commit, "--", ":(exclude)*.md", ":(exclude)*.rst"});
  const auto found = tree.git.run(call);
  return tree.names_task.emplace(!found.ok() || found->exit_code != 1);
}

}  // namespace ez::agents::checks
