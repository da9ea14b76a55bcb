#include "agents/checks/clean_check.h"

#include <algorithm>
#include <filesystem>

#include "agents/checks/check_text.h"
#include "agents/checks/colleagues.h"
#include "agents/checks/coverage.h"
#include "agents/sandbox/files.h"
#include "base/sha256.h"

namespace ez::agents::checks {
namespace {

Status copy_results(const std::string& from, const std::string& to) {
  constexpr std::size_t kMaxCopied = 10'000;
  for (const std::string& name : list_files(from, kMaxCopied).files) {
    EZ_ASSIGN(const UniqueFd file, open_beneath(from, name));
    const std::filesystem::path target = to + "/" + name;
    EZ_TRY(make_folders(target.parent_path()));
    std::error_code failed;
    std::filesystem::copy_file("/proc/self/fd/" + std::to_string(file.get()), target, failed);
    if (failed) return system_error(Code::IoFailed, Code::DiskFull, "copy of " + name, failed.value());
  }
  return {};
}

class CleanCheck final : public Attempt::Body {
 public:
  CleanCheck(const Attempt& author, const CheckOptions& options, CheckRun& run)
      : author_(author), options_(options), run_(run) {}

  [[nodiscard]] std::string_view step() const override { return "verify"; }
  Status work(Attempt& place) override {
    const std::string& tree = place.workspace().tree();
    std::vector<std::string> reports;  // one that came with the work is not believed
    if (options_.of_work) {
      for (const char* folder : {"/out", "/artifacts"})
        EZ_TRY(copy_results(author_.ez_dir() + folder, place.ez_dir() + folder));
      for (const std::string_view name : kCoverageReports) {
        if (!open_beneath(tree, std::string(name)).ok()) reports.emplace_back(name);
      }
    }
    EZ_TRY(run_verify(place));
    for (const std::string& name : reports) {
      const auto file = open_beneath(tree, name);
      if (!file.ok()) continue;
      if (auto text = read_all(file->get(), kMaxCoverageBytes); text.ok()) run_.coverage = std::move(*text);
    }
    if (const WorkspaceGround* ground = place.workspace().ground()) run_.environment = ground->key();
    if (run_.passed() && options_.leaves_cache) place.keep_ignored();
    place.set_output({});
    return {};
  }

 private:
  Status run_verify(Attempt& place) {
    Sha256 digest;
    std::string& text = run_.text;
    const auto sink = [&](std::string_view bytes) {
      if (options_.of_work) place.log().append(bytes);
      digest.update(bytes);
      text.append(bytes);
      if (text.size() > kMaxCheckText) text.erase(0, text.size() - kMaxCheckText);
    };
    EZ_ASSIGN(SandboxOutcome outcome, place.run_shell(author_.item().verify, options_.timeout, sink));
    if (place.cancel().cancelled()) return Error(Code::TaskCancelled, "cancelled during the check");
    run_.process = std::move(outcome.process);
    run_.output_sha256 = digest.finish_hex();
    return {};
  }

  const Attempt& author_;
  const CheckOptions& options_;
  CheckRun& run_;
};

}  // namespace

Result<CheckRun> run_clean_check(Attempt& attempt, const std::string& commit, const CheckOptions& options) {
  protocol::WorkItem item = side_item(attempt.item());
  if (options.of_work) item.artifacts = attempt.item().artifacts;
  // The commands decide what is installed, so the check has to name them to get the author's environment.
  if (item.kind == protocol::WorkKind::kExecute)
    item.merge.verify = attempt.item().run_command + "\n" + attempt.item().verify;
  Attempt place(attempt.ports(), item, attempt.log(), attempt.cancel(), attempt.began());
  place.look_at(commit);
  CheckRun run;
  CleanCheck body(attempt, options, run);
  protocol::TaskResult result = place.execute(body);
  if (!options.of_work && place.tree_breaks_setup() && result.error_code == "ENVIRONMENT_FAILED") {
    run.process.exit_code = 1;
    run.text = std::move(result.error_message);
    return run;
  }
  EZ_TRY(status_of(result));
  run.artifacts = std::move(result.artifacts);
  return run;
}

CheckOptions limited_by(std::chrono::milliseconds usual) {
  CheckOptions options;
  options.timeout = std::max<std::chrono::milliseconds>(std::chrono::minutes(1), 5 * usual);
  return options;
}

ProtectedPaths protected_paths_of(const protocol::WorkItem& item) {
  std::string_view search_path;
  for (const auto& [name, value] : item.env) {
    if (name == "PATH") search_path = value;
  }
  orchestration::CheckRules rules = orchestration::check_rules_of(item.checks);
  // What is protected at the top of a repository is so in the folder of each of several.
  for (const std::string& name : item.workspace.repositories) {
    const auto protect = [&](std::string_view pattern) {
      if (pattern.starts_with('/'))
        rules.patterns.insert(rules.patterns.begin(), "/" + name + std::string(pattern));
    };
    for (const std::string& pattern : patterns_of_verify(item.verify, search_path)) protect(pattern);
    for (const Convention& convention : conventions()) {
      if (convention.role == FileRole::kGenerated) continue;
      for (const std::string_view pattern : words_of(convention.patterns, " ")) protect(pattern);
    }
  }
  return {rules, item.verify, search_path};
}

}  // namespace ez::agents::checks
