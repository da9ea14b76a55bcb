#include "checks/judge/check_sharing.h"

#include <algorithm>

#include "base/sha256.h"
#include "base/value_members.h"
#include "checks/plan/step_plan.h"
#include "checks/plan/step_sources.h"
#include "checks/reading/check_text.h"
#include "checks/reading/tree_edits.h"
#include "checks/trials/concerned_tests.h"
#include "git/workspace/changes.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxSharedFiles = 50;
constexpr std::int64_t kMaxSharedLines = 5'000;  // each is searched

bool is_plain_work_file(const WorkFile& file, const TestChanges& tests) {
  if (!is_file_mode(file.new_mode) || is_tool_setting(file.path)) return false;
  if (file.role == FileRole::kTest) {
    return std::ranges::any_of(tests.added,
                               [&](const std::string& title) { return title.starts_with(file.path + "::"); });
  }
  return file.role == FileRole::kSource && !file.guarded &&
         (languages::is_program(file.path) || languages::is_prose(file.path));
}

Result<std::string> why_patch_is_alone(const Git& git, const FileChange& file) {
  if (!languages::is_program(file.path)) return std::string();
  if (!file.patch) return "its change of " + file.path + " is too large";
  if (!silencing_lines(*file.patch).empty()) return file.path + " silences a checker";
  EZ_ASSIGN(const std::string text, blob_text(git, std::string(kRegularMode), file.blob));
  for (const std::string_view line : words_of(*file.patch, "\n")) {
    if (line[0] == '+' && changes_shared_state(line.substr(1), text))
      return file.path + " changes state that other tests may see";
  }
  return std::string();
}

}  // namespace

std::string sharing_group(const protocol::WorkItem& item) {
  if (item.checks.find("shares_with") == nullptr || !item.job.is_own_change() || item.attempt != 1 ||
      item.conversation.find("follow_up") != nullptr || item.conversation.bool_or("recorded", false) ||
      !item.secrets.empty() || !item.secrets_key.empty() || item.sandbox.network ||
      !item.sandbox.hosts.empty() || !item.artifacts.empty() || !item.workspace.repositories.empty())
    return "";
  protocol::WorkItem common;
  common.namespace_name = item.namespace_name;
  common.verify = item.verify;
  common.checks = item.checks;
  common.env = item.env;
  common.environment = item.environment;
  common.sandbox = item.sandbox;
  common.files = item.files;
  common.conversation.set("untrusted", member_at(item.conversation, "untrusted"));
  return sha256_hex(protocol::to_json(common) + item.workspace.repository);
}

Result<std::string> why_checked_alone(const protocol::WorkItem& item, const Git& git,
                                      const WorkChanges& changes) {
  const TestChanges& tests = changes.tests();
  if (!tests.changed_files.empty() || !tests.deleted.empty() || !tests.skipped.empty() ||
      !tests.weakened.empty() || !tests.renamed.empty() || !tests.moved_into.empty())
    return std::string("it changes existing tests");
  EZ_ASSIGN(const StepPlan plan, may_have_steps(item) ? plan_steps(item, git) : StepPlan());
  for (const WorkFile& file : changes.files()) {
    if (!is_plain_work_file(file, tests))
      return "its change of " + file.path + " may affect the check itself";
    if (plan.project.parts && is_uncovered(*plan.project.parts, file.path))
      return "no step covers " + file.path;
  }
  EZ_ASSIGN(const Changes patches, read_changes(git, changes.base(), changes.work()));
  if (changes.files().size() > kMaxSharedFiles || patches.added > kMaxSharedLines)
    return std::string("it is large");
  for (const FileChange& file : patches.files) {
    EZ_ASSIGN(std::string why, why_patch_is_alone(git, file));
    if (!why.empty()) return why;
  }
  return std::string();
}

}  // namespace ez::agents::checks
